package io.balsa.member;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.BalsaOptionsAccess;
import io.balsa.config.MemberConfig;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Vert.x lets the servers of one application share an address; two stores must not. */
class SharedAddressTest {
  @TempVertx private static Vertx vertx;
  private static final String HOST = "127.0.0.1";

  @TempDir private Path dir;

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 127.0.0.1", "0.0.0.0, 127.0.0.1", "127.0.0.1, localhost"})
  @Tag("extended")
  void aSecondMemberIsRefusedWhileTheFirstIsThere(String firstHost, String secondHost) {
    int client = Ports.free();
    int peer = Ports.free();
    Balsa first = await(start("first", "http://" + firstHost + ":" + client, url(peer)));

    assertThatThrownBy(
            () -> await(start("second", "http://" + secondHost + ":" + client, url(Ports.free()))))
        .hasStackTraceContaining(
            "cannot listen on http://%s:%d: member first (data directory %s) of this process has that address"
                .formatted(secondHost, client, dir.resolve("first")));
    assertThatThrownBy(() -> await(start("second", url(Ports.free()), url(peer))))
        .hasStackTraceContaining("cannot listen on " + url(peer) + ": member first");

    await(first.stop());
    await(await(start("second", url(client), url(peer))).stop());
  }

  @Test
  void addressesAreFreeOnceTheVertxOfTheirMemberIsClosed() {
    Vertx another = Vertx.vertx();
    MemberConfig config = BalsaOptionsAccess.config(TestMember.small(dir));
    await(Member.start(another, config));
    await(another.close());

    await(await(Member.start(vertx, config)).stop());
  }

  @Test
  void ofTwoThatStartAtOnceOneIsRefused() {
    String client = url(Ports.free());
    Future<Balsa> one = start("one", client, url(Ports.free()));
    Future<Balsa> other = start("other", client, url(Ports.free()));

    await(Future.join(one, other).otherwiseEmpty());

    assertThat(one.succeeded()).isNotEqualTo(other.succeeded());
    await((one.succeeded() ? one : other).result().stop());
  }

  @Test
  void noServerOfTheApplicationSharesTheAddressOfAMember() {
    int port = Ports.free();
    HttpServer own = server();
    await(own.listen(port, HOST));
    String refusal =
        "cannot listen on 127.0.0.1:%d: another server, of this application or of another process,"
            + " has that address; change listen-%s-urls";

    assertThatThrownBy(() -> await(start("client", url(port), url(Ports.free()))))
        .hasStackTraceContaining(refusal.formatted(port, "client"));
    assertThatThrownBy(() -> await(start("peer", url(Ports.free()), url(port))))
        .hasStackTraceContaining(refusal.formatted(port, "peer"));

    await(own.close());
    int peer = Ports.free();
    Balsa member = await(start("member", url(port), url(peer)));
    for (int taken : List.of(port, peer)) {
      assertThatThrownBy(() -> await(server().listen(taken, HOST)))
          .hasStackTraceContaining("Address already in use");
    }
    await(member.stop());
  }

  private Future<Balsa> start(String name, String clientUrl, String peerUrl) {
    return Balsa.start(
        vertx,
        new BalsaOptions()
            .setName(name)
            .setDataDir(dir.resolve(name).toString())
            .setListenClientUrls(List.of(clientUrl))
            .setAdvertiseClientUrls(List.of(url(1)))
            .setListenPeerUrl(peerUrl));
  }

  private static HttpServer server() {
    return vertx.createHttpServer().requestHandler(request -> request.response().end());
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }
}
