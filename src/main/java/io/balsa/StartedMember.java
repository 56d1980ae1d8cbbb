package io.balsa;

import io.balsa.bus.EventLoopPlacement;
import io.balsa.bus.MachineThreads;
import io.balsa.bus.StopSteps;
import io.balsa.client.BalsaClient;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.local.LocalLink;
import io.balsa.client.scope.Shutdown;
import io.balsa.client.spi.EventBusClients;
import io.balsa.client.spi.InternalClient;
import io.balsa.client.spi.VertxCloseHook;
import io.balsa.config.BadSettingException;
import io.balsa.config.MemberConfig;
import io.balsa.discovery.HazelcastDiscovery;
import io.balsa.internals.CloseHooks;
import io.balsa.internals.Contexts;
import io.balsa.member.Member;
import io.vertx.core.AsyncResult;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A member and a client that uses it. */
final class StartedMember implements Balsa, VertxCloseHook.Service {

  private final Vertx vertx;
  private final Member member;
  private final InternalClient client;
  private final boolean servesEventBus;
  private final Supplier<Future<Void>> afterStop;
  private final Promise<Void> ended = Promise.promise();
  private final Future<Void> awaitableEnd = AwaitableFuture.of(ended.future());

  private StartedMember(
      Vertx vertx,
      Member member,
      InternalClient client,
      boolean servesEventBus,
      Supplier<Future<Void>> afterStop) {
    this.servesEventBus = servesEventBus;
    this.vertx = vertx;
    this.member = member;
    this.client = client;
    this.afterStop = afterStop;
  }

  static Future<Balsa> start(Vertx vertx, BalsaOptions options) {
    EventLoopPlacement eventLoopPlacement = EventLoopPlacement.ofCaller(vertx);
    return AwaitableFuture.ifVirtual(
        vertx
            .executeBlocking(() -> config(options)) // Reads files.
            .compose(config -> start(vertx, eventLoopPlacement, config)));
  }

  private static MemberConfig config(BalsaOptions options) throws BadSettingException {
    try {
      return MemberConfig.of(options.settings());
    } catch (BadSettingException e) {
      throw e.ofOptions();
    }
  }

  private static Future<Balsa> start(
      Vertx vertx, EventLoopPlacement eventLoopPlacement, MemberConfig config) {
    if (config.hazelcast().isEmpty()) {
      return start(vertx, eventLoopPlacement, config, null, Future::succeededFuture);
    }
    Future<HazelcastDiscovery> discovered = Member.discover(vertx, config);
    Supplier<Future<Void>> leave =
        () ->
            discovered.compose(discovery -> StopSteps.attempt("leave Hazelcast", discovery::close));
    // The threads of Hazelcast would outlive a Vert.x that is closed during the start.
    Closeable leaves = done -> leave.get().onComplete(done);
    if (!CloseHooks.of(vertx).add(leaves)) {
      return failAfter(leave.get(), Member.vertxClosed(config));
    }
    return discovered
        .compose(discovery -> start(vertx, eventLoopPlacement, config, discovery, leave))
        .recover(failure -> failAfter(leave.get(), failure))
        .andThen(done -> CloseHooks.of(vertx).remove(leaves));
  }

  /** The discovery is null unless it is Hazelcast. */
  private static Future<Balsa> start(
      Vertx vertx,
      EventLoopPlacement eventLoopPlacement,
      MemberConfig config,
      HazelcastDiscovery discovery,
      Supplier<Future<Void>> afterStop) {
    Promise<Balsa> started = Promise.promise();
    Context own = eventLoopPlacement.newOwnContext(); // Of the client.
    Context handlers = eventLoopPlacement.newHandlerContext();
    // On a new context: Vert.x would undeploy the verticles together with the verticle that starts
    // this member, and all at once. A member must stop them in order.
    Contexts.create(vertx)
        .runOnContext(
            none ->
                Future.succeededFuture()
                    // What it throws fails the start.
                    .compose(same -> Member.start(vertx, eventLoopPlacement, config, discovery))
                    .compose(member -> withClient(own, handlers, config, member, afterStop))
                    .onComplete(started));
    return started.future();
  }

