package io.balsa.client.watch;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Reads all pages of a range, one after the other, at the revision of the first. The number of keys
 * of a page follows the size of their values, so that a page takes about 1 MiB. Confined to one
 * context.
 */
public final class PageReader {
  /** What a page takes, about. */
  public static final long PAGE_BYTES = 1 << 20;

  private static final int FIRST_KEYS = 32;
  private static final int GROWTH = 4; // A longer step could meet far larger values.

  private final Function<RangeOptions, Future<RangeResult>> range;
  private final RangeOptions options;
  private final int keysMax;

  /** The limit of the options is the most keys of a page. */
  public PageReader(Function<RangeOptions, Future<RangeResult>> range, RangeOptions options) {
    this.range = range;
    this.options = new RangeOptions(options);
    this.keysMax = options.getLimit();
    this.options.setLimit(Math.min(keysMax, FIRST_KEYS));
  }

  /** Reads the next page; after a failure, the same one. Not to be called after the last. */
  public Future<RangeResult> next() {
    return range
        .apply(options)
        .map(
            page -> {
              options.setAfter(page.next());
              options.setLimit(keysOfNext(page.items()));
              return page;
            })
        .recover(
            failure -> {
              if (!ClientErrors.isTooLarge(failure) || options.getLimit() <= 1) {
                return Future.failedFuture(failure);
              }
              options.setLimit(options.getLimit() / 2);
              return next();
            });
  }

  private int keysOfNext(List<KeyValue> items) {
    long bytes = 1;
    for (KeyValue item : items) {
      bytes += item.key().length() + item.value().length();
    }
    long fitting = items.size() * PAGE_BYTES / bytes;
    return (int) Math.max(1, Math.min(fitting, Math.min(keysMax, options.getLimit() * GROWTH)));
  }
}
