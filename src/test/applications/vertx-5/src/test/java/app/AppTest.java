package app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class AppTest {
  @Test
  void isRedeployedWithItsData(Vertx vertx, @TempDir Path data) throws IOException {
    JsonObject member =
        JsonObject.of("dataDir", data.toString(), "listenClientUrls", "none", "listenPeerUrls", "none");

    for (String visits : new String[] {"1", "2"}) {
      int port = freePort();
      JsonObject config = JsonObject.of("balsa", member, "port", port);
      String app = vertx.deployVerticle(new App(), new DeploymentOptions().setConfig(config)).await();

      WebClient web = WebClient.create(vertx);
      assertEquals(visits, web.post(port, "127.0.0.1", "/visits").send().await().bodyAsString());
      web.close();
      vertx.undeploy(app).await();
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
