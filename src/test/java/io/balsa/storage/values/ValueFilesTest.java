package io.balsa.storage.values;

import static io.balsa.storage.values.WrittenValues.random;
import static io.balsa.storage.values.WrittenValues.read;
import static io.balsa.storage.values.WrittenValues.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.SimulatedFileSystem.Call;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import io.balsa.storage.values.WrittenValues.Written;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a simulated disk. */
class ValueFilesTest {
  private static final Path DIRECTORY = Path.of("/member/values");
  private static final Path SEGMENT_1 = DIRECTORY.resolve("0000000000000001.values");
  private static final Bytes VALUE = Bytes.utf8("value");

  private final long seed = Seed.of(ValueFilesTest.class);
  private final SimulatedFileSystem disk = new SimulatedFileSystem(new SplittableRandom(1));
  private ValueFiles files;
  private WrittenValues written;

  @BeforeEach
  void createMember() throws IOException, StorageException {
    disk.createDirectories(DIRECTORY.getParent());
    disk.syncDirectory(Path.of("/"));
    open();
  }

  private void open() throws StorageException {
    files = new ValueFiles(disk, DIRECTORY, 1000);
    written = new WrittenValues(files).begin(1);
  }

  @Test
  void tellsWhichSegmentsThereAre() throws Exception {
    written.write(VALUE);
    written.write(VALUE);
    written.begin(0x1f).write(VALUE);
    disk.create(DIRECTORY.resolve("0000000000000002.values.tmp")).close();

    assertThat(files.segments()).containsExactly(Map.entry(1L, 18L), Map.entry(0x1fL, 9L));
  }

  @Test
  void findsEveryFlippedBit() throws Exception {
    for (int length : new int[] {1, 3, 7, 64, 300}) {
      Written value = written.write(random(new SplittableRandom(seed), length));
      long start = ValueRecord.offset(value.place());
      for (int bit = 0; bit < 8 * ValueRecord.sizeOf(length); bit++) {
        disk.flip(SEGMENT_1, start + bit / 8, 1 << bit % 8);
        DamagedException damage =
            catchThrowableOfType(
                DamagedException.class, () -> files.read(value.place(), value.length()));
        assertThat(damage).as("-Dseed=%d, length %d, bit %d", seed, length, bit).isNotNull();
        assertThat(damage.file()).isEqualTo("0000000000000001.values");
        assertThat(damage.offset()).isEqualTo(start);
        disk.flip(SEGMENT_1, start + bit / 8, 1 << bit % 8);
      }
      assertThat(files.read(value.place(), length)).isEqualTo(value.value());
    }
  }

  @Test
  void namesFileByteAndChecksumsOfDamage() throws Exception {
    written.write(VALUE);
    Written second = written.write(VALUE);
    disk.flip(SEGMENT_1, 9, 0xff);

    assertThatThrownBy(() -> files.read(second.place(), 5))
        .isInstanceOf(DamagedException.class)
        .hasMessageMatching(
            "values: checksum mismatch in 0000000000000001.values at byte 9:"
                + " expected [0-9a-f]{8}, found [0-9a-f]{8}");
  }

  @Test
  void findsAValueThatLiesInThePlaceOfAnother() throws Exception {
    Written first = written.write(VALUE);
    Written second = written.write(VALUE);
    byte[] moved = new byte[9];
    ValueRecord.put(moved, 0, first.place(), VALUE);
    try (StoreFile file = disk.open(SEGMENT_1)) {
      file.write(ByteBuffer.wrap(moved), ValueRecord.offset(second.place()));
    }

    assertThat(files.read(first.place(), 5)).isEqualTo(VALUE);
    assertThatThrownBy(() -> files.read(second.place(), 5)).isInstanceOf(DamagedException.class);
  }

  @Test
  void findsAValueReadWithAnotherLengthOrCutOff() throws Exception {
    Written first = written.write(VALUE);
    Written last = written.write(VALUE);

    assertThatThrownBy(() -> files.read(first.place(), 4)).isInstanceOf(DamagedException.class);
    assertThatThrownBy(() -> files.read(first.place(), 6)).isInstanceOf(DamagedException.class);
    for (long size = 17; size >= 8; size--) {
      disk.truncate(SEGMENT_1, size);
      assertThatThrownBy(() -> files.read(last.place(), 5))
          .isInstanceOf(DamagedException.class)
          .hasMessage("values: value truncated in 0000000000000001.values at byte 9");
    }
  }

