package io.balsa.sim;

import java.util.ArrayList;
import java.util.List;

/** When faults have affected a client or the cluster. At other times a judge may demand more. */
final class Troubles {
  // An election, the expiry of a lease, and a request that times out.
  private static final long RECOVERY_NANOS = 10 * Timeline.SECONDS;

  private record Span(long fromNanos, long toNanos) {}

  private final Timeline timeline;
  private final Troubles shared; // Null for those of the cluster.
  private final List<Span> spans = new ArrayList<>();

  /** Those of the cluster. */
  Troubles(Timeline timeline) {
    this(timeline, null);
  }

  private Troubles(Timeline timeline, Troubles shared) {
    this.timeline = timeline;
    this.shared = shared;
  }

  /** Those of one client, which include these. */
  Troubles ofClient() {
    return new Troubles(timeline, this);
  }

  /** A fault begins now, and lasts so long. Returns that length. */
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

  /** False for a span that has not ended yet. */
  boolean areNoneBetween(long fromNanos, long toNanos) {
    return toNanos <= timeline.now()
        && spans.stream().allMatch(span -> span.toNanos() < fromNanos || span.fromNanos() > toNanos)
        && (shared == null || shared.areNoneBetween(fromNanos, toNanos));
  }
}
