package io.balsa.client.link.http;

import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.Identity;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.link.Fault;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Endpoint;
import io.balsa.engine.request.Request.LockWait.Until;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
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
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On behalf of a user: the token is got, renewed, and what is refused for good ends. */
@Tag("extended")
class HttpLinkUserTest {
  private static final Buffer VALUE = Buffer.buffer("v");
  private static final String LOGIN = "/v3/auth/authenticate";

  @TempVertx private Vertx vertx;
  private final List<String> ends = new CopyOnWriteArrayList<>();
  @TempDir private Path dir;

  private BalsaClientOptions options(String... urls) {
    return new BalsaClientOptions().setEndpoints(List.of(urls));
  }

  private BalsaClient client(String user, String password, String... urls) {
    return BalsaClient.create(vertx, options(urls).setUser(user).setPassword(password));
  }

  private TestMember member() {
    return TestMember.start(vertx, TestMember.options(dir));
  }

  private static void assertRefused(Future<?> future, int status, String kind) {
    BalsaException failure = failure(future);
    assertThat(failure).isInstanceOf(RefusedException.class);
    assertThat(failure.status() + " " + failure.kind()).isEqualTo(status + " " + kind);
  }

  /** What comes of a watch: revisions, and how it ends. */
  private List<Long> take(WatchStream stream) {
    List<Long> revisions = new CopyOnWriteArrayList<>();
    stream
        .exceptionHandler(failure -> ends.add(((RefusedException) failure).kind()))
        .endHandler(none -> ends.add("end"))
        .handler(event -> revisions.add(event.revision()));
    return revisions;
  }

  // ---- Against a member

  @Test
  void asksOnBehalfOfItsUser() throws Exception {
    String url = member().url();
    new TestUsers(url).enable();
    BalsaClient user = client("u", "upw", url);

    assertThat(await(user.put("k", VALUE)).version()).isEqualTo(1);
    assertThat(await(user.get("k")).value()).isEqualTo(VALUE);
    assertThat(await(user.whoAmI())).isEqualTo(new Identity("u", List.of("r"), false));
    assertRefused(user.put("x", VALUE), 403, "permission-denied");
    assertRefused(user.get("x"), 403, "permission-denied");
    assertThat(await(client("root", "rootpw", url).put("x", VALUE)).version()).isEqualTo(1);
    assertRefused(BalsaClient.create(vertx, options(url)).get("k"), 401, "no-credentials");
    assertRefused(client("u", "wrong", url).get("k"), 401, "login-refused");
    assertThat(failure(client("nobody", null, url).get("k")))
        .hasMessage(
            url + ": user nobody: etcdserver: authentication failed, invalid user ID or password");
  }

  @Test
  void getsAnotherTokenForOneThatIsNotGoodAnyMore() throws Exception {
    String url = member().url();
    TestUsers users = new TestUsers(url).enable();
    BalsaClient user = client("u", "upw", url);
    await(user.put("k", VALUE));

    users.post(users.token("root"), "auth/user/changepw", "{'name':'u','password':'upw'}");
    assertThat(await(user.put("k", VALUE)).version()).isEqualTo(2);
    users.post(users.token("root"), "auth/user/changepw", "{'name':'u','password':'other'}");
    assertRefused(user.put("k", VALUE), 401, "login-refused");
  }

  @Test
  void goesOnWhenUsersAreEnforcedWhileItIsAtWork() throws Exception {
    String url = member().url();
    TestUsers users = new TestUsers(url).make();
    BalsaClient user = client("u", "upw", url);
    BalsaClient nobody = BalsaClient.create(vertx, options(url));
    List<Long> seen = take(await(user.watch(WatchOptions.ofPrefix("k"))));
    List<String> nobodysEnds = new CopyOnWriteArrayList<>();
    await(nobody.watch(WatchOptions.ofPrefix("k")))
        .exceptionHandler(failure -> nobodysEnds.add(((RefusedException) failure).kind()))
        .handler(event -> {});
    await(user.put("k", VALUE));

    users.post(null, "auth/enable", "{}");

    PutResult put = await(user.put("k", VALUE));
    until(() -> seen.size() == 2);
    assertThat(seen).containsExactly(put.revision() - 1, put.revision());
    until(() -> !nobodysEnds.isEmpty());
    assertThat(nobodysEnds).containsExactly("no-credentials");
  }

