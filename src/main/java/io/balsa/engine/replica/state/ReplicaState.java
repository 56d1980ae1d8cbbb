package io.balsa.engine.replica.state;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberConditions;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.legacy.MissingMachineException;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.auth.Auth;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.DiskUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What all parts of a replica see: the state machine, the latest view of consensus, and the time.
 * Only {@code Replica} sets them. A part must not keep the store or the membership, because an
 * installed snapshot replaces both.
 */
public final class ReplicaState {
  private static final long EMPTY_REVISION = 1;

  private final ReplicaOptions options;
  private final Outbox out;
  private final Counts counts = new Counts();
  private final NextTick nextTick;
  private StateMachine machine;
  private RaftView view;
  private Reply.Surroundings surroundings = Reply.Surroundings.UNKNOWN;
  private long lookedNanos;
  private long nowNanos;
  private long leaderLostNanos; // Or when this member started.
  private boolean isLeaving;
  private String wayOut = "";
  private boolean isStopped;
  private boolean isLogContradicted;

  /** The state before the raft loop has reported anything. */
  public ReplicaState(ReplicaOptions options, StateMachine machine, Outbox out, long nowNanos) {
    this.options = options;
    this.out = out;
    install(machine);
    this.nowNanos = nowNanos;
    this.leaderLostNanos = nowNanos;
    this.nextTick = new NextTick(nowNanos);
    this.view =
        new RaftView(
            0,
            0,
            false,
            machine.applied(),
            0,
            RaftView.UNKNOWN,
            false,
            false,
            List.of(),
            Map.of(),
            MemberConditions.NONE,
            DiskUse.UNKNOWN,
            machine.applied().index(),
            0,
            false,
            false,
            List.of(),
            Optional.empty(),
            0);
  }

  public void setTime(long nanos) {
    nowNanos = nanos;
  }

  public void setLeaving() {
    isLeaving = true;
  }

  /** As in {@link io.balsa.engine.ReplicaInput.WayOut}. */
  public String wayOut() {
    return wayOut;
  }

  public void setWayOut(String advice) {
    wayOut = advice;
  }

  public void setStopped() {
    isStopped = true;
  }

  public void setView(RaftView newer) {
    if (knowsLeader()) {
      leaderLostNanos = nowNanos;
    }
    view = newer;
  }

  public void setSurroundings(Reply.Surroundings newer) {
    surroundings = newer;
    lookedNanos = nowNanos;
  }

  /** Throws {@link MissingMachineException} if the state needs code that this member lacks. */
  public void install(StateMachine restored) {
    restored.machines().install(options.machines);
    restored.machines().requireCode();
    if (machine != null && machine.machines().legacy().run() != null) {
      machine.machines().legacy().run().close();
    }
    machine = restored;
  }

  public ReplicaOptions options() {
    return options;
  }

  public Outbox out() {
    return out;
  }

  public Counts counts() {
    return counts;
  }

  public NextTick nextTick() {
    return nextTick;
  }

  /** This member's id. */
  public long self() {
    return options.self.id();
  }

  public StateMachine machine() {
    return machine;
  }

  public Store store() {
    return machine.store();
  }

  public Auth auth() {
    return machine.auth();
  }

  public Membership membership() {
    return machine.membership();
  }

  public ClusterState cluster() {
    return machine.cluster();
  }

  public EntryId applied() {
    return machine.applied();
  }

  public RaftView view() {
    return view;
  }

  public Reply.Surroundings surroundings() {
    return surroundings;
  }

  /** The time of the current input, by the caller's monotonic clock. */
  public long nowNanos() {
    return nowNanos;
  }

  /** The time of day at the current input; 0 until the member has looked at its surroundings. */
  public long clockMillis() {
    long looked = surroundings.clockMillis();
    return looked <= 0 ? 0 : looked + TimeUnit.NANOSECONDS.toMillis(nowNanos - lookedNanos);
  }

  public Machines machines() {
    return machine.machines();
  }

  /** Whether the member has announced its stop. It still serves. */
  public boolean isLeaving() {
    return isLeaving;
  }

  /** Whether the member takes no more requests, and proposes nothing. */
  public boolean isStopped() {
    return isStopped;
  }

  public boolean knowsLeader() {
    return view.leader() != 0;
  }

  /** Returns whether a leader's log has contradicted this member's committed entries. */
  public boolean isLogContradicted() {
    return isLogContradicted;
  }

  /** Records the contradiction, which is final until the process ends. */
  public void setLogContradicted() {
    isLogContradicted = true;
  }

  /** For how long no leader has been known; 0 while one is. */
  public long leaderlessMillis() {
    return knowsLeader() ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNanos - leaderLostNanos);
  }

  /** Whether some of what was committed before this member started may not be applied yet. */
  public boolean isCatchingUp() {
    return view.commitAtStart() == RaftView.UNKNOWN
        || machine.applied().index() < view.commitAtStart();
  }

  /** Whether all of that is applied, and an entry of the current term. */
  public boolean isCaughtUp() {
    return !isCatchingUp() && applied().term() == view.term();
  }

  /**
   * Whether the cluster is new, and its founders have yet to agree on its version. Clients' writes
   * wait meanwhile, so that none is applied by the rules of {@link ClusterVersion#FIRST}.
   */
  public boolean awaitsFirstVersion() {
    return !cluster().isVersioned()
        && cluster().version() < options.release
        && store().revision() == EMPTY_REVISION;
  }

  /** Whether the cluster is new or has one member, and so is about to raise its version. */
  public boolean isRaisingVersion() {
    return (awaitsFirstVersion() && knowsLeader())
        || (cluster().version() < options.release
            && view.isLeader()
            && membership().members().size() == 1
            && !delaysUpgrades());
  }

  /** A managed cluster gives its team time to take a release of the application back. */
  public boolean delaysUpgrades() {
    return options.managed.filter(settings -> settings.upgradeDelayMillis() > 0).isPresent()
        && membership().isManaged();
  }

  /** The id that clients see. */
  public long clusterId() {
    return machine.cluster().clusterId(options.clusterId);
  }
}
