package io.balsa.net;

import io.balsa.internals.Sockets;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Says why a TLS connection did not come about, in words that name what to look at. */
public final class TlsFailure {
  private static final String ALERT = "Received fatal alert: ";
  // Of a server that does not take the certificate of its client, or misses it.
  private static final Pattern OF_CERTIFICATE =
      Pattern.compile("bad_certificate|certificate_\\w+|unknown_ca");
  private static final String NO_TLS = "the other end speaks plain text, not TLS";
  // This exception is matched by name, because the Netty of early Vert.x 5.0 releases lacks it.
  private static final String NO_HTTP = "InvalidLineSeparatorException";
  private static final int DEPTH_MAX = 20; // Of causes, which may form a cycle.

  private TlsFailure() {}

  /** Why; empty if it did not fail because of TLS. */
  public static Optional<String> reason(Throwable failure) {
    String reason = null;
    String subject = "";
    int depth = 0;
    for (Throwable cause = failure; cause != null && depth < DEPTH_MAX; cause = cause.getCause()) {
      depth++;
      if (cause instanceof NotSslRecordException) {
        return Optional.of(NO_TLS);
      } else if (cause.getClass().getSimpleName().equals(NO_HTTP)) {
        return Optional.of("the other end speaks TLS or another protocol, not plain HTTP");
      } else if (cause instanceof CertificateExpiredException) {
        return Optional.of("its certificate has expired: " + cause.getMessage() + subject);
      } else if (cause instanceof CertificateNotYetValidException) {
        return Optional.of("its certificate is not valid yet: " + cause.getMessage() + subject);
      } else if (cause instanceof CertPathBuilderException) {
        return Optional.of("its certificate is not signed by a trusted CA");
      } else if (cause instanceof CertPathValidatorException invalid) {
        subject = subject(invalid);
      } else if (isRefusal(cause)) {
        reason = text(cause); // The innermost says most.
      }
    }
    return Optional.ofNullable(reason);
  }

  /**
   * A failure to connect with what it may mean. With TLS 1.3 a server looks at the certificate of a
   * client that takes itself for connected, and Vert.x keeps to itself what the server said.
   *
   * @param tls whether the connection was to have it
   */
  public static Throwable ofConnecting(boolean tls, Throwable failure) {
    if (!Sockets.isClosed(failure)) {
      return failure;
    }
    return tls ? new ClosedAfterHandshake() : new ClosedWithoutResponse();
  }

  /**
   * Whether a protected peer port fails like this when it is taken for a client port.
   *
   * @param failure a result of {@link #ofConnecting}, or null
   */
  public static boolean mayBePeerPort(Throwable failure) {
    return causes(failure)
        .anyMatch(
            cause ->
                cause instanceof ClosedWithoutResponse
                    || cause instanceof ClosedAfterHandshake
                    || cause instanceof CertPathBuilderException);
  }

  /** Whether a failure to connect looks like a refusal, but a port that closes can cause it too. */
  public static boolean mayBeClosingPort(Throwable failure) {
    return Sockets.isClosed(failure)
        || (failure instanceof SSLException
            && causes(failure)
                .noneMatch(
                    cause ->
                        cause instanceof CertificateException
                            || cause instanceof NotSslRecordException
                            || cause instanceof SslHandshakeTimeoutException));
  }

  /** Returns whether this end rejected the handshake because the cluster secrets differ. */
  public static boolean isOtherSecret(Throwable failure) {
    return causes(failure).anyMatch(OtherSecretException.class::isInstance);
  }

  /** Returns whether the other end rejected the handshake. */
  public static boolean isRejectedByOtherEnd(Throwable failure) {
    return causes(failure)
        .anyMatch(cause -> cause instanceof ClosedAfterHandshake || isAlert(cause));
  }

  /** Returns whether either end rejected the handshake because a certificate has expired. */
  static boolean isExpiry(Throwable failure) {
    return causes(failure)
        .anyMatch(
            cause ->
                cause instanceof CertificateExpiredException
                    || (isAlert(cause) && cause.getMessage().endsWith("certificate_expired")));
  }

  // The JDK has no exception type for a received alert.
  private static boolean isAlert(Throwable cause) {
    return cause instanceof SSLException && String.valueOf(cause.getMessage()).contains(ALERT);
  }

  /** Not where the other end just went away, which is how load balancers ask who listens. */
  private static boolean isRefusal(Throwable cause) {
    return cause instanceof CertificateException
        || cause instanceof SSLException
            && !(cause instanceof SslClosedEngineException)
            && !(cause instanceof SslHandshakeTimeoutException);
  }

  private static String text(Throwable tls) {
    // Newer JDKs put the alert in front: "(bad_certificate) ...".
    String text = ForeignText.of(tls).replaceFirst("^\\([a-z_]+\\) ", "");
    if (text.startsWith(ALERT)) {
      String alert = text.substring(ALERT.length());
      return "refused by the other end, whose log says why: "
          + alert
          + (OF_CERTIFICATE.matcher(alert).matches()
              ? "; does it require a certificate signed by its CA?"
              : "");
    }
    // The words of the JDK for a server that asked.
    return text.equals("Empty client certificate chain")
        ? "it presents no certificate from a trusted CA"
        : text;
  }

  private static String subject(CertPathValidatorException invalid) {
    List<? extends Certificate> path =
        invalid.getCertPath() == null ? List.of() : invalid.getCertPath().getCertificates();
    return invalid.getIndex() >= 0
            && invalid.getIndex() < path.size()
            && path.get(invalid.getIndex()) instanceof X509Certificate certificate
        ? " (" + ForeignText.of(certificate.getSubjectX500Principal().getName()) + ")"
        : "";
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(DEPTH_MAX);
  }

  private static final class ClosedAfterHandshake extends SSLHandshakeException {
    ClosedAfterHandshake() {
      super(
          "closed right after the handshake: the other end may have rejected a missing or"
              + " untrusted client certificate; see its log");
    }
  }

  private static final class ClosedWithoutResponse extends IOException {
    ClosedWithoutResponse() {
      super("closed without a response: does the other end expect https?");
    }
  }
}