  @Test
  void aWatchEndsWithTheRefusal() throws Exception {
    String url = member().url();
    TestUsers users = new TestUsers(url).enable();
    BalsaClient user = client("u", "upw", url);
    List<Long> seen = take(await(user.watch(WatchOptions.ofPrefix("k"))));
    await(user.put("k", VALUE));
    until(() -> seen.size() == 1);

    users.forbid(users.token("root"));
    await(client("root", "rootpw", url).put("k", VALUE));

    until(() -> ends.size() == 2);
    assertThat(ends).containsExactly("permission-denied", "end");
    assertThat(seen).hasSize(1);
    assertRefused(user.watch(WatchOptions.ofPrefix("k")), 403, "permission-denied");
    assertRefused(user.watch(WatchOptions.ofPrefix("k").setFrom(1)), 403, "permission-denied");
  }

  @Test
  void aLoginLeavesASilentConnection() throws Exception {
    TestMember member = member();
    TestUsers users = new TestUsers(member.url()).enable();
    FaultyProxy balancer = FaultyProxy.start(vertx, member.port());
    BalsaClient user = client("u", "upw", balancer.url());
    await(user.put("k", VALUE));
    users.post(users.token("root"), "auth/user/changepw", "{'name':'u','password':'other'}");
    assertRefused(user.get("k"), 401, "login-refused");
    users.post(users.token("root"), "auth/user/changepw", "{'name':'u','password':'upw'}");

    balancer.freezeOpenConnections();

    assertThat(await(user.put("k", VALUE)).version()).isEqualTo(2);
  }

  // ---- Against servers that misbehave

  private static Handler<HttpServerRequest> token(AtomicInteger logins) {
    return request -> request.response().end("{\"token\":\"t" + logins.incrementAndGet() + "\"}");
  }

  private TestServer server(Handler<HttpServerRequest> login, Handler<HttpServerRequest> others) {
    return new TestServer(
        vertx, request -> (request.path().equals(LOGIN) ? login : others).handle(request));
  }

  private static List<String> tokens(TestServer server) {
    return server.requests.stream()
        .filter(request -> !request.path().equals(LOGIN))
        .map(request -> request.getHeader("authorization"))
        .toList();
  }

  @Test
  void renewsATokenOnceAndNotForEver() {
    AtomicInteger logins = new AtomicInteger();
    TestServer server = server(token(logins), TestServer.problem(401, "token-invalid", "refused"));

    assertRefused(client("u", "pw", server.url()).put("k", VALUE), 401, "token-invalid");

    assertThat(tokens(server)).containsExactly("t1", "t2");
    assertThat(logins).hasValue(2);
  }

  @Test
  void logsInAgainForAsLongAsRolesKeepChanging() {
    List<Function<HttpLink, Future<?>>> ways =
        List.of(
            link -> link.send(LinkCalls.put(VALUE, VALUE, new PutOptions())),
            link -> link.send(LinkCalls.waitForLock("balsa/lock/a/1", 1, Until.FIRST)),
            link -> link.send(LinkCalls.keepAlive("7a")),
            link -> link.watch(WatchOptions.ofKey("k"), new TestSink()));
    for (Function<HttpLink, Future<?>> way : ways) {
      Handler<HttpServerRequest> stale = TestServer.problem(401, "token-stale", "refused");
      Handler<HttpServerRequest> denied = TestServer.problem(403, "permission-denied", "refused");
      TestServer server =
          server(
              token(new AtomicInteger()),
              request ->
                  ("t4".equals(request.getHeader("authorization")) ? denied : stale)
                      .handle(request));
      HttpLink link = new HttpLink(vertx, options(server.url()).setUser("u"));

      assertRefused(way.apply(link), 403, "permission-denied");

      assertThat(tokens(server)).containsExactly("t1", "t2", "t3", "t4");
      await(link.close());
    }
  }