  @Test
  void checksValuesAroundTheLengthOfTheReadBuffer() throws Exception {
    int longestBuffered = RecordReader.BUFFER_BYTES - ValueRecord.HEADER_BYTES;
    for (int length : new int[] {longestBuffered, longestBuffered + 1, 3 * longestBuffered}) {
      files.write(length, 0, ValueRecord.of(ValueRecord.place(length, 0), VALUE));
      long place = ValueRecord.place(length, 9);
      Bytes value = random(new SplittableRandom(seed), length);
      files.write(length, 9, ValueRecord.of(place, value));
      Path segment = DIRECTORY.resolve(ValueFiles.nameOf(length));
      long end = 9L + ValueRecord.sizeOf(length);

      assertThat(files.read(place, length).equals(value)).as("length %d", length).isTrue();
      disk.flip(segment, end - 1, 1);
      assertThatThrownBy(() -> files.read(place, length))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("checksum mismatch");
      for (long size : new long[] {end - 1, 14, 13, 12, 9}) {
        disk.truncate(segment, size);
        assertThatThrownBy(() -> files.read(place, length))
            .isInstanceOf(DamagedException.class)
            .hasMessageContaining("value truncated");
      }
    }
  }

  @Test
  void saysWhichSegmentIsMissing() {
    assertThatThrownBy(() -> files.read(ValueRecord.place(7, 0), 5))
        .isInstanceOf(StorageException.class)
        .isNotInstanceOf(DamagedException.class)
        .hasMessage("values: there is no segment 0000000000000007.values");
  }

  @Test
  void readsABatchAsOneByOne() throws Exception {
    Random random = new Random(seed);
    for (int segment = 1; segment <= 3; segment++) {
      written.begin(segment);
      for (int i = 0; i < 40; i++) {
        int lengthMax = i % 10 == 0 ? 2 << 20 : i % 3 == 0 ? 20_000 : 300;
        written.write(random(random, random.nextInt(lengthMax) + 1));
      }
    }
    for (int round = 0; round < 5; round++) {
      List<Written> some = new ArrayList<>(written.all);
      Collections.shuffle(some, random);
      some = some.subList(0, random.nextInt(some.size()));
      some.addAll(some.subList(0, some.size() / 10)); // Nobody says that they differ.

      assertThat(read(files, some).equals(values(some))).as("-Dseed=%d", seed).isTrue();
      for (Written each : some.subList(0, some.size() / 5)) {
        assertThat(files.read(each.place(), each.length()).equals(each.value()))
            .as("-Dseed=%d", seed)
            .isTrue();
      }
    }
    assertThat(files.read(new long[0], new int[0])).isEmpty();
  }

  @Test
  void readsNeighboursWithOneCall() throws Exception {
    List<Written> all =
        written.write(Collections.nCopies(3000, random(new SplittableRandom(1), 1000)));

    assertThat(callsToRead(all.subList(0, 260))).isEqualTo(1);
    assertThat(callsToRead(List.of(all.get(9), all.get(5), all.get(1)))).isEqualTo(1);
    assertThat(callsToRead(List.of(all.get(0), all.get(6)))).isEqualTo(2);
    assertThat(callsToRead(all)).isEqualTo(12);
  }

  private long callsToRead(List<Written> values) throws StorageException {
    long before = disk.calls(Call.READ);
    assertThat(read(files, values)).isEqualTo(values(values));
    return disk.calls(Call.READ) - before;
  }

  @Test
  void refusesToWriteAnywhereButAtTheEnd() throws Exception {
    written.write(VALUE);

    for (long offset : new long[] {1, 8, 10}) {
      assertThatThrownBy(() -> files.write(1, offset, VALUE))
          .isInstanceOf(StorageException.class)
          .hasMessage(
              "values: write at %d of 0000000000000001.values refused: it ends at 9"
                  .formatted(offset));
    }
    assertThatThrownBy(() -> files.write(2, 9, VALUE))
        .hasMessage("values: there is no segment 0000000000000002.values");
    written.write(VALUE);
    assertThat(read(files, written.all)).containsExactly(VALUE, VALUE);
  }

