package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Allocated;
import io.balsa.kit.TestKeys;
import io.balsa.mvcc.auth.Credentials;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignedTokensTest {
  /** As {@code openssl ecparam -name prime256v1 -genkey} writes it. */
  private static final byte[] OPENSSL_KEY =
      """
        -----BEGIN EC PARAMETERS-----
        BggqhkjOPQMBBw==
        -----END EC PARAMETERS-----
        -----BEGIN EC PRIVATE KEY-----
        MHcCAQEEINuU024SdVqxrMJvgYiQwLHJmjgGUevo3cZkqbo7PVbboAoGCCqGSM49
        AwEHoUQDQgAE67ZACC7MsKK5dhYu59r4ZF43zeiXmvStXYztCuBBx2xyxvwHGjh3
        jkba17pMsd57fBmZ0xIxRuMv9OBmxey+Ew==
        -----END EC PRIVATE KEY-----
        """
          .getBytes(StandardCharsets.US_ASCII);

  private static final KeyPair RSA = rsa(); // Takes a second to make.

  private final AtomicLong seconds = new AtomicLong(1_000_000);

  private static byte[] pem(String label, byte[] der) {
    return ("-----BEGIN "
            + label
            + "-----\n"
            + Base64.getMimeEncoder().encodeToString(der)
            + "\n-----END "
            + label
            + "-----\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static KeyPair keys(String method) throws Exception {
    if (method.startsWith("ES")) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      String bits = method.endsWith("512") ? "521" : method.substring(2);
      generator.initialize(new ECGenParameterSpec("secp" + bits + "r1"));
      return generator.generateKeyPair();
    }
    return RSA;
  }

  private static KeyPair rsa() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2_048);
      return generator.generateKeyPair();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private SignedTokens tokens(String method) throws Exception {
    return tokens(method, keys(method));
  }

  private SignedTokens tokens(String method, KeyPair keys) {
    return tokens(
        method,
        pem("PUBLIC KEY", keys.getPublic().getEncoded()),
        pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  private SignedTokens tokens(String method, byte[] publicKey, byte[] privateKey) {
    return new SignedTokens(method, publicKey, privateKey, 60, seconds::get);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"RS256", "RS512", "PS256", "PS384", "ES256", "ES384", "ES512", "HS256", "HS512"})
  void aTokenSaysWhoseItIsUntilItsTimeIsOver(String method) throws Exception {
    SignedTokens tokens =
        method.startsWith("HS") ? tokens(method, null, new byte[32]) : tokens(method);
    String token = tokens.sign("u", 5);
    assertThat(tokens.read(token)).isEqualTo(new Credentials(Credentials.Kind.CLAIM, "u", 5));
    seconds.addAndGet(59);
    assertThat(tokens.read(token)).isNotNull();
    seconds.addAndGet(1);
    assertThat(tokens.read(token)).isNull();
  }

  @Test
  void aTokenOfAnotherKeyOrMethodOrTextIsNone() throws Exception {
    SignedTokens tokens = tokens("RS256");
    String token = tokens.sign("u", 5);
    assertThat(tokens.read(token)).isNotNull(); // A known token must not vouch for a similar one.
    assertThat(tokens("RS256", rsa()).read(token)).isNull();
    assertThat(tokens.read(tokens("ES256").sign("u", 5))).isNull();
    String[] parts = token.split("\\.");
    String claims = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
    String root =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(claims.replace("\"u\"", "\"root\"").getBytes(StandardCharsets.UTF_8));
    assertThat(tokens.read(parts[0] + "." + root + "." + parts[2])).isNull();
    String none =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));
    for (String bad :
        new String[] {
          "", ".", "..", "...", "a.b.c", none + "." + parts[1] + ".", parts[0] + ".." + parts[2]
        }) {
      assertThat(tokens.read(bad)).as(bad).isNull();
    }
  }

  @Test
  void aTokenThatIsInUseIsVerifiedOnlyOnce() throws Exception {
    SignedTokens tokens = tokens("ES256");
    String token = tokens.sign("u", 5);

    assertThat(Allocated.bytes(() -> tokens.read(token))).isLessThan(2_000);
  }

  /** Only a new verification returns a new object. */
  @Test
  void theLeastRecentlyUsedTokensAreForgottenAndStayValid() {
    SignedTokens tokens = tokens("HS256", null, new byte[32]);
    String idle = tokens.sign("idle", 5);
    String busy = tokens.sign("busy", 5);
    Credentials idleUser = tokens.read(idle);
    Credentials busyUser = tokens.read(busy);

    for (int revision = 0; revision < 4_100; revision++) {
      assertThat(tokens.read(tokens.sign("u", revision)).revision()).isEqualTo(revision);
      assertThat(tokens.read(busy)).isSameAs(busyUser);
    }

    assertThat(tokens.read(idle)).isEqualTo(idleUser).isNotSameAs(idleUser);
  }

  @Test
  void anRsaKeyMayHaveTheOlderForm() throws Exception {
    KeyPair keys = keys("RS256");
    byte[] pkcs8 = keys.getPrivate().getEncoded();
    byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length); // Behind its wrapping.
    byte[] publicKey = pem("PUBLIC KEY", keys.getPublic().getEncoded());
    SignedTokens old = tokens("RS256", publicKey, pem("RSA PRIVATE KEY", pkcs1));
    assertThat(tokens("RS256", publicKey, null).read(old.sign("u", 5))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RS256", "PS512", "ES256", "ES384", "ES512"})
  void thePublicKeyFollowsFromThePrivateOne(String method) throws Exception {
    KeyPair keys = keys(method);
    SignedTokens alone = tokens(method, null, pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    SignedTokens reader = tokens(method, pem("PUBLIC KEY", keys.getPublic().getEncoded()), null);

    String token = alone.sign("u", 5);

    assertThat(alone.read(token)).isNotNull();
    assertThat(reader.read(token)).isNotNull();
  }

  @Test
  void anEcKeyMayHaveTheFormOfOpenssl() {
    SignedTokens tokens = tokens("ES256", null, OPENSSL_KEY);

    assertThat(tokens.read(tokens.sign("u", 5))).isNotNull();
  }

  /** A cluster may be half old, half new, and its clients keep their tokens. */
  @Test
  void tokensOfVersion010AreValid() {
    String secret =
        "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9."
            + "eyJ1c2VybmFtZSI6InUiLCJyZXZpc2lvbiI6NSwiZXhwIjoxMDAwMDYwfQ."
            + "SNlCyOj_yE494GQT0lxzFD9kTyF5vOGlqhkUs-Ft7OQ";
    String key =
        "eyJhbGciOiJFUzI1NiIsInR5cCI6IkpXVCJ9."
            + "eyJ1c2VybmFtZSI6InUiLCJyZXZpc2lvbiI6NSwiZXhwIjoxMDAwMDYwfQ."
            + "U2kJmsva8OnqxN8JrlqxDCO_7WbCVvevhpNU_54e-0DnWClQdgrMDcSDre0Pq1MYzSYRbJJXzX7IqKlFP8MjYA";

    assertThat(tokens("HS256", null, new byte[32]).read(secret)).isNotNull();
    assertThat(tokens("ES256", null, OPENSSL_KEY).read(key)).isNotNull();
  }

  @Test
  void thePublicKeyMayBeInACertificate(@TempDir Path directory) throws Exception {
    TestKeys.makePem(directory, "n1");
    byte[] certificate = Files.readAllBytes(directory.resolve("n1.pem"));
    byte[] key = Files.readAllBytes(directory.resolve("n1.key"));

    assertThat(tokens("ES256", certificate, null).read(tokens("ES256", null, key).sign("u", 5)))
        .isNotNull();
  }

  @Test
  void withoutAPrivateKeyTokensAreOnlyRead() throws Exception {
    KeyPair keys = keys("RS256");
    SignedTokens reader = tokens("RS256", pem("PUBLIC KEY", keys.getPublic().getEncoded()), null);
    assertThat(reader.canSign()).isFalse();
    assertThat(tokens("RS256").canSign()).isTrue();
  }

  @Test
  void whatIsNoKeyIsRefused() {
    byte[] junk = pem("PUBLIC KEY", new byte[] {1, 2, 3});
    assertThatThrownBy(() -> tokens("RS256", junk, null))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("not a key for RS256");
    assertThatThrownBy(() -> tokens("ES256", null, pem("ENCRYPTED PRIVATE KEY", new byte[9])))
        .hasMessage("not a key for ES256: the key in it is encrypted with a password");
    assertThatThrownBy(
            () -> tokens("RS256", pem("PUBLIC KEY", keys("ES256").getPublic().getEncoded()), null))
        .hasMessageStartingWith("not a key for RS256");
    assertThatThrownBy(
            () -> tokens("ES256", pem("PUBLIC KEY", keys("ES384").getPublic().getEncoded()), null))
        .hasMessage("not a key for ES256: its curve must have 256 bits, but has 384");
    assertThatThrownBy(() -> tokens("HS256", null, new byte[0]))
        .hasMessage("the secret for HS256 is empty");
    assertThatThrownBy(() -> tokens("none", junk, null))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
