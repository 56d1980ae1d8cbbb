package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static io.balsa.kit.Held.held;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestMember;
import io.balsa.net.Certificates;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates whose files are replaced under a running member. */
@Tag("extended")
class CertificateRenewalTest {
  @TempVertx private static Vertx vertx;
  private static final Set<String> SHOWN_BY_MEMBER = ConcurrentHashMap.newKeySet();

  @TempDir static Path dir;
  private static TestAuthority authority;
  private static int clientPort;
  private static int peerPort;
  private static LogLines log;

  /** The member has another one, which is nothing but a server that looks at who calls it. */
  @BeforeAll
  static void start() throws Exception {
    log = LogLines.of(Certificates.class.getPackage());
    authority = new TestAuthority(dir, "authority");
    authority.issue("first");
    authority.issue("second");
    authority.issue("third");
    install("first.pem", "live.pem");
    install("first.key", "live.key");
    HttpServer other =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setSsl(true)
                    .setUseAlpn(true)
                    .setClientAuth(ClientAuth.REQUIRED)
                    .setKeyCertOptions(
                        new PemKeyCertOptions()
                            .setCertPath(file("first.pem"))
                            .setKeyPath(file("first.key")))
                    .setTrustOptions(new PemTrustOptions().addCertPath(file("authority.pem"))))
            .connectionHandler(
                connection -> {
                  SHOWN_BY_MEMBER.add(subject(connection.sslSession()));
                  connection.close();
                })
            .requestHandler(request -> {});
    await(other.listen(0, "127.0.0.1"));
    clientPort = Ports.free();
    peerPort = Ports.free();
    String peerUrl = "https://127.0.0.1:" + peerPort;
    TestMember.start(
        vertx,
        new BalsaOptions()
            .setName("a")
            .setDataDir(dir.resolve("data").toString())
            .setListenClientUrls(List.of("https://127.0.0.1:" + clientPort))
            .setListenPeerUrl(peerUrl)
            .setInitialCluster("a=" + peerUrl + ",b=https://127.0.0.1:" + other.actualPort())
            .setCertFile(file("live.pem"))
            .setKeyFile(file("live.key"))
            .setPeerCertFile(file("live.pem"))
            .setPeerKeyFile(file("live.key"))
            .setPeerTrustedCaFile(file("authority.pem"))
            .setPeerCertAllowedCn(List.of("first", "second")));
  }

  @AfterAll
  static void stop() {
    log.close();
  }

  @Test
  void everyConnectionIsServedWhileTheFilesAreReplaced() throws Exception {
    AtomicInteger answered = new AtomicInteger();
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    AtomicBoolean over = new AtomicBoolean();
    HttpClient client = client();
    for (int i = 0; i < 2; i++) {
      askOnAndOn(client, answered, failures, over);
    }
    until("served", () -> answered.get() > 10);

    install("second.key", "live.key"); // They do not fit until the other one has come.
    until("told", () -> log.count("WARN", "live.key is not the key of the certificate") == 2);
    assertThat(subject(clientPort)).isEqualTo("CN=first");
    install("second.pem", "live.pem");

    until("on the client port", () -> subject(clientPort).equals("CN=second"));
    until("on the peer port", () -> subject(peerPort).equals("CN=second"));
    until("when it calls", () -> SHOWN_BY_MEMBER.contains("CN=second"));
    int before = answered.get();
    until("still served", () -> answered.get() > before + 10);
    over.set(true);
    assertThat(failures).isEmpty();
    assertThat(log.count("WARN", "live.key is not the key of the certificate")).isEqualTo(2);
    assertThat(
            log.count(
                "INFO", "certificate in use for=\"client port of a\" subject=\"CN=second\" until="))
        .isEqualTo(1);
  }

  @Test
  void onThePeerPortOnlyAllowedNamesAreServed() {
    HttpClient third = client();

    HttpClientResponse refusal =
        await(
            third
                .request(HttpMethod.POST, peerPort, "127.0.0.1", "/balsa.peer.v1.Peer/Describe")
                .compose(HttpClientRequest::send));

    assertThat(refusal.getHeader("grpc-status")).isEqualTo("7");
    assertThat(refusal.getHeader("grpc-message"))
        .isEqualTo(
            "certificate of CN%3Dthird%3A its common name must be one of %5Bfirst%2C second%5D");
    await(third.close());
  }

  private static void askOnAndOn(
      HttpClient client, AtomicInteger answered, Queue<Throwable> failures, AtomicBoolean over) {
    client
        .request(HttpMethod.GET, clientPort, "127.0.0.1", "/livez")
        .compose(request -> request.send().compose(response -> response.end()))
        .onFailure(failures::add)
        .onSuccess(none -> answered.incrementAndGet())
        .onComplete(
            done -> {
              if (!over.get()) {
                askOnAndOn(client, answered, failures, over);
              }
            });
  }

  private static String subject(int port) {
    HttpClient client =
        vertx.createHttpClient(options().setUseAlpn(true).setProtocolVersion(HttpVersion.HTTP_2));
    try {
      return await(
          client
              .request(HttpMethod.GET, port, "127.0.0.1", "/livez")
              .map(
                  request -> {
                    assertThat(request.version()).isEqualTo(HttpVersion.HTTP_2);
                    return subject(request.connection().sslSession());
                  }));
    } finally {
      client.close();
    }
  }

  private static String subject(SSLSession session) {
    try {
      return ((X509Certificate) session.getPeerCertificates()[0])
          .getSubjectX500Principal()
          .getName();
    } catch (SSLPeerUnverifiedException e) {
      throw new AssertionError(e);
    }
  }

  /** Each request on a connection of its own. */
  private static HttpClient client() {
    return held(
        vertx.createHttpClient(
            options().setKeepAlive(false), new PoolOptions().setHttp1MaxSize(4)));
  }

  private static HttpClientOptions options() {
    return new HttpClientOptions()
        .setSsl(true)
        .setKeyCertOptions(
            new PemKeyCertOptions().setCertPath(file("third.pem")).setKeyPath(file("third.key")))
        .setTrustOptions(new PemTrustOptions().addCertPath(file("authority.pem")));
  }

  private static void install(String from, String to) throws Exception {
    Path next = dir.resolve(to + ".next");
    Files.copy(dir.resolve(from), next, StandardCopyOption.REPLACE_EXISTING);
    Files.move(next, dir.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  private static String file(String name) {
    return dir.resolve(name).toString();
  }
}
