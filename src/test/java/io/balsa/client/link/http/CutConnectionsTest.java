package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a client that verticles share, and whose connection breaks again and again. */
@Tag("extended")
class CutConnectionsTest {
  private static final int CUTS = 40;

  @TempVertx private Vertx vertx;
  @TempMember private TestMember member;

  private final AtomicLong reads = new AtomicLong();
  private volatile boolean isReading = true;

  @Test
  void theApplicationsExceptionHandlerGetsNothing() {
    List<Throwable> unhandled = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(unhandled::add);
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    BalsaClient client =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(proxy.url())));
    await(
        vertx.deployVerticle(
            () ->
                context -> {
                  for (int i = 0; i < 4; i++) {
                    keepReading(context, client);
                  }
                  return Future.succeededFuture();
                },
            new DeploymentOptions().setInstances(4)));

    for (int i = 0; i < CUTS; i++) {
      long enough = reads.get() + 100;
      until(() -> reads.get() > enough);
      proxy.cut();
    }
    isReading = false;
    await(client.close());

    assertThat(unhandled).isEmpty();
  }

  private void keepReading(Context context, BalsaClient client) {
    if (isReading) {
      client
          .get("key")
          .onSuccess(_ -> reads.incrementAndGet())
          .onComplete(_ -> context.runOnContext(_ -> keepReading(context, client)));
    }
  }
}
