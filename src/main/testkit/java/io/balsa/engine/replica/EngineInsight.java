package io.balsa.engine.replica;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Revisions;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.Lineage;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.replica.store.AnswerMemory;
import io.balsa.engine.replica.store.AnswerQueue;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.LeaseNote;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.lease.RenewalTimes;
import io.balsa.mvcc.watch.Watches;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import io.balsa.restore.Backup;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Lets the judges of the simulator look into the engine; only the methods that plant something
 * change it.
 */
public final class EngineInsight {
  private static final Field NODE = field(RaftLoop.class, "node");
  private static final Field STATE = field(Replica.class, "state");
  private static final Field PARTS = field(Replica.class, "parts");
  private static final Field APPLIER = field(Replica.class, "applier");
  private static final Field WAITING = field(AnswerQueue.class, "waiting");
  private static final Field PARKED = field(AnswerQueue.class, "parked");
  private static final Field MEMORY = field(AnswerQueue.class, "memory");
  private static final Field INDEX = field(AnswerQueue.class, "index");
  private static final Field VALUES = field(Replica.class, "values");

  private EngineInsight() {}

  /** What a replica takes of each share of its budget, and whether it is short of memory. */
  public record Memory(
      long indexBytes,
      long valueBytes,
      long answerBytes,
      long watchBytes,
      long proposalBytes,
      boolean isAnswerParked,
      boolean wantsCompaction) {}

  /** The memory that a replica takes now. */
  public static Memory memory(Replica replica) {
    ReplicaState state = (ReplicaState) get(STATE, replica);
    return new Memory(
        state.store().indexBytes(),
        ((StoredValues) get(VALUES, replica)).memoryBytes(),
        ((AnswerMemory) get(MEMORY, parts(replica).unanswered)).usedBytes(),
        parts(replica).watches.usedBytes(),
        parts(replica).proposals.bytes(),
        !((Deque<?>) get(PARKED, parts(replica).unanswered)).isEmpty(),
        ((IndexQuota) get(INDEX, parts(replica).unanswered)).compactTo(0)
            > state.store().compactRevision());
  }

  /**
   * What became of an entry: its command or its payload for a machine, and the result; or nulls.
   */
  public record Applied(
      boolean isSkipped, Command command, Result result, MachineEntry machineEntry) {}

  /** The core of a raft loop. */
  public static RawNode node(RaftLoop raft) {
    return (RawNode) get(NODE, raft);
  }

  /** The present state of a replica. */
  public static State state(Replica replica) {
    return new State(((ReplicaState) get(STATE, replica)).machine());
  }

  /** The state in a backup. */
  public static State state(Backup backup) {
    return new State(backup.state());
  }

  /** How long a lease still has by the clock of this replica, in whole seconds. */
  public static long remainingSeconds(Replica replica, long lease) {
    long nowNanos = ((ReplicaState) get(STATE, replica)).nowNanos();
    return parts(replica).duties.leases().remainingSeconds(lease, nowNanos);
  }

  /** The status that a replica would answer with. */
  public static Reply.MemberStatus status(Replica replica) {
    return parts(replica).status.of(false, false);
  }

  /** Since which index a replica takes itself for diverged, by itself or by its log; 0 if not. */
  public static long divergedSince(Replica replica) {
    return parts(replica).checks.divergedSince();
  }

  /** Whether this process has found by itself that it has diverged. */
  public static boolean hasFoundDivergence(Replica replica) {
    return parts(replica).checks.hasDiverged();
  }

  /** Whether the next entry needs a value that is not at hand. */
  public static boolean isEntryWaiting(Replica replica) {
    return ((Applier) get(APPLIER, replica)).isWaiting();
  }

  /** Whether a watch has to tell a value that is not at hand. */
  public static boolean isWatchWaiting(Replica replica) {
    return parts(replica).watches.isWaiting();
  }

  /** The open watches of a replica. */
  public static Watches watches(Replica replica) {
    Object desk = parts(replica).watches;
    return (Watches) get(field(desk.getClass(), "watches"), desk);
  }

  /** Whether a hash covers a value that is not at hand. */
  public static boolean isHashWaiting(Replica replica) {
    return parts(replica).hashes.isWaiting();
  }

  /** The value segments that the state no longer needs, though a snapshot may still name them. */
  public static List<Long> retiredSegments(Replica replica) {
    return List.copyOf(((StoredValues) get(VALUES, replica)).retiredSegments().keySet());
  }

  /** The reads and parts of backups that need values that are not at hand. */
  public static List<Request> waitingRequests(Replica replica) {
    return ((Deque<?>) get(WAITING, parts(replica).unanswered))
        .stream()
            .map(job -> ((ClientRequest) get(field(job.getClass(), "asked"), job)).request())
            .filter(Objects::nonNull)
            .toList();
  }

