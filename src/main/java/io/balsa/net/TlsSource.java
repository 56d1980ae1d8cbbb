package io.balsa.net;

import io.balsa.names.tls.TlsRules;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides a TLS certificate, a private key or trusted CAs, either from a file or from the
 * application's memory. A source is read repeatedly to detect renewed certificates. Its {@code
 * toString} names it in error messages.
 */
public sealed interface TlsSource permits TlsFile, SuppliedTls {
  /**
   * Returns a source for a PEM, PKCS12 or JKS file, or null if {@code path} is null.
   *
   * @param password the key store's password; null for none
   */
  static TlsSource file(Path path, String password) {
    return path == null ? null : new TlsFile(path, password);
  }

  /** Returns a source for the application's key and chain, or null if {@code entry} is null. */
  static TlsSource key(String name, Supplier<KeyStore.PrivateKeyEntry> entry) {
    return entry == null ? null : SuppliedTls.key(name, entry);
  }

  /** Returns a source for the application's trusted CAs, or null if {@code store} is null. */
  static TlsSource trustStore(String name, Supplier<KeyStore> store) {
    return store == null ? null : SuppliedTls.trustStore(name, store);
  }

  /** Reads the current content without parsing it. This is cheap enough to do every second. */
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
      return "Identity"; // Never print the key.
    }
  }

  /** The content from one read of a source. Two reads are equal if the source has not changed. */
  interface Content {
    /**
     * Parses the content as the certificate and key to present.
     *
     * @param key the content of a separate key file; null for none
     */
    Identity identity(Content key) throws UnusableTlsException;

    /** Parses the content as the certificates to trust. The result is never empty. */
    List<X509Certificate> authorities() throws UnusableTlsException;

    default TlsRules rules() {
      return TlsRules.DEFAULT;
    }
  }
}
