package io.balsa.net;

import static io.balsa.kit.TestIdentity.keyStore;
import static io.balsa.kit.TestIdentity.trustStore;
import static io.balsa.kit.TestIdentity.write;
import static io.balsa.kit.TestIdentity.writePem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Seed;
import io.balsa.kit.TestIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsMaterialTest {
  private static final String PASSWORD = "open sesame";
  // openssl req -x509 -subj /
  private static final String NAMELESS =
      """
      -----BEGIN CERTIFICATE-----
      MIIBVDCB+6ADAgECAhRbz9p7nPz/HgLSvDCAVhCy0tv5RzAKBggqhkjOPQQDAjAA
      MB4XDTI2MTIzMDAzNDgwMVoXDTI3MDEyOTAzNDgwMVowADBZMBMGByqGSM49AgEG
      CCqGSM49AwEHA0IABDDUczZ4B6/U/0yrrbBGt036Cq0ZrnYvfHQZSI3VRQkKo/ou
      C/RJ+3D9qkSm6N9JqbZlRhbmVaLlnXYK4z7DhYGjUzBRMB0GA1UdDgQWBBRiXbvJ
      RLDjmV7OdWQXGoyypZ5CyjAfBgNVHSMEGDAWgBRiXbvJRLDjmV7OdWQXGoyypZ5C
      yjAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIQDB095w3zCqRQih
      ETjAs162NsSPzNF+dwtSb9Nf6LvqWAIgA3U1lbXz99bsEx4fJfFHKWiI05y1dvDm
      C68By/478AA=
      -----END CERTIFICATE-----
      """;

  private static TestIdentity root;
  private static TestIdentity issuer;
  private static TestIdentity leaf;

  @TempDir private Path dir;

  @BeforeAll
  static void issue() throws Exception {
    root = TestIdentity.root("root", 900);
    issuer = root.issuer("issuer", 300);
    leaf = issuer.leaf("leaf", 90);
  }

  @Test
  void sortsAChainInAnyOrderWithRepeatsAndStrangers() throws Exception {
    Random random = Seed.random(TlsMaterialTest.class);
    List<TestIdentity> extras =
        List.of(leaf, issuer, root, root.issuer("issuer", 800), issuer.leaf("leaf", 200));
    for (int round = 0; round < 8; round++) {
      List<TestIdentity> all = new ArrayList<>(List.of(leaf, issuer, root));
      random.ints(round, 0, extras.size()).mapToObj(extras::get).forEach(all::add);
      Collections.shuffle(all, random);

      assertThat(chain(all.toArray(TestIdentity[]::new))).isEqualTo(of(leaf, issuer, root));
    }
  }

  @Test
  void prefersTheValidAndThenTheCrossSignedCertificateOfACa() throws Exception {
    TestIdentity older = TestIdentity.root("older", 100);
    TestIdentity crossed = older.reissue(root, 50);

    assertThat(chain(root.reissue(issuer, -1), leaf, issuer)).isEqualTo(of(leaf, issuer));
    assertThat(chain(leaf, issuer, root, crossed)).isEqualTo(of(leaf, issuer, crossed));
    assertThat(chain(leaf, issuer, older.reissue(root, -1), root))
        .isEqualTo(of(leaf, issuer, root));
    assertThat(chain(leaf, issuer, crossed, root.reissue(older, 50))).hasSize(4); // A cycle.
  }

  @Test
  void onePemFileMayHaveBothKeyAndCertificate() throws Exception {
    Path both = writePem(dir.resolve("both.pem"), leaf);
    assertRefused(own(both, null), both, "has no private key, and needs a key file");

    Files.writeString(
        both,
        "0 s:leaf\n" + Files.readString(leaf.writeKey(dir.resolve("k"))) + Files.readString(both));

    assertThat(TlsMaterial.read(own(both, null)).chain()).isEqualTo(of(leaf));
  }

  @Test
  void givesTheReasonWhyJavaRefusesACertificate() throws Exception {
    Path file = Files.writeString(dir.resolve("nameless.pem"), NAMELESS);

    assertThatThrownBy(
            () -> TlsMaterial.read(new TlsSources(file, leaf.writeKey(dir.resolve("k")), null)))
        .hasMessageStartingWith(file + " cannot be used: Java cannot read a CERTIFICATE in it: ")
        .hasMessageContaining("Empty issuer DN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PKCS12", "JKS"})
  void readsKeyStoresWhateverTheirNames(String type) throws Exception {
    KeyStore store = trustStore(type, root);
    store.setKeyEntry(
        "any",
        leaf.entry().getPrivateKey(),
        PASSWORD.toCharArray(),
        of(leaf, issuer, root).toArray(X509Certificate[]::new));
    Path keys = write(dir.resolve("keys.pem"), store, PASSWORD);
    Path trust = write(dir.resolve("trust.pem"), trustStore(type, root, issuer), "other");
    TlsSources files =
        new TlsSources(TlsSource.file(keys, PASSWORD), null, TlsSource.file(trust, "other"));

    TlsMaterial material = TlsMaterial.read(files);

    assertThat(material.chain()).isEqualTo(of(leaf, issuer, root));
    assertThat(material.authorities()).isEqualTo(of(issuer, root));
    assertThat(files + " " + material.reading()).doesNotContain(PASSWORD, "other");
    assertRefused(own(keys, null), keys, "is a key store that needs a password");
    assertRefused(own(keys, "guess"), keys, "cannot be opened: the password is wrong");
    assertRefused(trusting(trust, "guess"), trust, "cannot be opened: the password is wrong");
    assertRefused(own(trust, "other"), trust, "is a key store without a private key");
  }

  @Test
  void aStoreNeedsAPasswordOnlyIfItHasOne() throws Exception {
    Path open = leaf.writeStore(dir.resolve("open"), "");
    Path jks = write(dir.resolve("jks"), trustStore("JKS", root), PASSWORD);
    Path locked = write(dir.resolve("locked"), trustStore("PKCS12", root), PASSWORD);

    assertThat(TlsMaterial.read(own(open, null)).chain()).isEqualTo(of(leaf));
    assertThat(TlsMaterial.read(trusting(open, null)).authorities()).isEqualTo(of(leaf));
    assertThat(TlsMaterial.read(trusting(jks, null)).authorities()).isEqualTo(of(root));
    assertRefused(trusting(locked, null), locked, "is a key store that needs a password");
  }

  @Test
  void refusesStoresThatCannotServe() throws Exception {
    Path file = dir.resolve("store");
    Path key = leaf.writeKey(dir.resolve("key"));

    write(file, keyStore("JKS", PASSWORD, leaf, issuer), PASSWORD);
    assertRefused(own(file, PASSWORD), file, "must have one private key, but has [issuer, leaf]");
    write(file, keyStore("JKS", "another", leaf), PASSWORD);
    assertRefused(own(file, PASSWORD), file, "has a key whose password is not the store's");
    assertRefused(
        new TlsSources(file, key, null), file, "is a key store, which takes no separate key file");
    assertRefused(
        new TlsSources(writePem(dir.resolve("pem"), leaf), file, null),
        file,
        "is a key store: give it as the certificate, without a key file");
    write(file, keyStore("JKS", PASSWORD, issuer.leaf("dsa", "DSA")), PASSWORD);
    assertRefused(own(file, PASSWORD), file, "must have an RSA, EC or EdDSA key, not DSA");
    write(file, trustStore("PKCS12"), PASSWORD);
    assertRefused(
        trusting(file, PASSWORD),
        file,
        "has no certificate that Java trusts: add the CA with keytool -importcert");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PKCS12", "JKS"})
  void aTruncatedOrCorruptStoreIsRefusedByItsName(String type) throws Exception {
    Random random = Seed.random(TlsMaterialTest.class);
    Path file = write(dir.resolve("store"), keyStore(type, PASSWORD, leaf), PASSWORD);
    byte[] whole = Files.readAllBytes(file);
    for (int round = 0; round < 20; round++) {
      byte[] broken = Arrays.copyOf(whole, random.nextInt(whole.length));
      if (round % 2 == 0 && broken.length > 0) {
        broken[random.nextInt(broken.length)] ^= (byte) (1 << random.nextInt(4));
      }
      Files.write(file, broken);

      assertThatThrownBy(() -> TlsMaterial.read(own(file, PASSWORD)))
          .isInstanceOf(UnusableTlsException.class)
          .hasMessageStartingWith(file + " ")
          .hasMessageNotContaining(PASSWORD);
    }
  }

  @Test
  void aSupplierThatFailsIsRefusedByItsName() {
    assertThatThrownBy(
            () ->
                TlsMaterial.read(
                    new TlsSources(null, null, TlsSource.trustStore("CAs", () -> null))))
        .hasMessage("CAs cannot be used: its supplier returned null");
    TlsSource throwing =
        TlsSource.key(
            "key",
            () -> {
              throw new IllegalStateException("vault is sealed");
            });
    assertThatThrownBy(() -> TlsMaterial.read(new TlsSources(throwing, null, null)))
        .hasMessage("key cannot be used: vault is sealed");
  }

  private List<X509Certificate> chain(TestIdentity... inFile) throws Exception {
    return TlsMaterial.read(
            new TlsSources(
                writePem(dir.resolve("chain.pem"), inFile),
                leaf.writeKey(dir.resolve("key")),
                null))
        .chain();
  }

  private static List<X509Certificate> of(TestIdentity... all) {
    return Stream.of(all).map(TestIdentity::certificate).toList();
  }

  private static TlsSources own(Path file, String password) {
    return new TlsSources(TlsSource.file(file, password), null, null);
  }

  private static TlsSources trusting(Path file, String password) {
    return new TlsSources(null, null, TlsSource.file(file, password));
  }

  private static void assertRefused(TlsSources files, Path blamed, String reason) {
    assertThatThrownBy(() -> TlsMaterial.read(files)).hasMessage(blamed + " " + reason);
  }
}
