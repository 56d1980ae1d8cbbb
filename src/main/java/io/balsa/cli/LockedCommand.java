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
import java.util.concurrent.TimeUnit;

/**
 * Runs one command of the operating system under a lock, for {@code balsa lock run}.
 *
 * <p>The client reports a lock as lost a tenth of the TTL before its lease can expire. The command
 * and its descendants then get SIGTERM, and SIGKILL after half of that time.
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

  // The launcher sets this if it has replaced LC_ALL: to = and the caller's value, or to nothing.
  private static final String CALLER_LOCALE = "balsa.callerLocale";

  private final Cluster cluster;
  private final String prefix;
  private final LockOptions options;
  private final List<String> command;
  private final PrintWriter err;
  private final StopSignals signals;
  private final CompletableFuture<Throwable> lost = new CompletableFuture<>();

  /**
   * Prepares the command, and takes over the signals of this process.
   *
   * @param prefix the prefix of the lock's keys
   */
  LockedCommand(
      Cluster cluster, String prefix, LockOptions options, List<String> command, PrintWriter err)
      throws ReflectiveOperationException {
    this.cluster = cluster;
    this.prefix = prefix;
    this.options = options;
    this.command = command;
    this.err = err;
    signals = StopSignals.install();
  }

  /**
   * Takes the lock, runs the command, and returns the exit code for this process.
   *
   * @param mayWait whether to wait while somebody else has the lock
   */
  int run(boolean mayWait) throws CommandException, InterruptedException {
    BalsaLock lock = acquire(mayWait);
    if (lock == null) {
      return signalCode();
    }
    int exitCode;
    Throwable loss;
    try {
      exitCode = signals.first().isDone() ? signalCode() : supervise(start(lock));
    } finally {
      loss = release(lock);
    }
    if (loss == null) {
      return exitCode;
    }
    err.println("balsa: the lock was lost: " + SafeText.line(loss.getMessage()));
    return LOST;
  }

  private int signalCode() {
    return CommandSupervisor.SIGNALLED + signals.first().join();
  }

  /** Returns the lock, or null if a signal has ended the wait. */
  private BalsaLock acquire(boolean mayWait) throws CommandException, InterruptedException {
    try {
      return cluster.write(() -> request(mayWait));
    } catch (CommandException e) {
      if (signals.first().isDone()) {
        return null;
      }
      throw e.is(ErrorKinds.LOCK_TIMEOUT)
          ? CommandException.withCode(NOT_ACQUIRED, "not acquired: somebody else has the lock")
          : CommandException.withCode(UNAVAILABLE, "not acquired: " + e.getMessage());
    }
  }

  /** Must be called on the event loop. */
  private Future<BalsaLock> request(boolean mayWait) {
    Future<?> stop =
        mayWait
            ? Future.fromCompletionStage(signals.first(), Vertx.currentContext())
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

  private ProcessTree start(BalsaLock lock) throws CommandException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    String locale = System.getProperty(CALLER_LOCALE);
    if (locale != null) {
      builder
          .environment()
          .compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale.substring(1));
    }
    builder.environment().put(TOKEN_VARIABLE, Long.toString(lock.fencingToken()));
    if (lock.isCancelled()) { // This process was paused after the grant.
      throw CommandException.withCode(UNAVAILABLE, "not acquired: the lock's lease has expired");
    }
    try {
      return new ProcessTree(builder);
    } catch (IOException e) {
      throw CommandException.withCode(NOT_STARTED, SafeText.line(e.getMessage()));
    }
  }

  private int supervise(ProcessTree tree) throws InterruptedException {
    long killMillis = TimeUnit.SECONDS.toMillis(options.getTtlSeconds()) / KILL_DELAYS_PER_TTL;
    return new CommandSupervisor(tree, signals, lost, err).await(killMillis);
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
