package io.balsa.kit;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with its key. It is encoded here (RFC 5280) because keytool would start a JVM for
 * each, which takes a second of CPU.
 */
record TestCertificate(String name, KeyPair keys, Certificate certificate) {
  /** What a certificate is for: an authority, or servers and clients with these addresses. */
  record Use(boolean isAuthority, List<String> addresses, Instant from, Instant until) {}

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final byte[] ECDSA_WITH_SHA256 = oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2);
  private static final byte[] ALTERNATIVE_NAMES = oid(0x55, 0x1d, 0x11);
  private static final byte[] BASIC_CONSTRAINTS = oid(0x55, 0x1d, 0x13);

  private static final int BOOLEAN = 1; // Tags of ASN.1.
  private static final int INTEGER = 2;
  private static final int BIT_STRING = 3;
  private static final int OCTET_STRING = 4;
  private static final int OID = 6;
  private static final int UTC_TIME = 0x17;
  private static final int SEQUENCE = 0x30;
  private static final int VERSION = 0xa0; // Tags of RFC 5280.
  private static final int EXTENSIONS = 0xa3;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;

  /** A new key, with a certificate that it has signed itself. */
  static TestCertificate selfSigned(String name, Use use)
      throws GeneralSecurityException, IOException {
    KeyPair keys = newKeys();
    return new TestCertificate(name, keys, sign(name, keys, use, name, keys.getPrivate()));
  }

  /** A new key, with a certificate that this one has signed. */
  TestCertificate issue(String subject, Use use) throws GeneralSecurityException, IOException {
    return issue(subject, use, newKeys());
  }

  /** The same for a given key. */
  TestCertificate issue(String subject, Use use, KeyPair issued)
      throws GeneralSecurityException, IOException {
    return new TestCertificate(
        subject, issued, sign(subject, issued, use, name, keys.getPrivate()));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static Certificate sign(
      String subject, KeyPair keys, Use use, String issuer, PrivateKey signer)
      throws GeneralSecurityException, IOException {
    byte[] algorithm = der(SEQUENCE, ECDSA_WITH_SHA256);
    byte[] content =
        der(
            SEQUENCE,
            der(VERSION, der(INTEGER, new byte[] {2})),
            der(INTEGER, new BigInteger(63, new SecureRandom()).toByteArray()),
            algorithm,
            new X500Principal("CN=" + issuer).getEncoded(),
            der(SEQUENCE, time(use.from()), time(use.until())),
            new X500Principal("CN=" + subject).getEncoded(),
            keys.getPublic().getEncoded(),
            der(EXTENSIONS, der(SEQUENCE, extension(use))));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(signer);
    signature.update(content);
    byte[] bits = der(BIT_STRING, new byte[1], signature.sign());
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(der(SEQUENCE, content, algorithm, bits)));
  }

  private static byte[] extension(Use use) throws IOException {
    if (use.isAuthority()) {
      byte[] constraints = der(SEQUENCE, der(BOOLEAN, new byte[] {-1}));
      return der(SEQUENCE, BASIC_CONSTRAINTS, der(OCTET_STRING, constraints));
    }
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    for (String address : use.addresses()) {
      boolean isIp = address.matches("[0-9.]+|.*:.*");
      names.write(
          isIp
              ? der(IP_ADDRESS, InetAddress.getByName(address).getAddress())
              : der(DNS_NAME, address.getBytes(StandardCharsets.US_ASCII)));
    }
    byte[] all = der(SEQUENCE, names.toByteArray());
    return der(SEQUENCE, ALTERNATIVE_NAMES, der(OCTET_STRING, all));
  }

  private static byte[] time(Instant instant) {
    return der(UTC_TIME, TIME.format(instant).getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] oid(int... parts) {
    byte[] bytes = new byte[parts.length];
    for (int i = 0; i < parts.length; i++) {
      bytes[i] = (byte) parts[i];
    }
    return der(OID, bytes);
  }

  /** Tag, length and content. */
  private static byte[] der(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length >= 0x100) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length >= 0x80) {
      out.write(0x81);
    }
    out.write(length);
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }
}
