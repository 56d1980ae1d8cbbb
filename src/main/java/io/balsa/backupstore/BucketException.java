package io.balsa.backupstore;

import java.io.IOException;

/**
 * Signals that an S3 bucket cannot be used. The message tells the operator what to check. It
 * contains no credentials, and nothing that varies between attempts on the same object.
 */
public final class BucketException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final int status;

  BucketException(String reason) {
    this(reason, 0);
  }

  BucketException(String reason, int status) {
    this("", reason, status);
  }

  private BucketException(String subject, String reason, int status) {
    super(subject + reason);
    this.reason = reason;
    this.status = status;
  }

  static BucketException missingSdk(LinkageError error) {
    return new BucketException(
        "a bucket needs the AWS SDK for Java 2.31.32 or later: add the dependency"
            + " software.amazon.awssdk:s3, or raise its version ("
            + error.getClass().getSimpleName()
            + ": "
            + error.getMessage()
            + ")");
  }

  static BucketException stopping() {
    return new BucketException("the member is stopping");
  }

  /**
   * Describes a response whose status claims a success that its contents do not show. S3 sends the
   * status of a copy or a completion before it does the work, and a proxy may cut off any response.
   */
  static BucketException incomplete(String flaw) {
    return new BucketException(
        "the S3 server reports a success, but its response "
            + flaw
            + "; check the server and any proxy before it",
        200);
  }

  /** Returns a field of a response, and throws if the response lacks it. */
  static <T> T required(String field, T value) throws BucketException {
    if (value == null || value.equals("")) {
      throw incomplete("has no " + field);
    }
    return value;
  }

  /** Returns the same failure with a message that begins with the URL of an object or a prefix. */
  BucketException about(String url, BucketAction action) {
    return new BucketException(url + " " + action.failure + ": ", reason, status);
  }

  /** Returns the message without the object. */
  String reason() {
    return reason;
  }

  /** Returns the HTTP status, or 0 if the server has not responded. */
  int status() {
    return status;
  }

  /** Returns whether the request has failed although its response has the status of a success. */
  boolean isIncomplete() {
    return status == 200;
  }

  /** Returns whether another attempt of the same request may still succeed. */
  boolean isTransient() {
    return switch (status) {
      case 0, 200, 409, 429, 500, 502, 503, 504 -> true;
      default -> false;
    };
  }

  @Override
  @SuppressWarnings(
      "OverrideThrowableToString") // Users read this text, so it omits the class name.
  public String toString() {
    return getMessage();
  }
}
