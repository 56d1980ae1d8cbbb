package io.balsa.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Refusal;
import io.balsa.storage.values.ValueRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads of values that are on the disk, with the test as the disk. */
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
