package io.balsa.data;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Base64;

/**
 * Creates and verifies an HTTP header which proves that a request's sender holds the private key of
 * the connection's client certificate.
 *
 * <p>The TLS handshake shows only who opened the connection, not who wrote the request. A browser
 * presents its certificate on behalf of any web page, and a proxy on behalf of any client.
 *
 * <p>The header therefore contains the Base64 signature of a fixed text, made with the private key.
 * A web page or a proxy's client cannot obtain that signature.
 */
public final class KeyProof {
  /**
   * The name of the header. It is not {@code Authorization}, because that header carries a token.
   */
  public static final String HEADER = "balsa-key-proof";

  // Neither a TLS handshake nor a JWT signs such a text.
  private static final byte[] TEXT = "balsa certificate user".getBytes(StandardCharsets.US_ASCII);

  private KeyProof() {}

  /** Returns the proof for a private key. */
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
      return false; // The proof is not Base64, or is for another key length or curve.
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
