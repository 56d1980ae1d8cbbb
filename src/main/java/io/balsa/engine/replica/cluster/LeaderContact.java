package io.balsa.engine.replica.cluster;

import io.balsa.data.Text;
import io.balsa.engine.replica.state.ReplicaState;

/**
 * Decides whether this member is cut off: whether the cluster may have gone on without it for
 * longer than an election takes.
 *
 * <p>To know a leader is not enough. A follower whose messages get lost, or whose disk stalls,
 * still hears heartbeats. So the member must apply entries, or have applied all that the leader
 * confirms in a read round. An idle member asks for such a round once in an election timeout.
 */
public final class LeaderContact {
  // One until the next probe, two until an election begins, and two for a split vote.
  private static final int ELECTION_TIMEOUTS_MAX = 5;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ReplicaState state;
  private final long electionNanos;
  private long tickNanos;
  private long applied; // At the last tick.
  private long silentNanos; // Since the member was last known to follow its cluster.
  private long probedNanos; // What silentNanos was at the last probe.

  public LeaderContact(ReplicaState state) {
    this.state = state;
    this.electionNanos = state.options().electionMillis * NANOS_PER_MILLI;
    this.tickNanos = state.nowNanos();
    this.applied = state.applied().index();
  }

  /**
   * Time has passed.
   *
   * @param isApplying whether committed entries are being applied; one may take seconds
   * @param isNeeded whether somebody relies on the verdict; otherwise a known leader is enough
   * @return whether to ask the leader for a read index
   */
  public boolean tick(boolean isApplying, boolean isNeeded) {
    // A process that was paused must first get the chance to hear its leader.
    silentNanos += Math.min(state.nowNanos() - tickNanos, electionNanos);
    tickNanos = state.nowNanos();
    long index = state.applied().index();
    if (isApplying || index != applied || (state.knowsLeader() && !isNeeded && !isCutOff())) {
      applied = index;
      heard();
    }
    boolean probes = state.knowsLeader() && silentNanos - probedNanos >= electionNanos;
    if (probes) {
      probedNanos = silentNanos;
    }
    if (probedNanos > 0) {
      state.nextTick().soon(); // Until a probe is answered.
    } else if (isNeeded || silentNanos > 0) {
      state.nextTick().by(tickNanos + electionNanos - silentNanos);
    }
    return probes;
  }

  /** The leader has answered a read round with this index. */
  public void confirmed(long index) {
    if (index <= state.applied().index()) {
      heard();
    }
  }

  private void heard() {
    silentNanos = 0;
    probedNanos = 0;
  }

  public boolean isCutOff() {
    // An entry that was applied since the last tick already proves contact with the leader.
    return state.applied().index() == applied
        && silentNanos >= ELECTION_TIMEOUTS_MAX * electionNanos;
  }

  /** Why the member is cut off, for its clients. */
  public String reason() {
    return Text.format(
        state.knowsLeader()
            ? "member %s has not kept up with its leader for %d ms: use another member, and diagnose the cluster"
            : "member %s has had no leader for %d ms: is a majority of the voters running and connected?",
        state.options().self.name(),
        silentNanos / NANOS_PER_MILLI);
  }
}
