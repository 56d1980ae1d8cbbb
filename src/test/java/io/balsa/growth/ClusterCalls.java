package io.balsa.growth;

import static io.balsa.growth.JdkCalls.use;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.clustering.BalsaClusterManager;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.Map;
import java.util.function.Consumer;

/** Uses the event bus and the shared data of a clustered Vert.x, with new names in each round. */
final class ClusterCalls {
  private static final long LONG_MILLIS = 600_000;

  private final Vertx vertx;
  private final BalsaClusterManager manager;
  private int rounds;

  ClusterCalls(Vertx vertx, BalsaClusterManager manager) {
    this.vertx = vertx;
    this.manager = manager;
  }

  /** Makes each call that sends a request. */
  void round() {
    String name = "name-" + rounds++;
    eventBus(name);
    map(ClusterCalls.<AsyncMap<String, String>>answer(done -> manager.getAsyncMap(name, done)));
    Map<String, String> blocking = manager.getSyncMap("blocking");
    use(blocking.put(name, "value"), blocking.get(name), blocking.remove(name));
    ClusterCalls.<Lock>answer(done -> manager.getLockWithTimeout(name, LONG_MILLIS, done))
        .release();
    Counter counter = answer(done -> manager.getCounter("counter", done));
    await(Future.all(counter.incrementAndGet(), counter.get(), counter.compareAndSet(0, 1)));
    NodeInfo info = answer(done -> manager.getNodeInfo(manager.getNodeId(), done));
    ClusterCalls.<Void>answer(done -> manager.setNodeInfo(info, done));
  }

  /** Makes each call that only looks at the manager. */
  void getters() {
    assertThat(manager.isEnded()).isFalse();
    use(manager.ended(), manager.isActive(), manager.isConnected(), manager.isReady());
    use(manager.client(), manager.getNodeId(), manager.getNodeInfo(), manager.getNodes());
  }

  private void eventBus(String address) {
    MessageConsumer<String> consumer =
        vertx.eventBus().consumer(address, message -> message.reply("pong"));
    await(consumer.completion());
    await(vertx.eventBus().request(address, "ping"));
    await(consumer.unregister());
  }

  private static void map(AsyncMap<String, String> map) {
    await(map.put("key", "a"));
    await(map.putIfAbsent("expiring", "a", LONG_MILLIS));
    await(map.replace("key", "b"));
    await(map.replaceIfPresent("key", "b", "c"));
    await(Future.all(map.get("key"), map.size(), map.keys(), map.values(), map.entries()));
    await(Future.all(map.removeIfPresent("key", "c"), map.remove("expiring")));
    await(map.clear());
  }

  private static <T> T answer(Consumer<Promise<T>> call) {
    Promise<T> answer = Promise.promise();
    call.accept(answer);
    return await(answer.future());
  }
}
