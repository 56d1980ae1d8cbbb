package io.balsa.engine.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A start that applies all but the last entry itself, and has no value in memory. */
class RecoveryTest {
  private static final WalOptions WAL = new WalOptions(8192, 0, 1, 0, () -> 0x5a17);
  private static final ValueOptions VALUES = new ValueOptions(0, 1 << 20, 1 << 20, 0, 1);
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes VALUE = Bytes.utf8("value");
  private static final Op PUT = Op.Put.of(KEY, VALUE, 0);

  private final SimulatedFileSystem files = new SimulatedFileSystem(new Random(1));
  private final StateMachine expected =
      StateMachine.genesis(SoloReplica.genesis(), SoloReplica.founders());

  private MemberStore open() throws StorageException {
    return MemberStore.open(
        DataDir.open(files, Path.of("/balsa")), new Identity(77, 1, "m1"), WAL, () -> 0);
  }

  private void commit(Command... commands) throws StorageException {
    List<Entry> log = new ArrayList<>();
    for (Command command : commands) {
      Bytes payload = Envelope.encode(new Envelope.KeyValueCommand(command));
      log.add(
          new Entry(
              2, 2 + log.size(), EntryType.NORMAL, Envelope.seal(1, 1 + log.size(), payload)));
    }
    log.forEach(expected::apply);
    log.add(new Entry(2, 2 + log.size(), EntryType.NORMAL, Bytes.EMPTY));
    HardState state = new HardState(2, 1, 1 + log.size());
    try (MemberStore store = open()) {
      Recovery.found(store, SoloReplica.founders(), VALUES);
      store.append(
          List.of(
              new Message.StorageAppend(
                  1, Message.APPEND_THREAD, state, log, Snapshot.EMPTY, true, List.of())));
    }
  }

  private void assertStartsWithTheSameState() throws StorageException {
    try (MemberStore store = open()) {
      Recovery recovery = Recovery.of(store, VALUES);

      assertThat(recovery.replayed().state()).isEqualTo(expected.snapshotName());
      assertThat(recovery.state().stateHash()).isEqualTo(expected.stateHash());
    }
  }

  @Test
  void aConditionReadsItsValueFromTheDisk() throws StorageException {
    Compare same = Compare.value(KEY, Compare.Operator.EQUAL, VALUE);
    commit(
        new Command.Write(PUT),
        new Command.Write(new Op.Txn(List.of(same), List.of(PUT), List.of())));

    assertStartsWithTheSameState();
  }

  @Test
  void aSessionRemembersAnAnswerWithTheValueThatItsTransactionPut() throws StorageException {
    Op get = Op.Range.of(KeyRange.of(KEY), 0, 0, false);
    commit(
        new Command.LeaseGrant(7, 60),
        new Command.WriteOnce(new Once(7, 1), new Op.Txn(List.of(), List.of(PUT, get), List.of())));

    assertStartsWithTheSameState();
  }

  @Test
  void aFullDiskDoesNotStopIt() throws StorageException {
    commit(new Command.Write(PUT));
    files.capacity(files.usedBytes());

    assertStartsWithTheSameState();
  }
}
