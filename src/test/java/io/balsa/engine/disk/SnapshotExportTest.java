package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.StoredMember;
import io.balsa.kit.Seed;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SnapshotExportTest {
  private static final int PART_BYTES = 1_000;

  private final Random random = Seed.random(SnapshotExportTest.class);

  @Test
  void givesTheSameBytesFromAnyOffsetInAnyOrder() throws StorageException {
    MemberStore store = StoredMember.store(10_000); // Several frames.
    Bytes whole;
    try (SnapshotExport export = open(store)) {
      whole = export.next(1 << 28);
    }

    try (SnapshotExport export = open(store)) {
      for (int i = 0; i < 100; i++) {
        int offset = i % 10 == 9 ? 0 : random.nextInt(whole.length() - PART_BYTES);
        assertThat(export.seek(offset)).isTrue();
        assertThat(export.next(PART_BYTES)).isEqualTo(whole.slice(offset, PART_BYTES));
      }
    }
  }

  private static SnapshotExport open(MemberStore store) throws StorageException {
    List<EntryId> snapshots = store.snapshots();
    return new SnapshotExport(
        store.openSnapshot(snapshots.get(snapshots.size() - 1)),
        store.values(),
        (place, length, damage) -> {
          throw damage;
        });
  }
}
