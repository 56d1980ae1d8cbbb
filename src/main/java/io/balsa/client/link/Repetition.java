package io.balsa.client.link;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides of one request how long an attempt may take, whether another one follows, and what the
 * failure is if none does. Has no clock: times are those of a {@link Scheduler}.
 */
public final class Repetition {
  private static final long ATTEMPT_MILLIS_MIN = 500;
  private static final int INVALID = 400;
  private static final int PRECONDITION_FAILED = 412;
  private static final int TOO_LARGE = 413;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SPACE_EXCEEDED = 507;
  private static final Set<String> OF_MACHINE =
      Set.of(ErrorKinds.COMMAND_REFUSED, ErrorKinds.COMMAND_LIMIT);

  private final Effect effect;
  private final int endpoints;
  private final long deadlineNanos;
  private final long callMillis;
  private final long neededMillis;
  private final Backoff backoff = Backoff.ofRounds();
  private final boolean renews;
  private boolean hasRenewed;
  private boolean wasStale;
  private long latencyMillis;
  private long halfwayNanos; // Of the present attempt's time limit.
  private int failures;
  private Fault last;
  private Fault uncertain; // The last that left open whether the request is done.

  /**
   * Of a request of which nothing was sent.
   *
   * @param endpoints how many can be asked, 1 or more
   * @param renews whether another token can be had for one that is not taken
   * @param callMillis the whole time limit of the call, which a timeout names
   * @param neededMillis the shortest attempt in which a busy member's refusal arrives; 0 for any
   */
  Repetition(
      Effect effect,
      int endpoints,
      boolean renews,
      long deadlineNanos,
      long callMillis,
      long neededMillis) {
    this.callMillis = callMillis;
    this.neededMillis = neededMillis;
    this.effect = effect;
    this.endpoints = endpoints;
    this.renews = renews;
    this.deadlineNanos = deadlineNanos;
    this.halfwayNanos = deadlineNanos;
  }

  /**
   * What follows an attempt that failed.
   *
   * @param failure why there is no further attempt; null if there is one
   * @param delayMillis after which it is to be made
   */
  record Step(BalsaException failure, long delayMillis) {}

  /** Answers take about so long now: giving an attempt up earlier would only add to the load. */
  void expect(long latencyMillis) {
    this.latencyMillis = latencyMillis;
  }

  long restMillis(long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
  }

  Effect effect() {
    return effect;
  }

  /**
   * How long the next attempt may take; 0 or less if it is too late for one. What may be repeated
   * leaves time for another endpoint: the one that is asked may be silent for ever.
   */
  long limitMillis(long nowNanos) {
    long rest = restMillis(nowNanos);
    long millisMin = Math.max(ATTEMPT_MILLIS_MIN, Math.max(neededMillis, 2 * latencyMillis));
    long limit = effect.isRepeatable() ? limitMillis(rest, endpoints, millisMin) : rest;
    halfwayNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(limit / 2);
    return limit;
  }

  /** How long an attempt at what may be repeated may take of the time that is left. */
  public static long limitMillis(long restMillis, int endpoints) {
    return limitMillis(restMillis, endpoints, ATTEMPT_MILLIS_MIN);
  }

  private static long limitMillis(long restMillis, int endpoints, long millisMin) {
    return endpoints > 1 ? Math.min(restMillis, Math.max(restMillis / 2, millisMin)) : restMillis;
  }

  /** Takes the outcome of an attempt. */
  Step after(Fault fault, long nowNanos, RandomGenerator random) {
    note(fault);
    if (renews && fault.isOfToken()) {
      return afterRefusedToken(fault, nowNanos, random);
    }
    if (!mayRepeat(fault) || wasShed(fault, nowNanos)) {
      // An attempt that cannot be repeated has had all of the call's time.
      return new Step(fault.timeoutDetail() == null ? failure() : failureAtDeadline(), 0);
    }
    failures++;
    boolean elsewhere = fault.leavesEndpoint() && failures % endpoints != 0;
    return again(elsewhere ? 0 : backoff.nextMillis(random), nowNanos);
  }

