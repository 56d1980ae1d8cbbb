package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.disk.ValueInspector;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values are corrupt on the disk of one member of three, which has no cache. */
class ValueRepairTest {
  private static final int KEYS = 30;

  private final long seed = Seed.of(ValueRepairTest.class);
  private EngineCluster cluster;
  private EngineMember member;

  @BeforeEach
  void begin() throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.snapshotEntries = 10;
    cluster.founders(3);
    for (int i = 0; i < KEYS; i++) {
      put("key" + i, value(i));
    }
    for (int i = 0; i < 25; i++) { // Until a snapshot names them all.
      put("other", "x");
    }
    member = cluster.follower();
  }

  private static String value(int number) {
    return "<value %d>".formatted(number) + "v".repeat(number == 0 ? 300_000 : 20_000);
  }

  private void put(String key, String value) throws StorageException {
    Op put = Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0);
    assertThat(cluster.call(cluster.leader(), new Request.Write(put)))
        .isInstanceOf(Reply.Done.class);
    cluster.ticks(1);
  }

  private static Path corrupt(EngineMember of, int number) throws IOException {
    for (Path file : of.files.allFiles()) {
      String content = new String(of.files.content(file), StandardCharsets.ISO_8859_1);
      int at = content.indexOf("<value %d>".formatted(number));
      if (file.toString().endsWith(".values") && at >= 0) {
        of.files.flip(file, at + 100, 1);
        return file;
      }
    }
    throw new AssertionError("not in the files: " + number);
  }

  private List<String> damage() throws StorageException {
    return ValueInspector.inspect(member.files, EngineMember.DIRECTORY).damage();
  }

  private OpResult.Ranged read(KeyRange keys, long revision) throws StorageException {
    Request read = new Request.Read(Op.Range.of(keys, revision, 0, false), true);
    return (OpResult.Ranged) ((Reply.Done) cluster.call(member, read)).result();
  }

  @Test
  void aReadGoesOnWithACopyThatOutlivesALossOfPower() throws Exception {
    corrupt(member, 7);
    assertThat(damage()).isNotEmpty();

    assertThat(cluster.value(member, "key7", true)).isEqualTo(value(7));

    member.crash(0);
    assertThat(damage()).isEmpty();
  }

  @Test
  void manyInARowAreRepaired() throws Exception {
    for (int i = 0; i < KEYS; i++) {
      corrupt(member, i);
    }

    assertThat(read(KeyRange.prefix(Bytes.utf8("key")), 0).items()).hasSize(KEYS);

    assertThat(damage()).isEmpty();
  }

  @Test
  void anOverwrittenValueComesFromTheOnlyMemberThatHasItIntact() throws Exception {
    put("key3", "newer");
    corrupt(member, 3);
    corrupt(cluster.leader(), 3);

    assertThat(read(KeyRange.of(Bytes.utf8("key3")), 10).items().get(0).value())
        .isEqualTo(Bytes.utf8(value(3)));
  }

  @Test
  void aSnapshotForAnotherMemberWaitsForTheRepair() throws Exception {
    corrupt(member, 5);
    List<EntryId> snapshots = member.store.snapshots();

    member.toValues(new ValueInput.Export(1, 9, snapshots.get(snapshots.size() - 1), 0, 1 << 24));
    cluster.until("the snapshot", () -> member.snapshotAnswer != null);

    assertThat(member.snapshotAnswer).isInstanceOf(SnapshotIo.Part.class);
    assertThat(damage()).isEmpty();
  }

  @Test
  void aSnapshotForAnotherMemberWaitsUntilItsStateIsTrusted() throws Exception {
    List<EntryId> snapshots = member.store.snapshots();
    EntryId newest = snapshots.get(snapshots.size() - 1);
    ValueInput export = new ValueInput.Export(1, 9, newest, 0, 1 << 24);
    member.keeper.handle(new ValueInput.Trusted(newest.index() - 1));

    member.keeper.handle(export);
    for (int second = 0; second < 60; second++) {
      assertThat(member.snapshotAnswer).isNull();
      member.keeper.tryAgain();
    }
    assertThat(((SnapshotIo.Failed) member.snapshotAnswer).reason()).contains("not confirmed");

    member.keeper.handle(export);
    member.keeper.handle(new ValueInput.Trusted(newest.index()));
    assertThat(member.snapshotAnswer).isInstanceOf(SnapshotIo.Part.class);
  }

  @Test
  void withoutOtherMembersTheRestIsReadAndTheRepairComesLater() throws Exception {
    cluster.cutOff(member.id);
    corrupt(member, 5);
    List<EntryId> snapshots = member.store.snapshots();
    member.toValues(new ValueInput.Export(1, 9, snapshots.get(snapshots.size() - 1), 0, 1 << 24));
    cluster.ticks(40);
    assertThat(cluster.value(member, "key6", true)).isEqualTo(value(6));
    assertThat(damage()).isNotEmpty();

    cluster.heal();
    cluster.ticks(60);

    assertThat(damage()).isEmpty();
    assertThat(cluster.value(member, "key5", true)).isEqualTo(value(5));
  }

  private void corruptEverywhere(int number) throws IOException {
    for (EngineMember each : cluster.members.values()) {
      corrupt(each, number);
    }
  }

  private static void assertValueCorrupt(Reply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.refusal()).isEqualTo(Refusal.VALUE_CORRUPT);
              assertThat(refused.detail())
                  .containsPattern("[0-9]+\\.values at byte [0-9]+")
                  .contains("all other values can be read");
            });
  }

  @Test
  void aValueThatNobodyHasIntactFailsItsReadAndTheHash() throws Exception {
    corruptEverywhere(5);

    assertValueCorrupt(
        cluster.call(member, new Request.Read(Op.Range.of(KeyRange.ALL, 0, 0, false), true)));
    assertValueCorrupt(cluster.call(member, new Request.Hash(0)));
    assertThat(cluster.value(member, "key6", true)).isEqualTo(value(6));
  }

  @Test
  void everyBackupThatFailsAtItNamesTheValueAndIsClosed() throws Exception {
    corruptEverywhere(5);

    for (int attempt = 0; attempt < 6; attempt++) { // More than may be open at once.
      Reply reply = cluster.call(member, new Request.BackupOpen());
      while (reply instanceof Reply.BackupPart part && !part.last()) {
        reply = cluster.call(member, new Request.BackupNext(part.backup()));
      }
      assertValueCorrupt(reply);
    }
  }

  @Test
  void aSegmentThatAnEarlierReleaseRenamedIsTakenBack() throws Exception {
    member.crash(1);
    Path file = corrupt(member, 7);
    member.files.rename(file, file.resolveSibling(file.getFileName() + ".broken"));
    assertThat(damage().get(0)).contains("checksum mismatch in " + file.getFileName());

    member.start();

    assertThat(cluster.value(member, "key7", true)).isEqualTo(value(7));
    assertThat(member.files.exists(file)).isTrue();
  }

  @Test
  void aReplayLeavesAnEntryThatNeedsACorruptValueToTheRunningMember() throws Exception {
    cluster.snapshotEntries = 1_000_000;
    member.crash(1);
    member.start();
    Op keep = new Op.Put(Bytes.utf8("key7"), Bytes.EMPTY, 0, false, true, false);
    cluster.call(cluster.leader(), new Request.Write(keep));
    for (int i = 0; i < 5; i++) {
      put("later", "v" + i);
    }
    member.crash(1);
    corrupt(member, 7);
    WalOptions wal = cluster.walOptions;
    cluster.walOptions = new WalOptions(wal.segmentBytes(), 0, wal.sparesMax(), 1, wal.salts());

    member.start();

    assertThat(member.replica.appliedIndex())
        .isLessThan(member.store.recovered().indexBeforeEntries());
    assertThat(cluster.value(member, "later", false)).isEqualTo("v4");
    assertThat(cluster.value(member, "key7", true)).isEqualTo(value(7));
  }
}
