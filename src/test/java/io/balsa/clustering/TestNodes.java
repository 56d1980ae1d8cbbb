package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;
import static io.balsa.kit.Await.await;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.Ports;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts clustered Vert.x instances in one Vert.x cluster, and closes them after the test. */
public final class TestNodes implements AfterEachCallback {
  public record TestNode(Vertx vertx, BalsaClusterManager manager) {
    String id() {
      return manager.getNodeId();
    }

    <K, V> AsyncMap<K, V> map(String name) {
      return await(vertx.sharedData().getAsyncMap(name));
    }

    Future<Lock> lock(String name, long timeoutMillis) {
      return vertx.sharedData().getLockWithTimeout(name, timeoutMillis);
    }

    /** Registers a consumer that replies with this node's id. */
    MessageConsumer<String> consume(String address) {
      return vertx.eventBus().consumer(address, message -> message.reply(id()));
    }

    /** The id of the node that replies. */
    Future<String> request(String address) {
      return vertx.eventBus().<String>request(address, "who").map(Message::body);
    }

    /**
     * Returns how many consumers the manager finds. The manager may answer a lookup just before it
     * tells Vert.x of the same change. So this method waits for the tasks that are already queued
     * on that context, and a message that is sent afterwards goes to these consumers.
     */
    int consumers(String address) {
      Promise<List<RegistrationInfo>> found = Promise.promise();
      manager.getRegistrations(
          address,
          (consumers, failure) ->
              Vertx.currentContext().runOnContext(none -> found.complete(consumers, failure)));
      return await(found.future()).size();
    }
  }

  private final String name = "c" + UUID.randomUUID();
  private final List<Vertx> started = new CopyOnWriteArrayList<>();

  BalsaClusterOptions options() {
    return new BalsaClusterOptions().setClusterName(name);
  }

  ClusterKeys keys() {
    return new ClusterKeys(name);
  }

  static BalsaClientOptions clientOf(String url) {
    return new BalsaClientOptions().setEndpoints(List.of(url));
  }

  /** Returns the options of three managed members, which form a cluster once all are running. */
  static List<BalsaOptions> managedFounders(Path directory) {
    List<String> seeds = Stream.generate(Ports::freeUrl).limit(3).toList();
    return IntStream.range(0, seeds.size())
        .mapToObj(
            i ->
                TestMember.small(directory.resolve("n" + i))
                    .setName("n" + i)
                    .setMembership("managed")
                    .setFound("always")
                    .setSeeds(seeds)
                    .setListenPeerUrl(seeds.get(i)))
        .toList();
  }

  public TestNode client(String url) {
    return client(url, options());
  }

  TestNode client(String url, BalsaClusterOptions options) {
    return await(start(BalsaClusterManager.client(clientOf(url), options)));
  }

  Future<TestNode> start(BalsaClusterManager manager) {
    return start(manager, new VertxOptions());
  }

  Future<TestNode> start(BalsaClusterManager manager, VertxOptions options) {
    options.setEventLoopPoolSize(2);
    options.getEventBusOptions().setHost("127.0.0.1");
    return Vertx.builder()
        .with(options)
        .withClusterManager(manager)
        .buildClustered()
        .andThen(ifSucceeded(started::add))
        .map(vertx -> new TestNode(vertx, manager));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    await(Future.join(started.stream().map(Vertx::close).toList()));
  }
}
