package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Task;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Chooses the next timer of one machine for the leader of one term. It walks the due timers in
 * order, and passes over those that find no room, so that a later one can free it.
 *
 * <p>A timer may end the process that runs it, for example by exhausting the heap. It would then
 * end every next leader too. So a timer that was due before this term runs only after the log has
 * counted the attempt, and is parked when too many have had no outcome.
 */
final class DueTimers {
  static final int ATTEMPTS_MAX = 3;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ReplicaState state;
  private final String machine;
  private final MachineKeys keys;
  private final Consumer<Envelope.Payload> proposals;
  private final RandomGenerator random;
  private final KeyRange inherited; // The keys of timers that an earlier leader may have begun.
  private Bytes suspect; // Of the last trial before this term; it goes first. Null once it has.
  private MachineEntry.Trial trial; // Proposed for the next timer; null for none.
  private Bytes tried = Bytes.EMPTY; // The inherited timers up to this one have had their trial.
  private Bytes walked = Bytes.EMPTY; // The last one of this walk.
  private Bytes blocked = Bytes.EMPTY; // The last one without room. Walks begin behind it.
  private long blockedNanos;
  private boolean isAtEnd;

  DueTimers(
      ReplicaState state,
      String machine,
      Consumer<Envelope.Payload> proposals,
      RandomGenerator random) {
    this.state = state;
    this.machine = machine;
    this.keys = new MachineKeys(machine);
    this.proposals = proposals;
    this.random = random;
    this.inherited = keys.dueBy(state.clockMillis());
    MachineEntry.Trial last = state.cluster().trial(machine);
    this.suspect = last == null || last.attempts() == 0 ? null : last.due();
  }

  /** Null if none can run now. */
  Task next(Overlay overlay) {
    Bytes due = isAtEnd ? null : find(overlay);
    isAtEnd = due == null;
    if (due == null) {
      return null;
    }
    MachineEntry.Trial last = state.cluster().trial(machine);
    long attempts = last != null && last.due().equals(due) ? last.attempts() : 0;
    boolean isCounted = trial != null && trial.due().equals(due);
    if (isCounted && !trial.equals(last)) {
      return null; // Not applied yet.
    }
    if (!isCounted && attempts >= ATTEMPTS_MAX) {
      pass(due);
      return new Task.Park(due, attempts + " leaders have failed or resigned while they ran it");
    }
    if (!isCounted && needsTrial(due)) {
      trial = new MachineEntry.Trial(machine, due, attempts + 1);
      proposals.accept(trial);
      return null;
    }
    pass(due);
    return new Task.Timer(due, state.clockMillis(), random.nextLong());
  }

  private boolean needsTrial(Bytes due) {
    return due.equals(suspect) || (inherited.contains(due) && due.compareTo(tried) > 0);
  }

  private Bytes find(Overlay overlay) {
    if (suspect != null && (!state.store().contains(suspect) || overlay.touches(suspect))) {
      suspect = null;
    }
    KeyRange all = keys.dueBy(state.clockMillis());
    if (suspect != null && all.contains(suspect)) { // The last leader's clock may have been ahead.
      return suspect;
    }
    while (walked.append(0).compareTo(all.end()) < 0) {
      KeyRange rest = walked.isEmpty() ? all : new KeyRange(walked.append(0), all.end());
      List<PinnedReader.Found> first = PinnedReader.first(state.store(), rest, 1);
      if (first.isEmpty()) {
        break;
      }
      if (!overlay.touches(first.get(0).key())) {
        return first.get(0).key();
      }
      walked = first.get(0).key();
    }
    return null;
  }

  private void pass(Bytes due) {
    trial = null;
    if (due.equals(suspect)) {
      suspect = null;
    } else {
      walked = due;
      tried = later(tried, due);
    }
  }

  /** A timer has run, but stays due: it finds no room, or its value cannot be read. */
  void block(Bytes due) {
    blockedNanos = blocked.isEmpty() ? state.nowNanos() : blockedNanos;
    blocked = later(blocked, due);
    MachineEntry.Trial last = state.cluster().trial(machine);
    if (trial == null && last != null && last.due().equals(due) && last.attempts() > 0) {
      proposals.accept(new MachineEntry.Trial(machine, due, 0));
    }
  }

  private static Bytes later(Bytes first, Bytes second) {
    return first.compareTo(second) > 0 ? first : second;
  }

  /** Begins the next walk if the last has ended. */
  void tick() {
    if (trial != null && !trial.equals(state.cluster().trial(machine))) {
      proposals.accept(trial); // It may be lost, and a second one changes nothing.
    }
    if (isAtEnd) {
      blocked = state.nowNanos() - blockedNanos < RETRY_NANOS ? blocked : Bytes.EMPTY;
      rewind();
    }
  }

  /** Begins the walk anew. */
  void rewind() {
    walked = blocked;
    isAtEnd = false;
  }
}
