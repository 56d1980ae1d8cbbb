package io.balsa.data;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keys and certificates from the text of PEM files (RFC 7468), in every form that openssl writes:
 * PKCS #8, PKCS #1 and SEC 1. Other text and other blocks in a file are skipped.
 *
 * <p>The messages of the exceptions are short reasons, to stand behind the name of a file.
 */
public final class PemKeys {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

  private static final int SEQUENCE = 0x30;
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_ID = 0x06;
  private static final int PARAMETERS = 0xa0;
  private static final byte[] VERSION_0 = {INTEGER, 1, 0};
  // The algorithms rsaEncryption (with its null) and id-ecPublicKey.
  private static final byte[] RSA = {
    OBJECT_ID, 9, 42, (byte) 134, 72, (byte) 134, (byte) 247, 13, 1, 1, 1, 5, 0
  };
  private static final byte[] EC = {OBJECT_ID, 7, 42, (byte) 134, 72, (byte) 206, 61, 2, 1};

  private PemKeys() {}

  private record Block(String label, String text) {
    byte[] der() throws InvalidKeyException {
      try {
        return Base64.getMimeDecoder().decode(text);
      } catch (IllegalArgumentException e) {
        throw new InvalidKeyException("the " + label + " in it is corrupt", e);
      }
    }
  }

  private static List<Block> blocks(byte[] pem) {
    List<Block> blocks = new ArrayList<>();
    // Not strict: the text between the blocks, such as the names in a CA bundle, may be Latin-1.
    Matcher block = BLOCK.matcher(new String(pem, TextEncoding.of(pem)));
    while (block.find()) {
      blocks.add(new Block(block.group(1), block.group(2)));
    }
    return blocks;
  }

  /** Whether there is a private key, usable or not. */
  public static boolean hasPrivateKey(byte[] pem) {
    return blocks(pem).stream().anyMatch(block -> block.label().endsWith("PRIVATE KEY"));
  }

  /** The first private key. */
  public static PrivateKey privateKey(byte[] pem) throws InvalidKeyException {
    for (Block block : blocks(pem)) {
      if (block.label().equals("ENCRYPTED PRIVATE KEY") || block.text().contains("ENCRYPTED")) {
        throw new InvalidKeyException("the key in it is encrypted with a password");
      }
      switch (block.label()) {
        case "PRIVATE KEY" -> {
          return privateKey(block, block.der());
        }
        case "RSA PRIVATE KEY" -> {
          return privateKey(block, pkcs8(RSA, block.der()));
        }
        case "EC PRIVATE KEY" -> {
          return privateKey(block, pkcs8(concat(EC, curve(block)), block.der()));
        }
        default -> {} // Parameters or certificates, which may stand before the key.
      }
    }
    throw new InvalidKeyException("there is no PRIVATE KEY in it");
  }

  /** The first public key, which may be that of a certificate. */
  public static PublicKey publicKey(byte[] pem) throws InvalidKeyException {
    for (Block block : blocks(pem)) {
      switch (block.label()) {
        case "PUBLIC KEY" -> {
          return publicKey(block, block.der());
        }
        case "RSA PUBLIC KEY" -> {
          byte[] bits = concat(new byte[1], block.der()); // No bit of the last byte is unused.
          return publicKey(block, value(SEQUENCE, value(SEQUENCE, RSA), value(BIT_STRING, bits)));
        }
        case "CERTIFICATE" -> {
          return certificate(block).getPublicKey();
        }
        default -> {}
      }
    }
    throw new InvalidKeyException("there is no PUBLIC KEY or CERTIFICATE in it");
  }

