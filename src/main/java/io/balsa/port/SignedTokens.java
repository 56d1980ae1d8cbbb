package io.balsa.port;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.PemKeys;
import io.balsa.data.Sha256;
import io.balsa.mvcc.auth.Credentials;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.security.spec.RSAPublicKeySpec;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.crypto.KeyAgreement;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;

/**
 * Signed tokens (JWT, RFC 7519) with etcd's claims {@code username}, {@code revision} and {@code
 * exp}. Every member with the key can check them, and none has to store them. Any thread.
 */
public final class SignedTokens {
  private static final String BEARER = "Bearer ";
  private static final int VERIFIED_MAX = 4_096; // They take less than 1 MiB.

  private record Claims(Credentials user, long expirySeconds) {}

  private final String method;
  private final Key verificationKey;
  private final Key signingKey; // Null if tokens are only read.
  private final long ttlSeconds;
  private final LongSupplier seconds;

  /**
   * The claims of the most recently used tokens, by the token's SHA-256. A client sends its token
   * with every request, and verifying the signature can cost many times as much as the request.
   */
  private final Map<Bytes, Claims> verified =
      Collections.synchronizedMap(
          new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Bytes, Claims> eldest) {
              return size() > VERIFIED_MAX;
            }
          });

  /**
   * Tokens of one key pair.
   *
   * @param method RS, PS, ES or HS, and 256, 384 or 512
   * @param publicPem the public key or its certificate; null to derive it from the private key;
   *     ignored for HS
   * @param privatePem the private key, or the secret of HS; null to read tokens only
   * @param seconds the time since 1970
   * @throws IllegalArgumentException if the method is unknown, or a key missing or not usable for
   *     it
   */
  public SignedTokens(
      String method, byte[] publicPem, byte[] privatePem, long ttlSeconds, LongSupplier seconds) {
    Checks.argument(
        method.matches("(RS|PS|ES|HS)(256|384|512)"), "unknown signing method: %s", method);
    Checks.argument(ttlSeconds > 0, "ttl must be positive: %d", ttlSeconds);
    this.method = method;
    this.ttlSeconds = ttlSeconds;
    this.seconds = seconds;
    boolean isSecret = method.startsWith("HS");
    Checks.argument(
        privatePem != null || !isSecret && publicPem != null,
        "no key to check tokens of %s with",
        method);
    if (isSecret) {
      Checks.argument(privatePem.length > 0, "the secret for %s is empty", method);
      signingKey = new HmacKey(privatePem);
      verificationKey = signingKey;
      return;
    }
    try {
      PrivateKey privateKey = privatePem == null ? null : PemKeys.privateKey(privatePem);
      PublicKey publicKey =
          publicPem == null ? publicKey(privateKey) : PemKeys.publicKey(publicPem);
      check(publicKey);
      signingKey = privateKey;
      verificationKey = publicKey;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a key for " + method + ": " + e.getMessage(), e);
    }
  }

  private void check(PublicKey key) throws InvalidKeyException {
    if (!key.getAlgorithm().equals(method.startsWith("ES") ? "EC" : "RSA")) {
      throw new InvalidKeyException("it is a key for " + key.getAlgorithm());
    }
    if (key instanceof ECKey ec) { // Each method has one curve (RFC 7518, section 3.4).
      int expected = method.equals("ES512") ? 521 : Integer.parseInt(method.substring(2));
      int found = ec.getParams().getOrder().bitLength();
      if (found != expected) {
        throw new InvalidKeyException(
            "its curve must have " + expected + " bits, but has " + found);
      }
    }
  }

  /** Derives the public key from the private one. */
  private static PublicKey publicKey(PrivateKey key) throws GeneralSecurityException {
    if (key instanceof RSAPrivateCrtKey rsa) {
      return KeyFactory.getInstance("RSA")
          .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
    }
    if (key instanceof ECPrivateKey ec) {
      return publicKey(ec);
    }
    throw new InvalidKeyException("it is neither an RSA nor an EC key");
  }

  /**
   * The public key is the generator of the curve, multiplied by the private key. A key agreement
   * with the generator computes the x of this point. Two points have this x; a signature tells
   * which one is the key.
   */
  private static PublicKey publicKey(ECPrivateKey key) throws GeneralSecurityException {
    ECParameterSpec parameters = key.getParams();
    EllipticCurve curve = parameters.getCurve();
    KeyFactory keys = KeyFactory.getInstance("EC");
    KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
    agreement.init(key);
    agreement.doPhase(
        keys.generatePublic(new ECPublicKeySpec(parameters.getGenerator(), parameters)), true);
    BigInteger x = new BigInteger(1, agreement.generateSecret());
    BigInteger p = ((ECFieldFp) curve.getField()).getP();
    // A square root modulo p, which is 3 modulo 4 for the curves of ES256, ES384 and ES512.
    BigInteger y =
        x.pow(3)
            .add(curve.getA().multiply(x))
            .add(curve.getB())
            .modPow(p.add(BigInteger.ONE).shiftRight(2), p);
    for (BigInteger each : List.of(y, p.subtract(y))) {
      PublicKey candidate =
          keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, each), parameters));
      if (PemKeys.isPair(candidate, key)) {
        return candidate;
      }
    }
    throw new InvalidKeyException("its public key does not follow from it");
  }

  /**
   * The credentials of a request with this token.
   *
   * @param signed null if tokens are not signed
   * @param header the token, alone or after {@code Bearer}; null if the request has none
   */
  public static Credentials credentials(SignedTokens signed, String header) {
    if (header == null) {
      return Credentials.NOBODY;
    }
    boolean hasScheme = header.regionMatches(/* ignoreCase= */ true, 0, BEARER, 0, BEARER.length());
    String token = hasScheme ? header.substring(BEARER.length()).strip() : header;
    Credentials claim = signed == null ? null : signed.read(token);
    return claim == null ? Credentials.token(token) : claim;
  }

  /** Whether there is a key to sign with. */
  public boolean canSign() {
    return signingKey != null;
  }

  /** A token of a user; only where it {@link #canSign}. */
  public String sign(String user, long revision) {
    JsonWebSignature token = token(signingKey);
    token.setAlgorithmHeaderValue(method);
    token.setHeader("typ", "JWT");
    token.setPayload(
        new JsonObject()
            .put("username", user)
            .put("revision", revision)
            .put("exp", seconds.getAsLong() + ttlSeconds)
            .encode());
    try {
      return token.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException("a token cannot be signed", e);
    }
  }

  /** The user that a token names; null if it is malformed, expired, or signed by another key. */
  public Credentials read(String text) {
    Bytes digest = Bytes.wrap(Sha256.digest().digest(text.getBytes(StandardCharsets.UTF_8)));
    Claims claims = verified.get(digest);
    if (claims == null) {
      claims = verify(text); // Outside the map's lock, which all event loops share.
      if (claims == null) {
        return null;
      }
      verified.put(digest, claims);
    }
    return seconds.getAsLong() < claims.expirySeconds() ? claims.user() : null;
  }

  /** Returns a token's claims; null if it is malformed, or signed by another key. */
  private Claims verify(String text) {
    try {
      JsonWebSignature token = token(verificationKey);
      token.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, method));
      token.setCompactSerialization(text);
      if (!token.verifySignature()) {
        return null;
      }
      JsonObject claims = new JsonObject(token.getPayload());
      Long expiry = claims.getLong("exp");
      String user = claims.getString("username");
      Long revision = claims.getLong("revision");
      return user == null || revision == null || expiry == null
          ? null
          : new Claims(new Credentials(Credentials.Kind.CLAIM, user, revision), expiry);
    } catch (JoseException | DecodeException | ClassCastException e) {
      return null; // A client may send any text.
    }
  }

  /** Keys of any length are allowed: the operator has chosen them. */
  private static JsonWebSignature token(Key key) {
    JsonWebSignature token = new JsonWebSignature();
    token.setKey(key);
    token.setDoKeyValidation(false);
    return token;
  }
}
