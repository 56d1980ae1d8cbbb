package io.balsa.client.link.http;

import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Over TLS: both sides prove who they are, with files in PEM. */
@Tag("extended")
class HttpLinkTlsTest {
  @TempVertx private static Vertx vertx;
  private static final List<HttpVersion> VERSIONS = new CopyOnWriteArrayList<>();

  @TempDir static Path dir;
  private static HttpServer server;

  @BeforeAll
  static void start() throws Exception {
    TestKeys.makePem(dir, "member");
    TestKeys.makePem(dir, "client");
    TestKeys.makePem(dir, "stranger");
    server =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setSsl(true)
                    .setUseAlpn(true)
                    .setClientAuth(ClientAuth.REQUIRED)
                    .setKeyCertOptions(
                        new PemKeyCertOptions()
                            .setCertPath(file("member.pem"))
                            .setKeyPath(file("member.key")))
                    .setTrustOptions(new PemTrustOptions().addCertPath(file("client.pem"))))
            .requestHandler(
                request -> {
                  VERSIONS.add(request.version());
                  TestServer.WRITTEN.handle(request);
                });
    await(server.listen(0, "127.0.0.1"));
  }

  @Test
  void reachesWhoItTrustsAndWhoTrustsIt() {
    assertThat(await(put("member", "client", 20_000))).isEqualTo(new PutResult(12, 3));
    assertThat(VERSIONS).containsOnly(HttpVersion.HTTP_2);
  }

  @Test
  void sendsNothingToAStranger() {
    assertThat(failure(put("stranger", "client", 1_000)).kind()).isEqualTo("unreachable");
  }

  @Test
  void isNotLetInByWhoDoesNotTrustIt() {
    assertThat(failure(put("member", "stranger", 1_000)).status()).isEqualTo(503);
  }

  @Test
  void showsARenewedCertificateWithoutARestart() throws Exception {
    copy("stranger", "renewed");
    HttpLink link = link("member", "renewed", 1_000);
    assertThat(failure(put(link)).status()).isEqualTo(503);

    copy("client", "renewed");

    assertThat(await(putUntilTaken(link).eventually(link::close))).isEqualTo(new PutResult(12, 3));
  }

  private static void copy(String from, String to) throws IOException {
    for (String kind : List.of(".pem", ".key")) {
      Files.copy(dir.resolve(from + kind), dir.resolve(to + kind), REPLACE_EXISTING);
    }
  }

  private static Future<PutResult> putUntilTaken(HttpLink link) {
    return put(link).recover(refused -> putUntilTaken(link));
  }

  private static Future<PutResult> put(String trusted, String own, long timeoutMillis) {
    HttpLink link = link(trusted, own, timeoutMillis);
    return put(link).eventually(link::close);
  }

  private static Future<PutResult> put(HttpLink link) {
    return link.send(LinkCalls.put(Buffer.buffer("k"), Buffer.buffer("v"), new PutOptions()));
  }

  private static HttpLink link(String trusted, String own, long timeoutMillis) {
    return new HttpLink(
        vertx,
        new BalsaClientOptions()
            .setEndpoints(List.of("https://127.0.0.1:" + server.actualPort()))
            .setRequestTimeoutMillis(timeoutMillis)
            .setTrustedCaFile(file(trusted + ".pem"))
            .setCertFile(file(own + ".pem"))
            .setKeyFile(file(own + ".key")));
  }

  private static String file(String name) {
    return dir.resolve(name).toString();
  }
}
