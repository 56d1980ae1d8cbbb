package io.balsa.engine.membership.recovery;

import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.raft.message.EntryId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the surviving member whose data can rebuild a cluster that has lost its majority. It also
 * builds the advice for the operator.
 *
 * <p>The member must have the most up-to-date log among the reachable members, as in an election
 * (Raft paper §5.4.1). No member is chosen while a majority of the voters might be reachable,
 * because they could still elect a leader.
 *
 * <p>An instance learns about its peers' logs by probing them in rounds. Some peers are probed in
 * every round, and others only now and then.
 *
 * @param members the members to choose from. They are the running members that every round probes,
 *     and the starting members that have described their logs
 * @param answers all responses of one round
 */
public record Survivors(
    long clusterId, List<ClusterDescription> members, List<PeerAnswer> answers) {
  /** The advice for a member that was admitted, but has received no data. */
  public static final String UNDO_JOIN_ADVICE =
      "stop this instance, and move the folder member out of its data directory; if the data"
          + " directory has a folder member.replaced, that folder may be the last copy: rename it"
          + " to member";

  private static final String START_VOTERS = "start a majority of the voters on their disks";
  private static final Comparator<ClusterDescription> BY_LOG =
      Comparator.comparing(
          member -> member.pulse().last(),
          Comparator.comparingLong(EntryId::term).thenComparingLong(EntryId::index));
  private static final Comparator<ClusterDescription> BEST_LAST =
      BY_LOG.thenComparingLong(ClusterDescription::memberId);

  /**
   * Collects the survivors from one probe round.
   *
   * @param steady the members that are probed in every round. At least one must belong to this
   *     cluster, and all must be among {@code answers}
   */
  public static Survivors among(
      long clusterId, List<ClusterDescription> steady, Collection<PeerAnswer> answers) {
    return new Survivors(
        clusterId,
        Stream.concat(steady.stream(), answers.stream().flatMap(Survivors::waitingMember))
            .filter(each -> each.clusterId() == clusterId)
            .toList(),
        List.copyOf(answers));
  }

  private static Stream<ClusterDescription> waitingMember(PeerAnswer answer) {
    return answer instanceof Candidate candidate ? candidate.asSurvivor().stream() : Stream.empty();
  }

  /** Returns the recovery request that may be carried out now, if any. */
  Optional<RecoveryRequest> choose(List<RecoveryRequest> requests) {
    if (obstacle().isPresent()) {
      return Optional.empty();
    }
    ClusterDescription best = Collections.max(members, BY_LOG);
    return members.stream()
        .filter(
            member -> BY_LOG.compare(member, best) == 0 && requests.contains(requestFor(member)))
        .max(BEST_LAST)
        .map(Survivors::requestFor);
  }

  /**
   * Says what an operator can do.
   *
   * @param requests the values of {@code recover} that are already set
   * @param backups the contents of {@code backup-dir}; empty until it has responded
   */
  public String advice(
      List<RecoveryRequest> requests, Optional<BackupListing> backups, long clockMillis) {
    Optional<String> obstacle = obstacle();
    if (obstacle.isPresent()) {
      return obstacle.get();
    }
    Optional<RecoveryRequest> chosen = choose(requests);
    if (chosen.isPresent()) {
      return Text.format("member %x is about to recover the cluster", chosen.get().survivor());
    }
    ClusterDescription best = Collections.max(members, BEST_LAST);
    if (best.pulse().last().equals(EntryId.ZERO)) {
      return Text.format(
          "%s; no reachable instance has any of their data. If they are lost for good, on %s: %s",
          START_VOTERS, name(best), UNDO_JOIN_ADVICE);
    }
    Optional<BackupListing.ListedBackup> newer =
        backups.flatMap(
            backupListing -> backupListing.newerThan(best.shownId(), best.pulse().last().index()));
    if (newer.isPresent()) {
      // The alternative is not spelt recover=VALUE, because scripts search the log for that form.
      return Text.format(
          "%s; if they are lost for good, restore a backup, because it is newer than every surviving log (index %d, but %s has only %d): stop all instances, move the contents of their data directories to a safe place, and start them with restore-from=%s@%s; only if that backup is unusable, put the data back and set recover to %s",
          startVoters(best),
          newer.get().appliedIndex(),
          name(best),
          best.pulse().last().index(),
          newer.get().path(),
          RestoreRequest.tomorrow(clockMillis),
          requestFor(best));
    }
    String unread = backups.map(BackupListing::failure).orElse("backup-dir has not responded yet");
    return Text.format(
        "%s; if they are lost for good, give all instances recover=%s, which continues with the data of %s, and can lose the last acknowledged writes%s%s",
        startVoters(best),
        requestFor(best),
        name(best),
        requests.stream().anyMatch(request -> request.clusterId() == clusterId)
            ? "; the recover setting does not match the most up-to-date log among the reachable"
                + " members"
            : "",
        unread.isEmpty() ? "" : "; there may be a newer backup, but " + unread);
  }

  private String startVoters(ClusterDescription best) {
    return Text.format(
        "%s (the best surviving log lists %s)",
        START_VOTERS,
        best.voters().stream().map(this::nameOf).sorted().collect(Collectors.joining(", ")));
  }

  private String nameOf(long id) {
    return members.stream()
        .flatMap(member -> member.member(id).stream())
        .map(MemberInfo::name)
        .filter(Names::isName)
        .findFirst()
        .orElse(Long.toHexString(id));
  }

  private Optional<String> obstacle() {
    if (mayElect(0)) {
      return Optional.of(
          "a majority of the voters answers, so an election is under way; if it does not end,"
              + " check their disks and the network between them, and stop any voter that cannot"
              + " be repaired");
    }
    List<String> refusals =
        of(PeerAnswer.None.class).stream()
            // To an instance that lacks the secret, a member that requires it looks like another
            // program.
            .filter(
                none ->
                    none.cause() == PeerAnswer.Cause.UNTRUSTED
                        || none.cause() == PeerAnswer.Cause.NOT_A_PEER)
            .map(PeerAnswer.None::detail)
            .toList();
    if (!refusals.isEmpty() && mayElect(refusals.size())) {
      return Optional.of(
          Text.format(
              "a majority of the voters may be running, but some do not agree with this instance"
                  + " on the cluster secret or on TLS; give this instance their settings, or stop"
                  + " the process at that address if it is not a Balsa instance (%s)",
              refusals.stream().limit(2).collect(Collectors.joining("; "))));
    }
    return members.stream()
        .filter(member -> member.pulse().token().isEmpty())
        .findFirst()
        .map(
            unmanaged ->
                Text.format(
                    "%s; if they are lost for good, first give %s membership=managed, so that the logs can be compared",
                    START_VOTERS, name(unmanaged)));
  }

  /**
   * Returns whether any responding member could win an election under its own configuration.
   *
   * @param unknown how many unidentified processes responded, each of which may be any voter
   */
  private boolean mayElect(int unknown) {
    return described().stream()
        .filter(member -> !member.pulse().last().equals(EntryId.ZERO) || unknown > 0)
        .anyMatch(
            member ->
                (unknown > 0
                        || member.voters().contains(member.memberId())
                        || member.outgoing().contains(member.memberId()))
                    && mayWin(member, member.voters(), unknown)
                    && (member.outgoing().isEmpty() || mayWin(member, member.outgoing(), unknown)));
  }

  private boolean mayWin(ClusterDescription member, List<Long> voters, int unknown) {
    long votes = voters.stream().filter(voter -> mayVoteFor(member, voter)).count();
    return !voters.isEmpty() && votes + unknown >= ReplicationHealth.quorum(voters.size());
  }

  private boolean mayVoteFor(ClusterDescription member, long voter) {
    return described().stream()
            .anyMatch(each -> each.memberId() == voter && BY_LOG.compare(each, member) <= 0)
        || of(Candidate.class).stream()
            .anyMatch(each -> each.hasData() && each.log().isEmpty() && each.id() == voter);
  }

  private List<ClusterDescription> described() {
    return of(ClusterDescription.class).stream()
        .filter(each -> each.clusterId() == clusterId)
        .toList();
  }

  private <T extends PeerAnswer> List<T> of(Class<T> type) {
    return answers.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns the highest cluster version that all reachable instances are known to support. */
  int commonVersion() {
    boolean isAnyOld =
        described().stream().anyMatch(each -> each.pulse().log().isEmpty())
            || of(Candidate.class).stream().anyMatch(it -> it.release() < ClusterVersion.LINEAGE);
    return isAnyOld ? ClusterVersion.MANAGED : ClusterVersion.LATEST;
  }

  static RecoveryRequest requestFor(ClusterDescription member) {
    return new RecoveryRequest(member.clusterId(), member.memberId(), member.pulse().last());
  }

  private String name(ClusterDescription member) {
    return nameOf(member.memberId());
  }
}
