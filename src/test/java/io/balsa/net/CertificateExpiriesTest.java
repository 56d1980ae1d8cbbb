package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class CertificateExpiriesTest {
  private static TestIdentity root;
  private static TestIdentity leaf;

  @BeforeAll
  static void issue() throws Exception {
    root = TestIdentity.root("root", 900);
    leaf = root.leaf("leaf", 365);
  }

  @Test
  void theEarliestOfTheChainAndItsCaCounts() throws Exception {
    TestIdentity issuer = root.issuer("issuer", 2);

    assertThat(first(List.of(leaf), root)).isEqualTo("LEAF CN=leaf 365");
    assertThat(first(List.of(issuer.leaf("leaf", 365), issuer))).isEqualTo("ISSUER CN=issuer 2");
    assertThat(first(List.of(leaf), root.reissue(root, 3))).isEqualTo("TRUSTED CN=root 3");
  }

  @Test
  void theOwnCaStillCountsAfterItHasExpired() throws Exception {
    assertThat(first(List.of(leaf), TestIdentity.root("next", 900), root.reissue(root, -5)))
        .isEqualTo("TRUSTED CN=root -5");
  }

  @Test
  void anotherCaCountsOnlyUntilItHasExpired() throws Exception {
    assertThat(first(List.of(leaf), root, TestIdentity.root("clients", 4)))
        .isEqualTo("TRUSTED CN=clients 4");
    assertThat(first(List.of(leaf), TestIdentity.root("old", -1), root))
        .isEqualTo("LEAF CN=leaf 365");
    // The expired root has another key.
    assertThat(first(List.of(leaf), TestIdentity.root("root", -1), root))
        .isEqualTo("LEAF CN=leaf 365");
  }

  @Test
  void theLastCaCountsIfAllHaveExpired() throws Exception {
    assertThat(first(List.of(leaf), TestIdentity.root("a", -30), TestIdentity.root("b", -2)))
        .isEqualTo("TRUSTED CN=b -2");
  }

  @Test
  void aCaThatWasRenewedWithItsKeyNeverCounts() throws Exception {
    assertThat(first(List.of(leaf), root.reissue(root, 2), root.reissue(root, -2), root))
        .isEqualTo("LEAF CN=leaf 365");
  }

  /** A verifier uses its own copy of a CA, whatever the chain has. */
  @Test
  void aTrustedCaIsNotRenewedByThePresentedChain() throws Exception {
    assertThat(first(List.of(leaf, root), root.reissue(root, 2))).isEqualTo("TRUSTED CN=root 2");
  }

  @Test
  void anExpiredIntermediateIsALeftoverBesideTheRoot() throws Exception {
    TestIdentity issuer = root.issuer("issuer", 500);

    assertThat(first(List.of(issuer.leaf("leaf", 365), issuer), root.reissue(issuer, -9), root))
        .isEqualTo("LEAF CN=leaf 365");
  }

  /** Returns the kind, subject and remaining days of the certificate that expires first. */
  private static String first(List<TestIdentity> chain, TestIdentity... trusted) {
    Instant now = Instant.now();
    CertificateExpiries.Expiry first =
        new CertificateExpiries(
                chain.stream().map(TestIdentity::certificate).toList(),
                Stream.of(trusted).map(TestIdentity::certificate).toList())
            .first(now)
            .orElseThrow();
    long days = Math.round(Duration.between(now, first.ends()).toHours() / 24.0);
    return first.kind() + " " + first.subject() + " " + days;
  }
}
