package io.balsa.cli;

import static java.util.concurrent.CompletableFuture.anyOf;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Waits until the command of {@code balsa lock run} no longer needs its lock.
 *
 * <p>After a signal, the command gets SIGTERM, and when it has ended, so do its remaining
 * processes. They may take any time to stop. After a loss of the lock, all get SIGTERM at once, and
 * SIGKILL soon after. After an ordinary exit, processes in the background are left alone.
 */
final class CommandSupervisor {
  /** Java and shells report a process that a signal has ended as this plus the signal's number. */
  static final int SIGNALLED = 128;

  private static final int SIGPIPE = 13;
  private static final int SIGNAL_MAX = 64;
  private static final long LATE_SIGNAL_MILLIS = 250;
  private static final long CTRL_C_NOTICE_MILLIS = 1_000;
  private static final long POLL_MILLIS = 50;
  private static final long SEARCH_SECONDS = 1;
  private static final long REPORT_SECONDS = 30;

  private final ProcessTree tree;
  private final StopSignals signals;
  private final CompletableFuture<?> lost;
  private final PrintWriter err;
  private final Set<ProcessHandle> terminated = new HashSet<>();

  CommandSupervisor(
      ProcessTree tree, StopSignals signals, CompletableFuture<?> lost, PrintWriter err) {
    this.tree = tree;
    this.signals = signals;
    this.lost = lost;
    this.err = err;
  }

  /**
   * Returns the command's exit code, once the lock may be released.
   *
   * @param killMillis the time from a loss of the lock to SIGKILL
   */
  int await(long killMillis) throws InterruptedException {
    // The kill has its own thread, because a search can be slow on a busy host.
    CompletableFuture<Void> killed =
        lost.thenRunAsync(tree::kill, CompletableFuture.delayedExecutor(killMillis, MILLISECONDS));
    Process child = tree.child();
    CompletableFuture<?> exitOrLoss = anyOf(child.onExit(), lost);
    CompletableFuture<?> exitOrStop = anyOf(exitOrLoss, signals.first());
    while (!isDoneWithin(exitOrStop, SECONDS.toMillis(SEARCH_SECONDS))) {
      tree.watch();
    }
    if (!exitOrLoss.isDone() && isCtrlC()) {
      tree.search(); // A shell may die of the signal, and so hide its worker.
      awaitAfterCtrlC(anyOf(exitOrLoss, signals.second()));
    }
    if (!exitOrLoss.isDone()) {
      tree.search();
      terminate(List.of(child.toHandle()));
      exitOrLoss.join();
    }
    if (isStopping() || isSignalCode(child.exitValue()) || isStopLate()) {
      stopRemaining(killed);
    }
    killed.cancel(false);
    return child.waitFor();
  }

  private static boolean isDoneWithin(CompletableFuture<?> future, long millis)
      throws InterruptedException {
    try {
      future.get(millis, MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException _) {
      return future.isDone();
    }
  }

  /** Returns whether the first signal is a SIGINT that the terminal has sent to the command too. */
  private boolean isCtrlC() {
    return signals.first().join() == StopSignals.SIGINT
        && isInForeground(ProcessHandle.current().pid())
        && isInForeground(tree.child().pid());
  }

  /** Java cannot tell Ctrl-C from a {@code kill -INT} that has reached only this process. */
  private void awaitAfterCtrlC(CompletableFuture<?> end) throws InterruptedException {
    if (!isDoneWithin(end, CTRL_C_NOTICE_MILLIS)) {
      err.println(
          "balsa: took SIGINT for Ctrl-C, and waits for the command: repeat it to send SIGTERM");
    }
    end.join();
  }

  private static boolean isInForeground(long pid) {
    return LinuxProcess.of(pid).filter(LinuxProcess::isInForeground).isPresent();
  }

  private boolean isStopping() {
    return signals.first().isDone() || lost.isDone();
  }

  /** SIGPIPE asks for no stop: it is how a script with {@code pipefail} fails in a pipeline. */
  private static boolean isSignalCode(int exitCode) {
    int signal = exitCode - SIGNALLED;
    return signal > 0 && signal <= SIGNAL_MAX && signal != SIGPIPE;
  }

  /**
   * A script can trap a signal to the process group and exit with any code, before the JVM has
   * reported the same signal. That matters only if the script has left a process behind.
   */
  private boolean isStopLate() throws InterruptedException {
    long millis = tree.search().isEmpty() ? 0 : LATE_SIGNAL_MILLIS;
    return isDoneWithin(anyOf(signals.first(), lost), millis);
  }

  private void stopRemaining(CompletableFuture<Void> killed) {
    long reportNanos = System.nanoTime() + SECONDS.toNanos(SEARCH_SECONDS);
    List<ProcessHandle> left = remaining();
    terminate(left);
    for (; !left.isEmpty(); left = remaining()) {
      if (killed.isDone()) {
        tree.kill();
      }
      // A new child may be part of its parent's clean-up, so signal it only once it is an orphan.
      List<ProcessHandle> roots = ProcessTree.roots(left);
      terminate(roots);
      if (System.nanoTime() - reportNanos >= 0) {
        report(left);
        reportNanos = System.nanoTime() + SECONDS.toNanos(REPORT_SECONDS);
      }
      // Java learns of the end of a process that is not its child only by polling.
      long searchNanos = System.nanoTime() + SECONDS.toNanos(SEARCH_SECONDS);
      do {
        LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MILLIS));
      } while (System.nanoTime() - searchNanos < 0
          && roots.stream().allMatch(ProcessTree::isRunning));
    }
  }

  /** One search misses a process that starts during it, if the parent ends during it too. */
  private List<ProcessHandle> remaining() {
    List<ProcessHandle> left = tree.search();
    return left.isEmpty() ? tree.search() : left;
  }

  /** Sends SIGTERM once to each process, because many programs take a second one for "abort". */
  private void terminate(List<ProcessHandle> processes) {
    List<ProcessHandle> fresh = processes.stream().filter(terminated::add).toList();
    // An ended process has no name, and a full pipe must not delay the signals.
    String leftBehind = tree.child().isAlive() ? "" : names(fresh);
    fresh.forEach(ProcessHandle::destroy);
    if (!leftBehind.isEmpty()) {
      err.println("balsa: sent SIGTERM to the command's remaining processes: " + leftBehind);
    }
  }

  private void report(List<ProcessHandle> left) {
    String state = lost.isDone() ? "still run without the lock" : "still keep the lock";
    err.println("balsa: these processes " + state + ": " + names(left));
  }

  private static String names(List<ProcessHandle> processes) {
    return SafeText.line(
        processes.stream()
            .map(each -> each.pid() + each.info().command().map(" "::concat).orElse(""))
            .collect(Collectors.joining(", ")));
  }
}
