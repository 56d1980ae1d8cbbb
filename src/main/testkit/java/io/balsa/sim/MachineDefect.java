package io.balsa.sim;

/** A violation by the application's code, not by Balsa. */
final class MachineDefect extends Violation {
  private static final long serialVersionUID = 1L;

  MachineDefect(String text) {
    super(text);
  }

  MachineDefect(String text, Throwable cause) {
    super(text, cause);
  }
}
