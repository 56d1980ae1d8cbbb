package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;
import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.api.eventbus.EventBusApi;
import io.balsa.backup.ScheduledBackups;
import io.balsa.backup.ShutdownBackup;
import io.balsa.backupstore.BackupStores;
import io.balsa.bus.Addresses;
import io.balsa.bus.DeliveryCheck;
import io.balsa.bus.EventLoopPlacement;
import io.balsa.bus.PassThroughCodec;
import io.balsa.bus.StopSteps;
import io.balsa.config.ManagedConfig;
import io.balsa.config.MemberConfig;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Endpoint;
import io.balsa.data.InvariantException;
import io.balsa.data.Text;
import io.balsa.discovery.Discovery;
import io.balsa.discovery.HazelcastDiscovery;
import io.balsa.discovery.SeedDiscovery;
import io.balsa.discovery.Sighting;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.request.Reply;
import io.balsa.internals.CloseHooks;
import io.balsa.internals.Contexts;
import io.balsa.net.ForeignText;
import io.balsa.net.ListenAddresses;
import io.balsa.port.ApiOptions;
import io.balsa.storage.file.StorageException;
import io.balsa.threads.OwnThreads;
import io.balsa.verticle.ClientVerticles;
import io.balsa.verticle.peer.PeerMetrics;
import io.balsa.watchdog.ErrorTrap;
import io.balsa.watchdog.Watchdog;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member in a Vert.x, from its data directory to its client port. Any thread.
 *
 * <p>A start takes the listen addresses, starts a {@link MemberRunner} on the data directory, and
 * opens the client ports. A stop gives all of it back in the opposite order.
 */
public final class Member {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  /** The longest that a last backup delays the stop of a managed member. */
  public static final long LAST_BACKUP_MILLIS_MAX = ShutdownBackup.MILLIS_MAX;

  // For a disk that hangs.
  private static final long ABANDON_MILLIS_MAX = 2_000;
  private static final int WARNED_KEYS_MAX = 10;

  private final Vertx vertx;
  private final EventLoopPlacement eventLoopPlacement;
  private volatile MemberConfig config; // Gets its ports when the addresses are taken.
  private final Discovery discovery; // Null if the configuration lists the members.
  // Not the context of a verticle, whose thread may end before the last verticle has stopped.
  private final Context context;
  private final Promise<Void> started = Promise.promise(); // Succeeds after a failed start too.
  private final Promise<Void> aborted = Promise.promise(); // Fails if a start must not go on.
  private final Promise<Void> ended = Promise.promise();
  private final Promise<Void> firstLeader = Promise.promise();
  private final ErrorTrap trap;
  private final AtomicBoolean isAbandoned = new AtomicBoolean();
  private volatile ListenAddresses listening;
  private final Closeable vertxCloses = this::vertxCloses;
  private MemberTls tls;
  private SeedDiscovery seeds; // Null without seeds.
  private final ApiMemoryUsage apiMemoryUsage = new ApiMemoryUsage();
  private final ScheduledBackups backups;
  private volatile MemberRunner memberRunner; // Null until the certificates are read.
  private volatile ClientVerticles clients; // Null until the life has started.
  private volatile Supplier<Set<String>> badValues = Set::of;
  private Future<Void> stopped;

  private Member(
      Vertx vertx,
      EventLoopPlacement eventLoopPlacement,
      MemberConfig config,
      Discovery discovery) {
    this.vertx = vertx;
    this.eventLoopPlacement = eventLoopPlacement;
    this.config = config;
    this.discovery = discovery;
    this.context = vertx.getOrCreateContext();
    this.trap = new ErrorTrap(vertx, new Ending()::failed);
    boolean expectsPeers = config.managed().filter(it -> !it.settings().isAlone()).isPresent();
    this.backups =
        new ScheduledBackups(
            vertx,
            config.backups(),
            new BackupStores(config.s3Client()),
            config.dataDir(),
            expectsPeers);
  }

  /**
   * Starts a member whose configuration lists the others: recovers it from its data directory, or
   * lets it found or join its cluster.
   *
   * @return succeeds once clients are served, which does not mean that there is a leader; fails
   *     with a message for people, and then everything is closed
   */
  public static Future<Member> start(Vertx vertx, MemberConfig config) {
    return start(vertx, config, null);
  }

  /** The same where the others are discovered. */
  public static Future<Member> start(Vertx vertx, MemberConfig config, Discovery discovery) {
    return start(vertx, EventLoopPlacement.onCallerLoop(vertx), config, discovery);
  }

