package io.balsa.junit5;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.spi.InternalClient;
import io.balsa.config.TemporaryStore;
import io.balsa.machine.Machine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * A single-member store for a test. It is initially empty, listens on a free loopback port, and
 * holds up to 128 MiB.
 */
@SuppressWarnings("deprecation") // JUnit closes an AutoCloseable from 5.13 on only.
public final class BalsaEndpoint implements AutoCloseable, Store.CloseableResource {
  private static final String HOST = "127.0.0.1";
  private static final long START_SECONDS_MAX = 60;

  private final TemporaryStore store;
  private final Balsa member;
  private boolean isClosed;

  private BalsaEndpoint(TemporaryStore store, Balsa member) {
    this.store = store;
    this.member = member;
  }

  /**
   * Starts one that serves.
   *
   * @throws IllegalStateException if that fails
   */
  static BalsaEndpoint start(Vertx vertx, List<Machine<?, ?>> machines) {
    String anyPort = "http://" + HOST + ":0";
    return start(
        vertx,
        machines,
        options -> options.setListenClientUrls(List.of(anyPort)).setListenPeerUrl(anyPort));
  }

  /** Starts one that has no {@link #url}. */
  static BalsaEndpoint startWithoutPorts(Vertx vertx, List<Machine<?, ?>> machines) {
    return start(vertx, machines, UnaryOperator.identity());
  }

  private static BalsaEndpoint start(
      Vertx vertx, List<Machine<?, ?>> machines, UnaryOperator<BalsaOptions> ports) {
    TemporaryStore store = new TemporaryStore();
    try {
      BalsaOptions options = ports.apply(new BalsaOptions(new JsonObject(store.defaults())));
      machines.forEach(options::addMachine);
      return new BalsaEndpoint(store, await(Balsa.start(vertx, options)));
    } catch (RuntimeException e) {
      store.delete();
      throw e;
    }
  }

  /** Returns the client URL, for Balsa and etcd clients. */
  public String url() {
    return "http://" + HOST + ":" + port();
  }

  /** Returns the port of {@link #url}. */
  public int port() {
    return member.clientPorts().get(0);
  }

  /** Returns the in-process client, which is closed with this endpoint. */
  public BalsaClient client() {
    return member.client();
  }

  /**
   * Stops the member and deletes its data. The extension calls this after the test; a test may call
   * it earlier to simulate an outage. This method is idempotent.
   *
   * @throws IllegalStateException if the member fails to stop within 60 s, or the thread is
   *     interrupted
   */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      InternalClient.of(client()).calls().skipWaitForHolders();
      await(member.stop());
    } finally {
      store.delete();
    }
  }

  /**
   * Waits for what must not take long.
   *
   * @throws IllegalStateException if it fails
   */
  static <T> T await(Future<T> future) {
    try {
      return future
          .toCompletionStage()
          .toCompletableFuture()
          .get(START_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("balsa: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("balsa: interrupted", e);
    }
  }
}
