package io.balsa.storage.wal;

import static io.balsa.storage.Batches.append;
import static io.balsa.storage.Batches.entries;
import static io.balsa.storage.Batches.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.message.EntryId;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Released segments are written over as they are: what stood in them is never taken for the log.
 */
class RecycledSegmentTest {
  private static final int CURRENT = 4;

  private SimulatedFileSystem files;
  private Wal wal;

  /** Segments 2 and 3 of the log, and the last records of segment 3 have room for no other. */
  @BeforeEach
  void fillThreeSegments() throws IOException, StorageException {
    files = WalHarness.disk();
    wal = WalHarness.open(files).wal();
    while (!files.exists(WalHarness.segment(CURRENT - 1)) || wal.roomBytes() >= 200) {
      appendOne();
      if (wal.last().index() % 10 == 0) {
        wal.mark(wal.last());
      }
      wal.vouch();
    }
    long needed = LogReport.read(files, WalHarness.DIRECTORY).segments().get(1).firstIndex();
    wal.release(needed);
    assertThat(files.exists(WalHarness.DIRECTORY.resolve("0000000000000001.spare"))).isTrue();
  }

  private void appendOne() throws StorageException {
    long next = wal.last().index() + 1;
    wal.append(List.of(append(entries(1, next, next))));
  }

  /** Where the records of the current segment end. */
  private long end() {
    return WalHarness.OPTIONS.segmentBytes() - wal.roomBytes();
  }

  /** Begins segment 4 with a few batches; old frames stand behind them. */
  private void beginSegment() throws IOException, StorageException {
    wal.append(List.of(append(List.of(entry(1, wal.last().index() + 1, "x".repeat(200))))));
    appendOne();
    assertThat(files.exists(WalHarness.segment(CURRENT))).isTrue();
    byte[] content = files.content(WalHarness.segment(CURRENT));
    assertThat(Arrays.copyOfRange(content, 3000, 3100)).isNotEqualTo(new byte[100]);
  }

  @Test
  @Tag("extended")
  void aFlipAtAnyByteIsRotOrATearOrHarmless() throws Exception {
    beginSegment();
    long from = end();
    appendOne();
    long to = end();
    long last = wal.last().index();
    files.killProcess();
    for (long offset = 0; offset < WalHarness.OPTIONS.segmentBytes(); offset++) {
      for (int bits : new int[] {0x01, 0xff}) {
        SimulatedFileSystem damaged = files.copy();
        damaged.flip(WalHarness.segment(CURRENT), offset, bits);
        if (offset < from) {
          assertThatThrownBy(() -> WalHarness.open(damaged))
              .as("offset %d", offset)
              .isInstanceOf(DamagedException.class);
        } else {
          WalRecovery found = WalHarness.open(damaged).recovery();
          boolean isTorn = offset < to;
          assertThat(found.last().index())
              .as("offset %d", offset)
              .isEqualTo(isTorn ? last - 1 : last);
          assertThat(found.tornTail().map(TornTail::offset).orElse(0L))
              .as("offset %d", offset)
              .isEqualTo(isTorn ? from : 0);
        }
      }
    }
  }

  @Test
  void aWriteCutOffAtAnyByteLosesThatRecordOnly() throws Exception {
    beginSegment();
    byte[] before = files.content(WalHarness.segment(CURRENT));
    long from = end();
    appendOne();
    long to = end();
    long last = wal.last().index();
    files.killProcess();
    byte[] after = files.content(WalHarness.segment(CURRENT));
    for (long cut = from; cut < to; cut++) {
      SimulatedFileSystem damaged = files.copy();
      for (int at = (int) cut; at < to; at++) {
        damaged.flip(WalHarness.segment(CURRENT), at, before[at] ^ after[at]);
      }
      Wal.Opened opened = WalHarness.open(damaged);
      boolean isWhole = opened.recovery().last().index() == last; // The rest was the same before.
      assertThat(opened.recovery().last().index()).isGreaterThanOrEqualTo(last - 1);
      if (!isWhole && cut >= from + Frame.HEADER_BYTES) {
        assertThat(opened.recovery().tornTail()).as("cut at %d", cut).isPresent();
      }
      long next = opened.recovery().last().index() + 1;
      opened.wal().append(List.of(append(entries(2, next, next))));
      damaged.restart(0);
      WalRecovery again = WalHarness.open(damaged).recovery();
      assertThat(again.last()).isEqualTo(new EntryId(2, next));
      assertThat(again.tornTail()).isEmpty();
    }
  }

  @Test
  void losesNothingWhenThePowerGoesWhileASegmentIsWrittenOver() throws Exception {
    files.killProcess();
    boolean isLost = true;
    for (int call = 1; isLost; call++) {
      for (double survival : new double[] {0, 0.5, 1}) {
        SimulatedFileSystem disk = files.copy();
        wal = WalHarness.open(disk).wal();
        long acknowledged = wal.last().index();
        disk.losePowerAtCall(call);
        try {
          for (int i = 0; i < 5; i++) {
            appendOne();
            acknowledged++;
          }
          wal.release(1);
        } catch (StorageException e) {
          assertThat(disk.hasLostPower()).isTrue();
        }
        isLost = disk.hasLostPower();
        disk.restart(survival);
        assertThat(isLost || disk.exists(WalHarness.segment(CURRENT))).isTrue();
        wal = WalHarness.open(disk).wal();
        assertThat(wal.last().index()).isBetween(acknowledged, acknowledged + 1);
        appendOne();
        long last = wal.last().index();
        disk.restart(0);
        assertThat(WalHarness.open(disk).recovery().last().index()).isEqualTo(last);
      }
    }
  }

