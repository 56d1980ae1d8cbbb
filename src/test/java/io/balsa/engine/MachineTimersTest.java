package io.balsa.engine;

import static io.balsa.engine.MachineCluster.NAME;
import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.machine.MachineHandler;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.LogLines;
import io.balsa.machine.State;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests state machine timers on three complete engines. */
class MachineTimersTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private long keys() throws StorageException {
    return cluster.status(engines.leader()).store().keys();
  }

  @Test
  void aTimerFiresOnceAndNotEarlyThroughElectionsAndRestarts() throws StorageException {
    cluster.start();
    cluster.schedule("t", 20, "add");
    long dueMillis = engines.nowMillis() + 20_000;
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    engines.until("nearly due", () -> engines.nowMillis() >= dueMillis - 100);
    assertThat(cluster.count()).isEqualTo("0");

    // The leader proposes it again and again, while none of its entries commits.
    engines.loses = message -> message instanceof Message.AppendResponse;
    engines.ticks(60);
    engines.loses = message -> false;
    cluster.restart(engines.leader().id);
    engines.ticks(60);

    assertThat(cluster.count()).isEqualTo("1");
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
    cluster.assertMembersAgree();
  }

  @Test
  void timersAreReplacedCancelledAndRepeatedByThemselves() throws StorageException {
    cluster.start();
    cluster.define(
        "again",
        state -> {
          if (add(state, "n") < 3) {
            state.schedule("chain", Duration.ZERO, "again");
          }
          return null;
        });
    cluster.schedule("cancelled", 1, "add");
    cluster.schedule("chain", 1, "add");
    cluster.schedule("chain", 3, "again");
    cluster.run(
        state -> {
          state.cancel("cancelled");
          state.cancel("unknown");
          return null;
        });

    engines.ticks(25);
    assertThat(cluster.count()).isEqualTo("0");
    engines.ticks(25);
    assertThat(cluster.count()).isEqualTo("3");
    assertThat(keys()).isEqualTo(3);
  }

  private String parked(String timer) throws StorageException {
    return engines.value(engines.leader(), "balsa/machine/scripted/parked/" + timer, false);
  }

  private Reply unpark(String timer, boolean retry) throws StorageException {
    return engines.call(
        engines.follower(), new Request.MachineUnpark(NAME, Bytes.utf8(timer), retry));
  }

  @Test
  void aCommandKnowsTheTimerThatSentIt() throws StorageException {
    cluster.start();
    Request.MachineCommand who =
        cluster.define(
            "who",
            state -> {
              state.put("sender", state.timer().orElse("a client"));
              return state.timer();
            });
    assertThat(result(cluster.call(who))).isEqualTo("Optional.empty");

    cluster.schedule("wécker", 0, "who");
    engines.ticks(5);

    assertThat(cluster.read(view -> view.get("sender", String.class)))
        .isEqualTo("Optional[wécker]");
  }

  @Test
  void aTimerThatThrowsIsParkedUntilItIsRetried() throws StorageException {
    cluster.start();
    cluster.define(
        "work",
        state -> {
          throw new IllegalStateException("too late for " + add(state, "n"));
        });
    try (LogLines log = LogLines.of(MachineHandler.class.getPackage())) {
      cluster.schedule("t", 0, "work");
      engines.ticks(50);
      assertThat(log.count("WARN", "timer t", "is parked", "too late for 1")).isEqualTo(1);
    }
    assertThat(parked("t")).isEqualTo("too late for 1");
    assertThat(cluster.status(engines.follower()).warnings())
        .extracting(Reply.Warning::name)
        .containsExactly("timers-parked");
    assertThat(cluster.listed(engines.follower()).use())
        .isEqualTo(new Reply.MachineUse(2, 1, 0, 0, 1, 0));

    cluster.define("work", state -> add(state, "n"));
    assertThat(unpark("t", true)).isInstanceOf(Reply.Done.class);
    engines.ticks(5);

    assertThat(cluster.count()).isEqualTo("1");
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
    assertRefused(unpark("t", true), Refusal.KEY_NOT_FOUND, "no timer t is parked");
  }

  @Test
  void aParkedTimerIsDroppedCancelledOrReplaced() throws StorageException {
    cluster.start();
    for (String timer : List.of("dropped", "cancelled", "replaced")) {
      cluster.schedule(timer, 0, "no such script");
    }
    engines.ticks(5);
    assertThat(parked("dropped")).contains("NullPointerException");

    unpark("dropped", false);
    cluster.run(
        state -> {
          state.cancel("cancelled");
          return null;
        });
    cluster.schedule("replaced", 0, "add");
    engines.ticks(5);

    assertThat(cluster.count()).isEqualTo("1");
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
  }

  @Test
  void aTimerThatDoesNotReturnIsParkedAndTheNextFires() throws StorageException {
    cluster.start();
    cluster.schedule("first", 1, "add");
    cluster.schedule("second", 2, "add");
    EngineMember leader = engines.leader();
    leader.hangs = true;
    engines.until("it runs", () -> !leader.hanging.isEmpty());
    leader.hangs = false;

    engines.ticks(60);

    assertThat(parked("first")).contains("has not returned within 5000 ms");
    assertThat(cluster.count()).isEqualTo("1");
  }

  @Test
  void aTimerThatEndsItsLeadersIsParkedAfterFour() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    cluster.define("kill", state -> runs.incrementAndGet());
    cluster.schedule("killer", 1, "kill");
    cluster.schedule("later", 2, "add");

    for (int death = 1; death <= 4; death++) {
      int before = runs.get();
      engines.until("it runs", () -> runs.get() > before);
      cluster.restart(engines.leader().id); // Before its outcome has left the process.
    }
    engines.ticks(100);

    assertThat(runs).hasValue(4);
    assertThat(parked("killer")).isEqualTo("3 leaders have failed or resigned while they ran it");
    assertThat(cluster.count()).isEqualTo("1");
  }

  /**
   * Sets timers "t0000" and up, which come due while no member runs. The middle timer runs the
   * command {@code middle}.
   */
  private void inherit(int count, String middle) throws StorageException {
    for (int from = 0; from < count; from += 200) {
      int first = from;
      result(
          cluster.run(
              state -> {
                for (int i = first; i < first + 200; i++) {
                  String command = i == count / 2 ? middle : "add";
                  state.schedule("t%04d".formatted(i), Duration.ofSeconds(30), command);
                }
                return null;
              }));
    }
    engines.ticks(30);
    for (EngineMember member : engines.members.values()) {
      member.clockAheadMillis = 60_000;
      cluster.restart(member.id);
    }
  }

  @Test
  void inheritedTimersShareTheirCrashChecks() throws StorageException {
    cluster.start();
    inherit(1_000, "add");
    engines.ticks(60);

    assertThat(cluster.count()).isEqualTo("1000");
    assertThat(engines.leader().replica.appliedIndex()).isLessThan(1_100);
  }

  @Test
  void overdueTimersShareTheirReadsFromTheDisk() throws StorageException {
    engines.valueOptions = ValueOptions.of(8 << 20);
    engines.snapshotEntries = 1; // So the restart leaves the cache empty.
    cluster.start();
    inherit(1_000, "add");
    engines.ticks(60);

    assertThat(cluster.count()).isEqualTo("1000");
    assertThat(engines.leader().valueReads).isBetween(1L, 50L);
  }

  @Test
  void anElectionDuringABacklogSlowsOnlyOneBatchAndParksNothing() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    cluster.define("counted", state -> runs.incrementAndGet() + add(state, "n"));
    inherit(1_000, "counted");

    for (int election = 1; election <= 3; election++) {
      int before = runs.get();
      engines.until("it runs", () -> runs.get() > before);
      cluster.restart(engines.leader().id);
    }
    engines.ticks(60);

    assertThat(cluster.count()).isEqualTo("1000");
    assertThat(engines.leader().replica.appliedIndex()).isLessThan(1_250);
  }

  @Test
  void aTimerThatEndsItsLeadersIsParkedAloneOutOfABacklog() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    cluster.define("kill", state -> runs.incrementAndGet());
    inherit(400, "kill");

    for (int death = 1; death <= 4; death++) { // One in its batch, and three alone.
      int before = runs.get();
      engines.until("it runs", () -> runs.get() > before);
      cluster.restart(engines.leader().id);
    }
    engines.ticks(60);

    assertThat(runs).hasValue(4);
    assertThat(parked("t0200")).startsWith("3 leaders have failed");
    assertThat(cluster.count()).isEqualTo("399");
  }

  @Test
  void noCommandRunsBesideASuspectedTimer() throws StorageException {
    cluster.start();
    AtomicInteger timers = new AtomicInteger();
    AtomicInteger commands = new AtomicInteger();
    cluster.define("sound", state -> timers.incrementAndGet());
    cluster.schedule("t", 1, "sound");
    for (int run = 1; run <= 2; run++) {
      int before = timers.get();
      engines.until("it runs", () -> timers.get() > before);
      cluster.restart(engines.leader().id);
    }
    engines.until("it runs as a suspect", () -> timers.get() == 3);

    engines.loses = message -> message instanceof Message.AppendResponse;
    Request command = cluster.define("kill", state -> commands.incrementAndGet());
    engines.ask(engines.leader(), command, 7_000);
    engines.ticks(2);
    assertThat(commands).as("its failure would count against the timer").hasValue(0);

    engines.loses = message -> false;
    engines.ticks(10);
    assertThat(commands).hasValue(1);
  }

  @Test
  void aTimerThatALeaderWithAFastClockHasTriedIsNotEarlyAtTheNext() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    cluster.define("kill", state -> runs.incrementAndGet());
    cluster.schedule("killer", 50, "kill");
    for (int death = 1; death <= 2; death++) { // The second attempt is in the log.
      int before = runs.get();
      engines.members.values().forEach(member -> member.clockAheadMillis = 60_000);
      engines.until("it runs", () -> runs.get() > before);
      cluster.restart(engines.leader().id);
    }

    engines.members.values().forEach(member -> member.clockAheadMillis = 0);
    engines.ticks(100);
    assertThat(runs).hasValue(2);

    engines.members.values().forEach(member -> member.clockAheadMillis = 60_000);
    engines.until("it runs when it is due", () -> runs.get() == 3);
  }

  @Test
  void timersWithoutRoomStayDueAndLetALaterOneFreeTheSpace() throws StorageException {
    engines.quotaBytes = 200_000;
    cluster.start();
    cluster.define("bill", state -> put(state, "bill/" + add(state, "n"), 1_000));
    cluster.define(
        "purge",
        state -> {
          state.scan("old/", String.class).keySet().forEach(state::delete);
          return null;
        });
    for (int i = 0; i < 30; i++) {
      cluster.schedule("bill" + i, 10, "bill");
    }
    cluster.schedule("purge", 20, "purge");
    AtomicInteger filled = new AtomicInteger();
    for (int length : new int[] {20_000, 500}) {
      Request fill =
          cluster.define("fill", state -> put(state, "old/" + filled.incrementAndGet(), length));
      while (cluster.call(fill) instanceof Reply.Done) {
        assertThat(filled).hasValueLessThan(100);
      }
    }

    engines.ticks(150);
    long index = engines.leader().replica.appliedIndex();
    engines.ticks(30);
    assertThat(cluster.listed(engines.leader()).use().dueTimers()).isEqualTo(30);
    assertThat(engines.leader().replica.appliedIndex()).as("they write no log").isEqualTo(index);

    engines.ticks(60);
    assertThat(cluster.count()).isEqualTo("30");
  }

  private static Object put(State state, String key, int length) {
    state.put(key, "x".repeat(length));
    return null;
  }
}
