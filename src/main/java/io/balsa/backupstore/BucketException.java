package io.balsa.backupstore;

import java.io.IOException;

/**
 * Signals that an S3 bucket cannot be used. The message tells the operator what to check. It
 * contains no credentials, and nothing that varies between attempts.
 */
public final class BucketException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int status;

  BucketException(String message) {
    this(message, 0);
  }

  BucketException(String message, int status) {
    super(message);
    this.status = status;
  }

  static BucketException missingSdk(LinkageError error) {
    return new BucketException(
        "a bucket needs the AWS SDK for Java 2.30 or later: add the dependency software.amazon.awssdk:s3 ("
            + error
            + ")");
  }

  /** Returns the HTTP status, or 0 if the server has not responded. */
  int status() {
    return status;
  }

  @Override
  @SuppressWarnings(
      "OverrideThrowableToString") // Users read this text, so it omits the class name.
  public String toString() {
    return getMessage();
  }
}
