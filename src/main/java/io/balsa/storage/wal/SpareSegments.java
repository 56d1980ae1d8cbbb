package io.balsa.storage.wal;

import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.NoDescriptorException;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The segments that come next. A released segment is kept and written over as it is. Only when none
 * is left, a new one is filled with zeros beforehand: syncing bytes that overwrite others costs
 * about half of syncing a file that grows. See {@link GrowthPolicy} for the exception.
 *
 * <p>Safe for two threads: one that prepares, and the log's own, which waits for the step in
 * progress and does what is left when it needs the segment at once.
 */
final class SpareSegments {
  static final String NEW = "spare.tmp";
  static final String RELEASED_SUFFIX = ".spare";

  private static final int STEP_BYTES = 1 << 20;
  // Linux caches a file in units as large as the writes that first filled them, and counts a whole
  // unit as written for each append that touches it: with writes of 1 MiB, an append of 30 KB
  // counts as 1 MB; with writes of a page, as 34 KB. Filling takes twice as long, but happens once:
  // a segment that is written over keeps its units for as long as it stays in the cache.
  private static final int WRITE_BYTES = 4096;

  private final FileSystem files;
  private final Path directory;
  private final long segmentBytes;
  private final int keptMax;

  private final ByteBuffer zeros;
  // All of the length of a segment; the next one first.
  private final Deque<Path> ready = new ArrayDeque<>();
  private boolean hasUnsyncedNames;
  // The new segment being filled, null for none.
  private StoreFile file;
  private long filledBytes;
  // Of the ready segments and the one being filled. Read without waiting for a step.
  private volatile long bytes;

  SpareSegments(FileSystem files, Path directory, long segmentBytes, int keptMax)
      throws IOException {
    this.files = files;
    this.directory = directory;
    this.segmentBytes = segmentBytes;
    this.keptMax = keptMax;
    this.zeros = files.reserveBuffer(WRITE_BYTES);
  }

  /** Takes over the spare segments of an earlier process. */
  synchronized void find() throws IOException {
    for (String name : files.list(directory)) {
      if (name.equals(NEW) || name.endsWith(RELEASED_SUFFIX)) {
        Path path = directory.resolve(name);
        if (isWanted(path)) {
          ready.addLast(path);
        } else {
          files.delete(path);
        }
      }
    }
    count();
  }

  private boolean isWanted(Path segment) throws IOException {
    if (ready.size() + (file == null ? 0 : 1) >= keptMax) {
      return false;
    }
    try (StoreFile content = files.openForRead(segment)) {
      // A segment that has grown is shorter. It must not be kept, see WRITE_BYTES.
      return content.size() == segmentBytes;
    }
  }

  /**
   * Fills up to 1 MiB of a new segment with zeros, if none is ready or one is half done.
   *
   * @return whether nothing is left to do
   */
  synchronized boolean prepare(SpaceReserve reserve) throws StorageException {
    try {
      if (file != null || ready.isEmpty()) {
        fill(reserve, STEP_BYTES);
      }
      return file == null;
    } catch (IOException e) {
      throw new StorageException("wal: cannot prepare the next segment", e);
    }
  }

  private void fill(SpaceReserve reserve, long stepBytes) throws IOException, DiskFullException {
    try {
      fillStep(reserve, stepBytes);
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      // Nothing of the log is in it: where others took the space meanwhile, the disk is full, not
      // broken.
      discard();
      reserve.need(segmentBytes);
      throw e;
    } finally {
      count();
    }
  }

  private void fillStep(SpaceReserve reserve, long stepBytes)
      throws IOException, DiskFullException {
    Path path = directory.resolve(NEW);
    reserve.need(file == null ? segmentBytes : segmentBytes - filledBytes);
    if (file == null) {
      file = createEmpty(path);
      filledBytes = 0;
    }
    long end = Math.min(filledBytes + stepBytes, segmentBytes);
    while (filledBytes < end) {
      int count = (int) Math.min(WRITE_BYTES, end - filledBytes);
      file.write(zeros.clear().limit(count), filledBytes);
      filledBytes += count;
    }
    file.force(true);
    if (filledBytes == segmentBytes) {
      close();
      ready.addLast(path);
    }
  }

  private StoreFile createEmpty(Path path) throws IOException {
    if (files.exists(path)) {
      files.delete(path);
    }
    return files.create(path);
  }

  /** Whether the next segment can be had without using more of the disk. */
  synchronized boolean isReady() {
    return !ready.isEmpty();
  }

  /** Whether a new segment is half done. It is worth finishing: releases were late. */
  synchronized boolean isFilling() {
    return file != null;
  }

  /**
   * Makes a spare the segment of the given name: {@code head} is forced in it first.
   *
   * @param mayGrow whether an empty file will do if there is no spare
   * @return the file, the caller's to close
   * @throws DiskFullException if there is no room, or too many files are open
   */
  synchronized StoreFile promote(Path name, ByteBuffer head, SpaceReserve reserve, boolean mayGrow)
      throws IOException, DiskFullException {
    if (ready.isEmpty() && (file != null || !mayGrow)) {
      fill(reserve, segmentBytes); // In one step with one sync, because appends are waiting.
    }
    boolean isNew = ready.isEmpty();
    Path spare = isNew ? directory.resolve(NEW) : ready.getFirst();
    try {
      if (hasUnsyncedNames) { // Or a crash could bring an old name back with a part of its records.
        files.syncDirectory(directory);
        hasUnsyncedNames = false;
      }
      StoreFile promoted = isNew ? createEmpty(spare) : files.open(spare);
      try {
        promoted.write(head, 0);
        promoted.force(isNew);
        files.renameDurably(spare, name);
      } catch (IOException e) {
        promoted.close();
        throw e;
      }
      ready.remove(spare);
      count();
      return promoted;
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    }
  }

  /**
   * Takes a segment that is no longer needed, to be written over; deletes it if there are enough.
   *
   * @throws DiskFullException if too many files are open; the segment is still there
   */
  synchronized void recycle(Path released) throws IOException, DiskFullException {
    try {
      if (!isWanted(released)) {
        files.delete(released);
        return;
      }
      String name = released.getFileName().toString();
      Path spare = directory.resolve(name.replace(WalReader.SUFFIX, RELEASED_SUFFIX));
      files.rename(released, spare); // Without a sync for each: appends wait meanwhile.
      hasUnsyncedNames = true;
      ready.addLast(spare);
      count();
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    }
  }

  /** What the spare segments take on the disk. Any thread, without waiting. */
  long bytes() {
    return bytes;
  }

  private void count() {
    bytes = ready.size() * segmentBytes + (file == null ? 0 : filledBytes);
  }

  /** Deletes spare segments, down to {@code kept} of them, until so many bytes are free. */
  synchronized void makeRoomForOthers(long freeBytes, int kept) throws IOException {
    while (ready.size() > kept && files.usableBytes(directory) < freeBytes) {
      files.delete(ready.getLast());
      ready.removeLast();
      count();
    }
  }

  synchronized void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }

  /** Frees the space: a disk that failed because it is full must not stay so. */
  private void discard() {
    try {
      close();
      files.delete(directory.resolve(NEW));
    } catch (IOException e) {
      file = null; // The next step tries to delete it once more.
    }
  }
}
