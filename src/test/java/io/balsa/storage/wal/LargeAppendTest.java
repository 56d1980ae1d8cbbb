package io.balsa.storage.wal;

import static io.balsa.storage.Batches.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message.StorageAppend;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.SimulatedFileSystem.Call;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests appends that are larger than the write-ahead log's buffer. */
class LargeAppendTest {
  private static final WalOptions OPTIONS = new WalOptions(1 << 20, 0, () -> 0x5a17_0123_4567L);

  private final List<Entry> written = new ArrayList<>();
  private SimulatedFileSystem files;
  private Wal wal;

  @BeforeEach
  void open() throws Exception {
    written.clear();
    files = WalHarness.disk(OPTIONS);
    wal = WalHarness.open(files, OPTIONS).wal();
  }

  @Test
  void largeAndSmallBatchesTakeOneSync() throws Exception {
    long forces = files.calls(Call.FORCE);

    wal.append(List.of(batch(10), batch(600_001, 0, 7), batch(200_000), batch(100_000)));

    assertThat(files.calls(Call.FORCE) - forces).isEqualTo(1);
    assertThat(afterPowerCut(0)).isEqualTo(written);
  }

  @Test
  void aPieceMayEndAtAnyByteOfAFrame() throws Exception {
    for (int bytes = Wal.BUFFER_BYTES - 150; bytes <= Wal.BUFFER_BYTES + 8; bytes++) {
      open();
      wal.append(List.of(batch(bytes, 3)));

      assertThat(afterPowerCut(0)).as("%d bytes", bytes).isEqualTo(written);
    }
  }

  @Test
  void aBatchOfManySmallEntriesMayExceedASegment() throws Exception {
    wal.append(List.of(batch(IntStream.range(0, 20_000).map(i -> i % 150).toArray())));

    assertThat(afterPowerCut(0)).isEqualTo(written);
  }

  @Test
  void aBatchThatIsCutShortAtAnyWriteIsLostWholeOrKept() throws Exception {
    wal.append(List.of(batch(10)));
    long before = files.calls();
    wal.append(List.of(batch(300_000, 300_000)));
    long calls = files.calls() - before;
    assertThat(calls).isGreaterThan(3);

    for (int call = 1; call <= calls; call++) {
      for (double survival : new double[] {0, 0.5, 1}) {
        open();
        wal.append(List.of(batch(10)));
        files.losePowerAtCall(call);
        assertThatThrownBy(() -> wal.append(List.of(batch(300_000, 300_000))))
            .isInstanceOf(StorageException.class);

        assertThat(afterPowerCut(survival)).isIn(written.subList(0, 1), written);
      }
    }
  }

  private StorageAppend batch(int... lengths) {
    int first = written.size();
    for (int length : lengths) {
      byte[] data = new byte[length];
      new Random(written.size()).nextBytes(data);
      written.add(new Entry(1, written.size() + 1L, EntryType.NORMAL, Bytes.wrap(data)));
    }
    return append(List.copyOf(written.subList(first, written.size())));
  }

  private List<Entry> afterPowerCut(double survival) throws StorageException {
    files.restart(survival);
    return WalHarness.open(files, OPTIONS).recovery().entries();
  }
}
