package io.balsa.data;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Base64;

/**
 * Shows that the sender of an HTTP request has the private key of the connection's client
 * certificate: a signature of a fixed text, in Base64. A browser presents its certificate for any
 * page, and a proxy for any client, but neither of them signs for those.
 */
public final class KeyProof {
  /** The request header. Not {@code Authorization}, which older members would take for a token. */
  public static final String HEADER = "balsa-key-proof";

  // Neither a TLS handshake nor a JWT signs such a text.
  private static final byte[] TEXT = "balsa certificate user".getBytes(StandardCharsets.US_ASCII);

  private KeyProof() {}

  /** Signs the text. */
  public static String of(PrivateKey key) throws GeneralSecurityException {
    Signature signature = signature(key);
    signature.initSign(key);
    signature.update(TEXT);
    return Base64.getEncoder().encodeToString(signature.sign());
  }

  /** Whether the private key of {@code key} made {@code proof}, which may be any text. */
  public static boolean isValid(String proof, PublicKey key) {
    try {
      Signature signature = signature(key);
      signature.initVerify(key);
      signature.update(TEXT);
      return signature.verify(Base64.getDecoder().decode(proof));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return false; // Of another length or curve, or not Base64.
    }
  }

  private static Signature signature(Key key) throws GeneralSecurityException {
    return Signature.getInstance(
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        });
  }
}
