package io.balsa.mvcc.command;

import io.balsa.data.Refusal;
import java.util.List;

/** What an open watch delivers, in order. */
public sealed interface WatchEvent {
  /** The watch it belongs to. */
  long watch();

  /** Whether it ends the watch. */
  default boolean isLast() {
    return this instanceof Compacted || this instanceof Slow || this instanceof Ended;
  }

  /** Whether it ends the watch for a reason that another member may not have. */
  default boolean isRetriable() {
    return this instanceof Ended ended
        && (ended.refusal() == null || ended.refusal() == Refusal.TOO_MANY_REQUESTS);
  }

  /** An event that costs credit. */
  sealed interface Changes extends WatchEvent {
    long revision();

    List<Change> changes();

    /** What it costs of the watch's credit. */
    long bytes();
  }

  /**
   * All changes of one revision.
   *
   * @param bytes what it costs of the watch's credit
   */
  record Changed(long watch, long revision, List<Change> changes, long bytes) implements Changes {
    public Changed {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Some changes of a large revision, for a watch that was opened for parts. No other changes and
   * no complete progress come before the last part. If the watch ends before that, the parts are
   * void.
   *
   * @param bytes what it costs of the watch's credit
   * @param offset how many of the revision's changes came before
   * @param total how many there are
   * @param messageBytes their length, by the measure that the watch was opened with
   */
  record Part(
      long watch,
      long revision,
      List<Change> changes,
      long bytes,
      int offset,
      int total,
      long messageBytes)
      implements Changes {
    public Part {
      changes = List.copyOf(changes);
    }

    /** Whether the revision is complete with this part. */
    public boolean completes() {
      return end() == total;
    }

    /** How many of the revision's changes have come with this part. */
    public int end() {
      return offset + changes.size();
    }

    /** The same without the changes before an offset within it, at the same cost. */
    public Part from(int first) {
      List<Change> rest = changes.subList(first - offset, changes.size());
      return new Part(watch, revision, rest, bytes, first, total, messageBytes);
    }
  }

  /**
   * Every matching change up to {@code revision} has been delivered if {@code complete}; otherwise
   * it only tells the store's revision.
   */
  record Progress(long watch, long revision, boolean complete) implements WatchEvent {}

  /**
   * Asks an owner of watches to answer when it has passed on all earlier events, as far as its
   * clients take them. The answer is a credit for {@link #WATCH}. An owner gets no probe before its
   * first such credit.
   */
  record Probe() implements WatchEvent {
    /** The number of no watch. */
    public static final long WATCH = Long.MIN_VALUE;

    @Override
    public long watch() {
      return WATCH;
    }
  }

  /** The start revision is compacted; ends the watch. */
  record Compacted(long watch, long compactRevision) implements WatchEvent {}

  /** The client did not keep up, or the store was replaced within a revision; ends the watch. */
  record Slow(long watch, long resumeFrom) implements WatchEvent {}

  /**
   * Ends a watch that the member refuses or can no longer serve. If the event {@linkplain
   * #isRetriable is retriable}, the client resumes at another member.
   *
   * @param refusal the error's code, or null if the member is unavailable, as during a stop
   */
  record Ended(long watch, String reason, Refusal refusal) implements WatchEvent {
    /** Creates the event for a member that is unavailable. */
    public Ended(long watch, String reason) {
      this(watch, reason, null);
    }
  }
}
