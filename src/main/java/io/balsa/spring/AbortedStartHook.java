package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.threads.OwnThreads;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a member stop gracefully if the JVM exits while the start of its application context waits
 * for a subscription. The exit fails that start, and the starting thread then destroys the beans.
 * Spring's own shutdown hook would take that thread for stuck, and let the JVM halt before the
 * member has handed over its leadership or taken its shutdown backup.
 */
final class AbortedStartHook {
  // The other beans may use the store for so long while they are destroyed.
  private static final long DESTROY_SECONDS = 5;

  private final Set<BalsaStore> ownedStores;
  private final CountDownLatch startEnded = new CountDownLatch(1);
  private final Thread hook = OwnThreads.create("aborted-start-hook", this::awaitStop);

  /** Registers the hook, with a live view of the stores that the context will close. */
  AbortedStartHook(Set<BalsaStore> ownedStores) {
    this.ownedStores = ownedStores;
    unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
  }

  private void awaitStop() {
    try {
      if (ownedStores.stream().anyMatch(BalsaStore::isSubscribing)
          && !startEnded.await(DESTROY_SECONDS, TimeUnit.SECONDS)) {
        ownedStores.forEach(BalsaStore::close);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Removes the hook, because the context has started or its beans are destroyed. */
  void remove() {
    startEnded.countDown();
    unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  private static void unlessExiting(Runnable changeOfHooks) {
    try {
      changeOfHooks.run();
    } catch (IllegalStateException isExiting) {
      // The hooks run already.
    }
  }
}
