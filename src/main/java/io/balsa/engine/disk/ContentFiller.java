package io.balsa.engine.disk;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.mvcc.SnapshotFiller;
import java.util.Map;
import java.util.TreeMap;

/**
 * Puts the values into the content of a snapshot that says where they lie in the files of a member.
 * What comes out can be read by any member, and is the same whichever member it comes from.
 */
public final class ContentFiller {
  private static final int SLICE_BYTES = 64 * 1024;

  private final SnapshotFiller keys = new SnapshotFiller();
  private final ByteWriter part = new ByteWriter(0); // Kept, for it is as large each time.
  private final TreeMap<Long, Long> starts = new TreeMap<>(); // Of frames: from output to input.
  private ContentFrames frames = new ContentFrames(); // That came in.
  private long accepted;
  private long produced;
  private boolean begun;
  private boolean waiting;

  /** Takes the next bytes of the content, cut anywhere. */
  public void accept(Bytes bytes) {
    frames.accept(bytes);
    accepted += bytes.length();
  }

  /** How many bytes have come in. */
  long accepted() {
    return accepted;
  }

  /**
   * Goes back to the last frame that began at or before this offset of the output. The input must
   * go on from {@link #accepted}.
   *
   * @return the offset at which the output goes on
   */
  long rewind(long offset) throws MalformedException {
    Map.Entry<Long, Long> start = starts.floorEntry(offset);
    produced = start.getKey();
    accepted = start.getValue();
    begun = accepted > 0;
    waiting = false;
    frames = new ContentFrames();
    keys.begin(Bytes.EMPTY);
    return produced;
  }

  /** Whether the last {@link #next} has found values that are not at hand. */
  public boolean isWaiting() {
    return waiting;
  }

  /** Whether all that came in went out. */
  public boolean isEmpty() {
    return frames.remaining() == 0 && keys.isDone();
  }

  /**
   * The next frames, about {@code bytes} together.
   *
   * @return null if there are none before more comes in, or values are at hand
   */
  public <E extends Exception> Bytes next(int bytes, SnapshotFiller.Source<E> source)
      throws MalformedException, E {
    part.clear();
    waiting = false;
    while (part.size() < bytes && !waiting && (!keys.isDone() || beginFrame())) {
      if (!keys.isDone()) {
        Bytes filled = keys.next(SLICE_BYTES, source);
        waiting = filled == null;
        if (!waiting) {
          part.fixed32(filled.length()).raw(filled);
        }
      }
    }
    produced += part.size();
    return part.size() == 0 ? null : part.toBytes();
  }

  /** Goes to the next frame, if it is whole. */
  private boolean beginFrame() throws MalformedException {
    long start = accepted - frames.remaining();
    Bytes frame = frames.next();
    if (frame == null) {
      return false;
    }
    starts.put(produced + part.size(), start);
    if (begun) {
      keys.begin(frame);
    } else {
      begun = true;
      Bytes header = withoutSegments(frame);
      part.fixed32(header.length()).raw(header);
    }
    return true;
  }

  private static Bytes withoutSegments(Bytes header) throws MalformedException {
    ByteReader reader = new ByteReader(header);
    if (reader.u8() != ContentFrames.FORMAT_VERSION_OF_PLACES) {
      return header;
    }
    for (int left = reader.count(2); left > 0; left--) {
      reader.varint();
      reader.varint();
    }
    return header.slice(header.length() - reader.remaining(), reader.remaining());
  }
}
