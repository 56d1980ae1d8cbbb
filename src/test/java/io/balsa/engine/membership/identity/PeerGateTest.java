package io.balsa.engine.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.MalformedException;
import io.balsa.engine.DiskInput;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.identity.PeerGate.Rival;
import io.balsa.engine.membership.identity.PeerGate.Verdict;
import io.balsa.engine.request.Reply;
import io.balsa.kit.Seed;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests which peers {@link PeerGate} accepts. Members 1 to 3 bootstrapped the cluster, and member 9
 * joined later.
 */
class PeerGateTest {
  private static final long CLUSTER = 0xc;
  private static final long SECOND = 1_000_000_000;

  private final Random random = new Random(Seed.of(PeerGateTest.class));

  /** A process, and what its disk holds. */
  private final class Run {
    final long cluster;
    final long id;
    final PeerGate gate;
    List<String> disk;
    String disqualified;

    Run(long cluster, long id, boolean hasHistory, List<String> found) throws MalformedException {
      this.cluster = cluster;
      this.id = id;
      StartupIdentity startupIdentity =
          new StartupIdentity(cluster, id, id <= 3, hasHistory, false, Set.of());
      KnownDirectories known = KnownDirectories.parse(found);
      known.start(startupIdentity, random);
      disk = known.lines();
      gate = new PeerGate(startupIdentity, known, this::store);
    }

    private void store(DiskInput input) {
      if (input instanceof DiskInput.KeepAcquaintances keep) {
        disk = keep.lines();
      } else {
        disqualified = ((DiskInput.Disqualify) input).reason();
      }
    }

    Run restart() throws MalformedException {
      return new Run(cluster, id, true, disk);
    }

    PeerIdentity peerIdentity() {
      return new PeerIdentity(cluster, id, "n" + id, gate.directoryHistory());
    }

    Verdict hears(Run caller) {
      return gate.checkCaller(caller.peerIdentity(), Rival.NONE, 0).verdict();
    }
  }

  private Run serving(long id) throws MalformedException {
    return new Run(CLUSTER, id, true, List.of());
  }

  private Run blank(long id) throws MalformedException {
    return new Run(CLUSTER, id, false, List.of());
  }

  private static void meet(Run one, Run other) {
    assertThat(List.of(one.hears(other), other.hears(one))).containsOnly(Verdict.HEARD);
  }

  @Test
  void hearsAMemberAfterAnyNumberOfStartsThatItHasMissed() throws MalformedException {
    Run one = serving(1);
    Run two = serving(2);
    for (int missed : List.of(0, 1, 31, 32, 100)) {
      for (int i = 0; i < missed; i++) {
        two = two.restart();
      }
      assertThat(one.hears(two)).as("after %d starts", missed).isEqualTo(Verdict.HEARD);
    }
  }

  @Test
  void disqualifiesAnOldCopyHoweverOftenItIsStartedAndAfterItsOwnRestart()
      throws MalformedException {
    Run one = serving(1);
    Run copy = serving(2);
    Run newer = copy.restart();
    meet(one, newer);
    one = one.restart();

    for (int start = 0; start < 5; start++) {
      assertThat(one.hears(copy)).isEqualTo(Verdict.DISQUALIFIED);
      copy = copy.restart();
    }
    assertThat(one.hears(newer.restart())).isEqualTo(Verdict.HEARD);
  }

  @Test
  void keepsTheProcessThatAnswersAndNotTheOneThatDoesNot() throws MalformedException {
    Run one = serving(1);
    Run original = serving(2);
    meet(one, original);
    PeerIdentity clone = original.restart().peerIdentity();

    assertThat(one.gate.checkCaller(clone, Rival.UNASKED, 0).verdict())
        .isEqualTo(Verdict.ASK_RIVAL);
    assertThat(one.gate.checkCaller(clone, Rival.ANSWERS, 0).verdict())
        .isEqualTo(Verdict.DISQUALIFIED);
    assertThat(one.hears(original)).isEqualTo(Verdict.HEARD);

    assertThat(one.gate.checkCaller(clone, Rival.NONE, 0).verdict()).isEqualTo(Verdict.HEARD);
    assertThat(one.hears(original)).isEqualTo(Verdict.DISQUALIFIED);
  }

  @Test
  void disqualifiesAnEmptiedDirectoryThatItKnowsOnlyFromAPeer() throws MalformedException {
    Run one = serving(1);
    Run three = serving(3);
    meet(one, serving(2));
    meet(one, three);

    assertThat(three.hears(blank(2))).isEqualTo(Verdict.DISQUALIFIED);
    assertThat(three.gate.foreign(0)).isEmpty();
  }

  @Test
  void forgetsAForeignMemberOnceItHasJoined() throws MalformedException {
    Run one = serving(1);
    one.hears(new Run(CLUSTER + 1, 2, true, List.of()));
    assertThat(one.gate.foreign(0)).hasSize(1);

    meet(one, serving(2));

    assertThat(one.gate.foreign(0)).isEmpty();
  }

  @Test
  void aNamesakeOfALaterMemberIsDisqualifiedAndSplitsNobody() throws MalformedException {
    Run one = serving(1);
    Run two = serving(2);
    Run namesake = serving(9);
    meet(one, serving(9));
    meet(two, namesake);

    meet(one, two);
    assertThat(one.hears(namesake)).isEqualTo(Verdict.DISQUALIFIED);
  }

  @Test
  void membersOfTwoFoundingsThatNeverMetRefuseEachOtherSaySoAndGoOn() throws MalformedException {
    Run old = serving(1);
    meet(old, serving(2));
    Run young = serving(3);
    meet(young, serving(2));
    old.gate.members(new PeerInput.Members(List.of(), Set.of(), Set.of(2L, 3L)));

    assertThat(old.hears(young)).as("not told that it was removed").isEqualTo(Verdict.REFUSED);
    assertThat(young.gate.checkCallee(old.peerIdentity(), 0)).isFalse();

    assertThat(old.gate.foreign(30 * SECOND)).containsExactly(new Reply.Foreign(CLUSTER, "n3"));
    assertThat(young.gate.foreign(30 * SECOND)).containsExactly(new Reply.Foreign(CLUSTER, "n1"));
    assertThat(old.gate.foreign(31 * SECOND)).isEmpty();
    assertThat(old.disqualified).isNull();
    assertThat(young.disqualified).isNull();
  }

  @Test
  void aFounderWithoutHistoryGivesWayToALivingClusterAtAPeersAddressOnly()
      throws MalformedException {
    Run founder = blank(2);
    Run living = new Run(0xd, 1, true, List.of());

    assertThat(founder.hears(living)).isEqualTo(Verdict.REFUSED);
    founder.gate.checkCallee(new Run(0xe, 3, false, List.of()).peerIdentity(), 0);
    assertThat(founder.disqualified).isNull();

    founder.gate.checkCallee(living.peerIdentity(), 0);
    assertThat(founder.disqualified).contains("its peer n1 has the data of cluster d");
    assertThat(founder.gate.isDisqualified()).isTrue();
  }

  @Test
  void hearsAMemberThatWasRolledBackToAnEarlierReleaseAndUpgradedAgain() throws MalformedException {
    Run one = serving(1);
    Run two = serving(2);
    meet(one, two);

    PeerIdentity earlier = new PeerIdentity(CLUSTER, 2, "n2", DirectoryHistory.UNKNOWN);
    assertThat(one.gate.checkCaller(earlier, Rival.NONE, 0).verdict()).isEqualTo(Verdict.HEARD);
    assertThat(one.hears(two.restart())).isEqualTo(Verdict.HEARD);
  }
}
