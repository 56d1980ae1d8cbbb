package app;

import static io.vertx.core.Future.failedFuture;
import static io.vertx.core.Future.succeededFuture;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.balsa.client.BalsaClient;
import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.PartitionScope;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Scope;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.MessageConsumerOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * The stock of each item, which only the owner of the item's partition changes. A command is a JSON
 * object with a unique {@code id}, an {@code item}, and the {@code change} of its count.
 */
final class Stock {
  static final int PARTITIONS = 24;

  /** What a command writes, and what its sender is told. */
  private record Effect(Txn writes, String result) {}

  private final Vertx vertx;
  private final BalsaClient balsa;

  Stock(Vertx vertx, BalsaClient balsa) {
    this.vertx = vertx;
    this.balsa = balsa;
  }

  /** Takes a share of the partitions, until the calling verticle stops. */
  void start() {
    balsa.partitions("stock", PARTITIONS).whileOwning(this::serve);
  }

  private Future<Void> serve(PartitionScope scope) {
    var options = new MessageConsumerOptions().setAddress("stock." + scope.partition()).setMaxBufferedMessages(100);
    MessageConsumer<JsonObject> commands = vertx.eventBus().consumer(options);
    // An await inside the handler itself would corrupt the queue of a paused consumer.
    commands.pause().fetch(1).handler(command -> vertx.runOnContext(_ -> succeededFuture()
        .compose(_ -> applyOnce(scope, command.body()))
        .onComplete(command::reply, failure -> command.fail(503, failure.toString()))
        .onComplete(_ -> commands.fetch(1))));
    return scope.cancelled().compose(_ -> commands.unregister());
  }

  Future<String> applyOnce(Scope scope, JsonObject command) {
    String key = "commands/" + requireNonNull(command.getString("id"), "id");
    return balsa.put(key, "", new PutOptions().setIfExists(false).setTtlSeconds(3_600L))
        .recover(e -> e instanceof RefusedException r && r.status() == 412 ? succeededFuture() : failedFuture(e))
        .compose(_ -> balsa.get(key))
        .compose(record -> record.version() > 1 ? succeededFuture(record.text()) : decide(command).compose(effect -> {
          Txn write = effect.writes().when(scope.held()).when(Condition.versionIs(key, 1))
              .then(Operation.put(key, Buffer.buffer(effect.result()), record.leaseId()));
          return balsa.txn(write).expecting(TxnResult::succeeded).map(effect.result());
        }));
  }

  Future<Message<String>> send(JsonObject command, Instant deadline) {
    Promise<Message<String>> result = Promise.promise();
    attempt(command, deadline, 2_000, result);
    return result.future();
  }

  private void attempt(JsonObject command, Instant deadline, long patienceMillis, Promise<Message<String>> result) {
    String address = "stock." + Math.floorMod(command.getString("item").hashCode(), PARTITIONS);
    long leftMillis = Math.max(2_000, Instant.now().until(deadline).toMillis());
    vertx.eventBus().<String>request(address, command, new DeliveryOptions().setSendTimeout(leftMillis))
        .onSuccess(result::tryComplete)
        .timeout(patienceMillis, MILLISECONDS)
        .onFailure(e -> vertx.setTimer(patienceMillis / 20, _ -> {
          boolean isMoving = e instanceof ReplyException r && r.failureType() == ReplyFailure.NO_HANDLERS;
          if (result.future().isComplete() || Instant.now().isAfter(deadline)) {
            result.tryFail(e);
          } else {
            attempt(command, deadline, isMoving ? patienceMillis : Math.min(2 * patienceMillis, 16_000), result);
          }
        }));
  }

  /**
   * Returns the item's new count, or "sold out". An earlier write that has timed out may still be
   * applied, so the new write requires that the count is unchanged.
   */
  private Future<Effect> decide(JsonObject command) {
    String key = "stock/" + command.getString("item");
    return balsa.get(key).map(stock -> {
      long count = (stock == null ? 0 : Long.parseLong(stock.text())) + command.getInteger("change");
      Txn ifUnchanged = new Txn().when(Condition.modRevisionIs(key, stock == null ? 0 : stock.modRevision()));
      return count < 0
          ? new Effect(ifUnchanged, "sold out")
          : new Effect(ifUnchanged.then(Operation.put(key, Long.toString(count))), Long.toString(count));
    });
  }
}
