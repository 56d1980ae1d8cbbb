package io.balsa.client.spi;

import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.OptionalLong;

/**
 * Gets, puts and deletes keys under one shared deadline, so that an operation made of several calls
 * has a single time limit. This class is thread-safe.
 */
public final class TimedKeys {
  private final Channel channel;
  private final Deadline deadline;

  TimedKeys(Channel channel, Deadline deadline) {
    this.channel = channel;
    this.deadline = deadline;
  }

  /** Completes with null if the key does not exist. */
  public Future<KeyValue> get(Buffer key) {
    return send(LinkCalls.get(key, new GetOptions()));
  }

  public Future<PutResult> put(Buffer key, Buffer value, PutOptions options) {
    return send(LinkCalls.put(key, value, options));
  }

  public Future<DeleteResult> delete(Buffer key, DeleteOptions options) {
    return send(LinkCalls.delete(key, options));
  }

  public Future<DeleteResult> deletePrefix(Buffer prefix) {
    return send(LinkCalls.deletePrefix(prefix));
  }

  /** Counts the keys with a prefix. Completes with an empty result if any of them has a lease. */
  public Future<OptionalLong> countIfNoLease(String prefix) {
    Txn count = new Txn().then(Operation.getPrefix(prefix, 1));
    return send(LinkCalls.txnIfNoLease(prefix, count))
        .map(
            done ->
                done.succeeded()
                    ? OptionalLong.of(done.results().get(0).count())
                    : OptionalLong.empty());
  }

  private <T> Future<T> send(LinkCall<T> call) {
    return channel.send(call.until(deadline));
  }
}
