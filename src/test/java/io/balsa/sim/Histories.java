package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks the safety of a {@link HostWorld}: there is one history of committed entries, each member
 * id belongs to one process, and no acknowledged write is lost. The checks rely on the simulator's
 * record of events, never on what members have stored.
 */
final class Histories {
  /** The failures that no member can prevent. The manual documents each of them. */
  enum Limit {
    /**
     * Empty instances bootstrap a second cluster because they reach no member with data. The
     * histories must still never mix.
     */
    BLIND_FOUNDING,
    /**
     * A process on a wiped or copied disk connects to a peer that never saw the start that the disk
     * lacks.
     */
    NO_WITNESS,
    /** A clone of a running member connects to a peer that gets no response from the original. */
    SILENT_ORIGINAL,
    /** The only voter runs on a copied disk, and can commit without any peer accepting it. */
    ONLY_VOTER,
    /** Too few voters have kept their disks. */
    LOST_MAJORITY,
    /** A majority of the outgoing voters is lost before a new voter knows that a change is over. */
    INTERRUPTED_CHANGE
  }

  /** Ends a simulation that has reached a {@link Limit}, beyond which nothing is guaranteed. */
  static final class Excluded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final Limit limit;

    Excluded(Limit limit) {
      super(limit.name());
      this.limit = limit;
    }
  }

  /** The committed entries of one cluster, from its bootstrap on. */
  static final class History {
    final Map<Long, Entry> entries = new HashMap<>();
    final List<Bytes> acknowledged = new ArrayList<>();
    // When each acknowledged write was sent, including writes after this history was replaced.
    final Map<Bytes, Long> sentAt = new HashMap<>();
    long revision; // The highest revision returned to a client.
  }

  private record Seat(long cluster, long member) {
    static Seat of(Identity identity) {
      return new Seat(identity.clusterId(), identity.memberId());
    }
  }

  private final HostWorld world;
  private final Map<Bytes, History> byEntry = new HashMap<>(); // No two proposals are equal.
  private final List<History> living = new ArrayList<>();
  private final Map<Seat, SimDisk> admitted = new HashMap<>();
  private final Map<Seat, SimProcess> lastHeard = new HashMap<>();
  private final Map<SimProcess, Map<Long, SimProcess>> heardBy = new HashMap<>();
  // The last process that a peer accepted or that committed alone, keyed by the first process that
  // ran on its disk.
  private final Map<SimProcess, SimProcess> lastActive = new HashMap<>();
  private History restored; // Null unless a restored history awaits its first entry.
  private long restoredCluster;

  /** Whether the run goes on beyond {@link Limit#NO_WITNESS}. */
  boolean goesOnWithoutWitness;

  Histories(HostWorld world) {
    this.world = world;
  }

  /** Returns the histories that no restore has replaced. */
  List<History> living() {
    return living;
  }

  /**
   * Replaces a permanently stopped cluster with a successor that keeps its first {@code writes}
   * acknowledged writes.
   *
   * @param cluster the successor's id; 0 for any
   */
  void restore(History from, int writes, long cluster) {
    restore(from, from.acknowledged.subList(0, writes), cluster);
  }

  /** Replaces a stopped cluster with a successor that keeps the given acknowledged writes. */
  void restore(History from, List<Bytes> writes, long cluster) {
    long highest =
        living.stream().mapToLong(each -> each.revision).reduce(from.revision, Math::max);
    living.clear();
    restored = new History();
    restored.acknowledged.addAll(writes);
    restored.revision = highest;
    restoredCluster = cluster;
    living.add(restored);
  }

  // ---- Processes

  void admitted(SimProcess process, JoinStep.Admitted step) {
    SimDisk before = admitted.put(Seat.of(step.identity()), process.disk);
    world.admitted(process, step, before != null && before != process.disk);
  }

  void started(SimProcess process, MemberStore store) throws StorageException {
    Violation.unless(
        !process.disk.isCondemned,
        "%s runs on a disk that it has found incomplete",
        process.host.name);
    process.disk.clusterId = store.identity().clusterId();
    process.disk.memberId = store.identity().memberId();
    process.disk.runs.add(process);
    store.readCommitted(entry -> committed(process, entry));
  }

  void disqualified(SimProcess process, String reason) {
    Violation.unless(
        world.hasLostDisks || world.hasRivals,
        "%s is disqualified without cause: %s",
        process.host.name,
        reason);
    if (!process.disk.isCondemned) {
      world.count("disqualified");
    }
    process.disk.isCondemned = true;
  }

  /**
   * Checks a listener that is about to accept messages from the caller.
   *
   * @param isBesideRival whether another process with the caller's member id has a working stream
   *     to the listener
   */
  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  void heard(SimProcess listener, SimProcess caller, boolean isBesideRival) {
    Identity identity = caller.engine.identity;
    long member = identity.memberId();
    Map<Long, SimProcess> own = heardBy.computeIfAbsent(listener, any -> new HashMap<>());
    SimProcess witnessed = own.getOrDefault(member, listener.disk.witnessed.get(member));
    Violation.unless(
        !isBesideRival && (witnessed == null || caller.disk.runs.contains(witnessed)),
        "%s hears two processes as member %s",
        listener.host.name,
        identity.name());
    if (caller.disk.copiedUnder != null) {
      throw new Excluded(
          witnessed == caller.disk.copiedUnder ? Limit.SILENT_ORIGINAL : Limit.NO_WITNESS);
    }
    SimProcess last = lastHeard.put(Seat.of(identity), caller);
    if (last != null
        && !goesOnWithoutWitness
        && !caller.disk.runs.contains(last)
        && !areApart(listener, caller, last)) {
      throw new Excluded(Limit.NO_WITNESS);
    }
    lastActive.put(caller.disk.runs.get(0), caller);
    own.put(member, caller);
    listener.engine.afterDisk(() -> listener.disk.witnessed.put(member, caller));
  }

  /** Records that a managed member no longer remembers a learner that its cluster has forgotten. */
  void forgot(SimProcess listener, long member) {
    heardBy.computeIfAbsent(listener, any -> new HashMap<>()).remove(member);
    listener.disk.witnessed.remove(member);
  }

  /**
   * Returns whether two processes with one id belong to separately bootstrapped clusters, with the
   * listener in the caller's cluster.
   */
  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  private static boolean areApart(SimProcess listener, SimProcess caller, SimProcess other) {
    History its = other.disk.history;
    History own = listener.disk.history;
    boolean isBlank = listener.engine.isRunning() && listener.engine.raft().lastIndex() <= 1;
    boolean isCopy = caller.disk.runs.get(0) == other.disk.runs.get(0);
    return !isCopy
        && its != null
        && its != caller.disk.history
        && (own == null ? isBlank : own != its);
  }

  // ---- Entries

  void committed(SimProcess process, Entry entry) {
    SimDisk disk = process.disk;
    if (process.engine != null && process.engine.isOnlyVoter()) {
      commitsAlone(process);
    }
    boolean isProposal = entry.type() == EntryType.NORMAL && !entry.data().isEmpty();
    if (disk.history == null && isProposal) {
      disk.history = byEntry.containsKey(entry.data()) ? byEntry.get(entry.data()) : begin(process);
    }
    if (disk.history == null) {
      return;
    }
    Entry first = disk.history.entries.putIfAbsent(entry.index(), entry);
    Violation.unless(
        first == null || first.equals(entry),
        "histories are mixed: %s finds another entry committed at %d",
        process.host.name,
        entry.index());
    if (isProposal) {
      byEntry.put(entry.data(), disk.history);
    }
  }

  private void commitsAlone(SimProcess process) {
    List<SimProcess> runs = process.disk.runs;
    SimProcess last = lastActive.put(runs.get(0), process);
    if (process.disk.copiedUnder != null || (last != null && !runs.contains(last))) {
      Violation.unless(
          !process.hadWitness,
          "%s is the only voter on a copy, beside a witness",
          process.host.name);
      throw new Excluded(Limit.ONLY_VOTER);
    }
  }

  private History begin(SimProcess leader) {
    if (restored != null
        && (restoredCluster == 0 || leader.engine.identity.clusterId() == restoredCluster)) {
      History begun = restored;
      restored = null;
      return begun;
    }
    if (!living.isEmpty()) {
      Violation.unless(
          world.hosts.stream()
              .anyMatch(host -> host.disk.history == null && host.disk.foundedBlind),
          "a second cluster is founded by %s, beside one that its founders could reach",
          leader.host.name);
      world.count(Limit.BLIND_FOUNDING.name());
    }
    History history = new History();
    living.add(history);
    return history;
  }

  void installs(SimProcess process, History sent) {
    Violation.unless(
        sent == null || process.disk.history == null || process.disk.history == sent,
        "histories are mixed: %s gets a snapshot of another",
        process.host.name);
    process.disk.history = sent == null ? process.disk.history : sent;
  }

  // ---- Clients

  /** Writes a new key through a member. Its revision is a fencing token. */
  void write(SimProcess process, Bytes key) {
    write(process, key, reply -> {});
  }

  /** Writes a new key through a member, and passes the reply to the callback. */
  void write(SimProcess process, Bytes key, Consumer<Reply> then) {
    History history = process.disk.history;
    if (history == null) {
      return;
    }
    long floor = history.revision;
    long sentNanos = world.timeline.now();
    process.engine.call(
        new Request.Write(Op.Put.of(key, key, 0)),
        2_000,
        reply -> {
          if (reply instanceof Reply.Done) {
            history.sentAt.put(key, sentNanos);
          }
          if (reply instanceof Reply.Done done && living.contains(history)) {
            Violation.unless(
                done.revision() > floor, "a token fell from %d to %d", floor, done.revision());
            history.revision = Math.max(history.revision, done.revision());
            history.acknowledged.add(key);
            world.count("written");
          }
          then.accept(reply);
        });
  }

  /** Checks a member that has applied all of its history. */
  void checkWrites(SimProcess process) {
    for (Bytes key : process.disk.history.acknowledged) {
      Violation.unless(
          process.engine.state().store().contains(key),
          "%s has lost the write %s",
          process.host.name,
          key);
    }
  }
}