  /**
   * The same in an application's Vert.x.
   *
   * @param discovery null if the configuration lists the others
   */
  public static Future<Member> start(
      Vertx vertx,
      EventLoopPlacement eventLoopPlacement,
      MemberConfig config,
      Discovery discovery) {
    return start(new Member(vertx, eventLoopPlacement, config, discovery));
  }

  /**
   * Starts Hazelcast as {@code config} says, and announces this member there. The caller closes it.
   * If Hazelcast is down, a member that has data uses the addresses that it stored.
   */
  public static Future<HazelcastDiscovery> discover(Vertx vertx, MemberConfig config) {
    return HazelcastDiscovery.start(
        vertx,
        config.hazelcast().orElseThrow(),
        new Sighting(config.name(), config.advertisePeerUrls(), config.advertiseClientUrls()));
  }

  private static Future<Member> start(Member member) {
    if (member.config.eventBus() == MemberConfig.EventBus.CLUSTERED
        && !member.vertx.isClustered()) {
      return Future.failedFuture(
          new IllegalArgumentException(
              "event bus: found clustered, but this Vert.x is not clustered: expected local or off"
                  + " (setting event-bus), or a Vert.x that was built with a cluster manager"));
    }
    return failingOnThrow(member::takeAddresses)
        .compose(done -> member.start())
        .andThen(done -> member.started.complete())
        .map(member);
  }

  /** Turns whatever {@code step} throws into a failure, also the error for a missing class. */
  private static <T> Future<T> failingOnThrow(Supplier<Future<T>> step) {
    return Future.succeededFuture().compose(none -> step.get());
  }

  /** Before anything else: a member that cannot listen must not touch files of another one. */
  private Future<Void> takeAddresses() {
    if (!CloseHooks.of(vertx).add(vertxCloses)) {
      return Future.failedFuture(vertxClosed(config));
    }
    PassThroughCodec.register(vertx);
    String owner = Text.format("member %s (data directory %s)", config.name(), config.dataDir());
    return vertx
        .executeBlocking(() -> take(owner))
        .andThen(ifSucceeded(this::listenOn))
        .andThen(ifFailed(failure -> CloseHooks.of(vertx).remove(vertxCloses)))
        .mapEmpty();
  }

  private ListenAddresses take(String owner) throws IOException {
    ListenAddresses taken = ListenAddresses.take(owner, config.listenUrls());
    // An empty founder must not take this member for absent.
    taken.occupyLast(config.listenPeerUrls().size());
    return taken;
  }

  private void listenOn(ListenAddresses taken) {
    trap.guardShared(context);
    trap.openWithLoops();
    listening = taken;
    config = config.listeningOn(taken.urls());
  }

  private void vertxCloses(Completable<Void> done) {
    aborted.tryFail(vertxClosed(config));
    Future<Void> quiet =
        memberRunner == null ? Future.succeededFuture() : memberRunner.vertxCloses();
    // Once Vert.x is closed, a start could neither fail nor release its addresses and its
    // directory.
    Future.join(started.future(), quiet)
        .onComplete(
            over -> {
              trap.close();
              if (listening != null) { // Even if nobody stops this member.
                listening.close();
              }
              done.succeed();
            });
  }

  /** The failure of a start that the closing of Vert.x has overtaken. */
  public static IllegalStateException vertxClosed(MemberConfig config) {
    return new IllegalStateException(
        "Vert.x was closed before member " + config.name() + " had started");
  }

  private Future<Void> start() {
    config.review().warnings().forEach(line -> LOG.warn("{}", line));
    MachineCode code = config.machines();
    code.names()
        .forEach(
            name -> LOG.info("machine installed name={} versions={}", name, code.versions(name)));
    if (!code.skipped().isEmpty()) {
      LOG.warn(
          "skipping commands ids={}: remove the setting skip-commands once all members are past them",
          code.skipped().stream().map(HexFormat.of()::toHexDigits).sorted().toList());
    }
    return failingOnThrow(() -> DeliveryCheck.run(vertx))
        .compose(delivered -> MemberTls.open(vertx, config))
        .compose(
            opened -> {
              tls = opened;
              MemberContext member =
                  new MemberContext(
                      vertx,
                      eventLoopPlacement,
                      context,
                      config,
                      tls,
                      apiMemoryUsage,
                      startDiscovery(),
                      this::warnings,
                      backups,
                      firstLeader);
              memberRunner =
                  config.managed().isPresent()
                      ? new ManagedMemberRunner(member, new Ending())
                      : new ManualMemberRunner(member, aborted.future(), new Ending());
              return failingOnThrow(memberRunner::start)
                  .compose(done -> backups.start(memberRunner.addresses()))
                  .compose(done -> deployClients(member.options()))
                  .recover(failure -> stop().transform(done -> Future.failedFuture(failure)));
            })
        .andThen(ifFailed(failure -> leaveAddresses()));
  }

