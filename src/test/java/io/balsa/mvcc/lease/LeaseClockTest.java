package io.balsa.mvcc.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import io.balsa.mvcc.lease.LeaseClock.Due;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseClockTest {
  private static final long SECOND = 1_000_000_000;

  private final LeaseClock clock =
      new LeaseClock(new LeaseClock.Periods(2 * SECOND, 300 * SECOND, 10 * SECOND));

  /** A lease is granted or renewed now. */
  private void renewed(Lease lease, long nowNanos) {
    clock.renewed(lease, nowNanos, nowNanos);
  }

  /** The log records what a lease has, as it was reported. */
  private void record(long id, long ttlSeconds, Due due, long nowNanos) {
    clock.recorded(
        new Lease(id, ttlSeconds, due.renewals(), due.remainingSeconds()), true, nowNanos);
  }

  @Test
  void aLeaseIsDueWhenItsWholeTimeHasPassed() {
    renewed(new Lease(7, 10, 1), 100);

    assertThat(clock.due(100 + 10 * SECOND - 1, 10)).isEmpty();
    assertThat(clock.due(100 + 10 * SECOND, 10)).containsExactly(new Due(7, 1, 0));
  }

  @Test
  void aRenewalGivesTheWholeTimeAgainAndIsNamedByTheExpiry() {
    renewed(new Lease(7, 10, 1), 0);
    renewed(new Lease(7, 10, 5), 9 * SECOND);

    assertThat(clock.due(18 * SECOND, 10)).isEmpty();
    assertThat(clock.due(19 * SECOND, 10)).containsExactly(new Due(7, 5, 0));
  }

  @Test
  void aDueLeaseIsReportedAgainOnlyAfterTheRetryTime() {
    renewed(new Lease(7, 1, 1), 0);

    assertThat(clock.due(SECOND, 10)).hasSize(1);
    assertThat(clock.due(3 * SECOND - 1, 10)).isEmpty();
    assertThat(clock.due(3 * SECOND, 10)).hasSize(1);
    clock.ended(7);
    assertThat(clock.due(9 * SECOND, 10)).isEmpty();
  }

  @Test
  void aNewLeaderGoesOnFromTheLastRenewal() {
    renewed(new Lease(1, 3_600, 1), 0);

    clock.promoted(3_000 * SECOND);

    assertThat(clock.remainingSeconds(1, 3_000 * SECOND)).isEqualTo(600);
  }

  @Test
  void aNewLeaderWaitsForHoldersThatMustFindItFirst() {
    renewed(new Lease(1, 60, 1), 0);
    renewed(new Lease(2, 5, 2), 0);

    clock.promoted(55 * SECOND);
    assertThat(clock.remainingSeconds(1, 55 * SECOND)).as("the grace").isEqualTo(10);
    assertThat(clock.remainingSeconds(2, 55 * SECOND)).as("at most its TTL").isEqualTo(5);

    renewed(new Lease(1, 60, 3), 56 * SECOND);
    assertThat(clock.remainingSeconds(1, 56 * SECOND)).isEqualTo(60);
  }

  @ParameterizedTest
  @ValueSource(longs = {9, 10, 11, 19, 20, 21, 86_400})
  void anOutageOfAnyLengthIsFollowedByTheWholeGrace(long seconds) {
    renewed(new Lease(7, 10, 1), 0);

    clock.promoted(seconds * SECOND);

    assertThat(clock.remainingSeconds(7, seconds * SECOND)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"5, 10", "14, 6", "20, 0", "3600, 0"})
  void expiringKeysStayAtMostOneTimeToLiveAfterTheyWereDue(long seconds, long leftSeconds) {
    renewed(new Lease(7, 10, 1, 10, 0, /* emptySeconds= */ 7), 0);

    clock.promoted(seconds * SECOND);

    assertThat(clock.remainingSeconds(7, seconds * SECOND)).isEqualTo(leftSeconds);
  }

  @Test
  void aLeaseGetsTheGraceOnceUntilItsNextRenewal() {
    renewed(new Lease(7, 10, 1), 0);
    clock.promoted(100 * SECOND);
    assertThat(clock.due(100 * SECOND, 10)).containsExactly(new Due(7, 1, 1));
    assertThat(clock.due(102 * SECOND, 10)).as("if it was lost").containsExactly(new Due(7, 1, 1));
    record(7, 10, new Due(7, 1, 1), 102 * SECOND);

    clock.promoted(104 * SECOND);
    assertThat(clock.remainingSeconds(7, 104 * SECOND)).as("it keeps to the first").isEqualTo(6);
    clock.promoted(200 * SECOND);
    assertThat(clock.remainingSeconds(7, 200 * SECOND)).isZero();

    renewed(new Lease(7, 10, 2), 200 * SECOND);
    clock.promoted(300 * SECOND);
    assertThat(clock.remainingSeconds(7, 300 * SECOND)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"14, 6", "100, 0"})
  void aLeaderThatAppliesAnEarlierRecordLateGivesNoSecondGrace(long seconds, long leftSeconds) {
    renewed(new Lease(7, 10, 1), 0);
    clock.promoted(seconds * SECOND);

    clock.recorded(new Lease(7, 10, 1, 1), false, seconds * SECOND);

    assertThat(clock.remainingSeconds(7, seconds * SECOND)).isEqualTo(leftSeconds);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 5, 10, 60, 3_600})
  void aLeaseEndsOneTimeToLiveLateAtMostHoweverOftenLeadersChange(long ttlSeconds) {
    renewed(new Lease(7, ttlSeconds, 1), 0);

    long now = 0;
    while (clock.remainingNanos(7, now) > 0) {
      for (Due due : clock.due(now, 10)) {
        record(7, ttlSeconds, due, now);
      }
      now += SECOND / 2;
      clock.promoted(now);
    }

    assertThat(now).isBetween(ttlSeconds * SECOND, 2 * ttlSeconds * SECOND);
  }

  @Test
  void whatAMemberLearnsLateIsDatedBackAndHasTheGrace() {
    clock.promoted(100 * SECOND);
    clock.renewed(new Lease(1, 60, 1), 90 * SECOND, 101 * SECOND);
    clock.renewed(new Lease(2, 20, 2), 85 * SECOND, 101 * SECOND);
    clock.renewed(new Lease(3, 5, 3), 90 * SECOND, 101 * SECOND);

    assertThat(clock.remainingSeconds(1, 101 * SECOND)).isEqualTo(49);
    assertThat(clock.remainingSeconds(2, 101 * SECOND)).isEqualTo(9);
    assertThat(clock.remainingSeconds(3, 101 * SECOND)).isEqualTo(4);
  }

  @Test
  void thatALeaseHasUsedUpItsGraceIsRecordedSoThatNobodyGivesItAnother() {
    renewed(new Lease(7, 8, 1), 0);
    clock.promoted(6 * SECOND);

    assertThat(clock.due(8 * SECOND - 1, 10)).isEmpty();
    assertThat(clock.due(8 * SECOND, 10)).containsExactly(new Due(7, 1, 1));
    record(7, 8, new Due(7, 1, 1), 8 * SECOND);
    assertThat(clock.due(14 * SECOND - 1, 10)).as("this leader keeps to it").isEmpty();

    LeaseClock late = new LeaseClock(new LeaseClock.Periods(SECOND, 300 * SECOND, 10 * SECOND));
    late.renewed(new Lease(7, 8, 1), 7 * SECOND, 7 * SECOND);
    late.recorded(new Lease(7, 8, 1, 1), false, 8 * SECOND);
    late.promoted(9 * SECOND);
    assertThat(late.due(10 * SECOND, 10)).containsExactly(new Due(7, 1, 0));
  }

  @Test
  void theTimeOfALeaseIsRecordedAtHalfOfItAndNowAndThenAndNeverTooLow() {
    renewed(new Lease(7, 1_000, 1), 0);

    List<Long> recorded = new ArrayList<>();
    long now = 0;
    for (; recorded.isEmpty() || recorded.get(recorded.size() - 1) > 0; now += SECOND / 4) {
      for (Due due : clock.due(now, 10)) {
        assertThat(due.remainingSeconds()).isGreaterThanOrEqualTo(1_000 - now / SECOND);
        recorded.add(due.remainingSeconds());
        record(7, 1_000, due, now);
      }
    }

    assertThat(recorded).containsExactly(700L, 400L, 200L, 100L, 50L, 25L, 13L, 0L);
  }

  @Test
  void theTimeOfAShortLeaseIsNotRecorded() {
    renewed(new Lease(7, 20, 1), 0);

    assertThat(clock.due(20 * SECOND - 1, 10)).isEmpty();
    assertThat(clock.due(20 * SECOND, 10)).containsExactly(new Due(7, 1, 0));
  }

  @Test
  void aRecordThatWasLostIsMadeAgain() {
    renewed(new Lease(7, 1_000, 1), 0);

    assertThat(clock.due(300 * SECOND, 10)).containsExactly(new Due(7, 1, 700));
    assertThat(clock.due(600 * SECOND - 1, 10)).isEmpty();
    assertThat(clock.due(600 * SECOND, 10)).containsExactly(new Due(7, 1, 400));
  }

  @Test
  void aLeaseHasNoMoreThanWhatIsRecordedUntilItIsRenewed() {
    renewed(new Lease(7, 1_000, 1), 0);
    clock.recorded(new Lease(7, 1_000, 1, 100), false, 0);
    clock.recorded(new Lease(8, 1_000, 1, 700), false, 0);
    assertThat(clock.remainingSeconds(7, 0)).isEqualTo(100);
    assertThat(clock.size()).isEqualTo(1);

    renewed(new Lease(7, 1_000, 2), 50 * SECOND);
    assertThat(clock.remainingSeconds(7, 50 * SECOND)).isEqualTo(1_000);
  }

  @Test
  void aLeaseFoundAtStartHasWhatIsRecorded() {
    renewed(new Lease(7, 1_000, 1, 40), 0);

    assertThat(clock.due(40 * SECOND, 10)).containsExactly(new Due(7, 1, 0));
  }

  @Test
  void theEarliestComeFirstAndNoMoreThanAskedFor() {
    renewed(new Lease(1, 3, 1), 0);
    renewed(new Lease(2, 1, 2), 0);
    renewed(new Lease(3, 2, 3), 0);

    assertThat(clock.due(5 * SECOND, 2)).containsExactly(new Due(2, 2, 0), new Due(3, 3, 0));
    assertThat(clock.due(5 * SECOND, 2)).containsExactly(new Due(1, 1, 0));
  }

  @Test
  void remainingTimeIsWholeSecondsAndMinusOneForNone() {
    renewed(new Lease(7, 10, 1), 0);

    assertThat(clock.remainingSeconds(7, 0)).isEqualTo(10);
    assertThat(clock.remainingSeconds(7, 1)).isEqualTo(9);
    assertThat(clock.remainingSeconds(7, 60 * SECOND)).isZero();
    assertThat(clock.remainingSeconds(8, 0)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, Long.MAX_VALUE - SECOND, -5, 0})
  void anyOriginOfTheClockAndTheLargestTimeAreFine(long now) {
    renewed(new Lease(1, 9_000_000_000L, 1), now);
    renewed(new Lease(2, 3, 1), now);

    assertThat(clock.due(now, 10)).isEmpty();
    assertThat(clock.due(now + 3 * SECOND, 10)).containsExactly(new Due(2, 1, 0));
    assertThat(clock.remainingSeconds(1, now + SECOND)).isEqualTo(8_999_999_999L);
  }

  @Test
  void agreesWithLookingAtAllLeases() {
    long seed = Seed.of(LeaseClockTest.class);
    Random random = new Random(seed);
    Map<Long, long[]> model = new TreeMap<>(); // By id: ttl, wake, renewals.
    long now = 0;
    for (int i = 0; i < 20_000; i++) {
      now += random.nextInt(100) * (SECOND / 100);
      long id = random.nextInt(200);
      int kind = random.nextInt(10);
      if (kind < 6) {
        long ttl = 1 + random.nextInt(20);
        model.put(id, new long[] {ttl, now + ttl * SECOND, i});
        renewed(new Lease(id, ttl, i), now);
      } else if (kind < 8) {
        model.remove(id);
        clock.ended(id);
      } else {
        List<Due> expected = new ArrayList<>();
        for (Map.Entry<Long, long[]> entry : model.entrySet()) {
          if (entry.getValue()[1] <= now) {
            expected.add(new Due(entry.getKey(), entry.getValue()[2], 0));
            entry.getValue()[1] = now + 2 * SECOND;
          }
        }
        assertThat(clock.due(now, 1000))
            .as("seed %s; repeat: mvn test -Dtest=LeaseClockTest -Dseed=%s", seed, seed)
            .containsExactlyInAnyOrderElementsOf(expected);
      }
      assertThat(clock.size()).isEqualTo(model.size());
    }
  }
}
