package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;

/**
 * Makes all decisions about one acquisition of a lock, permit or leadership: when the lock is
 * released, when its holder must stop, whether the work counts, and whether a shutdown must wait.
 * Each event is a pure function, and {@link Acquisition} performs the effects.
 *
 * <pre>
 * WAITING -> GRANTED -> HELD <-> KEPT
 *               |        |        |
 *               +--------+--------+---> RELEASED, or EXPIRING if the holder outlasts a close
 * </pre>
 *
 * <p>A stop or a loss does not change the phase of a lock that the application has received. It
 * only tells the holder, which then unlocks.
 *
 * @param works how many scoped calls, such as {@code withLock} or a job's run, use the lock. A
 *     <i>bare</i> lock has none: its work is whatever the holder does until it unlocks
 * @param keepers how many open transactions keep the lock
 * @param stop the first reason to stop, or null
 * @param cancellation the first cancellation, which starts the work's time to stop, or null
 * @param loss why the lock was lost before its release, or null
 */
public record HoldState(
    Phase phase,
    int works,
    int keepers,
    Access access,
    Stop stop,
    Cancellation cancellation,
    BalsaException loss,
    Attention attention,
    Closing closing) {
  /** The initial state of a lock that the application releases itself. */
  static final HoldState BARE =
      new HoldState(
          Phase.WAITING, 0, 0, Access.AS_GRANTED, null, null, null, Attention.NONE, Closing.NONE);

  /** The initial state of a scoped call, which runs work under the lock and then releases it. */
  static final HoldState SCOPED = BARE.withUse(Phase.WAITING, 1, 0, Access.AS_GRANTED);

  enum Phase {
    WAITING,
    /** The cluster has granted the lock, and the application has not received it yet. */
    GRANTED,
    HELD,
    /** The holder has unlocked, and a transaction still keeps the lock. */
    KEPT,
    /** The lock's key is to be deleted. */
    RELEASED,
    /** The holder has outlasted a close, so the lease is left to expire, as after a crash. */
    EXPIRING
  }

  /** Tracks the downgrade of a write lock, which waits for transactions as a release does. */
  enum Access {
    AS_GRANTED,
    DOWNGRADE_DUE,
    DOWNGRADED
  }

  enum Stop {
    CANCELLED,
    /** The work has closed its own routine or client, and so has decided that it is finished. */
    CLOSED_BY_WORK,
    TIMED_OUT,
    LOST
  }

  record Cancellation(RefusedException why, long nanos) {}

  enum Attention {
    NONE,
    /** The work has a future that completes at a stop, so it notices any stop. */
    LISTENS,
    NOTICED
  }

  /**
   * How a close or an undeployment treats the holder.
   *
   * @param isLeftToVerticle whether this is a verticle's {@code withLock}
   * @param isOverdue whether the close has stopped waiting for the holder
   */
  record Closing(boolean isLeftToVerticle, boolean isOverdue) {
    static final Closing NONE = new Closing(false, false);
  }

  /** What a work counts as. Each API maps this to its own results and exceptions. */
  public enum Verdict {
    DONE,
    FAILED,
    /** The work may have stopped early, whether it has returned or thrown. */
    STOPPED,
    /** The work has run to its end, but another holder may have run too. */
    LOST
  }

  // ---- Events of the cluster and the client

  HoldState granted() {
    return phase != Phase.WAITING ? this : in(stop == null ? Phase.GRANTED : Phase.RELEASED);
  }

  /** A close, an undeployment or the end of a routine asks the holder to stop. */
  HoldState cancelled(Cancellation next, boolean isByWork) {
    return cancellation != null
        ? this
        : withSignals(stop, next, loss, attention)
            .stopped(isByWork ? Stop.CLOSED_BY_WORK : Stop.CANCELLED);
  }

  /** The caller no longer wants the result. That does not disturb work that has begun. */
  HoldState withdrawn(Cancellation next) {
    return isPending() ? cancelled(next, false) : this;
  }

  /** A job has exceeded its timeout. */
  HoldState timedOut() {
    return stopped(Stop.TIMED_OUT);
  }

  /**
   * The key or the lease is gone, or the lease is overdue. After the release, only a missing key or
   * lease shows that the holder had lost the lock; a lease that runs out then has lasted long
   * enough.
   */
  HoldState lost(BalsaException why) {
    boolean isMissing =
        why.kind().equals(ErrorKinds.LOCK_LOST) || why.kind().equals(ErrorKinds.LEASE_NOT_FOUND);
    return reliesOnLease() || (isReleased() && loss == null && isMissing)
        ? withSignals(stop, cancellation, why, attention).stopped(Stop.LOST)
        : this;
  }

  /**
   * The call is a verticle's {@code withLock}. It may serve an open request, so it may finish while
   * Vert.x closes, until its verticle has stopped.
   */
  HoldState leftToVerticle() {
    return with(new Closing(true, closing.isOverdue()));
  }

  /** A close or an undeployment has stopped waiting for the holder. */
  HoldState overdue() {
    return with(new Closing(closing.isLeftToVerticle(), true));
  }

  /** A close has waited in vain for a bare lock, whose holder may still be running. */
  HoldState outwaited() {
    return isBare() && isAtWork() && cancellation != null
        ? lost(cancellation.why()).in(Phase.EXPIRING)
        : this;
  }

  /** The cancelled holder can never unlock, because its thread has ended or waits for the close. */
  HoldState deserted() {
    return cancellation == null || phase == Phase.WAITING || phase == Phase.EXPIRING
        ? this
        : lost(cancellation.why()).withUse(Phase.RELEASED, 0, keepers, access);
  }

  /** Work that has not begun will never begin, so its lock is released at once. */
  private HoldState stopped(Stop reason) {
    if (stop != null || phase == Phase.RELEASED) {
      return this;
    }
    HoldState told = withSignals(reason, cancellation, loss, attention);
    return isPending()
        ? told.withUse(phase == Phase.GRANTED ? Phase.RELEASED : phase, 0, keepers, access)
        : told;
  }

  // ---- Events of the holder

  HoldState received() {
    return phase == Phase.GRANTED ? in(Phase.HELD) : this;
  }

  /** A further scoped call uses the held lock, as a nested {@code run} does. */
  HoldState workBegan() {
    return withUse(phase, works + 1, keepers, access);
  }

  HoldState workEnded() {
    return works == 0 ? this : withUse(phase, works - 1, keepers, access);
  }

  HoldState unlocked() {
    return switch (phase) {
      case GRANTED -> withUse(Phase.RELEASED, 0, keepers, access);
      case HELD -> in(keepers > 0 ? Phase.KEPT : Phase.RELEASED);
      case WAITING, KEPT, RELEASED, EXPIRING -> this;
    };
  }

  /** The writer goes on as a reader. */
  HoldState downgraded() {
    return withUse(phase, works, keepers, keepers > 0 ? Access.DOWNGRADE_DUE : Access.DOWNGRADED);
  }

  HoldState listened() {
    return attention == Attention.NONE ? with(Attention.LISTENS) : this;
  }

  /** The work has asked whether it must stop. */
  HoldState polled() {
    return stop == null ? this : with(Attention.NOTICED);
  }

  /** The work's thread was interrupted. After its own close, it may leave the interrupt pending. */
  HoldState interrupted(boolean isConsumed) {
    return isConsumed || stop != Stop.CLOSED_BY_WORK ? polled() : this;
  }

  // ---- Events of transactions

  HoldState transactionJoined() {
    return canBeKept() ? withUse(phase, works, keepers + 1, access) : this;
  }

  /** The thread of a transaction that keeps the lock takes it again, as a writer or a reader. */
  HoldState retaken(boolean isRead) {
    return phase == Phase.KEPT
        ? withUse(Phase.HELD, works, keepers, isRead ? Access.DOWNGRADE_DUE : Access.AS_GRANTED)
        : this;
  }

  HoldState transactionEnded() {
    HoldState left = withUse(phase, works, keepers - 1, access);
    if (left.keepers == 0 && phase == Phase.KEPT) {
      return left.in(Phase.RELEASED);
    }
    return access == Access.DOWNGRADE_DUE ? left.downgraded() : left;
  }

  // ---- Answers

  /** Judges a work at its end. A stop that the work cannot have noticed has not cut it short. */
  public Verdict verdict(boolean hasThrown) {
    if (stop != null && (hasThrown || attention != Attention.NONE)) {
      return Verdict.STOPPED;
    }
    if (hasThrown) {
      return Verdict.FAILED;
    }
    return loss == null ? Verdict.DONE : Verdict.LOST;
  }

  /** Returns whether the work was stopped by its own close of its routine or client. */
  public boolean isClosedByWork() {
    return stop == Stop.CLOSED_BY_WORK;
  }

  /** Returns whether the holder may go on. */
  boolean isHeld() {
    return phase == Phase.HELD && stop == null;
  }

  /** Returns the loss, or else the cancellation, or null. */
  public BalsaException reason() {
    return loss != null || cancellation == null ? loss : cancellation.why();
  }

  /** Returns whether the end of the lease would be a loss. */
  public boolean reliesOnLease() {
    return loss == null && (phase == Phase.GRANTED || isInUse());
  }

  /** Returns whether the holder or a transaction has not let go, even if the lock is lost. */
  private boolean isInUse() {
    return phase == Phase.HELD || phase == Phase.KEPT;
  }

  /** Returns whether further work may begin. After a cancellation, only nested clean-up may. */
  public boolean admitsWork() {
    return cancellation == null || works > 0;
  }

  public boolean canBeKept() {
    return phase == Phase.HELD && access != Access.DOWNGRADED;
  }

  /** Returns whether only transactions keep the lock from a writer, or from a reader. */
  public boolean isOnlyKept(boolean fromReader) {
    return phase == Phase.KEPT
        || (fromReader && phase == Phase.HELD && access == Access.DOWNGRADE_DUE);
  }

  public boolean isReleased() {
    return phase == Phase.RELEASED;
  }

  /** Returns whether the cluster may let readers in beside the holder. */
  public boolean isDowngraded() {
    return phase == Phase.HELD && access == Access.DOWNGRADED;
  }

  boolean isBare() {
    return works == 0;
  }

  /** Returns whether a shutdown must wait. */
  boolean isAtWork() {
    return !isPending() && (works > 0 || reliesOnLease());
  }

  /** Returns whether a closing Vert.x cancels the work before it stops the verticles. */
  boolean isBackgroundWork() {
    return !closing.isLeftToVerticle() && !isBare();
  }

  /**
   * Returns whether a close must let the lease expire, instead of revoking it. The close itself is
   * a loss to an overdue holder, which may nevertheless still be running.
   */
  boolean needsLease() {
    return isAtWork() || (closing.isOverdue() && isInUse());
  }

  /** Returns whether the work has ended, or will never begin. */
  boolean isIdle() {
    return isPending() ? stop != null : !isAtWork();
  }

  boolean isPending() {
    return phase == Phase.WAITING || phase == Phase.GRANTED;
  }

  private HoldState in(Phase next) {
    return withUse(next, works, keepers, access);
  }

  private HoldState with(Attention next) {
    return next == attention ? this : withSignals(stop, cancellation, loss, next);
  }

  private HoldState with(Closing next) {
    return new HoldState(phase, works, keepers, access, stop, cancellation, loss, attention, next);
  }

  private HoldState withUse(Phase phase, int works, int keepers, Access access) {
    return new HoldState(
        phase, works, keepers, access, stop, cancellation, loss, attention, closing);
  }

  private HoldState withSignals(
      Stop stop, Cancellation cancellation, BalsaException loss, Attention attention) {
    return new HoldState(
        phase, works, keepers, access, stop, cancellation, loss, attention, closing);
  }
}
