package io.balsa.client.link.http;

import static io.balsa.client.link.http.TestServer.binary;
import static io.balsa.client.link.http.TestServer.binaryResponse;
import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RefusedException;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each call of a batch ends as it would have alone, whatever becomes of the batch. */
class BatchesTest {
  private static final PutResult ALONE = new PutResult(12, 3);
  private static final PutResult CARRIED = new PutResult(20, 1);
  private static final String FIRST = "{\"call\":0,\"result\":{\"revision\":20,\"version\":1}}\n";
  private static final String SECOND = FIRST.replace("\"call\":0", "\"call\":1");
  private static final Handler<HttpServerRequest> BOTH =
      request -> binaryResponse(request).end(binary(SECOND + FIRST));

  @TempVertx private static Vertx vertx;
  @TempMember private static TestMember member;

  private final List<HttpLink> links = new ArrayList<>();
  private final List<TestServer> servers = new ArrayList<>();

  /** A member that answers writes, and batches with calls as a test says. */
  private final class Stub {
    final AtomicInteger singles = new AtomicInteger();
    final AtomicInteger probes = new AtomicInteger();
    final List<String> batches = new CopyOnWriteArrayList<>();
    final TestServer server = new TestServer(vertx, this::answer);
    volatile Handler<HttpServerRequest> onProbe = request -> binaryResponse(request).end();
    volatile Handler<HttpServerRequest> onBatch = BOTH;
    volatile Handler<HttpServerRequest> onSingle = TestServer.WRITTEN;
    volatile boolean isLeader;

    Stub() {
      server.takesBatches = true;
      servers.add(server);
    }

    private void answer(HttpServerRequest request) {
      request.response().putHeader("balsa-leader", Boolean.toString(isLeader));
      if (!request.path().equals("/v1/batch")) {
        singles.incrementAndGet();
        onSingle.handle(request);
      } else if (server.bodies.get(request).isEmpty()) {
        probes.incrementAndGet();
        onProbe.handle(request);
      } else {
        batches.add(server.bodies.get(request));
        onBatch.handle(request);
      }
    }

    /** A link that has learnt that this stub takes batches, which has forgotten the requests. */
    HttpLink batchingLink(long timeoutMillis, String... otherUrls) {
      List<String> urls = Stream.concat(Stream.of(server.url()), Stream.of(otherUrls)).toList();
      isLeader = true;
      HttpLink link = link(options(urls).setRequestTimeoutMillis(timeoutMillis));
      until(() -> await(Future.all(twoPuts(link, false))).resultAt(0).equals(CARRIED));
      singles.set(0);
      batches.clear();
      return link;
    }
  }

  @AfterEach
  void close() {
    links.forEach(link -> await(link.close()));
    servers.forEach(TestServer::close);
  }

  @Test
  void aLoneCallIsABatchOfOne() {
    Stub stub = new Stub();
    stub.onBatch = body(FIRST);
    HttpLink link = link(options(List.of(stub.server.url())));

    until(() -> await(put(link, "k", null)).equals(CARRIED));

    assertThat(stub.batches).singleElement().asString().containsOnlyOnce("timeoutMs");
  }

  @Test
  void callsOfSeveralRequestContextsShareABatchAndCompleteOnTheirOwn() {
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000);

    List<Future<Boolean>> calls =
        inOneTurn(
            2,
            i -> {
              ContextInternal own = ContextInternal.current().duplicate();
              Promise<Boolean> isOnOwn = Promise.promise();
              own.emit(
                  none ->
                      put(link, "k", null)
                          .onSuccess(done -> isOnOwn.complete(Vertx.currentContext() == own)));
              return isOnOwn.future();
            });

