package io.balsa.engine.replica.snapshot;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Replayed;
import io.balsa.engine.disk.FirstKeeper;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.disk.ValueTidying;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.replica.store.LeaseNote;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.auth.Auth;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.MemberStore;
import io.balsa.storage.Recovered;
import io.balsa.storage.SnapshotPart;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.OtherFormatException;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.random.RandomGenerator;

/**
 * What a member starts from: a state, and the log behind it.
 *
 * <p>A cluster begins with a snapshot too: every founder writes the same one, at index 1 of term 1,
 * with the founders as voters and no keys. So a start is always a snapshot and a log.
 *
 * @param state as of the snapshot and of the log up to the recovered entries, which are applied as
 *     they are found to be committed
 * @param leases how long ago those of the log were renewed
 * @param values those of the state
 */
public record Recovery(
    Recovered recovered,
    Replayed replayed,
    StateMachine state,
    LeaseNote leases,
    StoredValues values) {
  private static final EntryId GENESIS = new EntryId(1, 1);
  private static final int PART_BYTES = 1 << 20;
  private static final int NUMBER_BITS = 20;

  /**
   * Reads the state from an open store, after {@link ValueTidying}. Waits for the disk.
   *
   * @param options how its values are kept
   * @throws StorageException if the snapshot or the log cannot be read
   */
  public static Recovery of(MemberStore store, ValueOptions options) throws StorageException {
    try {
      ValueTidying.beforeStart(store);
    } catch (MalformedException e) {
      throw unreadable(store.recovered().snapshot(), e);
    }
    return of(store, new FirstKeeper(store.values(), options));
  }

  /** Reads the state without changing the store; its values are kept there. */
  public static Recovery of(MemberStore store, FirstKeeper keeper) throws StorageException {
    Snapshot snapshot = store.recovered().snapshot();
    if (snapshot.isEmpty()) {
      StateMachine blank = StateMachine.genesis(Snapshot.EMPTY, List.of(), keeper.values());
      return replay(store, blank, keeper);
    }
    StateMachine.Loader loader = new StateMachine.Loader(snapshot, keeper.values());
    try {
      long offset = 0;
      SnapshotPart part;
      do {
        part = store.readSnapshot(snapshot.last(), offset, PART_BYTES);
        loader.accept(part.data());
        keeper.check();
        offset += part.data().length();
      } while (!part.end());
      StateMachine state = loader.finish();
      mustBeThere(loader.segments(), keeper.values().retiredSegments());
      keeper.values().adopt(loader.segments());
      return replay(store, state, keeper);
    } catch (MalformedException e) {
      throw unreadable(snapshot, e);
    }
  }

  private static StorageException unreadable(Snapshot snapshot, MalformedException e) {
    long index = snapshot.last().index();
    return e instanceof OtherVersionException
        ? new OtherFormatException(
            Text.format("storage: snapshot at index %d: %s", index, e.getMessage()))
        : new DamagedException(
            Text.format("storage: snapshot at index %d cannot be read: %s", index, e.getMessage()),
            "snapshot",
            0);
  }

  private static Recovery replay(MemberStore store, StateMachine state, FirstKeeper keeper)
      throws StorageException {
    Replayer replayer = new Replayer(state, keeper);
    keeper.values().cacheAdded(false);
    List<Entry> rest = new ArrayList<>(); // From the first entry that was not applied.
    store.readCommitted(
        entry -> {
          if (!rest.isEmpty() || !isApplied(replayer, entry)) {
            rest.add(entry);
          }
        });
    Recovered found = store.recovered();
    rest.addAll(found.entries());
    Recovered recovered = new Recovered(found.hardState(), found.snapshot(), rest, found.report());
    keeper.values().cacheAdded(true);
    Replayed replayed = replayer.replayed(store.oldestStart());
    return new Recovery(recovered, replayed, state, LeaseNote.none(), keeper.values());
  }

  /**
   * False if the entry needs space, or a corrupt value: only a running member can get either. Also
   * if it is a command of cluster version 3: only a running member can report that it does not
   * return.
   */
  private static boolean isApplied(Replayer replayer, Entry entry) throws StorageException {
    try {
      return !(Envelope.machineEntry(entry) instanceof MachineEntry.Work) && replayer.apply(entry);
    } catch (DamagedException e) {
      return false;
    }
  }

  private static void mustBeThere(SortedMap<Long, Long> named, SortedMap<Long, Long> found)
      throws DamagedException {
    for (Map.Entry<Long, Long> segment : named.entrySet()) {
      long length = found.getOrDefault(segment.getKey(), 0L);
      if (length < segment.getValue()) {
        throw new DamagedException(
            Text.format(
                "storage: value segment %x is missing or truncated: expected %d bytes, found %d",
                segment.getKey(), segment.getValue(), length),
            "values",
            length);
      }
    }
  }

  /**
   * The same with the times of leases that an earlier process kept, and this one will keep. Waits
   * for the disk.
   *
   * @param clock names the clock that {@code nowNanos} is of: equal for two processes only if their
   *     times may be compared
   */
  public Recovery withLeaseTimes(MemberStore store, String clock, long nowNanos) {
    return new Recovery(recovered, replayed, state, LeaseNote.open(store, clock, nowNanos), values);
  }

  /**
   * The first proposal number of this run. It is larger than those of earlier runs, because no
   * member makes a million proposals in a millisecond. If the clock was set back, earlier proposals
   * may still be in the log or the network, and one with the same number and content would pass for
   * a new one. A random part makes that improbable.
   *
   * @param wallMillis the time of day
   */
  public long firstNumber(long member, long wallMillis, RandomGenerator random) {
    long least = Math.max(wallMillis << NUMBER_BITS, state.lastNumber(member) + 1);
    return Proposals.somewhereFrom(least, random);
  }

  /** Whether the state contains the members; false until a joining member has caught up. */
  public boolean knowsMembers() {
    return !state.membership().members().isEmpty();
  }

  /** Whether nothing was ever stored: the member has yet to found a cluster or to join one. */
  public static boolean isBlank(MemberStore store) {
    Recovered recovered = store.recovered();
    return recovered.snapshot().isEmpty()
        && recovered.entries().isEmpty()
        && recovered.hardState().isEmpty();
  }

  /**
   * Begins a cluster in a blank store. Waits for the disk.
   *
   * @param founders the same on every founder: all of them, with their peer URLs
   * @param options how its values are kept
   */
  public static Recovery found(MemberStore store, List<MemberInfo> founders, ValueOptions options)
      throws StorageException {
    StoredValues values = new FirstKeeper(store.values(), options).values();
    Recovery founded =
        founded(founders, store.recovered().report(), new Store(values), new Auth(), values);
    keep(store, founded);
    return founded;
  }

  /**
   * The same for a managed cluster. Its revisions begin by the clock, like those of a restored one,
   * so that fencing tokens rise also after a total loss.
   */
  public static Recovery found(MemberStore store, BootstrapPlan bootstrapPlan, ValueOptions options)
      throws StorageException {
    StoredValues values = new FirstKeeper(store.values(), options).values();
    List<MemberInfo> members =
        bootstrapPlan.voters().stream().map(BootstrapPlan.Founder::member).toList();
    Recovery founded =
        founded(members, store.recovered().report(), new Store(values), new Auth(), values);
    founded.state().beginManaged(bootstrapPlan);
    keep(store, founded);
    return founded;
  }

  /**
   * The same, with keys and leases that were there before the cluster.
   *
   * @param strangers ids of other clusters whose members must never be taken for those of this one
   * @param values those of the keys, all of them durable
   */
  public static void found(
      MemberStore store,
      List<MemberInfo> founders,
      Set<Long> strangers,
      ClusterState.Beginning beginning,
      Store keys,
      Auth users,
      StoredValues values)
      throws StorageException {
    Recovery founded = founded(founders, store.recovered().report(), keys, users, values);
    founded.state().membership().exclude(strangers);
    founded.state().cluster().awaitHistory(beginning);
    keep(store, founded);
  }

  private static void keep(MemberStore store, Recovery founded) throws StorageException {
    HardState hardState = founded.recovered().hardState();
    Snapshot genesis = founded.recovered().snapshot();
    long self = store.identity().memberId();
    write(store, self, genesis, founded.state().content(founded.values().segments()));
    store.append(
        List.of(
            new Message.StorageAppend(
                self, Message.APPEND_THREAD, hardState, List.of(), genesis, true, List.of())));
  }

  private static Recovery founded(
      List<MemberInfo> founders,
      Recovered.Report report,
      Store keys,
      Auth users,
      StoredValues values) {
    List<MemberInfo> sorted =
        founders.stream().sorted((a, b) -> Long.compareUnsigned(a.id(), b.id())).toList();
    Snapshot genesis =
        new Snapshot(GENESIS, ConfState.ofVoters(sorted.stream().map(MemberInfo::id).toList()));
    HardState hardState = new HardState(GENESIS.term(), Message.NOBODY, GENESIS.index());
    return new Recovery(
        new Recovered(hardState, genesis, List.of(), report),
        new Replayed(genesis, 0, GENESIS.index()),
        StateMachine.genesis(genesis, sorted, keys, users),
        LeaseNote.none(),
        values);
  }

  private static void write(
      MemberStore store, long self, Snapshot genesis, StateMachine.Content content)
      throws StorageException {
    long offset = 0;
    while (!content.isAtEnd()) {
      Bytes part = content.nextPart(PART_BYTES);
      offset = store.writeSnapshot(self, genesis, offset, part, content.isAtEnd());
    }
  }
}
