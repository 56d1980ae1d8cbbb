package io.balsa.jdk;

import io.balsa.client.BalsaClientOptions;
import io.balsa.data.Libraries;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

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

  /**
   * Sets the members' client URLs, {@code http} or {@code https}; tried in this order. A URL
   * without a port has port 80 or 443; a host without a scheme and a port has port 2379.
   */
  public ClientSettings endpoints(String... urls) {
    options.setEndpoints(List.of(urls));
    return this;
  }

  /**
   * Makes the client reach the members on their peer port, with the {@linkplain #clusterSecret
   * cluster secret} in place of endpoints, certificates and a user. It may then do everything, like
   * an embedded member. It learns further members from the cluster.
   *
   * @param seeds as the members' setting: hosts or peer URLs, with port 2380 by default. A name
   *     stands for all its addresses
   */
  public ClientSettings seeds(String... seeds) {
    options.setSeeds(List.of(seeds));
    return this;
  }

  /**
   * Sets the cluster secret, for a client with {@link #seeds}. It is never sent. During a rotation,
   * separate the secrets by commas, as for the members.
   */
  public ClientSettings clusterSecret(String secret) {
    options.setClusterSecret(Objects.requireNonNull(secret, "secret"));
    return this;
  }

  /** Sets a file with the {@link #clusterSecret}. It is read once. */
  public ClientSettings clusterSecretFile(Path file) {
    options.setClusterSecretFile(file.toString());
    return this;
  }

  /** Sets the request timeout, which includes retries; 7 s by default. */
  public ClientSettings requestTimeout(Duration timeout) {
    options.setRequestTimeoutMillis(TimeUnit.MILLISECONDS.convert(timeout));
    return this;
  }

  /** Sets the CA certificates (PEM) for verifying members; by default those that the JVM trusts. */
  public ClientSettings trustedCaFile(Path file) {
    options.setTrustedCaFile(file.toString());
    return this;
  }

  /** The same for a trust store in PKCS12 or JKS that needs a password. */
  public ClientSettings trustStore(Path file, String password) {
    options.setTruststorePassword(Objects.requireNonNull(password, "password"));
    return trustedCaFile(file);
  }

  /**
   * Sets the client certificate and its private key (PEM), for mutual TLS. Without {@link #user},
   * requests run as the user in the certificate's common name.
   */
  public ClientSettings certificate(Path certFile, Path keyFile) {
    options.setCertFile(certFile.toString()).setKeyFile(keyFile.toString());
    return this;
  }

  /** The same for a key store in PKCS12 or JKS, which must have exactly one private key. */
  public ClientSettings keyStore(Path file, String password) {
    options
        .setCertFile(file.toString())
        .setKeyFile(null)
        .setKeystorePassword(Objects.requireNonNull(password, "password"));
    return this;
  }

  /**
   * Takes the certificate and the CAs from the application, in place of files. The suppliers are
   * called on Balsa's threads every second, and new connections use what they return.
   *
   * @param certificate the private key with its chain; null for none
   * @param trustStore the CAs for verifying members; null for none
   */
  public ClientSettings supplyTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    options.supplyTls(certificate, trustStore);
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
