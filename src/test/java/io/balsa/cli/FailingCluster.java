package io.balsa.cli;

import static io.balsa.kit.Await.await;

import io.balsa.BalsaOptions;
import io.balsa.api.eventbus.EventBusApi;
import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.client.BalsaClient;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.engine.DiskInput;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Ports;
import io.balsa.kit.TestMember;
import io.balsa.protocol.EventBusNames;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Three members in one Vert.x, of which one is made to fail. Until then clients reach only this
 * victim, so all that they open depends on it.
 */
final class FailingCluster implements AutoCloseable {
  // The defaults, for which the manual states its times.
  static final long ELECTION_MILLIS = 1_000;
  static final long REQUEST_MILLIS = 7_000;
  private static final Duration START = Duration.ofSeconds(60);
  private static final int VICTIM = 2;
  // After so long, the Hazelcast of a member takes a silent node off the event bus.
  private static final long SILENT_NODE_MILLIS = 5_000;

  enum Failure {
    /** Its connections are closed, and it says nothing before. */
    KILLED,
    /** Its connections stay, and nothing passes them or its part of the event bus. */
    FROZEN,
    /** It serves clients, but Raft's messages from and to it get lost. */
    CUT_OFF,
    REMOVED,
    /** A write to its log fails. */
    DISK
  }

  final Vertx vertx = Vertx.vertx();
  private final HttpClientAgent http = vertx.createHttpClient();
  private final List<TestMember> members;
  private final List<Addresses> addresses = new ArrayList<>();
  private final Supplier<Future<Void>> victimLeavesBus;
  private final FaultyProxy toVictim;
  private final int survivorPort = Ports.free(); // Closed until the victim fails.
  private final List<DeliveryContext<?>> held = new ArrayList<>(); // Of a frozen victim.
  private volatile Failure failure; // Null while there is none.

  FailingCluster(Path directory, boolean victimLeads) {
    members = TestMember.start(vertx, TestMember.cluster(3, directory, FailingCluster::options));
    members.forEach(member -> addresses.add(member.addresses()));
    ask(
        0,
        HttpMethod.POST,
        "/v1/leader",
        new JsonObject().put("member", name(victimLeads ? VICTIM : 0)).encode());
    victimLeavesBus = serveEventBus(VICTIM);
    members.get(VICTIM).balsa().ended().onComplete(ended -> victimLeavesBus.get());
    toVictim = FaultyProxy.start(vertx, members.get(VICTIM).port());
    vertx.eventBus().addOutboundInterceptor(this::sent).addInboundInterceptor(this::received);
  }

  private static String name(int index) {
    return "n" + (index + 1);
  }

  /** Of a small member. */
  static BalsaOptions options(Path directory) {
    return TestMember.options(directory).setEventBus("off").setQuotaBackendBytes(64 << 20);
  }

  /** The victim first. */
  List<String> endpoints() {
    return List.of(toVictim.url(), "http://127.0.0.1:" + survivorPort);
  }

  BalsaClient clientOfVictim() {
    return members.get(VICTIM).client();
  }

  BalsaClient clientOfSurvivor() {
    return members.get(0).client();
  }

  /** Opens the ways to the other members, and lets the victim fail. */
  void fail(Failure how) {
    FaultyProxy.start(vertx, survivorPort, members.get(1).port());
    serveEventBus(0);
    serveEventBus(1);
    failure = how;
    if (how == Failure.KILLED) {
      victimLeavesBus.get();
      toVictim.stop();
      members.get(VICTIM).balsa().stop();
    } else if (how == Failure.FROZEN) {
      toVictim.freeze();
      vertx.setTimer(SILENT_NODE_MILLIS, none -> victimLeavesBus.get());
    } else if (how == Failure.REMOVED) {
      ask(0, HttpMethod.DELETE, "/v1/members/" + name(VICTIM), "");
    } else if (how == Failure.DISK) {
      clientOfSurvivor().put("last", "straw");
    }
  }

  /** Puts a member on the event bus, and returns what takes it off. */
  private Supplier<Future<Void>> serveEventBus(int index) {
    EventBusApi api =
        new EventBusApi(
            vertx,
            EventBusOptions.of(false, 1 << 20, REQUEST_MILLIS),
            addresses.get(index),
            new ApiMemoryUsage());
    Context context = ((VertxInternal) vertx).createEventLoopContext();
    await(on(context, api::start));
    return () -> on(context, api::stop);
  }

  private static Future<Void> on(Context context, Supplier<Future<Void>> work) {
    return Future.future(done -> context.runOnContext(none -> work.get().onComplete(done)));
  }

  /** A frozen victim goes on. */
  synchronized void thaw() {
    if (failure == Failure.FROZEN) {
      held.forEach(DeliveryContext::next);
      held.clear();
      failure = null;
      toVictim.thaw();
    }
  }

  private void sent(DeliveryContext<Object> delivery) {
    boolean isOfVictim = delivery.message().address().startsWith(addresses.get(VICTIM).prefix());
    Object body = delivery.body();
    boolean isOfRaft =
        isOfVictim && (body instanceof PeerInput.Send || body instanceof RaftInput.FromPeer);
    boolean isLastWord = "ended".equals(delivery.message().headers().get(EventBusNames.EVENT));
    boolean isLost =
        (isOfRaft && (failure == Failure.KILLED || failure == Failure.CUT_OFF))
            || (isLastWord && (failure == Failure.KILLED || failure == Failure.FROZEN));
    if (!isLost && !(isOfVictim && hold(delivery))) {
      delivery.next();
    }
  }

  private synchronized boolean hold(DeliveryContext<?> delivery) {
    return failure == Failure.FROZEN && held.add(delivery);
  }

  /** On the thread of the receiver. An interrupt closes the file that the thread writes next. */
  private void received(DeliveryContext<Object> delivery) {
    if (failure == Failure.DISK
        && delivery.body() instanceof DiskInput.Append
        && delivery.message().address().equals(addresses.get(VICTIM).disk())) {
      Thread.currentThread().interrupt();
    }
    delivery.next();
  }

  /** Repeats a request until it succeeds: there may be no leader yet. */
  private JsonObject ask(int index, HttpMethod method, String path, String body) {
    return Await.value(
        method + " " + path,
        START,
        () ->
            await(
                http.request(method, members.get(index).port(), "127.0.0.1", path)
                    .compose(request -> send(request, body))));
  }

  /** On the request's context: from another thread, the body may pass before it is asked for. */
  private static Future<Optional<JsonObject>> send(HttpClientRequest request, String body) {
    return request
        .send(body)
        .compose(
            answer ->
                answer
                    .body()
                    .map(
                        json ->
                            Optional.of(json.toJsonObject())
                                .filter(any -> answer.statusCode() == 200)));
  }

  @Override
  public void close() {
    thaw();
    await(vertx.close());
  }
}
