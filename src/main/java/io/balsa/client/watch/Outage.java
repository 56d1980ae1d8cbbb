package io.balsa.client.watch;

import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.data.Text;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits how long a watch or other stream keeps retrying while no member can serve it. Applications
 * set the limit with {@link WatchOptions#setOutageMillis}.
 */
public final class Outage {
  /** Retries forever, as a stream does by default. */
  public static final long ENDLESS = Long.MAX_VALUE;

  private Outage() {}

  static long limitMillis(WatchOptions options) {
    return options.getOutageMillis() == 0 ? ENDLESS : options.getOutageMillis();
  }

  /**
   * Retries a request with {@link Retry#until} on the caller's scheduler. Retrying stops at the
   * outage limit, when the client is closed, or when the caller has ended.
   */
  public static <T> Future<T> retry(
      Channel channel, long limitMillis, Supplier<Future<T>> request, BooleanSupplier isWanted) {
    Scheduler caller = channel.scheduler().ofCaller();
    return Retry.until(
        caller,
        Deadline.in(limitMillis, caller),
        failure -> !channel.context().isClosed() && !caller.hasEnded() && isWanted.getAsBoolean(),
        request);
  }

  /**
   * Whether all members may have been down while an attempt to open a watch failed in this way. An
   * overloaded member is running, and must not get the extra reads that follow a restart.
   */
  static boolean mayHideRestart(Throwable temporaryFailure) {
    return !ClientErrors.isOverload(temporaryFailure);
  }

  static RefusedException failure(long millis, String reason) {
    return ClientErrors.unavailable(Text.format("watch: not served for %d ms: %s", millis, reason));
  }
}
