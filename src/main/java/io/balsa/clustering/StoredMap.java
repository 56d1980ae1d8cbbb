package io.balsa.clustering;

import io.balsa.client.DeleteOptions;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.ExpiryLeases;
import io.balsa.client.spi.InternalClient;
import io.balsa.client.spi.TimedKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A map from bytes to bytes, whose entries are keys with one prefix. Confined to the {@link
 * PrivateLoop}.
 *
 * <p>Leases count seconds and may end late. So an entry with a time to live begins with {@code
 * expires:MILLIS:}, by the writer's wall clock, and is hidden once the reader's has passed that. A
 * lease deletes it later.
 */
final class StoredMap {
  /** The time to live of an entry that stays. */
  static final long FOREVER = Long.MAX_VALUE;

  // Longer ones would not fit a lease.
  private static final long TTL_MILLIS_MAX = TimeUnit.DAYS.toMillis(100 * 365);
  private static final String EXPIRES = "expires:";
  private static final int DIGITS_MAX = 18;

  /**
   * What a conditional operation does with an entry.
   *
   * @param value the new value; null to remove the entry
   */
  record Decision<T>(boolean writes, Buffer value, T result) {
    static <T> Decision<T> keep(T result) {
      return new Decision<>(false, null, result);
    }

    static <T> Decision<T> set(Buffer value, T result) {
      return new Decision<>(true, value, result);
    }
  }

  private final Scheduler scheduler;
  private final InternalClient client;
  private final MapQueue queue;
  private final ExpiryLeases expiry;
  private final Buffer prefix;

  StoredMap(
      Scheduler scheduler,
      InternalClient client,
      MapQueue queue,
      ExpiryLeases expiry,
      String prefix) {
    this.scheduler = scheduler;
    this.client = client;
    this.queue = queue;
    this.expiry = expiry;
    this.prefix = Buffer.buffer(prefix);
  }

  /** Completes with null if there is none. */
  Future<Buffer> get(Buffer name) {
    Buffer key = key(name);
    return queue.read(
        prefix, key, deadline -> client.until(deadline).get(key).map(StoredMap::unexpired));
  }

  Future<Void> put(Buffer name, Buffer value, long ttlMillis) {
    Buffer key = key(name);
    return queue.write(
        prefix,
        key,
        deadline ->
            write(client.until(deadline), key, value, ttlMillis, new PutOptions()).mapEmpty());
  }

  /**
   * Reads an entry, and changes it unless somebody else has; then it begins again.
   *
   * @param rule gets the value, or null; what it throws fails the operation, which changes nothing
   */
  <T> Future<T> update(Buffer name, long ttlMillis, Function<Buffer, Decision<T>> rule) {
    Buffer key = key(name);
    return queue.write(
        prefix, key, deadline -> update(key, ttlMillis, rule, deadline, Backoff.ofConflicts()));
  }

  private <T> Future<T> update(
      Buffer key,
      long ttlMillis,
      Function<Buffer, Decision<T>> rule,
      Deadline deadline,
      Backoff backoff) {
    if (MapQueue.isLate(deadline)) {
      return Future.failedFuture(ClientErrors.timeout("other nodes kept changing the entry"));
    }
    Supplier<Future<T>> again =
        () ->
            scheduler
                .pause(backoff)
                .compose(none -> update(key, ttlMillis, rule, deadline, backoff));
    TimedKeys keys = client.until(deadline);
    return keys.get(key)
        .compose(
            item -> {
              Decision<T> decision = rule.apply(unexpired(item));
              if (!decision.writes()) {
                return Future.succeededFuture(decision.result());
              }
              long seen = item == null ? 0 : item.modRevision();
              Future<?> written =
                  decision.value() == null
                      ? keys.delete(key, new DeleteOptions().setIfModRevision(seen))
                      : write(
                          keys,
                          key,
                          decision.value(),
                          ttlMillis,
                          new PutOptions().setIfModRevision(seen));
              return written
                  .map(done -> decision.result())
                  .recover(
                      failure ->
                          ClientErrors.is(failure, ErrorKinds.PRECONDITION_FAILED)
                              ? again.get()
                              : Future.failedFuture(failure));
            });
  }

