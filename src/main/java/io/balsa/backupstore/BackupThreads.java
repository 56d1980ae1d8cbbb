package io.balsa.backupstore;

/**
 * Starts daemon threads for calls to a {@link BackupStore}. Such calls may hang forever, so they
 * must not occupy a shared thread or keep the JVM alive.
 */
public final class BackupThreads {
  private BackupThreads() {}

  /** Runs the task on a new daemon thread, which inherits no thread-local values. */
  public static void start(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(true);
    thread.start();
  }
}