  /** All certificates in their order, at least one. */
  public static List<X509Certificate> certificates(byte[] pem) throws InvalidKeyException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(pem)) {
      if (block.label().equals("CERTIFICATE")) {
        certificates.add(certificate(block));
      }
    }
    if (certificates.isEmpty()) {
      throw new InvalidKeyException("there is no CERTIFICATE in it");
    }
    return certificates;
  }

  /** Whether what one key signs is valid by the other. */
  public static boolean isPair(PublicKey publicKey, PrivateKey privateKey) {
    if (!publicKey.getAlgorithm().equals(privateKey.getAlgorithm())) {
      return false;
    }
    try {
      return KeyProof.isValid(KeyProof.of(privateKey), publicKey);
    } catch (GeneralSecurityException e) { // The key cannot sign.
      return false;
    }
  }

  private static X509Certificate certificate(Block block) throws InvalidKeyException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(block.der()));
    } catch (CertificateException e) {
      // Java also refuses some that openssl accepts, such as one without an issuer name.
      throw new InvalidKeyException("Java cannot read a CERTIFICATE in it: " + e.getMessage(), e);
    }
  }

  private interface Maker<K> {
    K make(KeyFactory factory, KeySpec spec) throws InvalidKeySpecException;
  }

  private static PrivateKey privateKey(Block block, byte[] pkcs8) throws InvalidKeyException {
    return key(block, new PKCS8EncodedKeySpec(pkcs8), KeyFactory::generatePrivate);
  }

  private static PublicKey publicKey(Block block, byte[] x509) throws InvalidKeyException {
    return key(block, new X509EncodedKeySpec(x509), KeyFactory::generatePublic);
  }

  /** By the first algorithm that knows the key: it names its own in a form that Java hides. */
  private static <K> K key(Block block, KeySpec spec, Maker<K> maker) throws InvalidKeyException {
    for (String algorithm : ALGORITHMS) {
      try {
        return maker.make(KeyFactory.getInstance(algorithm), spec);
      } catch (GeneralSecurityException e) {
        // Perhaps the next.
      }
    }
    throw new InvalidKeyException(
        "the " + block.label() + " in it is corrupt or of an unknown kind");
  }

  private static byte[] pkcs8(byte[] algorithm, byte[] key) {
    return value(SEQUENCE, VERSION_0, value(SEQUENCE, algorithm), value(OCTET_STRING, key));
  }

  /** The name of the curve, which SEC 1 has behind the key and PKCS #8 before it. */
  private static byte[] curve(Block block) throws InvalidKeyException {
    try {
      ByteBuffer key = content(SEQUENCE, ByteBuffer.wrap(block.der()));
      content(INTEGER, key);
      content(OCTET_STRING, key);
      ByteBuffer name = content(PARAMETERS, key);
      byte[] curve = new byte[name.remaining()];
      name.get(curve);
      return curve;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new InvalidKeyException("the EC PRIVATE KEY in it is corrupt or names no curve", e);
    }
  }

  /** Reads the next value of DER, which must have this tag. */
  private static ByteBuffer content(int tag, ByteBuffer der) {
    Checks.argument((der.get() & 0xff) == tag, "expected tag %x", tag);
    int length = der.get() & 0xff;
    if (length > 0x80) {
      int bytes = length & 0x7f;
      length = 0;
      for (int i = 0; i < bytes; i++) {
        length = length << 8 | der.get() & 0xff;
      }
    }
    Checks.argument(length >= 0 && length <= der.remaining(), "expected %d bytes", length);
    ByteBuffer content = der.slice(der.position(), length);
    der.position(der.position() + length);
    return content;
  }

  /** Writes a value of DER, of less than 64 KiB. */
  private static byte[] value(int tag, byte[]... parts) {
    byte[] content = concat(parts);
    int length = content.length;
    byte[] head;
    if (length < 0x80) {
      head = new byte[] {(byte) tag, (byte) length};
    } else if (length < 0x100) {
      head = new byte[] {(byte) tag, (byte) 0x81, (byte) length};
    } else {
      head = new byte[] {(byte) tag, (byte) 0x82, (byte) (length >>> 8), (byte) length};
    }
    return concat(head, content);
  }

  private static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
