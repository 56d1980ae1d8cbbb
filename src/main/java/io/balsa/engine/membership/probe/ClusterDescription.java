package io.balsa.engine.membership.probe;

import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes a cluster and its members, as one member reports them in response to a probe. The
 * description may be stale, because that member may lag behind the leader.
 *
 * @param memberId the member that responded
 * @param members all members, usually including the one that responded
 * @param learners IDs of the members that do not vote
 * @param removed IDs of removed members, which are never used again
 * @param seen IDs of members that are known to have had a data directory. If such a member starts
 *     empty, it has lost its data
 * @param pulse the responding member's own status, such as whether it has a leader
 */
public record ClusterDescription(
    long clusterId,
    long memberId,
    List<MemberInfo> members,
    Set<Long> learners,
    Set<Long> removed,
    Set<Long> seen,
    PeerInput.Pulse pulse)
    implements PeerAnswer {
  public ClusterDescription {
    members = List.copyOf(members);
    learners = Set.copyOf(learners);
    removed = Set.copyOf(removed);
    seen = Set.copyOf(seen);
  }

  /** Creates the description that a member in manual mode sends. */
  public ClusterDescription(
      long clusterId,
      long memberId,
      List<MemberInfo> members,
      Set<Long> learners,
      Set<Long> removed,
      Set<Long> seen) {
    this(clusterId, memberId, members, learners, removed, seen, PeerInput.Pulse.NONE);
  }

  /** Describes a member from its data directory, before the member has started Raft. */
  public static ClusterDescription ofStoredLog(
      long clusterId, long memberId, List<MemberInfo> members, PeerInput.Pulse pulse) {
    return new ClusterDescription(
        clusterId, memberId, members, Set.of(), Set.of(), Set.of(), pulse);
  }

  /**
   * Returns false if the member has reported a different token, and so is in an unrelated cluster.
   */
  public boolean mayHaveToken(String token) {
    return pulse.token().isEmpty() || pulse.token().equals(token);
  }

  /**
   * Returns whether this cluster was recovered from the other cluster. A recovered cluster lists
   * all members of the lost cluster as removed.
   *
   * @param members the members of the other cluster
   */
  public boolean wasRecoveredFrom(String token, long otherId, Collection<Long> members) {
    return pulse.token().equals(token)
        && clusterId != otherId
        && members.stream().anyMatch(removed::contains);
  }

  /**
   * Returns the restores and recoveries that lead from the ancestor to this cluster. The list is
   * empty if this cluster has a different token or is not a descendant.
   */
  public List<Lineage.Link> linksFrom(String token, long ancestor) {
    return pulse
        .log()
        .filter(any -> pulse.token().equals(token))
        .map(log -> log.lineage().since(ancestor))
        .orElse(List.of());
  }

  /**
   * Returns the cluster ID that operators see in the status and backups, if the member reports it.
   */
  public long shownId() {
    return pulse.log().map(LogSummary::clusterId).orElse(clusterId);
  }

  /** False if the member is known to wait for its first snapshot. */
  public boolean hasState() {
    return !voters().isEmpty();
  }

  /** Returns the voters. During a change, a manual member includes the outgoing voters. */
  public List<Long> voters() {
    return pulse
        .log()
        .map(LogSummary::voters)
        .orElseGet(
            () ->
                members.stream().map(MemberInfo::id).filter(id -> !learners.contains(id)).toList());
  }

  public List<Long> outgoing() {
    return pulse.log().map(LogSummary::outgoing).orElse(List.of());
  }

  /** Returns whether the member votes, also if a change in progress takes its vote away. */
  public boolean isVoter(long id) {
    return voters().contains(id) || outgoing().contains(id);
  }

  /** Whether a process has run as this member, so that no empty directory may take its id. */
  public boolean hasRun(long id) {
    return seen.contains(id) || member(id).filter(MemberInfo::hasStarted).isPresent();
  }

  public Optional<MemberInfo> member(long id) {
    return members.stream().filter(member -> member.id() == id).findFirst();
  }

  public Optional<MemberInfo> member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** Returns the member list for the transport of a member whose own log does not have it yet. */
  public PeerInput.Members toMemberList() {
    return new PeerInput.Members(members, learners, removed);
  }

  /** Whether a cluster of these members may have served clients. */
  public static boolean hasHistory(Collection<MemberInfo> members) {
    return members.size() == 1 || members.stream().anyMatch(MemberInfo::hasStarted);
  }
}
