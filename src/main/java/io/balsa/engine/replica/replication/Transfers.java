package io.balsa.engine.replica.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The requests to move leadership that are not fulfilled yet. */
public final class Transfers {
  private static final int WAITING_MAX = 64;

  public static final class Transfer {
    private final Caller caller;
    private final long deadlineNanos;
    private final long target; // 0 for any but the leader before.
    private final long before;
    private long askedTerm; // 0 while no leader was asked.

    private Transfer(Caller caller, long deadlineNanos, long target, long before) {
      this.caller = caller;
      this.deadlineNanos = deadlineNanos;
      this.target = target;
      this.before = before;
    }

    public Caller caller() {
      return caller;
    }

    public boolean isLate(long nowNanos) {
      return deadlineNanos - nowNanos <= 0;
    }

    /** Whether a leader was asked, so that it may yet happen. */
    public boolean isAsked() {
      return askedTerm != 0;
    }

    public boolean isFulfilled(long leader) {
      return target == 0 ? leader != 0 && leader != before : leader == target;
    }
  }

  private final List<Transfer> waiting = new ArrayList<>();

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public boolean isFull() {
    return waiting.size() >= WAITING_MAX;
  }

  /**
   * Adds a request.
   *
   * @param target 0 for any member but the present leader
   * @param before the present leader
   */
  public void add(Caller caller, long deadlineNanos, long target, long before) {
    waiting.add(new Transfer(caller, deadlineNanos, target, before));
  }

  public List<Transfer> takeIf(Predicate<Transfer> condition) {
    List<Transfer> taken = new ArrayList<>();
    waiting.removeIf(transfer -> condition.test(transfer) && taken.add(transfer));
    return taken;
  }

  /** The targets that the leader of this term has not been asked for. */
  public List<Long> toAsk(long term) {
    List<Long> targets = new ArrayList<>();
    for (Transfer transfer : waiting) {
      if (transfer.askedTerm != term) {
        transfer.askedTerm = term;
        targets.add(transfer.target);
      }
    }
    return targets;
  }
}
