package io.balsa.client.recipe;

import io.balsa.client.core.ClientErrors;
import io.balsa.data.Names;
import io.balsa.data.OwnKeys;
import io.balsa.data.Text;
import io.balsa.names.NameEscaping;
import io.balsa.net.ForeignText;

/**
 * The keys of locks, semaphores, elections, partitions, jobs, counters, latches and services, under
 * a prefix of their own.
 */
public final class RecipeKeys {
  /** The prefix of all locks. */
  public static final String LOCKS = OwnKeys.PREFIX + "lock/";

  /** The prefix of all semaphores. */
  public static final String SEMAPHORES = OwnKeys.PREFIX + "semaphore/";

  /** The prefix of all elections. */
  public static final String ELECTIONS = OwnKeys.PREFIX + "election/";

  /** The prefix of all partitions. */
  public static final String PARTITIONS = OwnKeys.PREFIX + "partitions/";

  /** The prefix of all jobs. */
  public static final String JOBS = OwnKeys.PREFIX + "job/";

  private RecipeKeys() {}

  /**
   * Returns the name of a lock, semaphore, election, latch or counter as its keys spell it. A
   * {@linkplain Names#isName valid name} is unchanged, even if it has a percent sign, because older
   * clients use the same keys. Other text is escaped, so {@code a/b} and {@code a%2Fb} are one
   * lock. The empty name stays empty, and has no keys.
   */
  public static String storedName(String name) {
    return name.isEmpty() || Names.isName(name) ? name : NameEscaping.escape(name);
  }

  /**
   * Reverses {@link #storedName}: {@code orders%2F42} becomes {@code orders/42}. A name that ends
   * in a hash cannot be reversed, and is returned unchanged.
   */
  public static String writtenName(String stored) {
    String name = NameEscaping.unescape(stored);
    return storedName(name).equals(stored) ? name : stored;
  }

  /** The prefix of the keys of all holders and waiters of a lock. */
  public static String lock(String name) {
    return LOCKS + mapped("lock", name) + "/";
  }

  /** The same of a semaphore. */
  public static String semaphore(String name) {
    return SEMAPHORES + mapped("semaphore", name) + "/";
  }

  /** The prefix of the keys of all candidates. */
  public static String election(String name) {
    return ELECTIONS + mapped("election", name) + "/";
  }

  /** The prefix of the keys of the partitions with one name. */
  public static String partitions(String name) {
    return PARTITIONS + unshared("partitions", name) + "/";
  }

  /** The prefix of a job's record and of its lock's keys. */
  public static String job(String name) {
    return JOBS + checked("job", name) + "/";
  }

  /** The prefix of the lock that orders the updates of the typed value in a key. */
  public static String value(String key) {
    return OwnKeys.PREFIX + "value/" + mapped("value", key) + "/";
  }

  public static String counter(String name) {
    return OwnKeys.PREFIX + "counter/" + unshared("counter", name);
  }

  public static String latch(String name) {
    return OwnKeys.PREFIX + "latch/" + unshared("latch", name);
  }

  /** The prefix of the keys of all instances. */
  public static String service(String name) {
    return OwnKeys.PREFIX + "service/" + checked("service", name) + "/";
  }

  /** The key of an instance, in the prefix of its service. */
  static String instance(String prefix, String id) {
    return prefix + checked("instance", id);
  }

  private static String mapped(String what, String name) {
    if (name.isEmpty()) {
      throw ClientErrors.invalid(what + " name: found '', expected at least one character");
    }
    return storedName(name);
  }

  /**
   * Refuses the escaped form of another name, because both names would share one number or one set
   * of partitions. Two names for one lock only exclude more holders than necessary, so locks accept
   * both.
   */
  private static String unshared(String what, String name) {
    String other = writtenName(name);
    if (!other.equals(name)) {
      throw ClientErrors.invalid(
          Text.format(
              "%1$s name: found '%2$s', which is the escaped form of '%3$s' and would share its"
                  + " value: use '%3$s' to reach that value, or choose another name",
              what, ForeignText.of(name), ForeignText.of(other)));
    }
    return mapped(what, name);
  }

  private static String checked(String what, String name) {
    if (Names.isName(name)) {
      return name;
    }
    String found =
        name.length() <= Names.CHARACTERS_MAX ? "'" + name + "'" : name.length() + " characters";
    throw ClientErrors.invalid(what + " name: found " + found + ", expected " + Names.RULE);
  }
}
