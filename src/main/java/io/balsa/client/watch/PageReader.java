package io.balsa.client.watch;

import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LargePages;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.PageSize;
import io.balsa.protocol.BinaryPages;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reads a key range page by page, with all pages at the revision of the first page.
 *
 * <p>The member normally limits each page to the link's {@link PageSize}, which follows the speed
 * of the network. etcd's JSON gateway cannot do that. The reader then starts with a single key, and
 * chooses the number of keys for each page from the sizes in the previous page.
 *
 * <p>The reader keeps a {@linkplain LargePages large page}, and returns it in {@link PageSlices}.
 * Call {@link #close} if you stop before the last page, so that other readers get large pages.
 *
 * <p>An instance must be used from one context only.
 */
public final class PageReader {
  private static final int FIRST_KEYS = 32;
  private static final int GROWTH = 16;
  // Without a byte limit, pages grow only by this factor, because later values may be far larger.
  private static final int GROWTH_BY_KEYS = 4;
  // An item's revisions and field names take about this much, which the byte limit does not count.
  private static final int ITEM_OVERHEAD_BYTES = 128;

  /** Reads one page, as {@link LinkCalls#range(RangeOptions, Long)} does. */
  private interface Source {
    Future<RangeResult> read(RangeOptions page, long maxBytes);
  }

  private final Source source;
  private final RangeOptions options;
  private final int keysMax;
  private final LongSupplier pageBytes;
  private final boolean limitsBytes; // Whether the source can limit a page's bytes.
  private final LargePageBuffer largePage; // Null if the source has no large pages.
  private boolean mayBeLarge = true; // Whether the next page may be a large page.

  /**
   * Creates a reader whose pages adapt to the speed of the channel's link. If the options have a
   * limit, it is the maximum number of keys per page.
   */
  public PageReader(Channel channel, RangeOptions options) {
    this(
        (page, bytes) -> channel.send(LinkCalls.range(page, bytes)),
        channel.link()::pageBytes,
        /* limitsBytes= */ true,
        channel
            .link()
            .largePages()
            .map(pages -> new LargePageBuffer(pages, channel.context()::schedulerOfCaller))
            .orElse(null),
        options);
  }

  private PageReader(
      Source source,
      LongSupplier pageBytes,
      boolean limitsBytes,
      LargePageBuffer largePage,
      RangeOptions options) {
    this.source = source;
    this.pageBytes = pageBytes;
    this.limitsBytes = limitsBytes;
    this.largePage = largePage;
    int sourceKeysMax = largePage == null ? RangeOptions.LIMIT_MAX : BinaryPages.ITEMS_MAX;
    this.keysMax = options.hasLimit() ? Math.min(options.getLimit(), sourceKeysMax) : sourceKeysMax;
    this.options = new RangeOptions(options).setLimit(limitsBytes ? keysMax : 1);
  }

  /** Makes the first page short, for a caller that may need only the first few keys. */
  public PageReader startSmall() {
    options.setLimit(Math.min(options.getLimit(), FIRST_KEYS));
    mayBeLarge = false;
    return this;
  }

  /** Returns a reader for a source that can limit pages only by their number of keys. */
  public static PageReader byKeys(
      Function<RangeOptions, Future<RangeResult>> range, RangeOptions options) {
    return new PageReader(
        (page, bytes) -> range.apply(page),
        () -> PageSize.BYTES_MAX,
        /* limitsBytes= */ false,
        null,
        options);
  }

  /**
   * Reads the next page, or the same page again after a failure. Must not be called after the last
   * page.
   */
  public Future<RangeResult> next() {
    return largePage == null || largePage.isEmpty() ? read() : largePage.nextSlice();
  }

  private Future<RangeResult> read() {
    boolean isClaimed = largePage != null && mayBeLarge;
    long maxBytes = isClaimed ? largePage.claim() : pageBytes.getAsLong();
    options.setLimit((int) Math.min(options.getLimit(), maxBytes / ITEM_OVERHEAD_BYTES));
    return source
        .read(options, maxBytes)
        .map(
            page -> {
              options.setAfter(page.next());
              options.setLimit(nextPageLimit(page.items()));
              mayBeLarge = true;
              return largePage == null ? page : largePage.firstSlice(page, options.getPrefix());
            })
        .recover(
            failure -> {
              if (largePage != null) {
                largePage.release();
              }
              mayBeLarge = false;
              if (ClientErrors.isTooLarge(failure) && maxBytes > PageSize.BYTES_MAX) {
                return read(); // The network has become too slow for a large page.
              } else if (ClientErrors.isTooLarge(failure) && options.getLimit() > 1) {
                options.setLimit(options.getLimit() / 2);
              } else if (wasTooSlow(failure, maxBytes)) {
                options.setLimit(1); // The values are unknown, and the source may count only keys.
              } else {
                return Future.failedFuture(failure);
              }
              return read();
            });
  }

  /** Drops the rest of the current page. The caller must read no further page. */
  public void close() {
    if (largePage != null) {
      largePage.close();
    }
  }

  /**
   * Whether a page has timed out while it was arriving, so that a much smaller page may succeed. A
   * silent cluster does not shrink the link's pages, so its timeout is final.
   */
  private boolean wasTooSlow(Throwable failure, long requestedBytes) {
    return ClientErrors.is(failure, ErrorKinds.TIMEOUT)
        && pageBytes.getAsLong() <= Math.min(requestedBytes, PageSize.BYTES_MAX) / 2;
  }

  private int nextPageLimit(List<KeyValue> items) {
    if (limitsBytes) {
      return Math.min(keysMax, options.getLimit() * GROWTH);
    }
    long fitting = items.size() * pageBytes.getAsLong() / (1 + bytes(items));
    int grown = Math.min(options.getLimit() * GROWTH_BY_KEYS, RangeOptions.LIMIT_MAX);
    return (int) Math.max(1, Math.min(fitting, Math.min(keysMax, grown)));
  }

  private static long bytes(List<KeyValue> items) {
    long bytes = 0;
    for (KeyValue item : items) {
      bytes += item.key().length() + item.value().length();
    }
    return bytes;
  }
}
