package io.balsa.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberConditions;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.Replayed;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.replica.store.LeaseNote;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DiskUse;
import io.balsa.storage.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * One replica, of member 1 of three, whose raft loop, disk and clients are the test. The test's log
 * gives proposals their places.
 */
public final class SoloReplica implements Outbox {
  static final long CLUSTER = 77;
  public static final String CLIENT = "client";
  public static final long FIRST_NUMBER = 100;
  static final long TICK_MILLIS = 100;

  final List<RaftInput> raft = new ArrayList<>();
  public final List<DiskInput> disk = new ArrayList<>();
  public final List<ValueInput> values = new ArrayList<>();
  final List<PeerInput.Members> peers = new ArrayList<>();
  final List<Answers> sent = new ArrayList<>();
  public final Map<Long, Reply> replies = new TreeMap<>();
  final List<WatchEvent> events = new ArrayList<>();
  final List<Leadership> leaderships = new ArrayList<>();
  final List<String> order = new ArrayList<>();
  public final Replica replica;
  public long nowMillis = 1_000;
  long term = 1;
  public long index = 1;
  long leader;
  long lastSnapshot = 1;
  long commitAtStart = 1;
  // As the next view says.
  boolean voter = true;
  boolean transferring;
  List<Reply.Progress> progress = List.of();
  long logBytesSinceSnapshot;
  boolean snapshotNeeded;
  boolean diskFull;
  List<String> trouble = List.of();
  Map<Long, Integer> priorities = Map.of();
  private long call;

  public SoloReplica() {
    this(options());
  }

  public SoloReplica(ReplicaOptions options) {
    this(options, StateMachine.genesis(genesis(), founders()), FIRST_NUMBER);
  }

  SoloReplica(ReplicaOptions options, StateMachine state, long firstNumber) {
    this(
        options,
        state,
        new StoredValues(new TreeMap<>(), ValueOptions.of(0), input -> {}),
        firstNumber);
  }

  /** The values of the state lie there; the test is the keeper. */
  public SoloReplica(
      ReplicaOptions options, StateMachine state, StoredValues kept, long firstNumber) {
    Recovered recovered =
        new Recovered(
            new HardState(1, 0, 1),
            genesis(),
            List.of(),
            new Recovered.Report(Optional.empty(), List.of(), List.of()));
    index = state.applied().index();
    lastSnapshot = index;
    replica =
        new Replica(
            options,
            new Recovery(
                recovered,
                new Replayed(recovered.snapshot(), 0, recovered.snapshot().last().index()),
                state,
                LeaseNote.none(),
                kept),
            firstNumber,
            new Random(5),
            this,
            nowMillis * 1_000_000);
    replica.flush();
  }

  public static Snapshot genesis() {
    return new Snapshot(new EntryId(1, 1), ConfState.ofVoters(List.of(1L, 2L, 3L)));
  }

  public static List<MemberInfo> founders() {
    return List.of(info(1), info(2), info(3));
  }

  static MemberInfo info(long id) {
    return new MemberInfo(id, "m" + id, List.of("http://peer" + id), List.of());
  }

  public static ReplicaOptions options() {
    ReplicaOptions options = ReplicaOptions.of(CLUSTER, info(1));
    options.release =
        ClusterVersion.FIRST; // It proposes no notices, which most tests would pass over.
    options.budget = new MemoryBudget(16L << 30);
    return options;
  }

  /** Options with other values than the service's defaults. */
  public static final class Settings {
    private final ReplicaOptions of = options();
    MemberInfo self = of.self;
    int pendingMax = of.pendingMax;
    long pendingBytesMax = of.pendingBytesMax;
    int release = of.release;
    public MemoryBudget budget = of.budget;
    public int readsMax = of.readsMax;
    int watchesMax = of.watchesMax;
    long quotaBytes = of.quotaBytes;
    public long historyBytes = of.historyBytes;
    long snapshotEntries = of.snapshotEntries;
    long snapshotLogBytes = of.snapshotLogBytes;
    long replayEntries = of.replayEntries;
    long leaseCheckpointMillis = of.leaseCheckpointMillis;
    ReplicaOptions.AutoCompaction autoCompaction = of.autoCompaction;

