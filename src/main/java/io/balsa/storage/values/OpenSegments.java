package io.balsa.storage.values;

import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The segments that are open for reading: a bounded number, for a member may have more of them than
 * a process may have files. Safe for several threads; none waits for the disk on behalf of another
 * segment.
 */
final class OpenSegments {
  /** More are open only while more are being read. */
  static final int COUNT_MAX = 64;

  private final FileSystem files;
  private final Path directory;
  // The least recently used first.
  private final Map<Long, Segment> segments = new LinkedHashMap<>(16, 0.75f, true);
  private boolean closed;

  OpenSegments(FileSystem files, Path directory) {
    this.files = files;
    this.directory = directory;
  }

  /** A segment that is open, or about to be. */
  final class Segment {
    private final long number;
    private StoreFile file;
    // Both guarded by the segments. The file is closed when it is forgotten and nobody reads it.
    private int readers;
    private boolean forgotten;

    private Segment(long number) {
      this.number = number;
    }

    /** The file, opened now unless it is. Only between {@link #acquire} and {@link #release}. */
    synchronized StoreFile file() throws IOException {
      if (file == null) {
        file = open(files, directory, number);
      }
      return file;
    }

    private synchronized void close() {
      if (file != null) {
        try {
          file.close();
        } catch (IOException e) {
          // Nothing was written through it.
        }
      }
    }
  }

  /** Opens a segment for reading, also one that release 0.2.0 has renamed. */
  static StoreFile open(FileSystem files, Path directory, long number) throws IOException {
    String name = ValueFiles.nameOf(number);
    try {
      return files.openForRead(directory.resolve(name));
    } catch (NoSuchFileException e) {
      return files.openForRead(directory.resolve(name + ValueFiles.BROKEN));
    }
  }

  /** Keeps a segment from being closed until it is released. */
  Segment acquire(long number) throws StorageException {
    Segment segment;
    List<Segment> surplus;
    synchronized (segments) {
      if (closed) {
        throw new StorageException("values: closed");
      }
      segment = segments.computeIfAbsent(number, Segment::new);
      segment.readers++;
      surplus = takeSurplus();
    }
    surplus.forEach(Segment::close); // May take its time where the file was deleted.
    return segment;
  }

  private List<Segment> takeSurplus() {
    if (segments.size() <= COUNT_MAX) {
      return List.of();
    }
    List<Segment> surplus = new ArrayList<>();
    Iterator<Segment> each = segments.values().iterator();
    while (segments.size() > COUNT_MAX && each.hasNext()) {
      Segment segment = each.next();
      if (segment.readers == 0) {
        each.remove();
        surplus.add(segment);
      }
    }
    return surplus;
  }

  void release(Segment segment) {
    boolean last;
    synchronized (segments) {
      segment.readers--;
      last = segment.forgotten && segment.readers == 0;
    }
    if (last) {
      segment.close();
    }
  }

  /** Whoever acquires the segment from now on gets the file that has its name now. */
  void forget(long number) {
    boolean idle;
    Segment segment;
    synchronized (segments) {
      segment = segments.remove(number);
      idle = segment != null && segment.readers == 0;
      if (segment != null) {
        segment.forgotten = true;
      }
    }
    if (idle) {
      segment.close();
    }
  }

  /** Closes all; those being read when they are released. */
  void close() {
    List<Long> numbers;
    synchronized (segments) {
      closed = true;
      numbers = List.copyOf(segments.keySet());
    }
    numbers.forEach(this::forget);
  }
}
