package io.balsa.verticle.peer;

import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.identity.TlsTransition;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Detects when a running cluster has finished switching from plain text to TLS with a cluster
 * secret.
 *
 * <p>During the switch, a member accepts both kinds of connection. This class periodically passes
 * the member's open peer streams to {@link TlsTransition}, which decides whether all members now
 * use TLS. Once they do, this member is <em>sealed</em>: it refuses plain text permanently.
 */
final class TlsTransitionMonitor {
  private static final long CHECK_MILLIS = 200;

  private final Vertx vertx;
  private final SecretGuard guard;
  private final TlsTransition transition;
  private final Supplier<Map<Long, TlsTransition.Caller>> callers;
  private final Runnable notifyPeers;
  private final long timer;
  private PeerInput.Members members; // Null until the log is read.

  /**
   * Starts the periodic check.
   *
   * @param notifyPeers called once the member is sealed, because streams that are already open do
   *     not report the seal
   */
  TlsTransitionMonitor(
      Vertx vertx,
      long self,
      SecretGuard guard,
      Supplier<Map<Long, TlsTransition.Caller>> callers,
      Runnable notifyPeers) {
    this.vertx = vertx;
    this.guard = guard;
    this.transition = new TlsTransition(self, guard.stage());
    this.callers = callers;
    this.notifyPeers = notifyPeers;
    this.timer = vertx.setPeriodic(CHECK_MILLIS, id -> check());
  }

  void members(PeerInput.Members now) {
    members = now;
  }

  private void check() {
    if (guard.stage() == Stage.SEALED) {
      close();
    } else if (members != null) {
      TlsTransition.Progress progress = transition.check(members, callers.get(), System.nanoTime());
      guard.missing(progress.missing());
      if (progress.isComplete()) {
        guard.seal();
        notifyPeers.run();
      }
    }
  }

  void close() {
    vertx.cancelTimer(timer);
  }
}
