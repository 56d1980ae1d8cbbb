package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internals.Contexts;
import io.balsa.kit.TempVertx;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.impl.clustered.DefaultNodeSelector;
import io.vertx.core.spi.cluster.ClusteredNode;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link Routes} with Vert.x's own node selector, whose cache it must keep up to date. */
class RoutesTest {
  @TempVertx private static Vertx vertx;

  private final DefaultNodeSelector selector = new DefaultNodeSelector();
  private Routes routes;
  private Runnable beforeLookUp = () -> {};

  @BeforeEach
  void connectTheSelector() {
    routes = new Routes(Contexts.create(vertx), selector);
    selector.init(new Sender());
  }

  @Test
  void aSenderFollowsAConsumerThatMovesAndGoes() {
    assertThat(await(destination())).isNull();
    consumeOn("a");
    assertThat(await(destination())).isEqualTo("a");
    consumeOn("b");
    assertThat(await(destination())).isEqualTo("b");
    consumeOn(null);
    assertThat(await(destination())).isNull();
    consumeOn("c");
    assertThat(await(destination())).isEqualTo("c");
  }

  @Test
  void aMessageLearnsThatItHasNoConsumerIfOneCameAndWentJustBeforeItsLookUp() {
    beforeLookUp =
        () -> {
          consumeOn("a");
          consumeOn(null);
        };

    assertThat(await(destination())).isNull();
  }

  @Test
  void aConsumerThatMovesJustBeforeALookUpIsFoundAtItsNewNode() {
    beforeLookUp =
        () -> {
          consumeOn("a");
          consumeOn(null);
          consumeOn("b");
        };

    assertThat(await(destination())).isEqualTo("b");
    assertThat(await(destination())).isEqualTo("b");
  }

  /** Moves the only consumer to a node, or removes it if the node is null. */
  private void consumeOn(String node) {
    for (String each : List.of("a", "b", "c")) {
      routes.setGroup(each, each, each.equals(node) ? Map.of(1L, "work") : Map.of());
    }
    await(routes.published());
  }

  /** Returns the node that gets the next message, or null if there is none. */
  private Future<String> destination() {
    return Future.future(node -> selector.selectForSend("work", node));
  }

  private final class Sender implements ClusteredNode {
    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> done) {
      beforeLookUp.run(); // On a busy machine, the sending thread can pause here.
      routes.lookUp(address, Future::succeededFuture, done);
    }

    @Override
    public String getNodeId() {
      return "sender";
    }

    @Override
    public void getNodeInfo(String node, Completable<NodeInfo> done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public NodeInfo getNodeInfo() {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> getNodes() {
      throw new UnsupportedOperationException();
    }
  }
}
