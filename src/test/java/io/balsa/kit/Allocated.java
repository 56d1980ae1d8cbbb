package io.balsa.kit;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;

/** Measures how much heap a piece of code allocates, which shows how often it copies its data. */
public final class Allocated {
  private Allocated() {}

  /** Runs the work twice, because the first run loads classes, and measures the second run. */
  public static long bytes(Callable<?> work) throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    work.call();
    long before = threads.getCurrentThreadAllocatedBytes();
    work.call();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
