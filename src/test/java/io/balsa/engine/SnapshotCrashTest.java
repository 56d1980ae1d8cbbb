package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.Recovered;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The power of one member goes before each single call to its file system while it receives and
 * installs a snapshot of the leader's, or takes its own and releases its log: it starts again, has
 * all that was acknowledged, and comes to the same state as the others.
 */
@Tag("extended")
class SnapshotCrashTest {
  private static final int TAKING_STRIDE = Integer.getInteger("crash.stride", 7);

  private final long seed = Seed.of(SnapshotCrashTest.class);
  private static final long NEVER = 1L << 40;

  private EngineCluster cluster;
  private int written;

  private void begin(int snapshotEntries) throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.catchUpEntries = 5;
    cluster.catchUpBytes = 200; // Who lags by more than a few entries needs a snapshot.
    cluster.snapshotEntries = snapshotEntries;
    cluster.founders(3);
    written = 0;
    write(5);
  }

  @Test
  void aFollowerThatReceivesAndInstallsASnapshot() throws Exception {
    int call = 1;
    for (boolean powerLost = true; powerLost; call++) {
      begin(10);
      EngineMember behind = cluster.follower();
      behind.crash(1);
      write(40);
      behind.start();
      behind.files.losePowerAtCall(call);
      powerLost = runUntil(behind, () -> caughtUp(behind));
      if (powerLost) {
        restart(behind, call);
      } else {
        behind.files.losePowerAtCall(NEVER);
      }
      assertAllIsWell(behind, "receiving, call " + call);
      if (!powerLost) {
        assertThat(counters(behind).snapshotsInstalled()).isPositive();
      }
    }
    System.out.printf("receiving: power lost before each of %d calls%n", call - 2);
    assertThat(call).isGreaterThan(20);
  }

  @Test
  void aLeaderThatTakesSnapshotsAndReleasesItsLog() throws Exception {
    int call = 1 + new Random(seed).nextInt(TAKING_STRIDE);
    int runs = 0;
    for (boolean powerLost = true; powerLost; call += TAKING_STRIDE) {
      begin(10);
      EngineMember leader = cluster.leader();
      leader.files.losePowerAtCall(call);
      powerLost = false;
      for (int i = 0; i < 60 && !powerLost; i++) {
        String key = "key" + written;
        long asked = cluster.ask(leader, put(key, "value of " + key), 5_000);
        powerLost = runUntil(leader, () -> cluster.reply(asked) != null);
        powerLost = powerLost || runUntil(leader, () -> true);
        if (powerLost && !(cluster.reply(asked) instanceof Reply.Done)) {
          break; // It may be there or not.
        }
        written++;
      }
      if (powerLost) {
        restart(leader, call);
        runs++;
      } else {
        leader.files.losePowerAtCall(NEVER);
      }
      assertAllIsWell(leader, "taking, call " + call);
    }
    System.out.printf("taking: power lost %d times%n", runs);
    assertThat(runs).isGreaterThan(10);
  }

  /** Each start puts off the snapshot of a large store, but not beyond the replay limit. */
  @Test
  void aMemberThatIsKilledSoonAfterEachStartReplaysABoundedLog() throws Exception {
    cluster = new EngineCluster(seed);
    cluster.snapshotEntries = 10;
    cluster.replayEntries = 40;
    cluster.founders(3);
    for (int i = 0; i < 4; i++) {
      cluster.call(cluster.leader(), put(i + "x".repeat(300_000), "large"));
    }
    EngineMember member = cluster.follower();
    long replayedMax = 0;
    for (int kill = 0; kill < 24; kill++) {
      write(5);
      restart(member, kill);
      Recovered found = member.store.recovered();
      long last = found.indexBeforeEntries() + found.entries().size();
      replayedMax = Math.max(replayedMax, last - found.snapshot().last().index());
    }

    assertThat(replayedMax).as("entries replayed, seed %d", seed).isBetween(30L, 50L);
    assertAllIsWell(member, "killed again and again");
  }

  private interface Condition {
    boolean holds() throws StorageException;
  }

  /** Everything happens until the condition holds; true if the member lost its power before. */
  private boolean runUntil(EngineMember member, Condition condition) throws StorageException {
    try {
      for (int ticks = 0; ticks < 200; ticks++) {
        boolean more = true;
        while (more && !member.files.hasLostPower()) {
          more = cluster.step();
        }
        if (member.files.hasLostPower()) {
          return true;
        }
        cluster.tick();
        if (condition.holds()) {
          return false;
        }
      }
    } catch (StorageException | RuntimeException e) {
      if (member.files.hasLostPower()) {
        return true; // What that led to.
      }
      throw e;
    }
    throw new AssertionError("never came: " + cluster);
  }

  private static void restart(EngineMember member, int call) throws StorageException {
    member.crash(call % 3 / 2.0);
    member.start();
  }

  private boolean caughtUp(EngineMember member) {
    return member.alive && member.replica.appliedIndex() >= applied();
  }

  private long applied() {
    return cluster.members.values().stream()
        .filter(member -> member.alive)
        .mapToLong(member -> member.replica.appliedIndex())
        .max()
        .orElseThrow();
  }

  private void assertAllIsWell(EngineMember member, String what) throws StorageException {
    try {
      cluster.leader();
      cluster.until(
          "all to catch up", () -> cluster.members.values().stream().allMatch(this::caughtUp));
      assertThat(cluster.call(cluster.leader(), put("end", "1"))).isInstanceOf(Reply.Done.class);
      cluster.until(
          "all to catch up", () -> cluster.members.values().stream().allMatch(this::caughtUp));
      for (int i = 0; i < written; i++) {
        assertThat(cluster.value(member, "key" + i, true)).isEqualTo("value of key" + i);
      }
      List<Long> hashes = new ArrayList<>();
      for (EngineMember each : cluster.members.values()) {
        hashes.add(status(each).stateHash());
      }
      assertThat(hashes.stream().distinct()).as("state hashes %s", hashes).hasSize(1);
    } catch (StorageException | RuntimeException | AssertionError e) {
      throw new AssertionError(
          what + "; repeat: mvn test -Dtest=SnapshotCrashTest -Dseed=" + seed, e);
    }
  }

  private void write(int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      String key = "key" + written++;
      assertThat(cluster.call(cluster.leader(), put(key, "value of " + key)))
          .isInstanceOf(Reply.Done.class);
      cluster.ticks(1);
    }
  }

  private Reply.MemberStatus status(EngineMember member) throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  private Reply.Counters counters(EngineMember member) throws StorageException {
    return status(member).counters();
  }

  private static Request put(String key, String value) {
    return new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0));
  }
}
