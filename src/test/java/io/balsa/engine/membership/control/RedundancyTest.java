package io.balsa.engine.membership.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerSignal.Assessment;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.request.Reply.Link;
import io.balsa.engine.request.Reply.Progress;
import io.balsa.engine.request.Reply.Silent;
import io.balsa.engine.request.Reply.Surroundings;
import io.balsa.engine.request.Reply.Tolerance;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.raft.message.ConfState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@link Redundancy} from the viewpoint of member 1, which is connected to all other members
 * unless a test says otherwise.
 */
class RedundancyTest {
  private static final long START = Instant.parse("2026-03-01T12:00:00.250Z").toEpochMilli();

  private final Redundancy redundancy = new Redundancy(1);
  private Assessment assessment = Assessment.CLEAR;
  private final Map<Long, MemberInfo> members = new TreeMap<>();
  private final Map<Long, Link> links = new TreeMap<>();
  private ConfState configuration = voters(3);
  private List<Progress> progress = List.of();
  private long clockMillis = START;

  @BeforeEach
  void connectAll() {
    for (long id = 2; id <= 7; id++) {
      members.put(id, new MemberInfo(id, "n" + id, List.of(), List.of()));
      connect(id);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0, 0",
    "2, 0, 0",
    "2, 1, -1",
    "3, 0, 1",
    "3, 1, 0",
    "3, 2, -1",
    "4, 0, 1",
    "4, 2, -1",
    "5, 0, 2",
    "5, 1, 1",
    "5, 4, -1"
  })
  void countsTheFailuresThatAreLeftAtOnce(int voters, int silent, int failures) {
    configuration = voters(voters);
    LongStream.range(2, 2L + silent).forEach(this::disconnect);

    assertThat(tolerance().failures()).isEqualTo(failures);
    assertThat(tolerance().silent()).hasSize(silent);
    assertThat(warning()).isEmpty();
  }

  @Test
  void aSingleMemberNeverWarns() {
    configuration = voters(1);
    links.clear();
    lookAfter(3_600_000);

    assertThat(tolerance()).isEqualTo(new Tolerance(0, List.of()));
    assertThat(warning()).isEmpty();
  }

  @Test
  void warnsOfAVoterThatIsSilentForLongerThanARestart() {
    disconnect(3);
    lookAfter(30_000);
    assertThat(warning()).isEmpty();

    lookAfter(1_000);
    assertThat(warning())
        .contains(
            new Warning(
                "voter-silent",
                "voter n3 has been silent since 2026-03-01T12:00:00Z: one more failure loses the"
                    + " quorum; diagnose the cluster"));

    connect(3);
    lookAfter(1_000);
    disconnect(3);
    assertThat(warning()).as("a new silence begins anew").isEmpty();
  }

  @Test
  void theWarningTellsALostQuorumFromFailuresThatAreLeft() {
    configuration = voters(7);
    disconnect(2);
    lookAfter(60_000);
    assertThat(detail()).contains(": the cluster tolerates 2 more failures;");

    disconnect(3);
    assertThat(detail()).contains(": the cluster tolerates 1 more failure;").doesNotContain("n3");

    configuration = voters(3);
    lookAfter(60_000);
    assertThat(detail())
        .isEqualTo(
            "voter n2 has been silent since 2026-03-01T12:00:00Z, and voter n3 has been silent"
                + " since 2026-03-01T12:01:00Z: this member reaches no quorum; diagnose the cluster");
  }

  @Test
  void aSilentLearnerIsListedWithoutAWarning() {
    configuration = new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(4L), List.of(), false);
    disconnect(4);
    lookAfter(60_000);

