package io.balsa.config;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * How a command connects to https URLs.
 *
 * @param keys the client certificate; null for none
 * @param trust checks the certificates of servers; null for the authorities of Java
 */
public record ClientTls(KeyManagerFactory keys, TrustManagerFactory trust) {
  private static final char[] NO_PASSWORD = {};

  /**
   * Reads files of PEM.
   *
   * @param caFile the certificates that servers' certificates must be signed by
   * @param certFile the certificate to show, with {@code keyFile}
   */
  public static ClientTls of(
      Optional<Setting> caFile, Optional<Setting> certFile, Optional<Setting> keyFile)
      throws BadSettingException {
    if (certFile.isPresent() != keyFile.isPresent()) {
      throw certFile.isPresent()
          ? certFile.get().refused("also requires a private key")
          : keyFile.get().refused("also requires a certificate");
    }
    return new ClientTls(
        certFile.isPresent() ? keys(certFile.get(), keyFile.get()) : null,
        caFile.isPresent() ? trust(caFile.get().certificates()) : null);
  }

  /** Whether any file was given. */
  public boolean isGiven() {
    return keys != null || trust != null;
  }

  private static KeyManagerFactory keys(Setting certFile, Setting keyFile)
      throws BadSettingException {
    List<X509Certificate> chain = certFile.certificates();
    PrivateKey key = keyFile.privateKeyOf(certFile, "RSA", "EC", "EdDSA");
    try {
      KeyStore store = empty();
      store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, NO_PASSWORD);
      return keys;
    } catch (GeneralSecurityException e) {
      throw certFile.refused("cannot be used: " + e.getMessage());
    }
  }

  private static TrustManagerFactory trust(List<X509Certificate> authorities) {
    try {
      KeyStore store = empty();
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("ca" + i, authorities.get(i));
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform can check certificates", e);
    }
  }

  private static KeyStore empty() throws GeneralSecurityException {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      return store;
    } catch (IOException e) {
      throw new IllegalStateException("nothing is read", e);
    }
  }
}
