package io.balsa.engine.replica.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.replica.replication.Proposals.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how many proposals a member keeps in flight, and which it gives up before sending them. */
class ProposalsTest {
  private static final int LARGE = 200_000; // One fills the limit of an idle member.
  private static final long TIMEOUT_MILLIS = 7_000;
  private static final Client CLIENT = new Client("api", 1);

  private final Proposals proposals = new Proposals(1, 1, 1 << 30, 1 << 30, new Random(1));
  private long nowNanos = TimeUnit.HOURS.toNanos(1);
  private long term = 1;
  private int sent; // Also the number of the last proposal that was sent.
  private int applied;

  private Pending pending(int bytes, long timeoutMillis) {
    return new Pending(
        new Caller(CLIENT, 0),
        Bytes.wrap(new byte[bytes]),
        Proposals.Cost.NONE,
        null,
        null,
        null,
        nowNanos,
        nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
  }

  private Pending add(int bytes, long timeoutMillis) {
    Pending pending = pending(bytes, timeoutMillis);
    proposals.add(pending);
    return pending;
  }

  private void addLarge(int count) {
    for (int i = 0; i < count; i++) {
      add(LARGE, TIMEOUT_MILLIS);
    }
  }

  private Pending addRenewal(long timeoutMillis) {
    Pending renewal = pending(20, timeoutMillis);
    proposals.addRenewal(renewal);
    return renewal;
  }

  /** Sends what may be sent, and returns how many proposals that are. */
  private int send() {
    int count = proposals.canSend(true) ? proposals.send(term, true, nowNanos).size() : 0;
    sent += count;
    return count;
  }

  private void advance(long millis) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    proposals.tick(nowNanos);
  }