  @Test
  void anOldFrameOfAnyKindBehindTheEndIsPassedOver() throws Exception {
    byte[] old = files.content(WalHarness.segment(CURRENT - 1));
    Map<Integer, Integer> places = new TreeMap<>();
    try (StoreFile file = files.openForRead(WalHarness.segment(CURRENT - 1))) {
      SegmentReader reader = new SegmentReader(file, CURRENT - 1);
      for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
        reader.record(frame);
        places.put(frame.kind(), (int) (reader.position() - frame.size()));
      }
    }
    assertThat(places).containsOnlyKeys(Record.HEAD, Record.BATCH, Record.MARK, Record.END);
    beginSegment();
    files.killProcess();
    for (int place : places.values()) {
      SimulatedFileSystem disk = files.copy();
      byte[] content = disk.content(WalHarness.segment(CURRENT));
      for (int i = 0; place + i < old.length && end() + i < content.length; i++) {
        int at = (int) end() + i;
        disk.flip(WalHarness.segment(CURRENT), at, content[at] ^ old[place + i]);
      }

      WalRecovery found = WalHarness.open(disk).recovery();

      assertThat(found.last()).isEqualTo(wal.last());
      assertThat(found.tornTail()).isEmpty();
    }
  }

  /** The torn one is written again byte for byte: the one behind it must not follow it. */
  @Test
  void aBatchBehindATornOneNeverComesBack() throws Exception {
    beginSegment();
    files.killProcess();
    wal = WalHarness.open(files).wal();
    long next = wal.last().index() + 1;
    long from = end();
    wal.append(List.of(append(entries(1, next, next)), append(entries(1, next + 1, next + 1))));
    files.killProcess();
    files.flip(WalHarness.segment(CURRENT), from + Frame.HEADER_BYTES, 1);
    wal = WalHarness.open(files).wal();
    assertThat(wal.last().index()).isEqualTo(next - 1);

    appendOne();
    files.killProcess();

    WalRecovery found = WalHarness.open(files).recovery();
    assertThat(found.last().index()).isEqualTo(next);
    assertThat(found.tornTail()).isEmpty();
  }

  @Test
  void sparesAreFoundAgainAndNotFilled() throws Exception {
    files.syncDirectory(WalHarness.DIRECTORY);
    files.restart(0);
    wal = WalHarness.open(files).wal();
    long writes = files.calls(SimulatedFileSystem.Call.WRITE);

    assertThat(wal.wantsPreparation()).isFalse();
    assertThat(wal.prepare()).isTrue();

    assertThat(files.calls(SimulatedFileSystem.Call.WRITE)).isEqualTo(writes);
  }

  @Test
  void aNewLogPreparesItsNextSegmentOnceItIsHalfFull() throws Exception {
    files = WalHarness.disk();
    wal = WalHarness.open(files).wal();
    while (end() <= WalHarness.OPTIONS.segmentBytes() / 2) {
      assertThat(wal.wantsPreparation()).isFalse();
      appendOne();
    }

    assertThat(wal.wantsPreparation()).isTrue();
    assertThat(wal.prepare()).isTrue();
    assertThat(wal.wantsPreparation()).isFalse();
  }

  /** A snapshot for each half of a segment; the log since the older of two is kept. */
  @Test
  void inSteadyOperationNothingButRecordsIsWritten() throws Exception {
    WalOptions options = new WalOptions(64 << 10, 0);
    AtomicLong written = new AtomicLong();
    FileSystem counting = counting(FileSystem.class, WalHarness.disk(options), written);
    wal =
        Wal.open(counting, WalHarness.DIRECTORY, WalHarness.OWNER, options, EntryId.ZERO, () -> 0)
            .wal();
    Deque<EntryId> snapshots = new ArrayDeque<>(List.of(EntryId.ZERO));
    long writtenBefore = 0;
    long recordsBefore = 0;
    for (int i = 1; i <= 4_000; i++) {
      wal.append(List.of(append(List.of(entry(1, i, "x".repeat(440))))));
      while (wal.wantsPreparation()) {
        wal.prepare();
      }
      if (i % 64 == 0) {
        wal.mark(wal.last());
        wal.release(snapshots.removeFirst().index() + 1);
        snapshots.addLast(wal.last());
      }
      if (i == 1_000) {
        writtenBefore = written.get();
        recordsBefore = wal.stats().values().bytes();
      }
    }
    long records = wal.stats().values().bytes() - recordsBefore;

    // A head for each segment and a mark for each snapshot come on top.
    assertThat(written.get() - writtenBefore).isBetween(records, records + records / 100);
  }

  /** The same, but that {@code written} counts the bytes written to its files. */
  private static <T> T counting(Class<T> type, T target, AtomicLong written) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("write")) {
                written.addAndGet(((ByteBuffer) arguments[0]).remaining());
              }
              try {
                Object result = method.invoke(target, arguments);
                return result instanceof StoreFile file
                    ? counting(StoreFile.class, file, written)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  @Test
  void aReleasedSegmentIsNeverBackUnderItsNameOnceItIsWrittenOver() throws Exception {
    boolean isCut = true;
    for (int call = 1; isCut; call++) {
      fillThreeSegments();
      long durable = wal.last().index();
      files.losePowerAtCall(call);
      isCut =
          catchThrowable(() -> wal.append(List.of(append(entries(1, durable + 1, durable + 50)))))
              != null;
      files.restart(0);

      assertThat(WalHarness.open(files).recovery().last().index()).isGreaterThanOrEqualTo(durable);
    }
  }
}
