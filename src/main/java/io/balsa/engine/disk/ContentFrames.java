package io.balsa.engine.disk;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import java.util.SortedMap;

/** The frames of a snapshot's content, taken out of parts that were cut anywhere. */
public final class ContentFrames {
  public static final int FORMAT_VERSION = 1;
  public static final int FORMAT_VERSION_WITH_AUTH = 2;

  /** Only this member can read it: it names value segments, then stands one of the others. */
  public static final int FORMAT_VERSION_OF_PLACES = 3;

  /** From cluster version 3 on: it has users and roles, and the cluster's own state. */
  public static final int FORMAT_VERSION_WITH_CLUSTER = 4;

  private Bytes bytes = Bytes.EMPTY;
  private int position; // Where the next frame begins.

  /** Adds the next bytes of the content. */
  public void accept(Bytes part) {
    bytes = bytes.slice(position, remaining()).append(part);
    position = 0;
  }

  /** How many bytes are in no frame that was taken. */
  public int remaining() {
    return bytes.length() - position;
  }

  /** Takes the next frame; null if it is not whole. */
  public Bytes next() throws MalformedException {
    if (remaining() < Integer.BYTES) {
      return null;
    }
    int length = new ByteReader(bytes.slice(position, Integer.BYTES)).fixed32();
    if (length < 0) {
      throw new MalformedException("snapshot: frame length is negative: " + length);
    }
    if (remaining() - Integer.BYTES < length) {
      return null;
    }
    // A copy: values are slices of their frame, and would keep two parts alive with it.
    Bytes frame = Bytes.wrap(bytes.slice(position + Integer.BYTES, length).toArray());
    position += Integer.BYTES + length;
    return frame;
  }

  /**
   * Reads the begin of a header: the version, and before it the value segments, if it names any.
   *
   * @param segments takes them, with their lengths
   */
  public static int readVersion(ByteReader reader, SortedMap<Long, Long> segments)
      throws MalformedException {
    int version = reader.u8();
    if (version == FORMAT_VERSION_OF_PLACES) {
      for (int left = reader.count(2); left > 0; left--) {
        segments.put(reader.varint(), reader.varint());
      }
      version = reader.u8();
    }
    if (version != FORMAT_VERSION
        && version != FORMAT_VERSION_WITH_AUTH
        && version != FORMAT_VERSION_WITH_CLUSTER) {
      throw new OtherVersionException(version, FORMAT_VERSION_WITH_CLUSTER);
    }
    return version;
  }

  /** Whether a header begins with value segments; if not, the values are inline. */
  static boolean namesSegments(Bytes header) {
    return !header.isEmpty() && header.at(0) == FORMAT_VERSION_OF_PLACES;
  }

  /** Puts value segments, with their lengths, before a header that names none. */
  public static Bytes withSegments(Bytes header, SortedMap<Long, Long> segments) {
    ByteWriter writer = new ByteWriter(header.length() + 256);
    writer.u8(FORMAT_VERSION_OF_PLACES).varint(segments.size());
    segments.forEach((segment, length) -> writer.varint(segment).varint(length));
    return writer.raw(header).finish();
  }
}
