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
 * Finds a timer that ends the process that runs it, for example by exhausting the heap, and would
 * end every next leader too. A timer that was due before this term runs only after the log has a
 * {@link MachineEntry.Trial} that covers it.
 *
 * <p>One trial covers a batch of timers, and counts against none of them. If the last trial of an
 * earlier leader was a batch, each timer that is left of it gets a trial of its own. If it was one
 * timer's, that timer is the suspect: it runs first and alone, or is parked after too many trials.
 */
final class TimerCrashDetector {
  private static final int ATTEMPTS_MAX = 3;
  // A batch waits for one commit. After an election, each timer that is left of one batch does.
  private static final int BATCH_TIMERS_MAX = 128;
  // Between the first and last key of a batch. Keys are UTF-8, which never has this byte.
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
  private final Span failed; // Of the last trial before this term; null for none.
  private final long failedAttempts;
  private MachineEntry.Trial trial; // The last one of this term; null for none.
  private Span covered; // By that one; null for nothing.
  private Bytes tried = Bytes.EMPTY; // The inherited timers up to this one have begun.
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

  /** The key of the suspect until it has begun; else null. The timer may be gone. */
  Bytes suspect() {
    return failed != null && failed.isSingle() && !hasSuspectBegun ? failed.first() : null;
  }

  /** Whether a trial of the suspect is proposed, and the suspect has yet to begin. */
  boolean isTryingSuspect() {
    return suspect() != null && failed.equals(covered);
  }

  /** Why a timer must be parked without running; null if it may run. */
  String parkReason(Bytes due) {
    return failedAttempts >= ATTEMPTS_MAX && failed.contains(due)
        ? failedAttempts + " leaders have failed or resigned while they ran it"
        : null;
  }

  /** Whether a timer may run now. If it needs a trial first, proposes one. */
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

  /** The first trial of a term is for one timer, which is the likeliest to have ended a leader. */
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

  /** A timer begins to run, or to be parked. */
  void begun(Bytes due) {
    if (due.equals(suspect())) {
      hasSuspectBegun = true;
    } else if (due.compareTo(tried) > 0) {
      tried = due;
    }
  }

  /** A timer has done no harm but stays due, so a trial of its own must not count against it. */
  void resetAttempts(Bytes due) {
    if (new Span(due, due).equals(covered)) {
      covered = null;
      propose(due, 0);
    }
  }

  void tick() {
    if (trial != null && !isApplied()) {
      proposals.accept(trial); // It may be lost, and a second one changes nothing.
    }
  }
}
