package io.balsa.client.watch;

import io.balsa.client.RangeResult;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.LargePages;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * Holds one reader's claim on {@link LargePages}, and the part of a large page that the reader has
 * not returned yet. The claim ends with the page's last slice.
 */
final class LargePageBuffer {
  private final LargePages largePages;
  private final Supplier<Scheduler> callerScheduler;
  private PageSlices rest; // Null if the buffer is empty.
  private boolean isClosed;

  LargePageBuffer(LargePages largePages, Supplier<Scheduler> callerScheduler) {
    this.largePages = largePages;
    this.callerScheduler = callerScheduler;
  }

  /** Returns the size of the next page, which is large unless another reader has the claim. */
  long claim() {
    return largePages.claim(this);
  }

  /** Returns the first slice of a page that has arrived, and keeps the other slices. */
  RangeResult firstSlice(RangeResult page, Buffer prefix) {
    return take(new PageSlices(page, prefix));
  }

  boolean isEmpty() {
    return rest == null;
  }

  /** Returns the next slice in a later task, so that other work can run between two slices. */
  Future<RangeResult> nextSlice() {
    RangeResult slice = take(rest);
    return Future.future(promise -> callerScheduler.get().later(() -> promise.complete(slice)));
  }

  private RangeResult take(PageSlices page) {
    RangeResult slice = page.next();
    if (page.hasNext() && !isClosed) {
      rest = page;
    } else {
      release();
    }
    return slice;
  }

  /** Empties the buffer, and lets another reader have large pages. */
  void release() {
    rest = null;
    largePages.release(this);
  }

  /** Releases the buffer for good: it does not keep a page that is still arriving either. */
  void close() {
    isClosed = true;
    release();
  }
}
