package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Http.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Balsa;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The addresses of --listen-metrics-urls. */
class MetricsPortTest {
  @TempDir private Path directory;
  @TempVertx private Vertx vertx;
  private final int port = Ports.free();
  private final int metrics = Ports.free();
  private Balsa member;

  @BeforeEach
  void start() throws Exception {
    member =
        await(
            Balsa.start(
                vertx,
                TestMember.options(directory)
                    .setListenClientUrls(List.of("http://127.0.0.1:" + port))
                    .setListenMetricsUrls(List.of("http://127.0.0.1:" + metrics))));
  }

  @Test
  void showsMetricsAndHealthOfTheMemberAndNothingElse() throws Exception {
    assertThat(get(port, "/v1/kv?prefix=a").statusCode()).isEqualTo(200);

    assertThat(get(metrics, "/metrics").body())
        .contains("etcd_server_has_leader 1.0\n")
        .contains("route=\"/v1/kv\"");
    assertThat(get(metrics, "/health").body()).isEqualTo("{\"health\":\"true\"}");
    assertThat(get(metrics, "/readyz?verbose").body()).contains("[+]linearizable_read ok\n");
    assertThat(get(metrics, "/livez/serializable_read").body()).isEqualTo("ok\n");
    for (String path : List.of("/v1/kv?prefix=a", "/v1/status", "/version", "/v3/kv/range", "/")) {
      assertThat(get(metrics, path).statusCode()).as(path).isEqualTo(404);
    }
  }

  @Test
  void endsWithTheMember() throws Exception {
    await(member.stop());
    assertThatThrownBy(() -> get(metrics, "/health")).hasCauseInstanceOf(ConnectException.class);
  }
}
