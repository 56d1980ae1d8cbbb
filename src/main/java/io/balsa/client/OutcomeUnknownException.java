package io.balsa.client;

/**
 * Indicates that a request may have been applied, or may still be: there was no response, or an
 * inconclusive one. Read the affected keys to find out, or use {@link BalsaClient#exactlyOnce},
 * which retries until the outcome is known.
 */
public final class OutcomeUnknownException extends BalsaException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with an HTTP status code, an error kind and a detail message. */
  public OutcomeUnknownException(int status, String kind, String detail) {
    super(status, kind, detail);
  }
}
