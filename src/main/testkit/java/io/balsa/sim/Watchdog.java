package io.balsa.sim;

import io.balsa.engine.machine.Host;
import io.balsa.engine.machine.MachineRun;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Knows which of the application's code is running, and gives up on a call that takes too long. */
final class Watchdog implements Host {
  private static final long POLL_MILLIS = 50;

  /** Compared by identity: the same code may be called again. */
  private record Call(Object what) {}

  private volatile Call current; // Null outside the application's code.
  private volatile boolean isAbandoned;

  /** Makes one attempt at a run. It has no outcome if it needs values from the disk. */
  void execute(MachineRun run) {
    call(
        run,
        () -> {
          run.execute(this);
          return null;
        });
  }

  @Override
  public Object lock() {
    return this;
  }

  @Override
  public long nanos() {
    return 0;
  }

  /** A simulation has one thread, which cannot wait. */
  @Override
  public void awaitValues(MachineRun run) {}

  /**
   * Calls the application's code.
   *
   * @param what its text names the code
   */
  <T> T call(Object what, Supplier<T> code) {
    Violation.unless(!isAbandoned, "abandoned");
    current = new Call(what);
    try {
      return code.get();
    } finally {
      current = null;
    }
  }

  /**
   * Runs a task on a thread of its own. A thread cannot be stopped, so it is a daemon; once
   * abandoned, it is interrupted and ends at its next call of the application's code.
   *
   * @throws ExecutionException with what the task threw
   * @throws MachineDefect if one call takes longer than the timeout
   */
  <T> T guard(Duration timeout, Callable<T> task) throws ExecutionException, InterruptedException {
    FutureTask<T> result = new FutureTask<>(task);
    Thread thread = new Thread(result, "balsa-simulation");
    thread.setDaemon(true);
    thread.start();
    try {
      Call seen = null;
      // Counts polls and reads no clock, so a pause of the whole JVM is not the code's fault.
      for (long polls = 1; ; polls++) {
        try {
          return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          Call call = current;
          polls = call != null && call == seen ? polls : 0;
          seen = call;
        }
        if (seen != null && polls * POLL_MILLIS >= timeout.toMillis() && !isDebugged()) {
          Throwable where = new Throwable("the code is here");
          where.setStackTrace(thread.getStackTrace());
          throw new MachineDefect(
              "%s has not returned for %s ms".formatted(seen.what(), timeout.toMillis()), where);
        }
      }
    } finally {
      isAbandoned = true;
      thread.interrupt();
    }
  }

  private static boolean isDebugged() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.startsWith("-agentlib:jdwp"));
  }
}
