package io.balsa.cli;

import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Renews a lease three times in its time to live. An attempt may take a quarter of that time, so
 * that another member can be asked before the lease expires.
 */
final class Renewals implements Attempts.Attempt {
  private static final int RENEWALS_PER_TTL = 3;
  private static final int ATTEMPTS_PER_TTL = 4;
  private static final int RETRIES_PER_TTL = 20;
  private static final long RETRY_MILLIS_MAX = 1_000;

  private final ClusterClient client;
  private final String path;
  private final Predicate<JsonObject> onRenewal;
  private Duration ttl; // Null before the first renewal.
  private long renewedNanos;

  /**
   * Nothing is sent yet.
   *
   * @param path that renews the lease
   * @param onRenewal gets the lease, and returns whether to go on
   */
  Renewals(ClusterClient client, String path, Predicate<JsonObject> onRenewal) {
    this.client = client;
    this.path = path;
    this.onRenewal = onRenewal;
  }

  @Override
  public long run() throws CommandException, InterruptedException {
    long sentNanos = System.nanoTime();
    JsonObject lease;
    try {
      lease = client.write("POST", path, BodyPublishers.noBody());
    } catch (CommandException e) {
      return retry(e);
    }
    renewedNanos = System.nanoTime();
    ttl = Duration.ofSeconds(lease.getLong("ttlSeconds"));
    client.limitAnswers(ttl.dividedBy(ATTEMPTS_PER_TTL));
    return onRenewal.test(lease)
        ? Math.max(
            0, ttl.dividedBy(RENEWALS_PER_TTL).minusNanos(renewedNanos - sentNanos).toMillis())
        : Attempts.DONE;
  }

  /** To renew a lease twice does no harm, so that an unknown outcome is no end either. */
  private long retry(CommandException failure) throws CommandException {
    if (ttl == null || !failure.isTemporary()) {
      throw failure;
    }
    if (Duration.ofNanos(System.nanoTime() - renewedNanos).compareTo(ttl) >= 0) {
      throw failure.with(
          Text.format("the lease was not renewed for %d s and may have expired", ttl.toSeconds()));
    }
    client.leaveMember();
    return Math.min(RETRY_MILLIS_MAX, ttl.toMillis() / RETRIES_PER_TTL);
  }
}
