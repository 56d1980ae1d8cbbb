package io.balsa.port;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The client port's part of the memory budget. All its event loops draw on the same shares, because
 * one connection, and so one loop, may carry most of the load. Any thread.
 */
public final class PortMemory {
  private static final long UNBOUNDED = Long.MAX_VALUE / 2;
  private static final long SENDING_BYTES_MAX = 128 << 20;

  /** Bytes in use, and their limit. */
  public static final class Share {
    private final AtomicLong used = new AtomicLong();
    private final long max;

    Share(long max) {
      this.max = max;
    }

    public long max() {
      return max;
    }

    public long used() {
      return used.get();
    }

    boolean tryAdd(long bytes) {
      if (used.addAndGet(bytes) > max) {
        used.addAndGet(-bytes);
        return false;
      }
      return true;
    }

    public void add(long bytes) {
      if (bytes != 0) {
        used.addAndGet(bytes);
      }
    }
  }

  public final int loops;
  final Share calls; // With their bodies.
  final Share slow; // Of the calls' bytes, those whose time in memory depends on the client.
  final Share refusals; // Calls whose refusals wait.
  public final Share streams; // Of HTTP/2, also those that outlive their calls; without long calls.
  final Share answers;
  final Share watches; // With their calls.
  final Share sending; // What long calls have written and sockets have not taken.

  /**
   * @param largestBodyBytes has room however small the share is
   */
  PortMemory(
      long requestBytes, long answerBytes, long watchBytes, int loops, long largestBodyBytes) {
    this.loops = loops;
    this.refusals = new Share(requestBytes / 8);
    this.calls = new Share(Math.max(requestBytes - refusals.max, largestBodyBytes));
    this.slow = new Share(Math.max(calls.max / 2, largestBodyBytes));
    this.streams = new Share(requestBytes);
    this.answers = new Share(answerBytes);
    this.watches = new Share(watchBytes - watchBytes / 8);
    this.sending = new Share(watchBytes);
  }

  /** Memory that only the limits of each event loop bound. */
  public static PortMemory unbounded() {
    return new PortMemory(UNBOUNDED, UNBOUNDED, UNBOUNDED, 1, 0);
  }

  /** What the long calls of one event loop may have waiting for sockets: what watches leave. */
  long sendingBytesMax() {
    return Math.min(SENDING_BYTES_MAX, sending.max - watches.used()) / loops;
  }

  /** In use for open calls and their bodies. */
  public long requestBytes() {
    return calls.used() + refusals.used();
  }

  /** In use for long answers. */
  public long answerBytes() {
    return answers.used();
  }

  /** In use for open watches and for their events on the way to sockets. */
  public long watchBytes() {
    return watches.used() + sending.used();
  }
}
