package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HaLeftoversTest {
  @TempMember(small = true)
  private TestMember member;

  private final PrivateLoop loop = new PrivateLoop();
  private InternalClient client;

  /** Writes an entry as release 0.3.0 does, without the address of its node. */
  @BeforeEach
  void start() {
    await(loop.start());
    client = InternalClient.of(BalsaClient.create(loop.vertx(), TestNodes.clientOf(member.url())));
    HaEntry entry = new HaEntry(JsonObject.of("group", "g", "verticles", new JsonArray()));
    await(store(client).write(entry, null));
  }

  @AfterEach
  void stop() {
    await(loop.close(Future::succeededFuture));
  }

  @Test
  void deletesTheEntryOfANodeWhoseKeyIsGone() {
    clear(client);

    assertThat(await(store(client).all())).isEmpty();
  }

  @Test
  void keepsTheEntryOfANodeWhoseKeyCannotBeRead() {
    InternalClient failsGets =
        (InternalClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {InternalClient.class},
                (proxy, method, arguments) ->
                    method.getName().equals("get")
                        ? Future.failedFuture(ClientErrors.unavailable("no leader"))
                        : method.invoke(client, arguments));

    assertThatThrownBy(() -> clear(failsGets)).hasMessageContaining("no leader");

    assertThat(await(store(client).all())).containsOnlyKeys("old");
  }

  private void clear(InternalClient through) {
    await(
        loop.call(
            () -> new HaLeftovers(store(through), new BusProbe(loop.vertx())).clear().mapEmpty()));
  }

  private static HaStore store(InternalClient through) {
    return new HaStore(through, StoredMap.expiryLeases(through), new ClusterKeys("c"), "old");
  }
}
