package io.balsa.engine.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.storage.Identity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how process n1 bootstraps or joins a cluster from an empty data directory. The initial
 * members n1 to n3 have the ids 1 to 3.
 */
class JoiningTest {
  private static final long CLUSTER = 0xc;
  private static final long SECOND = 1_000_000_000;

  private final Map<String, PeerAnswer> peers = new TreeMap<>(); // By name.
  private Set<Long> declined = Set.of();
  private long nowNanos;

  private static MemberInfo member(long id, boolean hasStarted) {
    return new MemberInfo(
        id, "n" + id, List.of("n" + id), hasStarted ? List.of("client") : List.of());
  }

  private static PeerAnswer none(Cause cause) {
    return new PeerAnswer.None(cause, cause.name());
  }

  private static ClusterDescription cluster(long id, Set<Long> met, MemberInfo... members) {
    return new ClusterDescription(id, 2, List.of(members), Set.of(), Set.of(), met);
  }

  private JoinStep listed(boolean isNew) {
    List<MemberInfo> founders = List.of(member(1, false), member(2, false), member(3, false));
    return run(new JoinSettings("n1", "/data", List.of("n1"), CLUSTER, founders, isNew, false));
  }

  /** Runs n1 with discovery as the only founder, which needs no grant. */
  private JoinStep discovered() {
    List<MemberInfo> founders = List.of(new MemberInfo(1, "n1", List.of(), List.of()));
    return run(new JoinSettings("n1", "/data", List.of("n1"), CLUSTER, founders, true, true));
  }

  /** Returns the final step, or the current step after ten minutes. */
  private JoinStep run(JoinSettings settings) {
    Joining joining = Joining.ofEmpty(settings, 7, declined);
    DiscoveryResult discovered =
        new DiscoveryResult(
            peers.keySet().stream()
                .map(name -> new DiscoveryResult.Peer(name, List.of(name)))
                .toList(),
            "",
            false);
    nowNanos = 0;
    JoinStep step = joining.next(Map.of(), discovered, nowNanos);
    while (step instanceof JoinStep.ProbeRound probeRound && nowNanos < 600 * SECOND) {
      Map<String, PeerAnswer> answers = new LinkedHashMap<>();
      probeRound
          .urls()
          .forEach(url -> answers.put(url, peers.getOrDefault(url, none(Cause.ABSENT))));
      if (probeRound.question() instanceof JoinRequest) {
        answers.replaceAll((url, any) -> new JoinAnswer(2, JoinAnswer.Verdict.GRANTED, ""));
      }
      nowNanos += (1 + probeRound.pauseMillis()) * 1_000_000;
      step = joining.next(answers, discovered, nowNanos);
    }
    return step;
  }

  private static String reason(JoinStep step) {
    return ((JoinStep.Refused) step).reason();
  }

  @ParameterizedTest
  @EnumSource(names = {"ABSENT", "EMPTY", "NOT_A_PEER"})
  void foundsWithinASecondBesidePeersThatCannotHaveData(Cause cause) {
    peers.put("n2", none(cause));

    assertThat(listed(true))
        .isEqualTo(new JoinStep.Admitted(new Identity(CLUSTER, 1, "n1"), Optional.empty()));
    assertThat(nowNanos).isLessThan(SECOND);
  }

  @Test
  void neverFoundsBesideASlowPeerWhateverTheOtherSays() {
    peers.put("n2", cluster(CLUSTER, Set.of(), member(1, false), member(2, true), member(3, true)));
    peers.put("n3", none(Cause.SLOW));

    assertThat(reason(listed(true)))
        .contains("n3, which may have the cluster's data, cannot be asked");
    assertThat(nowNanos / SECOND).isEqualTo(120);
  }

  @Test
  void neverFoundsBesideAPeerThatDoesNotTrustIt() {
    peers.put("n2", none(Cause.UNTRUSTED));

    assertThat(reason(listed(true))).contains("n2, which may have the cluster's data", "UNTRUSTED");
    assertThat(nowNanos).isLessThan(SECOND);
  }