  @Test
  void replacesASegmentOfAnEarlierRunThoughItIsBeingRead() throws Exception {
    written.write(List.of(VALUE, VALUE));
    files.force();
    files = new ValueFiles(disk, DIRECTORY, 0);
    assertThat(read(files, written.all)).containsExactly(VALUE, VALUE);

    Written other = new WrittenValues(files).begin(1).write(Bytes.utf8("other"));

    assertThat(files.read(other.place(), 5)).isEqualTo(Bytes.utf8("other"));
    assertThat(files.segments()).containsExactly(Map.entry(1L, 9L));
  }

  @Test
  void aDeletedSegmentIsGone() throws Exception {
    Written value = written.write(VALUE);
    files.read(value.place(), 5);

    files.delete(1);

    assertThat(files.segments()).isEmpty();
    assertThatThrownBy(() -> files.read(value.place(), 5)).hasMessageContaining("no segment");
    assertThatThrownBy(() -> files.delete(1))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("cannot delete 0000000000000001.values");
    files.force();
    written.begin(1).write(VALUE);
    assertThat(files.read(value.place(), 5)).isEqualTo(VALUE);
  }

  @Test
  void refusesAWriteThatWouldUseUpTheReserve() throws Exception {
    written.write(VALUE);
    disk.capacity(9 + 1008);
    long writes = disk.calls(Call.WRITE);

    for (long segment = 1; segment <= 2; segment++) {
      long offset = segment == 1 ? 9 : 0;
      long number = segment;
      assertThatThrownBy(() -> files.write(number, offset, Bytes.wrap(new byte[9])))
          .isInstanceOf(DiskFullException.class);
    }
    assertThat(disk.calls(Call.WRITE)).isEqualTo(writes);
    assertThat(files.segments()).containsExactly(Map.entry(1L, 9L));

    disk.capacity(9 + 1009);
    written.write(VALUE);
    assertThat(read(files, written.all)).containsExactly(VALUE, VALUE);
  }

  @Test
  void goesOnWhenThereAreDescriptorsAgain() throws Exception {
    Written value = written.write(VALUE);
    disk.hasNoDescriptors(true);

    assertThatThrownBy(() -> files.read(value.place(), 5)).isInstanceOf(DiskFullException.class);
    assertThatThrownBy(() -> files.segments()).isInstanceOf(DiskFullException.class);
    assertThatThrownBy(() -> files.force()).isInstanceOf(DiskFullException.class);
    assertThatThrownBy(() -> files.write(1, 9, VALUE)).isInstanceOf(DiskFullException.class);
    assertThatThrownBy(() -> files.write(2, 0, VALUE)).isInstanceOf(DiskFullException.class);
    assertThatThrownBy(() -> new ValueFiles(disk, DIRECTORY, 0))
        .isInstanceOf(DiskFullException.class);

    disk.hasNoDescriptors(false);
    written.write(VALUE);
    files.force();
    disk.restart(0);
    open();
    assertThat(files.read(value.place(), 5)).isEqualTo(VALUE);
    assertThat(files.segments()).containsExactly(Map.entry(1L, 18L));
  }

  @Test
  void keepsABoundedNumberOfFilesOpen() throws Exception {
    for (int segment = 1; segment <= 200; segment++) {
      written.begin(segment).write(VALUE);
      assertThat(openFiles()).isLessThanOrEqualTo(16);
    }
    files.force();
    assertThat(openFiles()).isZero();

    long opened = disk.calls(Call.OPEN);
    for (Written each : written.all) {
      files.read(each.place(), 5);
      files.read(written.all.get(0).place(), 5); // Stays open, for it is used all the time.
      assertThat(openFiles()).isLessThanOrEqualTo(64);
    }
    assertThat(disk.calls(Call.OPEN) - opened).isEqualTo(200);
    assertThat(openFiles()).isEqualTo(64);

    files.close();
    assertThat(openFiles()).isZero();
  }

  private long openFiles() {
    return disk.calls(Call.CREATE) + disk.calls(Call.OPEN) - disk.calls(Call.CLOSE);
  }

  @Test
  void forcesOnlyWhatWasWrittenSince() throws Exception {
    written.write(VALUE);
    written.begin(2).write(VALUE);
    files.force();
    assertThat(disk.calls(Call.FORCE)).isEqualTo(2);
    long syncs = disk.calls(Call.SYNC_DIRECTORY);

    written.write(VALUE);
    files.force();
    files.force();

    assertThat(disk.calls(Call.FORCE)).isEqualTo(3);
    assertThat(disk.calls(Call.SYNC_DIRECTORY)).isEqualTo(syncs);
  }