  private Future<PutResult> write(
      TimedKeys keys, Buffer key, Buffer value, long ttlMillis, PutOptions options) {
    if (ttlMillis > TTL_MILLIS_MAX) {
      return keys.put(key, value, options);
    }
    Buffer expiring =
        Buffer.buffer(EXPIRES + (System.currentTimeMillis() + ttlMillis) + ":").appendBuffer(value);
    return expiry.write(
        ttlMillis,
        expiring.length(),
        lease -> keys.put(key, expiring, new PutOptions(options).setLeaseId(lease)));
  }

  /** Returns leases that end at most a fifth of an entry's TTL late, or 4 s if that is more. */
  static ExpiryLeases expiryLeases(InternalClient client) {
    return new ExpiryLeases(
        client::expiringLease, System::nanoTime, ttlMillis -> Math.max(2_000, ttlMillis / 10));
  }

  Future<Void> clear() {
    return queue.writeAll(
        prefix, deadline -> client.until(deadline).deletePrefix(prefix).mapEmpty());
  }

  /**
   * Counts the entries. Only an entry with a lease can have expired, so the member counts a map
   * without leases. Any other map is read, because the times of expiry are in the values.
   */
  Future<Integer> size() {
    return queue.readAll(prefix, this::size);
  }

  private Future<Integer> size(Deadline deadline) {
    return client
        .until(deadline)
        .countIfNoLease(prefix.toString())
        .compose(
            count ->
                count.isPresent()
                    ? Future.succeededFuture(Math.toIntExact(count.getAsLong()))
                    : countUnexpired(deadline));
  }

  private Future<Integer> countUnexpired(Deadline deadline) {
    AtomicInteger count = new AtomicInteger();
    return Future.<Void>future(
            done -> scan((name, value) -> count.incrementAndGet(), deadline, done))
        .map(none -> count.get());
  }

  /** Passes the name and value of each entry, all of one revision. What it throws ends that. */
  Future<Void> forEach(BiConsumer<Buffer, Buffer> reader) {
    return queue.readAll(prefix, deadline -> Future.future(done -> scan(reader, deadline, done)));
  }

  private void scan(BiConsumer<Buffer, Buffer> reader, Deadline deadline, Promise<Void> done) {
    ReadStream<KeyValue> items = client.scan(new RangeOptions().setPrefix(prefix));
    Scheduler.Pending timer =
        scheduler.after(
            deadline.remainingMillis(),
            () -> {
              done.tryFail(
                  ClientErrors.timeout(
                      "the map was not read within " + MapQueue.DEADLINE_MILLIS + " ms"));
              items.handler(null);
            });
    done.future().onComplete(none -> timer.cancel());
    items
        .exceptionHandler(done::tryFail)
        .endHandler(done::tryComplete)
        .handler(
            item -> {
              try {
                Buffer value = unexpired(item);
                if (value != null) {
                  reader.accept(item.key().getBuffer(prefix.length(), item.key().length()), value);
                }
              } catch (RuntimeException e) {
                done.tryFail(e);
                items.handler(null);
              }
            });
  }

  private Buffer key(Buffer name) {
    return prefix.copy().appendBuffer(name);
  }

  /** The value without its time; null if there is no item or it has expired. */
  private static Buffer unexpired(KeyValue item) {
    if (item == null) {
      return null;
    }
    Buffer value = item.value();
    String head =
        value.getString(
            0, Math.min(value.length(), EXPIRES.length() + DIGITS_MAX + 1), "ISO-8859-1");
    if (!head.startsWith(EXPIRES)) {
      return value;
    }
    int end = head.indexOf(':', EXPIRES.length());
    try {
      long expiresMillis =
          Long.parseLong(head, EXPIRES.length(), Math.max(end, EXPIRES.length()), 10);
      return System.currentTimeMillis() >= expiresMillis
          ? null
          : value.getBuffer(end + 1, value.length());
    } catch (NumberFormatException e) {
      throw ClusterErrors.badValue("no time follows " + EXPIRES);
    }
  }
}
