package io.balsa.data;

import java.nio.charset.StandardCharsets;

/**
 * Reads a protobuf message field by field, without protobuf's library. A field that the caller does
 * not read is skipped by the next call of {@link #next}. One thread only.
 *
 * <p>The input need not be one array, so a client copies each value only once, from the chunks in
 * which it has arrived.
 *
 * @param <T> the type in which the caller wants byte strings
 */
public final class ProtoReader<T> {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int FIXED32 = 5;

  /** The bytes to read. */
  public interface Input<T> {
    /** Returns the byte at an index, from 0 to 255. */
    int at(int index);

    /** Returns a byte string that keeps no much larger input alive. */
    T bytes(int from, int length);
  }

  private record BytesInput(Bytes all) implements Input<Bytes> {
    @Override
    public int at(int index) {
      return all.at(index);
    }

    @Override
    public Bytes bytes(int from, int length) {
      return all.slice(from, length);
    }
  }

  private final Input<T> input;
  private final int end;
  private int position; // The end of the current field.
  private long cursor; // It is beyond the end if the field after the current field is incomplete.
  private int field;
  private int wireType;
  private long number; // The value of a varint field, or the length of a delimited field.

  /** Creates a reader of the message from index {@code from} up to, but without, {@code to}. */
  public ProtoReader(Input<T> input, int from, int to) {
    this.input = input;
    this.position = from;
    this.end = to;
  }

  /** Returns a reader of a whole message. */
  public static ProtoReader<Bytes> of(Bytes message) {
    return new ProtoReader<>(new BytesInput(message), 0, message.length());
  }

  /** Goes to the next field, and returns false at the end of the message. */
  public boolean next() throws MalformedException {
    if (position == end) {
      return false;
    }
    check(nextIfComplete(), "the message ends within a field");
    return true;
  }

  /** Goes to the next field of a message that is still arriving, if all of that field is there. */
  public boolean nextIfComplete() throws MalformedException {
    cursor = position;
    long tag = varint();
    if (cursor > end) {
      return false;
    }
    check(tag >>> 3 != 0 && tag >>> Integer.SIZE == 0, "a field number is out of range");
    field = (int) (tag >>> 3);
    wireType = (int) (tag & 7);
    switch (wireType) {
      case VARINT -> number = varint();
      case FIXED64 -> cursor += Long.BYTES;
      case FIXED32 -> cursor += Integer.BYTES;
      case DELIMITED -> {
        number = varint();
        check(number >= 0 && number <= Integer.MAX_VALUE, "a length is out of range");
        cursor += number;
      }
      default -> throw malformed("a field has the unknown wire type " + wireType);
    }
    if (cursor > end) {
      return false;
    }
    position = (int) cursor;
    return true;
  }

  /** Returns how many more bytes are needed, at least, after {@link #nextIfComplete} has failed. */
  public long missingBytes() {
    return cursor - end;
  }

  /** Returns the index at which the next field begins. */
  public int position() {
    return position;
  }

  /** Returns the number of the current field. */
  public int field() {
    return field;
  }

  /** Returns the value of a field of type int64, uint64, enum or bool. */
  public long number() throws MalformedException {
    check(wireType == VARINT, "a field is not a number");
    return number;
  }

  /** Returns the value of a field of type bytes. */
  public T bytes() throws MalformedException {
    return input.bytes(contentStart(), (int) number);
  }

  /** Returns the value of a field of type string, which must be well-formed UTF-8. */
  public String text() throws MalformedException {
    int from = contentStart();
    byte[] utf8 = new byte[(int) number];
    boolean isAscii = true;
    for (int i = 0; i < utf8.length; i++) {
      utf8[i] = (byte) input.at(from + i);
      isAscii &= utf8[i] >= 0;
    }
    return isAscii
        ? new String(utf8, StandardCharsets.US_ASCII)
        : Bytes.wrap(utf8).asUtf8().orElseThrow(() -> malformed("a string is not UTF-8"));
  }

  /** Returns a reader of the nested message in the current field. */
  public ProtoReader<T> message() throws MalformedException {
    return new ProtoReader<>(input, contentStart(), position);
  }

  /** Throws an exception that names the problem and its place, unless the condition holds. */
  public void check(boolean holds, String problem) throws MalformedException {
    if (!holds) {
      throw malformed(problem);
    }
  }

  /** Returns an exception that names the problem and its place. */
  public MalformedException malformed(String problem) {
    return new MalformedException(problem + " at byte " + position);
  }

  private int contentStart() throws MalformedException {
    check(wireType == DELIMITED, "a field has no length");
    return position - (int) number;
  }

  /** Reads a varint. If it is incomplete, moves the cursor beyond the end and returns 0. */
  private long varint() throws MalformedException {
    long value = 0;
    for (int shift = 0; cursor++ < end; shift += 7) {
      check(shift < Long.SIZE, "a number has more than ten bytes");
      int next = input.at((int) cursor - 1);
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    return 0;
  }
}
