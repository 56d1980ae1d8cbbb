package io.balsa.restore;

import io.balsa.data.Revisions;
import io.balsa.engine.Envelope;
import io.balsa.engine.Lineage;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.disk.FirstKeeper;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.snapshot.Replayer;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.Recovered;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * All that one member of a cluster has: its newest snapshot and every later entry of its log,
 * whether it is known to be committed or not. It founds another cluster with that.
 *
 * <p>The caller {@link #read reads} it and then calls {@link #found}, once. Both wait for the disk.
 * After an exception neither the survivor nor the stores are of any more use.
 */
public final class Survivor {
  private final Identity old;
  private final MemberStore fresh;
  private final FirstKeeper keeper;
  private final Recovered recovered;
  private final StateMachine state;
  private List<MemberInfo> voters; // Later entries may not have been committed.

  private Survivor(Identity old, MemberStore fresh, FirstKeeper keeper, Recovery recovery) {
    this.old = old;
    this.fresh = fresh;
    this.keeper = keeper;
    this.recovered = recovery.recovered();
    this.state = recovery.state();
    this.voters = votersNow();
  }

  private List<MemberInfo> votersNow() {
    Membership membership = state.membership();
    return membership.members().values().stream()
        .filter(member -> membership.isVoter(member.id()))
        .toList();
  }

  /**
   * Reads what a member has.
   *
   * @param store of the member
   * @param fresh a blank one for the new cluster, which has the value segments of {@code store}
   * @param code runs the commands of cluster version 3 in its log
   * @param progress follows how the log is applied
   */
  public static Survivor read(
      MemberStore store, MemberStore fresh, MachineCode code, Progress progress)
      throws StorageException {
    FirstKeeper keeper = new FirstKeeper(fresh.values(), ValueOptions.of(0));
    Survivor survivor = new Survivor(store.identity(), fresh, keeper, Recovery.of(store, keeper));
    survivor.apply(code, progress);
    return survivor;
  }

  private void apply(MachineCode code, Progress progress) throws StorageException {
    long total = recovered.entries().stream().mapToLong(Entry::encodedBytes).sum();
    long done = 0;
    Replayer replayer = new Replayer(state, keeper);
    try (CommandReplay commands = new CommandReplay(replayer, state.machines(), code)) {
      for (Entry entry : recovered.entries()) {
        if (Envelope.machineEntry(entry) instanceof MachineEntry.Work work) {
          commands.apply(entry, work);
        } else {
          replayer.apply(entry);
        }
        keeper.check();
        if (entry.type() != EntryType.NORMAL && entry.index() <= committedIndex()) {
          voters = votersNow();
        }
        done += entry.encodedBytes();
        progress.reached(done, total);
      }
    }
  }

  /** Whether it has ever received the state of its cluster. */
  public boolean hasState() {
    return !state.membership().members().isEmpty();
  }

  /** The voters of its cluster, by the last entry that it knows to be committed. */
  public List<MemberInfo> voters() {
    return voters;
  }

  /** Whether its cluster manages its own members. */
  public boolean isManaged() {
    return state.membership().isManaged();
  }

  /** A member of its cluster. */
  public Optional<MemberInfo> member(long id) {
    return Optional.ofNullable(state.membership().members().get(id));
  }

  /** The last entry of its log. */
  public EntryId last() {
    return state.applied();
  }

  /** The order that names it. */
  public RecoveryRequest order() {
    return new RecoveryRequest(old.clusterId(), old.memberId(), last());
  }

  /** The last entry that it knows to be committed. */
  public long committedIndex() {
    return recovered.hardState().commit();
  }

  public long revision() {
    return state.store().revision();
  }

  public long keys() {
    return state.store().keys();
  }

  /** The active version of each state machine. */
  public SortedMap<String, Integer> machines() {
    return state.machines().active();
  }

  /**
   * Founds a cluster of one voter. Keys keep their revisions; the next one is {@link
   * Revisions#MARGIN} higher, because the lost members may have given out others since, and all
   * before it counts as compacted. The new cluster treats the members of the old one as removed.
   *
   * @param founder with an id that no member of the old cluster had
   */
  public void found(MemberInfo founder, int clusterVersion, long clockMillis)
      throws StorageException {
    Set<Long> gone = new TreeSet<>(state.membership().members().keySet());
    gone.addAll(state.membership().removed());
    ClusterState cluster = state.cluster();
    Lineage.Link link =
        new Lineage.Link(
            cluster.clusterId(old.clusterId()),
            revision(),
            last().index(),
            clockMillis,
            Optional.empty(),
            Optional.of(order()));
    ClusterState.Beginning beginning =
        new ClusterState.Beginning(
            Math.max(clusterVersion, cluster.version()),
            fresh.identity().clusterId(),
            cluster.lineage().followedBy(link));
    Store keys = StoreLoader.goOnAt(revision() + Revisions.MARGIN, state.store());
    keeper.values().force(); // The snapshot names their places.
    keeper.check();
    Recovery.found(fresh, List.of(founder), gone, beginning, keys, state.auth(), keeper.values());
  }
}
