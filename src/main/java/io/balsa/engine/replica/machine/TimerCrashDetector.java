package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.KeyRange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Detects a state machine timer that crashes the leader, for example by exhausting the heap. Such a
 * timer stays due, so it would crash every later leader too.
 *
 * <p>Any timer that is already due when a term begins may have crashed the previous leader. So
 * before the new leader runs such timers, it commits a log entry that names them, called a
 * {@linkplain MachineEntry.Trial trial}. If this leader crashes too, the next one reads the last
 * trial to narrow down the cause:
 *
 * <ul>
 *   <li>If the trial named several timers, any of them may be the cause. Each one that is still due
 *       gets its own trial.
 *   <li>If the trial named one timer, that timer is the suspect, and runs first and alone. After
 *       three failed attempts it is parked, which means that it is set aside and no longer fires.
 * </ul>
 */
final class TimerCrashDetector {
  private static final int ATTEMPTS_MAX = 3;
  // Each batch waits for one commit, which favours large batches. But after an election, each
  // remaining timer of the last batch waits for its own commit.
  private static final int BATCH_TIMERS_MAX = 128;
  // Separates the first and last key of a batch. Keys are UTF-8, which never contains this byte.
  private static final int SEPARATOR = 0xff;

  /** The keys of the first and the last timer that a trial covers. */
  private record Span(Bytes first, Bytes last) {
    static Span of(MachineEntry.Trial trial) {
      Bytes due = trial.due();
      for (int at = 0; at < due.length(); at++) {
        if (due.at(at) == SEPARATOR) {
          return new Span(due.slice(0, at), due.slice(at + 1, due.length() - at - 1));
        }
      }
      return new Span(due, due);
    }

    Bytes encode() {
      return isSingle() ? first : first.append(SEPARATOR).append(last);
    }

    boolean isSingle() {
      return first.equals(last);
    }

    boolean contains(Bytes due) {
      return first.compareTo(due) <= 0 && due.compareTo(last) <= 0;
    }
  }

  private final ReplicaState state;
  private final String machine;
  private final Consumer<Envelope.Payload> proposals;
  private final KeyRange inherited; // The keys of timers that an earlier leader may have begun.
  private final Span failed; // The timers of the last trial before this term, or null.
  private final long failedAttempts;
  private MachineEntry.Trial trial; // The last trial proposed in this term, or null.
  private Span covered; // The timers that this trial covers, or null.
  private Bytes tried = Bytes.EMPTY; // The inherited timers up to this key have begun.
  private boolean hasSuspectBegun;

  TimerCrashDetector(
      ReplicaState state,
      String machine,
      KeyRange inherited,
      Consumer<Envelope.Payload> proposals) {
    this.state = state;
    this.machine = machine;
    this.inherited = inherited;
    this.proposals = proposals;
    MachineEntry.Trial last = state.cluster().trial(machine);
    this.failedAttempts = last == null ? 0 : last.attempts();
    this.failed = failedAttempts == 0 ? null : Span.of(last);
  }

  /**
   * Returns the suspect's key, or null if there is no suspect or it has begun. The timer may no
   * longer exist.
   */
  Bytes suspect() {
    return failed != null && failed.isSingle() && !hasSuspectBegun ? failed.first() : null;
  }

  /** Whether a trial of the suspect is proposed, and the suspect has yet to begin. */
  boolean isTryingSuspect() {
    return suspect() != null && failed.equals(covered);
  }

  /** Returns why a timer must be parked without running, or null if it may run. */
  String parkReason(Bytes due) {
    return failedAttempts >= ATTEMPTS_MAX && failed.contains(due)
        ? failedAttempts + " leaders have failed or resigned while they ran it"
        : null;
  }

  /** Returns whether a timer may run now. Proposes a trial if the timer needs one first. */
  boolean admits(Bytes due) {
    boolean isSuspect = due.equals(suspect());
    if (!isSuspect && (!inherited.contains(due) || due.compareTo(tried) <= 0)) {
      return true;
    }
    if (covered == null || !covered.contains(due)) {
      covered = spanFrom(due);
      propose(covered.encode(), isSuspect ? failedAttempts + 1 : 1);
    }
    return isApplied();
  }

  /**
   * Chooses the timers of the next trial. A term's first trial covers only one timer, because the
   * first timer is the most likely to have crashed a leader.
   */
  private Span spanFrom(Bytes due) {
    if (trial == null || (failed != null && failed.contains(due))) {
      return new Span(due, due);
    }
    boolean isBeforeFailed =
        failed != null && due.compareTo(failed.first()) < 0 && inherited.contains(failed.first());
    KeyRange rest = new KeyRange(due, isBeforeFailed ? failed.first() : inherited.end());
    List<PinnedReader.Found> batch = PinnedReader.first(state.store(), rest, BATCH_TIMERS_MAX);
    return new Span(due, batch.get(batch.size() - 1).key());
  }

  private void propose(Bytes due, long attempts) {
    trial = new MachineEntry.Trial(machine, due, attempts);
    proposals.accept(trial);
  }

  private boolean isApplied() {
    return trial.equals(state.cluster().trial(machine));
  }

  /** Records that a timer has begun to run or to be parked. */
  void begun(Bytes due) {
    if (due.equals(suspect())) {
      hasSuspectBegun = true;
    } else if (due.compareTo(tried) > 0) {
      tried = due;
    }
  }

  /**
   * Clears the attempts of a timer that ran without a crash but stays due, so that the next leader
   * does not suspect it.
   */
  void resetAttempts(Bytes due) {
    if (new Span(due, due).equals(covered)) {
      covered = null;
      propose(due, 0);
    }
  }

  void tick() {
    if (trial != null && !isApplied()) {
      proposals.accept(trial); // The proposal may have been lost, and a duplicate is harmless.
    }
  }
}
