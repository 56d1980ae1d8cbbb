package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one rule of locks, read locks and semaphores. Each key of a queue allows a number of holders,
 * which its name ends with. A key holds if neither it nor a key before it allows too few.
 *
 * <p>Keys join a queue only at its end, so a holder stays one, and nobody overtakes.
 */
public final class HolderLimit {
  /** Of a lock. Its keys have no suffix, like those of etcd's clients. */
  public static final int EXCLUSIVE = 1;

  /** Of a read lock. */
  public static final int READERS = Integer.MAX_VALUE;

  /** The most that a semaphore allows: each request reads the keys of all holders. */
  public static final int PERMITS_MAX = 10_000;

  private static final String READ = "-read";
  private static final String OF = "-of-";
  private static final Pattern PERMITS = Pattern.compile(OF + "([1-9][0-9]{0,8})$");

  private HolderLimit() {}

  static String suffix(int limit) {
    return limit == EXCLUSIVE ? "" : limit == READERS ? READ : OF + limit;
  }

  private static int of(KeyValue key) {
    String name = key.keyText();
    Matcher permits = PERMITS.matcher(name);
    if (permits.find()) {
      return Integer.parseInt(permits.group(1));
    }
    return name.endsWith(READ) ? READERS : EXCLUSIVE;
  }

  /** How many keys at the head of a queue hold; the oldest is first. */
  public static int holders(List<KeyValue> queue) {
    int limit = READERS;
    for (int ahead = 0; ahead < queue.size(); ahead++) {
      limit = Math.min(limit, of(queue.get(ahead)));
      if (ahead >= limit) {
        return ahead;
      }
    }
    return queue.size();
  }

  /** Whether a key with this limit would hold behind these. */
  static boolean hasRoom(List<KeyValue> ahead, int limit) {
    return ahead.size() < limit && ahead.stream().allMatch(key -> ahead.size() < of(key));
  }
}
