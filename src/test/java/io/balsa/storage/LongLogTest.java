package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of many segments, of which five entries fit into the heap that a start has for it. */
class LongLogTest {
  private static final WalOptions OPTIONS = new WalOptions(8192, 0, 1, 6_000, () -> 0x5a17);

  @TempDir Path root;
  private final List<Entry> log = new ArrayList<>();

  private MemberStore open() throws StorageException {
    DataDir directory = DataDir.open(new LocalFileSystem(), root);
    return MemberStore.open(directory, new Identity(0xc1, 1, "n1"), OPTIONS, () -> 0);
  }

  private void write(long term, int first, int last, long commit) throws StorageException {
    log.subList(first - 1, log.size()).clear();
    try (MemberStore store = open()) {
      for (int index = first; index <= last; index++) {
        Entry entry = new Entry(term, index, EntryType.NORMAL, Bytes.wrap(new byte[1_000]));
        HardState state = new HardState(term, 1, Math.min(index, commit));
        log.add(entry);
        store.append(
            List.of(
                new Message.StorageAppend(
                    1,
                    Message.APPEND_THREAD,
                    state,
                    List.of(entry),
                    Snapshot.EMPTY,
                    false,
                    List.of())));
      }
    }
  }

  private void assertWholeWithEntriesInMemory(int count) throws StorageException {
    try (MemberStore store = open()) {
      List<Entry> found = new ArrayList<>();
      store.readCommitted(found::add);
      found.addAll(store.recovered().entries());

      assertThat(found).isEqualTo(log);
      assertThat(store.recovered().entries()).hasSize(count);
    }
  }

  @Test
  void onlyItsEndIsInMemory() throws StorageException {
    write(1, 1, 100, 100);

    assertWholeWithEntriesInMemory(5);
  }

  @Test
  void whatIsNotCommittedStaysInMemory() throws StorageException {
    write(1, 1, 100, 60);

    assertWholeWithEntriesInMemory(40);
  }

  @Test
  void replacedEntriesAreNotRead() throws StorageException {
    write(1, 1, 60, 20);
    write(2, 21, 100, 100);

    assertWholeWithEntriesInMemory(5);
  }

  @Test
  void aSegmentThatIsDamagedBetweenTheTwoReadingsIsNoticed() throws StorageException, IOException {
    write(1, 1, 100, 100);

    try (MemberStore store = open()) {
      Path segment = root.resolve("member/wal/0000000000000003.wal");
      byte[] bytes = Files.readAllBytes(segment);
      bytes[4_000] ^= 1;
      Files.write(segment, bytes);

      assertThatThrownBy(() -> store.readCommitted(entry -> {}))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("is lost in");
    }
  }

  @Test
  void aPartIsReadForAnotherMemberAsFarAsItIsCommitted() throws StorageException {
    write(1, 1, 100, 60);

    try (MemberStore store = open()) {
      assertThat(store.readCommitted(20, 9_500)).isEqualTo(log.subList(19, 30));
      assertThat(store.readCommitted(20, 0)).isEqualTo(log.subList(19, 21));
      assertThat(store.readCommitted(55, 9_500)).isEqualTo(log.subList(54, 60));
      assertThat(store.readCommitted(61, 9_500)).isEmpty();
    }
  }
}