    assertThat(tolerance()).isEqualTo(new Tolerance(1, List.of(new Silent(4, "n4", true, START))));
    assertThat(warning()).isEmpty();
  }

  @Test
  void aLearnerDoesNotCountItself() {
    configuration = new ConfState(List.of(2L, 3L, 4L), List.of(), List.of(1L), List.of(), false);
    disconnect(4);
    assertThat(tolerance().failures()).isZero();

    disconnect(3);
    assertThat(tolerance().failures()).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource({"2, 3, -1", "4, 5, -1", "3, 4, 0", "6, 7, 1"})
  void aJointConfigurationNeedsAMajorityOfEachHalf(long one, long other, int failures) {
    configuration =
        new ConfState(List.of(1L, 4L, 5L), List.of(1L, 2L, 3L), List.of(), List.of(3L), true);
    disconnect(one);
    disconnect(other);

    assertThat(tolerance().failures()).isEqualTo(failures);
    assertThat(tolerance().silent()).noneMatch(Silent::learner);
  }

  @Test
  void anOutgoingVoterWithoutANameIsCalledByItsId() {
    configuration = new ConfState(List.of(1L), List.of(1L, 2L, 0xabL), List.of(), List.of(), true);
    disconnect(0xab);
    lookAfter(60_000);

    assertThat(detail()).startsWith("voter ab has been silent");
  }

  @Test
  void theLeaderCountsAConnectedVoterThatSendsNothing() {
    progress = List.of(active(1, true), active(2, true), active(3, false));
    lookAfter(0);
    lookAfter(20_000);
    disconnect(3);
    lookAfter(11_000);

    assertThat(tolerance()).isEqualTo(new Tolerance(0, List.of(new Silent(3, "n3", false, START))));
    assertThat(warning()).isPresent();
  }

  @Test
  void theLeaderCountsAVoterThatItHearsButCannotReach() {
    progress = List.of(active(1, true), active(2, true), active(3, true));
    disconnect(3);

    assertThat(tolerance().failures()).isZero();
  }

  @Test
  void aVoterWithoutALinkCountsOnlyOnceTheLeaderHearsIt() {
    links.remove(3L);
    assertThat(tolerance().silent()).containsExactly(new Silent(3, "n3", false, START));

    progress = List.of(active(1, true), active(2, true), active(3, true));
    assertThat(tolerance()).isEqualTo(new Tolerance(1, List.of()));
  }

  @Test
  void aMemberThatKnowsNoConfigurationHasNoQuorum() {
    configuration = ConfState.EMPTY;

    assertThat(tolerance()).isEqualTo(new Tolerance(-1, List.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "SLOW, 1, 0",
    "CATCHING_UP, 0, 0",
    "LAGGING, 0, 0",
    "DISK_FULL, 0, 0",
    "DISK_HUNG, 0, -1",
    "SILENT, 0, -1"
  })
  void countsOnlyVotersThatWork(Impairment impairment, int failures, int afterAnother) {
    assessment = new Assessment(Map.of(3L, impairment), "");
    assertThat(tolerance()).isEqualTo(new Tolerance(failures, List.of()));

    disconnect(2);

    assertThat(tolerance().failures()).isEqualTo(afterAnother);
  }

  private static ConfState voters(int count) {
    return ConfState.ofVoters(LongStream.rangeClosed(1, count).boxed().toList());
  }

  private static Progress active(long member, boolean isActive) {
    return new Progress(member, "replicate", 9, 10, isActive, false);
  }

  private void connect(long member) {
    links.put(member, new Link(member, "", true, "", 0, 0));
  }

  private void disconnect(long member) {
    links.put(member, new Link(member, "", false, "connect failed", 0, clockMillis));
  }

  private void lookAfter(long millis) {
    clockMillis += millis;
    redundancy.observe(surroundings(), progress);
  }

  private Surroundings surroundings() {
    return new Surroundings(
        clockMillis, 0, 0, "", "", List.of(), List.copyOf(links.values()), List.of(), "");
  }

  private Tolerance tolerance() {
    return redundancy.tolerance(configuration, members, surroundings(), progress, assessment);
  }

  private Optional<Warning> warning() {
    return Redundancy.warning(tolerance(), clockMillis);
  }

  private String detail() {
    return warning().orElseThrow().detail();
  }
}