  private List<Reply.Warning> warnings() {
    return Stream.of(tls.warnings(), backups.warnings(), settingsWarning(), badValueWarnings())
        .flatMap(List::stream)
        .toList();
  }

  private List<Reply.Warning> settingsWarning() {
    List<String> lines = config.review().warnings();
    return lines.isEmpty()
        ? List.of()
        : List.of(new Reply.Warning(Reply.Warning.SETTINGS, String.join("; and ", lines)));
  }

  /**
   * Adds a warning for each key that the application observes as a typed value and cannot read.
   * Unlike the application's own metrics, the member's are served before the application has
   * started.
   */
  public void warnOfBadValues(Supplier<Set<String>> keys) {
    badValues = keys;
  }

  private List<Reply.Warning> badValueWarnings() {
    return badValues.get().stream()
        .limit(WARNED_KEYS_MAX)
        .map(key -> "the application cannot read the value of " + ForeignText.of(key))
        .map(detail -> new Reply.Warning(Reply.Warning.BAD_VALUE, detail))
        .toList();
  }

  /** Null if there is none. */
  private Discovery startDiscovery() {
    List<Endpoint> urls = config.managed().map(ManagedConfig::seeds).orElse(List.of());
    if (urls.isEmpty()) {
      return discovery;
    }
    seeds = SeedDiscovery.start(vertx, urls);
    return seeds;
  }

  private Future<Void> deployClients(MemberOptions options) {
    clients =
        new ClientVerticles(
            vertx,
            eventLoopPlacement,
            memberRunner.addresses(),
            trap,
            /* isLazy= */ config.isEmbedded());
    return (config.eventBus() == MemberConfig.EventBus.OFF
            ? Contexts.succeededFuture(context)
            : deployEventBusApi(options))
        // After an outage all clients come at once. Before there is a leader they would only take
        // the time in which the members find each other.
        .compose(done -> memberRunner.awaitLeader())
        .compose(done -> deployApis(options))
        .compose(done -> aborted.future().failed() ? aborted.future() : Future.succeededFuture());
  }

  private Future<Void> deployEventBusApi(MemberOptions options) {
    EventBusApi api =
        new EventBusApi(vertx, options.eventBus(), memberRunner.addresses(), apiMemoryUsage);
    ended.future().onComplete(how -> publishEnd(api, how.cause()));
    return clients.deployEventBusApi(api);
  }

  private void publishEnd(EventBusApi api, Throwable failure) {
    try {
      api.publishEnd(config.name(), failure);
    } catch (RuntimeException | Error e) { // The other listeners must still learn of the end.
      LOG.warn("could not publish the member's end name={}", config.name(), e);
    }
  }

  private Future<Void> deployApis(MemberOptions options) {
    boolean hasClientUrls = !config.listenClientUrls().isEmpty();
    if (!hasClientUrls && config.listenMetricsUrls().isEmpty() && tls.secretClients().isEmpty()) {
      return Future.succeededFuture();
    }
    int instances = hasClientUrls ? Runtime.getRuntime().availableProcessors() : 1;
    ApiOptions api = options.api(tls, instances, new PeerMetrics(memberRunner::peerStats));
    return clients
        .deployApis(api, instances, tls.secretClients())
        .andThen(ifSucceeded(done -> tls.useForClients(clients.api()::renew)))
        .compose(done -> clients.deployMetrics(api, config.listenMetricsUrls()));
  }

  /**
   * How the member ends by itself: succeeds when it was removed from the cluster, fails with the
   * reason when it cannot go on. In both cases it has stopped then. {@link #stop} alone does not
   * complete it.
   */
  public Future<Void> ended() {
    return ended.future();
  }

  /** Completes when the member first knows a leader, on any thread. */
  public Future<Void> firstLeader() {
    return firstLeader.future();
  }

  /** The event bus addresses of its verticles in this Vert.x. */
  public Addresses addresses() {
    return memberRunner.addresses();
  }

  /** Ends the member after an error; also for the contexts of a client in its process. */
  public ErrorTrap trap() {
    return trap;
  }

  /** Where a client in its process books memory. */
  public ApiMemoryUsage apiMemoryUsage() {
    return apiMemoryUsage;
  }

  /** The ports on which clients are served, in the order of the configuration. */
  public List<Integer> clientPorts() {
    return clientUrls().stream().map(Endpoint::port).toList();
  }

