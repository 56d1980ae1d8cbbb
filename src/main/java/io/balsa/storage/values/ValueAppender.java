package io.balsa.storage.values;

import io.balsa.data.Bytes;
import io.balsa.storage.file.StorageException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Appends values to new segments that nobody else writes. One thread only, which may wait for the
 * disk. After an exception only {@link #segments} is of use.
 */
public final class ValueAppender {
  private static final int BUFFER_BYTES = 256 << 10;

  private final ValueFiles files;
  private final int segmentBytes;
  private final SortedMap<Long, Long> segments = new TreeMap<>(); // With the lengths written.
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int buffered;
  private long segment; // 0 before the first value.
  private long end; // Of that segment, with what is in the buffer.
  private long unforcedBytes;

  /** Begins another segment whenever one would grow beyond {@code segmentBytes}. */
  public ValueAppender(ValueFiles files, int segmentBytes) {
    this.files = files;
    this.segmentBytes = segmentBytes;
  }

  /**
   * Adds a value, which can be read after the next {@link #flush}.
   *
   * @return its place
   * @throws StorageException as {@link ValueFiles#write}
   */
  public long add(Bytes value) throws StorageException {
    int size = ValueRecord.sizeOf(value.length());
    if (segment == 0 || end + size > segmentBytes) {
      flush();
      segment = files.newSegment();
      end = 0;
    } else if (buffered + size > BUFFER_BYTES) {
      flush();
    }
    long place = ValueRecord.place(segment, end);
    end += size;
    if (size > BUFFER_BYTES) {
      write(ValueRecord.of(place, value));
    } else {
      ValueRecord.put(buffer, buffered, place, value);
      buffered += size;
    }
    return place;
  }

  /** Writes what is in the buffer. It is durable after the next {@link ValueFiles#force}. */
  public void flush() throws StorageException {
    if (buffered > 0) {
      write(Bytes.wrap(buffer).slice(0, buffered));
      buffered = 0;
    }
  }

  private void write(Bytes records) throws StorageException {
    files.write(segment, end - records.length(), records);
    segments.put(segment, end);
    unforcedBytes += records.length();
    if (unforcedBytes >= ValueFiles.UNFORCED_BYTES_MAX) {
      files.force();
      unforcedBytes = 0;
    }
  }

  /** The segments that were written, with their lengths. */
  public SortedMap<Long, Long> segments() {
    return Collections.unmodifiableSortedMap(segments);
  }
}
