package io.balsa.client.link;

import java.lang.ref.WeakReference;

/**
 * Lets one reader of a link at a time read pages that exceed {@link PageSize#BYTES_MAX}.
 *
 * <p>A large page saves round trips, but stays on the heap until the application has taken its
 * items. The other readers get ordinary pages meanwhile, so fifty paused scans hold one page of 16
 * MiB, and not fifty. This class is thread-safe.
 */
public final class LargePages {
  // A large page is abandoned when it has been arriving for this many times its target.
  private static final int TARGETS_MAX = 2;

  private final PageSize size;
  // Weak, because an application may drop a scan that it has not finished, and with it the page.
  private WeakReference<Object> holder = new WeakReference<>(null);

  LargePages(PageSize size) {
    this.size = size;
  }

  /**
   * Returns the size of the reader's next page. If the size is large, the reader must call {@link
   * #release} once it no longer holds the page.
   */
  public synchronized long claim(Object reader) {
    release(reader);
    long bytes = size.bytes();
    if (bytes <= PageSize.BYTES_MAX || !holder.refersTo(null)) {
      return Math.min(bytes, PageSize.BYTES_MAX);
    }
    holder = new WeakReference<>(reader);
    return bytes;
  }

  /** Lets another reader have large pages. Does nothing unless the reader holds a large page. */
  public synchronized void release(Object reader) {
    if (holder.refersTo(reader)) {
      holder.clear();
    }
  }

  /**
   * Returns how long a large page may take from its first bytes to its last. If the network has
   * become slower, a smaller page can then still arrive within the request timeout.
   */
  public long receivingNanosMax() {
    return TARGETS_MAX * size.targetNanos();
  }
}
