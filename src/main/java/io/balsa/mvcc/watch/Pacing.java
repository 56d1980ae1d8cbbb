package io.balsa.mvcc.watch;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tells a slow client from a busy event loop. Either leaves a watch without room for its next
 * revision. A watch with a slow client must drop out and read the history later. If all watches of
 * a busy loop did, each would load its own changes, and they would fall behind ever faster.
 *
 * <p>So before a watch drops out, dispatch pauses until its owners have answered a {@link
 * io.balsa.mvcc.command.WatchEvent.Probe}. That ends a <em>round</em>: whatever is unacknowledged
 * then waits for a client. The answer depends on no client, and a watch earns another pause only by
 * taking half of its window.
 *
 * <p>A pause delays all watches. So there is none while a backlog has lasted for two seconds, as it
 * does if the writes come from other members and cannot be slowed down.
 */
final class Pacing {
  private static final long PAUSE_NANOS_MAX = 1_000_000_000L;
  private static final long BACKLOG_NANOS_MAX = 2_000_000_000L;

  private final Set<Object> ready = new LinkedHashSet<>(); // They have answered the last probe.
  private final Set<Object> probed = new HashSet<>();
  private long nowNanos;
  private long pausedNanos;
  private long caughtUpNanos; // When dispatch last had no backlog.
  private int round;
  private long roundBytes;

  /** A watch that is up to date has been given changes. */
  void dispatched(Watch watch, long bytes) {
    watch.roundBytes = roundBytes(watch) + bytes;
    watch.round = round;
    roundBytes += bytes;
  }

  private long roundBytes(Watch watch) {
    return watch.round == round ? watch.roundBytes : 0;
  }

  /** Dispatch has no backlog. */
  void caughtUp() {
    caughtUpNanos = nowNanos;
  }

  /** Whether to pause for a watch that has no room: this round's changes must be the reason. */
  boolean shouldPause(Watch watch, long poolBytes) {
    return nowNanos - caughtUpNanos < BACKLOG_NANOS_MAX
        && (ready.contains(watch.owner) || probed.contains(watch.owner))
        && (watch.credit > 0
            ? roundBytes > poolBytes / 2
            : roundBytes(watch) > watch.unacknowledgedBytes / 2);
  }

  /** Pauses until those of the owners that take probes have answered one. */
  void pause(Set<Object> owners, Consumer<Object> probe) {
    pausedNanos = nowNanos;
    for (Object owner : ready) {
      if (owners.contains(owner)) {
        probed.add(owner);
        probe.accept(owner);
      }
    }
    ready.removeAll(probed);
  }

  boolean isPaused() {
    return !probed.isEmpty();
  }

  void answered(Object owner) {
    forget(owner);
    ready.add(owner);
  }

  void forget(Object owner) {
    ready.remove(owner);
    if (probed.remove(owner) && probed.isEmpty()) {
      endRound();
    }
  }

  /** Ends a pause that takes too long. A blocked owner causes no other until it has answered. */
  void setTime(long nanos) {
    nowNanos = nanos;
    if (isPaused() && nowNanos - pausedNanos >= PAUSE_NANOS_MAX) {
      probed.clear();
      endRound();
    }
  }

  private void endRound() {
    round++;
    roundBytes = 0;
  }
}
