package io.balsa.client.lock;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OldestKey;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The queue of a lock at one revision: the keys with its prefix, by create revision.
 *
 * @param keys without values
 * @param unread how many more keys the queue has, at any position; 0 unless this is a sample
 */
record LockQueue(long revision, List<KeyValue> keys, long unread) {
  private static final int SAMPLE_KEYS = 32;

  LockQueue {
    keys = keys.stream().sorted(Comparator.comparingLong(KeyValue::createRevision)).toList();
  }

  /** Reads the queue as it was at a revision, 0 for now. Completes on the caller's context. */
  static Future<LockQueue> read(Channel channel, String prefix, long revision) {
    RangeOptions page = page(prefix, RangeOptions.LIMIT_MAX).setRevision(revision);
    return readOn(channel, page, new ArrayList<>());
  }

  private static RangeOptions page(String prefix, int limit) {
    return new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(limit).setKeysOnly(true);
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
              return Future.succeededFuture(new LockQueue(page.revision(), keys, 0));
            });
  }

  /** Reads a short queue completely. Of a long queue, it reads some keys and counts the others. */
  static Future<LockQueue> sample(Channel channel, String prefix) {
    return channel.send(LinkCalls.range(page(prefix, SAMPLE_KEYS))).map(LockQueue::sample);
  }

  private static LockQueue sample(RangeResult page) {
    List<KeyValue> keys = page.items();
    if (page.next() != null
        && HolderLimit.of(keys.get(keys.size() - 1).keyText()) == HolderLimit.EXCLUSIVE) {
      keys = keys.subList(0, keys.size() - 1); // The next key may mark this writer as downgraded.
    }
    return new LockQueue(page.revision(), keys, page.count() - keys.size());
  }

  /**
   * Returns how many more keys with the given limit would acquire the lock without waiting. The
   * result is too high if an unread key has a lower limit, but is never too low.
   */
  long room(int limit) {
    return Math.max(0, new Holders(keys).room(limit) - unread);
  }

  /** Returns whether the entry's key is, or may be, among the keys that were read or counted. */
  boolean mayInclude(LockQueueEntry entry) {
    return entry.hasName()
        && (unread > 0
            ? entry.revision() <= revision
            : keys.stream().anyMatch(key -> key.keyText().equals(entry.name())));
  }

  /** Reads the first key at a revision, 0 for now. If the revision is compacted, reads it now. */
  static Future<OldestKey> first(Channel channel, String prefix, long revision) {
    return channel
        .send(LinkCalls.oldest(prefix, revision))
        .recover(
            failure ->
                ClientErrors.isCompacted(failure)
                    ? first(channel, prefix, 0)
                    : Future.failedFuture(failure));
  }
}
