package io.balsa.engine.life;

import io.balsa.data.Checks;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * Decides when a member starts, serves, restarts and stops, in a cluster that adds and removes its
 * members automatically ({@code membership=managed}).
 *
 * <p>Such a member can restart within its process, and each start is one {@link Run}. A run first
 * gets the member admitted to its cluster, and then serves clients. A new run follows if:
 *
 * <ul>
 *   <li>The cluster has dropped the member from its list while the member was unreachable.
 *   <li>The member needs a new ID, for example because its data is corrupt ({@link RestartCause}).
 *   <li>An {@link Error} forces the member to read its state from disk again.
 * </ul>
 *
 * <p>A graceful stop takes three calls:
 *
 * <ol>
 *   <li>{@link #announceStop} asks the other members to take over.
 *   <li>{@link #beginStop} follows once {@link Host#handedOver} reports the end of that handover.
 *   <li>{@link #stop} follows once the clients' calls have finished. If the member is among the
 *       last voters to stop, it takes a backup here.
 * </ol>
 */
public final class LifeCycle {
  // Long enough to join a running cluster, so that such a start ends with a serving member.
  private static final long START_WAIT_MILLIS_MAX = 3_000;
  private static final long RESTART_MILLIS_MIN = 250;
  private static final long RESTART_MILLIS_MAX = 32_000;
  // A run that lasts this long resets the restart backoff.
  private static final long STABLE_NANOS = 60_000_000_000L;

  public enum State {
    /** No run exists: the member has not started, or is waiting to restart after an error. */
    IDLE,
    /** The member is turning its data into a new cluster, after the loss of a majority. */
    RECOVERING,
    /** The member is reading its directory, and probing its peers to be admitted. */
    WAITING,
    /** The member is enrolling under a new ID, because its data must not be used. */
    HEALING,
    /** The member has been admitted, and is starting its engine. */
    JOINING,
    SERVING,
    /** The member has announced its stop, and is still serving. */
    HANDING_OVER,
    /** The member no longer serves, and takes a shutdown backup if one is due. */
    BACKING_UP,
    /** The run is releasing the data directory. */
    RELEASING,
    ENDED;

    boolean mayBecome(State next) {
      return switch (this) {
        case IDLE -> next == WAITING || next == ENDED;
        case RECOVERING -> next == WAITING || next == RELEASING;
        case WAITING, HEALING -> next == JOINING || next == RELEASING;
        case JOINING -> next == SERVING || next == RELEASING;
        case SERVING -> next == HANDING_OVER || next == RELEASING;
        case HANDING_OVER -> next == BACKING_UP || next == RELEASING;
        case BACKING_UP -> next == RELEASING;
        case RELEASING ->
            next == IDLE
                || next == RECOVERING
                || next == WAITING
                || next == HEALING
                || next == ENDED;
        case ENDED -> false;
      };
    }

    /** Returns whether client calls reach the engine in this state. */
    public boolean serves() {
      return this == SERVING || this == HANDING_OVER;
    }

    private boolean hasLiveRun() {
      return this != IDLE && this != RELEASING && this != ENDED;
    }
  }

  private enum Handover {
    UNANNOUNCED,
    AWAITED,
    OVER
  }

  private final Host host;
  private final boolean isAlone;
  private State state = State.IDLE;
  private Handover handover = Handover.UNANNOUNCED;
  private Runnable cancelHandoverLimit = () -> {};
  private boolean isLastRun;
  private boolean hasStarted;
  private boolean hasWaited;
  private long restartMillis = RESTART_MILLIS_MIN;

  // The following fields describe the newest run.
  private Run run; // Null before the start.
  private Optional<RestartCause> cause = Optional.empty();
  private Optional<Identity> member = Optional.empty(); // Present from JOINING on.
  private boolean hasServed;
  private long begunNanos;

  public LifeCycle(Host host, ManagedSettings settings) {
    this.host = host;
    this.isAlone = settings.isAlone();
  }

  public State state() {
    return state;
  }

  private void become(State next) {
    Checks.invariant(state.mayBecome(next), "a member cannot go from %s to %s", state, next);
    state = next;
  }

  /**
   * Returns false for an earlier run or a run that is being released, whose reports are ignored.
   */
  private boolean isLive(Run reporter) {
    return reporter.equals(run) && state.hasLiveRun();
  }

  // ---- Starting

  /** Begins the first run. Call this method only once. */
  public void start() {
    begin(Optional.empty());
  }

  private void begin(Optional<RestartCause> why) {
    if (isLastRun) {
      end();
      return;
    }
    run = host.newRun();
    cause = why;
    member = Optional.empty();
    hasServed = false;
    begunNanos = host.nanos();
    StartupSequence startup = new StartupSequence(this, run);
    switch (why.orElse(null)) {
      case RestartCause.Damage damage -> {
        become(State.HEALING);
        startup.rejoinAfterDamage(damage);
      }
      case RestartCause.Replacement replacement -> {
        become(State.WAITING);
        startup.joinSuccessor(replacement.step());
      }
      case RestartCause.Recovery recovery -> {
        become(State.RECOVERING);
        run.recover(recovery.step(), () -> resumeOrEnroll(startup));
      }
      case null -> resumeOrEnroll(startup);
    }
  }

  private void resumeOrEnroll(StartupSequence startup) {
    become(State.WAITING);
    startup.resumeOrEnroll();
  }

  /**
   * Reports that the member is waiting for its peers, with its peer port open.
   *
   * @param line the reason for the wait, or empty if it is not known yet
   */
  public void waiting(Run reporter, String line) {
    if (!reporter.equals(run) || (state != State.WAITING && state != State.HEALING)) {
      return;
    }
    String reason = line.isEmpty() ? "the member is looking for its cluster" : line;
    host.queueCalls(cause.map(it -> it.explain() + "; " + reason).orElse(reason));
    if (!hasWaited) {
      hasWaited = true;
      host.after(START_WAIT_MILLIS_MAX, this::completeStart);
    }
  }

  private void completeStart() {
    if (!hasStarted && state != State.ENDED) {
      hasStarted = true;
      host.started();
    }
  }

  /** Starts the engine, once the member is admitted and the run has read its data. */
  void admitted(JoinStep.Admitted admission) {
    become(State.JOINING);
    member = Optional.of(admission.identity());
    host.queueCalls("the member is starting");
    run.startEngine(admission.cluster(), this::serve);
  }

  private void serve() {
    become(State.SERVING);
    hasServed = true;
    host.serveCalls();
    if (handover != Handover.UNANNOUNCED) {
      become(State.HANDING_OVER);
      run.announceStop();
    }
    completeStart();
    run.startProbing(this::restartFor);
  }

  // ---- Stopping

  /**
   * Requests that the other members take over. {@link Host#handedOver} is then called exactly once.
   */
  public void announceStop() {
    if (handover != Handover.UNANNOUNCED) {
      return;
    }
    handover = Handover.AWAITED;
    if (state == State.SERVING) {
      become(State.HANDING_OVER);
      run.announceStop();
      cancelHandoverLimit =
          host.after(ManagedSettings.HANDOVER_MILLIS_MAX, () -> endHandover(/* isOverdue= */ true));
    } else { // No engine is running, so there is nothing to hand over.
      endHandover(false);
    }
  }

  /** Reports that the other members no longer need this member. */
  public void dismissed(Run reporter) {
    if (isLive(reporter)) {
      endHandover(false);
    }
  }

  private void endHandover(boolean isOverdue) {
    if (handover == Handover.AWAITED) {
      handover = Handover.OVER;
      cancelHandoverLimit.run();
      host.handedOver(isOverdue);
    }
  }

  /** Begins the stop before the clients are drained. Their calls are still served. */
  public void beginStop() {
    forbidRuns();
    if (state.serves()) {
      run.beginStop();
    }
  }

  /** Prevents further runs. Releases the current run, unless it is serving or taking a backup. */
  public void forbidRuns() {
    isLastRun = true;
    if (state.serves()) {
      run.stopProbing();
      return;
    }
    host.refuseCalls();
    if (state.hasLiveRun() && state != State.BACKING_UP) {
      release(Optional.empty(), this::end);
    } else if (state == State.IDLE) {
      end();
    }
  }

  /**
   * Releases all of the member's resources, and then calls {@link Host#ended} unless the life cycle
   * had already ended.
   */
  public void stop() {
    forbidRuns();
    if (state.serves()) {
      host.refuseCalls();
      Runnable release = () -> release(Optional.empty(), this::end);
      if (state == State.HANDING_OVER) {
        backUpIfLast(release);
      } else { // Not a graceful stop.
        release.run();
      }
    }
  }

  /**
   * Takes a shutdown backup if one is due. The member leaves consensus first, because a write that
   * it helped to commit after the backup would be in no backup.
   */
  private void backUpIfLast(Runnable then) {
    become(State.BACKING_UP);
    run.findShutdownBackupDue(
        isDue -> {
          if (isDue) {
            run.leaveConsensus(() -> run.takeShutdownBackup(then));
          } else {
            then.run();
          }
        });
  }

  /** Reports that the member was removed from its cluster. */
  public void removed(Run reporter) {
    if (reporter.equals(run) && state != State.ENDED) {
      if (state.hasLiveRun()) {
        takeOutOfService("the member was removed from its cluster");
      }
      completeStart();
      forbidRuns();
      if (state.hasLiveRun()) { // A removed member takes no shutdown backup.
        host.refuseCalls();
        release(Optional.empty(), this::end);
      }
      host.removed();
    }
  }

  /** Takes the engine out of service, before it stops. */
  private void takeOutOfService(String reason) {
    if (member.isPresent()) {
      // This comes first, so that the engine gets no call after it has stopped.
      host.queueCalls(reason);
      run.refuseCalls();
    }
  }

  /**
   * Ends the run.
   *
   * @param next runs afterwards, unless the run or its release has failed
   */
  private void release(Optional<Failure> failure, Runnable next) {
    become(State.RELEASING);
    run.stopProbing();
    endHandover(false);
    run.release(
        failure.isPresent(),
        released -> {
          failure.ifPresent(it -> host.failOpenCalls(it.reason()));
          failure
              .or(released::failure)
              .ifPresentOrElse(it -> afterFailure(it, released.isComplete()), next);
        });
  }

  private void end() {
    if (state != State.ENDED) {
      become(State.ENDED);
      host.ended();
    }
  }

  // ---- Restarting

  private void restartFor(JoinStep step) {
    Optional<RestartCause> next =
        switch (step) {
          case JoinStep.Recover recover -> Optional.of(new RestartCause.Recovery(recover));
          case JoinStep.Replaced replaced -> Optional.of(new RestartCause.Replacement(replaced));
          case JoinStep.Forgotten _,
              JoinStep.ProbeRound _,
              JoinStep.Outdated _,
              JoinStep.Restore _,
              JoinStep.Admitted _,
              JoinStep.Refused _ ->
              Optional.empty();
        };
    String reason =
        next.map(RestartCause::explain)
            .orElse("the cluster has forgotten this member, which enrolls again");
    host.restarts(reason);
    takeOutOfService(reason);
    release(Optional.empty(), () -> begin(next));
  }

  /** Restarts to join the cluster that was recovered or restored without the stored member. */
  void replaced(JoinStep.Replaced step) {
    release(Optional.empty(), () -> rejoin(new RestartCause.Replacement(step)));
  }

  private void rejoin(RestartCause why) {
    host.queueCalls(why.explain());
    begin(Optional.of(why));
  }

  /** Reports that a step or the engine has failed. Returns false if the run was already ending. */
  public boolean failed(Run reporter, Failure failure) {
    if (!isLive(reporter)) {
      return false;
    }
    takeOutOfService(failure.reason());
    release(Optional.of(failure), this::end);
    return true;
  }

  private void afterFailure(Failure failure, boolean isReleased) {
    // If rejoining after damage fails before the member serves, another attempt would fail too.
    boolean mayHeal =
        !isAlone && (hasServed || !(cause.orElse(null) instanceof RestartCause.Damage));
    // An engine that has not stopped would share its addresses with the next engine.
    boolean mayRestart = hasStarted && isReleased;
    if (isLastRun) {
      end();
    } else if (failure.kind() == Failure.Kind.ERROR && mayRestart) {
      restartLater(failure.cause());
    } else if (failure.kind() == Failure.Kind.DAMAGE && mayHeal) {
      heal(failure.reason());
    } else if (failure.kind() == Failure.Kind.STORAGE && mayHeal && member.isPresent()) {
      // A deleted directory can surface as the failure of any write. It is the only storage fault
      // that a new ID fixes.
      run.findDirectoryGone(gone -> gone.ifPresentOrElse(this::heal, () -> fail(failure)));
    } else {
      fail(failure);
    }
  }

  private void heal(String damage) {
    rejoin(new RestartCause.Damage(damage, member));
  }

  private void restartLater(Throwable error) {
    if (host.nanos() - begunNanos > STABLE_NANOS) {
      restartMillis = RESTART_MILLIS_MIN;
    }
    become(State.IDLE);
    host.restartsAfterError(restartMillis, error);
    host.queueCalls("the member is restarting after " + error);
    host.after(restartMillis, () -> begin(Optional.empty()));
    restartMillis = Math.min(2 * restartMillis, RESTART_MILLIS_MAX);
  }

  private void fail(Failure failure) {
    host.refuseCalls();
    if (!isLastRun) {
      isLastRun = true;
      host.failed(failure.cause());
    }
    end();
  }
}
