package io.balsa.data;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * What a member's APIs have booked of its memory budget. Each keeps its own limits; the replica
 * only adds the figures to its status. Any thread.
 */
public final class ApiMemoryUsage {
  /** Bytes of the shares of the same names. */
  public record ReservedBytes(long connections, long requests, long answers, long watches) {
    private ReservedBytes plus(ReservedBytes other) {
      return new ReservedBytes(
          connections + other.connections,
          requests + other.requests,
          answers + other.answers,
          watches + other.watches);
    }
  }

  private final List<Supplier<ReservedBytes>> accounts = new CopyOnWriteArrayList<>();
  private final AtomicLong collected = new AtomicLong();

  /** Adds an account, which may be asked on any thread. */
  public void add(Supplier<ReservedBytes> account) {
    accounts.add(account);
  }

  /** The sum of all accounts. */
  public ReservedBytes total() {
    return accounts.stream()
        .map(Supplier::get)
        .reduce(new ReservedBytes(0, 0, 0, 0), ReservedBytes::plus);
  }

  /** The longest response in one piece. It may exceed an embedded member's whole budget. */
  public static long collectedBytesMax(long heapBytes) {
    return heapBytes / 4;
  }

  /** Books a part of a large response that is assembled in one piece; negative to release it. */
  public void addCollected(long bytes) {
    collected.addAndGet(bytes);
  }

  public long collectedBytes() {
    return collected.get();
  }
}
