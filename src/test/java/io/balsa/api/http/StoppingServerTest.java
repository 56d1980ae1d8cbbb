package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Http2Frames.headers;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class StoppingServerTest {
  @TempVertx private static Vertx vertx;

  @Test
  void answersRequestsThatWereOnTheirWayAndThenEndsTheConnection() throws IOException {
    try (ApiServer server = ApiServer.start(vertx);
        RawHttp busy = server.client();
        RawHttp idle = server.client()) {
      assertThat(busy.send("GET", "/version").header("connection")).isNull();
      assertThat(idle.send("GET", "/version").status()).isEqualTo(200);

      Future<Void> stopped = server.undeploy();
      RawHttp.Answer answer;
      do { // A connection that ends without having said so fails here.
        answer = busy.send("GET", "/version");
        assertThat(answer.status()).isEqualTo(200);
      } while (answer.header("connection") == null);

      assertThat(answer.header("connection")).isEqualTo("close");
      assertThat(busy.isClosedByServer()).isTrue();
      assertThat(idle.isClosedByServer()).isTrue();
      await(stopped);
    }
  }

  @Test
  void announcesItsEndOverHttp2BeforeItRefusesAStream() throws IOException {
    String[] version = headers("GET", "/version", "text/plain");
    try (ApiServer server = ApiServer.start(vertx);
        RawHttp2 client = new RawHttp2(server.port)) {
      client.request(1, version);
      client.next(1);

      Future<Void> stopped = server.undeploy();
      assertThat(lastStream(client)).isEqualTo(Integer.MAX_VALUE);
      client.request(3, version); // Was on its way.

      assertThat(lastStream(client)).isEqualTo(3);
      await(stopped);
    }
  }

  private static int lastStream(RawHttp2 client) throws IOException {
    return ByteBuffer.wrap(client.next(frame -> frame.type() == RawHttp2.GOAWAY).payload())
        .getInt();
  }
}
