package io.balsa.engine.replica;

import static io.balsa.engine.request.Reply.LockPlace.State.BEHIND;
import static io.balsa.engine.request.Reply.LockPlace.State.FIRST;
import static io.balsa.engine.request.Reply.LockPlace.State.GONE;
import static io.balsa.engine.request.Reply.LockPlace.State.HELD;
import static io.balsa.engine.request.Reply.LockPlace.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.KeyValue;
import io.balsa.client.lock.Holders;
import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.Request.LockWait.Until;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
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

  private long ask(String key, long created, Until until) {
    Bytes prefix = Bytes.utf8(key.substring(0, key.lastIndexOf('/') + 1));
    return solo.ask(new Request.LockWait(prefix, Bytes.utf8(key), created, until, true), HOUR);
  }

  private long enqueue(String key, Until until) {
    return ask(key, put(key), until);
  }

  private long putAtOnce(List<String> keys) {
    List<Op> puts = keys.stream().<Op>map(key -> SoloReplica.put(key, "")).toList();
    solo.commitForeign(new Command.Write(new Op.Txn(List.of(), puts, List.of())));
    return ++revision;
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

  @Test
  void aWaitIsSharedOnlyIfItSaysSo() {
    put("q/a-read");
    long created = put("q/b-read");

    assertThat(place(ask("q/b-read", created, Until.FIRST))).isNull();
    assertThat(place(ask("q/b-read", created, Until.HELD))).isEqualTo(HELD);
  }

  @Test
  void theLowestNumberOfPermitsAheadApplies() {
    put("q/a-of-2");
    assertThat(place(enqueue("q/b-of-5", Until.KNOWN))).isEqualTo(HELD);
    assertThat(place(enqueue("q/c-of-5", Until.KNOWN))).isEqualTo(BEHIND);
    long third = ask("q/c-of-5", revision, Until.HELD);
    long fourth = enqueue("q/d-of-5", Until.HELD);
    assertThat(solo.replies).doesNotContainKeys(third, fourth);

    delete("q/a-of-2");

    assertThat(List.of(place(third), place(fourth))).containsOnly(HELD);
  }

  @Test
  void keysOfOneTransactionQueueByName() {
    long created = putAtOnce(List.of("q/c-of-2", "q/a-of-2", "q/b-of-2"));

    assertThat(place(ask("q/b-of-2", created, Until.KNOWN))).isEqualTo(HELD);
    assertThat(place(ask("q/c-of-2", created, Until.KNOWN))).isEqualTo(BEHIND);
  }

  @Test
  void aReleaseReachesEveryQueueThatHasTheKey() {
    put("q/r/s/writer");
    long outer = enqueue("q/a-read", Until.HELD);
    long inner = enqueue("q/r/a-read", Until.HELD);
    put("q/r/e/writer");
    long between = enqueue("q/r/e/a-read", Until.HELD);

    delete("q/r/s/writer");

    assertThat(List.of(place(outer), place(inner))).containsOnly(HELD);
    assertThat(place(between)).isNull();
  }

  @Test
  void aQueueThatTakesSeveralStepsIsCountedExactly() {
    for (int i = 0; i < 100; i++) {
      String name = "q/" + i + "-%d-of-10000";
      putAtOnce(IntStream.range(0, 100).mapToObj(name::formatted).toList());
    }
    long last = enqueue("q/last-of-10000", Until.HELD);
    finishSteps();
    assertThat(place(last)).isNull();

    put("q/later-of-10000"); // Starts a scan, which counts the following key in its first step.
    delete("q/0-0-of-10000");
    finishSteps();

    assertThat(place(last)).isEqualTo(HELD);
  }

  private void finishSteps() {
    while (solo.replica.hasMoreWork()) {
      solo.give();
    }
  }

  @Test
  void aWaitForTheDeletionHearsOfNothingElse() {
    long wait = enqueue("q/latch", Until.GONE);
    put("q/latch");
    assertThat(solo.replies).isEmpty();

    delete("q/latch");

    assertThat(place(wait)).isEqualTo(GONE);
    put("q/latch");
    assertThat(place(ask("q/latch", 2, Until.GONE))).as("set again").isEqualTo(GONE);
  }

  /** Clients that watch the queue decide with {@link Holders}, and must never disagree. */
  @Test
  void sharedWaitsEndExactlyWhenAClientWouldGrantTheLock() {
    List<String> suffixes = List.of("", "-read", "-read", "-read", "-of-2", "-of-3", "-of-5");
    Random random = Seed.random(ReplicaLockWaitsTest.class);
    List<KeyValue> queue = new ArrayList<>();
    Map<String, Long> calls = new HashMap<>();
    for (int step = 0; step < 3_000; step++) {
      if (random.nextInt(16) >= queue.size()) {
        String key = "q/" + random.nextInt(1_000) + "." + step;
        key += suffixes.get(random.nextInt(suffixes.size()));
        if (queue.size() > 1 && random.nextInt(8) == 0) {
          key = queue.get(0).keyText() + "-read"; // Downgrades the first key.
        }
        if (queue.stream().map(KeyValue::keyText).noneMatch(key::equals)) {
          queue.add(new KeyValue(Buffer.buffer(key), Buffer.buffer(), put(key), revision, 1, null));
          boolean holds = new Holders(queue).count() == queue.size();
          if (random.nextBoolean()) { // Other keys wait at other members.
            assertThat(place(ask(key, revision, Until.KNOWN))).isEqualTo(holds ? HELD : BEHIND);
            calls.put(key, ask(key, revision, Until.HELD));
          }
        }
      } else {
        int index = random.nextBoolean() ? 0 : random.nextInt(queue.size());
        String left = queue.remove(index).keyText();
        delete(left);
        if (calls.containsKey(left)) {
          assertThat(place(calls.remove(left))).isEqualTo(GONE);
        }
      }
      int holders = new Holders(queue).count();
      for (int i = 0; i < queue.size(); i++) {
        String key = queue.get(i).keyText();
        if (calls.containsKey(key)) {
          long call = i < holders ? calls.remove(key) : calls.get(key);
          assertThat(place(call)).as("step %d, %s", step, key).isEqualTo(i < holders ? HELD : null);
        }
      }
    }
    assertThat(solo.replica.hasMoreWork()).isFalse();
  }
}
