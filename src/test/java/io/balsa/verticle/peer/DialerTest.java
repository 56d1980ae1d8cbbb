package io.balsa.verticle.peer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended") // It needs a second loopback address.
class DialerTest {
  private static final byte[] SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  @TempVertx private Vertx vertx;

  private static <T> T on(Context context, Supplier<Future<T>> call) {
    Promise<T> result = Promise.promise();
    context.runOnContext(none -> call.get().onComplete(result));
    return await(result.future());
  }

  @Test
  void keepsAnExpectedAddressThatHasAnsweredLate() {
    int port = Ports.free();
    String url = "http://localhost:" + port;
    Promise<NetSocket> first = Promise.promise();
    Promise<Void> hungUp = Promise.promise();
    await(
        vertx
            .createNetServer()
            .connectHandler(
                socket -> {
                  if (first.tryComplete(socket)) {
                    socket.closeHandler(hungUp::complete);
                  } else {
                    socket.write(Buffer.buffer(SETTINGS_FRAME));
                  }
                })
            .listen(port, "127.0.0.2"));
    Context context = vertx.getOrCreateContext();
    Dialer dialer =
        on(
            context,
            () -> Future.succeededFuture(new Dialer(vertx, Optional.empty(), 60_000, true)));
    Supplier<Future<Boolean>> connects = () -> dialer.dial(url).map(true).otherwise(false);
    on(context, () -> Future.succeededFuture(dialer.expect(url, "127.0.0.2")));

    assertThat(on(context, () -> connects.get().andThen(failed -> dialer.doubt(url)))).isFalse();
    await(first.future()).write(Buffer.buffer(SETTINGS_FRAME));
    await(hungUp.future());

    until("it connects", () -> on(context, connects));
    on(context, () -> dialer.close(0));
  }
}