  @Test
  void aStaleTokenIsRenewedOnEtcdsGatewayToo() {
    Fault fault =
        EtcdGateway.fault(
            JsonObject.of("code", 3, "message", "etcdserver: revision of auth store is old"));

    assertThat(fault.status() + " " + fault.kind()).isEqualTo("401 token-stale");
  }

  @Test
  void manyRequestsShareOneLogin() {
    AtomicInteger logins = new AtomicInteger();
    Handler<HttpServerRequest> old = TestServer.problem(401, "token-invalid", "refused");
    TestServer server =
        server(
            token(logins),
            request ->
                ("t1".equals(request.getHeader("authorization")) ? old : TestServer.WRITTEN)
                    .handle(request));
    BalsaClient client = client("u", "pw", server.url());
    List<Future<PutResult>> puts = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      puts.add(client.put("k", VALUE));
    }

    puts.forEach(Await::await);

    assertThat(logins).hasValue(2);
  }

  @Test
  void requestsThatFailOverByThemselvesShareOneLoginAtEachEndpoint() {
    AtomicInteger logins = new AtomicInteger();
    Promise<Void> mayAnswer = Promise.promise();
    Handler<HttpServerRequest> slow =
        request -> mayAnswer.future().onSuccess(_ -> token(logins).handle(request));
    List<String> urls =
        List.of(server(slow, TestServer.WRITTEN).url(), server(slow, TestServer.WRITTEN).url());
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(urls).setUser("u");
    Connections connections =
        new Connections(
            vertx, options, null, new HttpClientOptions(), (_, _) -> {}, _ -> {}, _ -> {});
    Login login = Login.of(vertx, connections, options);
    List<Future<String>> tokens = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      tokens.add(login.token(Endpoint.parse(urls.get(i % 2)).orElseThrow(), 60_000));
    }

    mayAnswer.complete();

    tokens.forEach(Await::await);
    assertThat(logins).hasValue(2);
  }

  @Test
  void asksTheNextMemberWhereThereIsNoAnswerToALogin() {
    for (Handler<HttpServerRequest> answer :
        List.of(
            TestServer.SILENT,
            TestServer.CLOSES,
            TestServer.NOT_BALSA,
            TestServer.problem(429, "too-many-requests", "refused"))) {
      TestServer bad = server(answer, TestServer.WRITTEN);
      AtomicInteger logins = new AtomicInteger();
      TestServer good = server(token(logins), TestServer.WRITTEN);

      BalsaClient client =
          BalsaClient.create(
              vertx,
              options(bad.url(), good.url())
                  .setUser("u")
                  .setPassword("pw")
                  .setRequestTimeoutMillis(4_000));

      assertThat(await(client.put("k", VALUE)).revision()).isEqualTo(12);
      // The cluster check logs in there too, before or after the call.
      assertThat(tokens(good)).singleElement().asString().startsWith("t");
    }
  }

  @Test
  void aRequestThatWaitsForALoginIsRefusedInTime() {
    TestServer server = server(TestServer.SILENT, TestServer.WRITTEN);
    BalsaClient client =
        BalsaClient.create(
            vertx, options(server.url()).setUser("u").setRequestTimeoutMillis(1_000));

    BalsaException failure = failure(client.put("k", VALUE));

    assertThat(failure).isInstanceOf(RefusedException.class);
    assertThat(failure.status()).isIn(503, 504);
    assertThat(tokens(server)).isEmpty();
  }

  @Test
  void aWatchIsRefusedForGoodWhenItsTokenWasRenewedInVain() {
    AtomicInteger logins = new AtomicInteger();
    TestServer server =
        server(
            token(logins),
            request ->
                TestServer.binaryResponse(request)
                    .end(
                        TestServer.binary(
                            "{\"event\":\"denied\",\"status\":401,\"kind\":\"token-invalid\","
                                + "\"detail\":\"no\"}")));

    assertRefused(
        client("u", "pw", server.url()).watch(WatchOptions.ofKey("k").setFrom(1)),
        401,
        "token-invalid");
    assertThat(tokens(server)).containsExactly("t1", "t2");
  }
}
