package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Some keys in a row and the newest version of each, packed into one array: the garbage collector
 * sees two objects for about a hundred keys, and a key that is put again leaves none behind.
 *
 * <p>At the front of the array is the prefix that all keys share, then the rest of each key, in the
 * order in which they came. At its end are rows of numbers, one for each key, in the order of keys
 * from the back to the front. So both grow into the room between them. A column of the rows is as
 * wide as its largest number needs: none where all are 0, as it is with leases for the most part.
 */
final class Leaf extends KeyTree.Node {
  private static final int SLOTS_MAX = 128;
  private static final int KEY_BYTES_MAX = 16 * 1024; // Beyond that, four keys are enough.
  private static final int SLOTS_OF_LARGE_KEYS = 4;
  private static final int NO_GUESS = -2; // Neither it nor the next is a slot.

  // The columns.
  private static final int REST_START = 0; // Where the rest of the key is in the array.
  private static final int REST_LENGTH = 1;
  private static final int MOD_REVISION = 2;
  private static final int AGE = 3; // What is between the create revision and the mod revision.
  private static final int VERSION = 4;
  private static final int CHANGE = 5;
  private static final int PLACE = 6;
  private static final int LENGTH = 7; // One more than that of the value; 0 of a deletion.
  private static final int LEASE = 8;
  private static final int COLUMNS = 9;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  // Of a number of so many bytes.
  private static final long[] MASKS = new long[Long.BYTES + 1];

  static {
    for (int width = 1; width <= Long.BYTES; width++) {
      MASKS[width] = -1L >>> (Long.SIZE - width * Byte.SIZE);
    }
  }

  // A number is read and written with the bytes behind it, eight together.
  private static final int MARGIN = Long.BYTES;
  private static final int GROWTH_BYTES_MIN = 128;
  private static final int OBJECTS_BYTES = 160; // With the lowest key, which the branch above has.

  // For each column as many bits as hold its offset in a row.
  private static final int LANE_BITS = 7;
  private static final int LANE = (1 << LANE_BITS) - 1;

  private byte[] data = new byte[MARGIN];
  private int prefixLength;
  private int keysEnd; // Invariant: all before it is in use.
  private long widths; // Of the columns, in bytes; a lane for each, as in the offsets.
  private long offsets;
  private int rowBytes;

  /** The slot of {@code key}, or the complement of the slot where it belongs. */
  int find(Bytes key) {
    return find(key, NO_GUESS);
  }

