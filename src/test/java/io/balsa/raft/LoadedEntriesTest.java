package io.balsa.raft;

import static io.balsa.raft.Core.at;
import static io.balsa.raft.Core.core;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader has entries 1 to 7 on its disk and 8 in memory; member 3 has said that it ends at 2. */
class LoadedEntriesTest {
  private final Core leader =
      core(1)
          .log(1, 1, 1, 2, 2, 2, 2)
          .hardState(2, 0, 7)
          .options(options -> options.maxMessageBytes(0).maxInflightMessages(2))
          .leader();

  @BeforeEach
  void lag() {
    leader.storage.createSnapshot(7, ConfState.ofVoters(List.of(1L, 2L, 3L)));
    leader.storage.evict(7);
    leader.stepAndRun(leader.reject(3, 7, at(1, 2)));
  }

  private List<Message> sentAfterLoading(int count) {
    assertThat(leader.storage.finishLoad(leader.node, 3, count)).as("a load").isTrue();
    return leader.run().take();
  }

  private List<Message> sentAfter(Message message) {
    return leader.stepAndRun(message).take();
  }

  private static Message append(long previousTerm, long previous, long... terms) {
    return core(3).build().append(1, 3, at(previousTerm, previous), 7, terms);
  }

  @Test
  void theyAreSentWithinTheInflightsAndLoadedWhenTheLastAreAcknowledged() {
    assertThat(leader.take()).isEmpty();
    assertThat(sentAfterLoading(5)).as("a probe").containsExactly(append(1, 2, 1));
    assertThat(sentAfter(leader.acknowledge(3, 3)))
        .containsExactly(append(1, 3, 2), append(2, 4, 2));
    assertThat(sentAfter(leader.acknowledge(3, 5))).containsExactly(append(2, 5, 2));
    assertThat(leader.storage.loads).isEmpty();

    assertThat(sentAfter(leader.acknowledge(3, 6))).isEmpty();
    assertThat(sentAfterLoading(5)).containsExactly(append(2, 6, 2), append(2, 7, 3));
  }

  @Test
  void aLostAppendIsSentAgainWithoutAnotherLoad() {
    sentAfterLoading(3);
    sentAfter(leader.acknowledge(3, 3));

    assertThat(sentAfter(leader.heartbeatResponse(3, 0))).containsExactly(append(2, 4));
    assertThat(sentAfter(leader.reject(3, 4, at(1, 3)))).containsExactly(append(1, 3, 2));
  }

  @Test
  void aFailedLoadIsAskedForAgainAndASnapshotSentOnceTheEntriesAreGone() {
    leader.storage.loads.clear();
    assertThat(sentAfter(leader.heartbeatResponse(3, 0))).isEmpty();
    assertThat(leader.storage.loads).containsExactly(entry(3L, 2L));

    leader.storage.compact(7);
    assertThat(sentAfter(leader.heartbeatResponse(3, 0)))
        .singleElement()
        .isInstanceOf(Message.InstallSnapshot.class);
  }

  @Test
  void aConflictAmongThemIsNotSearchedOneLoadAtATime() {
    sentAfterLoading(2);

    assertThat(sentAfter(leader.reject(3, 2, at(1, 2))))
        .singleElement()
        .isInstanceOf(Message.InstallSnapshot.class);
  }

  @Test
  void theyMustBeCommitted() {
    leader.propose("uncommitted");
    List<Entry> entries = leader.run().storage.entries(8, 10, Long.MAX_VALUE);

    assertThatThrownBy(() -> leader.node.entriesLoaded(3, entries))
        .hasMessageEndingWith("consecutive and committed: 2 entries from 8 to 9, commit 7");
  }
}
