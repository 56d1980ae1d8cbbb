package io.balsa.machine;

import io.balsa.data.Checks;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Thrown by a {@link Machine} to refuse a command or query with an error code that callers can
 * test, such as {@code out-of-stock}. The caller gets a {@code RefusedException} of the kind {@code
 * command-refused} with the same code and message.
 *
 * <p>Applications may subclass this exception. It records no stack trace, because a refusal is an
 * ordinary outcome.
 */
public class CommandRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Pattern CODE = Pattern.compile("[A-Za-z0-9._-]{1,128}");

  private final String code;

  /**
   * Creates a refusal.
   *
   * @param code a machine-readable code, such as {@code out-of-stock}: 1 to 128 ASCII letters,
   *     digits, dots, hyphens and underscores
   * @param message a human-readable description
   * @throws IllegalArgumentException if the code is invalid
   */
  public CommandRefusedException(String code, String message) {
    super(Objects.requireNonNull(message, "message"), null, false, false);
    Checks.argument(
        CODE.matcher(Objects.requireNonNull(code, "code")).matches(),
        "refusal code: found '%s', expected 1 to 128 ASCII letters, digits, dots, hyphens and underscores",
        code);
    this.code = code;
  }

  /** Returns the machine-readable code; never null. */
  public final String code() {
    return code;
  }
}
