package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What large commands cost a store whose values are not in memory. */
class BoundedApplyTest {
  private static final int MIB = 1 << 20;
  private static final KeyRange JOBS = KeyRange.prefix(Bytes.utf8("job/"));
  private static final Op.Put MARK = Op.Put.of(Bytes.utf8("mark"), Bytes.utf8("1"), 0);

  private final UncachedValues values = new UncachedValues();
  private final Store store = new Store(values);
  private int steps;

  private static Bytes job(int number) {
    return Bytes.utf8("job/" + (1_000_000 + number));
  }

  private void fill(int keys, Bytes value, long lease) {
    for (int i = 0; i < keys; i++) {
      store.apply(new Command.Write(Op.Put.of(job(i), value, lease)));
    }
  }

  private Result apply(Command command, WorkLimits limits) {
    for (steps = 1; ; steps++) {
      Result result = store.apply(command, limits, Effort.step());
      if (result != null) {
        return result;
      }
      values.fetch();
    }
  }

  private Result apply(Op op) {
    return apply(new Command.Write(op), WorkLimits.WRITES);
  }

  private OpResult finish(Answer answer) {
    for (steps = 1; !answer.step(Effort.step()); steps++) {
      values.fetch();
    }
    return ((Result.Written) answer.result()).result();
  }

  private static Op.Txn txn(List<Compare> compares, Op... then) {
    return new Op.Txn(compares, List.of(then), List.of());
  }

  private static Compare allJobs(Compare.Operator operator, Bytes value) {
    return new Compare(JOBS, Compare.Target.VALUE, operator, value, 0);
  }

  @Test
  void noValueIsReadForTheAnswerOfAWrite() {
    fill(100, Bytes.wrap(new byte[MIB]), 0);
    Op.Put again = new Op.Put(job(0), Bytes.utf8("1"), 0, true, false, false);

    apply(txn(List.of(), again, Op.Range.of(JOBS, 0, 0, false)));
    Result deleted = apply(new Op.DeleteRange(JOBS, true));
    values.fetch();

    assertThat(values.fetchedValues).isZero();
    OpResult answer = finish(new Answer(store, (Result.Unread) deleted, Answer.Limits.NONE));
    assertThat(((OpResult.Deleted) answer).previous()).hasSize(100);
    assertThat(values.fetchedBytesMax).isEqualTo(MIB);
  }

  @ParameterizedTest
  @CsvSource({"MOD_REVISION, 0", "VERSION, 0", "KEY, 4"})
  void aKeyThatAPutLetsIntoASortedOrFilteredRangeHasItsValue(
      Op.SortTarget target, long maxModRevision) {
    for (String name : List.of("a", "b", "c")) {
      apply(Op.Put.of(Bytes.utf8("job/" + name), Bytes.utf8("job " + name), 0));
    }
    Op.Range oldest =
        new Op.Range(
            JOBS, 0, 1, Op.SortOrder.ASCEND, target, false, false, 0, maxModRevision, 0, 0);

    Result written = apply(txn(List.of(), Op.Put.of(Bytes.utf8("job/a"), Bytes.EMPTY, 0), oldest));

    OpResult answer = finish(new Answer(store, (Result.Unread) written, Answer.Limits.NONE));
    assertThat(((OpResult.Ranged) answer.leaves().get(1)).items())
        .extracting(KeyValue::value)
        .containsExactly(Bytes.utf8("job b"));
  }

  @Test
  void conditionsOnARangeReadEachValueOnceAndManyAtATime() {
    fill(20_000, Bytes.utf8("done"), 0);
    List<Compare> compares =
        List.of(
            allJobs(Compare.Operator.EQUAL, Bytes.utf8("done")),
            allJobs(Compare.Operator.LESS, Bytes.utf8("e")));

    Result result = apply(txn(compares, MARK));

    assertThat(((OpResult.Txn) ((Result.Written) result).result()).succeeded()).isTrue();
    assertThat(values.fetchedValues).isEqualTo(20_000);
    assertThat(steps).isBetween(10, 40);
  }