  @Test
  void onlyReadsAfterAFailedSync() throws Exception {
    Written value = written.write(VALUE);
    disk.failNextForce();

    assertThatThrownBy(() -> files.force())
        .hasMessageStartingWith("values: syncing failed, closed permanently: ");

    assertThatThrownBy(() -> files.force()).hasMessageStartingWith("values: refused: ");
    assertThatThrownBy(() -> files.write(1, 9, VALUE)).hasMessageStartingWith("values: refused: ");
    assertThatThrownBy(() -> files.delete(1)).hasMessageStartingWith("values: refused: ");
    assertThat(files.read(value.place(), 5)).isEqualTo(VALUE);
  }

  @Test
  void readsAgainAfterAFailedRead() throws Exception {
    Written value = written.write(VALUE);
    files.read(value.place(), 5);
    disk.failCall(1);

    assertThatThrownBy(() -> files.read(value.place(), 5))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("values: cannot read 0000000000000001.values: ");

    assertThat(files.read(value.place(), 5)).isEqualTo(VALUE);
  }

  @Test
  void answersNothingOnceClosed() throws Exception {
    Written value = written.write(VALUE);
    files.close();
    files.close();

    assertThatThrownBy(() -> files.read(value.place(), 5)).hasMessage("values: closed");
    assertThatThrownBy(() -> files.write(1, 9, VALUE))
        .hasMessage("values: refused: values: closed");
    assertThatThrownBy(() -> files.delete(1)).hasMessage("values: refused: values: closed");
  }

  @Test
  void aDirectoryThatAnEarlierProcessMadeIsDurableToo() throws Exception {
    disk.format();
    disk.createDirectories(DIRECTORY.getParent());
    disk.syncDirectory(Path.of("/"));
    disk.createDirectories(DIRECTORY);
    disk.killProcess();

    open();
    Written value = written.write(VALUE);
    files.force();
    disk.restart(0);

    open();
    assertThat(files.read(value.place(), 5)).isEqualTo(VALUE);
  }

  /** The power goes at every single call. */
  @Test
  void keepsWhatWasForcedAndFindsWhatIsTorn() throws Exception {
    int kept = 0;
    int lost = 0;
    int torn = 0;
    boolean done = false;
    for (int call = 1; !done; call++) {
      SplittableRandom random = new SplittableRandom(call);
      SimulatedFileSystem disk = new SimulatedFileSystem(random.split());
      disk.createDirectories(DIRECTORY.getParent());
      disk.syncDirectory(Path.of("/"));
      ValueFiles files = new ValueFiles(disk, DIRECTORY, 0);
      WrittenValues written = new WrittenValues(files);
      disk.losePowerAtCall(call);
      int forced = 0;
      try {
        for (int step = 0; step < 60; step++) {
          if (step % 15 == 0) {
            written.begin(1 + step / 15);
          }
          written.write(random(random, 1 + random.nextInt(2000)));
          if (random.nextInt(8) == 0) {
            files.force();
            forced = written.all.size();
          }
        }
        done = true;
      } catch (StorageException e) {
        assertThat(disk.hasLostPower()).as("%s", e).isTrue();
      }
      disk.restart(call % 3 / 2.0);

      files = new ValueFiles(disk, DIRECTORY, 0);
      assertThat(read(files, written.all.subList(0, forced)))
          .as("call %d", call)
          .isEqualTo(values(written.all.subList(0, forced)));
      for (Written each : written.all.subList(forced, written.all.size())) {
        try {
          assertThat(files.read(each.place(), each.length())).isEqualTo(each.value());
          kept++;
        } catch (DamagedException e) {
          torn++;
        } catch (StorageException e) {
          assertThat(e).hasMessageContaining("there is no segment");
          lost++;
        }
      }
    }
    assertThat(List.of(kept, lost, torn)).allMatch(count -> count > 50);
  }

  @Test
  void aFailedWriteIsFinal() throws IOException, StorageException {
    written.write(VALUE);
    disk.failCall(3); // After those for the space and the size.

    assertThatThrownBy(() -> written.write(VALUE))
        .hasMessageStartingWith(
            "values: writing 0000000000000001.values failed, closed permanently: ");
    assertThatThrownBy(() -> files.write(2, 0, VALUE)).hasMessageStartingWith("values: refused: ");
  }
}
