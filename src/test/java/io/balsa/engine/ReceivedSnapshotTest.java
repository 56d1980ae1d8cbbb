package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.disk.SnapshotCopy;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The values of a snapshot from the leader are on the disk once: here 2 MB, with 400 KB of keys.
 */
class ReceivedSnapshotTest {
  private static final int KEYS = 40;
  private static final String VALUE = "v".repeat(50_000);

  private final long seed = Seed.of(ReceivedSnapshotTest.class);
  private EngineCluster cluster;
  private EngineMember member;
  private Snapshot snapshot;
  private Bytes content;

  @BeforeEach
  void begin() throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.catchUpEntries = 2;
    cluster.catchUpBytes = 200;
    cluster.snapshotEntries = KEYS;
    cluster.founders(3);
    member = cluster.follower();
    cluster.cutOff(member.id);
    for (int i = 0; i < KEYS; i++) {
      Op put = Op.Put.of(Bytes.utf8(key(i)), Bytes.utf8(VALUE), 0);
      cluster.call(cluster.leader(), new Request.Write(put));
      cluster.ticks(1);
    }
    cluster.ticks(5);
    snapshot = newest(cluster.leader());
    content = SnapshotCopy.content(cluster.leader().store, snapshot);
  }

  private static String key(int number) {
    return number + "k".repeat(10_000);
  }

  private static Snapshot newest(EngineMember of) throws StorageException {
    List<EntryId> all = of.store.snapshots();
    try (SnapshotReader file = of.store.openSnapshot(all.get(all.size() - 1))) {
      return file.snapshot();
    }
  }

  private long bytesIn(String directory) throws IOException {
    long bytes = 0;
    for (Path file : member.files.allFiles()) {
      bytes += file.getParent().endsWith(directory) ? member.files.size(file) : 0;
    }
    return bytes;
  }

  private void install() throws StorageException {
    long applied = cluster.leader().replica.appliedIndex();
    cluster.heal();
    cluster.until("the installation", () -> member.replica.appliedIndex() >= applied);
    cluster.ticks(3);
  }

  private void receive(int parts) throws StorageException {
    for (int i = 0; i < parts && i * EngineMember.PART_BYTES < content.length(); i++) {
      assertThat(member.receive(9, snapshot, content, i * EngineMember.PART_BYTES))
          .isInstanceOf(SnapshotIo.Written.class);
    }
  }

  private void assertOneCopyThroughRestarts() throws Exception {
    for (int start = 0; start < 3; start++) {
      member.crash(1);
      member.start();
      assertThat(cluster.value(member, key(KEYS - 1), false)).isEqualTo(VALUE);
      assertThat(bytesIn("values")).isBetween(1_700_000L, 2_010_000L);
      assertThat(bytesIn("snap")).isLessThan(1_000_000);
    }
  }

  @Test
  void aRestartCopiesNothing() throws Exception {
    install();

    assertOneCopyThroughRestarts();
  }

  @Test
  void theValuesOfTheStateThatItReplacesGoAtOnce() throws Exception {
    install();
    cluster.cutOff(member.id);
    for (int i = 0; i < 2 * KEYS; i++) {
      cluster.call(
          cluster.leader(),
          new Request.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v".repeat(200)), 0)));
      cluster.ticks(1);
    }

    install();

    assertThat(bytesIn("values")).isBetween(2_000_000L, 2_100_000L);
  }

  @Test
  void itIsPassedOnAsItCame() throws Exception {
    receive(Integer.MAX_VALUE);

    assertThat(SnapshotCopy.content(member.store, snapshot)).isEqualTo(content);
  }

  @Test
  void oneThatAnEarlierReleaseStoredInlineIsConvertedOnce() throws Exception {
    cluster.heal();
    // No further: a snapshot of its own would name the values that an earlier release has not
    // written.
    cluster.until(
        "the installation", () -> member.replica.appliedIndex() >= snapshot.last().index());
    Snapshot installed = newest(member);
    member.store.writeSnapshot(
        9, installed, 0, SnapshotCopy.content(member.store, installed), true);

    assertOneCopyThroughRestarts();
  }

  @Test
  void anAbandonedTransferGivesItsSpaceBack() throws Exception {
    receive(10);
    assertThat(bytesIn("values")).isPositive();

    cluster.ticks(650);

    assertThat(bytesIn("values")).isZero();
    assertThat(member.receive(9, snapshot, content, 10 * EngineMember.PART_BYTES))
        .isInstanceOf(SnapshotIo.Failed.class);
  }

  @Test
  void aSnapshotThatComesAgainIsKeptOnce() throws Exception {
    receive(10);
    receive(Integer.MAX_VALUE);
    receive(Integer.MAX_VALUE);

    // How many values it has depends on the cluster's own entries before it.
    assertThat(bytesIn("values")).isBetween(content.length() * 3L / 4, (long) content.length());
  }

  @Test
  void malformedContentIsRefusedAndLeavesNothing() throws Exception {
    content = content.slice(0, 10 * EngineMember.PART_BYTES + 1);
    receive(10);

    assertThat(member.receive(9, snapshot, content, 10 * EngineMember.PART_BYTES))
        .isInstanceOf(SnapshotIo.Failed.class);
    assertThat(bytesIn("values")).isZero();
  }
}
