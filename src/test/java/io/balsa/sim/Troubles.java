package io.balsa.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * Records the intervals in which faults affected a client or the cluster. Checks can be stricter
 * outside these intervals.
 */
final class Troubles {
  // Allows for an election, the expiry of a lease, and a request that times out.
  private static final long RECOVERY_NANOS = 10 * Timeline.SECONDS;

  private record Span(long fromNanos, long toNanos) {}

  private final Timeline timeline;
  private final Troubles shared; // The cluster's record; null in that record itself.
  private final List<Span> spans = new ArrayList<>();

  /** Creates the record of cluster-wide faults. */
  Troubles(Timeline timeline) {
    this(timeline, null);
  }

  private Troubles(Timeline timeline, Troubles shared) {
    this.timeline = timeline;
    this.shared = shared;
  }

  /** Creates a record for one client, which also includes the cluster-wide faults. */
  Troubles ofClient() {
    return new Troubles(timeline, this);
  }

  /** Records a fault that begins now, and returns its duration. */
  long add(long nanos) {
    spans.add(new Span(timeline.now(), timeline.now() + nanos + RECOVERY_NANOS));
    return nanos;
  }

  /** Runs a part of the simulation that is one long fault. */
  void during(Runnable part) {
    int index = spans.size();
    long fromNanos = timeline.now();
    spans.add(new Span(fromNanos, Long.MAX_VALUE));
    part.run();
    spans.set(index, new Span(fromNanos, timeline.now() + RECOVERY_NANOS));
  }

  /** Returns whether the interval was free of faults; false if it has not ended yet. */
  boolean areNoneBetween(long fromNanos, long toNanos) {
    return toNanos <= timeline.now()
        && spans.stream().allMatch(span -> span.toNanos() < fromNanos || span.fromNanos() > toNanos)
        && (shared == null || shared.areNoneBetween(fromNanos, toNanos));
  }
}
