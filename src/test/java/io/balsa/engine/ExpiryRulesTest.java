package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.storage.file.StorageException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules of cluster version 8 on three members: marked leases without keys are dropped,
 * and an addition keeps its key's lease. A tick takes 100 ms.
 */
class ExpiryRulesTest {
  private static final long MARKED = 100;
  private static final long ORDINARY = 200;

  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private void grant(long id, long emptySeconds) throws StorageException {
    Reply reply = cluster.call(new Request.Change(new Command.LeaseGrant(id, 3_600, emptySeconds)));
    assertThat(reply).isInstanceOf(Reply.Lease.class);
  }

  private void write(Op op) throws StorageException {
    assertThat(cluster.call(new Request.Write(op))).isInstanceOf(Reply.Done.class);
  }

  private void put(String key, long lease) throws StorageException {
    write(Op.Put.of(Bytes.utf8(key), Bytes.utf8("5"), lease));
  }

  private void add(String key, boolean stopsAtZero) throws StorageException {
    write(Op.Put.adding(Bytes.utf8(key), 1, stopsAtZero));
  }

  private void revoke(long lease) throws StorageException {
    cluster.call(new Request.Change(new Command.LeaseRevoke(lease)));
  }

  private String value(String key) throws StorageException {
    return engines.value(engines.leader(), key, false);
  }

  private boolean exists(String key) throws StorageException {
    Op range = Op.Range.of(KeyRange.of(Bytes.utf8(key)), 0, 1, false);
    Reply.Done found = (Reply.Done) cluster.call(new Request.Read(range, false));
    return !((OpResult.Ranged) found.result()).items().isEmpty();
  }

  private List<Long> leases() throws StorageException {
    return ((Reply.Leases) cluster.call(new Request.LeaseList(false)))
        .leases().stream()
            .map(Reply.LeaseState::id)
            .filter(id -> id != MachineCluster.SESSION)
            .toList();
  }

  private void restartAll() throws StorageException {
    cluster.assertMembersAgree();
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
  }

  private void upgradeTheLastMember() throws StorageException {
    engines.releases.clear();
    cluster.restart(3);
    engines.ticks(50);
    assertThat(cluster.status(engines.leader()).agreement().clusterVersion()).isEqualTo(8);
  }

  @Test
  void onlyAMarkedLeaseIsDroppedAndOnlyAfterItsTime() throws StorageException {
    cluster.start();
    grant(ORDINARY, 0);
    grant(MARKED, 5);

    engines.ticks(49);
    assertThat(leases()).containsExactly(MARKED, ORDINARY);
    engines.ticks(4);

    assertThat(leases()).containsExactly(ORDINARY);
    cluster.assertMembersAgree();
  }

  @Test
  void theTimeCountsFromTheLossOfTheLastKey() throws StorageException {
    cluster.start();
    grant(MARKED, 5);
    engines.ticks(40);
    put("a", MARKED);
    put("b", MARKED);
    put("a", 0);
    engines.ticks(200);
    put("b", 0);
    engines.ticks(40);
    put("c", MARKED);
    put("c", 0);

    engines.ticks(49);
    assertThat(leases()).containsExactly(MARKED);
    engines.ticks(4);
    assertThat(leases()).isEmpty();
  }

  /** With few entries between snapshots, the marks come from a snapshot and not from the log. */
  @ParameterizedTest
  @ValueSource(ints = {5, 10_000})
  void marksOutlastARestart(int snapshotEntries) throws StorageException {
    engines.snapshotEntries = snapshotEntries;
    cluster.start();
    grant(MARKED, 5);
    grant(MARKED + 1, 30);
    put("k", MARKED);
    for (int i = 0; i < 30; i++) {
      put("other", 0);
    }

    restartAll();
    engines.ticks(400);
    assertThat(leases()).containsExactly(MARKED);
    put("k", 0);
    engines.ticks(60);

    assertThat(leases()).isEmpty();
    cluster.assertMembersAgree();
  }

  @Test
  void aNewMemberGetsAMarkedLeaseInItsSnapshot() throws StorageException {
    cluster.start();
    grant(MARKED, 5);
    put("k", MARKED);

    Request add = new Request.MemberAdd("m4", List.of("http://m4"), true);
    EngineMember joiner = engines.join(((Reply.Members) cluster.call(add)).changed(), "m4");
    engines.ticks(100);

    assertThat(engines.value(joiner, "k", true)).isEqualTo("5");
    put("k", 0);
    engines.ticks(60);
    assertThat(((Reply.Leases) engines.call(joiner, new Request.LeaseList(true))).leases())
        .noneMatch(lease -> lease.id() == MARKED);
  }

  @Test
  void aNewLeaderDropsTheLease() throws StorageException {
    cluster.start();
    grant(MARKED, 2);
    engines.settle();

    engines.leader().crash(0);
    engines.ticks(80);

    assertThat(leases()).isEmpty();
  }

  @Test
  void aLeaseIsOrdinaryUntilTheLastMemberIsUpgraded() throws StorageException {
    engines.releases.put(3L, 7);
    cluster.start();
    grant(ORDINARY, 1);

    upgradeTheLastMember();
    grant(MARKED, 1);
    engines.ticks(30);

    assertThat(leases()).containsExactly(ORDINARY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAdditionKeepsTheLeaseOfAKeyThatExists(boolean stopsAtZero) throws StorageException {
    cluster.start();
    grant(ORDINARY, 0);
    put("kept", ORDINARY);
    put("deleted", ORDINARY);
    write(new Op.DeleteRange(KeyRange.of(Bytes.utf8("deleted")), false));

    add("kept", stopsAtZero);
    add("deleted", stopsAtZero);
    assertThat(value("kept")).isEqualTo("6");
    revoke(ORDINARY);

    assertThat(exists("kept")).isFalse();
    assertThat(value("deleted")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10_000})
  void anAdditionFromBeforeTheUpgradeReplaysAsItRan(int snapshotEntries) throws StorageException {
    engines.snapshotEntries = snapshotEntries;
    engines.releases.put(3L, 7);
    cluster.start();
    grant(ORDINARY, 0);
    List<String> keys = List.of("before", "after", "restarted");
    for (String key : keys) {
      put(key, ORDINARY);
    }

    add("before", false);
    upgradeTheLastMember();
    add("after", false);
    restartAll();
    add("restarted", false);
    revoke(ORDINARY);

    assertThat(value("before")).isEqualTo("6");
    assertThat(exists("after")).isFalse();
    assertThat(exists("restarted")).isFalse();
    cluster.assertMembersAgree();
  }
}
