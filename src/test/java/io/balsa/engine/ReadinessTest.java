package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a member that starts may get traffic: not before it is near what was committed then. */
class ReadinessTest {
  private static final int MISSED = 6_000; // More than a ready member may be behind.
  private static final int BEHIND_MAX = 5_000;

  private final long seed = Seed.of(ReadinessTest.class);

  private static void write(EngineCluster cluster, int count) throws StorageException {
    EngineMember leader = cluster.leader();
    Op.Put put = Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value"), 0);
    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(cluster.ask(leader, new Request.Write(put), 60_000));
    }
    cluster.until("all writes", () -> cluster.reply(calls.get(count - 1)) != null);
    assertThat(calls).allMatch(call -> cluster.reply(call) instanceof Reply.Done);
  }

  private static Reply.MemberStatus status(EngineCluster cluster, EngineMember member)
      throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  /** Asks a member again and again, and returns the first answer that says that it is ready. */
  private static Reply.MemberStatus whenReady(EngineCluster cluster, EngineMember member)
      throws StorageException {
    for (int i = 0; i < 100_000; i++) {
      Reply.MemberStatus status = status(cluster, member);
      if (status.ready().isEmpty()) {
        return status;
      }
      if (!cluster.step()) {
        cluster.tick();
      }
    }
    throw new AssertionError("never ready: " + cluster);
  }

  @Test
  void aMemberThatWasAwayIsReadyWhenItHasNearlyAllThatItMissed() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember away = cluster.follower();
    away.crash(0);
    write(cluster, MISSED);
    long committed = status(cluster, cluster.leader()).commitIndex();

    away.start();

    assertThat(whenReady(cluster, away).appliedIndex())
        .isGreaterThanOrEqualTo(committed - BEHIND_MAX);
  }

  @Test
  void aLeaderThatGoesMeanwhileMakesNoMemberReady() throws StorageException {
    EngineCluster cluster = EngineCluster.of(5, seed);
    EngineMember away = cluster.follower();
    away.crash(0);
    write(cluster, MISSED);
    long committed = status(cluster, cluster.leader()).commitIndex();
    away.start();
    cluster.until("a leader is known", () -> away.view != null && away.view.leader() != 0);

    cluster.leader().crash(0);

    assertThat(whenReady(cluster, away).appliedIndex())
        .isGreaterThanOrEqualTo(committed - BEHIND_MAX);
  }

  @Test
  void withoutWritesMembersAreReadySoonAndStaySo() throws StorageException {
    for (int size : List.of(1, 3)) {
      EngineCluster cluster = EngineCluster.of(size, seed);
      cluster.leader();
      cluster.ticks(1);
      EngineMember again = cluster.members.get(1L);
      again.crash(0);
      again.start();
      cluster.leader();
      cluster.ticks(2);
      for (int i = 0; i < 30; i++) {
        for (EngineMember member : cluster.members.values()) {
          assertThat(status(cluster, member).ready()).isEmpty();
        }
        cluster.ticks(1);
      }
    }
  }
}
