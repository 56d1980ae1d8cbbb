package io.balsa.client;

/**
 * Why a request was not done, or is not known to be done. It is one of two: {@link
 * RefusedException}, nothing has happened and nothing will; or {@link OutcomeUnknownException}, it
 * may have happened or may yet.
 *
 * <p>Its stack trace is that of the call which failed, unless that call was made on an event loop:
 * there it has none, because recording one would slow every request.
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

  /** Records nothing: an answer arrives far from the call that asked for it. */
  @Override
  public final Throwable fillInStackTrace() {
    return this;
  }

  /** The status that HTTP has for it, of 400 or more. */
  public final int status() {
    return status;
  }

  /** A stable name for programs: one of {@link ErrorKinds}. */
  public final String kind() {
    return kind;
  }
}
