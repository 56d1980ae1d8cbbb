package io.balsa.cli;

import java.util.Set;

/** A command failed; the message is one line with the reason. */
public final class CommandException extends Exception {
  private static final long serialVersionUID = 1L;
  private static final String UNREACHED = "";
  private static final Set<String> TEMPORARY =
      Set.of(UNREACHED, "no-leader", "stopping", "diverged", "too-many-requests", "timeout");

  private final int exitCode;
  private final String kind;

  public CommandException(String line) {
    this(line, null);
  }

  CommandException(String line, Exception cause) {
    this(BalsaCommand.FAILED, line, UNREACHED, cause);
  }

  private CommandException(int exitCode, String line, String kind, Exception cause) {
    super(line, cause);
    this.exitCode = exitCode;
    this.kind = kind;
  }

  /** The cluster does not know the user or the password. */
  static CommandException ofLogin(String line) {
    return new CommandException(BalsaCommand.FAILED, line, "login-refused", null);
  }

  /** This failure, of a change that no member took: nothing has changed and nothing will. */
  CommandException asRefusal() {
    return refused(getMessage(), kind);
  }

  /** This failure, with what follows from it behind its reason. */
  CommandException with(String consequence) {
    return new CommandException(exitCode, getMessage() + "; " + consequence, kind, null);
  }

  /**
   * Nothing has changed and nothing will.
   *
   * @param kind the name that {@code /v1} has for the reason
   */
  static CommandException refused(String reason, String kind) {
    return new CommandException(BalsaCommand.FAILED, "refused: " + reason, kind, null);
  }

  /** Nothing has changed: a key or revision is missing, or a condition does not hold. */
  static CommandException unmet(String reason, String kind) {
    return new CommandException(BalsaCommand.UNMET, "refused: " + reason, kind, null);
  }

  /** The change may have been made, or may still be. */
  static CommandException unknown(String reason) {
    return new CommandException(
        BalsaCommand.UNKNOWN, "outcome unknown: " + reason, UNREACHED, null);
  }

  int exitCode() {
    return exitCode;
  }

  /** Whether a member gave this reason. */
  boolean is(String reason) {
    return kind.equals(reason);
  }

  /** Whether the same request may succeed later, perhaps at another member. */
  boolean isTemporary() {
    return TEMPORARY.contains(kind);
  }
}
