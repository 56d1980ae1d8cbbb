package io.balsa.member;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.backup.ShutdownBackup;
import io.balsa.bus.Addresses;
import io.balsa.bus.StopSteps;
import io.balsa.config.BackupConfig;
import io.balsa.engine.disk.ManagedDirectory;
import io.balsa.engine.disk.RejoinLimiter;
import io.balsa.engine.life.Failure;
import io.balsa.engine.life.LifeCycle;
import io.balsa.engine.life.Run;
import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.internals.Contexts;
import io.balsa.storage.Identity;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.balsa.watchdog.ErrorTrap;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the IO for one run of a member with {@code membership=managed}. Such a member can
 * restart within its process, and a run lasts from one start to the next restart or stop.
 *
 * <p>A run opens the data directory, joins the cluster, runs the engine, and finally releases its
 * files, sockets and verticles. The {@link LifeCycle} decides when each step happens. Use this
 * class on the member's Vert.x context, unless a method states otherwise.
 */
final class ManagedRun implements Run, MemberRuntime.Events {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedRun.class);

  private final MemberContext member;
  private final Context context;
  private final Addresses engine;
  private final RejoinLimiter rejoinLimiter;
  private final LifeCycle cycle;
  private final Consumer<Runnable> reports;
  // Failing this promise cancels all probing and any long file operation.
  private final Promise<Void> aborted;
  private final Promise<Void> released; // Fails if the engine's stop has failed.
  private final DisasterRecovery disasterRecovery;
  private final BackupLookup backups;
  private Future<?> step = Future.succeededFuture(); // The latest step, which a release waits for.
  private boolean isStopping;
  private boolean isReleasing;
  private ManagedDirectory files; // Null until the directory is opened.
  // This field is set when the directory is read, and cleared when the engine starts, to free its
  // memory.
  private MemberData data;
  private Optional<DiscoveryState> discoveryState = Optional.empty();
  private Optional<ShutdownBackup> shutdownBackup = Optional.empty();
  private volatile MemberRuntime runtime; // Null until the engine starts.

  private interface FileWork {
    void run() throws StorageException;
  }

  /**
   * Creates a run that holds no resources yet.
   *
   * @param reports passes an event to the life cycle; called on the member's context
   */
  ManagedRun(
      MemberContext member,
      Addresses engine,
      RejoinLimiter rejoinLimiter,
      LifeCycle cycle,
      Consumer<Runnable> reports) {
    this.member = member;
    this.context = member.context();
    this.engine = engine;
    this.rejoinLimiter = rejoinLimiter;
    this.cycle = cycle;
    this.reports = reports;
    this.aborted = Contexts.promise(context);
    this.released = Contexts.promise(context);
    this.disasterRecovery = new DisasterRecovery(member, aborted.future()::failed);
    this.backups = BackupLookup.of(member, aborted.future()::failed);
  }

  private <T> void step(Supplier<Future<T>> work, Consumer<T> then) {
    Future<T> outcome =
        Contexts.succeededFuture(context).compose(none -> work.get()).recover(this::explained);
    step = outcome;
    outcome.onComplete(
        done ->
            report(
                () -> {
                  if (!isReleasing) {
                    proceed(done, then);
                  }
                }));
  }

  private <T> void proceed(AsyncResult<T> outcome, Consumer<T> then) {
    if (outcome.failed()) {
      fail(outcome.cause());
      return;
    }
    try {
      then.accept(outcome.result());
    } catch (RuntimeException | Error e) { // Vert.x would only log it, and the start would hang.
      fail(e);
    }
  }

  /** Ends the run. The life cycle reports only a failure that ends a run which was not stopping. */
  private void fail(Throwable cause) {
    if (!cycle.failed(this, failure(cause)) || isStopping) {
      LOG.warn("failure during a stop reason={}", cause.toString());
    }
  }

  private <T> Future<T> explained(Throwable failure) {
    return files == null || runtime != null
        ? Future.failedFuture(failure)
        : member.explainDenial(failure);
  }

  private void onFiles(FileWork work, Runnable then) {
    step(
        () ->
            blocking(
                () -> {
                  work.run();
                  return null;
                }),
        none -> then.run());
  }

  private <T> Future<T> blocking(Callable<T> work) {
    return member.vertx().executeBlocking(work);
  }

  /** Passes an event to the life cycle on the member's context. This method is thread-safe. */
  private void report(Runnable event) {
    context.runOnContext(none -> reports.accept(event));
  }

  private static Failure failure(Throwable cause) {
    if (ErrorTrap.stemsFromError(cause)) {
      return new Failure(Failure.Kind.ERROR, cause);
    }
    if (cause instanceof DamagedException) {
      return new Failure(Failure.Kind.DAMAGE, cause);
    }
    return new Failure(
        cause instanceof StorageException ? Failure.Kind.STORAGE : Failure.Kind.OTHER, cause);
  }

  // ---- The directory

  @Override
  public void recover(JoinStep.Recover recover, Runnable then) {
    step(() -> disasterRecovery.recover(recover), none -> then.run());
  }

  @Override
  public void open(Runnable then) {
    step(
        () ->
            member.openDirectory(
                directory -> {
                  files = new ManagedDirectory(directory, rejoinLimiter);
                  return Future.succeededFuture();
                }),
        none -> then.run());
  }

  @Override
  public void inspect(Consumer<Contents> then) {
    step(() -> blocking(files::inspect), then);
  }

  @Override
  public void permitHealing(String damage, Consumer<JoinReason.Damaged> then) {
    step(() -> blocking(() -> files.permitHealing(damage)), then);
  }

  @Override
  public void setAsideDamaged(Runnable then) {
    onFiles(files::setAsideDamaged, then);
  }

  @Override
  public void setAsideReplaced(Runnable then) {
    onFiles(files::setAsideReplaced, then);
  }

  @Override
  public void restore(JoinStep.Restore restore, Runnable then) {
    step(
        () ->
            disasterRecovery
                .restore(files.directory(), restore)
                .compose(done -> read(restore.identity(), /* isBootstrap= */ false)),
        none -> then.run());
  }

  @Override
  public void create(JoinStep.Admitted admitted, Runnable then) {
    Identity identity = admitted.identity();
    LOG.info(
        "{} member={} cluster={}",
        admitted.cluster().isPresent() ? "admitted to the cluster" : "founding a cluster",
        Long.toHexString(identity.memberId()),
        Long.toHexString(
            admitted.cluster().map(ClusterDescription::shownId).orElse(identity.clusterId())));
    step(() -> read(identity, admitted.cluster().isEmpty()), none -> then.run());
  }

  private Future<Void> read(Identity identity, boolean isBootstrap) {
    return blocking(
            () ->
                MemberData.open(
                    member,
                    files.directory(),
                    identity,
                    (store, values) ->
                        MemberStart.ofManaged(
                            store, member.joinSettings(), values, new SecureRandom())))
        .andThen(ifSucceeded(opened -> data = opened))
        .compose(opened -> listEarlierBackups(opened.recovery().state(), isBootstrap));
  }

  private Future<Void> listEarlierBackups(StateMachine state, boolean isBootstrap) {
    return !state.cluster().awaitsHistory()
        ? Future.succeededFuture()
        : backups
            .earlierBackups(
                isBootstrap, member.config().backups().filter(BackupConfig::isBucket).isPresent())
            .andThen(ifSucceeded(found -> data = data.withArchive(found)))
            .mapEmpty();
  }

  @Override
  public void disqualify(JoinStep.Outdated outdated) {
    failWith(() -> files.notes().disqualify(outdated.reason()));
  }

  @Override
  public void refuse(JoinStep.Refused refused) {
    failWith(() -> files.notes().refuse(refused));
  }

  private void failWith(Callable<StorageException> failure) {
    step(() -> blocking(failure).compose(Future::failedFuture), never -> {});
  }

  // ---- Probing peers

  @Override
  public void resume(Identity stored, Consumer<JoinStep> then) {
    disasterRecovery.logIfRestoreIgnored();
    Identity named = new Identity(stored.clusterId(), stored.memberId(), member.config().name());
    step(
        () ->
            read(named, /* isBootstrap= */ false)
                .compose(
                    done ->
                        runJoining(
                            Joining.ofRestart(
                                member.joinSettings(),
                                member.managed(),
                                data.identity(),
                                data.start().logState(),
                                new SecureRandom(),
                                System::currentTimeMillis,
                                backups)))
                .compose(last -> findDiscovered().map(last)),
        then);
  }

  /** Opens the discovery state if the cluster may still have manual members that use Hazelcast. */
  private Future<?> findDiscovered() {
    Recovery recovery = data.recovery();
    boolean isConverting = recovery.knowsMembers() && !recovery.state().membership().isManaged();
    return isConverting && member.config().hazelcast().isPresent()
        ? blocking(() -> DiscoveryState.open(files.directory()))
            .andThen(ifSucceeded(opened -> discoveryState = Optional.of(opened)))
        : Future.succeededFuture();
  }

  @Override
  public void enroll(JoinReason joinReason, Consumer<JoinStep> then) {
    if (joinReason instanceof JoinReason.Replaced replaced) {
      LOG.warn(
          "joining the cluster that has taken over; the old files stay until this instance is"
              + " admitted as a new member cluster={}",
          Long.toHexString(replaced.successor()));
    }
    step(
        () ->
            runJoining(
                Joining.ofManaged(
                    member.joinSettings(),
                    member.managed(),
                    joinReason,
                    new SecureRandom(),
                    System::currentTimeMillis,
                    backups)),
        then);
  }

  private Future<JoinStep> runJoining(Joining joining) {
    return new JoinDriver(member, joining, aborted.future())
        .answering(files.directory(), Optional.empty())
        .asCandidate(files.notes(), line -> report(() -> cycle.waiting(this, line)))
        .run();
  }

  @Override
  public void startProbing(Consumer<JoinStep> then) {
    new JoinDriver(member, runtime.peerProber(backups), aborted.future())
        .run()
        .onComplete(
            last ->
                report(
                    () -> {
                      if (!aborted.future().isComplete()) {
                        proceed(last, then);
                      }
                    }));
  }

  @Override
  public void stopProbing() {
    aborted.tryFail("the member is stopping");
  }

  // ---- The engine

  @Override
  public void startEngine(Optional<ClusterDescription> cluster, Runnable then) {
    MemberData first = data;
    runtime = new MemberRuntime(member, engine, first.store(), this);
    data = null;
    step(
        () ->
            runtime.deploy(
                first, discoveryState, () -> Future.succeededFuture(cluster.orElseThrow())),
        none -> then.run());
  }

  Future<Void> awaitLeader() {
    return runtime.awaitLeader();
  }

  /** Returns the transport's counters for each peer. This method is thread-safe. */
  List<PeerStats> peerStats() {
    MemberRuntime running = runtime;
    return running == null || released.future().isComplete() ? List.of() : running.peerStats();
  }

  @Override
  public void announceStop() {
    LOG.info("announcing the stop name={}", member.config().name());
    runtime.leave();
  }

  @Override
  public void beginStop() {
    isStopping = true;
    runtime.beginStop();
  }

  @Override
  public void findShutdownBackupDue(Consumer<Boolean> then) {
    step(
        () -> {
          shutdownBackup = member.backups().shutdownBackup(context, engine);
          return shutdownBackup.map(ShutdownBackup::isDue).orElse(Future.succeededFuture(false));
        },
        then);
  }

  @Override
  public void leaveConsensus(Runnable then) {
    step(() -> StopSteps.attempt("leave consensus", runtime::leaveConsensus), none -> then.run());
  }

  @Override
  public void takeShutdownBackup(Runnable then) {
    step(shutdownBackup.orElseThrow()::take, none -> then.run());
  }

  @Override
  public void refuseCalls() {
    if (runtime != null) { // Creating the runtime may have failed.
      runtime.refuseCalls();
    }
  }

  @Override
  public void release(boolean hasFailed, Consumer<Released> then) {
    isReleasing = true;
    step.transform(over -> close()).onComplete(released);
    Future<Void> awaited =
        hasFailed
            ? released.future().timeout(MemberRuntime.FAILED_STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
            : released.future();
    awaited.onComplete(
        done ->
            report(
                () ->
                    then.accept(
                        new Released(
                            released.future().isComplete(),
                            Optional.ofNullable(done.cause()).map(ManagedRun::failure)))));
  }

  private Future<Void> close() {
    if (runtime != null) {
      runtime.beginStop();
      return runtime.stop();
    }
    Future<Void> store =
        data == null ? Future.succeededFuture() : close("close the store", data.store());
    data = null;
    return store.compose(
        none ->
            files == null
                ? Future.succeededFuture()
                : close("close the data directory", files.directory()));
  }

  private Future<Void> close(String name, AutoCloseable opened) {
    return StopSteps.attempt(name, () -> member.close(opened));
  }

  /** Completes when all resources are released. */
  Future<Void> released() {
    return released.future();
  }

  @Override
  public void findDirectoryGone(Consumer<Optional<String>> then) {
    blocking(files::findGone)
        .otherwise(Optional.empty())
        .onSuccess(gone -> report(() -> then.accept(gone)));
  }

  void vertxCloses() {
    if (runtime != null) {
      runtime.vertxCloses();
    }
  }

  /** Releases as much as possible without an event loop. This method is thread-safe, and blocks. */
  void abandon() throws InterruptedException, StorageException {
    MemberRuntime running = runtime;
    if (running != null) {
      running.abandon();
    }
  }

  @Override
  public void dismissed() {
    report(() -> cycle.dismissed(this));
  }

  @Override
  public void removed() {
    report(() -> cycle.removed(this));
  }

  @Override
  public void failed(Throwable cause) {
    report(() -> fail(cause));
  }
}