  /** The same, faster if the key is at the slot {@code guess} or belongs right behind it. */
  int find(Bytes key, int guess) {
    int same = key.commonLength(data, 0, prefixLength);
    if (same < prefixLength) {
      return ~(same < key.length() && key.at(same) > (data[same] & 0xff) ? size : 0);
    }
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (low <= guess + 1 && guess <= high) {
        middle = Math.max(low, guess);
      }
      int row = row(middle);
      int start = (int) get(row, REST_START);
      int order = key.compareFrom(same, data, start, start + (int) get(row, REST_LENGTH));
      if (order == 0) {
        return middle;
      }
      if (order > 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return ~low;
  }

  /** The slot of the first key that is {@code key} or above. */
  int from(Bytes key) {
    int slot = find(key);
    return slot < 0 ? ~slot : slot;
  }

  Bytes key(int slot) {
    int row = row(slot);
    int start = (int) get(row, REST_START);
    // Before the rest there are at least as many bytes as the prefix has, which takes their place.
    byte[] key =
        Arrays.copyOfRange(data, start - prefixLength, start + (int) get(row, REST_LENGTH));
    System.arraycopy(data, 0, key, 0, prefixLength);
    return Bytes.wrap(key);
  }

  /** The version at a slot. */
  Version version(int slot) {
    return version(slot, key(slot));
  }

  /** The version at the slot of {@code key}. */
  Version version(int slot, Bytes key) {
    int row = row(slot);
    int length = (int) get(row, LENGTH) - 1;
    long modRevision = get(row, MOD_REVISION);
    return new Version(
        key,
        get(row, PLACE),
        length,
        length < 0 ? 0 : modRevision - get(row, AGE),
        modRevision,
        get(row, VERSION),
        get(row, LEASE),
        get(row, CHANGE));
  }

  boolean isLive(int slot) {
    return get(row(slot), LENGTH) != 0;
  }

  boolean hasLease(int slot) {
    return get(row(slot), LEASE) != 0;
  }

  long modRevision(int slot) {
    return get(row(slot), MOD_REVISION);
  }

  /** The create revision of the live key at a slot. */
  long createRevision(int slot) {
    return modRevision(slot) - get(row(slot), AGE);
  }

  /**
   * Fills {@code end} with the last bytes of the key at a slot, after zeros if the key is shorter.
   */
  void copyKeyEnd(int slot, byte[] end) {
    int row = row(slot);
    int restLength = (int) get(row, REST_LENGTH);
    int ofRest = Math.min(restLength, end.length);
    int ofPrefix = Math.min(prefixLength, end.length - ofRest);
    int zeros = end.length - ofRest - ofPrefix;
    int restEnd = (int) get(row, REST_START) + restLength;
    Arrays.fill(end, 0, zeros, (byte) 0);
    System.arraycopy(data, prefixLength - ofPrefix, end, zeros, ofPrefix);
    System.arraycopy(data, restEnd - ofRest, end, zeros + ofPrefix, ofRest);
  }

  /** Puts another version in the place of the one at a slot. */
  void set(int slot, Version version) {
    long wanted = widthsFor(version);
    if (wanted != widths) {
      packAgain(Bytes.copyOf(data, 0, prefixLength), wanted, 0);
    }
    write(row(slot), version);
  }

  /** Says where the value of the version at a slot lies now. */
  void setPlace(int slot, long place) {
    long wanted = wider(widths, PLACE, place);
    if (wanted != widths) {
      packAgain(Bytes.copyOf(data, 0, prefixLength), wanted, 0);
    }
    put(row(slot), PLACE, place);
  }

  /** Adds the key of {@code version} where {@link #find} says that it belongs. */
  void insert(int slot, Version version) {
    Bytes key = version.key;
    int prefix = key.commonLength(data, 0, prefixLength);
    int restLength = key.length() - prefix;
    long wanted = wider(widthsFor(version), REST_LENGTH, restLength);
    wanted = wider(wanted, REST_START, keysEnd);
    if (prefix < prefixLength || wanted != widths) {
      packAgain(key.slice(0, prefix), wanted, restLength);
    }
    if (room() < restLength + rowBytes) {
      // Where keys come in order, the leaf will soon be full, and is cut to its size then.
      int growth = data.length / (slot == size ? 2 : 8);
      resize(Math.max(restLength + rowBytes, Math.max(GROWTH_BYTES_MIN, growth)));
    }
    int end = row(size - 1);
    System.arraycopy(data, end, data, end - rowBytes, (size - slot) * rowBytes);
    size++;
    int row = row(slot);
    put(row, REST_START, keysEnd);
    put(row, REST_LENGTH, restLength);
    write(row, version);
    key.slice(prefix, restLength).copyTo(data, keysEnd);
    keysEnd += restLength;
  }

  void remove(int slot) {
    int row = row(slot);
    int start = (int) get(row, REST_START);
    int length = (int) get(row, REST_LENGTH);
    System.arraycopy(data, start + length, data, start, keysEnd - start - length);
    keysEnd -= length;
    int end = row(size - 1);
    System.arraycopy(data, end, data, end + rowBytes, (size - 1 - slot) * rowBytes);
    size--;
    for (int i = 0; i < size; i++) {
      long other = get(row(i), REST_START);
      if (other > start) {
        put(row(i), REST_START, other - length);
      }
    }
    if (room() > data.length / 2) {
      resize(0);
    }
  }

  @Override
  long heapBytes() {
    return OBJECTS_BYTES + data.length;
  }

  @Override
  boolean isFull() {
    return size >= SLOTS_MAX || (keysEnd > KEY_BYTES_MAX && size >= SLOTS_OF_LARGE_KEYS);
  }

  @Override
  boolean isSparse() {
    return size < SLOTS_MAX / 4;
  }

  @Override
  boolean hasRoomFor(KeyTree.Node right) {
    return size + right.size <= SLOTS_MAX / 2
        && keysEnd + ((Leaf) right).keysEnd <= KEY_BYTES_MAX / 2;
  }

  @Override
  KeyTree.Node split(int at) {
    Leaf right = new Leaf();
    if (at == size - 1) { // As with each leaf when keys come in order.
      right.pack(this, at, size, key(at), widths, 0); // Those to come need about the same.
      remove(at);
      resize(0);
    } else {
      right.pack(this, at, size);
      pack(copy(), 0, at);
    }
    sum();
    right.sum();
    return right;
  }

  /** The shortest key that is above the last key here, and not above the first in {@code right}. */
  Bytes boundTo(Leaf right) {
    Bytes last = key(size - 1);
    Bytes first = right.key(0);
    return first.slice(0, commonPrefix(last, first).length() + 1);
  }

  @Override
  void append(KeyTree.Node node, Bytes lowest) {
    Leaf right = (Leaf) node;
    Bytes prefix = commonPrefix(key(0), right.key(right.size - 1));
    long wanted = widths;
    for (int column = 0; column < COLUMNS; column++) {
      wanted = wider(wanted, column, MASKS[lane(right.widths, column)]);
    }
    int moreKeyBytes = right.keyBytes(0, right.size, prefix.length());
    wanted = wider(wanted, REST_LENGTH, right.restLengthMax(0, right.size, prefix.length()));
    packAgain(prefix, wanted, moreKeyBytes);
    resize(moreKeyBytes + right.size * rowBytes);
    add(right, 0, right.size);
    sum();
  }

  @Override
  void sum() {
    live = 0;
    leased = 0;
    newestRevision = 0;
    for (int i = 0; i < size; i++) {
      live += isLive(i) ? 1 : 0;
      leased += hasLease(i) ? 1 : 0;
      newestRevision = Math.max(newestRevision, modRevision(i));
    }
  }

  // ---- Rows

  private int row(int slot) {
    return data.length - MARGIN - (slot + 1) * rowBytes;
  }

  private static int lane(long lanes, int column) {
    return (int) (lanes >>> column * LANE_BITS) & LANE;
  }

  private long get(int row, int column) {
    return (long) LONGS.get(data, row + lane(offsets, column)) & MASKS[lane(widths, column)];
  }

  private void put(int row, int column, long value) {
    int at = row + lane(offsets, column);
    long others = (long) LONGS.get(data, at) & ~MASKS[lane(widths, column)];
    LONGS.set(data, at, others | value);
  }

  /**
   * Writes a number over the bytes behind it too. Columns must be written in their order, and the
   * bytes behind the row put back. Reading what was just written in part stalls the processor.
   */
  private void overwrite(int row, int column, long value) {
    LONGS.set(data, row + lane(offsets, column), value);
  }

  private void write(int row, Version version) {
    long behind = (long) LONGS.get(data, row + rowBytes);
    overwrite(row, MOD_REVISION, version.modRevision);
    overwrite(row, AGE, age(version));
    overwrite(row, VERSION, version.version);
    overwrite(row, CHANGE, version.change);
    overwrite(row, PLACE, version.place);
    overwrite(row, LENGTH, version.length + 1L);
    overwrite(row, LEASE, version.lease);
    LONGS.set(data, row + rowBytes, behind);
  }

  private static long age(Version version) {
    return version.isDeletion() ? 0 : version.modRevision - version.createRevision;
  }

  /** The widths that columns must have for this version too. */
  private long widthsFor(Version version) {
    long wanted = wider(widths, MOD_REVISION, version.modRevision);
    wanted = wider(wanted, AGE, age(version));
    wanted = wider(wanted, VERSION, version.version);
    wanted = wider(wanted, CHANGE, version.change);
    wanted = wider(wanted, PLACE, version.place);
    wanted = wider(wanted, LENGTH, version.length + 1L);
    return wider(wanted, LEASE, version.lease);
  }

  /** The widths with that of one column so that {@code value} fits. */
  private static long wider(long widths, int column, long value) {
    int width = lane(widths, column);
    if ((value & ~MASKS[width]) == 0) {
      return widths;
    }
    long needed = (Long.SIZE - Long.numberOfLeadingZeros(value) + Byte.SIZE - 1) / Byte.SIZE;
    return widths + (needed - width << column * LANE_BITS);
  }

  // ---- Packing

  private int room() {
    return row(size - 1) - keysEnd;
  }

  /** Gives the array so much room between the keys and the rows. */
  private void resize(int room) {
    int rowsStart = row(size - 1);
    int rowsBytes = data.length - rowsStart;
    byte[] other = new byte[keysEnd + room + rowsBytes];
    System.arraycopy(data, 0, other, 0, keysEnd);
    System.arraycopy(data, rowsStart, other, other.length - rowsBytes, rowsBytes);
    data = other;
  }

  private Leaf copy() {
    Leaf copy = new Leaf();
    copy.size = size;
    copy.data = data;
    copy.prefixLength = prefixLength;
    copy.keysEnd = keysEnd;
    copy.widths = widths;
    copy.offsets = offsets;
    copy.rowBytes = rowBytes;
    return copy;
  }

  /** Takes over some slots of another leaf, in as few bytes as they need. */
  private void pack(Leaf source, int from, int to) {
    Bytes prefix = commonPrefix(source.key(from), source.key(to - 1));
    long exact = 0;
    for (int slot = from; slot < to; slot++) {
      int row = source.row(slot);
      for (int column = MOD_REVISION; column < COLUMNS; column++) {
        exact = wider(exact, column, source.get(row, column));
      }
    }
    pack(source, from, to, prefix, exact, 0);
  }

  private void packAgain(Bytes prefix, long wanted, int moreKeyBytes) {
    pack(copy(), 0, size, prefix, wanted, moreKeyBytes);
  }

  /**
   * Takes over some slots of another leaf.
   *
   * @param prefix that all keys share, those to come included
   * @param moreKeyBytes of keys to come
   */
  private void pack(Leaf source, int from, int to, Bytes prefix, long wanted, int moreKeyBytes) {
    prefixLength = prefix.length();
    int keyBytes = source.keyBytes(from, to, prefixLength);
    widths = wider(wanted, REST_START, prefixLength + keyBytes + moreKeyBytes);
    widths = wider(widths, REST_LENGTH, source.restLengthMax(from, to, prefixLength));
    offsets = 0;
    rowBytes = 0;
    for (int column = 0; column < COLUMNS; column++) {
      offsets |= (long) rowBytes << column * LANE_BITS;
      rowBytes += lane(widths, column);
    }
    data = new byte[prefixLength + keyBytes + (to - from) * rowBytes + MARGIN];
    prefix.copyTo(data, 0);
    keysEnd = prefixLength;
    size = 0;
    add(source, from, to);
  }

  /** Adds slots of another leaf behind all others; there must be room. */
  private void add(Leaf source, int from, int to) {
    int added = Math.max(0, source.prefixLength - prefixLength); // To the rest of each key.
    int left = Math.max(0, prefixLength - source.prefixLength);
    for (int slot = from; slot < to; slot++) {
      int sourceRow = source.row(slot);
      int start = (int) source.get(sourceRow, REST_START) + left;
      int length = (int) source.get(sourceRow, REST_LENGTH) - left;
      int row = row(size++);
      long behind = (long) LONGS.get(data, row + rowBytes);
      overwrite(row, REST_START, keysEnd);
      overwrite(row, REST_LENGTH, added + length);
      System.arraycopy(source.data, prefixLength, data, keysEnd, added);
      System.arraycopy(source.data, start, data, keysEnd + added, length);
      keysEnd += added + length;
      for (int column = MOD_REVISION; column < COLUMNS; column++) {
        overwrite(row, column, source.get(sourceRow, column));
      }
      LONGS.set(data, row + rowBytes, behind);
    }
  }

  /** What these keys take without their first {@code prefix} bytes. */
  private int keyBytes(int from, int to, int prefix) {
    int bytes = (to - from) * (prefixLength - prefix);
    for (int slot = from; slot < to; slot++) {
      bytes += (int) get(row(slot), REST_LENGTH);
    }
    return bytes;
  }

  private int restLengthMax(int from, int to, int prefix) {
    int longest = 0;
    for (int slot = from; slot < to; slot++) {
      longest = Math.max(longest, (int) get(row(slot), REST_LENGTH) + prefixLength - prefix);
    }
    return longest;
  }

  private static Bytes commonPrefix(Bytes one, Bytes other) {
    return one.slice(0, one.commonLength(other));
  }
}
