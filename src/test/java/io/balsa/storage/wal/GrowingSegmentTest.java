package io.balsa.storage.wal;

import static io.balsa.storage.Batches.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.storage.Batches;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** While entries are large, new segments grow instead of being filled with zeros first. */
class GrowingSegmentTest {
  private static final int SEGMENT_BYTES = 256 << 10;
  private static final WalOptions OPTIONS = new WalOptions(SEGMENT_BYTES, 0);
  private static final int LARGE = 100_000; // Two fit into a segment.
  private static final int SMALL = 100;
  private static final Path SECOND = WalHarness.segment(2);
  private static final Path THIRD = WalHarness.segment(3);

  private SimulatedFileSystem files;
  private Wal wal;

  @BeforeEach
  void open() throws IOException, StorageException {
    files = WalHarness.disk(OPTIONS);
    wal = WalHarness.open(files, OPTIONS).wal();
  }

  @Test
  void noZerosAreWrittenForLargeEntries() throws Exception {
    append(10, LARGE);

    assertThat(files.usedBytes()).isBetween(SEGMENT_BYTES + 800_000L, SEGMENT_BYTES + 802_000L);
    assertThat(afterPowerCut(0).last().index()).isEqualTo(10);
  }

  @Test
  void smallEntriesMoveToAFilledSegmentAndTheGrownOneIsNotReused() throws Exception {
    append(3, LARGE);
    append(4, SMALL);

    assertThat(files.content(SECOND).length).isLessThan(LARGE + 1_000);
    assertThat(files.content(THIRD)).hasSize(SEGMENT_BYTES);
    wal.release(8);
    assertThat(wal.spareBytes()).as("only the first segment").isEqualTo(SEGMENT_BYTES);
  }

  @Test
  void aDiskWithLittleRoomGetsFilledSegments() throws Exception {
    files.capacity(10 * SEGMENT_BYTES);

    append(3, LARGE);

    assertThat(files.content(SECOND)).hasSize(SEGMENT_BYTES);
  }

  @Test
  void aDiskThatOthersFillRefusesAppendsUntilItHasRoomAlsoAfterARestart() throws Exception {
    append(3, LARGE);
    files.capacity(files.usedBytes() + 1_000);

    assertThatThrownBy(() -> append(1, LARGE)).isInstanceOf(DiskFullException.class);
    assertThat(afterPowerCut(0).last().index()).isEqualTo(3);
    assertThatThrownBy(() -> append(1, LARGE)).isInstanceOf(DiskFullException.class);

    files.capacity(Long.MAX_VALUE);
    append(1, LARGE);
    assertThat(afterPowerCut(0).last().index()).isEqualTo(4);
  }

  @Test
  void aPowerCutAtAnyCallLosesNothingThatWasAcknowledged() throws Exception {
    for (double survival : new double[] {0, 0.5, 1}) {
      boolean isCut = true;
      for (int call = 1; isCut; call++) {
        open();
        append(2, LARGE);
        long[] acknowledged = {2};
        files.losePowerAtCall(call);
        isCut =
            catchThrowable(
                    () -> {
                      for (; acknowledged[0] < 5; acknowledged[0]++) {
                        append(1, LARGE);
                      }
                    })
                != null;

        long found = afterPowerCut(survival).last().index();
        assertThat(found).as("call %d", call).isBetween(acknowledged[0], acknowledged[0] + 1);
        append(1, LARGE);
        assertThat(afterPowerCut(0).last().index()).isEqualTo(found + 1);
      }
    }
  }

  @Test
  void aBatchThatTheEndOfTheFileCutsOffIsATornTail() throws Exception {
    append(4, LARGE);
    files.truncate(SECOND, LARGE + LARGE / 2);

    WalRecovery found = afterPowerCut(1);

    assertThat(found.last().index()).isEqualTo(3);
    assertThat(found.tornTail()).isPresent();
    append(1, SMALL);
    assertThat(afterPowerCut(0).last().index()).isEqualTo(4);
  }

  @Test
  void rotInTheLastBatchIsNotCutOff() throws Exception {
    append(4, LARGE);
    wal.vouch();
    files.flip(SECOND, LARGE + LARGE / 2, 1);

    assertThatThrownBy(() -> afterPowerCut(1)).isInstanceOf(DamagedException.class);
  }

  /** Prepares the next segment after each entry, as a member does. */
  private void append(int entries, int bytes) throws StorageException {
    for (int i = 0; i < entries; i++) {
      long index = wal.last().index() + 1;
      wal.append(List.of(Batches.append(List.of(entry(1, index, "x".repeat(bytes))))));
      while (wal.wantsPreparation()) {
        wal.prepare();
      }
    }
  }

  private WalRecovery afterPowerCut(double survival) throws StorageException {
    files.restart(survival);
    Wal.Opened opened = WalHarness.open(files, OPTIONS);
    wal = opened.wal();
    return opened.recovery();
  }
}
