package io.balsa.client.watch;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.link.PageSize;
import io.balsa.data.Bytes;
import io.balsa.protocol.PageToken;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Splits a page into pages of at most 1,000 keys and 1 MiB. An application's handler then occupies
 * its event loop no longer for a large page than for an ordinary page.
 */
final class PageSlices {
  private final RangeResult page;
  private final Buffer prefix;
  private int taken; // The number of items that earlier slices had.

  PageSlices(RangeResult page, Buffer prefix) {
    this.page = page;
    this.prefix = prefix;
  }

  /** Returns whether items remain after the slices so far. */
  boolean hasNext() {
    return taken < page.items().size();
  }

  /** Returns the next slice, which has at least one item unless the page is empty. */
  RangeResult next() {
    List<KeyValue> items = page.items();
    int from = taken;
    long bytes = 0;
    while (hasNext() && taken - from < RangeOptions.LIMIT_MAX) {
      bytes += items.get(taken).key().length() + items.get(taken).value().length();
      if (bytes > PageSize.BYTES_MAX && taken > from) {
        break;
      }
      taken++;
    }
    if (from == 0 && !hasNext()) {
      return page;
    }
    String next = hasNext() ? tokenAfter(items.get(taken - 1)) : page.next();
    return new RangeResult(page.revision(), page.count(), items.subList(from, taken), next);
  }

  private String tokenAfter(KeyValue last) {
    return new PageToken(
            page.revision(),
            page.count(),
            Bytes.wrap(prefix.getBytes()),
            Bytes.wrap(last.key().getBytes()))
        .encode();
  }
}
