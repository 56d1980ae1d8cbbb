package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.VertxInternal;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
  @TempVertx private static Vertx vertx;
  private final AtomicInteger closedClients = new AtomicInteger();

  // A race in Vert.x's pool leaves about one in 2,000 closes during a connect unconfirmed.
  @Test
  void closesEvenIfVertxNeverConfirmsIt() {
    Connections connections =
        new Connections(
            neverConfirming(VertxInternal.class, (VertxInternal) vertx),
            new BalsaClientOptions(),
            /* seeds= */ null,
            new HttpClientOptions(),
            (endpoint, silent) -> {},
            opened -> {},
            endpoint -> {});
    Endpoint nobody = Endpoint.parse(Ports.freeUrl()).orElseThrow();
    for (Traffic traffic : Traffic.values()) { // Each kind of traffic has its own HTTP client.
      failure(connections.request(traffic, nobody, new Ask(HttpMethod.GET, "/"), "/", 1_000));
    }

    await(connections.close());

    assertThat(closedClients).hasValue(4);
  }

  private <T> T neverConfirming(Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result = method.invoke(target, arguments);
          if (result instanceof HttpClientBuilder builder) {
            return neverConfirming(HttpClientBuilder.class, builder);
          }
          if (result instanceof HttpClientAgent client) {
            return neverConfirming(HttpClientAgent.class, client);
          }
          if (method.getName().equals("close")) {
            closedClients.incrementAndGet();
            return Promise.promise().future();
          }
          return result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
