package io.balsa.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.data.OddCharacters;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Creates and verifies self-signed certificates that prove knowledge of the shared cluster secret.
 * This gives members and clients mutual TLS 1.3 without a CA.
 *
 * <p>Each side generates a P-256 key and signs its own certificate. The certificate's subject is an
 * HMAC-SHA256 of the public key, keyed with the secret. The other side recomputes the HMAC with
 * each secret that it accepts, and compares in constant time. The TLS handshake then proves
 * possession of the private key.
 *
 * <p>In detail, the subject is {@code CN=} followed by the HMAC in hexadecimal. The HMAC's key is
 * the secret in UTF-8. Its input is {@code balsa peer key v1}, a zero byte, and the public key in
 * DER. All other fields of the certificate are ignored.
 *
 * <p>This class is thread-safe.
 */
public final class SecretCertificates {
  public static final String PROTOCOL = "TLSv1.3";
  public static final String OTHER_SECRET = "it presents another cluster secret";

  /**
   * The server name (SNI) that distinguishes a client's handshake from a member's. On its peer
   * port, a member serves the client API only to connections that request this name.
   */
  public static final String CLIENT_SERVER_NAME = "clients.balsa.invalid";

  // All releases must compute the same subject.
  private static final byte[] LABEL = "balsa peer key v1\0".getBytes(US_ASCII);
  private static final String HMAC = "HmacSHA256";
  private static final byte[] ECDSA_WITH_SHA256 =
      HexFormat.of().parseHex("300a06082a8648ce3d040302");
  private static final int INTEGER = 0x02; // This and the following constants are DER tags.
  private static final int BIT_STRING = 0x03;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;

  private final List<String> secrets;
  private final KeyCertOptions key;
  private final TrustOptions trust;
  private final SSLContext server;

  /**
   * Generates the key and certificate. This is too slow to run on an event loop.
   *
   * @param secrets the accepted secrets, of which this side's certificate proves the first
   */
  public SecretCertificates(List<String> secrets) throws GeneralSecurityException {
    this.secrets = List.copyOf(secrets);
    KeyPair pair = newKey();
    KeyManagerFactory keys =
        keys(pair, certificate(pair, subject(secrets.get(0), pair.getPublic())));
    TrustManager verifier = new Verifier();
    this.key = KeyCertOptions.wrap(keys);
    this.trust = TrustOptions.wrap(verifier);
    this.server = SSLContext.getInstance(PROTOCOL);
    server.init(keys.getKeyManagers(), new TrustManager[] {verifier}, null);
  }

  /** Returns what to add to a rejection if a secret has {@link OddCharacters}; usually "". */
  public static String hint(List<String> secrets) {
    return OddCharacters.hint("the cluster secret here", String.join(",", secrets));
  }

  public KeyCertOptions key() {
    return key;
  }

  public TrustOptions trust() {
    return trust;
  }

  public SSLEngine serverEngine() {
    SSLEngine engine = server.createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {PROTOCOL});
    parameters.setApplicationProtocols(new String[] {"h2"});
    parameters.setNeedClientAuth(true);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Checks an established session again, because a resumed session bypasses the trust manager. */
  public boolean accepts(SSLSession session) {
    try {
      return accepts((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private boolean accepts(X509Certificate certificate) {
    byte[] shown = certificate.getSubjectX500Principal().getName().getBytes(UTF_8);
    return secrets.stream()
        .map(secret -> subject(secret, certificate.getPublicKey()).getBytes(UTF_8))
        .anyMatch(expected -> MessageDigest.isEqual(expected, shown));
  }

  public static KeyPair newKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  public static String subject(String secret, PublicKey key) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), HMAC));
      mac.update(LABEL);
      return "CN=" + HexFormat.of().formatHex(mac.doFinal(key.getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot compute " + HMAC, e);
    }
  }

  /** Creates a self-signed version 1 certificate that never expires (RFC 5280 §4.1). */
  public static X509Certificate certificate(KeyPair pair, String subject)
      throws GeneralSecurityException {
    byte[] name = new X500Principal(subject).getEncoded();
    byte[] signed =
        der(
            SEQUENCE,
            der(INTEGER, new byte[] {1}),
            ECDSA_WITH_SHA256,
            name,
            der(
                SEQUENCE,
                der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
                der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII))),
            name,
            pair.getPublic().getEncoded());
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(pair.getPrivate());
    signature.update(signed);
    byte[] whole =
        der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[1], signature.sign()));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(whole));
  }

  /** Encodes a DER value, whose content must be shorter than 64 KiB. */
  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.write(tag);
    if (length > 0xff) {
      value.write(0x82);
      value.write(length >> 8);
    } else if (length > 0x7f) {
      value.write(0x81);
    }
    value.write(length);
    value.writeBytes(content.toByteArray());
    return value.toByteArray();
  }

  public static KeyManagerFactory keys(KeyPair pair, X509Certificate certificate) {
    return SingleKeyManager.factory(pair.getPrivate(), List.of(certificate));
  }

  /**
   * Trusts the certificates that prove the secret. It is an extended trust manager, so that the JDK
   * adds no host name check.
   */
  private final class Verifier extends X509ExtendedTrustManager {
    private void check(X509Certificate[] chain) throws CertificateException {
      if (chain == null || chain.length == 0 || !accepts(chain[0])) {
        throw new OtherSecretException();
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
