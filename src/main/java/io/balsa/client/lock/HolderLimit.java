package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes in a lock key's name how many holders may share the lock, so that exclusive locks, read
 * locks and semaphores can use one kind of queue.
 *
 * <p>Each holder and waiter has a key, and the keys queue in order of creation. A key without a
 * suffix allows one holder, the suffix {@code -of-3} allows three, and {@code -read} allows any
 * number. The n-th key holds the lock if it and all keys before it allow at least n holders.
 *
 * <p>Keys join only at the end of the queue, so a holder is never displaced and no waiter is
 * overtaken. A writer that downgrades to a reader therefore keeps its key, and adds a
 * <em>mark</em>: a key of the same name plus {@code -read}. Clients before 0.5.0 treat the mark as
 * a waiter, and keep waiting for the writer's key.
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

  /** Returns the name of the key that marks the given writer as downgraded to a reader. */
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
