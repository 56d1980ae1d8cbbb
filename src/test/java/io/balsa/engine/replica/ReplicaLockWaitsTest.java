package io.balsa.engine.replica;

import static io.balsa.engine.request.Reply.LockPlace.State.FIRST;
import static io.balsa.engine.request.Reply.LockPlace.State.GONE;
import static io.balsa.engine.request.Reply.LockPlace.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member answers a waiter when it applies the release, and asks nobody. */
class ReplicaLockWaitsTest {
  private static final long HOUR = 3_600_000;

  private SoloReplica solo = new SoloReplica();
  private long revision = 1;

  @BeforeEach
  void follow() {
    solo.leader(2, 1);
  }

  private long put(String key) {
    solo.commitForeign(new Command.Write(SoloReplica.put(key, "")));
    return ++revision;
  }

  private void delete(String key) {
    solo.commitForeign(new Command.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false)));
    revision++;
  }

  private static Request.LockWait waitFor(String key, long created, boolean needsLeader) {
    return new Request.LockWait(Bytes.utf8("q/"), Bytes.utf8(key), created, needsLeader);
  }

  private long enqueue(String key) {
    return solo.ask(waitFor(key, put(key), true), HOUR);
  }

  private Reply.LockPlace.State place(long call) {
    return solo.replies.get(call) instanceof Reply.LockPlace place ? place.state() : null;
  }

  @Test
  void aReleaseAnswersTheNextWaiterWithoutAReadRound() {
    put("q/holder");
    long second = enqueue("q/z");
    long third = enqueue("q/a");
    put("q/holder"); // A proclamation.
    assertThat(solo.replies).isEmpty();

    delete("q/holder");

    assertThat(place(second)).isEqualTo(FIRST);
    assertThat(solo.replies).doesNotContainKey(third);
    assertThat(solo.take(solo.raft, RaftInput.ReadIndex.class)).isEmpty();
  }

  @Test
  void aMemberThatIsBehindAnswersOnlyWhenItHasAppliedTheKey() {
    long early = solo.ask(waitFor("q/mine", 3, true), HOUR);
    put("q/holder");
    put("q/mine");
    assertThat(solo.replies).isEmpty();

    delete("q/holder");

    assertThat(place(early)).isEqualTo(FIRST);
    assertThat(place(solo.ask(waitFor("q/mine", 2, true)))).as("another life").isEqualTo(GONE);
  }

  @Test
  void aWaitEndsAfterHalfOfItsTime() {
    put("q/holder");
    long wait = solo.ask(waitFor("q/a", put("q/a"), true), 1_000);
    solo.ticks(4);
    assertThat(solo.replies).isEmpty();

    solo.ticks(1);

    assertThat(place(wait)).isEqualTo(WAITING);
    assertThat(solo.status().counters().watches()).isZero();
  }

  @Test
  void aMemberThatIsCutOffOrStopsSendsItsWaitersAway() {
    put("q/holder");
    long mobile = enqueue("q/a");
    long patient = solo.ask(waitFor("q/b", put("q/b"), false), HOUR);

    solo.ticks(60); // The leader is known, but confirms no read round.

    solo.assertRefused(mobile, Refusal.NO_LEADER, false);
    solo.assertRefused(solo.ask(waitFor("q/a", 3, true)), Refusal.NO_LEADER, false);
    solo.give(new ReplicaInput.Stop());
    solo.assertRefused(patient, Refusal.STOPPING, false);
  }

  @Test
  void waitsAreBoundedByNumber() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.watchesMax = 1;
    solo = settings.start();
    put("q/holder");
    enqueue("q/a");

    solo.assertRefused(enqueue("q/b"), Refusal.TOO_MANY_REQUESTS, false);
    solo.give(new ReplicaInput.ClientGone(SoloReplica.CLIENT));
    assertThat(solo.replies).doesNotContainKey(enqueue("q/c"));
  }

  @Test
  void waitsAreBoundedByBytes() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.budget = new MemoryBudget(64 << 20);
    solo = settings.start();
    String key = "q/" + "k".repeat((int) (settings.budget.watchBytes() / 6));
    long first = solo.ask(waitFor(key, 9, true));

    solo.assertRefused(solo.ask(waitFor(key, 9, true)), Refusal.TOO_MANY_REQUESTS, false);
    assertThat(solo.replies).doesNotContainKey(first);
  }

  /** Most keys have their waiters elsewhere, so this member sees only a part of the queue. */
  @Test
  void exactlyTheOldestKeyIsFirstWhoeverComesAndGoes() {
    record Queued(String key, long call) {}
    Random random = Seed.random(ReplicaLockWaitsTest.class);
    List<Queued> queue = new ArrayList<>();
    for (int step = 0; step < 2_000; step++) {
      if (queue.isEmpty() || random.nextInt(100) < (step < 1_000 ? 60 : 40)) {
        String key = "q/" + random.nextInt() + "-" + step;
        long created = put(key);
        boolean isHere = random.nextInt(20) == 0;
        queue.add(new Queued(key, isHere ? solo.ask(waitFor(key, created, true), HOUR) : 0));
      } else {
        int index = random.nextBoolean() ? 0 : random.nextInt(queue.size());
        Queued left = queue.remove(index);
        delete(left.key());
        if (left.call() != 0) {
          assertThat(place(left.call())).isEqualTo(index == 0 ? FIRST : GONE);
        }
      }
      for (int i = 0; i < queue.size(); i++) {
        if (queue.get(i).call() != 0) {
          assertThat(place(queue.get(i).call())).isEqualTo(i == 0 ? FIRST : null);
        }
      }
    }
    assertThat(solo.replica.hasMoreWork()).isFalse();
  }
}
