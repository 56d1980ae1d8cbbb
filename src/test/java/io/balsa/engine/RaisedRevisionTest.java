package io.balsa.engine;

import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raises the revision of a cluster of three members. */
class RaisedRevisionTest {
  private static final long RAISED = 2_000_000_000;
  private static final Request RAISE = new Request.Change(new Command.RaiseRevision(RAISED));

  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private long put(String key, long lease) throws StorageException {
    Op put = Op.Put.of(Bytes.utf8(key), Bytes.utf8("v"), lease);
    return ((Reply.Done) cluster.call(new Request.Write(put))).revision();
  }

  @Test
  void isRefusedUntilTheLastMemberIsUpgraded() throws StorageException {
    engines.releases.put(3L, 6);
    cluster.start();
    engines.ticks(50);

    assertRefused(
        cluster.call(RAISE),
        Refusal.CONFLICT,
        "needs cluster version 7, but the cluster is at version 6: start m3 (3) on this release");

    engines.releases.clear();
    cluster.restart(3);
    engines.ticks(50);
    assertThat(cluster.call(RAISE)).isEqualTo(new Reply.Compacted(RAISED, RAISED));
  }

  /** With few entries between snapshots, the member that was cut off needs the leader's. */
  @ParameterizedTest
  @ValueSource(ints = {5, 10_000})
  void outlastsRestartsFromASnapshotOrFromTheLog(int snapshotEntries) throws StorageException {
    engines.snapshotEntries = snapshotEntries;
    cluster.start().call(command("add", null));
    put("before", 0);
    engines.cutOff(engines.follower().id);

    cluster.call(RAISE);
    for (int i = 1; i <= 30; i++) {
      assertThat(put("after", 0)).isEqualTo(RAISED + i);
    }
    engines.heal();
    cluster.assertMembersAgree();
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }

    assertThat(MachineCluster.result(cluster.call(command("add", null)))).isEqualTo("2");
    cluster.assertMembersAgree();
    for (EngineMember member : engines.members.values()) {
      assertThat(cluster.status(member).compactRevision()).isEqualTo(RAISED);
      assertThat(engines.value(member, "before", true)).isEqualTo("v");
    }
  }

  @Test
  void aLockPassesOnAcrossTheGap() throws StorageException {
    cluster.start().call(command("add", null));
    cluster.call(new Request.Change(new Command.LeaseGrant(1_001, 600)));
    put("lock/holder", 1_001);
    long created = put("lock/waiter", MachineCluster.SESSION);
    Request wait =
        new Request.LockWait(Bytes.utf8("lock/"), Bytes.utf8("lock/waiter"), created, false);
    long call = engines.ask(engines.leader(), wait, 60_000);
    engines.settle();

    cluster.call(RAISE);
    assertThat(engines.reply(call)).isNull();
    cluster.call(new Request.Change(new Command.LeaseRevoke(1_001)));

    engines.until("the waiter's turn", () -> engines.reply(call) != null);
    assertThat(engines.reply(call))
        .isEqualTo(new Reply.LockPlace(Reply.LockPlace.State.FIRST, RAISED + 1));
  }
}
