package app;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.jdk.BalsaMember;
import io.vertx.core.Vertx;
import java.util.List;

/** Has the wrong artifact for its Vert.x. The argument selects the API: jdk or vertx. */
public class App {
  public static void main(String[] args) {
    if (args[0].equals("jdk")) {
      BalsaMember.start(Checks.settings()).close();
      return;
    }
    Vertx vertx = Vertx.vertx();
    try {
      BalsaOptions options =
          new BalsaOptions()
              .setListenClientUrls(List.of(System.getProperty("client.url")))
              .setListenPeerUrl(System.getProperty("peer.url"));
      Balsa.start(vertx, options).toCompletionStage().toCompletableFuture().join();
    } finally {
      vertx.close();
    }
  }
}
