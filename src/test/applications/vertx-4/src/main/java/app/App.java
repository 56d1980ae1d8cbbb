package app;

import io.balsa.jdk.BalsaMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;

public class App {
  public static void main(String[] args) throws Exception {
    try (var balsa = BalsaMember.start(Checks.settings())) {
      Vertx vertx = Vertx.vertx();
      try {
        HttpServer server =
            vertx
                .createHttpServer()
                .requestHandler(
                    request -> answer(vertx, balsa, request).onSuccess(request.response()::end))
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        String url = "http://127.0.0.1:" + server.actualPort();
        Checks.member(balsa);
        Checks.expect(Checks.get(url + "/async"), "^revision \\d+$");
        Checks.expect(Checks.get(url + "/worker"), "^served$");
        Checks.expect(Checks.get(url + "/blocking"), "would stall the event loop");
      } finally {
        vertx.close();
      }
    }
    Checks.passed();
  }

  private static Future<String> answer(Vertx vertx, BalsaMember balsa, HttpServerRequest request) {
    return switch (request.path()) {
      case "/async" ->
          Future.fromCompletionStage(balsa.putAsync("visited", "yes"), vertx.getOrCreateContext())
              .map(revision -> "revision " + revision);
      case "/worker" -> vertx.executeBlocking(() -> Checks.blockingCall(balsa));
      default -> Future.succeededFuture(Checks.blockingCall(balsa));
    };
  }
}