  /**
   * Any change of users or roles makes a signed token stale, also one that was just issued. A new
   * token that is refused for another reason will not get better.
   */
  private Step afterRefusedToken(Fault fault, long nowNanos, RandomGenerator random) {
    if (fault.kind().equals(ErrorKinds.TOKEN_STALE)) {
      long delayMillis = wasStale ? backoff.nextMillis(random) : 0;
      wasStale = true;
      return again(delayMillis, nowNanos);
    }
    Step step = new Step(hasRenewed ? failure() : null, 0);
    hasRenewed = true;
    return step;
  }

  /**
   * Whether the request has queued at the member in vain, or has no time to queue again. The
   * refusal of a shorter attempt might come too late, which would make the outcome unknown.
   */
  private boolean wasShed(Fault fault, long nowNanos) {
    return fault.status() == TOO_MANY_REQUESTS
        && (nowNanos - halfwayNanos > 0 || restMillis(nowNanos) < neededMillis);
  }

  private Step again(long delayMillis, long nowNanos) {
    return nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMillis) - deadlineNanos >= 0
        ? new Step(failureAtDeadline(), 0)
        : new Step(null, delayMillis);
  }

  /** The failure of a request that is given up because of this. */
  BalsaException giveUp(Fault fault) {
    note(fault);
    return failure();
  }

  /** The failure of a request for which it is too late. */
  BalsaException expired() {
    return last == null
        ? giveUp(Fault.notSentInTime("waited too long behind other requests to be sent"))
        : failureAtDeadline();
  }

  private void note(Fault fault) {
    if (last == null || !explainsMore(last, fault)) {
      last = fault;
    }
    if (fault.isUncertain()) {
      uncertain = fault;
    }
  }

  /**
   * Whether an earlier fault remains the better explanation. A later attempt may have had too
   * little time to be refused again, or may have gone to a member whose failure cost the quorum.
   */
  private static boolean explainsMore(Fault earlier, Fault later) {
    return (earlier.suggestsWrongSetting() && later.isConnectTimeout())
        || (earlier.isNoLeader() && later.isTimeoutOrConnectionError());
  }

  private boolean mayRepeat(Fault fault) {
    if (fault.isUncertain()) {
      return effect.isRepeatable() && !ClientErrors.isResultGone(fault.kind());
    }
    if (effect == Effect.WAIT && fault.isOverload()) {
      return false; // The lock may become free meanwhile, so the waiter reads the queue instead.
    }
    return fault.isTransient() || isOpen() && fault.status() == SPACE_EXCEEDED;
  }

  private BalsaException failureAtDeadline() {
    last = last.withCallLimit(callMillis);
    uncertain = uncertain == null ? null : uncertain.withCallLimit(callMillis);
    return failure();
  }

  private BalsaException failure() {
    if (effect == Effect.READ || uncertain == null) {
      return last.asRefused();
    }
    if (last.isNoLeader()) { // The kind no-leader would suggest that the write is not applied.
      String detail = uncertain.detail() + "; another attempt was refused: " + last.detail();
      return uncertain.withDetail(detail).asUnknown();
    }
    if (last.isTransient()) {
      return uncertain.asUnknown();
    }
    return isOpen() && !isFinal(last) ? last.asUnknown() : last.asRefused();
  }

  /** Whether an earlier attempt may yet be done, so that a refusal now need not be the end. */
  private boolean isOpen() {
    return effect == Effect.WRITE_ONCE && uncertain != null;
  }

  /**
   * Whether all attempts at a write with a key are refused like this one: because every member must
   * refuse it, or because the refusal is remembered with the key. Of any other refusal the cluster
   * says nothing about what was sent earlier; the session may have ended meanwhile, for instance.
   */
  private static boolean isFinal(Fault refusal) {
    return refusal.status() == INVALID
        || refusal.status() == PRECONDITION_FAILED
        || refusal.status() == TOO_LARGE
        || OF_MACHINE.contains(refusal.kind());
  }
}
