package io.balsa.net;

import io.balsa.data.PemKeys;
import io.balsa.data.Text;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.concurrent.Callable;

/**
 * What {@link PemFiles} held when they were read: equal to another one where all the bytes are.
 *
 * @param certificate null where there is no such file, as for the others
 */
public record TlsMaterial(Buffer certificate, Buffer key, Buffer authorities) {
  /** Reads the files as they are, whether they make sense or not. */
  static TlsMaterial read(PemFiles files) throws IOException {
    return new TlsMaterial(read(files.certificate()), read(files.key()), read(files.authorities()));
  }

  private static Buffer read(Path file) throws IOException {
    try {
      return file == null ? null : Buffer.buffer(Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    }
  }

  /** What to show to the other end; null for nothing. */
  public KeyCertOptions keyCert() {
    return certificate == null
        ? null
        : new PemKeyCertOptions().setCertValue(certificate).setKeyValue(key);
  }

  /** Whom to trust; null for whom this machine trusts. */
  public TrustOptions trust() {
    return authorities == null ? null : new PemTrustOptions().addCertValue(authorities);
  }

  /** For a client that uses HTTP/2 and checks the name of whom it calls. */
  public static ClientSSLOptions client(KeyCertOptions keyCert, TrustOptions trust) {
    return new ClientSSLOptions()
        .setHostnameVerificationAlgorithm("HTTPS")
        .setUseAlpn(true)
        .setKeyCertOptions(keyCert)
        .setTrustOptions(trust);
  }

  /** The certificate itself, without its chain. */
  X509Certificate leaf() throws InvalidKeyException {
    return PemKeys.certificates(certificate.getBytes()).get(0);
  }

  /**
   * Refuses what could not be used: a file that is cut off, a certificate beside the key of
   * another.
   *
   * @param files where it was read, for the message
   */
  void check(Vertx vertx, PemFiles files) throws IOException {
    if (certificate != null) {
      X509Certificate leaf = read(files.certificate(), this::leaf);
      PrivateKey own = read(files.key(), () -> PemKeys.privateKey(key.getBytes()));
      if (!PemKeys.isPair(leaf.getPublicKey(), own)) {
        throw new IOException(
            Text.format(
                "%s is not the key of the certificate %s", files.key(), files.certificate()));
      }
      read(files.key(), () -> keyCert().getKeyManagerFactory(vertx));
    }
    if (authorities != null) {
      read(files.authorities(), () -> PemKeys.certificates(authorities.getBytes()));
      read(files.authorities(), () -> trust().getTrustManagerFactory(vertx));
    }
  }

  private static <T> T read(Path file, Callable<T> reader) throws IOException {
    try {
      return reader.call();
    } catch (Exception e) { // Vert.x throws anything for what is no key.
      throw new IOException(Text.format("%s cannot be used: %s", file, ForeignText.of(e)), e);
    }
  }

  @Override
  public String toString() {
    return "TlsMaterial"; // Never the key.
  }
}
