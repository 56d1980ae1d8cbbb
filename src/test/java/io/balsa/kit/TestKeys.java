package io.balsa.kit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/** Keys with certificates that they have signed themselves, for 127.0.0.1. */
public final class TestKeys {
  /** Of each store. */
  public static final String PASSWORD = "password";

  private TestKeys() {}

  /** Makes a key of this name, in files of PEM: {@code name.pem} and {@code name.key}. */
  public static void makePem(Path directory, String name) throws Exception {
    writePem(directory, make(name));
  }

  static void writePem(Path directory, TestCertificate made) throws Exception {
    writePem(
        directory.resolve(made.name() + ".pem"), "CERTIFICATE", made.certificate().getEncoded());
    writePem(
        directory.resolve(made.name() + ".key"),
        "PRIVATE KEY",
        made.keys().getPrivate().getEncoded());
  }

  private static void writePem(Path file, String what, byte[] der) throws IOException {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    Files.writeString(
        file, "-----BEGIN " + what + "-----\n" + base64 + "\n-----END " + what + "-----\n");
  }

  /** Makes a key of this name in a PKCS#12 store, which is the file of this name. */
  public static Path make(Path directory, String name) throws Exception {
    TestCertificate made = make(name);
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        name,
        made.keys().getPrivate(),
        PASSWORD.toCharArray(),
        new Certificate[] {made.certificate()});
    Path file = directory.resolve(name);
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  private static TestCertificate make(String name) throws Exception {
    return TestCertificate.selfSigned(name, forAddresses("127.0.0.1"));
  }

  /** For servers and clients with these addresses or host names, valid now. */
  static TestCertificate.Use forAddresses(String... addresses) {
    Instant now = Instant.now();
    return new TestCertificate.Use(
        false, List.of(addresses), now.minusSeconds(60), now.plus(Duration.ofDays(90)));
  }
}
