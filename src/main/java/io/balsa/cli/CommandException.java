package io.balsa.cli;

/** A command failed; the message is one line with the reason. */
final class CommandException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final String kind;

  CommandException(String line) {
    this(line, "");
  }

  /** A failure whose reason has this name in {@code /v1}. */
  CommandException(String line, String kind) {
    this(BalsaCommand.FAILED, line, kind);
  }

  private CommandException(int exitCode, String line, String kind) {
    super(line);
    this.exitCode = exitCode;
    this.kind = kind;
  }

  /** Nothing has changed and nothing will. */
  static CommandException refused(String reason, String kind) {
    return new CommandException("refused: " + reason, kind);
  }

  /** Nothing has changed: a key or revision is missing, or a condition does not hold. */
  static CommandException unmet(String reason) {
    return new CommandException(BalsaCommand.UNMET, "refused: " + reason, "");
  }

  /** The change may have been made, or may still be. */
  static CommandException unknown(String reason) {
    return new CommandException(BalsaCommand.UNKNOWN, "outcome unknown: " + reason, "");
  }

  /** A failure with an exit code that only one command has. */
  static CommandException withCode(int exitCode, String line) {
    return new CommandException(exitCode, line, "");
  }

  int exitCode() {
    return exitCode;
  }

  /** Whether a member gave this reason. */
  boolean is(String reason) {
    return kind.equals(reason);
  }
}
