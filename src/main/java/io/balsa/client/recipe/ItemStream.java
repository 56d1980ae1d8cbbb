package io.balsa.client.recipe;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;

/** All items of a range at one revision. Reads a page when the reader has taken the last one. */
final class ItemStream extends PlainStream<KeyValue> {
  private final PageReader pages;
  // Used on the context only.
  private int unread; // Items of the page.
  private boolean hasNext;

  ItemStream(StandardClient client, RangeOptions options) {
    super(client);
    this.pages = new PageReader(client::range, options);
  }

  @Override
  void start() {
    read();
  }

  private void read() {
    if (!isOver) {
      pages.next().onSuccess(this::take).onFailure(this::end);
    }
  }

  private void take(RangeResult page) {
    unread = page.items().size();
    hasNext = page.next() != null;
    page.items().forEach(this::add);
    if (!hasNext) {
      end(null);
    }
  }

  @Override
  KeyValue deliver(KeyValue item) {
    if (--unread == 0 && hasNext) {
      context.runOnContext(none -> read());
    }
    return item;
  }
}
