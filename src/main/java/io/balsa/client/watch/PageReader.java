package io.balsa.client.watch;

import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.protocol.RangePage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Reads a key range page by page, with all pages at the revision of the first page.
 *
 * <p>The member normally limits each page to 1 MiB. Members before 0.6.0 cannot do that. The reader
 * then starts with a single key, and chooses the number of keys for each page from the sizes in the
 * previous page.
 *
 * <p>An instance must be used from one context only.
 */
public final class PageReader {
  /** The maximum size of a page's keys and values. A page with a single item may be larger. */
  public static final long PAGE_BYTES = 1 << 20;

  private static final int FIRST_KEYS = 32;
  // Pages grow by at most this factor, because later values may be far larger.
  private static final int GROWTH = 4;

  /** Reads one page, as {@link LinkCalls#range(RangeOptions, Long)} does. */
  public interface Source {
    Future<RangeResult> read(RangeOptions page, Long maxBytes);
  }

  private final Source source;
  private final RangeOptions options;
  private final int keysMax;
  private Long maxBytes = PAGE_BYTES; // Null if the source cannot limit a page's bytes.

  /** Creates a reader. The limit in the options is the maximum number of keys per page. */
  public PageReader(Source source, RangeOptions options) {
    this.source = source;
    this.options = new RangeOptions(options);
    this.keysMax = options.getLimit();
    this.options.setLimit(Math.min(keysMax, FIRST_KEYS));
  }

  PageReader(Channel channel, RangeOptions options) {
    this((page, bytes) -> channel.send(LinkCalls.range(page, bytes)), options);
  }

  /** Returns a reader for a source that can limit pages only by their number of keys. */
  public static PageReader byKeys(
      Function<RangeOptions, Future<RangeResult>> range, RangeOptions options) {
    PageReader reader = new PageReader((page, bytes) -> range.apply(page), options);
    reader.boundByKeys();
    return reader;
  }

  private void boundByKeys() {
    maxBytes = null;
    options.setLimit(Math.min(keysMax, 1));
  }

  /**
   * Reads the next page, or the same page again after a failure. Must not be called after the last
   * page.
   */
  public Future<RangeResult> next() {
    return source
        .read(options, maxBytes)
        .map(
            page -> {
              options.setAfter(page.next());
              options.setLimit(nextPageLimit(page.items()));
              return page;
            })
        .recover(
            failure -> {
              if (maxBytes != null && isMaxBytesUnsupported(failure)) {
                boundByKeys();
              } else if (ClientErrors.isTooLarge(failure) && options.getLimit() > 1) {
                options.setLimit(options.getLimit() / 2);
              } else {
                return Future.failedFuture(failure);
              }
              return next();
            });
  }

  /** Detects the error of members before 0.6.0, which reject the byte limit and name its field. */
  private static boolean isMaxBytesUnsupported(Throwable failure) {
    return failure instanceof RefusedException refused
        && refused.kind().equals(ErrorKinds.INVALID)
        && refused.getMessage().contains(RangePage.MAX_BYTES);
  }

  private int nextPageLimit(List<KeyValue> items) {
    long bytes = 1;
    for (KeyValue item : items) {
      bytes += item.key().length() + item.value().length();
    }
    long fitting = items.size() * PAGE_BYTES / bytes;
    return (int) Math.max(1, Math.min(fitting, Math.min(keysMax, options.getLimit() * GROWTH)));
  }
}
