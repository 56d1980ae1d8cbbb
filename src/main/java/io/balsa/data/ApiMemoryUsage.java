package io.balsa.data;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Adds up the memory that a member's client APIs have reserved from its memory budget, so that the
 * replica can report it in the member's status. Each API enforces its own limits. This class is
 * thread-safe.
 */
public final class ApiMemoryUsage {
  /** The bytes that are reserved in each share of the memory budget. */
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
  private final AtomicLong openWatches = new AtomicLong();
  private final AtomicLong collected = new AtomicLong();

  /** Registers the supplier of one API's usage. The supplier may be called on any thread. */
  public void add(Supplier<ReservedBytes> account) {
    accounts.add(account);
  }

  /**
   * Returns the count of the bytes that open watches take. All APIs add to this count, and so share
   * one limit. Their suppliers must not report these bytes again.
   */
  public AtomicLong openWatchBytes() {
    return openWatches;
  }

  /** Returns the total usage of all registered APIs. */
  public ReservedBytes total() {
    return accounts.stream()
        .map(Supplier::get)
        .reduce(new ReservedBytes(0, 0, 0, openWatches.get()), ReservedBytes::plus);
  }

  /**
   * Returns the size limit for a response that is assembled in memory. The limit may exceed an
   * embedded member's whole budget.
   */
  public static long collectedBytesMax(long heapBytes) {
    return heapBytes / 4;
  }

  /**
   * Reserves memory for a part of a large response that is assembled in memory. A negative count
   * releases memory.
   */
  public void addCollected(long bytes) {
    collected.addAndGet(bytes);
  }

  public long collectedBytes() {
    return collected.get();
  }
}