  @Test
  void aWriteThatWouldReadTooMuchIsRefusedOnlyUnderTheNewRules() {
    fill(70, Bytes.wrap(new byte[MIB]), 0);
    Op compares = txn(List.of(allJobs(Compare.Operator.LESS, Bytes.utf8("a"))), MARK);
    Op keeps =
        txn(
            List.of(),
            IntStream.range(0, 70)
                .mapToObj(i -> new Op.Put(job(i), Bytes.EMPTY, 0, false, true, false))
                .toArray(Op[]::new));

    for (Op op : List.of(compares, keeps)) {
      long revision = store.revision();
      assertThat(((Result.Refused) apply(op)).refusal()).isEqualTo(Refusal.TOO_MUCH_WORK);
      assertThat(store.revision()).isEqualTo(revision);

      assertThat(apply(new Command.Write(op), WorkLimits.NONE)).isInstanceOf(Result.Written.class);
      assertThat(steps).isGreaterThanOrEqualTo(70);
    }
    assertThat(values.fetchedBytesMax).isEqualTo(MIB);
  }

  @Test
  void valuesOfAnotherLengthAreNotRead() {
    fill(70, Bytes.wrap(new byte[MIB]), 0);

    apply(txn(List.of(allJobs(Compare.Operator.NOT_EQUAL, Bytes.utf8("x"))), MARK));

    assertThat(store.contains(MARK.key())).isTrue();
    assertThat(values.fetchedValues).isZero();
  }

  @Test
  void anOldRevisionIsFoundWithoutWalkingAllVersions() {
    for (int i = 0; i < 200_000; i++) { // With deletions, so that the version counts no further.
      store.apply(
          new Command.Write(
              i % 3 == 2
                  ? new Op.DeleteRange(KeyRange.of(job(0)), false)
                  : Op.Put.of(job(0), Bytes.utf8("" + i), 0)));
    }

    for (int i = 0; i < 200_000; i += 3_003) {
      Op then = Op.Range.of(KeyRange.of(job(0)), i + 2, 0, true);
      Answer answer = new Answer(store, then, Answer.Limits.NONE);
      assertThat(answer.step(new Effort(500))).as("revision %d in 500 hops", i + 2).isTrue();
      assertThat(((OpResult.Ranged) ((Result.Written) answer.result()).result()).items())
          .extracting(KeyValue::modRevision)
          .containsExactly(i + 2L);
    }
  }

  @Test
  void largeDeletionsAndRevocationsYield() {
    store.apply(new Command.LeaseGrant(7, 60));
    fill(50_000, Bytes.EMPTY, 7);
    assertThat(apply(new Command.LeaseRevoke(7), WorkLimits.WRITES))
        .isEqualTo(new Result.LeaseEnded(7, 50_000));
    assertThat(steps).isGreaterThan(10);

    fill(50_000, Bytes.EMPTY, 0);
    apply(new Op.DeleteRange(JOBS, false));
    assertThat(steps).isGreaterThan(10);
    assertThat(store.keys()).isZero();
  }

  @Test
  void theHistoryCountsItsKeys() {
    Op put = Op.Put.of(Bytes.utf8("k".repeat(4_000)), Bytes.utf8("1"), 0);
    IntStream.range(0, 101).forEach(i -> apply(put));

    assertThat(store.historyBytes()).isGreaterThan(400_000);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 8, 40000",
    "20, 6, 40000",
    "0, 256, 8000",
    "3900, 8, 8000",
    "100000, 4, 300",
    "0, 4000, 500"
  })
  @Tag("extended")
  void deletingAllKeysTakesNoMoreThanIsReserved(int prefixBytes, int randomBytes, int keys) {
    Random random = new Random(1);
    for (int i = 0; i < keys; i++) {
      byte[] rest = new byte[randomBytes];
      random.nextBytes(rest);
      apply(
          Op.Put.of(
              Bytes.utf8("p".repeat(1 + prefixBytes)).append(Bytes.wrap(rest)),
              Bytes.utf8("1"),
              0));
    }
    long allowed = store.indexBytes() + store.deletionBytes() + 2 * prefixBytes + 40_000; // A page.

    apply(new Op.DeleteRange(KeyRange.ALL, false));

    assertThat(store.indexBytes()).isLessThanOrEqualTo(allowed);
    assertThat(store.deletionBytes()).isZero();
  }
}
