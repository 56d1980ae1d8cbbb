package io.balsa.storage.wal;

import io.balsa.data.Checks;
import io.balsa.data.Text;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message.StorageAppend;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The write-ahead log: {@link #append} makes batches durable with one sync. It writes through one
 * buffer, which is reserved when the log is opened. One thread only, but for {@link #prepare} and
 * {@link #stats}.
 *
 * <p>A failed write or sync is final: every later call is refused with the reason, because after a
 * failed sync the page cache may claim to be clean while the data is lost. A full disk is not a
 * failure: see {@link DiskFullException}.
 */
public final class Wal implements AutoCloseable {
  /** An append of up to this size takes one write; a larger one goes out in pieces. */
  static final int BUFFER_BYTES = 256 << 10;

  private static final int REPAIR_BYTES = 16 << 10; // Of each write while the log is opened.
  // Keeps every position in a segment below 2 GiB.
  private static final long APPEND_BYTES_MAX = (1L << 30) - (1 << 20);
  private static final long END_BYTES = Frame.sizeOf(1);

  private final FileSystem files;
  private final Path directory;
  private final LogOwner owner;
  private final WalOptions options;
  private final LongSupplier nanoClock;
  private final SpaceReserve lastReserve;
  private volatile SpaceReserve reserve;
  private final SpareSegments spares;
  private final GrowthPolicy growth;
  private final ByteBuffer buffer;
  private final WalStats stats = new WalStats();
  private final Frame.Checksums checksums = new Frame.Checksums();
  // Older segments, oldest first, each with the highest index written in it.
  private final Deque<Sealed> sealed = new ArrayDeque<>();
  // Released segments whose deletion a crash undid.
  private final List<Path> leftovers = new ArrayList<>();

  private StorageException failure;

  // The segment being written. Invariant: forced <= position.
  private StoreFile file;
  private SegmentId segment = SegmentId.ofHead(0);
  private long headBytes;
  private long position;
  private long forced;
  private long highestIndex;
  private int chain;
  private boolean isGrowing; // The file is shorter than a segment, so appends need disk space.
  private volatile boolean isNextWanted;
  private volatile LogEnd logEnd; // For other threads.
  private volatile long newestSequence; // Raised before that segment gets its name.

  private HardState hardState = HardState.EMPTY;
  private EntryId last = EntryId.ZERO;
  private EntryId installed = EntryId.ZERO;
  private final List<EntryId> marks = new ArrayList<>();

  private record Sealed(long sequence, long highestIndex) {}

  /** An open log and what it held. */
  public record Opened(Wal wal, WalRecovery recovery) {}

  private Wal(
      FileSystem files,
      Path directory,
      LogOwner owner,
      WalOptions options,
      LongSupplier nanoClock,
      int bufferBytes)
      throws IOException {
    this.files = files;
    this.directory = directory;
    this.owner = owner;
    this.options = options;
    this.nanoClock = nanoClock;
    this.lastReserve = new SpaceReserve(files, directory, options.reserveBytes());
    this.reserve = lastReserve;
    this.spares = new SpareSegments(files, directory, options.segmentBytes(), options.sparesMax());
    this.growth = new GrowthPolicy(options.segmentBytes());
    this.buffer = files.reserveBuffer(bufferBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Makes the first segment of a new log in an existing, empty directory. The names in the
   * directory are durable when it returns.
   *
   * @throws DiskFullException if there is not enough space for it
   */
  public static void create(FileSystem files, Path directory, LogOwner owner, WalOptions options)
      throws StorageException {
    try {
      int headBytes = (int) Frame.sizeOf(Record.Head.BYTES_MAX);
      Wal wal = new Wal(files, directory, owner, options, () -> 0, headBytes);
      wal.startSegment(wal.reserve);
      wal.file.close();
    } catch (IOException e) {
      throw new StorageException("wal: cannot create a log in " + directory, e);
    }
  }

  /**
   * Reads the log, cuts off a torn tail, and makes durable what was read, since a process may have
   * died between writing and syncing it.
   *
   * @param prunable a snapshot known to be good, {@link EntryId#ZERO} for none: the entries up to
   *     it are not kept in memory once its mark is met
   * @param nanoClock measures syncs, in nanoseconds
   * @throws DamagedException if something that was durable is not there as it was
   */
  public static Opened open(
      FileSystem files,
      Path directory,
      LogOwner owner,
      WalOptions options,
      EntryId prunable,
      LongSupplier nanoClock)
      throws StorageException {
    try {
      WalReader.Contents contents = readNeeded(files, directory, prunable, options.tailBytes());
      if (!contents.owner().get().equals(owner)) {
        throw new StorageException(
            Text.format(
                "wal: log of another member in %s: expected %s, found %s",
                directory, owner, contents.owner().get()));
      }
      Wal wal = new Wal(files, directory, owner, options, nanoClock, BUFFER_BYTES);
      try {
        wal.resume(contents);
      } catch (IOException | RuntimeException e) {
        wal.abandon();
        throw e;
      }
      LogReplay replay = contents.replay();
      return new Opened(
          wal,
          new WalRecovery(
              replay.hardState(),
              replay.firstIndex(),
              replay.tail(),
              replay.last(),
              replay.marks(),
              contents.tornTail(),
              contents.damage()));
    } catch (IOException e) {
      throw new StorageException("wal: cannot open the log in " + directory, e);
    }
  }

  /**
   * Reads the log, or what begins behind its damaged segments where a good snapshot stands for all
   * that is in them: the head of a segment repeats everything else.
   *
   * @return with the damage that does no harm
   */
  private static WalReader.Contents readNeeded(
      FileSystem files, Path directory, EntryId snapshot, long tailBytes)
      throws IOException, StorageException {
    Optional<DamagedException> spared = Optional.empty();
    long from = 0;
    while (true) {
      LogReplay replay = new LogReplay(snapshot, tailBytes, entry -> {});
      WalReader.Contents contents = WalReader.read(files, directory, from, replay);
      if (contents.damage().isEmpty()) {
        if (spared.isPresent() && !standsFor(snapshot, replay)) {
          throw spared.get();
        }
        return contents.withDamage(spared);
      }
      spared = contents.damage();
      String damaged = spared.get().file();
      boolean isSparable = snapshot.index() > 0 && WalReader.isSegment(damaged);
      from = isSparable ? WalReader.sequence(damaged) + 1 : 0;
      if (from == 0 || !WalReader.sequences(files, directory).contains(from)) {
        throw spared.get();
      }
    }
  }

  /** Whether the snapshot holds all that came before what was read. */
  private static boolean standsFor(EntryId snapshot, LogReplay replay) {
    return replay.marks().contains(snapshot) && replay.firstIndex() <= snapshot.index() + 1;
  }

  private void resume(WalReader.Contents contents) throws IOException {
    List<SegmentInfo> segments = contents.segments();
    SegmentInfo current = segments.get(segments.size() - 1);
    for (SegmentInfo older : segments.subList(0, segments.size() - 1)) {
      sealed.add(new Sealed(older.sequence(), older.lastIndex()));
    }
    file = files.open(directory.resolve(current.name()));
    segment = new SegmentId(current.sequence(), contents.salt());
    newestSequence = current.sequence();
    for (String name : files.list(directory)) {
      if (WalReader.isSegment(name) && name.compareTo(segments.get(0).name()) < 0) {
        leftovers.add(directory.resolve(name));
      }
    }
    spares.find();
    isGrowing = current.bytesAllocated() < options.segmentBytes();
    moveTo(current.bytesUsed());
    highestIndex = current.lastIndex();
    chain = contents.chain();
    hardState = contents.replay().hardState();
    last = contents.replay().last();
    installed = contents.replay().installed();
    marks.addAll(contents.replay().marks());
    writeAgain(contents.provenBytes(), position);
    file.force(true);
    forced = position;
    sealOff(Math.max(current.bytesAllocated(), options.segmentBytes()));
  }

  /**
   * Keeps what an earlier process left behind the end from ever being read. A batch of it may be
   * whole there, and only the one before it torn. If the log wrote that one again, byte for byte,
   * the other would follow it once more. So an end comes first that no process writes but here, and
   * it is forced before anything is written behind it: no old frame follows it.
   */
  private void sealOff(long segmentEnd) throws IOException {
    if (segmentEnd - position < END_BYTES) {
      writeZeros(position, segmentEnd); // Too short for any frame.
    } else {
      writeEnd(Record.End.RESUMED);
    }
    file.force(false);
    forced = position;
  }

  private void abandon() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  /**
   * Writes what stands there once more. If an earlier process ended because a sync failed, the
   * machine may show bytes that it no longer means to write: a sync alone would not make them
   * durable.
   */
  private void writeAgain(long from, long to) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(REPAIR_BYTES, to - from));
    for (long at = from; at < to; at += bytes.limit()) {
      bytes.clear().limit((int) Math.min(bytes.capacity(), to - at));
      file.read(bytes, at);
      file.write(bytes.flip(), at);
    }
  }

  private void writeZeros(long from, long to) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(REPAIR_BYTES);
    for (long at = from; at < to; at += zeros.limit()) {
      zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
      file.write(zeros, at);
    }
  }

  /**
   * Appends the batches in order and makes them durable; when this returns, a crash loses none of
   * them. Each batch is kept whole or not at all. There is no sync when no batch asks for one: then
   * they may be lost, until a later sync covers them.
   *
   * @throws DiskFullException if there is no room; nothing was written, the call may be repeated
   * @throws StorageException if writing or syncing fails, now or at an earlier call
   */
  public void append(List<StorageAppend> batches) throws StorageException {
    refuseAfterFailure();
    EntryId end = last;
    long bytesMax = 0;
    long entryCount = 0;
    boolean mustSync = false;
    for (int i = 0; i < batches.size(); i++) {
      StorageAppend batch = batches.get(i);
      if (!isEmpty(batch)) {
        end = endAfter(batch, end);
        bytesMax += Frame.sizeOf(Record.bytesMax(batch));
        entryCount += batch.entries().size();
        mustSync |= batch.mustSync() || !batch.snapshot().isEmpty();
      }
    }
    if (bytesMax == 0) {
      return;
    }
    // With one segment there is none that a snapshot could release.
    makeRoom(entryCount, bytesMax, false, sealed.isEmpty() ? lastReserve : reserve);
    try {
      long from = position;
      for (int i = 0; i < batches.size(); i++) {
        if (!isEmpty(batches.get(i))) {
          put(batches.get(i));
        }
      }
      flush();
      stats.wrote(entryCount, position - from);
      if (mustSync) {
        sync();
      }
    } catch (IOException | RuntimeException | Error e) {
      throw fail("append", e);
    }
  }

  private static boolean isEmpty(StorageAppend batch) {
    return batch.hardState().isEmpty() && batch.entries().isEmpty() && batch.snapshot().isEmpty();
  }

  /** Checks that the batch may follow {@code end}, and tells where the log then ends. */
  private EntryId endAfter(StorageAppend batch, EntryId end) {
    EntryId result = batch.snapshot().isEmpty() ? end : batch.snapshot().last();
    List<Entry> entries = batch.entries();
    for (int i = 0; i < entries.size(); i++) {
      long index = entries.get(i).index();
      boolean follows = i == 0 ? index <= result.index() + 1 : index == result.index() + 1;
      Checks.invariant(
          follows && index > 0, "wal: entry does not follow the log", index, result.index());
      result = entries.get(i).id();
    }
    Checks.invariant(
        batch.hardState().commit() <= result.index(),
        "wal: commit index beyond the last entry",
        batch.hardState().commit(),
        result.index());
    return result;
  }

  private void put(StorageAppend batch) throws IOException {
    long bodyBytesMax = Record.bytesMax(batch);
    if (Frame.sizeOf(bodyBytesMax) <= buffer.capacity()) {
      int offset = beginFrame(bodyBytesMax);
      Record.put(buffer, batch);
      endFrame(offset, Record.BATCH);
    } else {
      putInPieces(batch);
    }
    if (!batch.hardState().isEmpty()) {
      hardState = batch.hardState();
    }
    if (!batch.snapshot().isEmpty()) {
      last = batch.snapshot().last();
      installed = last;
      LogReplay.remember(marks, last);
    }
    if (!batch.entries().isEmpty()) {
      last = batch.entries().get(batch.entries().size() - 1).id();
      highestIndex = Math.max(highestIndex, last.index());
    }
  }

  /**
   * Writes a frame that is larger than the buffer. Its checksum is written last: until then it is a
   * torn tail, like any other write that was cut short.
   */
  private void putInPieces(StorageAppend batch) throws IOException {
    flush();
    long start = position;
    int bodyBytes = Math.toIntExact(Record.bytes(batch));
    Frame.putHeader(
        buffer, 0, bodyBytes, Record.BATCH, segment, start, chain, (int) forced, checksums);
    chain = checksums.ofFrame(buffer, 0, 0);
    buffer.putInt(Frame.CRC, 0).position(Frame.HEADER_BYTES);
    flush();
    Record.putPrefix(buffer, batch);
    for (Entry entry : batch.entries()) {
      if (buffer.remaining() < Record.PREFIX_BYTES_MAX) {
        flushPiece();
      }
      Record.putPrefix(buffer, entry);
      putPieces(entry.data().unsafeBuffer());
    }
    putPieces(ByteBuffer.allocate((int) Frame.aligned(bodyBytes) - bodyBytes));
    flushPiece();
    file.write(buffer.putInt(chain).flip(), start + Frame.CRC);
    buffer.clear();
  }

  private void putPieces(ByteBuffer bytes) throws IOException {
    while (bytes.remaining() > buffer.remaining()) {
      int count = buffer.remaining();
      buffer.put(bytes.slice(bytes.position(), count));
      bytes.position(bytes.position() + count);
      flushPiece();
    }
    buffer.put(bytes);
  }

  private void flushPiece() throws IOException {
    chain = checksums.continued(buffer, buffer.position());
    flush();
  }

  /**
   * Says behind the last record that all before it is forced, so that damage in it is known for rot
   * and not taken for the tear of a write that nobody was told of. Nothing happens while there is
   * something that is not forced. The word itself is not forced: losing it loses nothing.
   *
   * @throws StorageException if writing fails, now or at an earlier call
   */
  public void vouch() throws StorageException {
    refuseAfterFailure();
    if (position == forced) {
      try {
        writeEnd(Record.End.FORCED);
      } catch (IOException | RuntimeException | Error e) {
        throw fail("vouch", e);
      }
    }
  }

  private void writeEnd(byte reason) throws IOException {
    int offset = beginFrame(1);
    buffer.put(reason);
    endFrame(offset, Record.END);
    flush();
  }

  /**
   * Marks a snapshot of this member's own state, whose file must be durable. A mark that is not
   * newer than the newest is left out. Durable when this returns.
   *
   * @throws DiskFullException if there is no room; nothing was written, the call may be repeated
   * @throws StorageException if writing or syncing fails, now or at an earlier call
   */
  public void mark(EntryId snapshot) throws StorageException {
    refuseAfterFailure();
    if (!marks.isEmpty() && marks.get(marks.size() - 1).index() >= snapshot.index()) {
      return;
    }
    Checks.invariant(
        snapshot.index() <= last.index(),
        "wal: snapshot beyond the last entry",
        snapshot.index(),
        last.index());
    // Values can pass for frames in a segment without salt, so such a segment is left early.
    makeRoom(
        0, Frame.sizeOf(Record.Head.BYTES_MAX), isWithoutSalt() && spares.isReady(), lastReserve);
    try {
      int offset = beginFrame(Record.Head.BYTES_MAX);
      Record.put(buffer, snapshot);
      endFrame(offset, Record.MARK);
      LogReplay.remember(marks, snapshot);
      flush();
      sync();
    } catch (IOException | RuntimeException | Error e) {
      throw fail("mark", e);
    }
  }

  /**
   * Gives back the segments whose entries all lie below {@code firstIndexNeeded}. The segment being
   * written stays.
   */
  public void release(long firstIndexNeeded) throws StorageException {
    refuseAfterFailure();
    try {
      for (Path leftover : leftovers) {
        files.delete(leftover);
      }
      leftovers.clear();
      while (!sealed.isEmpty() && sealed.peekFirst().highestIndex() < firstIndexNeeded) {
        spares.recycle(directory.resolve(WalReader.name(sealed.peekFirst().sequence())));
        sealed.removeFirst();
      }
    } catch (IOException | RuntimeException | Error e) {
      throw fail("release", e);
    }
  }

  /**
   * Does one step, about 1 MiB of writing, towards the segment that comes next, if none is ready.
   * Any thread; an append that needs the segment waits for the step.
   *
   * @return whether nothing is left to do
   * @throws DiskFullException if it would use up the reserve
   * @throws StorageException if the disk fails; not final, the next call starts afresh
   */
  public boolean prepare() throws StorageException {
    return spares.prepare(reserve);
  }

  /**
   * Whether it is time to {@link #prepare}: the segment being written is half full, should no
   * longer grow, or is that of an older release, and none was released that can be written over.
   * Any thread.
   */
  public boolean wantsPreparation() {
    return spares.isFilling() || (isNextWanted && !spares.isReady());
  }

  /**
   * Leaves more of the disk free than {@link WalOptions#reserveBytes}. Only the mark of a snapshot,
   * and a log of one segment, may still use it: both are needed to get space back.
   */
  public void leaveFree(long bytes) {
    reserve = new SpaceReserve(files, directory, Math.max(bytes, lastReserve.bytes()));
  }

  /**
   * Deletes spare segments until so many bytes of the disk are free. The last one goes only when
   * less is free than the log leaves.
   */
  public void makeRoomForOthers(long freeBytes) throws IOException {
    spares.makeRoomForOthers(freeBytes, 1);
    spares.makeRoomForOthers(reserve.bytes(), 0);
  }

  /** What the spare segments take on the disk. */
  public long spareBytes() {
    return spares.bytes();
  }

  /** The lowest argument with which {@link #release} gives back a segment; 0 if none would. */
  public long firstIndexReleasing() {
    return sealed.isEmpty() ? 0 : sealed.peekFirst().highestIndex() + 1;
  }

  /** Reads entries that {@link WalRecovery} has left out, before any segment is released. */
  public void readCommitted(long firstIndex, long lastIndex, EntryConsumer consumer)
      throws StorageException {
    long next = read(new CommittedEntries(firstIndex, lastIndex, Long.MAX_VALUE, consumer));
    if (next <= lastIndex) {
      throw new DamagedException(
          Text.format("wal: entry %d is lost in %s", next, directory), directory.toString(), 0);
    }
  }

  /**
   * Reads committed entries from this one on; none if it was released. The last entry of the log is
   * never among them.
   *
   * @param bytesMax of those behind the first; the entry that exceeds it is the last
   * @throws StorageException if they cannot be read; not final
   */
  public List<Entry> readCommitted(long firstIndex, long bytesMax) throws StorageException {
    List<Entry> entries = new ArrayList<>();
    read(new CommittedEntries(firstIndex, hardState.commit(), bytesMax, entries::add));
    return entries;
  }

  /** Returns the index of the first entry that was not read. */
  private long read(CommittedEntries entries) throws StorageException {
    for (Sealed older : sealed) {
      if (older.highestIndex() >= entries.nextIndex()) {
        return entries.read(files, directory, older.sequence(), segment.sequence());
      }
    }
    return entries.read(files, directory, segment.sequence(), segment.sequence());
  }

  /** Room left in the segment being written, in bytes. */
  public long roomBytes() {
    return Math.max(0, options.segmentBytes() - position);
  }

  /** The newest snapshot that replaced the log since it was opened or in what was read. */
  public EntryId installed() {
    return installed;
  }

  /** The last entry of the log. */
  public EntryId last() {
    return last;
  }

  /** What was written and how long syncs took. Any thread. */
  public WalStats stats() {
    return stats;
  }

  /**
   * Returns whether another process has opened the log since the last write through this object.
   * This method is thread-safe, and never takes such a write for another process's.
   */
  public boolean wasOpenedByAnother() throws IOException {
    return WalReader.sequences(files, directory).stream().anyMatch(found -> found > newestSequence)
        || logEnd.isResumed(files, directory);
  }

  /** Prevents all further writes, including those of {@link #close}. */
  public void refuseWrites() {
    if (failure == null) {
      failure = new StorageException("wal: another process has taken the log");
    }
  }

  /** Makes everything durable, marks the log as closed in order, and closes it. */
  @Override
  public void close() throws StorageException {
    if (file == null) {
      return;
    }
    try {
      if (failure == null) {
        sync();
        writeEnd(Record.End.FORCED);
        sync();
      }
      file.close();
      spares.close();
    } catch (IOException | RuntimeException | Error e) {
      throw fail("close", e);
    } finally {
      file = null;
      if (failure == null) {
        failure = new StorageException("wal: closed");
      }
    }
  }

  private boolean isWithoutSalt() {
    return segment.salt() == SegmentId.NO_SALT;
  }

  /**
   * Starts a new segment if the one being written has no room, also for the end behind it, or is to
   * be left. A segment that should no longer grow is left as soon as a spare is ready.
   */
  private void makeRoom(long entries, long bytesWithoutEnd, boolean isLeft, SpaceReserve kept)
      throws StorageException {
    long bytes = bytesWithoutEnd + END_BYTES;
    Checks.invariant(bytes <= APPEND_BYTES_MAX, "wal: append too large", bytes, APPEND_BYTES_MAX);
    long excess = Frame.sizeOf(Record.Head.BYTES_MAX) + bytes - options.segmentBytes();
    try {
      if (excess > 0) { // More than a segment holds: it gets one of its own, which grows.
        kept.need(excess + options.segmentBytes());
      }
      growth.update(entries, bytes, reserve);
      boolean stopsGrowing = isGrowing && !growth.allowsGrowth() && spares.isReady();
      boolean isFull = position + bytes > options.segmentBytes();
      if ((isLeft || stopsGrowing || isFull) && position > headBytes) {
        if (position > forced) {
          sync();
        }
        startSegment(kept);
      }
      if (isGrowing && !growth.allowsGrowth()) {
        lastReserve.need(bytes); // A write that meets the end of the disk would be final.
      }
    } catch (IOException | RuntimeException | Error e) {
      throw fail("start segment " + WalReader.name(segment.sequence() + 1), e);
    }
  }

  /** Everything before must be forced: the head is the proof that it was. */
  private void startSegment(SpaceReserve kept) throws IOException, DiskFullException {
    SegmentId started = new SegmentId(segment.sequence() + 1, options.salts().getAsLong());
    Record.Head head = new Record.Head(owner, started.salt(), position, hardState, last, marks);
    buffer.position(Frame.HEADER_BYTES);
    Record.put(buffer, head);
    SegmentId ofHead = SegmentId.ofHead(started.sequence());
    int crc = Frame.seal(buffer, 0, Record.HEAD, ofHead, 0, chain, 0, checksums);
    int bytes = buffer.flip().limit();
    newestSequence = started.sequence();
    StoreFile next;
    try {
      Path name = directory.resolve(WalReader.name(started.sequence()));
      next = spares.promote(name, buffer, kept, growth.allowsGrowth());
    } finally {
      buffer.clear();
    }
    if (file != null) {
      file.close();
      sealed.addLast(new Sealed(segment.sequence(), highestIndex));
    }
    file = next;
    isGrowing = growth.allowsGrowth() && next.size() < options.segmentBytes();
    segment = started;
    chain = crc;
    headBytes = bytes;
    moveTo(bytes);
    forced = bytes;
    highestIndex = 0;
  }

  /** Where a frame with a body of up to {@code bodyBytesMax} begins in the buffer. */
  private int beginFrame(long bodyBytesMax) throws IOException {
    if (buffer.remaining() < Frame.sizeOf(bodyBytesMax)) {
      flush();
    }
    int offset = buffer.position();
    buffer.position(offset + Frame.HEADER_BYTES);
    return offset;
  }

  private void endFrame(int offset, int kind) {
    long at = position + offset;
    chain = Frame.seal(buffer, offset, kind, segment, at, chain, (int) forced, checksums);
  }

  /** Writes what is in the buffer. */
  private void flush() throws IOException {
    int bytes = buffer.position();
    if (bytes > 0) {
      file.write(buffer.flip(), position);
      moveTo(position + bytes);
      buffer.clear();
    }
  }

  private void moveTo(long end) {
    position = end;
    logEnd = new LogEnd(segment, end, chain);
    boolean endsSoon = isGrowing || end > options.segmentBytes() / 2;
    isNextWanted = (endsSoon && !growth.allowsGrowth()) || isWithoutSalt();
  }

  private void sync() throws IOException {
    long start = nanoClock.getAsLong();
    file.force(false);
    forced = position;
    stats.synced(nanoClock.getAsLong() - start);
  }

  private void refuseAfterFailure() throws StorageException {
    if (failure != null) {
      throw new StorageException("wal: refused: " + failure.getMessage());
    }
  }

  private StorageException fail(String what, Throwable cause) {
    failure =
        new StorageException("wal: " + what + " failed, the log is closed permanently", cause);
    return failure;
  }
}
