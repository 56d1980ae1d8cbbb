package io.balsa.port.netty;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PacedTasksTest {
  private static final int TASKS = 1_000;

  @TempVertx private static Vertx vertx;

  @Test
  void theLoopReadsItsSocketsBetweenTheTasks() throws IOException {
    Queue<Integer> done = new ConcurrentLinkedQueue<>();
    Promise<ContextInternal> accepted = Promise.promise();
    Promise<Integer> doneAtRead = Promise.promise();
    NetServer server =
        vertx
            .createNetServer()
            .connectHandler(
                socket -> {
                  socket.handler(bytes -> doneAtRead.complete(done.size()));
                  accepted.complete(ContextInternal.current());
                });
    await(server.listen(0, "127.0.0.1"));

    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.actualPort())) {
      ContextInternal context = await(accepted.future());
      context.runOnContext(
          none -> {
            PacedTasks tasks = new PacedTasks(context.nettyEventLoop());
            tasks.add(() -> writeByte(socket));
            IntStream.range(0, TASKS).forEach(task -> tasks.add(() -> done.add(task)));
          });

      assertThat(await(doneAtRead.future())).isLessThan(TASKS);
      until(() -> done.size() == TASKS);
      assertThat(done.stream().toList()).isSorted();
    } finally {
      await(server.close());
    }
  }

  private static void writeByte(Socket socket) {
    try {
      socket.getOutputStream().write(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