    assertThat(await(Future.all(calls)).<Boolean>list()).containsExactly(true, true);
    assertThat(stub.batches).hasSize(1);
  }

  static Stream<Arguments> notTaken() {
    return Stream.of(
        Arguments.of("member, format", TestServer.problem(400, "invalid", "refused")),
        Arguments.of("proxy, format", status(415)),
        Arguments.of("proxy, path", status(404)),
        Arguments.of("proxy, route", status(405)),
        Arguments.of("proxy, size", status(413)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notTaken")
  void callsOfARejectedBatchGoAloneAndSoDoLaterOnes(
      String name, Handler<HttpServerRequest> answer) {
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000);
    stub.onBatch = answer;

    for (int round = 0; round < 3; round++) {
      assertThat(await(Future.all(twoPuts(link, false))).list()).containsExactly(ALONE, ALONE);
    }

    assertThat(stub.batches).hasSize(1);
    assertThat(stub.singles).hasValue(6);
  }

  static Stream<Arguments> uncertain() {
    return Stream.of(
        Arguments.of("closes", TestServer.CLOSES),
        Arguments.of("not Balsa", TestServer.NOT_BALSA),
        Arguments.of("bad gateway", status(502)),
        Arguments.of("forbidden", status(403)),
        Arguments.of("unknown", TestServer.problem(503, "internal", "unknown")),
        Arguments.of("no answers", body("")),
        Arguments.of("malformed", body("welcome\n" + FIRST)),
        Arguments.of("no outcome", body("{\"call\":0}\n")),
        Arguments.of("no such call", body("{\"call\":2,\"alone\":true}\n")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("uncertain")
  void ofAnUncertainBatchOnlyTheWriteWithAKeyIsSentAgain(
      String name, Handler<HttpServerRequest> answer) {
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000);
    stub.onBatch = answer;

    List<Future<PutResult>> puts = twoPuts(link, true);

    assertThat(failure(puts.get(0))).isInstanceOf(OutcomeUnknownException.class);
    assertThat(await(puts.get(1))).isEqualTo(ALONE);
    assertThat(stub.singles).hasValue(1);
    assertThat(stub.batches.get(0)).containsOnlyOnce("idempotencyKey").containsOnlyOnce("7a-5");
    List<HttpServerRequest> requests = stub.server.requests;
    assertThat(requests.get(requests.size() - 1).getHeader("idempotency-key"))
        .isEqualTo("\"7a-5\"");
  }

  @Test
  void aBatchThatIsAnsweredInJsonFailsWithTheCause() {
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000);
    stub.onBatch =
        request ->
            request
                .response()
                .putHeader("content-type", "application/x-ndjson")
                .end(FIRST + SECOND);

    assertThat(failure(twoPuts(link, false).get(0)))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("let a proxy pass on the header Accept");
  }

  static Stream<Arguments> badProbes() {
    Handler<HttpServerRequest> resets = request -> request.response().reset();
    return Stream.of(
        Arguments.of("not found", status(404)),
        Arguments.of("forbidden", status(403)),
        Arguments.of("not Balsa", TestServer.NOT_BALSA),
        Arguments.of("resets", resets),
        Arguments.of("silent", TestServer.SILENT));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("badProbes")
  void noCallIsRiskedAtAnEndpointThatFailsAnEmptyBatch(
      String name, Handler<HttpServerRequest> answer) {
    Stub stub = new Stub();
    stub.onProbe = answer;
    HttpLink link = link(options(List.of(stub.server.url())));

    for (int round = 0; round < 5; round++) {
      assertThat(await(Future.all(twoPuts(link, false))).list()).containsExactly(ALONE, ALONE);
    }

    assertThat(stub.probes.get()).isPositive();
    assertThat(stub.batches).isEmpty();
  }

  @Test
  void aBatchThatAMemberRefusesIsRepeatedElsewhere() {
    Stub other = new Stub();
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000, other.server.url());
    stub.onBatch = TestServer.problem(503, "stopping", "refused");

    assertThat(await(Future.all(twoPuts(link, false))).list()).containsExactly(ALONE, ALONE);
    assertThat(other.singles).hasValue(2);
  }

  @Test
  void anAnswerDoesNotWaitForTheOthersAndOutlivesTheConnection() {
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(7_000);
    stub.onBatch =
        request ->
            binaryResponse(request)
                .setChunked(true)
                .write(binary(SECOND).appendBuffer(binary(FIRST), 0, 9));

    List<Future<PutResult>> puts = twoPuts(link, false);

    assertThat(await(puts.get(1))).isEqualTo(CARRIED);
    assertThat(puts.get(0).isComplete()).isFalse();
    stub.server.requests.get(0).connection().close();
    assertThat(failure(puts.get(0))).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void aCallKeepsItsShorterTimeLimitInASilentBatch() {
    Stub other = new Stub();
    Stub stub = new Stub();
    HttpLink link = stub.batchingLink(2_000, other.server.url());
    stub.onBatch = TestServer.SILENT;

    List<Future<PutResult>> puts = twoPuts(link, true);

    assertThat(await(puts.get(1))).as("left time for another member").isEqualTo(ALONE);
    await(link.close());
    assertThat(failure(puts.get(0))).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void writesMoveToTheLeaderAndLeaveItWhenItFails() {
    Stub follower = new Stub();
    Stub leader = new Stub();
    leader.isLeader = true;
    follower.onBatch = body(FIRST);
    leader.onBatch = body(FIRST);
    HttpLink link = link(options(List.of(follower.server.url(), leader.server.url())));

    until(() -> await(put(link, "k", null)).equals(CARRIED) && !leader.batches.isEmpty());
    leader.onBatch = TestServer.problem(503, "stopping", "refused");
    await(put(link, "k", null));
    leader.singles.set(0);
    leader.batches.clear();
    for (int i = 0; i < 5; i++) {
      await(put(link, "k", null));
    }

    assertThat(leader.singles).hasValue(0);
    assertThat(leader.batches).isEmpty();
  }

  @Test
  void aMemberAnswersEachOfManyCallsOverEitherVersionOfHttp() {
    new TestUsers(member.url()).enable();
    BalsaClientOptions user = options(List.of(member.url())).setUser("u").setPassword("upw");
    HttpLink http1 = new HttpLink(vertx, user, ClientLimits.DEFAULT, new HttpClientOptions(), true);
    links.add(http1);

    assertAnswersEachCall(link(user), "k\n");
    assertAnswersEachCall(http1, "k\"");
  }

  private static void assertAnswersEachCall(HttpLink link, String prefix) {
    long atFirst = batchesServed();
    until(
        () -> await(Future.all(twoPuts(link, false))).succeeded() && batchesServed() > atFirst + 1);
    long before = batchesServed();
    // A denied key, and a value that is written alone but read in a batch.
    IntFunction<Buffer> key = i -> Buffer.buffer(i == 7 ? "other" : prefix + i);
    IntFunction<Buffer> value = i -> Buffer.buffer(new byte[i == 9 ? 50_000 : i]).appendInt(-i);

    List<Future<PutResult>> puts =
        inOneTurn(
            200, i -> link.send(LinkCalls.put(key.apply(i), value.apply(i), new PutOptions())));
    await(Future.join(puts).otherwiseEmpty());
    List<Future<KeyValue>> gets =
        inOneTurn(201, i -> link.send(LinkCalls.get(key.apply(i), new GetOptions())));

    assertThat(failure(puts.get(7))).isInstanceOf(RefusedException.class);
    assertThat(failure(gets.get(7)).kind()).isEqualTo("permission-denied");
    assertThat(await(gets.get(200))).isNull();
    for (int i = 0; i < 200; i++) {
      if (i != 7) {
        long revision = await(puts.get(i)).revision();
        assertThat(await(gets.get(i)))
            .isEqualTo(new KeyValue(key.apply(i), value.apply(i), revision, revision, 1, null));
      }
    }
    await(Future.all(twoPuts(link, false))); // No batch has failed, or these would go alone.
    until(() -> batchesServed() >= before + 5);
  }

  private static long batchesServed() {
    return Http.get(member.port(), "/metrics")
        .body()
        .lines()
        .filter(line -> line.contains("_count{method=\"POST\",route=\"/v1/batch\""))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private static Handler<HttpServerRequest> body(String text) {
    return request -> binaryResponse(request).end(binary(text));
  }

  private static Handler<HttpServerRequest> status(int status) {
    return request -> request.response().setStatusCode(status).end("<html>proxy</html>");
  }

  private static BalsaClientOptions options(List<String> urls) {
    return new BalsaClientOptions().setEndpoints(urls);
  }

  private HttpLink link(BalsaClientOptions options) {
    HttpLink link = new HttpLink(vertx, options);
    links.add(link);
    return link;
  }

  private static Future<PutResult> put(HttpLink link, String key, OnceKey once) {
    return link.send(
        LinkCalls.put(Buffer.buffer(key), Buffer.buffer("v"), new PutOptions()).once(once));
  }

  private static List<Future<PutResult>> twoPuts(HttpLink link, boolean secondHasKey) {
    return inOneTurn(
        2, i -> put(link, "k" + i, i == 1 && secondHasKey ? new OnceKey("7a", 5) : null));
  }

  private static <T> List<Future<T>> inOneTurn(int count, IntFunction<Future<T>> call) {
    Promise<List<Future<T>>> calls = Promise.promise();
    vertx.runOnContext(none -> calls.complete(IntStream.range(0, count).mapToObj(call).toList()));
    return await(calls.future());
  }
}
