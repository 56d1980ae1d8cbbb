package io.balsa.discovery;

/** Hazelcast gave up joining: the other members are busy, or have another version. */
final class NotAdmittedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  NotAdmittedException(String message, Throwable cause) {
    super(message, cause);
  }
}
