package io.balsa.net;

import java.io.IOException;

/**
 * Reports that a TLS certificate, key or trust store cannot be read or used. The message names the
 * file or other source, and never contains a password.
 */
public final class UnusableTlsException extends IOException {
  private static final long serialVersionUID = 1L;

  /** The kind of setting that would fix the problem. Only the caller knows the setting's name. */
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

  /** Wraps a library's exception, and uses its message as the reason. */
  static UnusableTlsException of(TlsSource source, Exception cause) {
    UnusableTlsException failure =
        new UnusableTlsException(source, "cannot be used: " + ForeignText.of(cause));
    failure.initCause(cause);
    return failure;
  }

  /**
   * Whether the given source caused this failure. Sources are compared by identity, because one
   * file may serve as both the certificate and the CAs.
   */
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
