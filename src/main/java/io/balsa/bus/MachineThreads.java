package io.balsa.bus;

/**
 * Recognises the threads that run a machine's commands and queries, on which clients refuse every
 * call. Such a call could wait for the command that makes it, and its effect would outlast a
 * command that is refused.
 *
 * <p>It goes by names, because the client may belong to another copy of Balsa than the member.
 */
public final class MachineThreads {
  /** The start of the name of each thread that runs an application's machine, and of no other. */
  public static final String NAME_PREFIX = "balsa-machine-";

  private MachineThreads() {}

  /** Whether the caller is inside a command or query. */
  public static boolean isCurrent() {
    return Thread.currentThread().getName().startsWith(NAME_PREFIX);
  }

  /** The failure of a call that the current thread must not make. */
  public static IllegalStateException callRefused() {
    return new IllegalStateException(
        "a machine's command or query must not call a Balsa client: the call could wait for the"
            + " command itself, and is not undone if the command is refused; read and write through"
            + " the State, and act on the machine's keys from a watch");
  }

  /** Throws {@link #callRefused} inside a command or query. Must precede any effect of a call. */
  public static void refuseCall() {
    if (isCurrent()) {
      throw callRefused();
    }
  }
}
