package io.balsa.client.lock;

import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The queue of a lock at one revision: the keys with its prefix, by create revision.
 *
 * @param keys without values
 */
record LockQueue(long revision, List<KeyValue> keys) {
  /**
   * The first key of the queue, with its value: it holds the lock.
   *
   * @param holder null if the queue is empty
   */
  record First(long revision, KeyValue holder) {}

  /** Reads the queue as it was at a revision, 0 for now. Completes on the caller's context. */
  static Future<LockQueue> read(Channel channel, String prefix, long revision) {
    RangeOptions page =
        new RangeOptions()
            .setPrefix(Buffer.buffer(prefix))
            .setLimit(RangeOptions.LIMIT_MAX)
            .setKeysOnly(true)
            .setRevision(revision);
    return readOn(channel, page, new ArrayList<>());
  }

  private static Future<LockQueue> readOn(
      Channel channel, RangeOptions options, List<KeyValue> keys) {
    return channel
        .send(LinkCalls.range(options))
        .compose(
            (RangeResult page) -> {
              keys.addAll(page.items());
              if (page.next() != null) {
                return readOn(channel, options.setAfter(page.next()), keys);
              }
              keys.sort(Comparator.comparingLong(KeyValue::createRevision));
              return Future.succeededFuture(new LockQueue(page.revision(), keys));
            });
  }

  /** Reads the first key at a revision, 0 for now. If the revision is compacted, reads it now. */
  static Future<First> first(Channel channel, String prefix, long revision) {
    return read(channel, prefix, revision)
        .compose(queue -> queue.first(channel))
        .recover(
            failure ->
                ClientErrors.isCompacted(failure)
                    ? first(channel, prefix, 0)
                    : Future.failedFuture(failure));
  }

  private Future<First> first(Channel channel) {
    if (keys.isEmpty()) {
      return Future.succeededFuture(new First(revision, null));
    }
    return channel
        .send(LinkCalls.get(keys.get(0).key(), new GetOptions().setRevision(revision)))
        .map(holder -> new First(revision, holder));
  }
}
