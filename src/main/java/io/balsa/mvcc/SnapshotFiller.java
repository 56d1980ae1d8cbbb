package io.balsa.mvcc;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Puts the values into the slices of a {@link StoreSnapshot}, so that they can be read elsewhere.
 * What comes out is the content of format 1, the same bytes on every member.
 *
 * <p>The caller gives a slice to {@link #begin}, and takes filled ones from {@link #next} until it
 * {@link #isDone}. One thread only. {@link #withPlaces} takes the values out again.
 */
public final class SnapshotFiller {
  private static final int PUTS_MAX = 4096;
  private static final int NO_VALUE = -1;

  /** Reads values. */
  public interface Source<E extends Exception> {
    /** The values at these places, in their order; null if they are not at hand. */
    List<Bytes> read(long[] places, int[] lengths) throws E;
  }

  /** Keeps values. */
  public interface Sink<E extends Exception> {
    /** Keeps a value that is not empty, and returns its place. */
    long add(Bytes value) throws E;
  }

  private final ByteWriter filled = new ByteWriter(0); // Kept, for it is as large each time.
  private Bytes slice = Bytes.EMPTY;
  private int at; // Where the first record begins that is not filled.
  private boolean filledBefore; // Whether the values are in the slices already.

  // Of the records that are filled now: where the values belong in the slice, and where they lie.
  private final int[] starts = new int[PUTS_MAX];
  private final int[] ends = new int[PUTS_MAX];
  private final long[] places = new long[PUTS_MAX];
  private final int[] lengths = new int[PUTS_MAX];
  private int puts;

  /** Takes the next slice; the one before must be filled. */
  public void begin(Bytes next) throws MalformedException {
    slice = next;
    at = 0;
    if (hasHeader(next)) {
      long format = format(next);
      filledBefore = format == StoreSnapshot.FORMAT_FILLED;
      if (!filledBefore && format != StoreSnapshot.FORMAT) {
        throw new OtherVersionException(format, StoreSnapshot.FORMAT);
      }
      slice = withFormat(next, StoreSnapshot.FORMAT_FILLED);
    }
  }

  private static boolean hasHeader(Bytes slice) {
    return slice.length() > 1 && slice.at(0) == StoreSnapshot.HEADER;
  }

  private static long format(Bytes first) throws MalformedException {
    return new ByteReader(first.slice(1, first.length() - 1)).varint();
  }

  private static Bytes withFormat(Bytes first, int format) {
    byte[] changed = first.toArray();
    changed[1] = (byte) format; // Either is one byte long.
    return Bytes.wrap(changed);
  }

  /**
   * Gives the values of a filled slice to {@code sink}, and returns the slice with their places.
   *
   * @throws MalformedException if it is not a filled slice
   */
  public static <E extends Exception> Bytes withPlaces(Bytes slice, Sink<E> sink)
      throws MalformedException, E {
    if (hasHeader(slice) && format(slice) != StoreSnapshot.FORMAT_FILLED) {
      throw new OtherVersionException(format(slice), StoreSnapshot.FORMAT_FILLED);
    }
    ByteReader reader = new ByteReader(slice);
    ByteWriter placed = new ByteWriter(256);
    int from = 0; // What lies before is written.
    while (reader.remaining() > 0) {
      int numbersBehind = passToValue(reader);
      if (numbersBehind != NO_VALUE) {
        placed.raw(slice.slice(from, slice.length() - reader.remaining() - from));
        int length = reader.count(1);
        Bytes value = slice.slice(slice.length() - reader.remaining(), length);
        placed.varint(length).varint(length == 0 ? Values.NOWHERE : sink.add(value));
        reader.skip(length);
        from = slice.length() - reader.remaining();
        passNumbers(reader, numbersBehind);
      }
    }
    Bytes whole = placed.raw(slice.slice(from, slice.length() - from)).finish();
    return hasHeader(slice) ? withFormat(whole, StoreSnapshot.FORMAT) : whole;
  }

  /** Whether all of the slice was filled. */
  public boolean isDone() {
    return at == slice.length();
  }

  /**
   * Fills the next records: whole ones of about {@code bytesMax} bytes together, or one that is
   * larger.
   *
   * @return null if values are not at hand: the call is to be repeated
   * @throws MalformedException if the slice is none
   */
  public <E extends Exception> Bytes next(int bytesMax, Source<E> source)
      throws MalformedException, E {
    int from = at;
    if (filledBefore) {
      at = slice.length();
      return slice.slice(from, at - from);
    }
    findValues(bytesMax);
    List<Bytes> found = read(source);
    if (found == null) {
      at = from;
      return null;
    }
    Iterator<Bytes> values = found.iterator();
    filled.clear();
    for (int i = 0; i < puts; i++) {
      filled.raw(slice.slice(from, starts[i] - from));
      filled.bytes(lengths[i] == 0 ? Bytes.EMPTY : values.next());
      from = ends[i];
    }
    return filled.raw(slice.slice(from, at - from)).toBytes();
  }

  /** Empty values lie nowhere. */
  private <E extends Exception> List<Bytes> read(Source<E> source) throws E {
    long[] placesAsked = new long[puts];
    int[] lengthsAsked = new int[puts];
    int asked = 0;
    for (int i = 0; i < puts; i++) {
      if (lengths[i] > 0) {
        placesAsked[asked] = places[i];
        lengthsAsked[asked++] = lengths[i];
      }
    }
    return source.read(Arrays.copyOf(placesAsked, asked), Arrays.copyOf(lengthsAsked, asked));
  }

  /** Passes over records until their values are enough. */
  private void findValues(int bytesMax) throws MalformedException {
    ByteReader reader = new ByteReader(slice.slice(at, slice.length() - at));
    puts = 0;
    long bytes = 0;
    while (reader.remaining() > 0 && bytes < bytesMax && puts < PUTS_MAX) {
      int numbersBehind = passToValue(reader);
      if (numbersBehind != NO_VALUE) {
        bytes += passPlace(reader);
        passNumbers(reader, numbersBehind);
      }
    }
    at = slice.length() - reader.remaining();
  }

  /**
   * Passes over the next record, but stops at its value if it has one.
   *
   * @return how many numbers follow that value, or {@link #NO_VALUE}
   */
  private static int passToValue(ByteReader reader) throws MalformedException {
    int kind = reader.u8();
    switch (kind) {
      case StoreSnapshot.HEADER -> {
        passNumbers(reader, 3);
        reader.fixed64();
        passNumbers(reader, 2);
      }
      case StoreSnapshot.MARK, StoreSnapshot.OWNER, StoreSnapshot.REMAINING ->
          passNumbers(reader, 1);
      case StoreSnapshot.LEASE -> passNumbers(reader, 3);
      case StoreSnapshot.SESSION -> passNumbers(reader, 4);
      case StoreSnapshot.ANSWER -> {
        passNumbers(reader, 2);
        reader.skip(reader.count(1));
      }
      case StoreSnapshot.COMPACTED_PUT,
          StoreSnapshot.COMPACTED_DELETE,
          StoreSnapshot.DELETE,
          StoreSnapshot.DELETE_LAST ->
          reader.skip(reader.count(1));
      case StoreSnapshot.ITEM -> {
        return passKey(reader, 4);
      }
      case StoreSnapshot.COMPACTED_GONE -> {
        return passKey(reader, 3);
      }
      case StoreSnapshot.PUT, StoreSnapshot.PUT_LAST -> {
        return passKey(reader, 1);
      }
      case StoreSnapshot.END -> passNumbers(reader, 2);
      default -> throw new MalformedException("snapshot: unknown record " + kind);
    }
    return NO_VALUE;
  }

  private static void passNumbers(ByteReader reader, int count) throws MalformedException {
    for (int i = 0; i < count; i++) {
      reader.varint();
    }
  }

  private static int passKey(ByteReader reader, int numbersBehind) throws MalformedException {
    reader.skip(reader.count(1));
    return numbersBehind;
  }

  /** Notes where a value lies; returns its length. */
  private int passPlace(ByteReader reader) throws MalformedException {
    starts[puts] = slice.length() - reader.remaining();
    long length = reader.varint();
    places[puts] = reader.varint();
    if (length < 0 || length > Integer.MAX_VALUE) {
      throw new MalformedException("snapshot: length of a value out of range: " + length);
    }
    lengths[puts] = (int) length;
    ends[puts] = slice.length() - reader.remaining();
    return lengths[puts++];
  }
}
