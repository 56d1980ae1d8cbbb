package io.balsa.cli.server;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.StopSteps;
import io.balsa.client.scope.Shutdown;
import io.balsa.config.MemberConfig;
import io.balsa.config.ProcessConfig;
import io.balsa.data.Endpoint;
import io.balsa.discovery.HazelcastDiscovery;
import io.balsa.engine.ManagedSettings;
import io.balsa.logging.ServerLog;
import io.balsa.member.Member;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs members in this JVM until all were removed from their cluster, one of them fails, or a
 * signal stops the process.
 */
public final class Launch {

  private static final Duration STOP_MAX = Duration.ofSeconds(10);

  private static final long BLOCKED_CHECK_MILLIS = 100;
  private static final String NO_DNS_RESOLVER = "vertx.disableDnsResolver";

  private final Starter starter;
  private final Vertx vertx;
  private final Logger log;
  private final List<Running> running = new CopyOnWriteArrayList<>();
  private State state = State.RUNNING;
  private volatile Duration stopMax = STOP_MAX;

  private enum State {
    RUNNING,
    STOPPED,
    /** A member failed to stop, or took too long. */
    STOP_FAILED
  }

  /** A member cannot start, or had to stop; the message is the reason. */
  public static final class Failure extends Exception {
    private static final long serialVersionUID = 1L;

    private Failure(String reason) {
      super(reason);
    }
  }

  /** Starts one member; completes when it serves. */
  interface Starter {
    Future<Running> start(Vertx vertx, MemberConfig config);
  }

  /**
   * A member that serves.
   *
   * @param ended succeeds when the member was removed from its cluster, fails when it had to stop
   * @param stop completes when everything is closed
   * @param clientUrls with the ports that were chosen for port 0
   */
  record Running(Future<Void> ended, Supplier<Future<Void>> stop, List<Endpoint> clientUrls) {
    static Running of(Member member) {
      return new Running(
          member.ended(),
          () -> Shutdown.stopServer(member::announceStop, member::stop),
          member.clientUrls());
    }
  }

  Launch(Starter starter, Vertx vertx, Logger log) {
    this.starter = starter;
    this.vertx = vertx;
    this.log = log;
  }

  /**
   * Opens the log and returns the logger of this class. Call it before any other logger is made.
   *
   * @param member the name of the only member; null for several
   */
  public static Logger logger(ProcessConfig config, String member) {
    ServerLog.open(
        config.logLevel().name(), config.logFormat() == ProcessConfig.LogFormat.JSON, member);
    return LoggerFactory.getLogger(Launch.class);
  }

  /**
   * Runs members on a new Vert.x until they end, or until a signal stops the process.
   *
   * @param err for the reason why members ended
   * @param serving gets their client URLs once all members serve
   * @throws Failure when one cannot start, or had to stop
   */
  public static void run(
      List<MemberConfig> configs, Logger log, PrintWriter err, Consumer<List<Endpoint>> serving)
      throws Failure {
    LostThread lostThread = new LostThread(log);
    Thread.setDefaultUncaughtExceptionHandler(lostThread);
    TraceExport traces =
        TraceExport.start(
            configs.get(0).process().tracing(), configs.size() == 1 ? configs.get(0).name() : null);
    Vertx vertx =
        withoutDnsResolver(traces.applyTo(vertxOptions(configs.get(0))))
            .exceptionHandler(lostThread::caught);
    BlockedThreadLog.install(vertx);

    Launch launch = new Launch((own, config) -> member(own, config, traces), vertx, log);
    Thread hook =
        new Thread(
            () -> {
              log.info("stopping on a signal");
              boolean inTime = launch.stop();
              traces.close();
              if (inTime) {
                log.info("stopped");
              }
              ServerLog.drain();
              // The JVM would exit with 143, which service managers take for a failure.
              Runtime.getRuntime().halt(inTime ? 0 : 1);
            },
            "balsa-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      HeapKeeper.start(vertx);
      launch.await(
          configs,
          () -> {
            serving.accept(
                launch.running.stream().flatMap(member -> member.clientUrls().stream()).toList());
            Systemd.notifyReady(System.getenv(), log);
          });
    } finally {
      withdraw(hook);
      traces.close();
    }
    for (MemberConfig config : configs) {
      ServerLog.printEnd(
          err,
          Level.WARN,
          config.name()
              + " was removed from its cluster and has stopped; its data directory "
              + config.dataDir()
              + " can be deleted");
    }
  }

  /**
   * Starts all members, returns when all were removed from their cluster, and stops everything in
   * any case.
   *
   * @throws Failure when one cannot start, or had to stop
   */
  void await(List<MemberConfig> configs, Runnable serving) throws Failure {
    stopMax = configs.stream().map(Launch::stopMax).max(Duration::compareTo).orElse(STOP_MAX);
    try {
      get(
          Future.all(
              configs.stream()
                  .map(config -> starter.start(vertx, config).andThen(ifSucceeded(running::add)))
                  .toList()));
      serving.run();
      get(Future.all(running.stream().map(Running::ended).toList()));
    } finally {
      stop();
    }
  }

