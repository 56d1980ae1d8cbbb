package io.balsa.storage.wal;

import io.balsa.data.ByteReader;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.OptionalLong;

/** Reads the frames of one segment in order, and says why it went no further. One thread only. */
final class SegmentReader {
  /** Why a frame is not valid. */
  record Problem(String what, String detail) {
    static final Problem NONE = new Problem("", "");

    /** The whole sentence, with the place. */
    String at(String name, long position) {
      String place = Text.format("wal: %s in %s at byte %d", what, name, position);
      return detail.isEmpty() ? place : place + ": " + detail;
    }

    @Override
    public String toString() {
      return detail.isEmpty() ? what : what + ": " + detail;
    }
  }

  private static final int WINDOW_BYTES = 1 << 20;
  private static final byte[] BLANK = new byte[4096];

  private final StoreFile file;
  private final long size;
  private final Frame.Checksums checksums = new Frame.Checksums();
  private SegmentId segment;
  private ByteBuffer window;
  private long windowStart;
  private long position;
  private int chain;
  private Problem problem = Problem.NONE;

  SegmentReader(StoreFile file, long sequence) throws IOException {
    this.file = file;
    this.segment = SegmentId.ofHead(sequence);
    this.size = file.size();
    this.window = buffer((int) Math.min(WINDOW_BYTES, Math.max(size, Frame.HEADER_BYTES)));
    window.limit(0);
  }

  /** Where the next frame begins, or would begin. */
  long position() {
    return position;
  }

  /** The checksum of the last frame read. */
  int chain() {
    return chain;
  }

  /** The salt of the segment, once the record of its head was read. */
  long salt() {
    return segment.salt();
  }

  /** The length of the file in bytes. */
  long size() {
    return size;
  }

  /** Why {@link #next} found no frame; none where the header is blank as behind the last frame. */
  Problem problem() {
    return problem;
  }

  /**
   * The next frame if it is valid, otherwise null; its record is {@link #record}. What the first
   * frame follows is not checked. Its record must be read before the next frame: it has the salt.
   */
  Frame next() throws IOException {
    if (!load(position, Frame.HEADER_BYTES)) {
      problem = position == size ? Problem.NONE : cutOff(size - position, Frame.HEADER_BYTES);
      return null;
    }
    int offset = (int) (position - windowStart);
    Frame frame = Frame.read(window, offset, segment);
    int headerCrc = checksums.ofHeader(segment, position, window, offset);
    if (frame.headerCrc() != headerCrc || frame.bodyBytes() <= 0) {
      problem =
          Frame.isBlank(window, offset) ? Problem.NONE : mismatch(headerCrc, frame.headerCrc());
      return null;
    }
    if (position + frame.size() > size || !load(position, (int) frame.size())) {
      problem = cutOff(size - position, frame.size());
      return null;
    }
    offset = (int) (position - windowStart);
    int crc = checksums.ofFrame(window, offset, (int) frame.size() - Frame.HEADER_BYTES);
    if (frame.crc() != crc) {
      problem = mismatch(crc, frame.crc());
      return null;
    }
    if (position > 0 && frame.previousCrc() != chain) {
      problem = brokenChain(chain, frame.previousCrc());
      return null;
    }
    position += frame.size();
    chain = crc;
    return frame;
  }

  /** The record of the frame that {@link #next} has just returned. */
  Record record(Frame frame) throws MalformedException {
    int offset = (int) (position - frame.size() - windowStart) + Frame.HEADER_BYTES;
    Record record =
        Record.read(frame.kind(), new ByteReader(window.array(), offset, frame.bodyBytes()));
    if (record instanceof Record.Head head) {
      segment = new SegmentId(segment.sequence(), head.salt());
    }
    return record;
  }

  /**
   * Whether someone began to write the frame that would come next: what stands there names the last
   * frame as the one before it, or would have a valid header if it did. So one damaged field does
   * not hide it. What was there before the segment was written over does neither.
   */
  boolean isFrameBegun() throws IOException {
    int bytes = (int) Math.min(Frame.HEADER_BYTES, size - position); // The file may be cut off.
    if (bytes == 0 || !load(position, bytes)) {
      return false;
    }
    ByteBuffer header = buffer(Frame.HEADER_BYTES);
    header.put(0, window, (int) (position - windowStart), bytes);
    Frame frame = Frame.read(header, 0, segment);
    Frame.putPreviousCrc(header, chain);
    return frame.previousCrc() == chain
        || frame.headerCrc() == checksums.ofHeader(segment, position, header, 0);
  }

  /**
   * A frame behind {@link #position} that was written when the bytes there were known to be forced.
   * Its header is proof enough: losing durable entries is worse than refusing to start.
   */
  OptionalLong voucher() throws IOException {
    for (long at = position + Frame.ALIGNMENT_BYTES;
        load(at, Frame.HEADER_BYTES);
        at += Frame.ALIGNMENT_BYTES) {
      int offset = (int) (at - windowStart);
      if (isBlank(offset)) {
        at += BLANK.length - Frame.HEADER_BYTES; // The last header that is blank for certain.
        continue;
      }
      // Few other bytes pass for a kind: a matching checksum by chance is not to stop a member.
      int skipped = Frame.nextKind(window, offset, segment) - offset;
      if (skipped > 0) {
        at += skipped - Frame.ALIGNMENT_BYTES;
        continue;
      }
      Frame frame = Frame.read(window, offset, segment);
      if (frame.forcedBytes() > position
          && frame.forcedBytes() <= at
          && frame.headerCrc() == checksums.ofHeader(segment, at, window, offset)) {
        return OptionalLong.of(at);
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Whether the window has a whole block of zeros here. The rest of a new segment is zeros: looking
   * for a header at each place in it would take as much CPU as all else when a member starts.
   */
  private boolean isBlank(int offset) {
    return window.getLong(offset) == 0
        && offset + BLANK.length <= window.limit()
        && Arrays.equals(window.array(), offset, offset + BLANK.length, BLANK, 0, BLANK.length);
  }

  /** A frame that is valid, but behind another frame. */
  static Problem brokenChain(int expected, int found) {
    return new Problem(
        "record that does not follow the one before it",
        Text.format("expected its checksum %08x, found %08x", expected, found));
  }

  private static Problem mismatch(int expected, int found) {
    return new Problem(
        "checksum mismatch", Text.format("expected %08x, found %08x", expected, found));
  }

  private static Problem cutOff(long found, long expected) {
    return new Problem(
        "record truncated by the end of the file",
        Text.format("expected %d bytes, found %d", expected, found));
  }

  /** Brings these bytes into the window, if the file has them. */
  private boolean load(long from, int bytes) throws IOException {
    if (from + bytes > size) {
      return false;
    }
    if (from < windowStart || from + bytes > windowStart + window.limit()) {
      if (bytes > window.capacity()) {
        window = buffer(bytes);
      }
      fill(from);
    }
    return window.limit() >= bytes;
  }

  private void fill(long from) throws IOException {
    window.clear();
    windowStart = from;
    if (file.read(window, from) == 0) {
      throw new IOException("file became shorter while it was read: " + from + " of " + size);
    }
    window.flip();
  }

  private static ByteBuffer buffer(int capacity) {
    return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
  }
}
