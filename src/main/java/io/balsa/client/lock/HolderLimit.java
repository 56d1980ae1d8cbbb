package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
 * is never displaced and no waiter is overtaken.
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
  private static final Pattern PERMITS = Pattern.compile(OF + "([1-9][0-9]{0,8})$");

  private HolderLimit() {}

  static String suffix(int limit) {
    return limit == EXCLUSIVE ? "" : limit == READERS ? READ : OF + limit;
  }

  /** Returns the limit that a key's name encodes. */
  static int of(String name) {
    Matcher permits = PERMITS.matcher(name);
    if (permits.find()) {
      return Integer.parseInt(permits.group(1));
    }
    return name.endsWith(READ) ? READERS : EXCLUSIVE;
  }

  /**
   * Returns the name of the key that marks the given writer as downgraded to a reader.
   *
   * <p>The writer cannot swap its key for a reader's key, because that key would join the end of
   * the queue. It therefore keeps its key, and adds a <em>mark</em>: a key of the same name plus
   * {@code -read}. Clients before 0.5.0 treat the mark as a waiter, and keep waiting for the
   * writer's key.
   */
  static String markOf(String writer) {
    return writer + READ;
  }

  /**
   * Returns the writer's key that the given key would mark as downgraded, or null if the given key
   * lacks the read suffix.
   */
  static String markedBy(String name) {
    return name.endsWith(READ) ? name.substring(0, name.length() - READ.length()) : null;
  }

  /** Returns how many keys hold the lock, given the queue with the oldest key first. */
  public static int holders(List<KeyValue> queue) {
    return new Holders(queue).count();
  }
}
