package io.balsa.stress;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.jdk.LockLostException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;

/**
 * A thread that repeats a step, and checks that no step hangs or loses an interrupt.
 *
 * <p>A step receives at most one interrupt. The step must then either throw {@link
 * InterruptedException}, or end with the thread's interrupt status set.
 */
final class Worker {
  /** A step takes milliseconds on an idle machine. This limit exceeds the request timeout. */
  private static final Duration HANG_LIMIT = Duration.ofSeconds(90);

  private final Findings findings;
  private final Thread thread;
  private volatile long stepStartNanos = System.nanoTime();
  private boolean isInterruptSent; // Guarded by this.

  /** One operation or one fault. */
  interface Step {
    void run() throws InterruptedException;
  }

  Worker(String name, ThreadFactory threads, Findings findings, BooleanSupplier isOver, Step step) {
    this.findings = findings;
    thread =
        threads.newThread(
            () -> {
              do {
                perform(step);
              } while (!isOver.getAsBoolean());
            });
    thread.setName(name);
  }

  void start() {
    stepStartNanos = System.nanoTime();
    thread.start();
  }

  boolean isAlive() {
    return thread.isAlive();
  }

  synchronized void interrupt() {
    if (!isInterruptSent) {
      isInterruptSent = true;
      thread.interrupt();
    }
  }

  /** Reports the current step, with the thread's stack trace, if it has exceeded the limit. */
  void checkProgress() {
    if (thread.isAlive() && System.nanoTime() - stepStartNanos > HANG_LIMIT.toNanos()) {
      Throwable position = new Throwable("the stack of " + thread);
      position.setStackTrace(thread.getStackTrace());
      findings.fail("a call hangs on " + thread.getName(), position);
    }
  }

  private void perform(Step step) {
    stepStartNanos = System.nanoTime();
    Throwable failure = null;
    try {
      step.run();
    } catch (CompletionException e) {
      failure = e.getCause();
    } catch (InterruptedException | RuntimeException | Error e) {
      failure = e;
    }
    checkInterrupt(failure);
    checkFailure(failure);
  }

  private synchronized void checkInterrupt(Throwable failure) {
    boolean isThrown = failure instanceof InterruptedException;
    boolean isKept = Thread.interrupted();
    if (isInterruptSent != (isThrown || isKept)) {
      String problem = isInterruptSent ? "an interrupt was lost on " : "a stray interrupt reached ";
      findings.fail(problem + thread.getName(), failure);
    } else if (isInterruptSent) {
      findings.count(isThrown ? Occurrence.INTERRUPT_THROWN : Occurrence.INTERRUPT_STATUS_KEPT);
    }
    isInterruptSent = false;
  }

  /** Any request may fail with a {@link BalsaException}, but a timeout here means a hang. */
  private void checkFailure(Throwable failure) {
    if (failure instanceof LockLostException) {
      findings.count(Occurrence.LOCK_LOST);
    } else if (failure instanceof BalsaException known) {
      if (known.kind().equals(ErrorKinds.TIMEOUT)) {
        findings.fail("a call hung until its timeout on " + thread.getName(), failure);
      } else if (known.kind().equals(ErrorKinds.CLIENT_CLOSED)) {
        findings.count(Occurrence.CALL_REFUSED_BY_CLOSE);
      }
    } else if (failure != null && !(failure instanceof InterruptedException)) {
      findings.fail("an unexpected exception on " + thread.getName(), failure);
    }
  }
}
