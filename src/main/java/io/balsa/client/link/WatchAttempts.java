package io.balsa.client.link;

import io.balsa.client.core.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Follows the attempts to open one watch, and tells the watch's sink if they reach no member or
 * keep being refused. A link repeats such attempts until its request timeout. The sink would
 * otherwise not notice a quick restart of the whole cluster, and would learn of refusals late.
 *
 * <p>An instance is confined to the scheduler of the watch.
 */
public final class WatchAttempts {
  // One endpoint may stand for several members, as a load balancer does. An ordinary failover then
  // needs a second or third attempt, which the link makes within this time.
  private static final long FAILOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  // A short burst of requests also causes refusals, which a retry within this time overcomes.
  private static final long REFUSAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Scheduler scheduler;
  private final int endpoints;
  private final Link.WatchSink sink;
  private long firstNanos;
  private int attempts;
  private int unanswered;

  /** Creates an instance for a link that tries this many endpoints in turn. */
  public WatchAttempts(Scheduler scheduler, int endpoints, Link.WatchSink sink) {
    this.scheduler = scheduler;
    this.endpoints = endpoints;
    this.sink = sink;
  }

  /** Records an attempt that has just started, and returns it. */
  public <A extends RepeatedCall.Attempted<?>> A started(A attempt) {
    if (attempts++ == 0) {
      firstNanos = scheduler.nanos();
    }
    attempt.outcome().onFailure(cause -> failed(((FaultException) cause).fault()));
    return attempt;
  }

  private void failed(Fault fault) {
    boolean hasMemberAnswered = !fault.leavesEndpoint() || fault.isOfMember();
    unanswered = hasMemberAnswered ? 0 : unanswered + 1;
    long elapsedNanos = scheduler.nanos() - firstNanos;
    if (unanswered >= endpoints && elapsedNanos >= FAILOVER_NANOS) {
      sink.noMemberReached();
    }
    boolean isRefused = fault.certainty() == Fault.Certainty.REFUSED && fault.isTransient();
    if (isRefused && attempts >= endpoints && elapsedNanos >= REFUSAL_NANOS) {
      sink.stillRefused(fault.asRefused());
    }
  }
}
