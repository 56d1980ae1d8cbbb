package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.SimulatedFileSystem.Call;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueFiles;
import io.balsa.storage.values.ValueRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ValueKeeperTest {
  private static final int LENGTH = 100_000;
  private static final int SIZE = LENGTH + 4;

  private final SimulatedFileSystem disk = new SimulatedFileSystem(new Random(1));
  private final ValueFiles files;
  private final List<ValueIo> answers = new ArrayList<>();
  private final ValueKeeper keeper;

  ValueKeeperTest() throws StorageException {
    files = new ValueFiles(disk, Path.of("/values"), 0);
    keeper = new ValueKeeper(files, answers::add);
  }

  private static Bytes value(int number) {
    byte[] bytes = new byte[LENGTH];
    bytes[0] = (byte) number;
    return Bytes.wrap(bytes);
  }

  /** One value, the {@code number}-th of its segment, from 0 on. */
  private static ValueInput.Write write(long segment, int number) {
    byte[] record = new byte[SIZE];
    long offset = (long) number * SIZE;
    ValueRecord.put(record, 0, ValueRecord.place(segment, offset), value(number));
    return new ValueInput.Write(segment, offset, Bytes.wrap(record));
  }

  private static ValueInput.Read read(long ticket, long segment, int number) {
    long place = ValueRecord.place(segment, (long) number * SIZE);
    return new ValueInput.Read(ticket, new long[] {place}, new int[] {LENGTH});
  }

  private List<ValueIo> take() {
    List<ValueIo> taken = List.copyOf(answers);
    answers.clear();
    return taken;
  }

  @Test
  void whatFindsNoRoomIsWrittenLaterInOrder() throws StorageException {
    disk.capacity(3 * SIZE);
    for (int i = 0; i < 5; i++) {
      keeper.handle(write(1, i));
    }
    keeper.handle(write(2, 0));
    assertThat(take())
        .containsExactly(
            new ValueIo.Written(1, SIZE),
            new ValueIo.Written(1, 2 * SIZE),
            new ValueIo.Written(1, 3 * SIZE));

    keeper.handle(new ValueInput.Force(1));
    assertThat(take()).containsExactly(new ValueIo.Failed(1, "values wait for room on the disk"));
    keeper.handle(read(2, 1, 2));
    assertThat(((ValueIo.Found) take().get(0)).values()).containsExactly(value(2));

    disk.capacity(4 * SIZE);
    keeper.tryAgain();
    assertThat(take()).containsExactly(new ValueIo.Written(1, 4 * SIZE));

    disk.capacity(7 * SIZE);
    keeper.handle(new ValueInput.Force(3));
    assertThat(take())
        .containsExactly(
            new ValueIo.Written(1, 5 * SIZE), new ValueIo.Written(2, SIZE), new ValueIo.Forced(3));
    keeper.handle(read(4, 1, 4));
    assertThat(((ValueIo.Found) take().get(0)).values()).containsExactly(value(4));
  }

  @Test
  void deletingMakesRoomForWhatWaits() throws StorageException {
    disk.capacity(2 * SIZE);
    keeper.handle(write(1, 0));
    keeper.handle(write(2, 0));
    keeper.handle(write(2, 1));
    take();

    keeper.handle(new ValueInput.Delete(List.of(1L, 2L))); // 2 is not written yet.

    assertThat(take()).containsExactly(new ValueIo.Written(2, 2 * SIZE));
    keeper.tryAgain();
    assertThat(files.segments()).isEmpty();
  }

  @Test
  void readsWaitWhileTooManyFilesAreOpenAndNothingIsDeletedBeforeThem() throws StorageException {
    keeper.handle(write(1, 0));
    keeper.handle(new ValueInput.Force(1));
    take();
    disk.hasNoDescriptors(true);

    keeper.handle(read(2, 1, 0));
    keeper.handle(new ValueInput.Delete(List.of(1L)));
    assertThat(take()).isEmpty();

    disk.hasNoDescriptors(false);
    keeper.tryAgain();
    assertThat(((ValueIo.Found) take().get(0)).values()).containsExactly(value(0));
    assertThat(files.segments()).isEmpty();
  }

  @Test
  void aCorruptValueIsReportedAndRepairedInPlace() throws StorageException, IOException {
    keeper.handle(write(1, 0));
    keeper.handle(write(1, 1));
    disk.flip(disk.allFiles().get(0), 50, 1);
    take();
    long[] places = {ValueRecord.place(1, 0), ValueRecord.place(1, SIZE)};

    keeper.handle(new ValueInput.Read(1, places, new int[] {LENGTH, LENGTH}));
    List<ValueIo> read = take();
    assertThat(((ValueIo.Corrupt) read.get(0)).reason())
        .contains("0000000000000001.values at byte 0");
    assertThat(((ValueIo.Found) read.get(1)).values()).containsExactly(value(1));

    keeper.handle(new ValueInput.Repair(2, new long[] {places[0]}, List.of(value(0))));
    assertThat(files.read(places, new int[] {LENGTH, LENGTH})).containsExactly(value(0), value(1));
  }

  @Test
  void forcesAFewMegabytesAtATime() throws StorageException {
    long forced = disk.calls(Call.FORCE);

    for (int i = 0; i < 251; i++) { // 25.1 MB
      keeper.handle(write(1, i));
    }

    assertThat(disk.calls(Call.FORCE) - forced).isEqualTo(2);
    assertThat(files.segments()).isEqualTo(Map.of(1L, 251L * SIZE));
  }
}
