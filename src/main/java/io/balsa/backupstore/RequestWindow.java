package io.balsa.backupstore;

/**
 * Decides how many parts or blocks of one file may be in flight at once. The window begins with one
 * request, and grows while responses come quickly, so that a distant bucket does not cost a round
 * trip for each request. It shrinks on a slow link, where more requests would only delay each
 * other.
 */
final class RequestWindow {
  private final BucketLimits limits;
  private final long sizeMax;
  private int size = 1;

  /** Creates a window for requests that each hold {@code requestBytes} of heap. */
  RequestWindow(BucketLimits limits, long requestBytes) {
    this.limits = limits;
    this.sizeMax = Math.max(1, limits.bufferBytes() / requestBytes);
  }

  int size() {
    return size;
  }

  /** Waits for a request, and adapts the window to the time that it took. */
  <T> T await(BucketRequest<T> request) throws BucketException {
    T result = request.await();
    boolean wasQuick = request.age().compareTo(limits.patience()) < 0;
    size = wasQuick ? (int) Math.min(sizeMax, size + 1L) : Math.max(1, size / 2);
    return result;
  }
}
