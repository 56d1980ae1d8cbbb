package io.balsa.mvcc.watch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The memory for the changes that all watches have delivered and their clients have not
 * acknowledged. An idle watch has none of it.
 *
 * <p>Three rules keep slow clients from starving the others. A watch that holds something gets more
 * only while half of the pool is free and nobody waits. A watch that holds nothing waits in a
 * queue, in order. A quarter is a reserve for small deliveries to such watches, which pass the
 * queue. A delivery that is larger than the pool gets it alone.
 */
final class EventPool {
  private static final int SMALL_BYTES = 4 << 10;
  private static final int RESERVE_SHARE = 4;
  private static final int SPARE_SHARE = 4; // One watch may hold this part of what is spare.

  private final Map<Watch, Long> queue = new LinkedHashMap<>(); // With the bytes that it needs.
  private long reserveBytesMax;
  private long commonBytesMax;
  private long reserveBytes;
  private long commonBytes;

  EventPool(long bytesMax) {
    resize(bytesMax);
  }

  void resize(long bytesMax) {
    reserveBytesMax = bytesMax / RESERVE_SHARE;
    commonBytesMax = bytesMax - reserveBytesMax;
  }

  long usedBytes() {
    return reserveBytes + commonBytes;
  }

  /** Whether watches that hold something get no more. */
  boolean isCrowded() {
    return commonBytes > commonBytesMax / 3 || reserveBytes > reserveBytesMax / 2;
  }

  boolean hasQueue() {
    return !queue.isEmpty();
  }

  /** Reserves room for the watch's next delivery, unless it has that; whether it has it now. */
  boolean reserve(Watch watch, long bytes) {
    if (watch.reservedBytes >= bytes) {
      return true;
    }
    unreserve(watch);
    if (watch.unacknowledgedBytes > 0) {
      long spare = commonBytesMax / 2 - commonBytes - bytes;
      if (hasQueue() || watch.unacknowledgedBytes > spare / SPARE_SHARE) {
        return false;
      }
    } else if (bytes <= SMALL_BYTES && reserveBytes + bytes <= reserveBytesMax) {
      watch.smallBytes = (int) bytes;
      watch.reservedBytes = bytes;
      reserveBytes += bytes;
      return true;
    } else if (hasQueue() || !fits(bytes)) {
      return false;
    }
    reserveCommon(watch, bytes);
    return true;
  }

  private boolean fits(long bytes) {
    return commonBytes == 0 || commonBytes + bytes <= commonBytesMax;
  }

  private void reserveCommon(Watch watch, long bytes) {
    watch.reservedBytes = bytes;
    commonBytes += bytes;
  }

  /** Lets a watch that holds nothing wait for room. */
  void enqueue(Watch watch, long bytes) {
    queue.put(watch, bytes);
  }

  /** Whether the first watch of the queue can have its room. */
  boolean canAdmit() {
    return hasQueue() && fits(queue.values().iterator().next());
  }

  /** Reserves room for as many watches of the queue as fit. */
  void admit(Consumer<Watch> admitted) {
    while (canAdmit()) {
      Iterator<Map.Entry<Watch, Long>> waiting = queue.entrySet().iterator();
      Map.Entry<Watch, Long> first = waiting.next();
      Watch watch = first.getKey();
      reserveCommon(watch, first.getValue());
      waiting.remove();
      admitted.accept(watch);
    }
  }

  /** The watch has delivered so much of what it had reserved; the rest is free. */
  void delivered(Watch watch, long bytes) {
    watch.reservedBytes -= bytes;
    watch.unacknowledgedBytes += bytes;
    unreserve(watch);
  }

  void acknowledged(Watch watch, long bytes) {
    long freed = Math.min(bytes, watch.unacknowledgedBytes);
    watch.unacknowledgedBytes -= freed;
    free(watch, freed, Math.min(freed, watch.smallBytes));
  }

  /** The watch needs no room for a delivery any more, and does not wait for any. */
  void unreserve(Watch watch) {
    if (watch.state == Watch.State.QUEUED) {
      queue.remove(watch);
    }
    free(watch, watch.reservedBytes, Math.max(0, watch.smallBytes - watch.unacknowledgedBytes));
    watch.reservedBytes = 0;
  }

  private void free(Watch watch, long bytes, long ofReserve) {
    watch.smallBytes -= (int) ofReserve;
    reserveBytes -= ofReserve;
    commonBytes -= bytes - ofReserve;
  }
}
