package io.balsa.net;

import io.balsa.internals.Sockets;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Says, in words and as a code, why a server could not be asked, whichever client has tried. */
public final class ConnectFailure {
  /** The kinds of failure that a program tells apart. */
  public enum Code {
    /** A certificate has expired. */
    CERTIFICATE_EXPIRED,
    /** The other end runs, but the two disagree on TLS, the cluster secret or the certificates. */
    TLS,
    /** The other end hung up at once. It may expect TLS, or be a proxy for a dead server. */
    HUNG_UP,
    /** Nothing listens at the address. */
    NOT_LISTENING,
    TIMEOUT,
    /** A member of another cluster responds. */
    OTHER_CLUSTER,
    OTHER;

    /** Returns the spelling in JSON, such as {@code not-listening}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private ConnectFailure() {}

  /** Returns the kind of failure that {@link #phrase} describes. */
  public static Code code(Throwable failure) {
    if (TlsFailure.reason(failure).isPresent()) {
      return TlsFailure.isExpiry(failure) ? Code.CERTIFICATE_EXPIRED : Code.TLS;
    }
    if (is(failure, ConnectException.class)) {
      return Code.NOT_LISTENING;
    }
    return is(failure, TimeoutException.class) ? Code.TIMEOUT : Code.OTHER;
  }

  /**
   * A phrase to stand behind the URL of the server, on one line.
   *
   * @param tls whether the URL is https
   */
  public static String phrase(Throwable failure, boolean tls) {
    Optional<String> refused = TlsFailure.reason(failure);
    if (refused.isPresent()) {
      return "does not respond: " + refused.get();
    }
    if (causes(failure).anyMatch(Sockets::isClosed)) {
      return "closed the connection: has it stopped, or "
          + (tls ? "does it require a certificate signed by its CA?" : "is it an https URL?");
    }
    if (is(failure, UnknownHostException.class) || is(failure, UnresolvedAddressException.class)) {
      return "does not respond: its host name is unknown";
    }
    if (is(failure, ConnectException.class)) {
      return "does not respond: cannot connect";
    }
    if (is(failure, ClosedChannelException.class)) {
      return "does not respond: connection lost";
    }
    return "does not respond: "
        + (is(failure, TimeoutException.class) ? "request timed out" : ForeignText.of(failure));
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(10);
  }

  private static boolean is(Throwable failure, Class<?> type) {
    return causes(failure).anyMatch(type::isInstance);
  }
}
