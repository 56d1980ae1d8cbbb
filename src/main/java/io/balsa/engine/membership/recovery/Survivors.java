package io.balsa.engine.membership.recovery;

import io.balsa.data.Quorum;
import io.balsa.data.Text;
import io.balsa.engine.DataPosition;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.recovery.DataCopy.Cause;
import io.balsa.engine.membership.recovery.DataCopy.Member;
import io.balsa.engine.membership.recovery.DataCopy.Present;
import io.balsa.engine.membership.recovery.DataCopy.Stage;
import io.balsa.engine.membership.recovery.DataCopy.UnknownInstance;
import io.balsa.raft.message.EntryId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which surviving member may rebuild a cluster that has lost its majority, and from which
 * data.
 *
 * <p>The member must have the most up-to-date log among the reachable members, as in an election
 * (Raft paper §5.4.1). It continues from that log, unless a backup of the same history is newer. No
 * member is chosen while a majority of the voters might be reachable, because they could still
 * elect a leader.
 *
 * @param settings the values of {@code recover} that this instance and its seeds have
 */
public record Survivors(DataCopies copies, List<RecoveryRequest> settings) {
  /** The advice for a member that was admitted, but has received no data. */
  public static final String UNDO_JOIN_ADVICE =
      "stop this instance, and move the folder member out of its data directory; if the data"
          + " directory has a folder member.replaced, that folder may be the last copy: rename it"
          + " to member";

  static final String START_VOTERS = "start a majority of the voters on their disks";

  /** A recovery in which the survivor continues from the source, which is its log or a backup. */
  record Plan(Member survivor, Present source) {
    RecoveryRequest request() {
      return new RecoveryRequest(
          survivor.description().clusterId(), survivor.id(), source.position().last());
    }
  }

  /** Returns the requests for this cluster that any reachable instance has. */
  List<RecoveryRequest> requests() {
    long clusterId = copies.bestLog().description().clusterId();
    return Stream.concat(
            settings.stream(),
            copies.members().stream().flatMap(it -> it.description().pulse().order().stream()))
        .filter(request -> request.clusterId() == clusterId)
        .toList();
  }

  /** Returns the requested recovery that may be carried out now, if any. */
  Optional<Plan> choose() {
    if (obstacle().isPresent() || copies.successors().stream().anyMatch(Member.class::isInstance)) {
      return Optional.empty();
    }
    // The choice of the member ignores the backups, because two members may see different files,
    // and must not both recover.
    EntryId best = copies.bestLog().position().last();
    return copies.members().stream()
        .filter(member -> member.position().last().equals(best) && isNamed(member))
        .max(Comparator.comparingLong(Member::id))
        .map(this::planFor)
        .filter(
            plan -> requests().contains(plan.request()) && !copies.wasCarriedOut(plan.request()));
  }

  /** Returns whether a request names the member, and the member's log has not passed it. */
  boolean isNamed(Member member) {
    return requests().stream().anyMatch(request -> mayApply(request, member));
  }

  static boolean mayApply(RecoveryRequest request, Member member) {
    return request.survivor() == member.id()
        && DataPosition.compareEntries(request.last(), member.position().last()) >= 0;
  }

  /**
   * Returns the only recovery that the survivor accepts. A request for its log therefore waits
   * beside a newer backup, which may have appeared after the advice.
   */
  Plan planFor(Member survivor) {
    return copies
        .newerBackup()
        .map(backup -> new Plan(survivor, backup))
        .orElseGet(() -> new Plan(survivor, survivor));
  }

  /** Returns why no recovery may be suggested or started, with advice. */
  Optional<String> obstacle() {
    if (mayElect(0)) {
      return Optional.of(
          "a majority of the voters answers, so an election is under way; if it does not end,"
              + " check their disks and the network between them, and stop any voter that cannot"
              + " be repaired");
    }
    List<String> refusals = unknown(Cause.REFUSING).map(UnknownInstance::detail).toList();
    if (!refusals.isEmpty() && mayElect(refusals.size())) {
      return Optional.of(
          Text.format(
              "a majority of the voters may be running, but some do not agree with this instance"
                  + " on the cluster secret or on TLS; give this instance their settings, or stop"
                  + " the process at that address if it is not a Balsa instance (%s)",
              refusals.stream().limit(2).collect(Collectors.joining("; "))));
    }
    return copies.members().stream()
        .filter(member -> member.description().pulse().token().isEmpty())
        .findFirst()
        .map(
            unmanaged ->
                Text.format(
                    "%s; if they are lost for good, first give %s membership=managed, so that the logs can be compared",
                    START_VOTERS, unmanaged.name()));
  }

  /** Returns whether a process is running that may have a longer log, but has not described it. */
  boolean mayHideData() {
    return copies.all(UnknownInstance.class).stream().anyMatch(it -> it.cause() != Cause.DOWN);
  }

  /**
   * Returns whether any responding member could win an election under its own configuration.
   *
   * @param unknown how many unidentified processes responded, each of which may be any voter
   */
  private boolean mayElect(int unknown) {
    return electorate()
        .filter(member -> !member.pulse().last().equals(EntryId.ZERO) || unknown > 0)
        .anyMatch(
            member ->
                (unknown > 0 || member.isVoter(member.memberId()))
                    && mayWin(member, member.voters(), unknown)
                    && (member.outgoing().isEmpty() || mayWin(member, member.outgoing(), unknown)));
  }

  private boolean mayWin(ClusterDescription member, List<Long> voters, int unknown) {
    long votes = voters.stream().filter(voter -> mayVoteFor(member, voter)).count();
    return !voters.isEmpty() && votes + unknown >= Quorum.sizeOf(voters.size());
  }

  private boolean mayVoteFor(ClusterDescription member, long voter) {
    return electorate()
            .filter(each -> each.memberId() == voter)
            .map(each -> each.pulse().last())
            .anyMatch(
                last -> DataPosition.BY_TERM_AND_INDEX.compare(last, member.pulse().last()) <= 0)
        || unknown(Cause.STARTING).anyMatch(each -> each.memberId() == voter);
  }

  private Stream<ClusterDescription> electorate() {
    return copies.members().stream()
        .filter(member -> member.stage() != Stage.WAITING)
        .map(Member::description);
  }

  private Stream<UnknownInstance> unknown(Cause cause) {
    return copies.all(UnknownInstance.class).stream().filter(each -> each.cause() == cause);
  }
}
