package io.balsa.net;

import java.io.IOException;

/** A source of certificates cannot be used. The message names it, and never has a password. */
public final class UnusableTlsException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Another setting that would help. Only the caller knows its name. */
  public enum Remedy {
    NONE,
    KEY_FILE,
    PASSWORD
  }

  private final transient TlsSource source;
  private final String reason;
  private final Remedy remedy;

  UnusableTlsException(TlsSource source, String reason) {
    this(source, reason, Remedy.NONE);
  }

  UnusableTlsException(TlsSource source, String reason, Remedy remedy) {
    super(source + " " + reason);
    this.source = source;
    this.reason = reason;
    this.remedy = remedy;
  }

  /** With the reason that a library gave. */
  static UnusableTlsException of(TlsSource source, Exception cause) {
    UnusableTlsException failure =
        new UnusableTlsException(source, "cannot be used: " + ForeignText.of(cause));
    failure.initCause(cause);
    return failure;
  }

  /** By identity, because one file may serve as both the certificate and the CAs. */
  @SuppressWarnings("ReferenceEquality")
  public boolean hasSource(TlsSource other) {
    return source == other;
  }

  /** The message without the name of the source. */
  public String reason() {
    return reason;
  }

  public Remedy remedy() {
    return remedy;
  }
}
