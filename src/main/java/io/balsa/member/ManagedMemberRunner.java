package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.bus.ReplicaProxy;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.disk.RejoinLimiter;
import io.balsa.engine.life.Host;
import io.balsa.engine.life.LifeCycle;
import io.balsa.engine.life.Run;
import io.balsa.internals.Contexts;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a member with {@code membership=managed}, by running its {@link LifeCycle} on
 * the member's Vert.x context.
 *
 * <p>Such a member can restart within the process, each time as a new {@link ManagedRun}. Clients
 * call through a single {@link ReplicaProxy}, which queues their calls during a restart.
 */
final class ManagedMemberRunner implements MemberRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedMemberRunner.class);
  private static final long NO_TIMER = -1;

  private final MemberContext member;
  private final Context context;
  private final EndListener endListener;
  private final Addresses engine;
  private final ReplicaProxy replicaProxy;
  private final RejoinLimiter rejoinLimiter = new RejoinLimiter(Instant::now);
  private final LifeCycle cycle;
  private final Promise<Void> started;
  private final Promise<Void> handedOver;
  private volatile ManagedRun run; // The newest run; null before the start.
  private volatile boolean isAbandoned;
  private long tickTimer = NO_TIMER; // Runs while calls are queued.

  ManagedMemberRunner(MemberContext member, EndListener endListener) {
    Vertx vertx = member.vertx();
    this.member = member;
    this.context = member.context();
    this.endListener = endListener;
    this.engine = Addresses.ofManaged(vertx);
    this.replicaProxy =
        new ReplicaProxy(
            engine.replica(),
            (address, value) -> Addresses.send(vertx, address, value),
            System::nanoTime,
            member.config().budget().requestBytes() / 2, // The replica's half of the budget.
            new WaitingStatus(member)::of);
    this.cycle = new LifeCycle(new ThisProcess(), member.managed());
    this.started = Contexts.promise(context);
    this.handedOver = Contexts.promise(context);
  }

  @Override
  public Future<Void> start() {
    return onContext(
        () -> {
          startTicks();
          cycle.start();
          return started.future();
        });
  }

  private void startTicks() {
    if (tickTimer == NO_TIMER) {
      tickTimer =
          member.vertx().setPeriodic(member.config().timing().heartbeatMillis(), this::tick);
    }
  }

  private void tick(long timer) {
    if (!replicaProxy.tick()) {
      stopTicks();
    }
  }

  private void stopTicks() {
    member.vertx().cancelTimer(tickTimer);
    tickTimer = NO_TIMER;
  }

  @Override
  public Addresses addresses() {
    return new Addresses(engine.prefix(), replicaProxy);
  }

  @Override
  public Future<Void> awaitLeader() {
    return onContext(() -> cycle.state().serves() ? run.awaitLeader() : Future.succeededFuture());
  }

  @Override
  public List<PeerStats> peerStats() {
    return run.peerStats();
  }

  @Override
  public Future<Void> announceStop() {
    if (handedOver.future().isComplete()) { // The event loop may have ended since then.
      return Future.succeededFuture();
    }
    return onContext(
        () -> {
          cycle.announceStop();
          return handedOver.future();
        });
  }

  @Override
  public void beginStop() {
    context.runOnContext(none -> cycle.beginStop());
  }

  @Override
  public Future<Void> stop() {
    return onContext(
        () -> {
          cycle.stop();
          handedOver.tryComplete(); // A later announceStop() then needs no event loop.
          return released();
        });
  }

  private Future<Void> released() {
    return run == null ? Future.succeededFuture() : run.released();
  }

  @Override
  public void abandon() throws InterruptedException, StorageException {
    isAbandoned = true;
    ManagedRun last = run;
    if (last != null) {
      last.abandon();
    }
  }

  @Override
  public Future<Void> vertxCloses() {
    return onContext(
        () -> {
          cycle.forbidRuns();
          if (run != null) {
            run.vertxCloses();
          }
          return cycle.state().serves() ? Future.succeededFuture() : released().otherwiseEmpty();
        });
  }

  private Future<Void> onContext(Supplier<Future<Void>> step) {
    Promise<Void> done = Contexts.promise(context);
    context.runOnContext(
        none -> Future.succeededFuture().compose(same -> step.get()).onComplete(done));
    return done.future();
  }

  /**
   * Passes an event to the life cycle. The context may outlive an abandoned member, so this method
   * first prevents such a member from restarting.
   */
  private void report(Runnable event) {
    if (isAbandoned) {
      cycle.forbidRuns();
    }
    event.run();
  }

  private final class ThisProcess implements Host {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    /** Uses Netty's scheduler, which unlike a Vert.x timer still works while Vert.x is closing. */
    @Override
    public Runnable after(long millis, Runnable action) {
      ScheduledFuture<?> timer =
          Contexts.schedule(context, millis, TimeUnit.MILLISECONDS, () -> report(action));
      return () -> timer.cancel(false);
    }

    @Override
    public Run newRun() {
      run = new ManagedRun(member, engine, rejoinLimiter, cycle, ManagedMemberRunner.this::report);
      return run;
    }

    @Override
    public void queueCalls(String reason) {
      replicaProxy.startQueueing(reason);
      startTicks();
    }

    @Override
    public void serveCalls() {
      replicaProxy.startForwarding();
    }

    @Override
    public void failOpenCalls(String reason) {
      replicaProxy.replicaLost(reason);
    }

    @Override
    public void refuseCalls() {
      replicaProxy.stop();
    }

    @Override
    public void started() {
      started.tryComplete();
    }

    @Override
    public void handedOver(boolean isOverdue) {
      if (isOverdue) {
        LOG.warn(
            "the other members have not taken over within millis={}",
            ManagedSettings.HANDOVER_MILLIS_MAX);
      }
      handedOver.tryComplete();
    }

    @Override
    public void restarts(String reason) {
      LOG.warn("restarting the member reason=\"{}\"", reason);
    }

    @Override
    public void restartsAfterError(long millis, Throwable error) {
      LOG.warn("restarting the member after an error millis={}", millis, error);
    }

    @Override
    public void removed() {
      endListener.removed();
    }

    @Override
    public void failed(Throwable cause) {
      if (!started.tryFail(cause)) {
        endListener.failed(cause);
      }
    }

    @Override
    public void ended() {
      stopTicks();
      started.tryFail(Member.vertxClosed(member.config()));
    }
  }
}
