package io.balsa.engine.membership.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BackupOffer.RankingInfo;
import io.balsa.engine.membership.probe.BackupOffer.State;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreChoiceTest {
  private static final long DAY = 86_400_000;
  private static final long NOW = 100 * DAY + 1;

  private final List<Candidate> candidates = new ArrayList<>();

  private static RestoreRequest order(String path, int days) {
    return new RestoreRequest(path, (101 + days) * DAY, true);
  }

  private void add(int release, BackupOffer offer) {
    long id = candidates.size() + 1L;
    MemberInfo member = new MemberInfo(id, "n" + id, List.of(), List.of());
    BootstrapPlan.Founder self =
        new BootstrapPlan.Founder(member, new RosterEntry.Profile("", release));
    candidates.add(
        new Candidate(
            self,
            id,
            "t",
            1,
            3,
            true,
            false,
            Optional.empty(),
            Optional.of(offer),
            Optional.empty(),
            "",
            Optional.empty()));
  }

  private void ready(
      RestoreRequest order, long cluster, long revision, long takenMillis, Long... ancestors) {
    RankingInfo rankingInfo =
        new RankingInfo(
            order, order.path().endsWith(".db"), false, takenMillis, List.of(ancestors), "");
    add(
        ClusterVersion.LATEST,
        BackupOffer.ready(order.path(), cluster, revision).withRanking(rankingInfo));
  }

  private void lacking(RestoreRequest order, State state) {
    add(
        ClusterVersion.LATEST,
        BackupOffer.notReady(state, "it is " + state)
            .withRanking(RankingInfo.of(order, order.path().endsWith(".db"))));
  }

  /** Returns the name of the instance with the chosen backup, or the reason why none is chosen. */
  private String choice() {
    RestoreChoice choice = RestoreChoice.among(candidates, NOW);
    Collections.reverse(candidates);
    assertThat(RestoreChoice.among(candidates, NOW)).isEqualTo(choice);
    Collections.reverse(candidates);
    return choice.holder().map(Candidate::name).or(choice::obstacle).orElseThrow();
  }

  @Test
  void theLaterDateDecidesThenAFileThenTheLaterBackup() {
    ready(order("a.db", 0), 1, 9, 9);
    ready(order("dir", 1), 2, 5, 5);
    assertThat(choice()).isEqualTo("n2");

    ready(order("b.db", 1), 3, 4, 1);
    assertThat(choice()).isEqualTo("n3");

    ready(order("c.db", 1), 4, 2, 2);
    assertThat(choice()).isEqualTo("n4");
  }

  @Test
  void withinOneClusterTheRevisionCountsAndNotTheClock() {
    ready(order("a.db", 0), 1, 9, 1);
    ready(order("b.db", 0), 1, 5, 2);

    assertThat(choice()).isEqualTo("n1");
  }

  @Test
  void aDateDecidesBeforeAlwaysUntilItHasPassed() {
    ready(new RestoreRequest("a.db", RestoreRequest.ALWAYS, true), 1, 9, 9);
    lacking(order("b.db", -1), State.UNUSABLE);
    assertThat(choice()).isEqualTo("n1");

    ready(order("dir", 0), 1, 5, 5);
    assertThat(choice()).isEqualTo("n3");
  }

  @Test
  void otherRequestsVetoNothing() {
    lacking(order("dir", 1), State.UNUSABLE);
    lacking(order("unreadable.db", 1), State.UNUSABLE);
    lacking(order("old.db", 0), State.CHECKING);
    ready(order("a.db", 1), 1, 5, 5);

    assertThat(choice()).isEqualTo("n4");
  }

  @Test
  void allWaitForTheDecidingOrderAndNameItsInstance() {
    ready(order("a.db", 0), 1, 5, 5);
    lacking(order("b.db", 1), State.MISSING);

    assertThat(choice()).isEqualTo("restore-from is set on n2, but it is MISSING");
  }

  @Test
  void oneOrderNeedsItsFileOnOneInstanceButNoneMayHaveAnUnreadableOne() {
    ready(order("dir", 0), 1, 5, 5);
    lacking(order("dir", 0), State.MISSING);
    assertThat(choice()).isEqualTo("n1");

    lacking(order("dir", 0), State.UNUSABLE);
    assertThat(choice()).contains("n3", "UNUSABLE");
  }

  @Test
  void localDirectoriesAreFollowedOnlyAlongLinks() {
    ready(order("dir", 0), 1, 5, 9);
    ready(order("dir", 0), 2, 7, 5, 1L);
    assertThat(choice()).isEqualTo("n2");

    ready(order("dir", 0), 3, 9, 9);
    assertThat(choice()).contains("different clusters", "dir on n3");
  }

  @Test
  void anOfferThatCannotBeComparedBlocksTheRestore() {
    ready(order("a.db", 0), 1, 9, 9);
    ready(order("b.db", 1), 1, 5, 5);
    add(ClusterVersion.MANAGED, BackupOffer.ready("c.db", 1, 7));

    assertThat(choice()).isEqualTo("n3 runs a release that is too old: upgrade it");
  }
}
