package io.balsa.data;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a protobuf message from its end to its beginning: the length of a nested message is known
 * when it has to be written, and nothing is measured beforehand. The caller writes the last field
 * first. As in proto3, fields with the default value are left out. One thread only.
 */
public final class ProtoWriter {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int FIXED32 = 5;

  /** A shorter value is copied, which costs less than to keep track of it. */
  public static final int SHARED_BYTES_MIN = 4 << 10;

  /** A value that belongs in front of the last {@code bytesBehind} bytes of the buffer. */
  private record Shared(Bytes value, int bytesBehind) {}

  private final boolean isSharing;
  private byte[] buffer;
  private int start; // The message, without shared values, is in the buffer from here to its end.
  private List<Shared> shared =
      List.of(); // In the order of writing: the last in the message first.
  private int sharedBytes;

  /** Starts empty, with room for {@code capacity} bytes before it must grow. */
  public ProtoWriter(int capacity) {
    this(capacity, false);
  }

  private ProtoWriter(int capacity, boolean isSharing) {
    this.isSharing = isSharing;
    this.buffer = new byte[capacity];
    this.start = capacity;
  }

  /**
   * Creates a writer that refers to large values instead of copying them. Take the message with
   * {@link #toBuffers}: the other ways work too, but copy those values after all.
   *
   * @param capacity the expected size, less the {@link #sharedBytes} of each value
   */
  public static ProtoWriter sharing(int capacity) {
    return new ProtoWriter(capacity, true);
  }

  /** Returns how many bytes of a value a {@link #sharing} writer does not copy: all or none. */
  public static int sharedBytes(Bytes value) {
    return value.length() < SHARED_BYTES_MIN ? 0 : value.length();
  }

  /** The bytes that {@link #number} writes for a field below 16. */
  public static int numberBytes(long value) {
    return value == 0 ? 0 : 1 + ByteWriter.varintBytes(value);
  }

  /** The bytes that {@link #bytes} writes for a field below 16 and a value of this length. */
  public static long bytesBytes(int valueLength) {
    return valueLength == 0 ? 0 : 1L + ByteWriter.varintBytes(valueLength) + valueLength;
  }

  /** The number of bytes written. Read it before a nested message to close that message later. */
  public int size() {
    return buffer.length - start + sharedBytes;
  }

  /** Closes a nested message: all that was written since the size was {@code sizeBefore}. */
  public ProtoWriter message(int field, int sizeBefore) {
    return delimited(field, size() - sizeBefore);
  }

  /** A field of type int64, uint64, enum or one of their shorter forms. */
  public ProtoWriter number(int field, long value) {
    if (value != 0) {
      varint(value);
      tag(field, VARINT);
    }
    return this;
  }

  /** A field of type bool. */
  public ProtoWriter bool(int field, boolean value) {
    return number(field, value ? 1 : 0);
  }

  /** A field of type fixed64. */
  public ProtoWriter fixed64(int field, long value) {
    if (value != 0) {
      fixed(value, Long.BYTES);
      tag(field, FIXED64);
    }
    return this;
  }

  /** A field of type fixed32. */
  public ProtoWriter fixed32(int field, int value) {
    if (value != 0) {
      fixed(value, Integer.BYTES);
      tag(field, FIXED32);
    }
    return this;
  }

  /** A field of type bytes. */
  public ProtoWriter bytes(int field, Bytes value) {
    if (value.isEmpty()) {
      return this;
    }
    int length = value.length();
    if (isSharing && length >= SHARED_BYTES_MIN) {
      shared = shared.isEmpty() ? new ArrayList<>() : shared;
      shared.add(new Shared(value, buffer.length - start));
      sharedBytes = Math.addExact(sharedBytes, length);
    } else {
      reserve(length);
      start -= length;
      value.copyTo(buffer, start);
    }
    return delimited(field, length);
  }

  /** A field of type string. */
  public ProtoWriter text(int field, String value) {
    return value.isEmpty() ? this : bytes(field, Bytes.utf8(value));
  }

  /** A packed list of fixed64. */
  public ProtoWriter fixed64s(int field, List<Long> values) {
    if (!values.isEmpty()) {
      int length = values.size() * Long.BYTES;
      reserve(length);
      start -= length;
      ByteBuffer target = ByteBuffer.wrap(buffer, start, length).order(ByteOrder.LITTLE_ENDIAN);
      values.forEach(target::putLong);
      delimited(field, length);
    }
    return this;
  }

  /** Puts bytes in front that are encoded fields already, or no field at all. */
  public ProtoWriter raw(byte... value) {
    reserve(value.length);
    start -= value.length;
    System.arraycopy(value, 0, buffer, start, value.length);
    return this;
  }

  /**
   * Everything written, as a new list of consecutive pieces, without a copy. The caller must not
   * modify their content.
   */
  public List<ByteBuffer> toBuffers() {
    List<ByteBuffer> pieces = new ArrayList<>(2 * shared.size() + 1);
    int from = start;
    for (int i = shared.size() - 1; i >= 0; i--) {
      int to = buffer.length - shared.get(i).bytesBehind();
      pieces.add(ByteBuffer.wrap(buffer, from, to - from));
      pieces.add(shared.get(i).value().unsafeBuffer());
      from = to;
    }
    pieces.add(ByteBuffer.wrap(buffer, from, buffer.length - from));
    return pieces;
  }

  /** Everything written, in the writer's own array. The writer must not be used afterwards. */
  public ByteBuffer toBuffer() {
    byte[] array = array();
    return ByteBuffer.wrap(array, array.length - size(), size());
  }

  /** The array whose last {@link #size} bytes are everything written. */
  public byte[] array() {
    if (!shared.isEmpty()) {
      buffer = toArray();
      start = 0;
      shared = List.of();
      sharedBytes = 0;
    }
    return buffer;
  }

  /** A copy of everything written. */
  public byte[] toArray() {
    if (shared.isEmpty()) {
      return Arrays.copyOfRange(buffer, start, buffer.length);
    }
    ByteBuffer all = ByteBuffer.allocate(size());
    toBuffers().forEach(all::put);
    return all.array();
  }

  private ProtoWriter delimited(int field, int length) {
    varint(length);
    tag(field, DELIMITED);
    return this;
  }

  private void tag(int field, int wireType) {
    varint(field << 3 | wireType);
  }

  private void fixed(long value, int bytes) {
    reserve(bytes);
    for (int shift = Byte.SIZE * (bytes - 1); shift >= 0; shift -= Byte.SIZE) {
      buffer[--start] = (byte) (value >>> shift);
    }
  }

  private void varint(long value) {
    int length = ByteWriter.varintBytes(value);
    reserve(length);
    start -= length;
    int at = start;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[at] = (byte) rest;
  }

  private void reserve(int extra) {
    if (start < extra) {
      int size = buffer.length - start;
      byte[] larger = new byte[Math.max(Math.addExact(size, extra), buffer.length * 2)];
      System.arraycopy(buffer, start, larger, larger.length - size, size);
      start = larger.length - size;
      buffer = larger;
    }
  }
}
