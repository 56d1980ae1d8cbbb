package app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.BalsaClientOptions;
import io.balsa.rxjava3.client.BalsaClient;
import io.reactivex.rxjava3.disposables.Disposable;
import io.vertx.rxjava3.core.Vertx;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.UUID;

/**
 * A program without a member, which reaches the shop's cluster over HTTP. It orders the item on each
 * line of its input, and shows everybody's orders. Its arguments are the members' client URLs.
 */
public final class Checkout {
  private Checkout() {}

  public static void main(String[] urls) {
    Vertx vertx = Vertx.vertx();
    try {
      BalsaClient balsa = BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(urls)));
      Orders orders = new Orders(vertx, balsa);
      Disposable display = orders.follow().subscribe(
          change -> System.out.println("seen " + change.item().keyText()),
          failure -> System.err.println("cannot show the orders: " + failure));
      new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(item -> order(orders, item));
      display.dispose();
    } finally {
      vertx.rxClose().blockingAwait();
    }
  }

  private static void order(Orders orders, String item) {
    String id = UUID.randomUUID().toString();
    orders.place(id, item).blockingAwait();
    System.out.println("placed orders/" + id);
  }
}
