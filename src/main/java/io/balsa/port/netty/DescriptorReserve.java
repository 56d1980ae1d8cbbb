package io.balsa.port.netty;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses client connections when few file descriptors are left. A member without file descriptors
 * cannot create its next log segment and stops. The same clients would then stop the next member.
 *
 * <p>Counts all descriptors of the process. Any thread.
 */
final class DescriptorReserve {
  /** The reserve of this process. */
  static final DescriptorReserve PROCESS = ofProcess();

  private static final Logger LOG = LoggerFactory.getLogger(DescriptorReserve.class);
  private static final long RESERVED = 150; // As etcd: for files, other members and the JVM.
  // Counting takes a millisecond for each thousand descriptors.
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long limit;
  private final LongSupplier open;
  private final LongSupplier nanos;
  private long free; // Connections that may be accepted before the next count.
  private boolean full; // The last count found no free descriptor.
  private long countedNanos;
  private long warnedNanos;
  private long refused; // Since the last warning.

  /**
   * @param limit of descriptors that the process may open
   * @param open how many are open
   */
  DescriptorReserve(long limit, LongSupplier open, LongSupplier nanos) {
    this.limit = limit;
    this.open = open;
    this.nanos = nanos;
    this.countedNanos = nanos.getAsLong() - COUNT_NANOS;
    this.warnedNanos = nanos.getAsLong() - WARNING_NANOS;
  }

  private static DescriptorReserve ofProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? new DescriptorReserve(
            unix.getMaxFileDescriptorCount(), unix::getOpenFileDescriptorCount, System::nanoTime)
        : new DescriptorReserve(Long.MAX_VALUE, () -> 0, System::nanoTime);
  }

  /** Whether a connection that has just been accepted may stay. */
  synchronized boolean hasRoom() {
    long now = nanos.getAsLong();
    long age = now - countedNanos;
    if (age >= COUNT_NANOS || free == 0 && (!full || age >= RECOUNT_NANOS)) {
      countedNanos = now;
      long counted =
          Math.max(0, limit - reserved() - count() + 1); // The new connection is counted already.
      full = counted == 0;
      free = (counted + 1) / 2; // Leaves half to other users until the next count.
    }
    if (free > 0) {
      free--;
      return true;
    }
    refused++;
    if (now - warnedNanos >= WARNING_NANOS) {
      warnedNanos = now;
      LOG.warn(
          "closed new client connections: too few file descriptors left connections={} limit={} reserved={}",
          refused,
          limit,
          reserved());
      refused = 0;
    }
    return false;
  }

  private long reserved() {
    return Math.min(RESERVED, limit / 2);
  }

  private long count() {
    try {
      return open.getAsLong();
    } catch (InternalError e) { // The JDK needs a descriptor to count them.
      return limit;
    }
  }
}
