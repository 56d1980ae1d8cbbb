package io.balsa.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.cluster.Servers;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.kit.Subprocess;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** A real etcd and a Balsa, both with one member, both empty. */
public final class Twins implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm"); // Where there is one, syncs are for free.
  private static final MemoryBudget SMALL_BUDGET = new MemoryBudget(18 << 20, 1 << 20);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final Path directory;
  private final Side etcd;
  private final Side balsa;

  private Twins(Supplier<BalsaOptions> options) throws IOException {
    directory =
        Files.isDirectory(MEMORY)
            ? Files.createTempDirectory(MEMORY, "balsa-parity")
            : Files.createTempDirectory("balsa-parity");
    etcd = new Side.Etcd(Files.createDirectory(directory.resolve("etcd")));
    balsa = new Side.InProcess(vertx, Files.createDirectory(directory.resolve("balsa")), options);
  }

  /**
   * Starts both, and waits until they are ready; skips the test where these programs are missing.
   */
  public static Twins start(String... programs) throws Exception {
    return start(BalsaOptions::new, programs);
  }

  /** As {@link #start}, with a memory budget so small that Balsa has no cache of values. */
  static Twins startWithoutCache(String... programs) throws Exception {
    assertThat(ValueOptions.ofBudget(SMALL_BUDGET).recentBytesMax()).isZero();
    return start(
        () ->
            new BalsaOptions()
                .setMemoryBudgetBytes(SMALL_BUDGET.bytes())
                .setMaxRequestBytes(SMALL_BUDGET.largestRequestBytes()),
        programs);
  }

  private static Twins start(Supplier<BalsaOptions> options, String... programs) throws Exception {
    Subprocess.assumeInstalled(programs);
    Twins twins = new Twins(options);
    try {
      twins.startBoth();
      return twins;
    } catch (Exception | AssertionError e) {
      twins.close();
      throw e;
    }
  }

  private void startBoth() throws Exception {
    etcd.startFirst();
    balsa.startFirst();
    balsa.awaitReady();
    etcd.awaitReady();
  }

  Side etcd() {
    return etcd;
  }

  Side balsa() {
    return balsa;
  }

  /** That the Balsa lives in. */
  public Vertx vertx() {
    return vertx;
  }

  /** Where etcd serves clients. */
  public int etcdPort() {
    return etcd.clientPort(1);
  }

  /** Where Balsa serves clients. */
  public int balsaPort() {
    return balsa.clientPort(1);
  }

  /** Runs a step on one event loop, always the same: so no event of its streams is missed. */
  <T> Future<T> onLoop(Supplier<Future<T>> step) {
    Promise<T> done = Promise.promise();
    context.runOnContext(none -> step.get().onComplete(done));
    return done.future();
  }

  @Override
  public void close() throws IOException {
    try {
      balsa.close();
    } finally {
      etcd.close();
    }
    Servers.deleteAll(directory);
  }
}
