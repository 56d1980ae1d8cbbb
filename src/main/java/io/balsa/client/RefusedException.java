package io.balsa.client;

import java.util.Optional;

/** Indicates that a request was refused: it had no effect, and never will. */
public final class RefusedException extends BalsaException {
  private static final long serialVersionUID = 1L;

  private final String code;

  /** Creates an exception with an HTTP status code, an error kind and a detail message. */
  public RefusedException(int status, String kind, String detail) {
    this(status, kind, detail, null);
  }

  /**
   * Creates an exception that also has a state machine's error code.
   *
   * @param code the machine's error code; null for none
   */
  public RefusedException(int status, String kind, String detail, String code) {
    super(status, kind, detail);
    this.code = code;
  }

  /**
   * Returns the code of the {@link io.balsa.machine.CommandRefusedException} that a machine threw;
   * empty for any other refusal.
   */
  public Optional<String> code() {
    return Optional.ofNullable(code);
  }
}