    public SoloReplica start() {
      return new SoloReplica(build());
    }

    public ReplicaOptions build() {
      ReplicaOptions options = ReplicaOptions.of(CLUSTER, self);
      options.pendingMax = pendingMax;
      options.pendingBytesMax = pendingBytesMax;
      options.release = release;
      options.budget = budget;
      options.readsMax = readsMax;
      options.watchesMax = watchesMax;
      options.quotaBytes = quotaBytes;
      options.historyBytes = historyBytes;
      options.snapshotEntries = snapshotEntries;
      options.snapshotLogBytes = snapshotLogBytes;
      options.replayEntries = replayEntries;
      options.leaseCheckpointMillis = leaseCheckpointMillis;
      options.autoCompaction = autoCompaction;
      return options;
    }
  }

  public static Op.Put put(String key, String value) {
    return Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0);
  }

  public static Request.Write write(String key, String value) {
    return new Request.Write(put(key, value));
  }

  public static Request.Read get(String key, boolean serializable) {
    return new Request.Read(Op.Range.of(KeyRange.of(Bytes.utf8(key)), 0, 0, false), serializable);
  }

  // ---- Inputs

  public void give(ReplicaInput... inputs) {
    for (ReplicaInput input : inputs) {
      replica.handle(input, nowMillis * 1_000_000);
    }
    replica.flush();
    forceValues();
  }

  /** Where its values are in memory, that they are durable is all that it asks for. */
  private void forceValues() {
    for (ValueInput.Force force : take(values, ValueInput.Force.class)) {
      give(new ReplicaInput.Values(new ValueIo.Forced(force.ticket())));
    }
  }

  /** Asks in a turn of its own, waiting for up to a second. */
  public long ask(Request request) {
    return ask(request, 1_000);
  }

  public long ask(Request request, long timeoutMillis) {
    give(new ReplicaInput.Calls(CLIENT, List.of(new Call(++call, timeoutMillis, request))));
    return call;
  }

  public void ticks(int count) {
    for (int i = 0; i < count; i++) {
      nowMillis += TICK_MILLIS;
      if (nowMillis * 1_000_000 >= replica.nextTickNanos(0)) {
        give(new ReplicaInput.Tick());
      }
    }
  }

  RaftView view() {
    return new RaftView(
        term,
        leader,
        leader == 1,
        new EntryId(term, index),
        index,
        commitAtStart,
        voter,
        transferring,
        progress,
        priorities,
        MemberConditions.NONE,
        new DiskUse(3_000, 200, 1 << 30),
        lastSnapshot,
        logBytesSinceSnapshot,
        snapshotNeeded,
        diskFull,
        trouble,
        Optional.empty(),
        0);
  }

  /** A member is known as the leader of a new term, or nobody is. */
  public void leader(long member, long ofTerm) {
    leader = member;
    term = ofTerm;
    give(new ReplicaInput.RaftChanged(view()));
  }

  // ---- The log

  /** Commits the no-op of a leader of {@code ofTerm}. */
  void commitNoop(long ofTerm) {
    commit(new Entry(ofTerm, ++index, EntryType.NORMAL, Bytes.EMPTY));
  }

  void commit(long ofTerm, List<Entry> proposals) {
    List<Entry> entries = new ArrayList<>();
    for (Entry proposal : proposals) {
      entries.add(new Entry(ofTerm, ++index, proposal.type(), proposal.data()));
    }
    commit(entries.toArray(Entry[]::new));
  }

  public void commit(Entry... entries) {
    give(new ReplicaInput.Committed(batch(entries)));
  }

  static Message.StorageApply batch(Entry... entries) {
    return new Message.StorageApply(1, Message.APPLY_THREAD, List.of(entries), List.of());
  }

  /** What another member proposed, or this one in another run. */
  public static Bytes sealed(long origin, long number, Command command) {
    return Envelope.seal(origin, number, Envelope.encode(new Envelope.KeyValueCommand(command)));
  }

  public void commitForeign(Command command) {
    commit(new Entry(term, ++index, EntryType.NORMAL, sealed(2, index, command)));
  }

  /** Commits what the replica has proposed since the last look, in the present term. */
  public void commitProposed() {
    commit(term, proposed());
  }

  public void commitAnyProposed() {
    List<Entry> entries = proposed();
    if (!entries.isEmpty()) {
      commit(term, entries);
    }
  }

  /** Commits a notice of another member. */
  public void commitNotice(long origin, Envelope.Notice notice) {
    commit(
        new Entry(
            term,
            ++index,
            EntryType.NORMAL,
            Envelope.seal(origin, index, Envelope.encode(notice))));
  }

  /** Asks, and commits what comes of it. */
  public Reply call(Request request) {
    long number = ask(request);
    if (!replies.containsKey(number)) {
      commitProposed();
    }
    while (!replies.containsKey(number) && replica.hasMoreWork()) {
      give();
    }
    return replies.get(number);
  }

  // ---- What came out

  public <T> List<T> take(List<? super T> from, Class<T> type) {
    List<T> found = new ArrayList<>();
    from.removeIf(one -> type.isInstance(one) && found.add(type.cast(one)));
    return found;
  }

  static long numberOf(Entry proposal) {
    try {
      return Envelope.numberOf(proposal);
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /** What was proposed since the last look. */
  public List<Entry> proposed() {
    List<Entry> all = new ArrayList<>();
    take(raft, RaftInput.Propose.class).forEach(propose -> all.addAll(propose.entries()));
    return all;
  }

  /** The one context of a read round that was asked for since the last look. */
  public long readContext() {
    List<RaftInput.ReadIndex> rounds = take(raft, RaftInput.ReadIndex.class);
    assertThat(rounds).as("read rounds").hasSize(1);
    return rounds.get(0).context();
  }

  List<ConfChange> confChanges() {
    List<RaftInput.Applied> applied = take(raft, RaftInput.Applied.class);
    return applied.get(applied.size() - 1).confChanges();
  }

  <T extends WatchEvent> List<T> takeEvents(Class<T> type) {
    return take(events, type);
  }

  public void assertRefused(long number, Refusal refusal, boolean unknown) {
    assertThat(replies.get(number))
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.refusal()).isEqualTo(refusal);
              assertThat(refused.unknown()).isEqualTo(unknown);
              assertThat(refused.detail()).isNotEmpty();
            });
  }

  public Reply.MemberStatus status() {
    return ((Reply.Status) replies.get(ask(new Request.Status()))).status();
  }

  /** The value of a key in this member's own state, null for none. */
  public String value(String key) {
    Reply.Done read = (Reply.Done) replies.get(ask(get(key, true)));
    List<KeyValue> items = ((OpResult.Ranged) read.result()).items();
    return items.isEmpty() ? null : items.get(0).value().asUtf8().orElseThrow();
  }

  @Override
  public void toRaft(RaftInput input) {
    raft.add(input);
    order.add(input.getClass().getSimpleName());
  }

  @Override
  public void toDisk(DiskInput input) {
    disk.add(input);
  }

  @Override
  public void toValues(ValueInput input) {
    values.add(input);
  }

  @Override
  public void toPeers(PeerInput input) {
    peers.add((PeerInput.Members) input);
  }

  @Override
  public void toReplica(ReplicaInput input) {
    throw new AssertionError("the replica does not talk to itself");
  }

  @Override
  public void toClient(String address, Answers answers) {
    sent.add(answers);
    order.add("Answers");
    for (Answers.Answer answer : answers.answers()) {
      assertThat(replies.put(answer.number(), answer.reply())).as("answered once").isNull();
    }
    events.addAll(answers.events());
  }

  @Override
  public void leadership(Leadership seen) {
    leaderships.add(seen);
  }

  @Override
  public void removed() {
    order.add("removed");
  }
}
