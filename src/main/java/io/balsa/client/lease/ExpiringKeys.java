package io.balsa.client.lease;

import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Implements a put with {@link PutOptions#setTtlSeconds}, by attaching the key to one of the {@link
 * ExpiryLeases}. This class is thread-safe.
 */
public final class ExpiringKeys {
  private static final long SLACK_MILLIS = 1_000;
  private static final long TTL_SECONDS_MAX = TimeUnit.DAYS.toSeconds(36_500);

  private final Channel channel;
  private final ExpiryLeases leases;

  public ExpiringKeys(Channel channel) {
    this.channel = channel;
    this.leases =
        new ExpiryLeases(
            seconds -> channel.sendPlain(LinkCalls.grantLease(seconds)).map(LeaseStatus::info),
            channel.scheduler()::nanos,
            ttlMillis -> SLACK_MILLIS);
  }

  /** Writes a key whose options have a TTL. */
  public Future<PutResult> put(Buffer key, Buffer value, PutOptions options) {
    PutOptions copy = new PutOptions(options);
    return channel.context().call(() -> write(key, value, copy));
  }

  private Future<PutResult> write(Buffer key, Buffer value, PutOptions options) {
    long seconds = options.getTtlSeconds();
    if (seconds < 1 || seconds > TTL_SECONDS_MAX) {
      throw ClientErrors.invalid(
          "ttlSeconds: found " + seconds + ", expected 1 to " + TTL_SECONDS_MAX);
    }
    if (options.getLeaseId() != null) {
      throw ClientErrors.invalid(
          "ttlSeconds: found " + seconds + " and a lease, expected only one of them");
    }
    Deadline deadline = channel.writeDeadline();
    PutOptions leased =
        new PutOptions()
            .setIfExists(options.getIfExists())
            .setIfModRevision(options.getIfModRevision());
    Supplier<Future<PutResult>> attempt =
        () ->
            leases.write(
                TimeUnit.SECONDS.toMillis(seconds),
                id ->
                    channel.send(
                        LinkCalls.put(key, value, new PutOptions(leased).setLeaseId(id))
                            .until(deadline)));
    // The shared lease may have been revoked, or lost in a restore.
    return attempt
        .get()
        .recover(
            failure ->
                ClientErrors.isLeaseNotFound(failure)
                    ? attempt.get()
                    : Future.failedFuture(failure));
  }
}
