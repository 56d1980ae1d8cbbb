package io.balsa.junit5;

import static io.balsa.kit.Await.await;

import io.balsa.kit.Subprocess;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;

/**
 * How long {@link BalsaExtension} keeps a test waiting: from the start of an endpoint to its first
 * write, in a new JVM and after that. It prints the figures and judges none. No build runs it;
 * {@code src/test/run start-cost} does.
 */
class StartCost {
  private static final int STARTS = 5;

  /** In a JVM of its own, where no class is loaded yet. */
  @RepeatedTest(3)
  void inANewJvm() {
    String tmp = "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir");
    System.out.print(Subprocess.run(Subprocess.java(tmp, StartCost.class.getName())).ok());
  }

  public static void main(String[] none) {
    Vertx vertx = Vertx.vertx();
    for (int start = 1; start <= STARTS; start++) {
      long beginNanos = System.nanoTime();
      BalsaEndpoint endpoint = BalsaEndpoint.start(vertx, List.of());
      await(endpoint.client().put("k", Buffer.buffer("v")));
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
      endpoint.close();
      System.out.printf("start %d: %d ms%n", start, millis);
    }
    await(vertx.close());
    Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    System.out.printf("CPU of the JVM: %d ms%n", cpu.toMillis());
  }
}
