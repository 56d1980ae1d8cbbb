package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.ItemBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** An answer in parts is what the store would have answered at once when it was begun. */
class AnswerInPartsTest {
  private static final ItemBytes BYTES = (item, length) -> 10 + item.key().length() + length;
  private static final Answer.Limits IN_PARTS = new Answer.Limits(-1, Long.MAX_VALUE, BYTES);

  private final long seed = Seed.of(AnswerInPartsTest.class);
  private final Random random = new Random(seed);
  private final RandomCommands commands = new RandomCommands(random, 60);
  private final Store store = new Store(new ScarceValues(random, 5));

  @Test
  void itIsWhatWasThereWhenItWasBegunWhateverIsWrittenAndCompactedMeanwhile() {
    int inSeveralParts = 0;
    for (int i = 0; i < 3_000; i++) {
      Op op = commands.op(store.revision(), 2);
      Answer answer;
      Result whole;
      if (Ops.isReadOnly(op)) {
        answer = new Answer(store, op, IN_PARTS);
        whole = Whole.read(store, op);
      } else if (apply(new Command.Write(op)) instanceof Result.Unread unread) {
        answer = new Answer(store, unread, IN_PARTS);
        whole = Whole.answer(store, unread);
      } else {
        continue;
      }
      while (!answer.step(effort())) {
        change();
        if (random.nextInt(50) == 0) {
          answer.shrink();
        }
      }
      if (answer.result() instanceof Result.InParts parts) {
        List<OpResult> leaves = new ArrayList<>();
        for (Result.Section section : parts.sections()) {
          leaves.add(parts.outline().leaves().get(leaves.size()).withItems(read(answer, section)));
          inSeveralParts += section.bytes() > 120 ? 1 : 0;
        }
        assertThat(answer.isAtEnd()).as("seed %d", seed).isTrue();
        assertThat(leaves)
            .as("seed %d: %s", seed, op)
            .isEqualTo(((Result.Written) whole).result().leaves());
        answer.close();
      } else {
        assertThat(answer.result()).as("seed %d: %s", seed, op).isEqualTo(whole);
      }
    }
    assertThat(inSeveralParts).as("seed %d", seed).isGreaterThan(10);
  }

  @Test
  void aRangeEndsAtItsPageBytesAsItWouldAtALimit() {
    for (int i = 0; i < 500; i++) {
      change();
      Op.Range all = Op.Range.of(KeyRange.ALL, 0, random.nextInt(20), random.nextBoolean());
      long pageBytes = 1 + random.nextInt(100);
      long fitting = 0;
      long bytes = 0;
      for (KeyValue item :
          ((OpResult.Ranged) ((Result.Written) Whole.read(store, all)).result()).items()) {
        bytes += item.key().length() + item.value().length();
        fitting += bytes <= pageBytes ? 1 : 0;
      }
      Op limited = Op.Range.of(KeyRange.ALL, 0, Math.max(1, fitting), all.keysOnly());
      OpResult expected = ((Result.Written) Whole.read(store, limited)).result();

      Answer answer = new Answer(store, all, new Answer.Limits(-1, 0, BYTES, pageBytes));
      while (!answer.step(effort())) {
        change();
      }

      Result.InParts parts = (Result.InParts) answer.result();
      assertThat(parts.with(read(answer, parts.sections().get(0))))
          .as("seed %d", seed)
          .isEqualTo(expected);
      answer.close();
    }
  }

  private List<KeyValue> read(Answer answer, Result.Section section) {
    List<KeyValue> items = new ArrayList<>();
    while (items.size() < section.items()) {
      List<KeyValue> part = answer.nextPart(effort(), random.nextInt(60));
      assertThat(part.size() <= 1 || bytes(part).sum() < 60).as("seed %d: %s", seed, part).isTrue();
      items.addAll(part);
      change();
    }
    assertThat(section)
        .as("seed %d", seed)
        .isEqualTo(
            new Result.Section(items.size(), bytes(items).sum(), bytes(items).max().orElse(0)));
    return items;
  }

  private static LongStream bytes(List<KeyValue> items) {
    return items.stream().mapToLong(item -> BYTES.of(item, item.value().length()));
  }

  private Effort effort() {
    return new Effort(1 + random.nextInt(20));
  }

  private Result apply(Command command) {
    Result result = store.apply(command);
    return result == null ? apply(command) : result;
  }

  private void change() {
    if (random.nextInt(4) == 0) {
      apply(commands.command(store.revision()));
      store.compactStep(1_000);
    }
  }

  @Test
  void aRangeInDescendingOrderOfKeysNeedsNoMemoryForSorting() {
    for (int i = 0; i < 20_000; i++) {
      apply(new Command.Write(Op.Put.of(Bytes.utf8("k" + random.nextInt(30_000)), Bytes.EMPTY, 0)));
    }
    KeyRange keys =
        new KeyRange(
            Bytes.utf8("k1" + random.nextInt(1_000)), Bytes.utf8("k9" + random.nextInt(1_000)));
    Result ascending = Whole.read(store, Op.Range.of(keys, 0, 0, false));
    List<KeyValue> expected =
        new ArrayList<>(((OpResult.Ranged) ((Result.Written) ascending).result()).items());
    Collections.reverse(expected);
    Op descending =
        new Op.Range(keys, 0, 0, Op.SortOrder.DESCEND, Op.SortTarget.KEY, false, false, 0, 0, 0, 0);

    Answer answer = new Answer(store, descending, new Answer.Limits(-1, 0, BYTES));
    while (!answer.step(effort())) {
      change();
    }

    assertThat(answer.result()).as("seed %d", seed).isInstanceOf(Result.InParts.class);
    assertThat(read(answer, ((Result.InParts) answer.result()).sections().get(0)))
        .as("seed %d", seed)
        .isEqualTo(expected);
  }

  @Test
  void whatItKeptIsGivenBackWhenItEnds() {
    for (int i = 0; i < 100; i++) {
      apply(new Command.Write(Op.Put.of(Bytes.utf8("k" + i), Bytes.utf8("old"), 0)));
    }
    Answer read = new Answer(store, Op.Range.of(KeyRange.ALL, 0, 0, false), Answer.Limits.NONE);
    Answer left = new Answer(store, Op.Range.of(KeyRange.ALL, 0, 0, false), IN_PARTS);
    for (int i = 0; i < 10_000; i++) {
      apply(new Command.Write(Op.Put.of(Bytes.utf8("k" + i % 100), Bytes.utf8("new"), 0)));
    }
    apply(new Command.Compact(store.revision()));
    while (store.compactStep(1_000)) {}
    long kept = store.historyIndexBytes();
    assertThat(read.isCompacted()).isTrue();

    while (!read.step(Effort.step())) {}
    assertThat(((OpResult.Ranged) ((Result.Written) read.result()).result()).items())
        .hasSize(100)
        .allMatch(item -> item.value().equals(Bytes.utf8("old")));
    left.close();
    while (store.compactStep(1_000)) {}

    assertThat(store.historyIndexBytes()).isLessThan(kept / 4);
  }
}
