package io.balsa.engine.replica.store;

import static io.balsa.engine.replica.SoloReplica.get;
import static io.balsa.engine.replica.SoloReplica.put;
import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.request.Call;
import io.balsa.kit.LogLines;
import io.balsa.mvcc.command.Command;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the log says of requests that took longer than 100 ms. */
class SlowRequestsTest {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LogLines log = LogLines.of(SlowRequests.class.getPackage());
  private final SoloReplica solo =
      new SoloReplica(SoloReplica.options().withSlowRequestMillis(100).withApplyEntriesMax(1));

  @AfterEach
  void close() {
    log.close();
  }

  private List<String> lines() {
    return log.find("WARN", "request");
  }

  @Test
  void aWriteSaysWhereItsTimeWent() {
    Call call = new Call(1, 5_000, write("secret", "v"));
    long sentNanos = (solo.nowMillis - 50) * NANOS_PER_MILLI;
    solo.give(new ReplicaInput.Calls(SoloReplica.CLIENT, List.of(call), sentNanos));
    solo.nowMillis += 30;
    solo.leader(2, 1); // Queue: 80.
    solo.nowMillis += 300;
    solo.give(new ReplicaInput.DiskWaited(250 * NANOS_PER_MILLI));
    solo.nowMillis += 20; // Disk: 250. Quorum: 70.
    List<Entry> entries = new ArrayList<>();
    entries.add(
        new Entry(
            1,
            ++solo.index,
            EntryType.NORMAL,
            SoloReplica.sealed(2, 1, new Command.Write(put("other", "v")))));
    for (Entry own : solo.proposed()) {
      entries.add(new Entry(1, ++solo.index, own.type(), own.data()));
    }
    solo.commit(entries.toArray(Entry[]::new));
    solo.ticks(1); // Apply: 100.

    assertThat(solo.replies).containsKey(1L);
    assertThat(lines())
        .containsExactly(
            "WARN slow request member=1 kind=put millis=500 queue=80 disk=250 quorum=70 apply=100");
  }

  @Test
  void aReadSaysWhereItsTimeWent() {
    solo.leader(2, 1);
    solo.ask(get("secret", false));
    solo.nowMillis += 150;
    solo.give(new ReplicaInput.ReadReady(solo.readContext(), solo.index));

    assertThat(lines())
        .containsExactly(
            "WARN slow request member=1 kind=read millis=150 queue=0 disk=0 quorum=150 apply=0");
  }

  @Test
  void requestsInTimeAreNotLogged() {
    solo.leader(2, 1);
    solo.ask(write("a", "1"));
    solo.nowMillis += 100;
    solo.commitProposed();

    assertThat(solo.replies).hasSize(1);
    assertThat(lines()).isEmpty();
  }

  @Test
  void requestsThatWaitForTheFirstLeaderAreNotLoggedButLaterOnesAre() {
    solo.ask(write("early", "v"), 700);
    solo.ask(write("served", "v"));
    solo.ticks(8);
    solo.leader(2, 1);
    solo.commitProposed();
    solo.ticks(1);
    assertThat(solo.replies).hasSize(2);
    assertThat(lines()).isEmpty();

    solo.ask(write("late", "v"), 700);
    solo.ticks(8);

    assertThat(lines()).singleElement().asString().contains("request timed out");
  }

  @Test
  void aRequestIsLoggedIfTheFirstLeaderIsStillMissingAfterThirtySeconds() {
    solo.ticks(290);
    solo.ask(write("usual", "v"), 700);
    solo.ticks(8);
    assertThat(lines()).isEmpty();

    solo.ask(write("overdue", "v"), 700);
    solo.ticks(8);

    assertThat(lines()).singleElement().asString().contains("request timed out");
  }

  @Test
  void fewAreLoggedInASecondAndTheOthersCounted() {
    solo.leader(2, 1);
    for (int i = 0; i < 9; i++) {
      solo.ask(write("k" + i, "v"), 700);
    }
    solo.ticks(8);
    assertThat(lines())
        .hasSize(5)
        .containsOnly(
            "WARN request timed out member=1 kind=put millis=700 queue=0 disk=0 quorum=700 apply=0");

    solo.ticks(3);
    assertThat(lines()).hasSize(6).last().isEqualTo("WARN more slow requests member=1 count=4");
  }
}
