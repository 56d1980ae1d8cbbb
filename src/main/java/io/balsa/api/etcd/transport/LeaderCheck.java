package io.balsa.api.etcd.transport;

import io.balsa.bus.LazyTimer;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.port.EventLoopState;
import java.util.stream.Stream;

/**
 * Ends the streams that asked for it when the member has seen no leader for some seconds: three
 * election timeouts of the usual length, as in etcd.
 */
public final class LeaderCheck {
  private static final long CHECK_MILLIS = 1_000;
  private static final int LEADERLESS_CHECKS_MAX = 3;

  private final EventLoopState loop;
  private final LazyTimer timer;
  private int leaderlessChecks;

  /** Call this on the context of the loop's verticle. */
  public LeaderCheck(EventLoopState loop) {
    this.loop = loop;
    this.timer = new LazyTimer(loop.vertx(), CHECK_MILLIS).handler(this::ask);
  }

  /** A stream that needs a leader has begun. The checks go on while there is one. */
  void schedule() {
    timer.schedule();
  }

  private Stream<StreamCall> streamsThatNeedALeader() {
    return loop.connections().longCalls().stream()
        .filter(StreamCall.class::isInstance)
        .map(StreamCall.class::cast)
        .filter(StreamCall::needsLeader);
  }

  private void ask() {
    if (streamsThatNeedALeader().findAny().isEmpty()) {
      leaderlessChecks = 0;
      return;
    }
    timer.schedule();
    long millis = loop.options().timeouts().requestMillis();
    loop.replica()
        .call(new Request.MemberList(), millis, Credentials.TRUSTED)
        .onSuccess(this::take);
  }

  private void take(Reply reply) {
    if (reply instanceof Reply.Members members) {
      leaderlessChecks = members.leader() == 0 ? leaderlessChecks + 1 : 0;
      if (leaderlessChecks >= LEADERLESS_CHECKS_MAX) {
        streamsThatNeedALeader().forEach(call -> call.fail(Errors.noLeader()));
      }
    }
  }
}
