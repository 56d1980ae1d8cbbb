package io.balsa.engine.consensus;

import io.balsa.data.Checks;
import io.balsa.data.LeaderPriority;
import io.balsa.engine.LogMemory;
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
 * @param memory the limits on entries in memory
 * @param preVote whether members ask whether they would win before they raise their term
 * @param leaderPriority of this member; see {@link LeaderPriority}
 */
public record RaftLoopOptions(
    long memberId,
    int electionTicks,
    int ticksPerSecond,
    int messageBytesMax,
    long catchUpEntries,
    LogMemory memory,
    boolean preVote,
    int leaderPriority) {
  private static final int INFLIGHT_MESSAGES_MAX = 512;

  public RaftLoopOptions {
    Checks.argument(electionTicks >= 3, "electionTicks must be 3 or more: %d", electionTicks);
    Checks.argument(ticksPerSecond >= 1, "ticksPerSecond must be 1 or more: %d", ticksPerSecond);
    Checks.argument(messageBytesMax > 0, "messageBytesMax must be positive: %d", messageBytesMax);
    Checks.argument(catchUpEntries >= 0, "catchUpEntries is negative: %d", catchUpEntries);
  }

  /**
   * With four times {@code catchUpBytes} for members that lag, ample room for the rest, and the
   * default priority.
   */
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
        LogMemory.of(128L << 20).keeping(catchUpBytes, 4 * catchUpBytes),
        preVote,
        LeaderPriority.DEFAULT);
  }

  /** The same with another leader priority. */
  public RaftLoopOptions withLeaderPriority(int priority) {
    return new RaftLoopOptions(
        memberId,
        electionTicks,
        ticksPerSecond,
        messageBytesMax,
        catchUpEntries,
        memory,
        preVote,
        priority);
  }

  RaftConfig.Builder core(LogStorage log, RandomGenerator random) {
    return RaftConfig.builder(memberId, log, random)
        .electionTicks(electionTicks)
        .asyncStorageWrites(true)
        .preVote(preVote || leaderPriority == LeaderPriority.NEVER) // See Precedence.
        .maxMessageBytes(messageBytesMax)
        .maxInflightMessages(INFLIGHT_MESSAGES_MAX)
        .maxInflightBytes(Math.max(memory.inflightBytes(), messageBytesMax))
        .maxUncommittedBytes(memory.uncommittedBytes())
        .maxCommittedBytesPerReady(memory.applyingBytes());
  }
}
