package io.balsa.backupstore;

/** Starts the threads for work on a {@link BackupStore}, which may hang forever. */
public final class BackupThreads {
  private BackupThreads() {}

  /** Runs the task on a new daemon thread, which inherits no thread-local values. */
  public static void start(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(true);
    thread.start();
  }
}
