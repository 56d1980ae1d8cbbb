package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.file.SimulatedFileSystem.Call;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Disk space comes back with no help but deletes and a compaction: on a full disk, and when idle.
 */
class DiskHealsTest {
  private static final int SEGMENT_BYTES = 128 << 10;
  private static final int DEAD_BYTES_MIN = 256 << 10;
  private static final int VALUE_BYTES = 4_000;
  private static final int DISK_BYTES = 3 << 20;
  private static final long LEASE = 7;
  private static final Path SNAPSHOTS = EngineMember.DIRECTORY.resolve("member/snap");

  private final long seed = Seed.of(DiskHealsTest.class);
  private final TreeSet<Integer> keys = new TreeSet<>(); // Acknowledged, and not deleted.
  private EngineCluster cluster;
  private int nextKey;

  private void begin(long... diskBytes) throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.walOptions = new WalOptions(64 << 10, 512 << 10);
    cluster.valueOptions = new ValueOptions(0, 256 << 10, SEGMENT_BYTES, 8 << 10, DEAD_BYTES_MIN);
    cluster.founders(diskBytes.length);
    for (EngineMember member : cluster.members.values()) {
      member.files.capacity(diskBytes[(int) member.id - 1]);
    }
    cluster.leader();
  }

  // ---- A full disk

  @Test
  void aSingleMemberTakesWhatFreesSpaceAndThenPutsAgain() throws StorageException {
    begin(DISK_BYTES);
    assertTaken(new Command.LeaseGrant(LEASE, 3_600));
    fill();

    assertThat(change(new Command.LeaseGrant(LEASE + 1, 60))).matches(DiskHealsTest::isDiskFull);
    assertTaken(new Command.LeaseRevoke(LEASE));
    assertHealsAfterDeleting(key -> key < nextKey / 2);
  }

  @Test
  void liveValuesAreMovedOnAFullDisk() throws StorageException {
    begin(DISK_BYTES);
    fill();

    assertHealsAfterDeleting(key -> key % 3 == 0);
  }

  @Test
  void aMemberThatStartsOnAFullDiskHeals() throws StorageException {
    begin(DISK_BYTES);
    fill();
    restart(cluster.leader());

    assertHealsAfterDeleting(key -> key % 2 == 0);
  }

  @Test
  void aFloodOfDeletesDoesNotUseUpTheReserve() throws StorageException {
    begin(DISK_BYTES);
    fill();

    Op missing = new Op.DeleteRange(KeyRange.of(Bytes.utf8("x".repeat(2_000))), false);
    for (int i = 0; i < DISK_BYTES / 2_000; i++) { // Time passes only while the log waits.
      assertThat(cluster.call(cluster.leader(), new Request.Write(missing)))
          .isInstanceOf(Reply.Done.class);
    }

    assertHealsAfterDeleting(key -> key % 2 == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aBacklogOfPutsThatKeepTheirValueDoesNotUseUpTheReserve(int members) throws StorageException {
    long[] disks = new long[members];
    Arrays.fill(disks, DISK_BYTES);
    begin(disks);
    putAll(10);

    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < DISK_BYTES / VALUE_BYTES; i++) { // All within one tick.
      calls.add(
          cluster.ask(cluster.members.get(1L + i % members), new Request.Write(keep(0)), 7_000));
    }
    cluster.until(
        "all answers", () -> calls.stream().allMatch(call -> cluster.reply(call) != null));

    assertHealsAfterDeleting(key -> key == 1);
    assertThat(
            calls.stream()
                .map(cluster::reply)
                .filter(reply -> !(reply instanceof Reply.Done))
                .distinct())
        .isNotEmpty()
        .allMatch(DiskHealsTest::isDiskFull);
  }

  @Test
  void oneTransactionThatKeepsMoreThanTheDiskTakesIsRefused() throws StorageException {
    begin(Long.MAX_VALUE);
    for (int key = 0; key < 40; key++) {
      Op put = Op.Put.of(Bytes.utf8("key" + key), Bytes.wrap(new byte[40_000]), 0);
      assertThat(cluster.call(cluster.leader(), new Request.Write(put)))
          .isInstanceOf(Reply.Done.class);
    }
    EngineMember member = cluster.leader();
    member.files.capacity(member.files.usedBytes() + (1 << 20));
    ticks(10);

    assertThat(keepAtOnce(40)).matches(DiskHealsTest::isDiskFull);
    assertThat(keepAtOnce(2)).isInstanceOf(Reply.Done.class);
  }

  private Reply keepAtOnce(int count) throws StorageException {
    List<Op> puts = IntStream.range(0, count).mapToObj(DiskHealsTest::keep).toList();
    return cluster.call(
        cluster.leader(), new Request.Write(new Op.Txn(List.of(), puts, List.of())));
  }

  private static Op keep(int key) {
    return new Op.Put(Bytes.utf8("key" + key), Bytes.EMPTY, 0, false, true, false);
  }

  @Test
  void threeFullDisksHeal() throws StorageException {
    begin(DISK_BYTES, DISK_BYTES, DISK_BYTES);
    fill();

    assertHealsAfterDeleting(key -> key % 2 == 0);
  }

  @Test
  void aLeaderWithRoomRefusesPutsThatNoQuorumCanStore() throws StorageException {
    begin(DISK_BYTES, DISK_BYTES, Long.MAX_VALUE);
    fill();

    assertThat(cluster.leader().id).isEqualTo(3);
    assertHealsAfterDeleting(key -> key % 2 == 0);
  }

  @Test
  void aFollowerThatLagsFarTakesTheSmallerStateAsASnapshot() throws StorageException {
    begin(DISK_BYTES / 2, Long.MAX_VALUE, Long.MAX_VALUE);
    cluster.cutOff(1);
    cluster.ticks(30);
    cluster.heal();
    putAll(600);
    assertThat(cluster.members.get(1L).replica.appliedIndex()).isLessThan(500);

    assertHealsAfterDeleting(key -> key >= 10);
  }

  /** It has stored their short entries before it knows their size, so no snapshot can skip them. */
  @Test
  void aFollowerWithoutRoomForABacklogOfKeptValuesGoesOnWithALargerDisk() throws StorageException {
    begin(DISK_BYTES / 2, Long.MAX_VALUE, Long.MAX_VALUE);
    putAll(10);
    cluster.cutOff(1);
    cluster.ticks(30);
    for (int i = 0; i < 600; i++) {
      assertThat(keepAtOnce(1)).isInstanceOf(Reply.Done.class);
    }
    cluster.heal();
    ticks(30);
    putAll(1);

    cluster.members.get(1L).files.capacity(2 * DISK_BYTES);

    assertHealsAfterDeleting(key -> key == 1);
  }

  // ---- An idle member

  @Test
  void anIdleMemberGivesAllBackWithoutAnEntryAndGoesQuiet() throws StorageException {
    begin(Long.MAX_VALUE);
    EngineMember member = cluster.leader();
    putAll(300);
    delete(key -> true);
    ticks(60); // It records the hash of the new state.
    long applied = member.replica.appliedIndex();

    ticks(90);

    assertThat(valueBytes(member)).isZero();
    assertThat(member.replica.appliedIndex()).isEqualTo(applied);
    assertQuiet(member);
  }

  @Test
  void transfersThatAreGivenUpAgainAndAgainDoNotKeepDeadValues() throws StorageException {
    begin(Long.MAX_VALUE);
    EngineMember member = cluster.leader();
    putAll(300);
    delete(key -> true);

    for (int i = 0; i < 20; i++) {
      List<EntryId> snapshots = member.store.snapshots();
      member.toValues(new ValueInput.Export(i, i, snapshots.get(snapshots.size() - 1), 0, 1));
      ticks(20);
    }

    assertThat(valueBytes(member)).isZero();
  }

  @Test
  void anIdleMemberMovesValuesAndKeepsASnapshotToFallBackTo() throws StorageException, IOException {
    begin(Long.MAX_VALUE);
    EngineMember member = cluster.leader();
    putAll(300);
    delete(key -> key % 3 == 0);

    ticks(300);

    assertThat(valueBytes(member)).isLessThan(200 * (VALUE_BYTES + 4) + DEAD_BYTES_MIN / 8);
    assertQuiet(member);
    List<String> names = member.files.list(SNAPSHOTS).stream().sorted().toList();
    assertThat(names).containsExactly(names.get(0), names.get(0) + ".copy");
    member.files.flip(SNAPSHOTS.resolve(names.get(0)), 200, 1);
    restart(member);
    assertAllValuesAreThere(member);
  }

  @Test
  @Tag("extended")
  void nothingIsLostWhereverThePowerGoesWhileAnIdleMemberFreesSpace() throws StorageException {
    int losses = 0;
    for (long call = 1 + Math.floorMod(seed, 5); ; call += 5) {
      keys.clear();
      begin(Long.MAX_VALUE);
      EngineMember member = cluster.leader();
      putAll(60);
      delete(key -> key % 3 == 0);
      member.files.losePowerAtCall(call);
      if (!losesPowerWhileIdle(member)) {
        break;
      }
      losses++;
      member.crash(call % 3 / 2.0);
      member.start();
      assertAllValuesAreThere(cluster.leader());
    }
    assertThat(losses).isGreaterThan(20);
  }

  private boolean losesPowerWhileIdle(EngineMember member) throws StorageException {
    try {
      for (int i = 0; i < 130 && !member.files.hasLostPower(); i++) {
        ticks(1);
      }
    } catch (StorageException | RuntimeException e) {
      if (!member.files.hasLostPower()) {
        throw e;
      }
    }
    return member.files.hasLostPower();
  }

  private void assertQuiet(EngineMember member) throws StorageException {
    long writes = member.files.calls(Call.WRITE);
    ticks(500);
    assertThat(member.files.calls(Call.WRITE)).isEqualTo(writes);
  }

  // ---- Steps

  /** With what the verticles do between ticks. */
  private void ticks(int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      for (EngineMember member : cluster.members.values()) {
        if (member.disk.wantsPreparation()) {
          member.toDisk(member.disk.prepare());
        }
        member.keeper.tryAgain();
      }
      cluster.ticks(1);
    }
  }

  private void restart(EngineMember member) throws StorageException {
    member.crash(1);
    member.start();
    cluster.leader();
  }

  /** Puts until it is refused for good: the log has given back what it can. */
  private void fill() throws StorageException {
    for (int refused = 0; refused < 5; ) {
      Reply reply = put(cluster.leader());
      if (reply instanceof Reply.Done) {
        refused = 0;
        ticks(nextKey % 10 == 0 ? 1 : 0);
      } else {
        assertThat(reply).matches(DiskHealsTest::isDiskFull);
        refused++;
        ticks(15);
      }
    }
    assertThat(keys.size() * VALUE_BYTES).isGreaterThan(DISK_BYTES / 2);
  }

  private static boolean isDiskFull(Reply reply) {
    return reply instanceof Reply.Refused refused && refused.refusal() == Refusal.DISK_FULL;
  }

  private Reply put(EngineMember member) throws StorageException {
    int key = nextKey++;
    Op put = Op.Put.of(Bytes.utf8("key" + key), Bytes.utf8(value(key)), 0);
    Reply reply = cluster.call(member, new Request.Write(put));
    if (reply instanceof Reply.Done) {
      keys.add(key);
    }
    return reply;
  }

  private void putAll(int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      assertThat(put(cluster.leader())).isInstanceOf(Reply.Done.class);
      ticks(i % 10 == 0 ? 1 : 0);
    }
  }

  private static String value(int key) {
    return "%8d".formatted(key).repeat(VALUE_BYTES / 8);
  }

  /** Deletes these keys, and compacts. */
  private void delete(IntPredicate which) throws StorageException {
    for (int key : List.copyOf(keys)) {
      if (which.test(key)) {
        Op delete = new Op.DeleteRange(KeyRange.of(Bytes.utf8("key" + key)), false);
        assertThat(cluster.call(cluster.leader(), new Request.Write(delete)))
            .isInstanceOf(Reply.Done.class);
        keys.remove(key);
      }
    }
    Reply.Status status = (Reply.Status) cluster.call(cluster.leader(), new Request.Status());
    assertTaken(new Command.Compact(status.status().revision()));
  }

  private Reply change(Command command) throws StorageException {
    return cluster.call(cluster.leader(), new Request.Change(command));
  }

  private void assertTaken(Command command) throws StorageException {
    assertThat(change(command)).isNotInstanceOf(Reply.Refused.class);
  }

  private void assertHealsAfterDeleting(IntPredicate which) throws StorageException {
    delete(which);
    ticks(400);
    for (EngineMember member : cluster.members.values()) {
      assertThat(put(member))
          .as("at member %d of %s", member.id, cluster)
          .isInstanceOf(Reply.Done.class);
      assertAllValuesAreThere(member);
    }
  }

  private void assertAllValuesAreThere(EngineMember member) throws StorageException {
    for (int key : keys) {
      assertThat(cluster.value(member, "key" + key, false)).isEqualTo(value(key));
    }
  }

  private static long valueBytes(EngineMember member) throws StorageException {
    return member.store.values().segments().values().stream().mapToLong(Long::longValue).sum();
  }
}
