package io.balsa.net;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Optional;
import java.util.stream.Stream;

/** Says in words why a server could not be asked, whichever client has tried. */
public final class ConnectFailure {
  private ConnectFailure() {}

  /**
   * A phrase to stand behind the URL of the server, on one line.
   *
   * @param tls whether the URL is https
   */
  public static String phrase(Throwable failure, boolean tls) {
    Optional<String> refused = TlsFailure.reason(failure);
    if (refused.isPresent()) {
      return "does not answer: " + refused.get();
    }
    if (says(failure, "received no bytes", "Connection was closed")) {
      return "closed the connection: "
          + (tls ? "does it want a client certificate?" : "is it an https URL?");
    }
    if (is(failure, UnknownHostException.class) || is(failure, UnresolvedAddressException.class)) {
      return "does not answer: its host name is unknown";
    }
    if (is(failure, ConnectException.class) && !is(failure, HttpTimeoutException.class)) {
      return "does not answer: cannot connect";
    }
    if (is(failure, ClosedChannelException.class)) {
      return "does not answer: connection lost";
    }
    // The stream of a body says only "closed", and has the timeout as its cause.
    Throwable told =
        causes(failure).filter(HttpTimeoutException.class::isInstance).findFirst().orElse(failure);
    return "does not answer: " + ForeignText.of(told);
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(10);
  }

  private static boolean is(Throwable failure, Class<?> type) {
    return causes(failure).anyMatch(type::isInstance);
  }

  private static boolean says(Throwable failure, String... texts) {
    return causes(failure)
        .map(cause -> String.valueOf(cause.getMessage()))
        .anyMatch(message -> Stream.of(texts).anyMatch(message::contains));
  }
}