  private static Future<Balsa> withClient(
      Context own,
      Context handlers,
      MemberConfig config,
      Member member,
      Supplier<Future<Void>> afterStop) {
    Vertx vertx = own.owner();
    return Contexts.succeededFuture(own)
        .compose(
            none ->
                LocalLink.open(
                    vertx,
                    member.addresses(),
                    member.apiMemoryUsage(),
                    config.timing().requestMillis(),
                    config.limits().requestBytesMax()))
        .<Balsa>map(
            link -> {
              member.trap().guardShared(own);
              member.trap().guardShared(link.context());
              InternalClient client = InternalClient.over(new VertxScheduler(own, handlers), link);
              boolean servesEventBus = config.eventBus() != MemberConfig.EventBus.OFF;
              StartedMember started =
                  new StartedMember(vertx, member, client, servesEventBus, afterStop);
              if (!VertxCloseHook.add(vertx, started)) {
                throw Member.vertxClosed(config);
              }
              client.firstQuorum().expect(member.firstLeader());
              member.warnOfBadValues(client::badValues);
              member.ended().onComplete(how -> started.end(config.name(), how));
              return started;
            })
        .recover(
            failure -> failAfter(Shutdown.stopServer(member::announceStop, member::stop), failure));
  }

  private static Future<Balsa> failAfter(Future<Void> released, Throwable failure) {
    return released.transform(done -> Future.failedFuture(failure));
  }

  /** The member has stopped by itself: closes the rest. */
  private void end(String name, AsyncResult<Void> how) {
    String reason =
        how.succeeded()
            ? "was removed from its cluster"
            : "had to stop: " + Objects.toString(how.cause().getMessage(), how.cause().toString());
    closeInTime(() -> client.abort("member " + name + " " + reason))
        .eventually(afterStop)
        .onComplete(
            done -> {
              VertxCloseHook.remove(vertx, this);
              ended.handle(how);
            });
  }

  private static Future<Void> closeInTime(Supplier<Future<?>> close) {
    return StopSteps.attempt(
        "release the locks and leases of the member's clients; they will expire",
        () -> close.get().timeout(Shutdown.RELEASE_MILLIS, TimeUnit.MILLISECONDS));
  }

  @Override
  public BalsaClient client() {
    return client;
  }

  @Override
  public List<Integer> clientPorts() {
    return member.clientPorts();
  }

  @Override
  public Future<Void> ended() {
    return awaitableEnd;
  }

  @Override
  public Future<Void> announceStop() {
    try {
      client.calls().announceClose();
    } catch (RejectedExecutionException e) {
      // Vert.x has closed, so nobody waits for work any more.
    }
    return AwaitableFuture.ifVirtual(member.announceStop());
  }

  @Override
  public Future<Void> stop() {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    boolean isCalledByWork = client.calls().noteClose();
    // Event-bus clients are left alone, because another member may serve them.
    Future<Void> stopped = stopAfterWork(EventBusClients.NONE);
    return isCalledByWork ? Future.succeededFuture() : AwaitableFuture.ifVirtual(stopped);
  }

  /**
   * Announces the stop because Vert.x closes, cancels the background work of the embedded and the
   * event-bus clients, and waits for that work. The member keeps serving.
   */
  @Override
  public Future<Void> endBackgroundWork() {
    var unused = announceStop(); // The stop itself waits for the handover.
    Future<?> workEnded =
        Future.join(
            StopSteps.attempt("end the embedded client's jobs", client::endBackgroundWork),
            busClients().compose(EventBusClients::endBackgroundWork));
    return Future.any(ended.future().otherwiseEmpty(), workEnded).mapEmpty();
  }

  /** Stops the member because Vert.x closes, and first drains the event-bus clients. */
  @Override
  public Future<Void> stopWithVertx() {
    return busClients().compose(found -> stopAfterWork(found).eventually(found::reopen));
  }

  private Future<EventBusClients> busClients() {
    return Future.succeededFuture(EventBusClients.NONE)
        .map(none -> servesEventBus ? EventBusClients.of(vertx) : none)
        .andThen(StopSteps.logFailure("find the event-bus clients"))
        .otherwise(EventBusClients.NONE);
  }

  private Future<Void> drainClient() {
    return StopSteps.attempt("drain the embedded client", client::drain);
  }

  private Future<Void> stopAfterWork(EventBusClients busClients) {
    // A member that has lost a task or an event loop cannot stop in order, but it ends.
    Promise<Void> stopped = Promise.promise();
    ended.future().onComplete(how -> stopped.tryComplete());
    if (!stopped.future().isComplete()) {
      Shutdown.stopMember(
              member::announceStop,
              () -> Future.join(drainClient(), busClients.drain()).mapEmpty(),
              () -> closeInTime(() -> Future.join(client.close(), busClients.released())),
              member::stop)
          .eventually(afterStop)
          .onComplete(none -> VertxCloseHook.remove(vertx, this))
          .onComplete(
              none -> stopped.tryComplete(),
              failure -> {
                if (!member.trap().hasDeadLoop()) {
                  stopped.tryFail(failure);
                }
              });
    }
    return stopped.future();
  }
}
