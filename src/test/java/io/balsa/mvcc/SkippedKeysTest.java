package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads of a large range that need not look at most of its keys. */
class SkippedKeysTest {
  private static final int KEYS = 10_000;
  private static final long LEASE = 7;
  private static final int FEW_KEYS = 1_200;

  private final Store store = new Store();

  @BeforeEach
  void fill() {
    store.apply(new Command.LeaseGrant(LEASE, 60));
    for (int i = 0; i < KEYS; i++) {
      put(i, 0);
    }
  }

  @Test
  void anUncountedRangeStopsAtItsLimitThoughLaterKeysHaveChanged() {
    long revision = store.revision();
    fill();

    OpResult.Ranged page =
        (OpResult.Ranged) read(Op.Range.uncounted(KeyRange.ALL, revision, 3, false));

    assertThat(page.items()).extracting(item -> item.key()).containsExactly(key(0), key(1), key(2));
    assertThat(page.more()).isTrue();
    assertThat(page.count()).isZero();
  }

  @Test
  void anUncountedRangeKnowsThatItHasReachedTheLastKey() {
    KeyRange last = new KeyRange(key(KEYS - 3), KeyRange.UNBOUNDED);

    OpResult.Ranged page = (OpResult.Ranged) read(Op.Range.uncounted(last, 0, 3, false));

    assertThat(page.items()).hasSize(3);
    assertThat(page.more()).isFalse();
  }

  @Test
  void aConditionThatNoKeyHasALeaseFindsEveryLeaseQuickly() {
    Random random = Seed.random(SkippedKeysTest.class);
    TreeSet<Integer> leased = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      int added = random.nextInt(2 * KEYS);
      put(added, LEASE);
      leased.add(added);
      while (leased.size() > random.nextInt(4)) {
        int removed = random.nextBoolean() ? leased.pollFirst() : leased.pollLast();
        KeyRange one = KeyRange.of(key(removed));
        apply(random.nextBoolean() ? putOf(removed, 0) : new Op.DeleteRange(one, false));
      }
      int low = random.nextInt(KEYS);
      int high = low + 1 + random.nextInt(KEYS);

      OpResult.Txn result = (OpResult.Txn) read(ifNoLease(new KeyRange(key(low), key(high))));

      assertThat(result.succeeded()).isEqualTo(leased.subSet(low, high).isEmpty());
    }
  }

  @Test
  void thatConditionSeesALeaseThatIsRemovedAfterTheReadHasBegun() {
    put(KEYS / 2, LEASE);
    Answer answer = new Answer(store, ifNoLease(KeyRange.ALL), Answer.Limits.NONE);
    put(KEYS / 2, 0);

    assertThat(((OpResult.Txn) finish(answer)).succeeded()).isFalse();
  }

  @Test
  void inAWriteThatConditionStillCountsEachKeyAgainstTheLimit() {
    Op.Txn txn = ifNoLease(KeyRange.ALL);
    Op thrice = new Op.Txn(List.of(), List.of(txn, txn, txn, putOf(0, 0)), List.of());

    Result result =
        store.apply(new Command.Write(thrice), new WorkLimits(10, 0), new Effort(Long.MAX_VALUE));

    assertThat(((Result.Refused) result).refusal()).isEqualTo(Refusal.TOO_MUCH_WORK);
  }

  private static Op.Txn ifNoLease(KeyRange keys) {
    Compare none = new Compare(keys, Compare.Target.LEASE, Compare.Operator.EQUAL, Bytes.EMPTY, 0);
    return new Op.Txn(List.of(none), List.of(), List.of());
  }

  private OpResult read(Op op) {
    return finish(new Answer(store, op, Answer.Limits.NONE));
  }

  private static OpResult finish(Answer answer) {
    assertThat(answer.step(new Effort(FEW_KEYS))).as("looks at few keys").isTrue();
    return ((Result.Written) answer.result()).result();
  }

  private void put(int key, long lease) {
    apply(putOf(key, lease));
  }

  private void apply(Op op) {
    store.apply(new Command.Write(op));
  }

  private static Op putOf(int key, long lease) {
    return Op.Put.of(key(key), Bytes.EMPTY, lease);
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (100_000 + number));
  }
}
