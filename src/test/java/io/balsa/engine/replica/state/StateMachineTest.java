package io.balsa.engine.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.FilledContent;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.AuthQuery;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.ConfChange.Transition;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateMachineTest {
  private static final MemberInfo FOUNDER =
      new MemberInfo(1, "n1", List.of("http://127.0.0.1:2380"), List.of());

  private final StateMachine machine =
      StateMachine.genesis(
          new Snapshot(new EntryId(1, 1), ConfState.ofVoters(List.of(1L))), List.of(FOUNDER));
  private final List<Object> told = new ArrayList<>();
  private final StateMachine.Listener listener =
      new StateMachine.Listener() {
        @Override
        public void skipped(Envelope proposal) {
          told.add(proposal.number());
        }

        @Override
        public void changeRefused(Envelope proposal, Reply.Refused refusal) {
          told.add(refusal.refusal());
        }
      };
  private long index = 1;

  @Test
  void appliesAProposalOnceHoweverOftenItArrives() {
    put(7);
    put(7);
    put(6);

    assertThat(told).containsExactly(7L, 6L);
    assertThat(machine.store().revision()).isEqualTo(2);
    assertThat(machine.applied()).isEqualTo(new EntryId(1, 4));
  }

  @Test
  void refusesAMemberWhoseNameIsTakenAndCancelsTheChange() {
    MemberInfo twin = new MemberInfo(2, "n1", List.of("http://127.0.0.1:2381"), List.of());

    Entry entry = change(OperationType.ADD_LEARNER, twin, 1);

    assertThat(told).containsExactly(Refusal.MEMBER_EXISTS);
    assertThat(StateMachine.cancelled(entry).operations())
        .containsExactly(new Operation(OperationType.ADD_LEARNER, 0));
    assertThat(machine.membership().confState()).isEqualTo(ConfState.ofVoters(List.of(1L)));
  }

  @Test
  void aRemovedIdNeverComesBack() {
    MemberInfo second = new MemberInfo(2, "n2", List.of("http://127.0.0.1:2381"), List.of());

    change(OperationType.ADD_LEARNER, second, 1);
    change(OperationType.REMOVE, second, 2);

    change(OperationType.ADD_LEARNER, second, 3);

    assertThat(told).containsExactly(Refusal.MEMBER_EXISTS);
  }

  @Test
  void theLastVoterCannotBeRemoved() {
    change(OperationType.REMOVE, FOUNDER, 1);

    assertThat(told).containsExactly(Refusal.CONFLICT);
  }

  @Test
  void aSnapshotCutAnywhereGivesTheSameState() throws MalformedException {
    put(7);
    change(
        OperationType.ADD_LEARNER,
        new MemberInfo(2, "n2", List.of("http://127.0.0.1:2381"), List.of()),
        8);
    StateMachine.Loader loader = new StateMachine.Loader(machine.snapshotName(), new HeapValues());
    FilledContent content = new FilledContent(machine);
    while (!content.isAtEnd()) {
      Bytes frame = content.next(1);
      for (int i = 0; i < frame.length(); i++) {
        loader.accept(frame.slice(i, 1));
      }
    }

    StateMachine loaded = loader.finish();

    assertThat(loaded.store().stateHash()).isEqualTo(machine.store().stateHash());
    assertThat(loaded.membership().members()).isEqualTo(machine.membership().members());
    assertThat(loaded.membership().confState()).isEqualTo(machine.membership().confState());
    assertThat(loaded.lastNumber(1)).isEqualTo(8);
    assertThat(loaded.applied()).isEqualTo(machine.applied());
  }

  @Test
  void aRestoredValueTakesNoMoreMemoryThanItsBytes() throws MalformedException {
    put(7, "a", Bytes.wrap(new byte[1 << 20]));
    put(8, "b", Bytes.wrap(new byte[1 << 20]));
    Bytes frames = Bytes.EMPTY;
    FilledContent content = new FilledContent(machine);
    while (!content.isAtEnd()) {
      frames = frames.append(content.next(1 << 20));
    }

    StateMachine.Loader loader = new StateMachine.Loader(machine.snapshotName(), new HeapValues());
    for (int from = 0; from < frames.length(); from += 1 << 20) {
      loader.accept(frames.slice(from, Math.min(1 << 20, frames.length() - from)));
    }

    Op everything = Op.Range.of(KeyRange.ALL, 0, 0, false);
    Result.Written read = (Result.Written) Whole.read(loader.finish().store(), everything);
    assertThat(((OpResult.Ranged) read.result()).items())
        .hasSize(2)
        .allSatisfy(
            item ->
                assertThat(item.value().unsafeBuffer().array().length)
                    .isBetween(1 << 20, (1 << 20) + 1_000));
  }

  private void put(long number) {
    put(number, "k", Bytes.utf8("v"));
  }

  private void put(long number, String key, Bytes value) {
    Command command = new Command.Write(Op.Put.of(Bytes.utf8(key), value, 0));
    Bytes payload = Envelope.encode(new Envelope.KeyValueCommand(command));
    apply(EntryType.NORMAL, Envelope.seal(1, number, payload));
  }

  private Entry change(OperationType type, MemberInfo about, long number) {
    Bytes context = Envelope.seal(1, number, Envelope.encode(new Envelope.Change(about, false)));
    ConfChange change =
        new ConfChange(Transition.AUTO, List.of(new Operation(type, about.id())), context);
    return apply(EntryType.CONF_CHANGE_V2, change.encode());
  }

  private Entry apply(EntryType type, Bytes data) {
    Entry entry = new Entry(1, ++index, type, data);
    assertThat(machine.apply(entry, Effort.step(), listener)).isTrue();
    return entry;
  }

  @Test
  void aSnapshotHoldsUsersAndOneWithoutAnyIsAsBefore() throws Exception {
    put(1);
    assertThat(frames(machine).at(4)).as("format version").isEqualTo(1);
    assertThat(restored(machine).auth().revision()).isEqualTo(1);

    Envelope.Payload change =
        new Envelope.AuthChange(new AuthCommand.UserAdd("u", "hash", false), Credentials.TRUSTED);
    machine.apply(
        new Entry(1, ++index, EntryType.NORMAL, Envelope.seal(1, 2, Envelope.encode(change))));
    assertThat(frames(machine).at(4)).as("format version").isEqualTo(2);
    StateMachine copy = restored(machine);
    assertThat(copy.auth().answer(new AuthQuery.Users(), Credentials.TRUSTED))
        .isEqualTo(new AuthAnswer.Names(List.of("u")));
    assertThat(copy.stateHash()).isEqualTo(machine.stateHash()).isNotEqualTo(0);
  }

  private static Bytes frames(StateMachine machine) {
    return new FilledContent(machine).next(1 << 20);
  }

  private static StateMachine restored(StateMachine machine) throws Exception {
    StateMachine.Loader loader = new StateMachine.Loader(machine.snapshotName(), new HeapValues());
    loader.accept(frames(machine));
    return loader.finish();
  }
}
