package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one rule of locks, read locks and semaphores. Each key of a queue allows a number of holders,
 * which its name ends with. A key holds if neither it nor a key before it allows too few.
 *
 * <p>Keys join a queue only at its end, so a holder stays one, and nobody overtakes. A writer that
 * downgrades therefore keeps its key, and adds a reader's key of the same name as a mark. Clients
 * before 0.5.0 take the mark for a waiter, and go on waiting for the writer's key.
 */
public final class HolderLimit {
  /** Of a lock. Its keys have no suffix, like those of etcd's clients. */
  public static final int EXCLUSIVE = 1;

  /** Of a read lock. */
  public static final int READERS = Integer.MAX_VALUE;

  /** The most that a semaphore allows: a request may read the keys of all holders. */
  public static final int PERMITS_MAX = 10_000;

  private static final String READ = "-read";
  private static final String OF = "-of-";
  private static final Pattern PERMITS = Pattern.compile(OF + "([1-9][0-9]{0,8})$");

  private HolderLimit() {}

  static String suffix(int limit) {
    return limit == EXCLUSIVE ? "" : limit == READERS ? READ : OF + limit;
  }

  /** The limit of the key with this name. */
  static int of(String name) {
    Matcher permits = PERMITS.matcher(name);
    if (permits.find()) {
      return Integer.parseInt(permits.group(1));
    }
    return name.endsWith(READ) ? READERS : EXCLUSIVE;
  }

  /** The key that says that this writer only reads now. */
  static String markOf(String writer) {
    return writer + READ;
  }

  /** The writer's key of which this one would be the mark; null if it is no reader's. */
  static String markedBy(String name) {
    return name.endsWith(READ) ? name.substring(0, name.length() - READ.length()) : null;
  }

  /** How many keys at the head of a queue hold; the oldest is first. */
  public static int holders(List<KeyValue> queue) {
    return new Holders(queue).count();
  }
}
