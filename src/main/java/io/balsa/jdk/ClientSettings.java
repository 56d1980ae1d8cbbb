package io.balsa.jdk;

import io.balsa.client.BalsaClientOptions;
import io.balsa.data.Libraries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The settings of a remote client. Values are validated by {@link
 * BalsaStore#connect(ClientSettings)}.
 */
public final class ClientSettings {
  private final BalsaClientOptions options;

  /**
   * Creates the default settings: an anonymous client of {@code http://127.0.0.1:2379}.
   *
   * @throws IllegalStateException if the application has a Vert.x or Netty that is too old; never
   *     with {@code balsa-shaded}
   */
  public ClientSettings() {
    Libraries.checkForClient(); // Every client begins here, before Vert.x is loaded.
    options = new BalsaClientOptions();
  }

  /** Sets the members' client URLs, {@code http} or {@code https}; tried in this order. */
  public ClientSettings endpoints(String... urls) {
    options.setEndpoints(List.of(urls));
    return this;
  }

  /** Sets the request timeout, which includes retries; 7 s by default. */
  public ClientSettings requestTimeout(Duration timeout) {
    options.setRequestTimeoutMillis(timeout.toMillis());
    return this;
  }

  /** Sets the CA certificates (PEM) for verifying members; by default those that the JVM trusts. */
  public ClientSettings trustedCaFile(Path file) {
    options.setTrustedCaFile(file.toString());
    return this;
  }

  /** Sets the client certificate and its private key (PEM), for mutual TLS. */
  public ClientSettings certificate(Path certFile, Path keyFile) {
    options.setCertFile(certFile.toString()).setKeyFile(keyFile.toString());
    return this;
  }

  /** Sets the credentials, for a cluster with authentication enabled. */
  public ClientSettings user(String name, String password) {
    options
        .setUser(Objects.requireNonNull(name, "name"))
        .setPassword(Objects.requireNonNull(password, "password"));
    return this;
  }

  BalsaClientOptions options() {
    return new BalsaClientOptions(options);
  }
}