  /**
   * The writes in flight that the commands of a machine read on this member; null if it does not
   * lead.
   */
  public static Overlay overlay(Replica replica, String machine) {
    Object served = ((Map<?, ?>) at(parts(replica).machines, "served")).get(machine);
    Object pipeline = served == null ? null : at(served, "commandPipeline");
    return pipeline == null ? null : (Overlay) at(pipeline, "inFlightOutcomes", "overlay");
  }

  /** Makes a run read the store beneath other writes. */
  public static void plantOverlay(MachineRun run, Overlay overlay) {
    try {
      field(MachineRun.class, "overlay").set(run, overlay);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  private static ReplicaParts parts(Replica replica) {
    return (ReplicaParts) get(PARTS, replica);
  }

  private static Object at(Object root, String... fields) {
    Object found = root;
    for (String name : fields) {
      found = get(field(found.getClass(), name), found);
    }
    return found;
  }

  /** The newest renewal that a process keeps for the next one. */
  public static long newestRenewal(DiskInput.KeepLeaseTimes times) {
    try {
      List<RenewalTimes.Mark> marks = LeaseNote.Content.decode(times.content()).marks();
      return marks.get(marks.size() - 1).renewals();
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /** The state that a cluster of these founders begins with. */
  public static State genesis(List<MemberInfo> founders) {
    return new State(StateMachine.genesis(firstSnapshot(founders), founders));
  }

  /** The same with the contents of a backup. */
  public static State restored(Backup backup, List<MemberInfo> founders) {
    long revision = backup.revision() + Revisions.MARGIN;
    Store keys = StoreLoader.goOnAt(revision, backup.state().store());
    StateMachine state =
        StateMachine.genesis(firstSnapshot(founders), founders, keys, backup.state().auth());
    state
        .cluster()
        .awaitHistory(new ClusterState.Beginning(ClusterVersion.LATEST, 0, Lineage.NONE));
    return new State(state);
  }

  private static Snapshot firstSnapshot(List<MemberInfo> founders) {
    List<Long> voters =
        founders.stream().map(MemberInfo::id).sorted(Long::compareUnsigned).toList();
    return new Snapshot(new EntryId(1, 1), ConfState.ofVoters(voters));
  }

  /** The replicated state. */
  public static final class State {
    private final StateMachine machine;

    private State(StateMachine machine) {
      this.machine = machine;
    }

    /** The keys. */
    public Store store() {
      return machine.store();
    }

    /** The configuration of consensus. */
    public ConfState confState() {
      return machine.membership().confState();
    }

    /** The members, the removed ids and the roster. */
    public Membership membership() {
      return machine.membership();
    }

    /** Of how many origins it keeps a proposal number. */
    public int proposalOrigins() {
      return ((long[]) at(machine, "numbers", "origins")).length;
    }

    /** The size of a snapshot without its keys. */
    public int snapshotBytes() {
      return ((Bytes) at(machine.content(new TreeMap<>()), "next")).length();
    }

    /** The members. */
    public List<MemberInfo> members() {
      return List.copyOf(machine.membership().members().values());
    }

    /** The index of the last entry that it holds. */
    public long appliedIndex() {
      return machine.applied().index();
    }

    /** Changes the state's hash; false, and nothing changed, while an entry is being applied. */
    public boolean plantDivergence() {
      if (store().isApplying()) {
        return false;
      }
      Object hash = get(field(Store.class, "hash"), store());
      try {
        field(hash.getClass(), "value").setLong(hash, ~store().stateHash());
      } catch (IllegalAccessException e) {
        throw new AssertionError(e);
      }
      return true;
    }

    /** Applies the next entry. */
    public Applied apply(Entry entry) {
      var listener =
          new StateMachine.Listener() {
            private Applied applied = new Applied(false, null, null, null);

            @Override
            public void commandApplied(Envelope proposal, Command command, Result result) {
              applied = new Applied(false, command, Whole.answer(machine.store(), result), null);
            }

            @Override
            public void machineApplied(Envelope proposal, MachineEntry of, Result result) {
              applied = new Applied(false, null, result, of);
            }

            @Override
            public void skipped(Envelope proposal) {
              applied = new Applied(true, null, null, null);
            }
          };
      if (!machine.apply(entry, new Effort(Long.MAX_VALUE), listener)) {
        throw new AssertionError("an entry waits, though all values are on the heap: " + entry);
      }
      return listener.applied;
    }
  }

  /** The same proposals under numbers that are free, as if they had never been sent. */
  public static List<Entry> again(List<Entry> proposals) {
    List<Entry> again = new ArrayList<>();
    for (Entry proposal : proposals) {
      if (proposal.type() == EntryType.NORMAL) {
        again.add(again(proposal));
      }
    }
    return again;
  }

  private static Entry again(Entry proposal) {
    try {
      Envelope envelope = Envelope.decode(proposal.data());
      long number = envelope.number() + 1;
      Bytes sealed = Envelope.seal(envelope.origin(), number, Envelope.encode(envelope.payload()));
      return Entry.proposal(EntryType.NORMAL, sealed);
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private static Field field(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new AssertionError(e);
    }
  }

  private static Object get(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
