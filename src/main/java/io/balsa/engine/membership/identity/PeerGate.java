package io.balsa.engine.membership.identity;

import io.balsa.data.Text;
import io.balsa.engine.DiskInput;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.request.Reply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides which processes a member hears. An unknown member is heard, because this one may be
 * behind or new itself. These are not:
 *
 * <ul>
 *   <li>a removed member, and a member of another cluster;
 *   <li>a process on another directory than the one that this member has met under its id, on a
 *       copy that lacks a run which this member has met, or on a copy of a directory whose process
 *       still answers. It has lost entries or votes, and is told so;
 *   <li>a member of another founding by the same founders, which has the same ids. Whoever has an
 *       entry knows the directories of a majority of its founders, from the leader. Two majorities
 *       share a founder, and that one had another directory in each founding.
 * </ul>
 *
 * <p>The caller shows it each greeting before it passes on any message of that stream. It sends
 * {@link #directoryHistory} to all peers when that has changed, before any further message. One
 * thread, unless stated.
 */
public final class PeerGate {
  /** How long a {@link Rival} has to answer. A member that returns after a crash waits for it. */
  public static final long RIVAL_MILLIS = 1_000;

  /** What to do with a stream. */
  public enum Verdict {
    /** Pass its messages on, and end an older stream of the member. */
    HEARD,
    /** Find out whether the process of the older stream still answers, and ask again. */
    ASK_RIVAL,
    /** Tell it that it was removed. */
    REMOVED,
    /** Tell it that this cluster took the place of its own. */
    REPLACED,
    /** Tell it that it must never take part under its id again. */
    DISQUALIFIED,
    /** Refuse it. */
    REFUSED
  }

  /**
   * A verdict.
   *
   * @param reason for the refused process and for the log
   */
  public record Ruling(Verdict verdict, String reason) {}

  /** Another run of the same member, which has a stream open to this one. */
  public enum Rival {
    /** There is none, or it does not answer. */
    NONE,
    UNASKED,
    ANSWERS
  }

  private final StartupIdentity self;
  private final KnownDirectories known;
  private final Consumer<DiskInput> disk;
  private final JoinHandler joinHandler;
  private final ForeignClusters foreign = new ForeignClusters();
  private Set<Long> removed = Set.of();
  private Set<Long> listed = Set.of();
  private DirectoryHistory directoryHistory;
  private boolean isDisqualified;
  private volatile boolean wasCalled;

  /**
   * The gate of a member that has just started.
   *
   * @param disk takes inputs in order with the log's, so that what a peer has told is durable
   *     before any of its entries
   */
  public PeerGate(StartupIdentity self, KnownDirectories known, Consumer<DiskInput> disk) {
    this.self = self;
    this.known = known;
    this.disk = disk;
    this.joinHandler = new JoinHandler(self, known);
    this.directoryHistory = known.history(self.hasHistory());
  }

  /** For the questions of processes that are not members. */
  public JoinHandler joinHandler() {
    return joinHandler;
  }

  /** What this member tells of itself. */
  public DirectoryHistory directoryHistory() {
    return directoryHistory;
  }

  /** The members have changed, or were read from the log. */
  public void members(PeerInput.Members now) {
    joinHandler.members(now);
    removed = now.removed();
    // A managed cluster also forgets members without listing them as removed.
    Set<Long> gone = new TreeSet<>(listed);
    listed = now.members().stream().map(MemberInfo::id).collect(Collectors.toSet());
    gone.removeAll(listed);
    gone.addAll(removed);
    known.forget(gone);
    directoryHistory =
        known.history(
            directoryHistory.hasHistory() || ClusterDescription.hasHistory(now.members()));
  }

  /** Whether the log has removed this member. */
  public boolean isRemoved(long member) {
    return removed.contains(member);
  }

  /** Whether this member is about to stop for good. No message may pass then, in or out. */
  public boolean isDisqualified() {
    return isDisqualified;
  }

  /** Whether a member has connected to this one since its start. Any thread. */
  public boolean wasCalled() {
    return wasCalled;
  }

  /** The processes of other clusters that were in contact lately. Any thread. */
  public List<Reply.Foreign> foreign(long nowNanos) {
    return foreign.list(nowNanos);
  }

  /** A member of another cluster has answered at one of the seeds. Any thread. */
  public void sawForeign(ClusterDescription cluster, long nowNanos) {
    String name = cluster.member(cluster.memberId()).map(MemberInfo::name).orElse("");
    foreign.seen(
        new PeerIdentity(cluster.clusterId(), cluster.memberId(), name, DirectoryHistory.UNKNOWN),
        nowNanos);
  }

  /** A process at a peer's address has ruled {@link Verdict#REPLACED}, without telling its name. */
  public void wasReplacedBy(long cluster, long nowNanos) {
    foreign.seen(new Reply.Foreign(cluster, ""), nowNanos);
  }

  /**
   * Whether a caller is judged even if it has called another member. No such caller is heard. One
   * that was removed may reach only the successors of the members that it knows.
   */
  public boolean isOutsider(PeerIdentity caller) {
    return caller.clusterId() != self.clusterId() || isRemoved(caller.member());
  }

  /** Judges a process that calls this member, or tells of itself again. */
  public Ruling checkCaller(PeerIdentity caller, Rival rival, long nowNanos) {
    long member = caller.member();
    if (caller.clusterId() != self.clusterId()) {
      foreign.seen(caller, nowNanos);
      return isRemoved(member)
          ? ruling(
              Verdict.REPLACED,
              "cluster id mismatch: cluster %x of member %x (%s) was recovered as cluster %x, without it",
              caller.clusterId(),
              member,
              caller.name(),
              self.clusterId())
          : ruling(
              Verdict.REFUSED,
              "cluster id mismatch: this member is in %x, the peer is in %x (%s)",
              self.clusterId(),
              caller.clusterId(),
              caller.name());
    }
    // The history comes first: what one has removed may be a member of the other.
    Optional<Ruling> refusal =
        checkDirectory(caller, nowNanos)
            .or(() -> isRemoved(member) ? Optional.of(removal(member)) : checkRun(caller, rival));
    if (refusal.isPresent()) {
      return refusal.get();
    }
    if (known.recordPeer(member, caller.directoryHistory())) {
      foreign.joined(caller.name());
      directoryHistory = known.history(directoryHistory.hasHistory());
      if (directoryHistory.isKnown()) {
        disk.accept(new DiskInput.KeepAcquaintances(known.lines()));
      }
    }
    wasCalled = true;
    return new Ruling(Verdict.HEARD, "");
  }

  private Optional<Ruling> checkDirectory(PeerIdentity caller, long nowNanos) {
    DirectoryHistory peerHistory = caller.directoryHistory();
    boolean mayHaveBootstrapped = peerHistory.hasHistory() && known.isFounder(caller.member());
    if (peerHistory.isKnown()
        && known.contradicts(caller.member(), peerHistory.directory())
        && !mayHaveBootstrapped) {
      return disqualification(
          caller,
          "has been running before, on another data directory: the current directory lacks"
              + " its log");
    }
    if (!isFromOtherBootstrap(caller)) {
      return Optional.empty();
    }
    foreign.seen(caller, nowNanos);
    yieldTo(caller);
    return Optional.of(
        ruling(
            Verdict.REFUSED,
            "cluster %x was founded twice: member %x (%s) has another history than member %x",
            self.clusterId(),
            caller.member(),
            caller.name(),
            self.memberId()));
  }

  private boolean isFromOtherBootstrap(PeerIdentity peer) {
    DirectoryHistory peerHistory = peer.directoryHistory();
    return (peerHistory.isKnown()
            && known.isFounder(peer.member())
            && known.contradicts(peer.member(), peerHistory.directory()))
        || peerHistory.founders().entrySet().stream()
            .anyMatch(founder -> known.contradicts(founder.getKey(), founder.getValue()));
  }

  private Optional<Ruling> checkRun(PeerIdentity caller, Rival rival) {
    DirectoryHistory peerHistory = caller.directoryHistory();
    if (peerHistory.isKnown()
        && known
            .lastSeen(caller.member())
            .filter(last -> !peerHistory.continues(last.start(), last.run()))
            .isPresent()) {
      return disqualification(
          caller, "has been running on newer data: its data directory is an old copy");
    }
    return switch (rival) {
      case NONE -> Optional.empty();
      case UNASKED -> Optional.of(new Ruling(Verdict.ASK_RIVAL, ""));
      case ANSWERS ->
          disqualification(
              caller,
              "is running in another process: its data directory is a copy of that"
                  + " process's directory");
    };
  }

  /** The ruling on a member that the log has removed. */
  public static Ruling removal(long member) {
    return ruling(Verdict.REMOVED, "removed from the cluster: member %x", member);
  }

  private static Optional<Ruling> disqualification(PeerIdentity caller, String why) {
    return Optional.of(
        ruling(Verdict.DISQUALIFIED, "member %s (%x) %s", caller.name(), caller.member(), why));
  }

  private static Ruling ruling(Verdict verdict, String reason, Object... facts) {
    return new Ruling(verdict, Text.format(reason, facts));
  }

  /**
   * Judges a process that has answered at the address of one of this member's peers.
   *
   * @return false if it belongs to another cluster or history
   */
  public boolean checkCallee(PeerIdentity callee, long nowNanos) {
    boolean isOtherCluster = callee.clusterId() != self.clusterId();
    if (!isOtherCluster && !isFromOtherBootstrap(callee)) {
      return true;
    }
    foreign.seen(callee, nowNanos);
    // The cluster that a restored one replaces may still be stopping.
    if (!isOtherCluster || !self.isRestored()) {
      yieldTo(callee);
    }
    return false;
  }

  /** A founder that has served nobody yet does not begin a second history beside a living one. */
  private void yieldTo(PeerIdentity peer) {
    if (self.isFounder()
        && !directoryHistory.hasHistory()
        && peer.directoryHistory().hasHistory()) {
      disqualify(
          Text.format(
              "this member began to found a cluster, but its peer %s has the data of cluster %x, which was founded earlier",
              peer.name(), peer.clusterId()));
    }
  }

  /** A peer has ruled {@link Verdict#DISQUALIFIED} on this member. */
  public void disqualify(String reason) {
    if (!isDisqualified) {
      isDisqualified = true;
      disk.accept(new DiskInput.Disqualify(reason));
    }
  }
}