  /** How long the stop of a member may take. The grace periods in {@code deploy} cover it. */
  static Duration stopMax(MemberConfig config) {
    return config.managed().isEmpty()
        ? STOP_MAX
        : STOP_MAX
            .plusMillis(ManagedSettings.HANDOVER_MILLIS_MAX)
            .plusMillis(config.backups().isPresent() ? Member.LAST_BACKUP_MILLIS_MAX : 0);
  }

  /** Stops all members, at the first call; true if that succeeded in time. */
  synchronized boolean stop() {
    if (state == State.RUNNING) {
      state = stopMembers() ? State.STOPPED : State.STOP_FAILED;
    }
    return state == State.STOPPED;
  }

  private boolean stopMembers() {
    try {
      Future.join(running.stream().map(member -> member.stop().get()).toList())
          .eventually(() -> StopSteps.attempt("close Vert.x", vertx::close))
          .toCompletionStage()
          .toCompletableFuture()
          .get(stopMax.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      log.error("could not stop within seconds={}", stopMax.toSeconds());
    } catch (InterruptedException | ExecutionException e) {
      log.error("could not stop cleanly reason={}", reason(e));
    }
    return false;
  }

  private static Future<Running> member(Vertx vertx, MemberConfig config, TraceExport traces) {
    return config.hazelcast().isPresent()
        ? discoveredMember(vertx, config, traces)
        : Member.start(vertx, config).map(Running::of);
  }

  private static Future<Running> discoveredMember(
      Vertx vertx, MemberConfig config, TraceExport traces) {
    return Member.discover(vertx, config)
        .compose(
            discovery ->
                closing(
                    discovery::close,
                    () ->
                        config.eventBus() == MemberConfig.EventBus.CLUSTERED
                            ? clusteredMember(vertx, config, discovery, traces)
                            : Member.start(vertx, config, discovery).map(Running::of)));
  }

  private static Future<Running> clusteredMember(
      Vertx vertx, MemberConfig config, HazelcastDiscovery discovery, TraceExport traces) {
    return discovery
        .clusteredVertx(traces.applyTo(vertxOptions(config)))
        .map(clustered -> clustered.exceptionHandler(vertx.exceptionHandler()))
        .compose(
            clustered ->
                closing(
                    clustered::close,
                    () -> Member.start(clustered, config, discovery).map(Running::of)));
  }

  /** Starts a member, and closes what it runs on after its stop, or after a failed start. */
  private static Future<Running> closing(
      Supplier<Future<Void>> close, Supplier<Future<Running>> start) {
    return Future.succeededFuture()
        .compose(none -> start.get())
        .map(
            member ->
                new Running(
                    member.ended(),
                    () ->
                        member
                            .stop()
                            .get()
                            .eventually(() -> StopSteps.attempt("leave Hazelcast", close)),
                    member.clientUrls()))
        .recover(failure -> close.get().transform(closed -> Future.failedFuture(failure)));
  }

  /**
   * A member looks hosts up through the JDK. Netty's resolver is slow to load, and warns on macOS.
   * A clustered Vert.x, which is created later, needs it for the event bus.
   */
  private static Vertx withoutDnsResolver(VertxOptions options) {
    boolean isOurs = System.getProperties().putIfAbsent(NO_DNS_RESOLVER, "true") == null;
    try {
      return Vertx.vertx(options);
    } finally {
      if (isOurs) {
        System.clearProperty(NO_DNS_RESOLVER);
      }
    }
  }

  private static VertxOptions vertxOptions(MemberConfig config) {
    // A shorter stall endangers no leader, and cold code on a busy machine causes some.
    long chosenMillis = Long.getLong("balsa.blockedMillis", config.timing().electionMillis() / 2);
    long blockedMillis = Math.max(BLOCKED_CHECK_MILLIS, chosenMillis);
    return new VertxOptions()
        // Otherwise Vert.x makes a directory for files of the class path, which are not used.
        .setFileSystemOptions(
            new FileSystemOptions()
                .setClassPathResolvingEnabled(false)
                .setFileCachingEnabled(false))
        .setBlockedThreadCheckInterval(BLOCKED_CHECK_MILLIS)
        .setMaxEventLoopExecuteTime(blockedMillis)
        .setMaxEventLoopExecuteTimeUnit(TimeUnit.MILLISECONDS);
  }

  /** Removes the hook, or waits for it if a signal has started it. */
  private static void withdraw(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException isShuttingDown) {
      try {
        hook.join(); // The hook writes the last line and ends the process.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void get(Future<?> future) throws Failure {
    try {
      future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new Failure(reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted");
    }
  }

  private static String reason(Exception failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause.getMessage() == null || cause instanceof Error
        ? cause.toString()
        : cause.getMessage();
  }
}
