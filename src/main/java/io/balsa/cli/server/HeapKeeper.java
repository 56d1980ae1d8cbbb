package io.balsa.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.function.LongSupplier;

/**
 * Returns heap to the operating system when a busy time is over. The G1 collector resizes its heap
 * only at the end of a concurrent cycle, and an idle process has none. So G1 gets flags for an idle
 * process until the heap shrinks no more: collect every second, and keep little heap free. Under
 * load they would cost throughput, and with a large heap they would cost processor time for
 * nothing.
 *
 * <p>Flags that the operator has set stay as they are.
 */
final class HeapKeeper {
  private static final long LOOK_MILLIS = 1_000;
  // Allocated between two looks: a few hundred requests. Collections would not tell, because
  // thousands of requests a second cause hardly more of them than the flags do.
  private static final long IDLE_BYTES_MAX = 2 << 20;
  private static final int IDLE_LOOKS = 5;
  private static final int SHRINK_LOOKS = 10; // Since the heap was at its smallest.
  private static final long BUSY_BYTES = 256 << 20; // Allocated while not idle.
  // Or as much heap more than when it was shrunk last: a slow load.
  private static final long GROWN_BYTES = 64 << 20;

  /** The flags of the collector. */
  interface Flags {
    void setIdle();

    void restore();
  }

  private final LongSupplier allocatedBytes;
  private final LongSupplier heapBytes;
  private final Flags flags;
  private long lastAllocated;
  private long busyBytes; // Since the heap was shrunk last.
  private long shrunkBytes = Long.MAX_VALUE; // Of the heap then.
  private int idleLooks;
  private int shrinkLooks; // Left until the flags are restored; 0 if they are.

  HeapKeeper(LongSupplier allocatedBytes, LongSupplier heapBytes, Flags flags) {
    this.allocatedBytes = allocatedBytes;
    this.heapBytes = heapBytes;
    this.flags = flags;
  }

  /** Watches the heap of this process until {@code vertx} closes; does nothing without G1. */
  static void start(Vertx vertx) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    try {
      if (jvm != null && Boolean.parseBoolean(jvm.getVMOption("UseG1GC").getValue())) {
        G1Flags flags = new G1Flags(jvm);
        if (G1Flags.isDefault(flags.interval)) {
          HeapKeeper keeper =
              new HeapKeeper(HeapKeeper::allocated, Runtime.getRuntime()::totalMemory, flags);
          vertx.setPeriodic(LOOK_MILLIS, timer -> keeper.look());
        }
      }
    } catch (IllegalArgumentException e) {
      // Another JVM, without these flags.
    }
  }

  /** By the threads that are alive. */
  private static long allocated() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long sum = 0;
    for (long bytes : threads.getThreadAllocatedBytes(threads.getAllThreadIds())) {
      sum += bytes;
    }
    return sum;
  }

  /** Must be called every second. */
  void look() {
    long allocated = allocatedBytes.getAsLong();
    long recent = allocated - lastAllocated;
    lastAllocated = allocated;
    boolean isIdle = recent <= IDLE_BYTES_MAX;
    idleLooks = isIdle ? idleLooks + 1 : 0;
    busyBytes += isIdle ? 0 : recent;
    long heap = heapBytes.getAsLong();
    if (shrinkLooks > 0) {
      goOnShrinking(isIdle, heap);
    } else if (idleLooks >= IDLE_LOOKS
        && (busyBytes >= BUSY_BYTES || heap - shrunkBytes >= GROWN_BYTES)) {
      shrinkLooks = SHRINK_LOOKS;
      shrunkBytes = heap;
      busyBytes = 0;
      flags.setIdle();
    }
  }

  private void goOnShrinking(boolean isIdle, long heap) {
    if (!isIdle) {
      shrinkLooks = 0;
    } else if (heap < shrunkBytes) {
      shrunkBytes = heap;
      shrinkLooks = SHRINK_LOOKS;
    } else {
      shrinkLooks--;
    }
    if (shrinkLooks == 0) {
      flags.restore();
    }
  }

  /** G1's flags that can be set while it runs. */
  private static final class G1Flags implements Flags {
    private static final String INTERVAL = "G1PeriodicGCInterval";
    private static final String FREE_MIN = "MinHeapFreeRatio";
    private static final String FREE_MAX = "MaxHeapFreeRatio";
    private static final int IDLE_FREE_MAX = 30; // In percent of the heap.
    // With a smaller heap the next busy time would begin with one collection after the other.
    private static final long IDLE_BYTES_MIN = 64 << 20;

    private final HotSpotDiagnosticMXBean jvm;
    private final VMOption interval;
    private final VMOption freeMin;
    private final VMOption freeMax;

    G1Flags(HotSpotDiagnosticMXBean jvm) {
      this.jvm = jvm;
      interval = jvm.getVMOption(INTERVAL);
      freeMin = jvm.getVMOption(FREE_MIN);
      freeMax = jvm.getVMOption(FREE_MAX);
    }

    private static boolean isDefault(VMOption flag) {
      return flag.getOrigin() == VMOption.Origin.DEFAULT;
    }

    private boolean mayResize() {
      return isDefault(freeMin) && isDefault(freeMax);
    }

    @Override
    public void setIdle() {
      if (mayResize()) { // The minimum must never exceed the maximum.
        jvm.setVMOption(FREE_MIN, "10");
        jvm.setVMOption(FREE_MAX, Long.toString(idleFreeMax()));
      }
      jvm.setVMOption(INTERVAL, "1000");
    }

    private static long idleFreeMax() {
      long live =
          ManagementFactory.getMemoryPoolMXBeans().stream()
              .filter(pool -> pool.getType() == MemoryType.HEAP)
              .mapToLong(pool -> pool.getCollectionUsage().getUsed())
              .sum();
      return Math.max(IDLE_FREE_MAX, 100 - 100 * live / IDLE_BYTES_MIN);
    }

    @Override
    public void restore() {
      jvm.setVMOption(INTERVAL, interval.getValue());
      if (mayResize()) {
        jvm.setVMOption(FREE_MAX, freeMax.getValue());
        jvm.setVMOption(FREE_MIN, freeMin.getValue());
      }
    }
  }
}
