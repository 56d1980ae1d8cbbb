package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what one machine does, and logs its bugs. */
final class MachineUsage {
  private static final Logger LOG = LoggerFactory.getLogger(MachineUsage.class);
  private static final long LOG_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long OVERLOAD_NANOS = TimeUnit.MINUTES.toNanos(1); // Outlasts a scrape.

  private final ReplicaState state;
  private final MachineKeys keys;
  private final KeyRange parked;
  private final KeyRange codes;
  private long commands;
  private long refusals;
  private long runNanos;
  private long loggedNanos;
  private long overloadedNanos;

  MachineUsage(ReplicaState state, String machine) {
    this.state = state;
    this.keys = new MachineKeys(machine);
    this.parked = KeyRange.prefix(keys.parked(Bytes.EMPTY));
    this.codes = keys.codes();
    this.loggedNanos = state.nowNanos() - LOG_PERIOD_NANOS;
    this.overloadedNanos = state.nowNanos() - OVERLOAD_NANOS;
  }

  /** A call was refused because too many were waiting. */
  void overloaded() {
    overloadedNanos = state.nowNanos();
  }

  boolean isOverloaded() {
    return state.nowNanos() - overloadedNanos < OVERLOAD_NANOS;
  }

  /** A run on this member has ended. */
  void ran(MachineRun run) {
    runNanos += run.nanos();
    if (run.outcome() != null && run.outcome().bug() != null && mayLog()) {
      LOG.warn("{} was refused by an unexpected exception: {}", run, run.outcome().bug());
    }
  }

  /** At most one line a second. */
  boolean mayLog() {
    boolean isDue = state.nowNanos() - loggedNanos >= LOG_PERIOD_NANOS;
    loggedNanos = isDue ? state.nowNanos() : loggedNanos;
    return isDue;
  }

  /** An outcome has taken effect. */
  void applied(MachineEntry.Outcome outcome) {
    if (outcome.answer() != null && outcome.writes().within(codes).isEmpty()) {
      boolean isParking =
          outcome.ticket() == null
              && outcome.writes().within(parked).values().stream().anyMatch(Optional::isPresent);
      commands++;
      refusals += isParking || outcome.answer().refusal() != null ? 1 : 0;
    }
  }

  boolean hasParkedTimers() {
    return !PinnedReader.first(state.store(), parked, 1).isEmpty();
  }

  Reply.MachineUse report(int stuckThreads) {
    long due = count(keys.dueBy(state.clockMillis()));
    return new Reply.MachineUse(commands, refusals, runNanos, due, count(parked), stuckThreads);
  }

  private long count(KeyRange timers) {
    return PinnedReader.count(state.store(), timers);
  }
}
