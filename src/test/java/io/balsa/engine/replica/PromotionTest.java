package io.balsa.engine.replica;

import static io.balsa.engine.replica.SoloReplica.info;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.Envelope;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.cluster.SelfPromotion;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Request;
import io.balsa.kit.LogLines;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When member 1, a learner beside the voters 2, 3 and 4, proposes its own promotion. */
class PromotionTest {
  private boolean mayLead = true;
  private SoloReplica solo;

  private void start(boolean isDiscovered, int votersMax) {
    ConfState members =
        new ConfState(List.of(2L, 3L, 4L), List.of(), List.of(1L), List.of(), false);
    StateMachine state =
        StateMachine.genesis(
            new Snapshot(new EntryId(1, 1), members), List.of(info(1), info(2), info(3), info(4)));
    solo =
        new SoloReplica(
            SoloReplica.options().withPromotion(isDiscovered, votersMax, mayLead),
            state,
            SoloReplica.FIRST_NUMBER);
    solo.voter = false;
    solo.leader(2, 1);
  }

  private void remove(long member) {
    Bytes context =
        Envelope.seal(2, ++solo.index, Envelope.encode(new Envelope.Change(info(member), false)));
    ConfChange plain = ConfChange.of(OperationType.REMOVE, member);
    Bytes change = new ConfChange(plain.transition(), plain.operations(), context).encode();
    solo.commit(new Entry(solo.term, solo.index, EntryType.CONF_CHANGE_V2, change));
  }

  /** The configuration changes that it proposes in so many ticks of 100 ms. */
  private List<Entry> changesIn(int ticks) {
    solo.ticks(ticks);
    return solo.proposed().stream().filter(entry -> entry.type() != EntryType.NORMAL).toList();
  }

  private static int limitOf(Entry promotion) throws MalformedException {
    ConfChange change = ConfChange.decode(promotion.data());
    assertThat(change.operations())
        .containsExactly(new ConfChange.Operation(OperationType.ADD_VOTER, 1));
    Envelope.Change context = (Envelope.Change) Envelope.decode(change.context()).payload();
    assertThat(context.force()).isFalse();
    return context.votersMax();
  }

  @Test
  void withoutALimitItProposesUntilItVotes() throws MalformedException {
    start(true, 0);

    List<Entry> proposed = changesIn(30);
    assertThat(proposed).as("at once, and again after 2 s").hasSize(2);
    assertThat(limitOf(proposed.get(0))).isZero();
    assertThat(solo.status().ready()).containsExactly("the member is not a voter");

    solo.commit(1, proposed.subList(1, 2));
    assertThat(solo.status().self().learner()).isFalse();
    assertThat(changesIn(50)).isEmpty();
  }

  @Test
  void aMemberOfAStaticListWaitsForTheOperator() {
    start(false, 0);

    assertThat(changesIn(50)).isEmpty();
  }

  @Test
  void atTheLimitItIsReadyAndSendsNothing() {
    start(true, 3);
    solo.raft.clear();

    solo.ticks(600);

    assertThat(solo.raft).isEmpty();
    assertThat(solo.status().ready()).isEmpty();
    assertThat(solo.status().warnings()).isEmpty();
  }

  @Test
  void itProposesWithItsLimitOnceTheVotersAreFewer() throws MalformedException {
    start(true, 2);
    remove(4);
    assertThat(changesIn(50)).as("two voters are left").isEmpty();

    remove(3);

    List<Entry> proposed = changesIn(1);
    assertThat(proposed).hasSize(1);
    assertThat(limitOf(proposed.get(0))).isEqualTo(2);
    assertThat(solo.status().ready()).as("it serves meanwhile").isEmpty();
  }

  @Test
  void aLearnerThatNeverLeadsLeavesAVacancyToOthersForFiveSeconds() {
    mayLead = false;
    start(true, 3);
    solo.ticks(100);

    remove(4);

    assertThat(changesIn(50)).isEmpty();
    assertThat(changesIn(1)).hasSize(1);
  }

  @Test
  void itDoesNotActOnAVacancyInAnOldPartOfTheLog() {
    start(true, 3);
    solo.commitAtStart = solo.index + 2;
    solo.leader(2, 1);
    remove(4);
    assertThat(changesIn(50)).isEmpty();

    solo.commitNoop(1);

    assertThat(changesIn(1)).hasSize(1);
  }

  @Test
  void aDivergedLearnerDoesNotSeekAVote() {
    start(true, 3);
    solo.commitNotice(2, new Envelope.HashCheck());
    long check = solo.index;
    solo.commitNotice(2, new Envelope.HashReport(check, 99));
    solo.commitNotice(3, new Envelope.HashReport(check, 99));

    remove(4);

    assertThat(changesIn(50)).isEmpty();
  }

  @Test
  void anOperatorsPromotionHasNoLimit() throws MalformedException {
    start(true, 3);

    solo.ask(new Request.MemberPromote("m1"));
    solo.give(new ReplicaInput.ReadReady(solo.readContext(), solo.index));

    assertThat(limitOf(changesIn(0).get(0))).isZero();
  }

  @Test
  void itLogsARepeatedRefusalOnce() {
    try (LogLines log = LogLines.of(SelfPromotion.class.getPackage())) {
      start(true, 5);
      for (int i = 0; i < 3; i++) {
        long number = SoloReplica.numberOf(changesIn(20).get(0));
        solo.give(new ReplicaInput.Refused(List.of(number + 1), "CONFLICT", "of another proposal"));
        solo.give(new ReplicaInput.Refused(List.of(number), "CONFLICT", "it would lose quorum"));
      }

      assertThat(log.find("INFO", "still a learner"))
          .singleElement()
          .asString()
          .contains("it would lose quorum");
    }
  }
}
