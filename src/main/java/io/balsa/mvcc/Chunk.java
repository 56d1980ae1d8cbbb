package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Some revisions in a row with their changes, packed into pages. With each change stands the
 * version that it replaced: so the past can be read without a link from one version to the next,
 * and what is compacted goes with its chunk.
 *
 * <p>A key that begins like an earlier one is stored as a reference to that anchor and its own
 * rest. So the deletion of a range takes little more memory than its keys take in the {@link
 * KeyTree}.
 *
 * <p>The chunks also form a linked list: whoever holds a chunk can read on from there though the
 * history has given it up meanwhile.
 */
final class Chunk {
  /**
   * One change.
   *
   * @param made the version that it made
   * @param replaced the version of the key before, null for none
   * @param next the position of the change behind it
   */
  record Write(Version made, Version replaced, long next) {}

  private static final int REVISIONS = 1024;
  private static final int PAGE_BYTES = 32 * 1024;
  private static final int OBJECTS_BYTES = 256; // With the heads of the arrays.
  private static final int NUMBERS_BYTES_MAX = 160; // Of a change without its key.
  private static final int SHARED_BYTES_MIN = 8; // Fewer do not pay for the reference.

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  final long first;
  Chunk next;
  // What a compaction from below these revisions to the last of them frees.
  final Tally freed = new Tally();
  // What the last revision has overwritten, and its deletions: it alone may be too long to be read
  // in one step.
  Tally lastOverwritten = new Tally();
  Tally lastDeletions = new Tally();

  // By revision: where its first change is in the first page, and how many there are. Of the last
  // revision there may be more, for it alone goes on behind that page.
  private final char[] starts = new char[REVISIONS];
  private final char[] sizes = new char[REVISIONS];
  private long lastRevision;
  private int lastSize;
  // All but the one that is written are exactly as long as what they hold.
  private byte[][] pages = {new byte[0]};
  private int end; // Of what is in the last page.
  private long cutBytes; // Of the pages before the last.
  private boolean deleting;

  // While it is written: the last key that stands here whole, and where its bytes are.
  private Bytes anchor = Bytes.EMPTY;
  private int anchorPage;
  private int anchorAt;
  private Bytes lastKey = Bytes.EMPTY;
  private long missedBytes; // That a newer anchor would have saved since this one.

  Chunk(long first) {
    this.first = first;
    lastRevision = first;
  }

  /** Whether a revision from {@link #first} on is in this chunk and not in one behind it. */
  boolean covers(long revision) {
    return next == null || revision < next.first;
  }

  /** The revision that follows one of this chunk. Raising the revision leaves a gap before it. */
  long after(long revision) {
    return isLast(revision) && next != null ? next.first : revision + 1;
  }

  /** Whether another revision can begin here, with a change of {@code key}. */
  boolean hasRoomFor(long revision, Bytes key) {
    return revision - first < REVISIONS && (end == 0 || isEnough(key)) && pages.length == 1;
  }

  /** Begins a revision, which has no changes yet. */
  void begin(long revision) {
    sizes[slot(lastRevision)] = (char) lastSize;
    starts[slot(revision)] = (char) end;
    lastRevision = revision;
    lastSize = 0;
    lastOverwritten = new Tally();
    lastDeletions = new Tally();
  }

  boolean isLast(long revision) {
    return revision == lastRevision;
  }

  /** The heap that it takes. */
  long heapBytes() {
    return OBJECTS_BYTES
        + 2L * Character.BYTES * REVISIONS
        + cutBytes
        + pages[pages.length - 1].length;
  }

  /** Whether any of the changes here is a deletion. */
  boolean isDeleting() {
    return deleting;
  }

  /** How many changes the revision made. */
  int size(long revision) {
    return revision == lastRevision ? lastSize : sizes[slot(revision)];
  }

  /**
   * Makes room for another change of the last revision.
   *
   * @return its position: 0 for the first, and then in no regular steps
   */
  long makeRoom(long revision, Bytes key) {
    if (!isEnough(key)) {
      cutPage();
      if (end > 0) {
        cutBytes += end;
        pages = Arrays.copyOf(pages, pages.length + 1);
      }
      pages[pages.length - 1] = new byte[Math.max(PAGE_BYTES, NUMBERS_BYTES_MAX + key.length())];
      end = 0;
    }
    return position(revision, pages.length - 1, end);
  }

  /** Goes on in another chunk, with a revision that has no room here. */
  void goOnIn(Chunk other) {
    cutPage();
    next = other;
    anchor = Bytes.EMPTY;
    lastKey = Bytes.EMPTY;
  }

  private void cutPage() {
    pages[pages.length - 1] = Arrays.copyOf(pages[pages.length - 1], end);
  }

  /** Adds the change for which room was made. */
  void add(Version made, Version replaced) {
    Cursor cursor = new Cursor(pages[pages.length - 1], end);
    putKey(cursor, made.key);
    if (replaced == null) {
      cursor.put(0);
    } else {
      cursor.put(made.modRevision - replaced.modRevision + 1);
      cursor.put(replaced.change);
      cursor.putVersion(replaced);
    }
    cursor.putVersion(made);
    end = cursor.at;
    lastSize++;
    deleting |= made.isDeletion();
  }

