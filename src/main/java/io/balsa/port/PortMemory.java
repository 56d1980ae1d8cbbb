package io.balsa.port;

import io.balsa.data.ApiMemoryUsage;
import io.balsa.port.netty.ConnectionMemory;
import io.balsa.port.netty.OpenStreams;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client port's part of the member's memory budget, divided into shares. All event loops draw
 * on the same shares, because one connection, and so one loop, may carry most of the load. Any
 * thread.
 */
public final class PortMemory {
  private static final long STREAMING_BYTES_MAX = 128 << 20;

  /** Bytes in use, and their limit. */
  static final class Share {
    final String users; // For refusals.
    final long max;
    final AtomicLong used;

    Share(String users, long max) {
      this(users, max, new AtomicLong());
    }

    Share(String users, long max, AtomicLong used) {
      this.used = used;
      this.users = users;
      this.max = max;
    }

    boolean tryTake(long bytes) {
      if (used.addAndGet(bytes) > max) {
        release(bytes);
        return false;
      }
      return true;
    }

    /** Takes as many of the bytes as fit into the first half of the share, and returns how many. */
    long takeSpare(long bytes) {
      long before = used.getAndUpdate(now -> now + spare(now, bytes));
      return spare(before, bytes);
    }

    private long spare(long usedBytes, long wantedBytes) {
      return Math.max(0, Math.min(wantedBytes, max / 2 - usedBytes));
    }

    void release(long bytes) {
      if (bytes != 0) {
        used.addAndGet(-bytes);
      }
    }
  }

  final int loops;
  final Share calls; // With their bodies.
  final Share slow; // Of the calls' bytes, those whose time in memory depends on the client.
  final Share refusals; // Calls whose refusals are delayed.
  final Share streams; // Of HTTP/2, also those that outlive their calls; without long calls.
  final Share watches; // With their calls. An eighth of the share is kept for their events.
  final long answerBytesMax; // For each event loop.
  private final long watchBytes;
  private final ConnectionMemory connections;
  private final List<ResponsePool> pools = new CopyOnWriteArrayList<>();
  private final List<CallAdmission> admissions = new CopyOnWriteArrayList<>();

  /** Without a limit on connections. */
  PortMemory(
      long requestBytes, long answerBytes, long watchBytes, int loops, long largestBodyBytes) {
    this(
        requestBytes,
        answerBytes,
        watchBytes,
        Long.MAX_VALUE,
        loops,
        largestBodyBytes,
        new AtomicLong());
  }

  /**
   * @param largestBodyBytes has room however small the share is
   * @param openWatchBytes see {@link ApiMemoryUsage#openWatchBytes}
   */
  PortMemory(
      long requestBytes,
      long answerBytes,
      long watchBytes,
      long connectionBytes,
      int loops,
      long largestBodyBytes,
      AtomicLong openWatchBytes) {
    this.loops = loops;
    this.connections = new ConnectionMemory(connectionBytes);
    this.refusals = new Share("refusals", requestBytes / 8);
    this.calls = new Share("requests", Math.max(requestBytes - refusals.max, largestBodyBytes));
    this.slow = new Share("slow clients", Math.max(calls.max / 2, largestBodyBytes));
    this.streams = new Share("streams", requestBytes);
    this.watches = new Share("watches", watchBytes - watchBytes / 8, openWatchBytes);
    this.answerBytesMax = Math.min(slow.max, answerBytes / loops);
    this.watchBytes = watchBytes;
  }

  public ConnectionMemory connections() {
    return connections;
  }

  /** Lets {@link #reservedBytes} see an event loop. */
  void add(CallAdmission admission, ResponsePool pool) {
    admissions.add(admission);
    pools.add(pool);
  }

  /**
   * What is booked now, without the open watches. The stream of a request in flight counts once.
   */
  public ApiMemoryUsage.ReservedBytes reservedBytes() {
    long inFlight = admissions.stream().mapToLong(CallAdmission::requests).sum();
    long otherStreams = Math.max(0, streams.used.get() - inFlight * OpenStreams.STREAM_BYTES);
    return new ApiMemoryUsage.ReservedBytes(
        connections.usedBytes(),
        calls.used.get() + otherStreams + refusals.used.get(),
        pools.stream().mapToLong(ResponsePool::answerBytes).sum(),
        pools.stream().mapToLong(ResponsePool::streamingBytes).sum());
  }

  /** What the streaming responses of one event loop may buffer: what open watches leave. */
  long streamingBytesMax() {
    return Math.min(STREAMING_BYTES_MAX, watchBytes - watches.used.get()) / loops;
  }
}
