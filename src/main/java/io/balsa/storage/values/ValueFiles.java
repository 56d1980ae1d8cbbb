package io.balsa.storage.values;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.Text;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.NoDescriptorException;
import io.balsa.storage.file.SpaceReserve;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The segments that hold the values of one member. Safe for several threads: {@link #read} waits
 * for no other call and {@link #write} for no {@link #force}. None of the threads may be
 * interrupted.
 *
 * <p>A failed write or sync is final: everything but reading is refused from then on, with the
 * reason, because after a failed sync the page cache may claim to be clean while the data is lost.
 * A full disk is not a failure: see {@link DiskFullException}.
 */
public final class ValueFiles implements AutoCloseable {
  /** Writers force after so many bytes: a longer force would hold up the syncs of the log. */
  public static final long UNFORCED_BYTES_MAX = 8 << 20;

  static final String BROKEN = ".broken";
  private static final Pattern NAME = Pattern.compile("0{8}[0-7][0-9a-f]{7}\\.values");
  // What lies between two values is read with them if it is not more: it costs less than a call.
  private static final int GAP_BYTES_MAX = 4 << 10;
  // Each of them is open: one more, and the oldest is forced.
  private static final int UNFORCED_MAX = 16;

  private final FileSystem files;
  private final Path directory;
  private final SpaceReserve reserve;
  private final OpenSegments openSegments;
  private final AtomicLong lastSegment = new AtomicLong(); // The highest one found or given out.
  // No more than threads have ever read at once.
  private final Queue<RecordReader> idleReaders = new ConcurrentLinkedQueue<>();

  // Held while forcing: a second force must not return before the first is done.
  private final Object forcing = new Object();

  // Segments with bytes that were not forced. They stay open: a file that is opened later may not
  // report that writing them back has failed.
  private final SortedMap<Long, StoreFile> unforced = new TreeMap<>();
  private boolean hasUnforcedNames;
  private StorageException failure;

  /**
   * The segments in {@code directory}, which is created durably if it is missing.
   *
   * @param reserveBytes how much of the disk stays free
   * @throws DiskFullException if too many files are open
   */
  public ValueFiles(FileSystem files, Path directory, long reserveBytes) throws StorageException {
    this(files, directory, new SpaceReserve(files, directory, reserveBytes));
    try {
      if (!files.exists(directory)) {
        files.createDirectories(directory);
      }
      // In any case: an earlier process may have made it and ended.
      files.syncDirectory(directory.getParent());
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("values: cannot create " + directory, e);
    }
  }

  private ValueFiles(FileSystem files, Path directory, SpaceReserve reserve) {
    this.files = files;
    this.directory = directory;
    this.reserve = reserve;
    this.openSegments = new OpenSegments(files, directory);
  }

  /** The segments of a member that may be at work: they can be read, and nothing else. */
  public static ValueFiles forReading(FileSystem files, Path directory) {
    ValueFiles opened = new ValueFiles(files, directory, new SpaceReserve(files, directory, 0));
    opened.failure = new StorageException("values: opened for reading");
    return opened;
  }

  /** The name of a segment's file. */
  public static String nameOf(long segment) {
    return Text.format("%016x.values", segment);
  }

  /**
   * The segments on the disk, each with its length in bytes. Opens every one.
   *
   * @throws DiskFullException if too many files are open
   */
  public SortedMap<Long, Long> segments() throws StorageException {
    SortedMap<Long, Long> lengths = new TreeMap<>();
    try {
      for (String name : files.list(directory)) {
        if (NAME.matcher(name).matches()) {
          try (StoreFile file = files.openForRead(directory.resolve(name))) {
            lengths.put(Long.parseLong(name.substring(0, 16), 16), file.size());
          }
        }
      }
      lastSegment.accumulateAndGet(lengths.isEmpty() ? 0 : lengths.lastKey(), Math::max);
      return lengths;
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("values: cannot list " + directory, e);
    }
  }

  /**
   * The number for a new segment: above all that {@link #segments} has found, which must have been
   * called, and all that were given out. Does not wait.
   */
  public long newSegment() {
    return lastSegment.incrementAndGet();
  }

  /**
   * Checks that a segment has as many bytes as it should.
   *
   * @throws DamagedException if it is missing or has fewer
   * @throws DiskFullException if too many files are open
   */
  public void mustHave(long segment, long bytes) throws StorageException {
    String name = nameOf(segment);
    try (StoreFile file = OpenSegments.open(files, directory, segment)) {
      if (file.size() < bytes) {
        throw new DamagedException(
            Text.format(
                "values: segment truncated in %s at byte %d: expected %d bytes",
                name, file.size(), bytes),
            name,
            file.size());
      }
    } catch (NoSuchFileException e) {
      throw new DamagedException(Text.format("values: segment %s is missing", name), name, 0);
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("values: cannot read " + name, e);
    }
  }

  /**
   * Appends records to a segment. They can be read when this returns, and are durable after the
   * next {@link #force}.
   *
   * @param offset where the segment ends; 0 begins it, in place of one that has its number
   * @throws DiskFullException if there is no room; nothing was written, the call may be repeated
   * @throws StorageException final: if writing fails, now or at an earlier call; not final if the
   *     segment does not end at {@code offset}, or is not there
   */
  public synchronized void write(long segment, long offset, Bytes records) throws StorageException {
    refuseAfterFailure();
    try {
      reserve.need(records.length());
      StoreFile file = offset == 0 ? begin(segment) : goOn(segment);
      if (file.size() != offset) {
        throw new StorageException(
            Text.format(
                "values: write at %d of %s refused: it ends at %d",
                offset, nameOf(segment), file.size()));
      }
      file.write(records.unsafeBuffer(), offset);
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException | RuntimeException | Error e) {
      throw fail("writing " + nameOf(segment), e);
    }
  }

  private StoreFile begin(long segment) throws IOException {
    Path path = path(segment);
    forceOldest();
    closeUnforced(segment);
    if (files.exists(path)) {
      files.delete(path);
      openSegments.forget(segment);
    }
    StoreFile file = files.create(path);
    unforced.put(segment, file);
    hasUnforcedNames = true;
    return file;
  }

  private StoreFile goOn(long segment) throws IOException, StorageException {
    StoreFile file = unforced.get(segment);
    if (file == null) {
      forceOldest();
      try {
        file = files.open(path(segment));
      } catch (NoSuchFileException e) {
        throw missing(segment);
      }
      unforced.put(segment, file);
    }
    return file;
  }

  /** Makes room for one more that is open. */
  private void forceOldest() throws IOException {
    if (unforced.size() >= UNFORCED_MAX) {
      force(List.of(unforced.remove(unforced.firstKey())));
    }
  }

  private void closeUnforced(long segment) throws IOException {
    StoreFile file = unforced.remove(segment);
    if (file != null) {
      file.close();
    }
  }

  /**
   * Makes all that was written before the call durable: when this returns, a crash loses none of
   * it.
   *
   * @throws DiskFullException if too many files are open; the call may be repeated
   * @throws StorageException final: if syncing fails, now or at an earlier call
   */
  public void force() throws StorageException {
    synchronized (forcing) {
      List<StoreFile> written;
      boolean areNamesWritten;
      synchronized (this) {
        refuseAfterFailure();
        written = List.copyOf(unforced.values());
        unforced.clear(); // A write that comes meanwhile opens its segment anew.
        areNamesWritten = hasUnforcedNames;
        hasUnforcedNames = false;
      }
      try {
        force(written);
        if (areNamesWritten) {
          files.syncDirectory(directory);
        }
      } catch (NoDescriptorException e) {
        synchronized (this) {
          hasUnforcedNames = true;
        }
        throw new DiskFullException(e);
      } catch (IOException | RuntimeException | Error e) {
        throw fail("syncing", e);
      }
    }
  }

  private static void force(List<StoreFile> written) throws IOException {
    try {
      for (StoreFile file : written) {
        file.force(false);
      }
    } finally {
      for (StoreFile file : written) {
        file.close();
      }
    }
  }

  /**
   * The value at a place.
   *
   * @throws DamagedException if it is not what was written there
   * @throws DiskFullException if too many files are open; the call may be repeated
   * @throws StorageException if there is no such segment, or it cannot be read; not final
   */
  public Bytes read(long place, int length) throws StorageException {
    return read(new long[] {place}, new int[] {length}).get(0);
  }

  /**
   * The values at several places, in the order of these. Neighbours are read together, so that many
   * values written one after the other cost little more than one.
   *
   * @throws DamagedException if one of them is not what was written there
   * @throws DiskFullException if too many files are open; the call may be repeated
   * @throws StorageException if a segment is missing, or cannot be read; not final
   */
  public List<Bytes> read(long[] places, int[] lengths) throws StorageException {
    return read(
        places,
        lengths,
        (place, length, damage) -> {
          throw damage;
        });
  }

  /** Takes the corrupt values that a read meets. */
  public interface Corruption {
    /** The value at this place is not what was written. */
    void found(long place, int length, DamagedException damage) throws DamagedException;
  }

  /** The same with null for each value that {@code corruption} has taken. */
  public List<Bytes> read(long[] places, int[] lengths, Corruption corruption)
      throws StorageException {
    Checks.argument(
        places.length == lengths.length, "%d places, %d lengths", places.length, lengths.length);
    Integer[] order = new Integer[places.length];
    Arrays.setAll(order, i -> i);
    Arrays.sort(order, Comparator.comparingLong(i -> places[i]));
    Bytes[] values = new Bytes[places.length];
    RecordReader idle = idleReaders.poll();
    RecordReader reader = idle == null ? new RecordReader() : idle;
    try {
      for (int from = 0; from < order.length; ) {
        long start = places[order[from]];
        long end = start + ValueRecord.sizeOf(lengths[order[from]]);
        int to = from + 1;
        for (; to < order.length; to++) {
          long next = places[order[to]];
          long nextEnd = Math.max(end, next + ValueRecord.sizeOf(lengths[order[to]]));
          // Places in different segments are further apart than that.
          if (next - end > GAP_BYTES_MAX || nextEnd - start > RecordReader.BUFFER_BYTES) {
            break;
          }
          end = nextEnd;
        }
        OpenSegments.Segment segment = openSegments.acquire(ValueRecord.segment(start));
        try {
          reader.load(segment.file(), start, end);
          for (; from < to; from++) {
            int i = order[from];
            try {
              values[i] = reader.value(places[i], lengths[i]);
            } catch (DamagedException e) {
              corruption.found(places[i], lengths[i], e);
            }
          }
        } catch (NoDescriptorException e) {
          throw new DiskFullException(e);
        } catch (NoSuchFileException e) {
          throw missing(ValueRecord.segment(start));
        } catch (IOException e) {
          openSegments.forget(ValueRecord.segment(start)); // The next reader opens it anew.
          throw new StorageException(
              "values: cannot read " + nameOf(ValueRecord.segment(start)), e);
        } finally {
          openSegments.release(segment);
        }
      }
      return Arrays.asList(values);
    } finally {
      idleReaders.add(reader);
    }
  }

  /**
   * Deletes a segment. Whoever is reading it reads on. After a crash it may be there again.
   *
   * @throws StorageException if it is not there or cannot be deleted; not final
   */
  public synchronized void delete(long segment) throws StorageException {
    refuseAfterFailure();
    try {
      closeUnforced(segment);
      files.delete(path(segment));
      openSegments.forget(segment);
    } catch (IOException e) {
      throw new StorageException("values: cannot delete " + nameOf(segment), e);
    }
  }

  /** Deletes segments that nothing names. One that cannot be deleted stays until the next start. */
  public void discard(Collection<Long> segments) {
    for (long segment : segments) {
      try {
        delete(segment);
      } catch (StorageException e) {
        // It takes room, and does no other harm.
      }
    }
  }

  /**
   * Gives their names back to the segments that release 0.2.0 renamed to {@code .broken} for one
   * corrupt value.
   */
  public void restoreBroken() throws StorageException {
    try {
      List<String> names = files.list(directory);
      for (String name : names) {
        String plain = name.replace(BROKEN, "");
        if (isSegment(plain) && !names.contains(plain)) {
          files.renameDurably(directory.resolve(name), directory.resolve(plain));
        }
      }
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException e) {
      throw new StorageException("values: cannot rename the .broken segments in " + directory, e);
    }
  }

  /** Whether a write or sync has failed, so that everything but reading is refused. */
  public synchronized boolean hasFailed() {
    return failure != null;
  }

  /** Whether a file of this name holds values. */
  public static boolean isSegment(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Writes a value over its corrupt record. It is durable after the next {@link #force}.
   *
   * @throws DiskFullException if too many files are open; the call may be repeated
   * @throws StorageException as {@link #write}
   */
  public synchronized void repair(long place, Bytes value) throws StorageException {
    refuseAfterFailure();
    long segment = ValueRecord.segment(place);
    try {
      goOn(segment).write(ValueRecord.of(place, value).unsafeBuffer(), ValueRecord.offset(place));
    } catch (NoDescriptorException e) {
      throw new DiskFullException(e);
    } catch (IOException | RuntimeException | Error e) {
      throw fail("repairing " + nameOf(segment), e);
    }
  }

  /** Closes all files. What was not forced is left to the operating system. */
  @Override
  public synchronized void close() throws StorageException {
    openSegments.close();
    if (failure == null) {
      failure = new StorageException("values: closed");
    }
    try {
      for (StoreFile file : unforced.values()) {
        file.close();
      }
      unforced.clear();
    } catch (IOException e) {
      throw new StorageException("values: cannot close " + directory, e);
    }
  }

  private Path path(long segment) {
    return directory.resolve(nameOf(segment));
  }

  private static StorageException missing(long segment) {
    return new StorageException("values: there is no segment " + nameOf(segment));
  }

  private void refuseAfterFailure() throws StorageException {
    if (failure != null) {
      throw new StorageException("values: refused: " + failure.getMessage());
    }
  }

  private synchronized StorageException fail(String what, Throwable cause) {
    failure = new StorageException("values: " + what + " failed, closed permanently", cause);
    return failure;
  }
}