  /** Their URLs. */
  public List<Endpoint> clientUrls() {
    return config.listenClientUrls();
  }

  /**
   * Tells a managed cluster that this member will stop. It serves calls until then.
   *
   * @return succeeds when the other members no longer need this one, or after a bounded time
   */
  public Future<Void> announceStop() {
    // This throws if the event loop has died. The member is then abandoned, and not stopped.
    return memberRunner
        .announceStop()
        .andThen(StopSteps.logFailure("announce the stop"))
        .otherwiseEmpty();
  }

  /**
   * Lets requests under way finish, hands leadership over, takes a last backup if one is due, makes
   * everything durable and gives the data directory back. A graceful stop first waits for {@link
   * #announceStop}.
   */
  public synchronized Future<Void> stop() {
    if (stopped == null) {
      memberRunner.beginStop();
      stopped =
          StopSteps.run("stop reloading certificates", tls::close)
              .compose(none -> clients == null ? Future.succeededFuture() : clients.undeploy())
              .eventually(() -> StopSteps.attempt("stop the scheduled backups", backups::stop))
              .eventually(() -> StopSteps.attempt("stop the engine", memberRunner::stop))
              .eventually(() -> StopSteps.attempt("stop the discovery", this::closeSeeds))
              .andThen(done -> leaveAddresses());
    }
    return stopped;
  }

  private Future<Void> closeSeeds() {
    return seeds == null ? Future.succeededFuture() : seeds.close();
  }

  private void leaveAddresses() {
    var unused = StopSteps.run("close the backup store", backups.stores()::close);
    trap.close();
    listening.close();
    CloseHooks.of(vertx).remove(vertxCloses);
  }

  /** Ends the member although it cannot stop in order. Needs no event loop. */
  private void abandon(Throwable cause) {
    if (!isAbandoned.get()) {
      Watchdog.Check limit = Watchdog.after(ABANDON_MILLIS_MAX, () -> ended.tryFail(cause));
      Thread thread =
          OwnThreads.daemon(
              "balsa-abandon",
              () -> {
                giveBack();
                Watchdog.remove(limit);
                ended.tryFail(cause);
              });
      if (isAbandoned.compareAndSet(false, true)) {
        thread.start();
      }
    }
  }

  /** Any step may meet a dead event loop. */
  private void giveBack() {
    List<AutoCloseable> steps =
        List.of(
            () -> Optional.ofNullable(clients).ifPresent(ClientVerticles::abandon),
            () -> {
              if (memberRunner != null) {
                memberRunner.abandon();
              }
            },
            backups::stop,
            () -> Optional.ofNullable(tls).ifPresent(MemberTls::close),
            this::closeSeeds,
            this::leaveAddresses);
    List<Throwable> failures = new ArrayList<>(steps.size());
    for (AutoCloseable step : steps) {
      try {
        step.close();
      } catch (Exception | Error e) {
        failures.add(e); // Logging can fail too while the heap is full.
      }
    }
    failures.forEach(e -> LOG.warn("could not release a resource name={}", config.name(), e));
  }

  /** Stops the member when its life has ended. */
  private final class Ending implements MemberRunner.EndListener {
    @Override
    public void removed() {
      LOG.info("removed from the cluster name={}", config.name());
      stopByItself().onComplete(done -> ended.tryComplete());
    }

    @Override
    public void failed(Throwable cause) {
      if (cause instanceof StorageException || cause instanceof InvariantException) {
        LOG.error("must stop name={} reason={}", config.name(), cause.getMessage());
      } else { // A bug: log where it is.
        LOG.error("must stop name={} reason={}", config.name(), cause.toString(), cause);
      }
      if (trap.hasDeadLoop()) {
        abandon(cause);
        return;
      }
      // Without memory, a stop may neither succeed nor fail.
      Watchdog.Check limit =
          Watchdog.after(MemberRuntime.FAILED_STOP_MILLIS_MAX, () -> abandon(cause));
      ended.future().onComplete(how -> Watchdog.remove(limit));
      context.runOnContext(none -> aborted.tryFail(cause));
      stopByItself().onComplete(done -> ended.tryFail(cause), failure -> abandon(cause));
    }

    /** Not before the start is over, which would go on to deploy verticles that nobody stops. */
    private Future<Void> stopByItself() {
      Promise<Void> done = Promise.promise();
      started
          .future()
          .onComplete(
              over ->
                  context.runOnContext(none -> failingOnThrow(Member.this::stop).onComplete(done)));
      return done.future().andThen(StopSteps.logFailure("stop the member"));
    }
  }
}
