package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreHash;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.RawNode;
import io.balsa.raft.RawNodeAccess;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message.StorageApply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Knows the one true history: every entry the first time any member finds it committed, applied to
 * a state of its own. All members must find the same entries (state-machine safety, Raft paper
 * §5.4.3) and come to the same state at each index; what clients were told must be a part of it.
 */
final class Oracle {
  /** A write as it took effect. */
  private record Effect(long revision, long time) {}

  private record LeaseTime(long ttlSeconds, long renewedAt) {}

  private static final Bytes RESERVED = Bytes.utf8("balsa/"); // Machines, locks and counters.

  private final Simulation world;
  private final EngineInsight.State state;
  private final long firstIndex;
  // By index, from firstIndex on.
  private final List<Entry> entries = new ArrayList<>();
  // The same, in ascending order: the terms in which they were found to be committed.
  private final List<Long> committedIn = new ArrayList<>();
  private long[] hashes = new long[1024];
  private final List<ConfState> configurations = new ArrayList<>();
  private final Map<Long, List<Change>> changes = new HashMap<>(); // By revision.
  private final SortedMap<Bytes, List<Change>> byKey = new TreeMap<>();
  // By the id that a client put into the value.
  private final Map<Long, Effect> effects = new HashMap<>();
  private final Map<Long, LeaseTime> leases = new TreeMap<>();
  private double fastestClock = 1;

  Oracle(Simulation world, List<MemberInfo> founders) {
    this.world = world;
    this.state = world.origin.genesis(founders);
    this.firstIndex = lastIndex() + 1;
    takeRestored();
    remember();
  }

  private void takeRestored() {
    for (KeyValue item : allItems(store())) {
      byKey.put(item.key(), new ArrayList<>(List.of(new Change(false, item, null))));
    }
    // A backup has only the time that was left of a lease.
    store().leases().forEach(lease -> leases.put(lease.id(), new LeaseTime(0, 0)));
  }

  private static List<KeyValue> allItems(Store store) {
    Op all = Op.Range.of(KeyRange.ALL, store.revision(), 0, false);
    return ((OpResult.Ranged) ((Result.Written) Whole.read(store, all)).result()).items();
  }

  long lastIndex() {
    return state.appliedIndex();
  }

  Store store() {
    return state.store();
  }

  long revision() {
    return store().revision();
  }

  ConfState configuration() {
    return state.confState();
  }

  List<MemberInfo> memberInfos() {
    return state.members();
  }

  /** The state at the last index. */
  long stateHash() {
    return store().stateHash();
  }

  /** The items of a range now. */
  List<KeyValue> current(KeyRange range) {
    return byKey.values().stream()
        .map(history -> history.get(history.size() - 1))
        .filter(last -> !last.deletion() && range.contains(last.item().key()))
        .map(Change::item)
        .toList();
  }

  /** No clock in this run is faster. */
  void clockRate(double rate) {
    fastestClock = Math.max(fastestClock, rate);
  }

  static long hash(Entry entry) {
    return entry.data().hashCode() * 31L + entry.type().ordinal();
  }

  // ---- Entries

  /** All since the genesis. */
  List<Entry> entries() {
    return Collections.unmodifiableList(entries);
  }

  /** A member finds these committed. */
  void committed(SimMember member, StorageApply batch) {
    for (Entry entry : batch.entries()) {
      if (entry.index() <= lastIndex()) {
        if (entry.index() >= firstIndex) {
          Entry first = entries.get((int) (entry.index() - firstIndex));
          Violation.unless(
              first.term() == entry.term()
                  && first.type() == entry.type()
                  && first.data().equals(entry.data()),
              "member %x finds another entry committed at %d: %s, not %s",
              member.id,
              entry.index(),
              entry,
              first);
        }
      } else {
        Violation.unless(
            entry.index() == lastIndex() + 1,
            "member %x finds entry %d committed behind %d",
            member.id,
            entry.index(),
            lastIndex());
        long before = committedIn.isEmpty() ? 0 : committedIn.get(committedIn.size() - 1);
        committedIn.add(Math.max(before, member.node().term()));
        apply(entry);
      }
    }
  }

