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

/**
 * Collects the statistics of one application state machine, such as its commands, refusals and run
 * time. It also logs unexpected exceptions from the machine's code, at most once a second.
 */
final class MachineUsage {
  private static final Logger LOG = LoggerFactory.getLogger(MachineUsage.class);
  private static final long LOG_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  // The overload warning lasts long enough for a metrics scrape to see it.
  private static final long OVERLOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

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

  /** Records that a call was refused because too many calls were waiting. */
  void overloaded() {
    overloadedNanos = state.nowNanos();
  }

  boolean isOverloaded() {
    return state.nowNanos() - overloadedNanos < OVERLOAD_NANOS;
  }

  /** Records a run that has ended on this member. */
  void ran(MachineRun run) {
    runNanos += run.nanos();
    if (run.outcome() != null && run.outcome().bug() != null && mayLog()) {
      LOG.warn("{} was refused by an unexpected exception: {}", run, run.outcome().bug());
    }
  }

  /** Returns true at most once a second, to limit the rate of log lines. */
  boolean mayLog() {
    boolean isDue = state.nowNanos() - loggedNanos >= LOG_PERIOD_NANOS;
    loggedNanos = isDue ? state.nowNanos() : loggedNanos;
    return isDue;
  }

  /** Counts an outcome that has taken effect. */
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
