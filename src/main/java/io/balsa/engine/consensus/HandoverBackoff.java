package io.balsa.engine.consensus;

import io.balsa.raft.message.Message;
import java.util.Map;
import java.util.TreeMap;

/**
 * Knows for how long a voter must be healthy before it is handed leadership for its priority. The
 * time doubles with each failure: the voter did not take over, or soon lost leadership to a lower
 * priority. Every member watches the leaders for itself, because any may be the next to decide.
 */
final class HandoverBackoff {
  private static final int WAIT_ELECTION_TIMEOUTS = 5;
  private static final int DOUBLINGS_MAX = 5;
  // A leader that lasts for this long has no failures any more.
  private static final int STABLE_ELECTION_TIMEOUTS = 60;
  // Well above the longest wait, so that a voter that fails each time stays at that.
  private static final int FORGET_ELECTION_TIMEOUTS = 600;

  private record Failures(int count, long lastAt) {}

  private final long electionTicks;
  private final Map<Long, Failures> failures = new TreeMap<>();
  private long leader = Message.NOBODY; // The last one that was known.
  private int leaderPriority;
  private long ledTicks;
  private long ticks;

  HandoverBackoff(int electionTicks) {
    this.electionTicks = electionTicks;
  }

  /**
   * A tick has passed.
   *
   * @param current the leader, or {@link Message#NOBODY}
   * @param priority of that leader
   */
  void tick(long current, int priority) {
    ticks++;
    failures
        .values()
        .removeIf(each -> ticks - each.lastAt() > FORGET_ELECTION_TIMEOUTS * electionTicks);
    if (current == Message.NOBODY) {
      return;
    }
    if (current != leader) {
      if (priority < leaderPriority && !isStable()) {
        failed(leader);
      }
      leader = current;
      ledTicks = 0;
    }
    leaderPriority = priority;
    ledTicks++;
    if (isStable()) {
      failures.remove(leader);
    }
  }

  private boolean isStable() {
    return ledTicks >= STABLE_ELECTION_TIMEOUTS * electionTicks;
  }

  void failed(long member) {
    failures.put(member, new Failures(Math.min(count(member) + 1, DOUBLINGS_MAX), ticks));
  }

  boolean hasFailed(long member) {
    return count(member) > 0;
  }

  /** For how long the member must be healthy. */
  long ticks(long member) {
    return ticksMin() << count(member);
  }

  /** The same for a member without failures. */
  long ticksMin() {
    return WAIT_ELECTION_TIMEOUTS * electionTicks;
  }

  private int count(long member) {
    return failures.containsKey(member) ? failures.get(member).count() : 0;
  }
}
