package io.balsa.engine.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.values.ValueRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads of values that are on the disk, with the test as the disk. */
@Tag("extended")
class AnswerQueueTest {
  private static final int MIB = 1 << 20;
  private static final int KEYS = 150;

  private final Map<Long, Bytes> disk = new HashMap<>();
  private final SoloReplica solo = start();

  private static SoloReplica start() {
    StoredValues values = new StoredValues(new TreeMap<>(), ValueOptions.of(0), input -> {});
    StateMachine state =
        StateMachine.genesis(SoloReplica.genesis(), SoloReplica.founders(), values);
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.readsMax = KEYS;
    settings.budget = new MemoryBudget(2L << 30);
    return new SoloReplica(settings.build(), state, values, SoloReplica.FIRST_NUMBER);
  }

  private static Bytes value(int key) {
    byte[] value = new byte[MIB];
    Arrays.fill(value, (byte) key);
    return Bytes.wrap(value);
  }

  @BeforeEach
  void fill() {
    solo.leader(2, 1);
    for (int key = 0; key < KEYS; key++) {
      solo.commitForeign(new Command.Write(Op.Put.of(Bytes.utf8("k" + key), value(key), 0)));
      for (ValueInput.Write write : solo.take(solo.values, ValueInput.Write.class)) {
        disk.put(
            write.segment() << 32 | write.offset(),
            write.records().slice(ValueRecord.HEADER_BYTES, MIB));
        long end = write.offset() + write.records().length();
        solo.give(new ReplicaInput.Values(new ValueIo.Written(write.segment(), end)));
      }
    }
  }

