package io.balsa.engine.replica;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The data directory of a member that does not run, without a process that ever did. */
public final class StoppedMember {
  private static final long CLUSTER = 0xc1;
  private static final int TERM = 3;
  private static final WalOptions WAL = new WalOptions(1 << 20, 0);

  private StoppedMember() {}

  private static MemberStore open(Path directory) throws StorageException {
    DataDir taken = DataDir.open(new LocalFileSystem(), directory);
    Identity identity = taken.identity().orElse(new Identity(CLUSTER, 1, "n1"));
    return MemberStore.open(taken, identity, WAL, System::nanoTime);
  }

  /**
   * Member n1 of a cluster of these members, with keys {@code k1} to {@code k9}. It knows the puts
   * of the first five to be committed. One more entry changes {@code k1} to "changed", if it has
   * its first value.
   */
  public static void write(Path directory, String... names) throws StorageException {
    List<MemberInfo> founders = new ArrayList<>();
    for (String name : names) {
      founders.add(
          new MemberInfo(
              founders.size() + 1, name, List.of("http://" + name + ":2380"), List.of()));
    }
    List<Op> ops = new ArrayList<>();
    for (int i = 1; i <= 9; i++) {
      ops.add(Op.Put.of(Bytes.utf8("k" + i), Bytes.utf8("v" + i), 0));
    }
    Bytes first = Bytes.utf8("k1");
    ops.add(
        new Op.Txn(
            List.of(Compare.value(first, Compare.Operator.EQUAL, Bytes.utf8("v1"))),
            List.of(Op.Put.of(first, Bytes.utf8("changed"), 0)),
            List.of()));
    List<Entry> entries = new ArrayList<>();
    for (Op op : ops) {
      Bytes command = Envelope.encode(new Envelope.KeyValueCommand(new Command.Write(op)));
      int number = entries.size() + 1;
      Bytes data = Envelope.seal(2, number, command);
      entries.add(new Entry(TERM, 1 + number, EntryType.NORMAL, data));
    }
    try (MemberStore store = open(directory)) {
      Recovery.found(store, founders, ValueOptions.of(0));
      store.append(
          List.of(
              new Message.StorageAppend(
                  1,
                  Message.APPEND_THREAD,
                  new HardState(TERM, 2, 6),
                  entries,
                  Snapshot.EMPTY,
                  true,
                  List.of())));
    }
  }

  /**
   * What a start would find.
   *
   * @param values by key
   * @param removed the ids of removed members
   */
  public record Found(
      Identity identity,
      long revision,
      Map<String, String> values,
      List<MemberInfo> members,
      Set<Long> removed) {}

  private static String text(Bytes bytes) {
    return bytes.asUtf8().orElseThrow();
  }

  /** Reads the newest snapshot of a member. */
  public static Found read(Path directory) throws StorageException {
    try (MemberStore store = open(directory)) {
      Recovery recovery = Recovery.of(store, ValueOptions.of(0));
      StateMachine state = recovery.state();
      Op all = Op.Range.of(KeyRange.ALL, 0, 0, false);
      Result result = Whole.read(state.store(), all, recovery.values()::fetch);
      Map<String, String> values = new TreeMap<>();
      ((OpResult.Ranged) ((Result.Written) result).result())
          .items()
          .forEach(item -> values.put(text(item.key()), text(item.value())));
      Membership membership = state.membership();
      return new Found(
          store.identity(),
          state.store().revision(),
          values,
          List.copyOf(membership.members().values()),
          Set.copyOf(membership.removed()));
    }
  }
}
