package app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.Scope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
class StockTest {
  private Balsa member;
  private BalsaClient balsa;
  private Stock stock;

  @BeforeEach
  void startAMember(Vertx vertx, @TempDir Path data) {
    JsonObject settings = JsonObject.of("dataDir", data.toString(), "listenClientUrls", "none", "listenPeerUrls", "none");
    member = Balsa.start(vertx, new BalsaOptions(settings)).await();
    balsa = member.client();
    stock = new Stock(vertx, balsa);
  }

  @AfterEach
  void stopTheMember() {
    member.stop().await();
  }

  @Test
  void aRepeatedCommandGetsItsFirstResultFromARecordThatExpires() {
    stock.start();

    assertEquals("sold out", send("sale", -2).await());
    assertEquals("5", send("delivery", 5).await());

    assertEquals("sold out", send("sale", -2).await());
    assertEquals("5", send("delivery", 5).await());
    assertEquals("5", balsa.get("stock/tea").await().text());
    assertNotNull(balsa.get("commands/delivery").await().leaseId());
  }

  @Test
  void aCommandWhoseReplyIsLostTakesEffectOnce(Vertx vertx) {
    AtomicBoolean keepsReplies = new AtomicBoolean();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (!"5".equals(delivery.body()) || keepsReplies.getAndSet(true)) {
        delivery.next();
      }
    });
    stock.start();

    assertEquals("5", send("delivery", 5).await());
    assertEquals("5", balsa.get("stock/tea").await().text());
  }

  @Test
  void aReplyCountsAlthoughTheCommandHasBeenRepeatedMeanwhile(Vertx vertx) {
    AtomicBoolean hasReplied = new AtomicBoolean();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (!"5".equals(delivery.body())) {
        delivery.next();
      } else if (!hasReplied.getAndSet(true)) {
        vertx.setTimer(2_500, _ -> delivery.next());
      }
    });
    stock.start();

    assertEquals("5", send("delivery", 5).await());
  }

  @Test
  void aBurstBeyondThePartitionsQueueIsServed() {
    stock.start();

    List<Future<String>> burst = IntStream.range(0, 150).mapToObj(i -> send("delivery-" + i, 1)).toList();

    assertEquals(150, Future.all(burst).await().list().stream().distinct().count());
    assertEquals("150", balsa.get("stock/tea").await().text());
  }

  @Test
  void aBadCommandFailsAndDoesNotHoldUpItsPartition() {
    stock.start();
    send("first", 1).await();

    Future<?> withoutId = stock.send(JsonObject.of("item", "tea", "change", 1), Instant.now());

    assertEquals(503, assertThrows(ReplyException.class, withoutId::await).failureCode());
    assertEquals("2", send("second", 1).await());
  }

  @Test
  void aSenderGivesUpAtItsDeadline() {
    Instant deadline = Instant.now().plusMillis(300);

    Future<?> withoutOwner = stock.send(command("delivery", 5), deadline);

    assertEquals(ReplyFailure.NO_HANDLERS, assertThrows(ReplyException.class, withoutOwner::await).failureType());
    assertFalse(Instant.now().isBefore(deadline));
  }

  @Test
  void aFormerOwnerCannotWrite() {
    Promise<Scope> owned = Promise.promise();
    var routine = balsa.partitions("stock", 1).whileOwning(scope -> {
      owned.tryComplete(scope);
      return scope.cancelled();
    });
    Scope former = owned.future().await();
    routine.close().await();

    assertThrows(VertxException.class, () -> stock.applyOnce(former, command("delivery", 5)).await());

    assertNull(balsa.get("stock/tea").await());
    stock.start();
    assertEquals("5", send("delivery", 5).await());
  }

  private Future<String> send(String id, int change) {
    return stock.send(command(id, change), Instant.now().plusSeconds(60)).map(Message::body);
  }

  private static JsonObject command(String id, int change) {
    return JsonObject.of("id", id, "item", "tea", "change", change);
  }
}