  /** Applies what is in flight, and returns the proposals that still had a caller. */
  private List<Pending> applyAfter(long millis) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    List<Pending> done = new ArrayList<>();
    while (applied < sent) {
      Pending pending = proposals.applied(++applied, nowNanos);
      if (pending != null) {
        done.add(pending);
      }
    }
    return done;
  }

  /** Runs rounds with the given latency, and returns how many proposals the next round has. */
  private int rounds(int count, long latencyMillis) {
    for (int i = 0; i < count; i++) {
      send();
      applyAfter(latencyMillis);
    }
    return send();
  }

  @Test
  void theBacklogGrowsWhileItDrainsQuicklyAndShrinksAtOnceWhenItDoesNot() {
    addLarge(300);

    assertThat(send()).isOne();
    assertThat(rounds(1, 1)).isEqualTo(5);
    assertThat(rounds(1, 1)).isEqualTo(21);
    assertThat(rounds(1, 2_400)).isEqualTo(6);
  }

  @Test
  void aProposalThatJoinsAnAlmostDrainedBacklogDoesNotOverstateTheRate() {
    addLarge(300);
    assertThat(rounds(1, 1)).isEqualTo(5);
    advance(590);

    addRenewal(TIMEOUT_MILLIS);

    assertThat(rounds(1, 10)).isEqualTo(6);
  }

  @Test
  void aLongRoundTripIsNotTakenForABacklog() {
    addLarge(300);

    assertThat(rounds(5, 700)).isGreaterThan(20);
  }

  @Test
  void aMemberThatHasBeenIdleStartsWithASmallBacklog() {
    addLarge(6);
    rounds(2, 1);

    advance(1_000);
    addLarge(10);

    assertThat(send()).isOne();
  }

  @Test
  void aProposalThatHasTimedOutOccupiesItsPlaceUntilItIsApplied() {
    Pending first = add(LARGE, 100);
    send();
    advance(100);
    assertThat(proposals.takeIf(each -> each.isLate(nowNanos))).containsExactly(first);
    addLarge(1);

    assertThat(send()).isZero();
    assertThat(applyAfter(1)).isEmpty();
    assertThat(send()).isOne();
  }

  @Test
  void aProposalThatHasTimedOutIsNotSentToTheNextLeader() {
    add(LARGE, 100);
    send();
    proposals.takeIf(each -> true);

    proposals.termApplied(++term);

    assertThat(send()).isZero();
    assertThat(proposals.size()).isZero();
    assertThat(proposals.bytes()).isZero();
  }

  @Test
  void aRareProbeFindsOutThatProposalsWereLost() {
    Pending lost = add(LARGE, TIMEOUT_MILLIS);
    addLarge(10);
    send();
    for (int i = 0; i < 6; i++) {
      advance(100);
      assertThat(send()).isZero();
    }

    advance(100);
    assertThat(send()).isOne();
    advance(100);
    assertThat(send()).isZero();

    applied++;
    applyAfter(1);
    assertThat(lost.isSent()).as("it waits to be sent again").isFalse();
  }

  @Test
  void aRenewalOvertakesItsClientsWritesAlsoAfterAnElection() {
    addLarge(10);
    send();
    Pending renewal = addRenewal(TIMEOUT_MILLIS);
    assertThat(send()).isOne();
    assertThat(renewal.isSent()).isTrue();

    proposals.leaderChanged();
    proposals.termApplied(++term);
    applied = sent;
    send();

    assertThat(applyAfter(1)).hasSize(2).startsWith(renewal);
  }

  @Test
  void proposalsKeepTheirOrderThroughSeveralElections() {
    List<Pending> added = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      added.add(add(LARGE, TIMEOUT_MILLIS));
    }
    int inFlight = rounds(1, 1);

    for (int i = 0; i < 2; i++) { // Each new leader gets only the first of them.
      proposals.leaderChanged();
      proposals.termApplied(++term);
      applied = sent;
      assertThat(send()).isLessThan(inFlight);
    }

    List<Pending> done = new ArrayList<>();
    do {
      done.addAll(applyAfter(1));
    } while (send() > 0);
    assertThat(done).isEqualTo(added.subList(1, 20));
  }

  @Test
  void aFloodOfRenewalsWaitsForItsTurn() {
    addLarge(1);
    send();
    for (int i = 0; i < 5_000; i++) {
      addRenewal(TIMEOUT_MILLIS);
    }

    assertThat(send()).isEqualTo(1_024);
  }

  @Test
  void underOverloadAWriteIsHopelessIfItHasLessTimeThanOthersTook() {
    addLarge(100);
    rounds(3, 800);

    assertThat(proposals.isHopeless(add(10, 1_000), nowNanos)).isTrue();
    assertThat(proposals.isHopeless(add(10, 2_000), nowNanos)).isFalse();
    assertThat(proposals.isHopeless(addRenewal(100), nowNanos)).isFalse();
  }

  @Test
  void theFastFirstProposalOfABatchDoesNotHideTheLatencyOfTheOthers() {
    addLarge(300);
    rounds(1, 1);
    for (int i = 0; i < 3; i++) {
      advance(20);
      proposals.applied(++applied, nowNanos);
      applyAfter(500);
      send();
    }

    assertThat(proposals.isHopeless(add(10, 600), nowNanos)).isTrue();
    assertThat(proposals.isHopeless(add(10, 2_000), nowNanos)).isFalse();
  }

  @Test
  void anIdleMemberTriesAWriteHoweverSlowEarlierWritesWere() {
    for (int i = 0; i < 3; i++) {
      add(10, TIMEOUT_MILLIS);
      rounds(1, 3_000);
    }

    assertThat(proposals.isHopeless(add(10, 100), nowNanos)).isFalse();
  }

  @Test
  void aSingleStallMakesNoWriteHopeless() {
    addLarge(100);
    rounds(2, 1);

    rounds(1, 3_000);

    assertThat(proposals.isHopeless(add(10, 1_000), nowNanos)).isFalse();
  }

  @Test
  void aNewLeaderMakesNoWriteHopeless() {
    addLarge(100);
    rounds(3, 800);

    proposals.leaderChanged();
    rounds(1, 1);

    assertThat(proposals.isHopeless(add(10, 1_000), nowNanos)).isFalse();
  }

  @Test
  void aReleaseOvertakesTheLargeWritesOfItsClient() {
    addLarge(10);
    send();
    Pending release = pending(40, TIMEOUT_MILLIS);

    assertThat(proposals.mayReleaseOvertake(CLIENT)).isTrue();
    proposals.addRelease(release);
    applyAfter(10);
    send();

    assertThat(applyAfter(10)).first().isSameAs(release);
  }

  @Test
  void aReleaseDoesNotOvertakeASmallWriteOfItsClient() {
    addLarge(10);
    add(100, TIMEOUT_MILLIS);
    send();

    assertThat(proposals.mayReleaseOvertake(CLIENT)).isFalse();
  }
}
