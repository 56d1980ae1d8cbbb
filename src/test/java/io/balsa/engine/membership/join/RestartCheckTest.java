package io.balsa.engine.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.membership.identity.StartupLogState;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.kit.Seed;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how long voter 1 of three waits at its restart, while its peers are frozen. */
class RestartCheckTest {
  private static final long CLUSTER = 7;
  private static final long NOW_MILLIS = 1_000_000;
  private static final long VOTER_TIMEOUT_MILLIS = 30_000;
  private static final List<Long> VOTERS = List.of(1L, 2L, 3L);
  private static final List<MemberInfo> MEMBERS =
      VOTERS.stream()
          .map(id -> new MemberInfo(id, "n" + id, List.of("http://n" + id), List.of()))
          .toList();

  @Test
  void anExpiredRestoreRequestThatIsNotNewDelaysNoRestart() {
    for (boolean hasOwnDate : List.of(true, false)) {
      RestoreRequest expired = new RestoreRequest("/backups", NOW_MILLIS, hasOwnDate);

      assertThat(waitMillis(expired, Optional.of(expired))).isLessThan(2_000);
    }
  }

  @Test
  void aRestoreRequestThatIsNewOrValidMakesTheVoterLookForASuccessor() {
    RestoreRequest expired = new RestoreRequest("/backups", NOW_MILLIS, true);
    RestoreRequest valid = new RestoreRequest("/backups", NOW_MILLIS + 1, true);

    assertThat(waitMillis(expired, Optional.empty())).isGreaterThanOrEqualTo(VOTER_TIMEOUT_MILLIS);
    assertThat(waitMillis(valid, Optional.of(valid))).isGreaterThanOrEqualTo(VOTER_TIMEOUT_MILLIS);
  }

  private static long waitMillis(RestoreRequest setting, Optional<RestoreRequest> servedWith) {
    Joining check = check(setting, servedWith);
    DiscoveryResult seeds =
        new DiscoveryResult(
            MEMBERS.stream()
                .skip(1)
                .map(member -> new DiscoveryResult.Peer(member.name(), member.peerUrls()))
                .toList(),
            "",
            false);
    long millis = 0;
    JoinStep step = check.next(Map.of(), seeds, 0);
    while (step instanceof JoinStep.ProbeRound round && millis < 10 * VOTER_TIMEOUT_MILLIS) {
      Map<String, PeerAnswer> answers = new TreeMap<>();
      round
          .urls()
          .forEach(url -> answers.put(url, new PeerAnswer.None(PeerAnswer.Cause.SLOW, url)));
      millis += round.pauseMillis() + 500;
      step = check.next(answers, seeds, millis * 1_000_000);
    }
    assertThat(step).isInstanceOf(JoinStep.Admitted.class);
    return millis;
  }

  private static Joining check(RestoreRequest setting, Optional<RestoreRequest> servedWith) {
    return Joining.ofRestart(
        new JoinSettings("n1", "/data", List.of("http://n1"), CLUSTER, List.of(), false, true),
        new ManagedSettings(
            "token",
            3,
            3,
            "",
            "",
            NOW_MILLIS,
            false,
            VOTER_TIMEOUT_MILLIS,
            0,
            Optional.of(setting),
            Optional.empty(),
            false,
            List.of()),
        new Identity(CLUSTER, 1, "n1"),
        new StartupLogState(
            true,
            false,
            new EntryId(1, 9),
            MEMBERS,
            new LogSummary(CLUSTER, Lineage.NONE, VOTERS, List.of(), 1, 0, 0),
            Optional.of(new ServiceRecord(servedWith, 0, Optional.of(""))),
            "",
            ""),
        Seed.random(RestartCheckTest.class),
        () -> NOW_MILLIS,
        new NoBackups());
  }
}
