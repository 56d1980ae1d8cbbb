package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RefusedException;
import io.balsa.data.KeyProof;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestIdentity;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which user a request runs as. The member is configured with key stores, and requires both
 * client certificates and users.
 */
@Tag("extended")
class CertificateLoginTest {
  private static final String PASSWORD = "s3cret";
  private static final int PORT = Ports.free();
  private static final int PLAIN_PORT = Ports.free();
  private static final String URL = "https://127.0.0.1:" + PORT;
  private static final String PLAIN_URL = "http://127.0.0.1:" + PLAIN_PORT;
  private static final String KEY = "/v1/kv/k";

  @TempVertx private static Vertx vertx;
  @TempDir static Path dir;
  private static TestIdentity ca;
  private static TestIdentity root;
  private static TestIdentity ann;
  private static String token;

  @BeforeAll
  static void start() throws Exception {
    ca = TestIdentity.root("ca", 90);
    root = ca.leaf("root", 30);
    ann = ca.leaf("ann", 30);
    ca.leaf("member", 30).writeStore(dir.resolve("member.p12"), PASSWORD);
    root.writeStore(dir.resolve("root.p12"), PASSWORD);
    TestIdentity.write(dir.resolve("ca.p12"), TestIdentity.trustStore("PKCS12", ca), PASSWORD);
    TestIdentity.writePem(dir.resolve("ca.pem"), ca);
    TestIdentity.writePem(dir.resolve("root.pem"), root);
    root.writeKey(dir.resolve("root.key"));
    TestMember.start(
            vertx,
            TestMember.small(dir.resolve("data"))
                .setListenClientUrls(List.of(PLAIN_URL, URL))
                .setCertFile(file("member.p12"))
                .setKeystorePassword(PASSWORD)
                .setTrustedCaFile(file("ca.p12"))
                .setTruststorePassword(PASSWORD))
        .awaitReady();
    Http.send("PUT", PLAIN_URL + KEY, "v");
    String login = "{\"name\":\"root\",\"password\":\"x\"}";
    auth("user/add", login);
    auth("user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    auth("enable", "{}");
    token = auth("authenticate", login).getString("token");
  }

  private static JsonObject auth(String path, String body) {
    HttpResponse<String> response = Http.send("POST", PLAIN_URL + "/v3/auth/" + path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  private static String file(String name) {
    return dir.resolve(name).toString();
  }

  @Test
  void commandsRunAsTheCertificatesUser() {
    Map<String, String> variables =
        Map.of(
            "BALSA_ENDPOINTS", URL,
            "BALSA_CACERT", file("ca.p12"),
            "BALSA_TRUSTSTORE_PASSWORD", PASSWORD,
            "BALSA_CERT", file("root.p12"),
            "BALSA_KEYSTORE_PASSWORD", PASSWORD);

    for (String command : List.of("put a b", "get a", "status", "snapshot save " + file("b.db"))) {
      Console console = Console.run(variables, command.split(" ", 3));
      assertThat(console.exitCode()).as(console.err()).isZero();
    }
    assertThat(Console.run(variables, "get", "a", "--keystore-password", "guess").err())
        .contains("root.p12\": cannot be opened: the password is wrong (--keystore-password)")
        .doesNotContain("guess");
  }

  @Test
  void theJdkClientRunsAsTheCertificatesUser() {
    ClientSettings settings =
        new ClientSettings().endpoints(URL).trustStore(dir.resolve("ca.p12"), PASSWORD);
    try (BalsaStore store =
        BalsaStore.connect(settings.keyStore(dir.resolve("root.p12"), PASSWORD))) {
      assertThat(store.get("k")).isPresent();
      assertThat(store.counter("c").increment()).isEqualTo(1);
    }
    assertThatThrownBy(
            () -> BalsaStore.connect(settings.keyStore(dir.resolve("root.p12"), "guess")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(file("root.p12") + " cannot be opened: the password is wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "Ed25519"})
  void anyKindOfKeyProvesItself(String algorithm) throws Exception {
    BalsaClient client = client(ca.leaf("root", algorithm));

    assertThat(await(client.get("k").eventually(client::close))).isNotNull();
  }

  @Test
  void aUserHasOnlyItsOwnPermissionsAndALoginTakesPrecedence() {
    BalsaClient anonymous = client(ann);
    BalsaClient loggedIn =
        BalsaClient.create(vertx, options(() -> ann).setUser("root").setPassword("x"));

    assertThat(failure(anonymous.get("k").eventually(anonymous::close)))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("permission-denied"));
    assertThat(await(loggedIn.get("k").eventually(loggedIn::close))).isNotNull();
  }

  @Test
  void aRenewalChangesTheUserWithoutAnAnonymousRequest() {
    AtomicReference<TestIdentity> own = new AtomicReference<>(root);
    BalsaClient client = BalsaClient.create(vertx, options(own::get));
    await(client.get("k"));

    own.set(ann);

    assertThat(failure(getUntilRefused(client).eventually(client::close)))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("permission-denied"));
  }

  private static Future<Void> getUntilRefused(BalsaClient client) {
    return client.get("k").compose(item -> vertx.timer(5)).compose(none -> getUntilRefused(client));
  }

  @Test
  void aClientOfAnEventLoopReportsItsFileWithEachCallUntilItIsMended() throws Exception {
    Path late = ann.writeStore(dir.resolve("late.p12"), "another");
    BalsaClientOptions options =
        new BalsaClientOptions()
            .setEndpoints(List.of(URL))
            .setRequestTimeoutMillis(1_000)
            .setTrustedCaFile(file("ca.pem"))
            .setCertFile(late.toString())
            .setKeystorePassword(PASSWORD);
    Promise<BalsaClient> created = Promise.promise();
    vertx.runOnContext(none -> created.complete(BalsaClient.create(vertx, options)));
    BalsaClient client = await(created.future());

    until(
        () ->
            failure(client.get("k"))
                .getMessage()
                .contains(late + " cannot be opened: the password is wrong"));
    root.writeStore(late, PASSWORD);

    until(() -> await(client.get("k").map(true).otherwise(false)));
    await(client.close());
  }

  /**
   * A browser sends such requests for a web page: they carry the certificate, but the page cannot
   * use its key.
   */
  @Test
  void aCertificateWithoutAProofOfItsOwnKeyIsAnonymous() throws Exception {
    String proof = KeyProof.of(root.entry().getPrivateKey());
    String annsProof = KeyProof.of(ann.entry().getPrivateKey());

    for (String path : List.of(KEY, "/v3/auth/user/list")) {
      assertThat(status(path, KeyProof.HEADER, proof)).isEqualTo(200);
      assertThat(status(path, "accept", "*/*")).isIn(400, 401);
      for (String wrong : List.of("", "true", "not Base64", annsProof)) {
        assertThat(status(path, KeyProof.HEADER, wrong)).as(wrong).isIn(400, 401);
      }
    }
    assertThat(Http.get(PLAIN_PORT, KEY, KeyProof.HEADER, proof).statusCode()).isEqualTo(401);
  }

  @Test
  void aProxyDoesNotLendItsUserToItsClients() throws Exception {
    List<String> forwarded = new CopyOnWriteArrayList<>();
    HttpClientAgent upstream = asRoot(HttpVersion.HTTP_1_1);
    HttpServer proxy =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setSsl(true)
                    .setClientAuth(ClientAuth.REQUIRED)
                    .setKeyCertOptions(rootsKey())
                    .setTrustOptions(new PemTrustOptions().addCertPath(file("ca.pem"))))
            .requestHandler(
                request -> {
                  forwarded.add(request.getHeader(KeyProof.HEADER));
                  request.pause();
                  upstream
                      .request(request.method(), PORT, "127.0.0.1", request.uri())
                      .compose(
                          out -> {
                            out.headers().setAll(request.headers());
                            return out.send(request);
                          })
                      .onSuccess(in -> request.response().setStatusCode(in.statusCode()).send(in));
                });
    int port = await(proxy.listen(0, "127.0.0.1")).actualPort();

    Console console =
        Console.run(
            "get",
            "k",
            "--endpoints=https://127.0.0.1:" + port,
            "--cacert=" + file("ca.pem"),
            "--cert=" + TestIdentity.writePem(dir.resolve("ann.pem"), ann),
            "--key=" + ann.writeKey(dir.resolve("ann.key")));

    await(proxy.close().eventually(upstream::close));
    assertThat(forwarded).isNotEmpty().doesNotContainNull();
    assertThat(console.err()).contains("log in with --user");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Bearer ", "bearer ", "BEARER   "})
  void aTokenMayFollowBearer(String scheme) {
    String value = scheme + token;

    assertThat(Http.get(PLAIN_PORT, KEY, "Authorization", value).statusCode()).isEqualTo(200);
    assertThat(status("/v3/auth/user/list", "Authorization", value)).isEqualTo(200);
    for (String header : List.of("token", "authorization")) {
      assertThat(grpcStatus(header, value)).isEqualTo("0");
      assertThat(grpcStatus(header, scheme + "guess")).isEqualTo("16");
      assertThat(
              await(
                  vertx
                      .eventBus()
                      .request(
                          "balsa.kv",
                          new JsonObject().put("key", "k"),
                          new DeliveryOptions().addHeader("op", "get").addHeader(header, value))))
          .isNotNull();
    }
  }

  private static BalsaClient client(TestIdentity own) {
    return BalsaClient.create(vertx, options(() -> own));
  }

  private static BalsaClientOptions options(Supplier<TestIdentity> own) {
    return new BalsaClientOptions()
        .setEndpoints(List.of("127.0.0.1:" + PORT))
        .setTrustedCaFile(file("ca.pem"))
        .supplyTls(() -> own.get().entry(), null);
  }

  private static PemKeyCertOptions rootsKey() {
    return new PemKeyCertOptions().setCertPath(file("root.pem")).setKeyPath(file("root.key"));
  }

  private static HttpClientAgent asRoot(HttpVersion version) {
    return vertx.createHttpClient(
        new HttpClientOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setProtocolVersion(version)
            .setKeyCertOptions(rootsKey())
            .setTrustOptions(new PemTrustOptions().addCertPath(file("ca.pem"))));
  }

  /** Returns the HTTP status of a request over a new connection with root's certificate. */
  private static int status(String path, String header, String value) {
    HttpClientAgent http = asRoot(HttpVersion.HTTP_2);
    boolean isGet = path.equals(KEY);
    return await(
        http.request(isGet ? HttpMethod.GET : HttpMethod.POST, PORT, "127.0.0.1", path)
            .compose(request -> request.putHeader(header, value).send(isGet ? "" : "{}"))
            .map(response -> response.statusCode())
            .eventually(http::close));
  }

  /** Returns the gRPC status of a call that only root may make, sent to the port without TLS. */
  private static String grpcStatus(String header, String value) {
    HttpClientAgent http =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
    return await(
        http.request(HttpMethod.POST, PLAIN_PORT, "127.0.0.1", "/etcdserverpb.Auth/UserList")
            .compose(
                request ->
                    request
                        .putHeader("content-type", "application/grpc")
                        .putHeader(header, value)
                        .send(Buffer.buffer(new byte[5]))
                        .compose(response -> response.end().map(response)))
            .map(
                response ->
                    Objects.requireNonNullElse(
                        response.getHeader("grpc-status"), response.getTrailer("grpc-status")))
            .eventually(http::close));
  }
}
