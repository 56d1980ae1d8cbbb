package io.balsa.net;

import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where a certificate, a key or CAs come from: a file, or the application. {@code toString} is its
 * name for messages.
 */
public sealed interface TlsSource permits TlsFile, SuppliedTls {
  /**
   * A PEM file, or a key store in PKCS12 or JKS; null if {@code path} is null.
   *
   * @param password of a key store; null for none
   */
  static TlsSource file(Path path, String password) {
    return path == null ? null : new TlsFile(path, password);
  }

  /** The application's key with its chain; null if {@code entry} is null. */
  static TlsSource key(String name, Supplier<KeyStore.PrivateKeyEntry> entry) {
    return entry == null ? null : SuppliedTls.key(name, entry);
  }

  /** The application's CAs; null if {@code store} is null. */
  static TlsSource trustStore(String name, Supplier<KeyStore> store) {
    return store == null ? null : SuppliedTls.trustStore(name, store);
  }

  /** Reads the current content without parsing it, which is cheap enough for every second. */
  Content read() throws UnusableTlsException;

  /** A private key, and certificates in any order. */
  record Identity(PrivateKey key, List<X509Certificate> certificates) {
    static Identity of(KeyStore.PrivateKeyEntry entry) {
      return new Identity(
          entry.getPrivateKey(),
          Stream.of(entry.getCertificateChain()).map(X509Certificate.class::cast).toList());
    }

    @Override
    public String toString() {
      return "Identity"; // Never the key.
    }
  }

  /** What a source held once. Equal to another reading if nothing has changed. */
  interface Content {
    /**
     * Parses it as the certificate to present.
     *
     * @param key the content of a separate key file; null for none
     */
    Identity identity(Content key) throws UnusableTlsException;

    /** Parses it as the certificates to trust, of which there is at least one. */
    List<X509Certificate> authorities() throws UnusableTlsException;
  }
}
