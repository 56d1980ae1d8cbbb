package io.balsa.engine.replica.store;

import static io.balsa.engine.replica.SoloReplica.CLIENT;
import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Answers that clients read in parts. */
class OpenAnswersTest {
  private static final Request.InParts ONE = new Request.InParts(0, (item, valueLength) -> 1);
  private static final Request.Read ALL =
      new Request.Read(Op.Range.of(KeyRange.ALL, 0, 0, false), true, ONE);

  private SoloReplica solo;

  @BeforeEach
  void start() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.historyBytes = 10_000;
    solo = settings.start();
    solo.leader(1, 1);
    for (int i = 0; i < 9; i++) {
      solo.call(write("k" + i, "first"));
    }
  }

  private long open() {
    Reply.AnswerOpened opened = (Reply.AnswerOpened) solo.call(ALL);
    assertThat(opened.result().sections()).containsExactly(new Result.Section(9, 9, 1));
    return opened.answer();
  }

  private long next(long range) {
    return solo.ask(new Request.AnswerNext(range, 4));
  }

  @Test
  void allPartsShowTheStoreAsItWas() {
    long range = open();
    List<String> values = new ArrayList<>();
    Reply.AnswerPart part;
    do {
      part = (Reply.AnswerPart) solo.replies.get(next(range));
      part.items().forEach(item -> values.add(item.value().asUtf8().orElseThrow()));
      solo.call(write("k8", "later"));
      solo.call(new Request.Change(new Command.Compact(solo.status().revision())));
    } while (!part.last());

    assertThat(values).hasSize(9).containsOnly("first");
    solo.assertRefused(next(range), Refusal.COMPACTED, false);
  }

  @Test
  void whoHasClosedItOrIsGoneGetsNoMore() {
    long closed = open();
    assertThat(solo.call(new Request.AnswerClose(closed)))
        .isEqualTo(new Reply.AnswerPart(List.of(), true));
    solo.assertRefused(next(closed), Refusal.COMPACTED, false);

    long left = open();
    solo.give(new ReplicaInput.ClientGone(CLIENT));
    solo.assertRefused(next(left), Refusal.COMPACTED, false);
  }

  @Test
  void aReaderThatKeepsTooMuchOfTheHistoryIsCutOff() {
    long range = open();
    for (int i = 0; i < 1_000; i++) {
      solo.call(write("k" + i % 9, "later"));
    }
    solo.ticks(1);
    assertThat(solo.replies.get(next(range)))
        .as("not compacted")
        .isInstanceOf(Reply.AnswerPart.class);

    solo.call(new Request.Change(new Command.Compact(solo.status().revision())));
    solo.ticks(1);
    solo.assertRefused(next(range), Refusal.COMPACTED, false);
  }

  @Test
  void aRevisionThatIsNotThereIsRefused() {
    Op.Range future = Op.Range.of(KeyRange.ALL, 99, 0, false);
    solo.assertRefused(
        solo.ask(new Request.Read(future, true, ONE)), Refusal.FUTURE_REVISION, false);
  }
}
