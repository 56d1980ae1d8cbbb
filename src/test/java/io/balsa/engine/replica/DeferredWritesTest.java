package io.balsa.engine.replica;

import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.WatchEvent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes wait while the member's event loop has a backlog of revisions to deliver. */
class DeferredWritesTest {
  private static final Request PROBE_ANSWER = new Request.WatchCredit(WatchEvent.Probe.WATCH, 0);
  private static final long LEASE = 7;

  private final SoloReplica solo = new SoloReplica();

  @BeforeEach
  void fallBehind() {
    solo.leader(1, 1);
    solo.call(new Request.Change(new Command.LeaseGrant(LEASE, 60)));
    solo.ask(PROBE_ANSWER);
    solo.ask(new Request.WatchOpen(1, KeyRange.ALL, 0, false, 1));
    for (int i = 0; i < 18; i++) { // One is delivered, and 17 are too many.
      assertThat(solo.call(write("a", "1"))).isInstanceOf(Reply.Done.class);
    }
    assertThat(solo.takeEvents(WatchEvent.Probe.class)).hasSize(1);
  }

  @Test
  void writesGoOnInOrderWhenTheLoopHasCaughtUp() {
    solo.ask(write("a", "2"));
    solo.ask(write("a", "3"));
    assertThat(solo.proposed()).isEmpty();
    assertThat(solo.replica.hasMoreWork()).as("no busy waiting").isFalse();

    solo.ask(new Request.WatchCredit(1, 1 << 20));
    solo.ask(PROBE_ANSWER);
    solo.commitProposed();

    assertThat(solo.value("a")).isEqualTo("3");
    assertThat(solo.takeEvents(WatchEvent.Changed.class)).hasSize(20);
  }

  @Test
  void writesDoNotWaitForAClientThatDoesNotRead() {
    solo.ask(write("a", "2"));
    solo.ask(PROBE_ANSWER);
    solo.commitProposed();

    for (int i = 0; i < 100; i++) {
      assertThat(solo.call(write("a", "3"))).isInstanceOf(Reply.Done.class);
    }
    assertThat(solo.takeEvents(WatchEvent.Probe.class)).isEmpty();
  }

  @Test
  void renewalsAndReadsDoNotWait() {
    solo.ask(write("a", "2"));

    assertThat(solo.call(new Request.Change(new Command.LeaseKeepAlive(LEASE))))
        .isNotNull()
        .isNotInstanceOf(Reply.Refused.class);
    assertThat(solo.value("a")).isEqualTo("1");
  }

  @Test
  void noWriteWaitsForMoreThanAQuarterOfItsTimeout() {
    solo.ask(write("a", "2"), 60_000);
    solo.ask(write("a", "3"), 1_200);
    solo.ticks(2);
    assertThat(solo.proposed()).isEmpty();

    solo.ticks(1);
    solo.commitProposed();
    assertThat(solo.value("a")).isEqualTo("3");
  }

  @Test
  void noWriteWaitsForMoreThanASecond() {
    for (int i = 0; i < 20; i++) {
      solo.commitForeign(new Command.Write(SoloReplica.put("b", "1")));
    }
    solo.ask(write("a", "2"), 60_000);
    for (int i = 0; i < 10; i++) { // The loop delivers one revision in each tick.
      assertThat(solo.proposed()).isEmpty();
      solo.ask(new Request.WatchCredit(1, 162));
      solo.ask(PROBE_ANSWER);
      solo.ticks(1);
    }

    assertThat(solo.proposed()).hasSize(1);
  }

  @Test
  void aMemberThatStopsRefusesThem() {
    long deferred = solo.ask(write("a", "2"));
    solo.give(new ReplicaInput.Stop());

    solo.assertRefused(deferred, Refusal.STOPPING, false);
    assertThat(solo.proposed()).isEmpty();
  }
}