  private List<Long> askForAll() {
    List<Call> calls = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      calls.add(new Call(1_000 + key, 1_000, SoloReplica.get("k" + key, true)));
    }
    solo.give(new ReplicaInput.Calls(SoloReplica.CLIENT, calls));
    return calls.stream().map(Call::number).toList();
  }

  @Test
  void allAreServedAndFewAtOnce() {
    List<Long> calls = askForAll();

    List<ValueInput.Read> reads = solo.take(solo.values, ValueInput.Read.class);
    while (!reads.isEmpty()) {
      assertThat(reads.stream().flatMapToInt(read -> Arrays.stream(read.lengths())).sum())
          .isBetween(MIB, 65 * MIB);
      reads.forEach(this::answer);
      while (solo.replica.hasMoreWork()) {
        solo.give();
      }
      reads = solo.take(solo.values, ValueInput.Read.class);
    }

    assertThat(solo.replies).containsKeys(calls.toArray(Long[]::new));
    for (int key = 0; key < KEYS; key++) {
      Reply.Done reply = (Reply.Done) solo.replies.get(calls.get(key));
      assertThat(((OpResult.Ranged) reply.result()).items().get(0).value()).isEqualTo(value(key));
    }
  }

  private void answer(ValueInput.Read read) {
    List<Bytes> found = Arrays.stream(read.places()).mapToObj(disk::get).toList();
    solo.give(new ReplicaInput.Values(new ValueIo.Found(read.ticket(), read.places(), found)));
  }

  private void commitAtOnce(List<? extends Op> writes) {
    solo.commit(
        writes.stream()
            .map(
                op ->
                    new Entry(
                        1,
                        ++solo.index,
                        EntryType.NORMAL,
                        SoloReplica.sealed(2, solo.index, new Command.Write(op))))
            .toArray(Entry[]::new));
  }

  /**
   * Answers reads, but confirms no write, until the replica has nothing more to do; the most that
   * values took in memory or in the reads of one turn.
   */
  private long runReads() {
    long most = 0;
    for (boolean goesOn = true; goesOn; ) {
      List<ValueInput.Read> reads = solo.take(solo.values, ValueInput.Read.class);
      most =
          Math.max(most, reads.stream().flatMapToInt(read -> Arrays.stream(read.lengths())).sum());
      reads.forEach(this::answer);
      most = Math.max(most, solo.status().memory().valueBytes());
      goesOn = !reads.isEmpty() || solo.replica.hasMoreWork();
    }
    return most;
  }

  @Test
  void aBacklogOfEntriesReleasesTheValuesThatEachHasRead() {
    commitAtOnce(
        IntStream.range(0, KEYS)
            .mapToObj(
                key ->
                    new Op.Txn(
                        List.of(
                            Compare.value(
                                Bytes.utf8("k" + key), Compare.Operator.LESS, Bytes.EMPTY)),
                        List.of(),
                        List.of()))
            .toList());

    assertThat(runReads()).isLessThan(4 * MIB);
    assertThat(solo.replica.appliedIndex()).isEqualTo(solo.index);
  }

  @Test
  void aBacklogOfOtherMembersWritesReadsNoValueForTheirAnswers() {
    commitAtOnce(
        IntStream.range(0, KEYS)
            .mapToObj(key -> KeyRange.of(Bytes.utf8("k" + key)))
            .map(
                job ->
                    new Op.Txn(
                        List.of(),
                        List.of(Op.Range.of(job, 0, 0, false), new Op.DeleteRange(job, true)),
                        List.of()))
            .toList());
    while (solo.replica.hasMoreWork()) {
      solo.give();
    }

    assertThat(solo.take(solo.values, ValueInput.Read.class)).isEmpty();
    assertThat(solo.replica.appliedIndex()).isEqualTo(solo.index);
  }

  @Test
  void entriesWaitWhileKeptValuesAreNotWritten() {
    commitAtOnce(
        IntStream.range(0, KEYS)
            .mapToObj(key -> new Op.Put(Bytes.utf8("k" + key), Bytes.EMPTY, 0, false, true, false))
            .toList());

    assertThat(runReads()).isBetween(30L * MIB, 40L * MIB);
    assertThat(solo.replica.appliedIndex()).isLessThan(solo.index - 100);
  }

  @Test
  void aWriteWhoseAnswerIsTooLargeDoesNotLookRefused() {
    long call = solo.ask(new Request.Write(new Op.DeleteRange(KeyRange.ALL, true)));
    solo.commitProposed();
    runReads();

    solo.assertRefused(call, Refusal.ANSWER_LOST, true);
    assertThat(((Reply.Refused) solo.replies.get(call)).detail())
        .contains("applied at revision 152");
    assertThat(solo.status().store().keys()).isZero();
  }

  private Reply callWithin(long valueBytesMax, Request request) {
    long call = solo.ask(request);
    solo.commitAnyProposed();
    assertThat(runReads()).isLessThan(valueBytesMax);
    return solo.replies.get(call);
  }

  private static Request write(Op... then) {
    return new Request.Write(new Op.Txn(List.of(), List.of(then), List.of()));
  }

  @Test
  void theRangesOfAWriteCountTogetherAndAreNotReadIfTheyAreTooLarge() {
    Op fifth = Op.Range.of(KeyRange.ALL, 0, KEYS / 5, false);

    Reply reply =
        callWithin(MIB, write(SoloReplica.put("mark", ""), fifth, fifth, fifth, fifth, fifth));

    assertThat(((Reply.Refused) reply).refusal()).isEqualTo(Refusal.ANSWER_LOST);
    assertThat(solo.value("mark")).isEmpty();
  }

  @Test
  void aRangeBehindALargeDeletionReadsNoDeletedValue() {
    Reply reply =
        callWithin(
            MIB,
            write(new Op.DeleteRange(KeyRange.ALL, false), Op.Range.of(KeyRange.ALL, 0, 1, false)));

    assertThat(((Reply.Done) reply).result().leaves().get(1)).isEqualTo(OpResult.Ranged.NONE);
  }

  @Test
  void aReadWithAConditionOnAllValuesHoldsFewAtATime() {
    Compare all =
        new Compare(KeyRange.ALL, Compare.Target.VALUE, Compare.Operator.GREATER, Bytes.EMPTY, 0);

    Reply reply =
        callWithin(4 * MIB, new Request.Read(new Op.Txn(List.of(all), List.of(), List.of()), true));

    assertThat(((OpResult.Txn) ((Reply.Done) reply).result()).succeeded()).isTrue();
  }

  @Test
  void largeAnswersTakeTurnsForMemory() {
    Request third = new Request.Read(Op.Range.of(KeyRange.ALL, 0, KEYS / 3, false), true);
    List<Long> calls = List.of(solo.ask(third), solo.ask(third), solo.ask(third));
    while (!solo.replies.keySet().containsAll(calls)) {
      solo.take(solo.values, ValueInput.Read.class).forEach(this::answer);
      assertThat(solo.status().memory().others())
          .filteredOn(share -> share.name().equals("answers"))
          .singleElement()
          .matches(share -> share.usedBytes().orElseThrow() < 60 * MIB);
    }

    calls.forEach(
        call ->
            assertThat(((OpResult.Ranged) ((Reply.Done) solo.replies.get(call)).result()).items())
                .hasSize(KEYS / 3));
  }

  @Test
  void noMoreWaitThanMay() {
    askForAll();

    long late = solo.ask(SoloReplica.get("k1", true));

    solo.assertRefused(late, Refusal.TOO_MANY_REQUESTS, false);
  }

  @Test
  void diskThatDoesNotAnswerIsToldInTime() {
    List<Long> calls = askForAll();

    solo.ticks(11);

    calls.forEach(call -> solo.assertRefused(call, Refusal.TIMEOUT, false));
    Request small = SoloReplica.get("none", true);
    solo.take(solo.values, ValueInput.Read.class).forEach(this::answer);
    assertThat(solo.replies).containsKey(solo.ask(small));
  }
}
