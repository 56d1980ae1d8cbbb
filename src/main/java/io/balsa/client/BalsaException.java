package io.balsa.client;

/**
 * The failure of a request: either a {@link RefusedException}, if the request had no effect and
 * never will, or an {@link OutcomeUnknownException}, if it may have been applied, or may still be.
 *
 * <p>It carries the stack trace of the failed call, unless that call was made on an event loop,
 * where recording one would slow every request.
 */
public abstract class BalsaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String kind;

  BalsaException(int status, String kind, String detail) {
    super(detail, null, false, true);
    this.status = status;
    this.kind = kind;
  }

  /** Does nothing, because the stack on which a response arrives is unrelated to the call. */
  @Override
  public final Throwable fillInStackTrace() {
    return this;
  }

  /** Returns the corresponding HTTP status code, 400 or above. */
  public final int status() {
    return status;
  }

  /** Returns the stable, machine-readable error code: one of {@link ErrorKinds}. */
  public final String kind() {
    return kind;
  }

  /**
   * Returns whether the cause usually passes by itself, so that the same call may succeed after a
   * delay. That is the case for overload, timeouts and an unavailable cluster: the statuses 408,
   * 429, 503 and 504, and the kind {@code bad-answer}, which a proxy's error page causes.
   *
   * <p>A temporary {@link OutcomeUnknownException} may still have been applied. Repeat such a write
   * only if applying it twice is harmless.
   */
  public final boolean isTemporary() {
    return switch (status) {
      case 408, 429, 503, 504 -> true;
      default -> ErrorKinds.BAD_ANSWER.equals(kind);
    };
  }
}
