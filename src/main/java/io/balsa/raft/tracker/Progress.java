package io.balsa.raft.tracker;

/**
 * A leader's view of one member: how much of the log it has, and what may be sent to it next. Each
 * change of {@link ProgressState} forgets the appends in flight.
 *
 * <p>Applications read it, from {@link io.balsa.raft.Status#progress()} or an observer. The methods
 * that change it are for the core. Not thread-safe.
 */
public final class Progress {
  private final Inflights inflights;
  // Invariant: match < next. Up to match the logs agree; from next on entries are to be sent.
  private long match;
  private long next;
  private long sentCommit;
  private ProgressState state = ProgressState.PROBE;
  private long pendingSnapshot;
  private boolean recentActive;
  private boolean appendsPaused;
  private boolean learner;

  /** Starts in probe state. */
  public Progress(
      long match, long next, boolean learner, boolean recentActive, Inflights inflights) {
    this.match = match;
    this.next = next;
    this.learner = learner;
    this.recentActive = recentActive;
    this.inflights = inflights;
  }

  private Progress(Progress other, Inflights inflights) {
    this(other.match, other.next, other.learner, other.recentActive, inflights);
    this.sentCommit = other.sentCommit;
    this.state = other.state;
    this.pendingSnapshot = other.pendingSnapshot;
    this.appendsPaused = other.appendsPaused;
  }

  /** An independent copy, including the appends in flight. */
  public Progress copy() {
    return new Progress(this, inflights.copy());
  }

  /** A replacement for this object as a learner or voter. It shares the appends in flight. */
  public Progress withLearner(boolean isLearner) {
    Progress result = new Progress(this, inflights);
    result.learner = isLearner;
    return result;
  }

  /** The highest index up to which the member's log is known to agree. */
  public long match() {
    return match;
  }

  /** The next index to send. */
  public long next() {
    return next;
  }

  /** How the leader currently replicates to the member. */
  public ProgressState state() {
    return state;
  }

  /** Whether the member has responded since the leader's last quorum check. */
  public boolean recentActive() {
    return recentActive;
  }

  /** Whether the member is a learner. */
  public boolean learner() {
    return learner;
  }

  /** The index of the snapshot in flight, or 0. */
  public long pendingSnapshot() {
    return pendingSnapshot;
  }

  /** The unacknowledged appends. */
  public Inflights inflights() {
    return inflights;
  }

  /** Whether nothing may be sent until an answer or a heartbeat response comes. */
  public boolean paused() {
    return state == ProgressState.SNAPSHOT || appendsPaused;
  }

  /** Sets {@link #recentActive()}. */
  public void setRecentActive(boolean active) {
    recentActive = active;
  }

  /** Stops appends until an answer or a heartbeat response comes. */
  public void pauseAppends() {
    appendsPaused = true;
  }

  /** Allows one more append, though none may have been answered. */
  public void resumeAppends() {
    appendsPaused = false;
  }

  /** Enters the probe state, starting after the match index or the snapshot just sent. */
  public void becomeProbe() {
    long sentSnapshot = state == ProgressState.SNAPSHOT ? pendingSnapshot : 0;
    resetState(ProgressState.PROBE);
    next = Math.max(match, sentSnapshot) + 1;
    sentCommit = Math.min(sentCommit, next - 1);
  }

  /** Enters the replicate state, starting after the match index. */
  public void becomeReplicate() {
    resetState(ProgressState.REPLICATE);
    next = match + 1;
  }

  /** Enters the snapshot state, for a snapshot that ends at {@code index}. */
  public void becomeSnapshot(long index) {
    resetState(ProgressState.SNAPSHOT);
    pendingSnapshot = index;
    next = index + 1;
    sentCommit = index;
  }

  /** The pending snapshot did not arrive. */
  public void forgetSnapshot() {
    pendingSnapshot = 0;
  }

  /**
   * Records an append of {@code count} entries with a total size of {@code bytes}.
   *
   * @throws IllegalStateException in the snapshot state
   */
  public void sentEntries(int count, long bytes) {
    switch (state) {
      case PROBE -> appendsPaused |= count > 0;
      case REPLICATE -> {
        if (count > 0) {
          next += count;
          inflights.add(next - 1, bytes);
        }
        // Full: not even empty appends, but for those that a heartbeat response allows.
        appendsPaused = inflights.isFull();
      }
      case SNAPSHOT -> throw new IllegalStateException("progress: append sent beside a snapshot");
    }
  }

  /** Records the commit index that was sent to the member. */
  public void sentCommit(long commit) {
    sentCommit = commit;
  }

  /** Whether sending this commit index could raise the member's own. */
  public boolean canBumpCommit(long commit) {
    return commit > sentCommit && sentCommit < next - 1;
  }

  /**
   * Records that the member's log matches up to {@code index}; returns whether the match index
   * rose.
   */
  public boolean acknowledge(long index) {
    if (index <= match) {
      return false;
    }
    match = index;
    next = Math.max(next, index + 1);
    appendsPaused = false;
    return true;
  }

  /**
   * The member rejected an append whose previous index was {@code rejected}; returns whether to
   * send again, false for a rejection that later events made stale.
   *
   * @param hint the last index that may agree
   */
  public boolean reject(long rejected, long hint) {
    if (state == ProgressState.REPLICATE) {
      // Appends in a row may be rejected after a later one was acknowledged.
      if (rejected <= match) {
        return false;
      }
      next = match + 1;
    } else {
      // Only the one append on its way can be meant.
      if (next - 1 != rejected) {
        return false;
      }
      next = Math.max(Math.min(rejected, hint + 1), match + 1);
      appendsPaused = false;
    }
    sentCommit = Math.min(sentCommit, next - 1);
    return true;
  }

  /** The state and indexes, and the flags that are unusual. */
  @Override
  public String toString() {
    return state
        + " match "
        + match
        + " next "
        + next
        + (pendingSnapshot == 0 ? "" : " snapshot " + pendingSnapshot)
        + (inflights.count() == 0 ? "" : " in flight " + inflights)
        + (appendsPaused ? " paused" : "")
        + (recentActive ? "" : " inactive")
        + (learner ? " learner" : "");
  }

  private void resetState(ProgressState newState) {
    state = newState;
    appendsPaused = false;
    pendingSnapshot = 0;
    inflights.reset();
  }
}
