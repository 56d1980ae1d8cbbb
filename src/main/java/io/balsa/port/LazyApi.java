package io.balsa.port;

import io.balsa.port.netty.ReadPauses;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * An API that is built at its first request, on a worker thread: that loads hundreds of classes.
 * Meanwhile requests wait, and if they are many, their connections are not read. Confined to one
 * event loop.
 */
public final class LazyApi implements Handler<HttpServerRequest> {
  // Each may buffer 64 KiB. Their connections are read on, so that pings are answered.
  static final int FREELY_WAITING_MAX = 16;

  private final ContextInternal context;
  private final Supplier<Future<?>> prerequisites;
  private final Callable<Handler<HttpServerRequest>> builder;
  private Future<Void> loading; // Null before the first use.
  private Handler<HttpServerRequest> api; // Null until it is loaded.
  private int waiting;

  /** Call this on the verticle's context, which is also the builder's. */
  public LazyApi(Vertx vertx, Callable<Handler<HttpServerRequest>> builder) {
    this(vertx, Future::succeededFuture, builder);
  }

  /** The same for an API that needs others loaded first. */
  public LazyApi(
      Vertx vertx,
      Supplier<Future<?>> prerequisites,
      Callable<Handler<HttpServerRequest>> builder) {
    this.context = (ContextInternal) vertx.getOrCreateContext();
    this.prerequisites = prerequisites;
    this.builder = builder;
  }

  /** Builds the API, unless that has begun. */
  public Future<Void> load() {
    if (loading == null || loading.failed()) {
      loading =
          prerequisites
              .get()
              // Not in the application's worker pool, which may be busy for any time.
              .compose(done -> context.executeBlockingInternal(builder))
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
    ContextInternal requestContext = ContextInternal.current();
    request.pause();
    Future<Void> loaded = load();
    waiting++;
    // In HTTP/1.1 a paused request stops the reading. In HTTP/2 any number of others could follow.
    if (waiting > FREELY_WAITING_MAX && request.version() == HttpVersion.HTTP_2) {
      ReadPauses reading = ReadPauses.of(request.connection());
      reading.pause();
      loaded.onComplete(done -> reading.resume());
    }
    loaded.onComplete(done -> requestContext.dispatch(none -> release(request, done)));
  }

  private void release(HttpServerRequest request, AsyncResult<Void> loaded) {
    waiting--;
    if (loaded.failed()) {
      request.connection().shutdown(0, TimeUnit.SECONDS);
      context.reportException(loaded.cause());
    } else if (!request.response().closed()) { // Else a call would never learn of its end.
      request.resume(); // The body follows in a later task, when the API has set its handlers.
      api.handle(request);
    }
  }
}
