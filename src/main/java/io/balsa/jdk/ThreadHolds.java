package io.balsa.jdk;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks that threads hold through one client. Only a hold's own thread uses its entry while it
 * lives.
 */
final class ThreadHolds {
  private record Owner(Thread thread, Name lock) {}

  /** A lock, or its read lock. */
  record Name(String text, boolean isRead) {
    Name other() {
      return new Name(text, !isRead);
    }
  }

  /** A hold, and how often its thread has locked without unlocking. */
  record Counted(Hold hold, int count) {}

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
  void set(Name lock, Hold hold, int count) {
    Owner owner = new Owner(Thread.currentThread(), lock);
    if (count == 0) {
      holds.remove(owner);
    } else {
      holds.put(owner, new Counted(hold, count));
    }
  }
}
