package io.balsa.sim;

import io.balsa.engine.disk.ValueOptions;
import java.util.Random;

/**
 * What one simulated cluster is like. All of it follows from the seed.
 *
 * @param members founders: 3 or 5
 * @param faultNanos how long faults go on
 * @param meanFaultNanos between two faults
 * @param applyEntries in one turn of a member
 * @param messageBytes entries in one append: all that there are, one by one, or some
 * @param valueSegmentBytes so few that segments are emptied and deleted all the time
 * @param valueBufferBytes from so small that no value waits in it to so large that most do
 * @param thinkMillis the most that a client usually waits between two operations
 * @param budgetBytes the memory budget of a member whose {@link Resources} are not drawn
 */
record SimOptions(
    int members,
    long faultNanos,
    long meanFaultNanos,
    int clients,
    int keys,
    int thinkMillis,
    long snapshotEntries,
    long catchUpEntries,
    long historyBytes,
    int applyEntries,
    int messageBytes,
    int valueSegmentBytes,
    int valueBufferBytes,
    long budgetBytes) {
  /** A memory budget that has room for everything but values. */
  static final long AMPLE_BUDGET_BYTES = 64 << 20;

  /**
   * The same cluster, busy and under frequent faults for half a minute.
   *
   * @param catchUpEntriesMin with less memory for its log, a follower takes one append per
   *     heartbeat
   */
  SimOptions brief(long catchUpEntriesMin) {
    return new SimOptions(
        members,
        30 * Timeline.SECONDS,
        500 * Timeline.MILLIS + meanFaultNanos / 2,
        clients,
        keys,
        thinkMillis,
        snapshotEntries,
        Math.max(catchUpEntries, catchUpEntriesMin),
        historyBytes,
        applyEntries,
        messageBytes,
        valueSegmentBytes,
        valueBufferBytes,
        budgetBytes);
  }

  /** The same cluster with this many founders. */
  SimOptions withMembers(int count) {
    return new SimOptions(
        count,
        faultNanos,
        meanFaultNanos,
        clients,
        keys,
        thinkMillis,
        snapshotEntries,
        catchUpEntries,
        historyBytes,
        applyEntries,
        messageBytes,
        valueSegmentBytes,
        valueBufferBytes,
        budgetBytes);
  }

  /** Whatever was written is read back from the disk. */
  ValueOptions values() {
    return new ValueOptions(
        0,
        valueBufferBytes, // So that reads are held back.
        valueSegmentBytes,
        valueBufferBytes,
        valueSegmentBytes);
  }

  /** What a start leaves to the replica of a long log: from one entry to a hundred. */
  long tailBytes() {
    return 300 * catchUpEntries;
  }

  /** In half of the clusters what leases still have is recorded. */
  long leaseCheckpointMillis() {
    return catchUpEntries % 2 == 0 ? 1_000 : 300_000;
  }

  /**
   * A busy cluster for a short time, or a calm one for a long time.
   *
   * @param alwaysBusy more happens in less time then
   */
  static SimOptions draw(Random random, boolean alwaysBusy) {
    boolean busy = random.nextInt(3) == 0 || alwaysBusy;
    return new SimOptions(
        random.nextInt(3) == 0 ? 5 : 3,
        (busy ? 30 + random.nextInt(90) : 120 + random.nextInt(600)) * Timeline.SECONDS,
        (busy ? 200 + random.nextInt(3_000) : 1_000 + random.nextInt(12_000)) * Timeline.MILLIS,
        3 + random.nextInt(4),
        1 + random.nextInt(6),
        busy ? 20 + random.nextInt(300) : 500 + random.nextInt(4_000),
        20 + random.nextInt(300),
        random.nextInt(60),
        10_000 + random.nextInt(500_000),
        1 + random.nextInt(2) * random.nextInt(500),
        random.nextInt(2) == 0 ? 1 << 20 : 1 + random.nextInt(2) * random.nextInt(2_000),
        4_000 + random.nextInt(100_000),
        random.nextInt(2) * random.nextInt(20_000),
        AMPLE_BUDGET_BYTES);
  }
}
