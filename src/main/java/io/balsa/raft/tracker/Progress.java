package io.balsa.raft.tracker;

/**
 * A leader's view of one member's log replication: its match index, its next index and its flow
 * control. Each change of {@link ProgressState} clears the in-flight appends.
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

  /** Creates a progress in the probe state. */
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

  /** Returns an independent copy, including the appends in flight. */
  public Progress copy() {
    return new Progress(this, inflights.copy());
  }

  /** Returns a copy with the given learner flag, which shares the in-flight appends. */
  public Progress withLearner(boolean isLearner) {
    Progress result = new Progress(this, inflights);
    result.learner = isLearner;
    return result;
  }

  /** Returns the highest index up to which the member's log is known to match the leader's. */
  public long match() {
    return match;
  }

  /** Returns the next index to send. */
  public long next() {
    return next;
  }

  /** Returns the replication state. */
  public ProgressState state() {
    return state;
  }

  /** Returns whether the member has responded since the leader's last quorum check. */
  public boolean recentActive() {
    return recentActive;
  }

  /** Returns whether the member is a learner. */
  public boolean learner() {
    return learner;
  }

  /** Returns the index of the snapshot in flight, or 0. */
  public long pendingSnapshot() {
    return pendingSnapshot;
  }

  /** Returns the unacknowledged appends. */
  public Inflights inflights() {
    return inflights;
  }

  /**
   * Returns whether appends to the member are paused, by flow control or by a snapshot in flight.
   */
  public boolean paused() {
    return state == ProgressState.SNAPSHOT || appendsPaused;
  }

  /** Sets {@link #recentActive()}. */
  public void setRecentActive(boolean active) {
    recentActive = active;
  }

  /** Pauses appends until an append response or a heartbeat response arrives. */
  public void pauseAppends() {
    appendsPaused = true;
  }

  /** Allows one more append, even if none has been acknowledged. */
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

  /** Clears the pending snapshot, after its delivery has failed. */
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

  /** Returns whether sending this commit index could raise the member's own. */
  public boolean canBumpCommit(long commit) {
    return commit > sentCommit && sentCommit < next - 1;
  }

  /**
   * Records that the member's log matches up to {@code index}; returns whether the match index
   * advanced.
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
   * Records that the member rejected an append whose previous index was {@code rejected}.
   *
   * @param hint the last index that may match
   * @return whether to resend; false if the rejection is stale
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

  /** Returns the state, the indexes and any non-default flags, for logs. */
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
