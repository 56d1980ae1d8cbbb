package io.balsa.cli;

import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs one command of the operating system under a lock, for {@code balsa lock run}.
 *
 * <p>The client reports a lock as lost a tenth of the TTL before its lease can expire. The command
 * and its descendants then get SIGTERM, and SIGKILL after half of that time.
 *
 * <p>A signal to this process runs a shutdown hook, which passes SIGTERM on to the command and
 * keeps the JVM alive until the lock is released.
 */
final class LockedCommand {
  /** The cluster is unavailable or refuses the lock, and the command has not started. */
  static final int UNAVAILABLE = 69;

  /** Somebody else has the lock, and the command has not started. */
  static final int NOT_ACQUIRED = 75;

  /** The lock was lost, whatever the command's own exit code is. */
  static final int LOST = 76;

  /** The command could not be started. Shells use the same code. */
  static final int NOT_STARTED = 127;

  static final String TOKEN_VARIABLE = "BALSA_FENCING_TOKEN";

  private static final int KILL_DELAYS_PER_TTL = 20;
  private static final long POLL_MILLIS = 10;

  private final Cluster cluster;
  private final String prefix;
  private final LockOptions options;
  private final List<String> command;
  private final PrintWriter err;
  private final CompletableFuture<Void> signalled = new CompletableFuture<>();
  private final CompletableFuture<Throwable> lost = new CompletableFuture<>();
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile Integer exitCode; // Null unless the command has run.

  /**
   * Prepares the command.
   *
   * @param prefix the prefix of the lock's keys
   */
  LockedCommand(
      Cluster cluster, String prefix, LockOptions options, List<String> command, PrintWriter err) {
    this.cluster = cluster;
    this.prefix = prefix;
    this.options = options;
    this.command = command;
    this.err = err;
  }

  /**
   * Takes the lock, runs the command, and returns the exit code for this process.
   *
   * @param mayWait whether to wait while somebody else has the lock
   */
  int run(boolean mayWait) throws CommandException, InterruptedException {
    Thread hook = new Thread(this::awaitEndAfterSignal, "balsa-lock-run");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      BalsaLock lock = acquire(mayWait);
      Throwable loss;
      try {
        exitCode = signalled.isDone() ? null : supervise(start(lock));
      } finally {
        loss = release(lock);
      }
      if (loss != null) {
        exitCode = LOST;
        err.println("balsa: the lock was lost: " + SafeText.line(loss.getMessage()));
      }
      return exitCode == null ? NOT_ACQUIRED : exitCode;
    } finally {
      finished.countDown();
      removeUnlessRunning(hook);
    }
  }

  private static void removeUnlessRunning(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException isRunning) {
      // The hook ends the process with the same exit code.
    }
  }

  private void awaitEndAfterSignal() {
    signalled.complete(null);
    try {
      finished.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (exitCode != null) { // Otherwise the JVM exits with the signal's code.
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private BalsaLock acquire(boolean mayWait) throws CommandException, InterruptedException {
    try {
      return cluster.write(() -> request(mayWait));
    } catch (CommandException e) {
      throw e.is(ErrorKinds.LOCK_TIMEOUT)
          ? CommandException.withCode(NOT_ACQUIRED, "not acquired: somebody else has the lock")
          : CommandException.withCode(UNAVAILABLE, "not acquired: " + e.getMessage());
    }
  }

  /** Must be called on the event loop. */
  private Future<BalsaLock> request(boolean mayWait) {
    Future<?> stop =
        mayWait
            ? Future.fromCompletionStage(signalled, Vertx.currentContext())
            : Future.succeededFuture();
    return cluster
        .client()
        .lockAt(prefix, options, stop)
        .map(
            lock -> {
              lock.ended().onFailure(lost::complete);
              return lock;
            });
  }

  private Process start(BalsaLock lock) throws CommandException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put(TOKEN_VARIABLE, Long.toString(lock.fencingToken()));
    if (lock.isCancelled()) { // This process was paused after the grant.
      throw CommandException.withCode(UNAVAILABLE, "not acquired: the lock's lease has expired");
    }
    try {
      return builder.start();
    } catch (IOException e) {
      throw CommandException.withCode(NOT_STARTED, SafeText.line(e.getMessage()));
    }
  }

  /** Waits until the command has ended, and stops it after a signal or a loss of the lock. */
  private int supervise(Process child) throws InterruptedException {
    ProcessTree tree = new ProcessTree(child);
    long ttlMillis = TimeUnit.SECONDS.toMillis(options.getTtlSeconds());
    CompletableFuture.anyOf(child.onExit(), lost, signalled).join();
    if (signalled.isDone() && !lost.isDone()) {
      var _ = tree.alive(); // A shell dies of the signal, and leaves its own child running.
      child.destroy();
      CompletableFuture.anyOf(child.onExit(), lost).join();
      stop(tree, ttlMillis, lost);
    }
    if (lost.isDone()) {
      stop(tree, ttlMillis / KILL_DELAYS_PER_TTL, new CompletableFuture<>());
    }
    if (signalled.isDone() || lost.isDone()) {
      tree.kill();
    }
    return child.waitFor();
  }

  /** Asks all processes to stop, and waits for at most the given time or until {@code cut}. */
  private static void stop(ProcessTree tree, long millis, CompletableFuture<?> cut) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    tree.terminate();
    // Java learns of the end of a process that is not its child only by polling.
    while (System.nanoTime() - deadline < 0 && !cut.isDone() && !tree.alive().isEmpty()) {
      cut.copy().completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS).join();
    }
  }

  /** Releases the lock, and returns why it was lost, or null if it was held until now. */
  private Throwable release(BalsaLock lock) throws InterruptedException {
    if (lost.isDone()) {
      return lost.join();
    }
    try {
      // A release that succeeds shows whether the lock was broken at the last moment.
      return cluster.await(
          () ->
              lock.unlock()
                  .compose(none -> lock.ended().<Throwable>mapEmpty().otherwise(loss -> loss)));
    } catch (CommandException e) {
      err.println("balsa: the lock stays until its TTL has passed: " + e.getMessage());
      return null;
    }
  }
}
