package io.balsa.engine.life;

import io.balsa.data.Checks;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * The life of a member with {@code membership=managed}: a sequence of {@link Run}s. Each finds the
 * member's place in its cluster, and then serves. Another follows if the cluster has forgotten the
 * member, for a {@link RestartCause}, or after an {@link Error}, to read the state from disk again.
 *
 * <p>A graceful stop has three calls: {@link #announceStop}; after {@link Host#handedOver}, {@link
 * #beginStop}; and once the clients are drained, {@link #stop}, in which the last voters take a
 * last backup.
 */
public final class LifeCycle {
  // Long enough to join a running cluster, so that such a start ends with a serving member.
  private static final long START_WAIT_MILLIS_MAX = 3_000;
  private static final long RESTART_MILLIS_MIN = 250;
  private static final long RESTART_MILLIS_MAX = 32_000;
  // A run that has lasted so long resets the backoff.
  private static final long STABLE_NANOS = 60_000_000_000L;

  public enum State {
    /** It has no run: before the start, and in the pause after an error. */
    IDLE,
    /** It turns its data into a cluster of its own. */
    RECOVERING,
    /** It reads its directory, and asks others for its place. */
    WAITING,
    /** It asks for a new place, because its data must not be used. */
    HEALING,
    /** It has a place, and starts its engine. */
    JOINING,
    SERVING,
    /** It has announced its stop, and still serves. */
    HANDING_OVER,
    /** It serves no more, and takes a last backup if one is due. */
    BACKING_UP,
    /** Its run gives the directory back. */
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

    /** Whether the engine gets the calls. */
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

  // Of the newest run.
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

  /** Reports of an earlier run, or of one that is being released, change nothing. */
  private boolean isLive(Run reporter) {
    return reporter.equals(run) && state.hasLiveRun();
  }

  // ---- Starting

  /** Call it once. */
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
    if (why.orElse(null) instanceof RestartCause.Damage damage) {
      become(State.HEALING);
      startup.rejoinAfterDamage(damage);
    } else if (why.orElse(null) instanceof RestartCause.Replacement replacement) {
      become(State.WAITING);
      startup.joinSuccessor(replacement.successor());
    } else if (why.orElse(null) instanceof RestartCause.Recovery recovery) {
      become(State.RECOVERING);
      run.recover(recovery.step(), () -> resumeOrEnroll(startup));
    } else {
      resumeOrEnroll(startup);
    }
  }

  private void resumeOrEnroll(StartupSequence startup) {
    become(State.WAITING);
    startup.resumeOrEnroll();
  }

  /**
   * The member waits for others, with its peer port open.
   *
   * @param line empty before it knows a reason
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

  /** The run has read the data of this member. */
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

  /** Asks the other members to take over. {@link Host#handedOver} follows, once. */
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
    } else { // No engine runs that others could need.
      endHandover(false);
    }
  }

  /** The engine has found that the other members no longer need this one. */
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

  /** Precedes the draining of the clients, whose calls are still served. */
  public void beginStop() {
    forbidRuns();
    if (state.serves()) {
      run.beginStop();
    }
  }

  /** No further run begins. One that serves or backs up goes on, and any other is released. */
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

  /** Gives back all that the member has taken. {@link Host#ended} follows, unless it has come. */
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

  /** Consensus ends first: a write that this voter helped to commit later would be in no backup. */
  private void backUpIfLast(Runnable then) {
    become(State.BACKING_UP);
    run.findLastBackupDue(
        isDue -> {
          if (isDue) {
            run.leaveConsensus(() -> run.takeLastBackup(then));
          } else {
            then.run();
          }
        });
  }

  /** The engine has learnt that the member was removed from its cluster. */
  public void removed(Run reporter) {
    if (reporter.equals(run) && state != State.ENDED) {
      if (state.hasLiveRun()) {
        takeOutOfService("the member was removed from its cluster");
      }
      completeStart();
      forbidRuns();
      if (state.hasLiveRun()) { // Without a last backup.
        host.refuseCalls();
        release(Optional.empty(), this::end);
      }
      host.removed();
    }
  }

  /** Takes the engine out of service, before it stops. */
  private void takeOutOfService(String reason) {
    if (member.isPresent()) {
      host.queueCalls(reason); // First, so that the engine gets no call after it has stopped.
      run.refuseCalls();
    }
  }

  /**
   * Ends the run.
   *
   * @param next follows unless the run or its release has failed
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
        step instanceof JoinStep.Recover recover
            ? Optional.of(new RestartCause.Recovery(recover))
            : step instanceof JoinStep.Replaced replaced
                ? Optional.of(new RestartCause.Replacement(replaced.successor()))
                : Optional.empty();
    String reason =
        next.map(RestartCause::explain)
            .orElse("the cluster has forgotten this member, which enrolls again");
    host.restarts(reason);
    takeOutOfService(reason);
    release(Optional.empty(), () -> begin(next));
  }

  /** The cluster of the member in the directory was recovered or restored without it. */
  void replaced(long successor) {
    release(Optional.empty(), () -> rejoin(new RestartCause.Replacement(successor)));
  }

  private void rejoin(RestartCause why) {
    host.queueCalls(why.explain());
    begin(Optional.of(why));
  }

  /** A step or the engine cannot go on. Returns false if the run was ending already. */
  public boolean failed(Run reporter, Failure failure) {
    if (!isLive(reporter)) {
      return false;
    }
    takeOutOfService(failure.reason());
    release(Optional.of(failure), this::end);
    return true;
  }

  private void afterFailure(Failure failure, boolean isReleased) {
    // A healing that fails before it serves would fail again.
    boolean mayHeal =
        !isAlone && (hasServed || !(cause.orElse(null) instanceof RestartCause.Damage));
    // An engine that has not stopped would share the addresses of the next one.
    boolean mayRestart = hasStarted && isReleased;
    if (isLastRun) {
      end();
    } else if (failure.kind() == Failure.Kind.ERROR && mayRestart) {
      restartLater(failure.cause());
    } else if (failure.kind() == Failure.Kind.DAMAGE && mayHeal) {
      heal(failure.reason());
    } else if (failure.kind() == Failure.Kind.STORAGE && mayHeal && member.isPresent()) {
      // Any write may be the first to miss a deleted directory. A new ID cures no other fault.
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
