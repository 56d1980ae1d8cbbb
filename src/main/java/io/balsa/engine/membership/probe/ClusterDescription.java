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
 * A cluster as one of its members knows it. The member may be behind.
 *
 * @param memberId the member that answered
 * @param members all members, usually with {@code memberId}
 * @param learners ids of the members that do not vote; empty from releases up to 0.2.0
 * @param removed ids of removed members, which are never used again
 * @param seen ids of members whose data directory is known to have existed; empty from releases up
 *     to 0.4.0
 * @param pulse of the member that answered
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

  /** From a member in manual mode. */
  public ClusterDescription(
      long clusterId,
      long memberId,
      List<MemberInfo> members,
      Set<Long> learners,
      Set<Long> removed,
      Set<Long> seen) {
    this(clusterId, memberId, members, learners, removed, seen, PeerInput.Pulse.NONE);
  }

  /** False if the member has named another token, and so belongs to another team's cluster. */
  public boolean mayHaveToken(String token) {
    return pulse.token().isEmpty() || pulse.token().equals(token);
  }

  /**
   * Whether this cluster was recovered from another one. A recovered cluster lists all members of
   * the lost one as removed.
   *
   * @param members of the other cluster
   */
  public boolean wasRecoveredFrom(String token, long otherId, Collection<Long> members) {
    return pulse.token().equals(token)
        && clusterId != otherId
        && members.stream().anyMatch(removed::contains);
  }

  /** The links from an ancestor with this token to this cluster; none if it is no descendant. */
  public List<Lineage.Link> linksFrom(String token, long ancestor) {
    return pulse
        .log()
        .filter(any -> pulse.token().equals(token))
        .map(log -> log.lineage().since(ancestor))
        .orElse(List.of());
  }

  /** The ID that people know from the status and the backups, as far as the member tells it. */
  public long shownId() {
    return pulse.log().map(LogSummary::clusterId).orElse(clusterId);
  }

  /** False if the member is known to wait for its first snapshot. */
  public boolean hasState() {
    return !voters().isEmpty();
  }

  /** During a change, release 0.5.0 tells the new and the former voters as one list. */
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

  /** The members, for a transport whose own log does not have them yet. */
  public PeerInput.Members toMemberList() {
    return new PeerInput.Members(members, learners, removed);
  }

  /** Whether a cluster of these members may have served clients. */
  public static boolean hasHistory(Collection<MemberInfo> members) {
    return members.size() == 1 || members.stream().anyMatch(MemberInfo::hasStarted);
  }
}
