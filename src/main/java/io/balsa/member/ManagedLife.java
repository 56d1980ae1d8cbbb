package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.bus.StandIn;
import io.balsa.engine.membership.JoinStep;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.balsa.watchdog.ErrorTrap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a member with {@code membership=managed}: a sequence of runs behind one {@link
 * StandIn}. Each run finds the member's place in its cluster, and then serves as one {@link
 * Incarnation}. Another run follows if the cluster has forgotten the member, for a {@link Rebirth},
 * or after an {@link Error} in the incarnation, whose state is then read from disk again.
 *
 * <p>All its steps run on the member's context.
 */
final class ManagedLife implements Life {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedLife.class);
  // Long enough to join a running cluster, so that such a start ends with a serving member.
  private static final long START_WAIT_MILLIS_MAX = 3_000;
  private static final long NO_TIMER = -1;
  private static final long RESTART_MILLIS_MIN = 250;
  private static final long RESTART_MILLIS_MAX = 32_000;
  // A run that has lasted so long resets the backoff.
  private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final MemberContext member;
  private final ContextInternal context;
  private final End end;
  private final Addresses engine;
  private final StandIn standIn;
  private final Healings healings = new Healings(Instant::now);
  private final Promise<Void> started;
  private final Promise<Void> dismissed; // Also when no incarnation is left that others could need.
  private volatile Run run; // The newest one; null before the start.
  private long tickTimer = NO_TIMER; // Runs while calls are held.
  private boolean hasWaited;
  private boolean isAnnounced;
  private volatile boolean isStopping;
  private long restartMillis = RESTART_MILLIS_MIN;

  ManagedLife(MemberContext member, End end) {
    Vertx vertx = member.vertx();
    this.member = member;
    this.context = (ContextInternal) member.context();
    this.end = end;
    this.engine = Addresses.ofManaged(vertx);
    this.standIn =
        new StandIn(
            engine.replica(),
            (address, value) -> Addresses.send(vertx, address, value),
            System::nanoTime,
            member.config().budget().requestBytes() / 2, // The replica's half.
            new WaitingStatus(member)::of);
    this.started = context.promise();
    this.dismissed = context.promise();
  }

  @Override
  public Future<Void> start() {
    return onContext(
        () -> {
          startTicks();
          begin(Optional.empty());
          return started.future();
        });
  }

  private void hold(String reason) {
    standIn.hold(reason);
    startTicks();
  }

  private void startTicks() {
    if (tickTimer == NO_TIMER && !isStopping) {
      tickTimer =
          member.vertx().setPeriodic(member.config().timing().heartbeatMillis(), this::tick);
    }
  }

  private void tick(long timer) {
    if (!standIn.tick()) {
      member.vertx().cancelTimer(timer);
      tickTimer = NO_TIMER;
    }
  }

  private void begin(Optional<Rebirth> rebirth) {
    if (isStopping) {
      started.tryFail(Member.vertxClosed(member.config()));
      return;
    }
    Run next = new Run(rebirth);
    run = next;
    next.live().onComplete(how -> ended(next, how.cause()));
  }

  /**
   * @param failure null if the run was ended on purpose
   */
  private void ended(Run last, Throwable failure) {
    if (failure == null || isStopping) {
      begin(last.next);
      return;
    }
    if (failure instanceof ManagedArrival.ReplacedException replaced) {
      rejoin(new Rebirth.Replaced(replaced.successor));
      return;
    }
    // Verticles that have not stopped would share the addresses of the next ones.
    if (ErrorTrap.stemsFromError(failure)
        && started.future().isComplete()
        && last.released.future().isComplete()) {
      restartLater(last, failure);
      return;
    }
    // A healing that fails before it serves would fail again.
    boolean mayHeal =
        !member.managed().isAlone()
            && (last.rebirth.filter(Damage.class::isInstance).isEmpty() || last.hasServed);
    if (!mayHeal || !(failure instanceof StorageException storage)) {
      fail(failure);
      return;
    }
    member
        .vertx()
        .executeBlocking(() -> last.damageBehind(storage))
        .otherwise(Optional.empty())
        .onSuccess(damage -> damage.ifPresentOrElse(this::rejoin, () -> fail(failure)));
  }

  private void restartLater(Run last, Throwable error) {
    if (System.nanoTime() - last.begunNanos > STABLE_NANOS) {
      restartMillis = RESTART_MILLIS_MIN;
    }
    LOG.warn("restarting the member after an error millis={}", restartMillis, error);
    hold("the member is restarting after " + error);
    member.vertx().setTimer(restartMillis, timer -> begin(Optional.empty()));
    restartMillis = Math.min(2 * restartMillis, RESTART_MILLIS_MAX);
  }

  private void rejoin(Rebirth rebirth) {
    hold(rebirth.explain(""));
    begin(Optional.of(rebirth));
  }

  private void fail(Throwable cause) {
    standIn.stop();
    if (!isStopping) {
      isStopping = true;
      if (!started.tryFail(cause)) {
        end.failed(cause);
      }
    }
  }

  private void waiting(String reason) {
    hold(reason);
    if (!hasWaited) {
      hasWaited = true;
      member.vertx().setTimer(START_WAIT_MILLIS_MAX, timer -> started.tryComplete());
    }
  }

  @Override
  public Addresses addresses() {
    return new Addresses(engine.prefix(), standIn);
  }

  @Override
  public Future<Void> awaitLeader() {
    return onContext(
        () -> run.isServing ? run.incarnation.awaitLeader() : Future.succeededFuture());
  }

  @Override
  public List<PeerStats> peerStats() {
    Run newest = run;
    return newest.isServing ? newest.incarnation.peerStats() : List.of();
  }

  @Override
  public Future<Void> announceStop() {
    return dismissed.future().isComplete() ? Future.succeededFuture() : onContext(this::announce);
  }

  private Future<Void> announce() {
    if (!isAnnounced) {
      isAnnounced = true;
      if (run != null && run.isServing) {
        LOG.info("announcing the stop name={}", member.config().name());
        run.incarnation.leave();
        // Unlike a timer of Vert.x, this timeout also works while Vert.x closes.
        dismissed
            .future()
            .timeout(ManagedSettings.HANDOVER_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .onFailure(late -> giveUpHandover());
      } else {
        dismissed.tryComplete();
      }
    }
    return dismissed.future();
  }

  private void giveUpHandover() {
    LOG.warn(
        "the other members have not taken over within millis={}",
        ManagedSettings.HANDOVER_MILLIS_MAX);
    dismissed.tryComplete();
  }

  @Override
  public void beginStop() {
    context.runOnContext(
        none -> {
          endWaiting();
          if (run != null && run.isServing) {
            run.incarnation.beginStop();
          }
        });
  }

  /** No further run begins. One that serves goes on. */
  private Future<Void> endWaiting() {
    isStopping = true;
    if (run != null) {
      run.abort();
      if (run.isServing) {
        return Future.succeededFuture();
      }
    }
    standIn.stop();
    return run == null ? Future.succeededFuture() : run.released.future().otherwiseEmpty();
  }

  @Override
  public Future<Void> stop() {
    return onContext(
        () -> {
          endWaiting();
          standIn.stop();
          dismissed.tryComplete();
          member.vertx().cancelTimer(tickTimer);
          if (run == null) {
            return Future.succeededFuture();
          }
          run.over.tryComplete();
          return run.released.future();
        });
  }

  @Override
  public void abandon() throws InterruptedException, StorageException {
    isStopping = true;
    Run last = run;
    if (last != null && last.incarnation != null) {
      last.incarnation.abandon();
    }
  }

  @Override
  public Future<Void> vertxCloses() {
    return onContext(
        () -> {
          if (run != null && run.incarnation != null) {
            run.incarnation.vertxCloses();
          }
          return endWaiting();
        });
  }

  private Future<Void> onContext(Supplier<Future<Void>> step) {
    Promise<Void> done = context.promise();
    context.runOnContext(
        none -> Future.succeededFuture().compose(same -> step.get()).onComplete(done));
    return done.future();
  }

  /** From taking the data directory until it is given back. */
  private final class Run implements Incarnation.Events {
    private final Optional<Rebirth> rebirth;
    private final long begunNanos = System.nanoTime();
    private final Promise<Void> aborted = context.promise(); // Fails to end all questions to peers.
    private final Promise<Void> over = context.promise(); // The incarnation must stop.
    private final Promise<Void> released = context.promise(); // Fails if its stop has failed.
    private volatile Incarnation incarnation; // Null until the data is read.
    private volatile boolean isServing;
    private boolean hasServed;
    private Optional<Rebirth> next = Optional.empty(); // If it is ended on purpose.

    Run(Optional<Rebirth> rebirth) {
      this.rebirth = rebirth;
    }

    /** Completes when all is released; fails with the reason unless it was ended on purpose. */
    Future<Void> live() {
      return context
          .succeededFuture()
          .compose(
              none ->
                  new ManagedArrival(
                          member, healings, rebirth, aborted.future(), ManagedLife.this::waiting)
                      .arrive())
          .compose(this::deploy)
          .compose(deployed -> serve())
          .transform(how -> release(how.cause()));
    }

    private Future<Void> deploy(ManagedArrival.Arrived arrived) {
      hold("the member is starting");
      incarnation = new Incarnation(member, engine, arrived.data().store(), this);
      return aborted.future().failed()
          ? aborted.future()
          : incarnation.deploy(
              arrived.data(),
              arrived.discovered(),
              () -> Future.succeededFuture(arrived.cluster().orElseThrow()));
    }

    private Future<Void> serve() {
      if (aborted.future().failed()) {
        return over.future().isComplete() ? over.future() : aborted.future();
      }
      isServing = true;
      hasServed = true;
      standIn.serve();
      if (isAnnounced) {
        incarnation.leave();
      }
      started.tryComplete();
      lookOut();
      return over.future();
    }

    private void lookOut() {
      new JoinDriver(member, incarnation.lookout(), aborted.future())
          .run()
          .onComplete(
              last -> {
                if (aborted.future().isComplete()) {
                  return;
                }
                if (last.failed()) {
                  failed(last.cause());
                } else {
                  restartFor(last.result());
                }
              });
    }

    private void restartFor(JoinStep step) {
      if (step instanceof JoinStep.Recover recover) {
        next = Optional.of(new Rebirth.Recovering(recover.order()));
      } else if (step instanceof JoinStep.Replaced replaced) {
        next = Optional.of(new Rebirth.Replaced(replaced.successor()));
      }
      String reason =
          next.map(it -> it.explain(""))
              .orElse("the cluster has forgotten this member, which enrolls again");
      LOG.warn("restarting the member reason=\"{}\"", reason);
      retire(reason);
      over.tryComplete();
    }

    /** Takes the incarnation out of service, before it stops. */
    private void retire(String reason) {
      isServing = false;
      abort();
      hold(reason); // First, so that the replica gets no call after it has stopped.
      incarnation.refuseCalls();
    }

    void abort() {
      aborted.tryFail("the member is stopping");
    }

    private Future<Void> release(Throwable failure) {
      isServing = false;
      abort();
      if (isAnnounced) {
        dismissed.tryComplete();
      }
      if (incarnation == null) {
        released.complete();
      } else {
        incarnation.beginStop();
        incarnation.stop().onComplete(released);
      }
      if (failure == null) {
        return released.future();
      }
      return released
          .future()
          .timeout(Incarnation.FAILED_STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
          .andThen(
              done ->
                  standIn.replicaLost(Objects.toString(failure.getMessage(), failure.toString())))
          .transform(done -> Future.failedFuture(failure));
    }

    /** Empty if another ID would not help, as with a full or failing disk. Waits for the disk. */
    Optional<Damage> damageBehind(StorageException failure) {
      Optional<MemberStore> store = Optional.ofNullable(incarnation).map(Incarnation::store);
      Optional<Identity> former = store.map(MemberStore::identity);
      if (failure instanceof DamagedException) {
        return Optional.of(new Damage(failure.getMessage(), former));
      }
      try {
        if (store.isPresent()) { // Any write may be the first to miss a deleted directory.
          store.get().directory().checkPresent();
        }
        return Optional.empty();
      } catch (StorageException deleted) {
        return Optional.of(new Damage(deleted.getMessage(), former));
      }
    }

    @Override
    public void dismissed() {
      context.runOnContext(
          none -> {
            dismissed.tryComplete();
          });
    }

    @Override
    public void removed() {
      context.runOnContext(
          none -> {
            isStopping = true;
            retire("the member was removed from its cluster");
            standIn.stop();
            over.tryComplete();
            started.tryComplete();
            end.removed();
          });
    }

    @Override
    public void failed(Throwable cause) {
      context.runOnContext(
          none -> {
            if (over.future().isComplete()) {
              LOG.warn("failure during a stop reason={}", cause.toString());
              return;
            }
            retire(Objects.toString(cause.getMessage(), cause.toString()));
            over.fail(cause);
          });
    }
  }
}
