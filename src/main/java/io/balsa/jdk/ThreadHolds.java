package io.balsa.jdk;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks that threads hold through one client. Only a hold's own thread uses its entry while it
 * lives.
 */
final class ThreadHolds {
  private record Owner(Thread thread, Name lock) {}

  /**
   * A lock, or its read lock.
   *
   * @param stored the name in the lock's keys, so that a thread can reenter under either spelling
   */
  record Name(String stored, boolean isRead) {
    Name other() {
      return new Name(stored, !isRead);
    }
  }

  /**
   * A hold, and the unlocks that its thread owes.
   *
   * @param count how often the thread has locked without unlocking
   * @param excused how many of those unlocks the thread may omit, because it was told of the loss
   * @param scoped the count at which the innermost {@code run} or {@code call} began, or 0. The
   *     work cannot excuse those unlocks
   */
  record Counted(Hold hold, int count, int excused, int scoped) {
    Counted {
      excused = Math.max(0, Math.min(excused, count - scoped));
    }

    Counted(Hold hold, int count) {
      this(hold, count, 0, 0);
    }

    Counted plus(int locks) {
      return new Counted(hold, Math.addExact(count, locks), excused, scoped);
    }

    Counted withExcuse() {
      return new Counted(hold, count, excused + 1, scoped);
    }

    Counted enteringScope() {
      return new Counted(hold, count, excused, count);
    }

    /** The work has ended, so it will not make its excused unlocks any more. */
    Counted leavingScope(int outerScoped) {
      return new Counted(hold, count - excused, 0, outerScoped);
    }
  }

  private final Map<Owner, Counted> holds = new ConcurrentHashMap<>();

  /** The current thread's hold; null for none. */
  Counted get(Name lock) {
    return holds.get(new Owner(Thread.currentThread(), lock));
  }

  /** An action that removes the current thread's holds, for when the thread has ended. */
  Runnable forgetting(Name lock) {
    Thread thread = Thread.currentThread();
    return () -> {
      holds.remove(new Owner(thread, lock));
      holds.remove(new Owner(thread, lock.other()));
    };
  }

  /** A count of 0 removes the current thread's hold. */
  void set(Name lock, Counted counted) {
    Owner owner = new Owner(Thread.currentThread(), lock);
    if (counted.count() == 0) {
      holds.remove(owner);
    } else {
      holds.put(owner, counted);
    }
  }

  /**
   * Forgets the current thread's lost hold if it owes no unlock, for either the read or the write
   * lock.
   */
  void forgetIfExcused(Name lock) {
    Counted own = get(lock);
    Counted other = get(lock.other());
    if ((own != null || other != null) && owesNoUnlock(own) && owesNoUnlock(other)) {
      forgetting(lock).run();
    }
  }

  private static boolean owesNoUnlock(Counted counted) {
    return counted == null || counted.excused() == counted.count();
  }
}