  private void apply(Entry entry) {
    entries.add(entry);
    long before = revision();
    int leasesBefore = store().leaseCount();
    EngineInsight.Applied applied =
        Envelope.machineEntry(entry) instanceof MachineEntry.Outcome outcome
            ? world.machine.oracle.apply(outcome, () -> state.apply(entry))
            : state.apply(entry);
    if (applied.command() instanceof Command.RaiseRevision raise && revision() > before) {
      world.coverage.count(Rare.REVISION_RAISED);
      Violation.unless(
          revision() == raise.revision() && allItems(store()).equals(itemsAt(KeyRange.ALL, before)),
          "raising the revision to %d led to %d, or changed a key",
          raise.revision(),
          revision());
    }
    // That command leaves revisions out, and so does the first leader of a restored cluster.
    if (revision() > before && store().compactRevision() < revision()) {
      Violation.unless(revision() == before + 1, "an entry made two revisions: %s", entry);
      take(before);
    }
    if (applied.isSkipped() && entry.type() == EntryType.NORMAL) {
      world.coverage.count(Rare.PROPOSAL_SKIPPED);
    }
    if (applied.machineEntry() != null) {
      world.machine.oracle.applied(applied.machineEntry(), applied.result(), before);
    }
    lease(applied, leasesBefore);
    remember();
  }