  private void putKey(Cursor cursor, Bytes key) {
    int shared = key.commonLength(anchor);
    missedBytes += Math.max(0, key.commonLength(lastKey) - shared);
    lastKey = key;
    if (shared < SHARED_BYTES_MIN || missedBytes > shared) {
      cursor.put((long) key.length() << 1);
      anchor = key;
      anchorPage = pages.length - 1;
      anchorAt = cursor.at;
      missedBytes = 0;
      cursor.putBytes(key);
    } else {
      cursor.put((long) (key.length() - shared) << 1 | 1);
      cursor.put(shared);
      cursor.put(anchorPage);
      cursor.put(anchorAt);
      cursor.putBytes(key.slice(shared, key.length() - shared));
    }
  }

  /** The change at a position, which is 0 or what the one before names as the next. */
  Write read(long revision, long position) {
    long address = starts[slot(revision)] + position;
    int page = (int) (address >>> Integer.SIZE);
    int at = (int) address;
    if (page < pages.length - 1 && at == pages[page].length) {
      page++;
      at = 0;
    }
    Cursor cursor = new Cursor(pages[page], at);
    Bytes key = cursor.key(pages);
    Version replaced = cursor.replaced(key, revision);
    Version made = cursor.version(key, revision, position(revision, page, at));
    return new Write(made, replaced, position(revision, page, cursor.at));
  }

  /** The version before one that was made here, null for none. */
  Version replaced(Version made) {
    Cursor cursor = cursor(made);
    cursor.passKey();
    return cursor.replaced(made.key, made.modRevision);
  }

  /** Says where the value of a version lies now that was made here. */
  void setPlace(Version made, long place) {
    Cursor cursor = cursor(made);
    cursor.passKey();
    cursor.replaced(made.key, made.modRevision);
    cursor.setPlace(place);
  }

  /** Says where the value of the version before one lies now that was made here. */
  void setReplacedPlace(Version made, long place) {
    Cursor cursor = cursor(made);
    cursor.passKey();
    cursor.get();
    cursor.get();
    cursor.setPlace(place);
  }

  private Cursor cursor(Version made) {
    long address = starts[slot(made.modRevision)] + made.change;
    return new Cursor(pages[(int) (address >>> Integer.SIZE)], (int) address);
  }

  private boolean isEnough(Bytes key) {
    return pages[pages.length - 1].length - end >= NUMBERS_BYTES_MAX + key.length();
  }

  private int slot(long revision) {
    return (int) (revision - first);
  }

  private long position(long revision, int page, int at) {
    return ((long) page << Integer.SIZE | at) - starts[slot(revision)];
  }

  /** Reads and writes one change. */
  private static final class Cursor {
    // Beside the length of the value: numbers that most versions need not have.
    private static final int FIRST = 1; // Of the life of its key.
    private static final int LEASED = 2;

    private final byte[] page;
    private int at;

    Cursor(byte[] page, int at) {
      this.page = page;
      this.at = at;
    }

    void put(long value) {
      long rest = value;
      while ((rest & ~0x7fL) != 0) {
        page[at++] = (byte) (rest | 0x80);
        rest >>>= 7;
      }
      page[at++] = (byte) rest;
    }

    long get() {
      long value = 0;
      int shift = 0;
      int next;
      do {
        next = page[at++];
        value |= (next & 0x7fL) << shift;
        shift += 7;
      } while (next < 0);
      return value;
    }

    void putBytes(Bytes bytes) {
      bytes.copyTo(page, at);
      at += bytes.length();
    }

    Bytes key(byte[][] pages) {
      long head = get();
      int rest = (int) (head >>> 1);
      int shared = (head & 1) == 0 ? 0 : (int) get();
      byte[] key = new byte[shared + rest];
      if (shared > 0) {
        System.arraycopy(pages[(int) get()], (int) get(), key, 0, shared);
      }
      System.arraycopy(page, at, key, shared, rest);
      at += rest;
      return Bytes.wrap(key);
    }

    void passKey() {
      long head = get();
      if ((head & 1) != 0) {
        get();
        get();
        get();
      }
      at += (int) (head >>> 1);
    }

    /** All but the key, the revision and the position. */
    void putVersion(Version version) {
      boolean first = version.version == 1 && version.createRevision == version.modRevision;
      boolean leased = version.lease != 0;
      put(version.length + 1L << 2 | (first ? FIRST : 0) | (leased ? LEASED : 0));
      if (!version.isDeletion()) {
        LONGS.set(page, at, version.place); // Of fixed width, for values are moved.
        at += Long.BYTES;
        if (!first) {
          put(version.modRevision - version.createRevision);
          put(version.version);
        }
        if (leased) {
          put(version.lease);
        }
      }
    }

    Version version(Bytes key, long modRevision, long change) {
      long head = get();
      int length = (int) (head >>> 2) - 1;
      if (length < 0) {
        return new Version(key, modRevision, change);
      }
      long place = (long) LONGS.get(page, at);
      at += Long.BYTES;
      boolean first = (head & FIRST) != 0;
      long createRevision = first ? modRevision : modRevision - get();
      long version = first ? 1 : get();
      long lease = (head & LEASED) != 0 ? get() : 0;
      return new Version(key, place, length, createRevision, modRevision, version, lease, change);
    }

    Version replaced(Bytes key, long revision) {
      long age = get();
      return age == 0 ? null : version(key, revision - age + 1, get());
    }

    /** Of the put that is next. */
    void setPlace(long place) {
      get();
      LONGS.set(page, at, place);
    }
  }
}
