package io.balsa.port;

import io.balsa.internals.Contexts;
import io.balsa.port.netty.ReadPauses;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Defers building an API's request handler until its first request arrives, because building it
 * loads hundreds of classes.
 *
 * <p>The handler is built on a worker thread while the requests wait. If many are waiting, their
 * connections are paused to bound memory use. This class must be used only on one event loop.
 */
public final class LazyApi implements Handler<HttpServerRequest> {
  // This many requests may wait without pausing their connections, so that pings are still
  // answered. Each request may buffer 64 KiB.
  static final int FREELY_WAITING_MAX = 16;

  private final Context context;
  private final Supplier<Future<?>> prerequisites;
  private final Callable<Handler<HttpServerRequest>> builder;
  private Future<Void> loading; // Null before the first use.
  private Handler<HttpServerRequest> api; // Null until it is loaded.
  private int waiting;

  /**
   * Creates a lazy API. Call this on the verticle's context, in which the builder will also run.
   */
  public LazyApi(Vertx vertx, Callable<Handler<HttpServerRequest>> builder) {
    this(vertx, Future::succeededFuture, builder);
  }

  /** Creates a lazy API that is built only after other APIs have been loaded. */
  public LazyApi(
      Vertx vertx,
      Supplier<Future<?>> prerequisites,
      Callable<Handler<HttpServerRequest>> builder) {
    this.context = vertx.getOrCreateContext();
    this.prerequisites = prerequisites;
    this.builder = builder;
  }

  /** Builds the API, unless it is already built or being built. */
  public Future<Void> load() {
    if (loading == null || loading.failed()) {
      loading =
          prerequisites
              .get()
              .compose(done -> Contexts.executeInInternalPool(context, builder))
              .andThen(built -> api = built.result())
              .mapEmpty();
    }
    return loading;
  }

  @Override
  public void handle(HttpServerRequest request) {
    if (api != null) {
      api.handle(request);
    } else {
      awaitLoad(request);
    }
  }

  private void awaitLoad(HttpServerRequest request) {
    Context requestContext = Vertx.currentContext();
    request.pause();
    Future<Void> loaded = load();
    waiting++;
    // In HTTP/1.1, pausing a request pauses its connection. In HTTP/2, any number of further
    // requests could arrive.
    if (waiting > FREELY_WAITING_MAX && request.version() == HttpVersion.HTTP_2) {
      ReadPauses reading = ReadPauses.of(request.connection());
      reading.pause();
      loaded.onComplete(done -> reading.resume());
    }
    loaded.onComplete(done -> Contexts.dispatch(requestContext, () -> release(request, done)));
  }

  private void release(HttpServerRequest request, AsyncResult<Void> loaded) {
    waiting--;
    if (loaded.failed()) {
      request.connection().shutdown(0, TimeUnit.SECONDS);
      Contexts.reportException(context, loaded.cause());
    } else if (!request.response().closed()) { // The API would miss an earlier close.
      request.resume(); // The body follows in a later task, when the API has set its handlers.
      api.handle(request);
    }
  }
}