  @Test
  void remembersAnotherClusterWhenItsMembersAreDown() {
    peers.put("n2", cluster(0xd, Set.of(), member(2, true)));
    JoinStep.Refused refused = (JoinStep.Refused) listed(true);
    assertThat(refused.reason())
        .contains(
            "founder n2 is a member of cluster d",
            "add n1 to it as a learner",
            "initial-cluster-state=existing");

    declined = Set.of(refused.declined());
    peers.clear();
    assertThat(reason(listed(true))).contains("an earlier start", "delete the file \"declined\"");

    peers.put("n2", cluster(0xd, Set.of(), member(1, false), member(2, true)));
    assertThat(listed(false)).as("once it was added").isInstanceOf(JoinStep.Admitted.class);
  }

  @Test
  void doesNotHoldAPeersMistakeAgainstItsNextStart() {
    peers.put("n2", cluster(0xd, Set.of(), member(2, false), member(3, false)));

    assertThat(((JoinStep.Refused) listed(true)).declined()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesAnIdThatAPeerHasMetThoughTheLogHasNoTraceOfIt(boolean isNew) {
    peers.put(
        "n2", cluster(CLUSTER, Set.of(1L), member(1, false), member(2, false), member(3, false)));

    JoinStep.Refused refused = (JoinStep.Refused) listed(isNew);

    assertThat(refused.reason()).contains("has been running before");
    assertThat(refused.declined()).isEqualTo(1);
  }

  @Test
  void takesTheIdOfItsNameAndNotThatOfAMemberWhichHadItsAddress() {
    MemberInfo predecessor = new MemberInfo(7, "n7", List.of("n1"), List.of());
    peers.put("n2", cluster(CLUSTER, Set.of(), predecessor, member(1, false), member(2, true)));

    assertThat(((JoinStep.Admitted) listed(false)).identity().memberId()).isEqualTo(1);
  }

  @Test
  void aLearnerJoinsWhileAMemberHangs() {
    List<MemberInfo> members = List.of(member(1, false), member(2, true), member(3, true));
    peers.put("n2", new ClusterDescription(CLUSTER, 2, members, Set.of(1L), Set.of(), Set.of()));
    peers.put("n3", none(Cause.SLOW));

    assertThat(listed(false)).isInstanceOf(JoinStep.Admitted.class);
  }

  @Test
  void theOnlyDiscoveredFounderWaitsForASlowMemberThatJoinedLater() {
    peers.put("n4", none(Cause.SLOW));
    assertThat(((JoinStep.ProbeRound) discovered()).waitingFor())
        .startsWith("waiting for member=n4");

    peers.put("n4", none(Cause.EMPTY));
    assertThat(discovered()).isInstanceOf(JoinStep.Admitted.class);
  }

  @Test
  void aDiscoveredFounderThatComesLateNeedsNoGrantOfAFounderThatWasRemoved() {
    List<MemberInfo> founders = List.of(member(1, false), member(2, false), member(3, false));
    peers.put(
        "n2",
        new ClusterDescription(
            CLUSTER,
            2,
            List.of(member(1, false), member(2, true)),
            Set.of(),
            Set.of(3L),
            Set.of()));

    assertThat(run(new JoinSettings("n1", "/data", List.of("n1"), CLUSTER, founders, true, true)))
        .isInstanceOf(JoinStep.Admitted.class);
  }

  @Test
  void aDiscoveredFounderRefusesBesideAnotherClusterOnlyIfThatHasOneOfItsNames() {
    peers.put("n2", cluster(0xd, Set.of(), member(2, true)));
    assertThat(discovered()).isInstanceOf(JoinStep.Admitted.class);

    peers.put("n2", cluster(0xd, Set.of(), member(1, true), member(2, true)));
    assertThat(reason(discovered())).contains("founding would start a second cluster");
  }
}
