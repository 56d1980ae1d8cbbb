package io.balsa.jdk;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The exclusive locks of one client and its sessions that open transactions keep. A thread looks
 * here before it queues for a lock, because it would otherwise wait for its own transaction. This
 * class is thread-safe.
 */
final class KeptLocks {
  private final Map<String, TransactionalLock> byStoredName = new ConcurrentHashMap<>();

  void add(String storedName, TransactionalLock lock) {
    byStoredName.put(storedName, lock);
  }

  void remove(String storedName, TransactionalLock lock) {
    byStoredName.remove(storedName, lock);
  }

  /**
   * Returns a new hold of the lock, if the application has released the lock and a transaction of
   * the current thread still keeps it.
   *
   * @param isRead whether the hold is for a reader, and so is downgraded after the transaction
   * @throws LockLostException if the lock has been lost meanwhile
   */
  Optional<Hold> takeAgain(String storedName, boolean isRead) {
    return Optional.ofNullable(byStoredName.get(storedName))
        .flatMap(lock -> lock.takeAgain(isRead));
  }
}
