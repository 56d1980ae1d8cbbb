package io.balsa.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.SimulatedFileSystem.Call;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StoreFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SpareSegmentsTest {
  private static final Path DIRECTORY = Path.of("/wal");
  private static final int SEGMENT_BYTES = 4_096;
  private static final int RESERVE_BYTES = 8_000;

  @Test
  void anAppendThatFindsNoSpareDoesNotWaitForOneSyncPerStep() throws Exception {
    SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));
    files.createDirectories(DIRECTORY);
    SpaceReserve reserve = new SpaceReserve(files, DIRECTORY, RESERVE_BYTES);
    SpareSegments spares = new SpareSegments(files, DIRECTORY, 6 << 20, 3);
    assertThat(spares.prepare(reserve)).as("one of six steps is done").isFalse();
    long syncs = files.calls(Call.FORCE);

    try (StoreFile segment =
        spares.promote(DIRECTORY.resolve("next"), ByteBuffer.allocate(8), reserve, false)) {
      assertThat(segment.size()).isEqualTo(6 << 20);
    }

    assertThat(files.calls(Call.FORCE) - syncs).as("for the zeros and the head").isEqualTo(2);
  }

  @Test
  void aSpareSegmentGoesWhenOthersNeedItsSpace() throws Exception {
    SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));
    files.createDirectories(DIRECTORY);
    SpaceReserve reserve = new SpaceReserve(files, DIRECTORY, RESERVE_BYTES);
    SpareSegments spares = new SpareSegments(files, DIRECTORY, SEGMENT_BYTES, 3);
    assertThat(spares.prepare(reserve)).isTrue();

    files.capacity(SEGMENT_BYTES + 6_000);
    spares.makeRoomForOthers(6_000, 0);
    assertThat(spares.isReady()).as("6,000 bytes are free").isTrue();

    files.capacity(SEGMENT_BYTES + 5_999);
    spares.makeRoomForOthers(6_000, 0);
    assertThat(spares.isReady()).isFalse();
    assertThat(files.usableBytes(DIRECTORY)).isEqualTo(SEGMENT_BYTES + 5_999);
  }
}
