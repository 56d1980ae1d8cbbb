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
 * Reads all pages of a range, one after the other, at the revision of the first. The member ends a
 * page at 1 MiB. Where it cannot, the first page has one key, and the number of keys then follows
 * the size of their values. Confined to one context.
 */
public final class PageReader {
  /** What the keys and values of a page take at most, unless it has one item. */
  public static final long PAGE_BYTES = 1 << 20;

  private static final int FIRST_KEYS = 32;
  private static final int GROWTH = 4; // A longer step could meet far larger values.

  /** Reads one page, as {@link LinkCalls#range(RangeOptions, Long)} does. */
  public interface Source {
    Future<RangeResult> read(RangeOptions page, Long maxBytes);
  }

  private final Source source;
  private final RangeOptions options;
  private final int keysMax;
  private Long maxBytes = PAGE_BYTES; // Null if the source cannot bound a page.

  /** The limit of the options is the most keys of a page. */
  public PageReader(Source source, RangeOptions options) {
    this.source = source;
    this.options = new RangeOptions(options);
    this.keysMax = options.getLimit();
    this.options.setLimit(Math.min(keysMax, FIRST_KEYS));
  }

  PageReader(Channel channel, RangeOptions options) {
    this((page, bytes) -> channel.send(LinkCalls.range(page, bytes)), options);
  }

  /** A reader of pages that only their number of keys can bound. */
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

  /** Reads the next page; after a failure, the same one. Not to be called after the last. */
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

  /** Members before 0.6.0 refuse the field by its name. */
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
