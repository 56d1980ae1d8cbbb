package io.balsa.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.protocol.RefusalCodes;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a client without a library sees of each refusal, by both APIs of the client port. */
class RefusalCodesTest {
  @TempVertx private static Vertx vertx;
  private static ApiServer server;
  private static RawHttp client;

  @BeforeAll
  static void start() {
    server = ApiServer.start(vertx);
    client = server.client();
  }

  @AfterAll
  static void stop() {

    server.close();
  }

  @ParameterizedTest
  @EnumSource
  void eachRefusalHasItsCodes(Refusal refusal) {
    server.replica.override =
        request -> new Reply.Refused(refusal, false, "found this, expected that");
    RefusalCodes codes = RefusalCodes.of(refusal);

    RawHttp.Answer http = client.send("PUT", "/v1/kv/k", new byte[] {1});
    assertThat(http.status()).isEqualTo(codes.http());
    assertThat(http.json().getString("type")).isEqualTo("urn:balsa:problem:" + codes.kind());
    assertThat(http.json().getString("title")).isEqualTo(codes.title());
    assertThat(http.json().getString("detail")).isEqualTo("found this, expected that");

    byte[] put = "{\"key\":\"aw==\"}".getBytes(StandardCharsets.UTF_8);
    RawHttp.Answer etcd = client.send("POST", "/v3/kv/put", put);
    assertThat(etcd.json().getInteger("code")).isEqualTo(codes.grpc().number());
    assertThat(etcd.json().getString("message"))
        .isEqualTo(
            "etcdserver: "
                + (refusal.etcdText() == null ? "found this, expected that" : refusal.etcdText()));
  }
}
