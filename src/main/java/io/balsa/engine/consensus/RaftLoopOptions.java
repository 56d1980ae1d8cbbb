package io.balsa.engine.consensus;

import io.balsa.data.Checks;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.log.LogStorage;
import java.util.random.RandomGenerator;

/**
 * How a member takes part in consensus. A tick is a heartbeat interval.
 *
 * @param memberId of this member
 * @param electionTicks the election timeout, 3 or more
 * @param ticksPerSecond how many ticks make up about a second, 1 or more: how often figures of the
 *     disk are asked for
 * @param messageBytesMax entries in one append, in bytes; a larger entry has one to itself
 * @param catchUpEntries how many entries stay in the log behind a snapshot, so that a member that
 *     lags a little needs no snapshot
 * @param catchUpBytes how many bytes they may have together
 * @param laggingBytes how many bytes of entries a leader keeps for members that lack them, and a
 *     follower for its replica
 * @param preVote whether members ask whether they would win before they raise their term
 */
public record RaftLoopOptions(
    long memberId,
    int electionTicks,
    int ticksPerSecond,
    int messageBytesMax,
    long catchUpEntries,
    long catchUpBytes,
    long laggingBytes,
    boolean preVote) {
  private static final long INFLIGHT_BYTES_MAX = 64L << 20;
  private static final int INFLIGHT_MESSAGES_MAX = 512;
  static final long UNCOMMITTED_BYTES_MAX = 128L << 20;
  private static final long COMMITTED_BYTES_MAX = 16L << 20;

  public RaftLoopOptions {
    Checks.argument(electionTicks >= 3, "electionTicks must be 3 or more: %d", electionTicks);
    Checks.argument(ticksPerSecond >= 1, "ticksPerSecond must be 1 or more: %d", ticksPerSecond);
    Checks.argument(messageBytesMax > 0, "messageBytesMax must be positive: %d", messageBytesMax);
    Checks.argument(catchUpEntries >= 0, "catchUpEntries is negative: %d", catchUpEntries);
  }

  /** With four times the usual bytes for members that lag. */
  public RaftLoopOptions(
      long memberId,
      int electionTicks,
      int ticksPerSecond,
      int messageBytesMax,
      long catchUpEntries,
      long catchUpBytes,
      boolean preVote) {
    this(
        memberId,
        electionTicks,
        ticksPerSecond,
        messageBytesMax,
        catchUpEntries,
        catchUpBytes,
        4 * catchUpBytes,
        preVote);
  }

  RaftConfig.Builder core(LogStorage log, RandomGenerator random) {
    return RaftConfig.builder(memberId, log, random)
        .electionTicks(electionTicks)
        .asyncStorageWrites(true)
        .preVote(preVote)
        .maxMessageBytes(messageBytesMax)
        .maxInflightMessages(INFLIGHT_MESSAGES_MAX)
        .maxInflightBytes(Math.max(INFLIGHT_BYTES_MAX, messageBytesMax))
        .maxUncommittedBytes(UNCOMMITTED_BYTES_MAX)
        .maxCommittedBytesPerReady(COMMITTED_BYTES_MAX);
  }
}
