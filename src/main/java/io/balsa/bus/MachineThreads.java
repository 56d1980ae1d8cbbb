package io.balsa.bus;

/**
 * Detects whether the current thread is running an application's state machine, so that Balsa
 * clients can refuse calls from inside its commands and queries.
 *
 * <p>A command that called a client could deadlock, because the call might wait for that same
 * command to finish. Also, a write made through the client would not be undone if the command were
 * then refused.
 *
 * <p>Threads are recognised by name, because the client and the member may come from different
 * copies of Balsa's classes.
 */
public final class MachineThreads {
  /** The name prefix reserved for threads that run an application's state machine. */
  public static final String NAME_PREFIX = "balsa-machine-";

  private MachineThreads() {}

  /** Whether the caller is inside a command or query. */
  public static boolean isCurrent() {
    return Thread.currentThread().getName().startsWith(NAME_PREFIX);
  }

  /** Returns the exception for a client call from inside a command or query. */
  public static IllegalStateException callRefused() {
    return new IllegalStateException(
        "a machine's command or query must not call a Balsa client: the call could wait for the"
            + " command itself, and is not undone if the command is refused; read and write through"
            + " the State, and act on the machine's keys from a watch");
  }

  /**
   * Throws {@link #callRefused} inside a command or query. A client must check this before its call
   * has any effect.
   */
  public static void refuseCall() {
    if (isCurrent()) {
      throw callRefused();
    }
  }
}
