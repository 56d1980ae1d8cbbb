package io.balsa.client;

import java.util.Optional;

/** The request was refused: nothing has happened and nothing will. */
public final class RefusedException extends BalsaException {
  private static final long serialVersionUID = 1L;

  private final String code;

  /** A refusal with the status and kind of HTTP; the detail is for people. */
  public RefusedException(int status, String kind, String detail) {
    this(status, kind, detail, null);
  }

  /** The same with a machine's code, or null for none. */
  public RefusedException(int status, String kind, String detail, String code) {
    super(status, kind, detail);
    this.code = code;
  }

  /**
   * The code of the {@link io.balsa.machine.CommandRefusedException} that a machine threw. Empty
   * for any other refusal.
   */
  public Optional<String> code() {
    return Optional.ofNullable(code);
  }
}
