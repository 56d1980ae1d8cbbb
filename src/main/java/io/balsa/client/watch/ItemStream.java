package io.balsa.client.watch;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.link.Channel;
import io.vertx.core.Future;
import java.util.stream.Collector;

/** All items of a range at one revision. Reads a page when the reader has taken the last one. */
public final class ItemStream extends PlainStream<KeyValue> {
  private final PageReader pages;
  private volatile boolean isCollected; // Whether the reader is known to take all items.
  // Used on the scheduler only.
  private int unread; // Items of the page.
  private boolean hasNext;

  public ItemStream(Channel channel, RangeOptions options) {
    super(channel.context());
    this.pages = new PageReader(channel, options);
  }

  @Override
  public <R, A> Future<R> collect(Collector<KeyValue, A, R> collector) {
    isCollected = true;
    return super.collect(collector);
  }

  /** A collected scan is a call with a future, and so completes after an undeployment too. */
  @Override
  protected boolean isReaderGone() {
    return !isCollected && super.isReaderGone();
  }

  @Override
  protected void start() {
    if (!isCollected) {
      pages.startSmall();
    }
    read();
  }

  @Override
  protected void stopped() {
    pages.close();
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
  protected KeyValue deliver(KeyValue item) {
    if (--unread == 0 && hasNext) {
      scheduler.later(() -> read());
    }
    return item;
  }
}