  private void remember() {
    int place = (int) (lastIndex() - firstIndex + 1);
    if (place >= hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * hashes.length);
    }
    hashes[place] = store().stateHash();
    configurations.add(state.confState());
  }

  private void take(long before) {
    ChangeReader reader = store().changesAfter(before);
    reader.next();
    List<Change> made = new ArrayList<>();
    for (int i = 0; i < reader.size(); i++) {
      Change change = reader.change(i, true);
      made.add(change);
      byKey.computeIfAbsent(change.item().key(), none -> new ArrayList<>()).add(change);
      if (!change.deletion() && !change.item().key().startsWith(RESERVED)) {
        long id = Operations.idOf(change.item().value());
        Effect first = effects.putIfAbsent(id, new Effect(revision(), world.timeline.now()));
        Violation.unless(
            first == null || first.revision() == revision(),
            "write %d took effect twice: at revisions %d and %d",
            id,
            first == null ? 0 : first.revision(),
            revision());
      }
    }
    changes.put(revision(), made);
  }

  // ---- Leases

  private void lease(EngineInsight.Applied applied, int leasesBefore) {
    Command command = applied.command();
    long now = world.timeline.now();
    if (command instanceof Command.LeaseExpire expire) {
      LeaseTime lease = leases.get(expire.id());
      if (applied.result() instanceof Result.LeaseEnded) {
        world.coverage.count(Rare.LEASE_EXPIRED);
        double lived = (double) (now - lease.renewedAt()) / Timeline.SECONDS;
        Violation.unless(
            lived * fastestClock >= lease.ttlSeconds() * 0.999,
            "lease %x of %d s ended %.3f s after its last renewal",
            expire.id(),
            lease.ttlSeconds(),
            lived);
        leases.remove(expire.id());
      } else if (lease != null) {
        world.coverage.count(Rare.LEASE_SAVED_IN_TIME);
      }
    } else if (applied.result() instanceof Result.Recorded recorded) {
      if (recorded.leases() > 0) {
        world.coverage.count(Rare.LEASE_TIME_RECORDED);
      }
    } else if (applied.result() instanceof Result.Lease lease) {
      leases.put(lease.id(), new LeaseTime(lease.ttlSeconds(), now));
    } else if (applied.result() instanceof Result.LeaseEnded ended) {
      Violation.unless(
          !(command instanceof Command.LeaseDrop) || ended.deletedKeys() == 0,
          "lease %x was dropped with its keys",
          ended.id());
      leases.remove(ended.id());
    }
    Violation.unless(
        leases.size() == store().leaseCount(),
        "%d leases are there, %d should be",
        store().leaseCount(),
        leases.size());
  }

  // ---- Members

  /** Looks at a member after each of its turns: its state must be the one at its index. */
  void check(SimMember member) {
    EngineInsight.State found = EngineInsight.state(member.replica());
    long index = found.appliedIndex();
    int place = (int) (index - firstIndex + 1);
    if (place < 0) {
      return; // It has yet to join.
    }
    Violation.unless(
        index <= lastIndex(), "member %x has applied %d: never committed", member.id, index);
    Violation.unless(
        found.store().stateHash() == hashes[place] || world.divergence.isPlantedIn(member),
        "member %x has another state at index %d",
        member.id,
        index);
    Violation.unless(
        found.confState().equals(configurations.get(place)),
        "member %x has another configuration at index %d: %s, not %s",
        member.id,
        index,
        found.confState(),
        configurations.get(place));
  }

  /** Whether a member has the hash that belongs to its index. */
  boolean hasTrueHash(SimMember member) {
    EngineInsight.State found = EngineInsight.state(member.replica());
    int place = (int) (found.appliedIndex() - firstIndex + 1);
    return place < 0 || found.store().stateHash() == hashes[place];
  }

  /** A copy of a member's state that was read in parts: it must be the one at its index. */
  void checkCopy(SimMember of, EngineInsight.State copy) {
    int place = (int) (copy.appliedIndex() - firstIndex + 1);
    if (place < 0) {
      return; // Of a member that has yet to join.
    }
    long revision = copy.store().revision();
    Violation.unless(
        (copy.store().stateHash() == hashes[place] || world.divergence.isPlantedIn(of))
            && allItems(copy.store()).equals(itemsAt(KeyRange.ALL, revision)),
        "a backup of index %d holds another state",
        copy.appliedIndex());
  }

  /** The hash over all that can be read up to a revision. */
  int hashUpTo(long revision) {
    StoreHash hash = store().hash(revision);
    while (hash.step(Integer.MAX_VALUE)) {
      Violation.unless(!hash.isWaiting(), "the true history lacks a value");
    }
    return hash.value();
  }

  /**
   * The newest entry that was committed in an earlier term. A leader whose last vote was late may
   * lack an older entry that a later leader has committed meanwhile.
   */
  EntryId lastCommittedBefore(long term) {
    int low = 0;
    int high = entries.size(); // Invariant: entries before low were committed before the term.
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (committedIn.get(middle) < term) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? new EntryId(1, firstIndex - 1) : entries.get(low - 1).id();
  }

  /** Whether the log of a core ends with a change of the configuration that is not applied. */
  boolean hasPendingChange(RawNode node) {
    return RawNodeAccess.log(node)
        .slice(node.applied() + 1, node.lastIndex() + 1, Long.MAX_VALUE)
        .stream()
        .anyMatch(entry -> entry.type() != EntryType.NORMAL);
  }

  // ---- Keys

  /** The item of a key as of a revision; null for none. */
  KeyValue itemAt(Bytes key, long revision) {
    List<Change> versions = byKey.getOrDefault(key, List.of());
    int low = 0;
    int high = versions.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (versions.get(middle).item().modRevision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 || versions.get(low - 1).deletion() ? null : versions.get(low - 1).item();
  }

  /** All items of a range as of a revision, by key. */
  List<KeyValue> itemsAt(KeyRange range, long revision) {
    List<KeyValue> items = new ArrayList<>();
    for (Bytes key : byKey.tailMap(range.key()).keySet()) {
      KeyValue item = range.contains(key) ? itemAt(key, revision) : null;
      if (item != null) {
        items.add(item);
      }
    }
    return items;
  }

  /** What a revision changed in a range, in order. */
  List<Change> changesAt(long revision, KeyRange range) {
    return changes.getOrDefault(revision, List.of()).stream()
        .filter(change -> range.contains(change.item().key()))
        .toList();
  }

  /**
   * The first revision above {@code after} that changed the range; one beyond the last for none.
   */
  long nextChange(long after, KeyRange range) {
    long revision = after + 1;
    while (revision <= revision() && changesAt(revision, range).isEmpty()) {
      revision++;
    }
    return revision;
  }

  /** The revision at which the write of this id took effect, 0 if it has not. */
  long effectOf(long id) {
    Effect effect = effects.get(id);
    return effect == null ? 0 : effect.revision();
  }
}
