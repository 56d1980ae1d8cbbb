package io.balsa.data;

/**
 * Encodes in a key's name how many holders may share a lock, so that exclusive locks, read locks
 * and semaphores can use one kind of queue.
 *
 * <p>Each request for a lock creates a key, and the keys queue in order of creation. The suffix of
 * a key's name says how many simultaneous holders the request allows:
 *
 * <ul>
 *   <li>no suffix: one, for an exclusive lock or a writer;
 *   <li>{@code -of-3}: three, for a semaphore with three permits;
 *   <li>{@code -read}: any number, for a reader.
 * </ul>
 *
 * <p>The lock is granted to keys from the front of the queue, until one more holder would exceed
 * its own limit or that of an earlier key. For example, in the queue "reader, reader, writer,
 * reader", the first two hold the lock and the others wait. Keys join only at the end, so a holder
 * is never displaced and no waiter is overtaken. In other words, a key holds the lock if its
 * position, counted from 1, exceeds neither its own limit nor that of any older key.
 */
public final class HolderLimit {
  /** The limit of an exclusive lock. Its keys have no suffix, like the keys of etcd's clients. */
  public static final int EXCLUSIVE = 1;

  /** The limit of a read lock. */
  public static final int READERS = Integer.MAX_VALUE;

  /** The maximum permits of a semaphore, bounded because a request may read all holders' keys. */
  public static final int PERMITS_MAX = 10_000;

  private static final String READ = "-read";
  private static final String OF = "-of-";
  private static final Bytes READ_BYTES = Bytes.utf8(READ);
  private static final Bytes OF_BYTES = Bytes.utf8(OF);
  private static final int DIGITS_MAX = 9;

  /** A limit depends only on so many bytes at the end of a name. */
  public static final int SUFFIX_BYTES_MAX = OF.length() + DIGITS_MAX;

  private HolderLimit() {}

  /** Returns the end of the name of a key with the given limit. */
  public static String suffix(int limit) {
    return limit == EXCLUSIVE ? "" : limit == READERS ? READ : OF + limit;
  }

  /** Returns the limit that a key's name encodes. */
  public static int of(String name) {
    return of(Bytes.utf8(name));
  }

  /**
   * Returns the limit that a key's name encodes. A number of permits has up to nine digits, and no
   * leading zero. This method allocates nothing, because a member calls it for all keys of a queue.
   */
  public static int of(Bytes name) {
    int start = name.length();
    int permits = 0;
    for (int weight = 1;
        name.length() - start < DIGITS_MAX && isDigit(name, start - 1);
        weight *= 10) {
      start--;
      permits += weight * (name.at(start) - '0');
    }
    if (permits > 0 && name.at(start) != '0' && followsOf(name, start)) {
      return permits;
    }
    return name.endsWith(READ_BYTES) ? READERS : EXCLUSIVE;
  }

  private static boolean isDigit(Bytes name, int index) {
    return index >= 0 && name.at(index) >= '0' && name.at(index) <= '9';
  }

  private static boolean followsOf(Bytes name, int index) {
    int start = index - OF_BYTES.length();
    for (int i = 0; i < OF_BYTES.length(); i++) {
      if (start < 0 || name.at(start + i) != OF_BYTES.at(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the name of the key that marks the given writer as downgraded to a reader.
   *
   * <p>The writer cannot swap its key for a reader's key, because that key would join the end of
   * the queue. It therefore keeps its key, and adds a <em>mark</em>: a key of the same name plus
   * {@code -read}. While the mark exists, the writer's key counts as a reader's.
   */
  public static String markOf(String writer) {
    return writer + READ;
  }

  /** Returns the name of the mark, like {@link #markOf(String)}. */
  public static Bytes markOf(Bytes writer) {
    return writer.append(READ_BYTES);
  }

  /**
   * Returns the writer's key that the given key would mark as downgraded, or null if the given key
   * lacks the read suffix.
   */
  public static String markedBy(String name) {
    return name.endsWith(READ) ? name.substring(0, name.length() - READ.length()) : null;
  }
}
