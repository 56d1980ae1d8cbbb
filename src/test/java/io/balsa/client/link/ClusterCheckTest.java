package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterCheckTest {
  private static final Endpoint A = Endpoint.parse("http://a:1").orElseThrow();
  private static final Endpoint B = Endpoint.parse("http://b:1").orElseThrow();
  private static final Endpoint C = Endpoint.parse("http://c:1").orElseThrow();
  private static final long START_NANOS = Long.MAX_VALUE - 1_000; // Overflows, as nanoTime may.

  private final ClusterCheck check = new ClusterCheck(List.of(A, B, C), false);
  private final ClusterCheck ofSeed = new ClusterCheck(List.of(A), true);

  private static long at(long millis) {
    return START_NANOS + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void begin(long millis) {
    assertThat(check.beginRound(at(millis))).isTrue();
  }

  private void round(long millis, String ofA, String ofB, String ofC) {
    begin(millis);
    check.answered(A, ofA, at(millis));
    check.answered(B, ofB, at(millis));
    check.answered(C, ofC, at(millis));
  }

  private long holdMillis(Endpoint target, long millis) {
    return TimeUnit.NANOSECONDS.toMillis(check.delayNanos(target, at(millis)));
  }

  @Test
  void namesEachClusterWithItsEndpoints() {
    round(0, "1a", "2b", "2b");

    assertThat(check.mismatch())
        .isEqualTo("cluster 1a at [http://a:1], cluster 2b at [http://b:1, http://c:1]");
  }

  @Test
  void aMismatchDoesNotWaitForTheRemainingEndpoints() {
    begin(0);
    check.answered(A, "1a", at(1));
    check.answered(B, "2b", at(2));

    assertThat(check.mismatch()).isNotNull();
    assertThat(holdMillis(A, 2)).isZero();
  }

  @Test
  void aSingleEndpointIsNeverAsked() {
    ClusterCheck single = new ClusterCheck(List.of(A), false);

    assertThat(single.beginRound(at(0))).isFalse();
    assertThat(single.delayNanos(A, at(0))).isZero();
  }

  @Test
  void endpointsThatAgreeAreNotAskedAgain() {
    round(0, "1a", "1a", "1a");

    assertThat(check.mismatch()).isNull();
    assertThat(check.beginRound(at(3_600_000))).isFalse();
  }

  @Test
  void theFirstCallWaitsForSlowEndpointsOnlyBrieflyAfterTheFirstId() {
    begin(0);
    check.answered(C, null, at(1));
    assertThat(check.delayNanos(A, at(400))).isEqualTo(Long.MAX_VALUE);

    check.answered(A, "1a", at(500));

    assertThat(holdMillis(A, 600)).isEqualTo(150);
    assertThat(holdMillis(A, 750)).isZero();
    assertThat(holdMillis(B, 750)).isZero();
  }

  @Test
  void aCallToAnEndpointThatHasFailedDoesNotWait() {
    begin(0);
    check.answered(A, null, at(1));

    assertThat(holdMillis(A, 1)).isZero();
    assertThat(holdMillis(B, 1)).isPositive();
  }

  @Test
  void aFailoverWaitsForTheOthersOnlyIfItWouldChangeTheCluster() {
    round(0, "1a", "1a", "1a");
    check.requestCheck();
    begin(5_000);

    assertThat(holdMillis(B, 5_000)).isPositive();
    check.answered(B, "1a", at(5_001));
    assertThat(holdMillis(B, 5_001)).isZero();

    check.answered(A, null, at(5_002));
    check.answered(C, null, at(5_002));
    check.requestCheck();
    begin(9_000);
    check.answered(B, "2b", at(9_001));
    assertThat(holdMillis(B, 9_001)).isEqualTo(250);
  }

  @Test
  void aDoubtDuringARoundIsKeptForTheNextOneASecondLater() {
    begin(0);
    check.requestCheck();
    assertThat(check.beginRound(at(1_500))).isFalse();
    List.of(A, B, C).forEach(endpoint -> check.answered(endpoint, "1a", at(2_000)));

    assertThat(check.beginRound(at(2_999))).isFalse();
    assertThat(check.beginRound(at(3_000))).isTrue();
  }

  @Test
  void aRestoreOfOneMemberAfterTheOtherIsNoMismatch() {
    round(0, "1a", "1a", "1a");
    check.requestCheck();
    round(1_000, null, "1a", "1a");
    check.requestCheck();
    begin(2_000);
    check.answered(A, "2b", at(2_000));

    assertThat(check.mismatch()).isNull();
    check.answered(B, "2b", at(2_000));
    check.answered(C, null, at(2_000));
    assertThat(check.mismatch()).isNull();
    assertThat(check.clusterId()).isEqualTo("2b");
  }

  @Test
  void aMissingEndpointIsAskedLessAndLessOftenAndDelaysNoCall() {
    round(0, "1a", "1a", null);
    List<Long> seconds = new ArrayList<>();
    for (long second = 1; second < 100; second++) {
      long now = at(second * 1_000);
      if (check.beginRound(now)) {
        seconds.add(second);
        assertThat(check.delayNanos(A, now)).isZero();
        check.answered(A, "1a", now);
        check.answered(B, "1a", now);
        check.answered(C, null, now);
      }
    }

    assertThat(seconds).containsExactly(1L, 3L, 7L, 15L, 31L, 61L, 91L);
  }

  @Test
  void aMismatchEndsOnlyWhenAWholeRoundFindsOneCluster() {
    round(0, "1a", "2b", "2b");
    assertThat(check.beginRound(at(999))).isFalse();
    round(1_000, null, null, null);
    assertThat(check.mismatch()).isNotNull();

    begin(2_000);
    check.answered(B, "2b", at(2_000));
    check.answered(C, "2b", at(2_000));
    assertThat(check.mismatch()).isNotNull();
    assertThat(holdMillis(B, 2_000)).isEqualTo(250);

    check.answered(A, null, at(4_000));
    assertThat(check.mismatch()).isNull();
  }

  private void compareAddresses(long millis, String ofB, String ofC) {
    assertThat(ofSeed.beginRound(at(millis))).isTrue();
    assertThat(ofSeed.resolved(A, List.of(B, C), at(millis))).containsExactly(B, C);
    ofSeed.answered(B, ofB, at(millis));
    ofSeed.answered(C, ofC, at(millis));
  }

  @Test
  void aFailoverDoesNotCompareTheAddressesOfASeedAgain() {
    compareAddresses(0, "1a", null);
    ofSeed.recordClusterId("1a");
    ofSeed.requestCheck();

    assertThat(ofSeed.beginRound(at(60_000))).isFalse();
  }

  @Test
  void anotherClusterIdComparesTheAddressesOnceMore() {
    compareAddresses(0, "1a", "1a");
    ofSeed.recordClusterId("2b");

    compareAddresses(1_000, null, "2b");

    assertThat(ofSeed.mismatch()).isNull();
    assertThat(ofSeed.clusterId()).isEqualTo("2b");
    ofSeed.recordClusterId("2b");
    assertThat(ofSeed.beginRound(at(60_000))).isFalse();
  }

  @Test
  void aClientThatStartsBeforeTheMembersComparesTheirAddressesLater() {
    compareAddresses(0, null, null);

    compareAddresses(1_000, "1a", "2b");

    assertThat(ofSeed.mismatch()).isNotNull();
  }

  @Test
  void aSilentAddressHoldsCallsOnlyBriefly() {
    ofSeed.beginRound(at(0));
    ofSeed.resolved(A, List.of(B, C), at(0));
    ofSeed.answered(B, "1a", at(0));

    assertThat(ofSeed.delayNanos(A, at(249))).isPositive();
    assertThat(ofSeed.delayNanos(A, at(250))).isZero();
  }

  @Test
  void anAddressOfTwoSeedsIsAskedOnce() {
    ClusterCheck ofTwo = new ClusterCheck(List.of(A, B), true);
    ofTwo.beginRound(at(0));
    ofTwo.resolved(A, List.of(C), at(0));
    ofTwo.answered(C, "1a", at(0));

    assertThat(ofTwo.resolved(B, List.of(C), at(0))).isEmpty();
    assertThat(ofTwo.clusterId()).isEqualTo("1a");
  }
}
