package io.balsa.kit;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * Holds a private key and its certificate in memory, for tests that build their own certificate
 * chains and key stores.
 */
public final class TestIdentity {
  private final TestCertificate own;

  private TestIdentity(TestCertificate own) {
    this.own = own;
  }

  /** Creates a root CA that expires after {@code days}, which may be negative. */
  public static TestIdentity root(String name, int days) throws Exception {
    return new TestIdentity(TestCertificate.selfSigned(name, use(true, days)));
  }

  /** Issues an intermediate CA. */
  public TestIdentity issuer(String name, int days) throws Exception {
    return new TestIdentity(own.issue(name, use(true, days)));
  }

  /** Issues another certificate for a CA's name and key: a renewal, or a cross-signature. */
  public TestIdentity reissue(TestIdentity ca, int days) throws Exception {
    return new TestIdentity(own.issue(ca.own.name(), use(true, days), ca.own.keys()));
  }

  /** Issues a certificate for servers and clients on 127.0.0.1. */
  public TestIdentity leaf(String name, int days) throws Exception {
    return new TestIdentity(own.issue(name, use(false, days)));
  }

  /** Issues a leaf certificate for 90 days, with the given key algorithm instead of EC. */
  public TestIdentity leaf(String name, String algorithm) throws Exception {
    return new TestIdentity(
        own.issue(name, use(false, 90), KeyPairGenerator.getInstance(algorithm).generateKeyPair()));
  }

  private static TestCertificate.Use use(boolean isAuthority, int days) {
    Instant now = Instant.now();
    return new TestCertificate.Use(
        isAuthority,
        List.of("127.0.0.1"),
        now.minus(Duration.ofDays(400)),
        now.plus(Duration.ofDays(days)));
  }

  public X509Certificate certificate() {
    return (X509Certificate) own.certificate();
  }

  /** Returns the key, and the certificate without its chain. */
  public KeyStore.PrivateKeyEntry entry() {
    return new KeyStore.PrivateKeyEntry(own.keys().getPrivate(), new Certificate[] {certificate()});
  }

  /** Writes the private key in PEM. */
  public Path writeKey(Path file) throws Exception {
    return Files.writeString(file, pem("PRIVATE KEY", own.keys().getPrivate().getEncoded()));
  }

  /** Writes certificates in PEM, in this order. */
  public static Path writePem(Path file, TestIdentity... all) throws Exception {
    StringBuilder text = new StringBuilder();
    for (TestIdentity each : all) {
      text.append(pem("CERTIFICATE", each.certificate().getEncoded()));
    }
    return Files.writeString(file, text);
  }

  private static String pem(String label, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }

  /** Creates a store with these keys, each under its name. */
  public static KeyStore keyStore(String type, String keyPassword, TestIdentity... keys)
      throws Exception {
    KeyStore store = trustStore(type);
    for (TestIdentity each : keys) {
      store.setEntry(
          each.own.name(),
          each.entry(),
          new KeyStore.PasswordProtection(keyPassword.toCharArray()));
    }
    return store;
  }

  /** Creates a store that trusts these certificates. */
  public static KeyStore trustStore(String type, TestIdentity... trusted) throws Exception {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    for (TestIdentity each : trusted) {
      store.setCertificateEntry(each.own.name(), each.certificate());
    }
    return store;
  }

  /** Writes or atomically replaces a store. */
  public static Path write(Path file, KeyStore store, String password) throws Exception {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    try (OutputStream out = Files.newOutputStream(draft)) {
      store.store(out, password.toCharArray());
    }
    return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Writes this key as a PKCS12 store. */
  public Path writeStore(Path file, String password) throws Exception {
    return write(file, keyStore("PKCS12", password, this), password);
  }
}
