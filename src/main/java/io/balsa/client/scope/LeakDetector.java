package io.balsa.client.scope;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a held lock that nobody can release any more, because its thread has ended or its handle
 * is unreachable. The lock stays held: its code may still be at work, or may lead for as long as
 * the process runs. This class is thread-safe.
 */
final class LeakDetector {
  private static final Logger LOG = LoggerFactory.getLogger(LeakDetector.class);

  private final ClientContext clientContext;
  private final Set<Acquisition> watched = ConcurrentHashMap.newKeySet();
  private Scheduler.Pending checks; // Null while none run. Guarded by this.

  LeakDetector(ClientContext clientContext) {
    this.clientContext = clientContext;
  }

  synchronized void add(Acquisition acquisition) {
    watched.add(acquisition);
    if (checks == null) {
      checks = clientContext.scheduler().inspectRegularly(this::check);
    }
  }

  /** The checks of an open client go on for a moment, because its next lock often follows. */
  void remove(Acquisition acquisition) {
    watched.remove(acquisition);
    if (clientContext.isClosed()) {
      stopIfIdle();
    }
  }

  synchronized void stopIfIdle() {
    if (checks != null && watched.isEmpty()) {
      checks.cancel();
      checks = null;
    }
  }

  private void check() {
    for (Acquisition acquisition : watched) {
      Holder.Leak leak = acquisition.holder().findLeak(acquisition);
      if (leak != null) {
        acquisition.onScheduler(() -> warn(acquisition, leak)); // A logger may block.
      }
    }
    stopIfIdle();
  }

  private static void warn(Acquisition acquisition, Holder.Leak leak) {
    if (acquisition.state().reliesOnLease()) {
      LOG.warn(
          "{}, and it stays held until the client is closed name={}",
          leak.finding(),
          leak.handle().name(),
          leak.handle().site());
    }
  }
}
