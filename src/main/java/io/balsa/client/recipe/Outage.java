package io.balsa.client.recipe;

import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Link;
import io.balsa.data.Text;
import io.balsa.protocol.Problem;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How long a stream may be without a member: see {@link WatchOptions#setOutageMillis}. */
final class Outage {
  /** The limit of the link. */
  static final long USUAL = 0;

  /** For a stream whose failure nobody would hear of: it had better go on later. */
  static final long ENDLESS = Long.MAX_VALUE;

  private Outage() {}

  static long limitMillis(Link link, long wantedMillis) {
    return wantedMillis == USUAL ? link.outageMillis() : wantedMillis;
  }

  /** As {@link ClientContext#retry}, but fails as the last attempt did once the time is over. */
  static <T> Future<T> retry(
      StandardClient client,
      long wantedMillis,
      Supplier<Future<T>> request,
      BooleanSupplier isWanted) {
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis(client.link(), wantedMillis));
    long sinceNanos = System.nanoTime();
    return client
        .context()
        .retry(
            request, () -> isWanted.getAsBoolean() && System.nanoTime() - sinceNanos < limitNanos);
  }

  static RefusedException failure(long millis, String reason) {
    Problem problem =
        Problem.unavailable(Text.format("watch: not served for %d ms: %s", millis, reason));
    return new RefusedException(problem.status(), problem.kind(), problem.detail());
  }
}
