package io.balsa.data;

/**
 * Reads a protobuf message field by field, in whatever order they come. A field that the caller
 * does not know is passed over by the next {@link #next}. One thread only.
 */
public final class ProtoReader {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int FIXED32 = 5;

  private final ByteReader reader;
  private int field;
  private long number;
  private Bytes bytes;

  /** Reads all of {@code message}. */
  public ProtoReader(Bytes message) {
    reader = new ByteReader(message);
  }

  /** Goes to the next field; whether there is one. */
  public boolean next() throws MalformedException {
    if (reader.remaining() == 0) {
      return false;
    }
    long tag = reader.varint();
    field = (int) (tag >>> 3);
    number = 0;
    bytes = Bytes.EMPTY;
    int type = (int) tag & 7;
    switch (type) {
      case VARINT -> number = reader.varint();
      case FIXED64 -> number = reader.fixed64();
      case DELIMITED -> bytes = reader.bytes();
      case FIXED32 -> number = reader.fixed32();
      default ->
          throw new MalformedException(Text.format("protobuf field %d is of type %d", field, type));
    }
    return true;
  }

  /** The number of the field. */
  public int field() {
    return field;
  }

  /** The value of a numeric field, 0 of another. */
  public long number() {
    return number;
  }

  /** The content of a string, of bytes or of a nested message; empty of another field. */
  public Bytes bytes() {
    return bytes;
  }
}
