package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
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
 * Chooses which due timer of an application's state machine the leader runs next. An instance lasts
 * for one term.
 *
 * <p>It scans the due timers in order. It skips a timer whose writes do not fit in the store,
 * because a later timer may free space. A timer that {@link TimerCrashDetector} suspects of
 * crashing the previous leader, called the suspect, runs first and alone.
 */
final class DueTimers {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int READ_AHEAD_TIMERS = 128;
  private static final int READ_AHEAD_BYTES = 256 << 10;

  private final ReplicaState state;
  private final MachineKeys keys;
  private final RandomGenerator random;
  private final TimerCrashDetector crashDetector;
  // The suspect's key, from the start of its run until its outcome is applied or has failed;
  // otherwise null.
  private Bytes suspectInFlight;
  private Bytes walked = Bytes.EMPTY; // The key of the last timer visited in this scan.
  private Bytes readAhead = Bytes.EMPTY; // The key of the last timer prefetched in this scan.
  private Bytes blocked = Bytes.EMPTY; // The key of the last blocked timer. Scans begin after it.
  private long blockedNanos;
  private boolean isAtEnd;

  DueTimers(
      ReplicaState state,
      String machine,
      Consumer<Envelope.Payload> proposals,
      RandomGenerator random) {
    this.state = state;
    this.keys = new MachineKeys(machine);
    this.random = random;
    this.crashDetector =
        new TimerCrashDetector(state, machine, keys.dueBy(state.clockMillis()), proposals);
  }

  /**
   * Returns whether commands must wait for the suspect. If a command crashed this leader now, the
   * crash would be blamed on the suspect.
   */
  boolean holdsBackCommands(Overlay overlay) {
    return awaitsSuspect(overlay)
        || (crashDetector.isTryingSuspect() && dueSuspect(overlay) != null);
  }

  private boolean awaitsSuspect(Overlay overlay) {
    suspectInFlight =
        suspectInFlight != null && overlay.touches(suspectInFlight) ? suspectInFlight : null;
    return suspectInFlight != null;
  }

  /**
   * Returns the task for the next timer, or null if no timer can run now.
   *
   * @param supersededAt the result of {@link CodeHistory#supersededAt} for the code that will run
   *     the timer
   */
  Task next(Overlay overlay, long supersededAt) {
    if (awaitsSuspect(overlay)) {
      return null;
    }
    Bytes suspect = dueSuspect(overlay);
    Bytes due = suspect != null ? suspect : walk(overlay);
    if (due == null) {
      return null;
    }
    if (suspect == null && due.compareTo(readAhead) > 0) {
      readAheadFrom(due);
    }
    String parkReason = crashDetector.parkReason(due);
    if (parkReason == null && !crashDetector.admits(due)) {
      return null;
    }
    crashDetector.begun(due);
    suspectInFlight = suspect;
    walked = suspect != null ? walked : due;
    return parkReason != null
        ? new Task.Park(due, parkReason)
        : new Task.Timer(
            due, state.clockMillis(), random.nextLong(), isSetAfter(supersededAt, due));
  }

  /**
   * Prefetches the next timers' commands into the cache, to avoid one wait for the disk per timer.
   */
  private void readAheadFrom(Bytes due) {
    KeyRange rest = new KeyRange(due, keys.dueBy(state.clockMillis()).end());
    long bytes = 0;
    try (PinnedReader reader = new PinnedReader(state.store())) {
      for (PinnedReader.Found timer : PinnedReader.first(state.store(), rest, READ_AHEAD_TIMERS)) {
        bytes += timer.valueLength();
        if (bytes > READ_AHEAD_BYTES) {
          return;
        }
        reader.value(timer.key());
        readAhead = timer.key();
      }
    }
  }

  private boolean isSetAfter(long revision, Bytes due) {
    return revision < state.store().revision()
        && PinnedReader.first(state.store(), KeyRange.of(due), 1).get(0).modRevision() > revision;
  }

  /**
   * Returns the suspect's key if that timer still exists and is due, and otherwise null. It may not
   * be due yet if the previous leader's clock was ahead.
   */
  private Bytes dueSuspect(Overlay overlay) {
    Bytes suspect = crashDetector.suspect();
    return suspect != null
            && state.store().contains(suspect)
            && !overlay.touches(suspect)
            && keys.dueBy(state.clockMillis()).contains(suspect)
        ? suspect
        : null;
  }

  private Bytes walk(Overlay overlay) {
    if (isAtEnd) {
      return null;
    }
    KeyRange all = keys.dueBy(state.clockMillis());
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
    isAtEnd = true;
    return null;
  }

  /**
   * Skips, for a while, a timer that has run but stays due because its writes do not fit or its
   * value cannot be read.
   */
  void block(Bytes due) {
    blockedNanos = blocked.isEmpty() ? state.nowNanos() : blockedNanos;
    blocked = blocked.compareTo(due) > 0 ? blocked : due;
    crashDetector.resetAttempts(due);
  }

  /** Begins the next scan if the previous scan has ended. */
  void tick() {
    crashDetector.tick();
    if (isAtEnd) {
      blocked = state.nowNanos() - blockedNanos < RETRY_NANOS ? blocked : Bytes.EMPTY;
      rewind();
    }
  }

  /** Restarts the scan after the last blocked timer. */
  void rewind() {
    walked = blocked;
    readAhead = blocked;
    isAtEnd = false;
  }
}
