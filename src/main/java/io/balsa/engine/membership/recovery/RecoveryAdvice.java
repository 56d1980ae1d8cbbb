package io.balsa.engine.membership.recovery;

import io.balsa.data.Text;
import io.balsa.engine.DataPosition;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.recovery.DataCopy.Backup;
import io.balsa.engine.membership.recovery.DataCopy.Member;
import io.balsa.engine.membership.recovery.DataCopy.Present;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells an operator how to continue with a cluster that has no leader. The advice leads to the
 * newest present copy of the data, and names every copy whose writes that choice may give up.
 *
 * <p>The safe action comes first, and a caveat appears only if it applies.
 *
 * <p>The runbook explains the phrases "there may be a newer backup" and "gives up the writes", so
 * change it with them.
 */
public final class RecoveryAdvice {
  private static final int NAMES_MAX = 8;
  private static final int FAILURES_MAX = 3;

  private final Survivors survivors;
  private final DataCopies copies;
  private final long clockMillis;

  public RecoveryAdvice(Survivors survivors, long clockMillis) {
    this.survivors = survivors;
    this.copies = survivors.copies();
    this.clockMillis = clockMillis;
  }

  /** Returns the advice for a cluster in which no reachable member has a leader. */
  public String forLostQuorum() {
    Optional<String> obstacle = survivors.obstacle();
    if (obstacle.isPresent()) {
      return obstacle.get();
    }
    Optional<Survivors.Plan> chosen = survivors.choose();
    if (chosen.isPresent()) {
      return aboutToRecover(chosen.get());
    }
    Member best = copies.bestLog();
    Optional<Present> successor = successor();
    // If this cluster went on beside its successor, an operator may have discarded the successor.
    if (successor.isPresent()
        && (successor.get() instanceof Member
            || !copies.hasWritesSince(copies.linksTo(successor.get()).get(0)))) {
      return replacedBy(successor.get())
          + (successor.get() instanceof Backup ? recoverAnyway(best) : "");
    }
    if (best.position().last().equals(EntryId.ZERO)) {
      return Text.format(
          "%s; no reachable instance has any of their data. If they are lost for good, on %s: %s",
          Survivors.START_VOTERS, best.name(), Survivors.UNDO_JOIN_ADVICE);
    }
    return Text.format(
        "%s (%s)%s; only if they are lost for good, %s",
        Survivors.START_VOTERS, voters(best), silence(), continueWithNewest(best));
  }

  /**
   * Returns the advice for a restarting member that waits, because its cluster may have been
   * replaced.
   *
   * @param withoutSuccessor the advice if no copy of a successor's data is known
   */
  String forWaitingMember(String withoutSuccessor) {
    return successor()
        .map(this::replacedBy)
        .orElseGet(() -> withoutSuccessor + caveats(copies.bestLog()) + silence());
  }

  private static String aboutToRecover(Survivors.Plan plan) {
    return Text.format(
        "wait, because %s is about to recover the cluster%s; if it does not, read its log%s",
        plan.survivor().name(),
        plan.source() instanceof Backup backup ? " from the backup " + backup.name() : "",
        plan.source() instanceof Backup
            ? ", and if that file is unusable, move it out of backup-dir to get new advice"
            : "");
  }

  /** Returns a successor's member if one responds, and otherwise the successors' latest backup. */
  private Optional<Present> successor() {
    List<Present> successors = copies.successors();
    return Stream.<Present>concat(
            successors.stream().filter(Member.class::isInstance),
            Stream.concat(
                copies.historyEnds().stream().filter(successors::contains), successors.stream()))
        .findFirst();
  }

  private String replacedBy(Present successor) {
    long clusterId = successor.position().clusterId();
    if (!(successor instanceof Backup backup)) {
      return Text.format(
          "cluster %x has replaced this cluster; if it does not serve, follow the warning of its"
              + " member %s",
          clusterId, successor.name());
    }
    return Text.format(
        "start the instances of cluster %x, which has replaced this cluster%s; only if they are"
            + " lost for good, %s",
        clusterId, silence(), restore(backup));
  }

  private String recoverAnyway(Member best) {
    RecoveryRequest request = survivors.planFor(best).request();
    return Text.format(
        "; only to discard that cluster's writes, %sset recover to %s",
        copies.wasCarriedOut(request) ? "move its backups out of backup-dir, and " : "", request);
  }

  private String continueWithNewest(Member best) {
    Survivors.Plan plan = survivors.planFor(best);
    Optional<Backup> newer = copies.newerBackup();
    return Text.format(
        "give all instances recover=%s, which continues with %s%s%s; restart no survivor whose disk"
            + " is ephemeral: it learns the value from a new instance",
        plan.request(),
        newer.isPresent()
            ? "the newer backup " + newer.get().name() + ", and loses the writes since"
            : "the data of " + best.name() + ", and can lose the last acknowledged writes",
        mismatch(),
        caveats(plan.source()));
  }

  private String restore(Backup backup) {
    return Text.format(
        "restore a backup, because it is newer: stop all instances, move their data to a safe"
            + " place, and start them with restore-from=%s@%s; take lost instances out of the"
            + " seeds, and lower min-instances if fewer remain%s",
        backup.name(), RestoreRequest.tomorrow(clockMillis), caveats(backup));
  }

  /** Explains why the values of {@code recover} that are already set have no effect. */
  private String mismatch() {
    if (survivors.requests().isEmpty()) {
      return "";
    }
    DataPosition newest =
        copies.newerBackup().map(Backup::position).orElse(copies.bestLog().position());
    // The value came from an instance that could read a newer backup.
    boolean namesMissingBackup =
        survivors.requests().stream()
            .filter(
                request -> copies.members().stream().anyMatch(it -> it.id() == request.survivor()))
            .filter(
                request ->
                    copies.readableBackups().noneMatch(it -> it.applied().equals(request.last())))
            .anyMatch(request -> DataPosition.compareEntries(request.last(), newest.last()) > 0);
    // If a backup cannot be read, the caveats name it as the likely reason.
    return namesMissingBackup && copies.backupFailures().isEmpty()
        ? "; there may be a newer backup, but this instance does not find the backup that the"
            + " recover setting names: copy that file into its backup-dir"
        : "; the recover setting does not match the most up-to-date log or backup";
  }

  /** Names the copies that may have writes which the source lacks. */
  private String caveats(Present source) {
    List<String> failures = copies.backupFailures();
    List<Present> branched = copies.notIncludedIn(source);
    List<Member> rivals = copies.servingElsewhere();
    return (failures.isEmpty()
            ? ""
            : "; there may be a newer backup, but " + list(failures, FAILURES_MAX, ", and "))
        + (branched.isEmpty()
            ? ""
            : "; this gives up the writes that only " + names(branched) + " has")
        + (rivals.isEmpty()
            ? ""
            : "; another cluster already serves on "
                + names(rivals)
                + ", so you must then choose one, which gives up the writes of the other");
  }

  /** Names the instances whose data is unknown. A partition looks the same as their loss. */
  private String silence() {
    List<DataCopy.UnknownInstance> silent = copies.all(DataCopy.UnknownInstance.class);
    boolean areAllRunning = silent.stream().allMatch(it -> it.cause() == DataCopy.Cause.STARTING);
    return silent.isEmpty()
        ? ""
        : "; no response from "
            + names(silent)
            + (areAllRunning ? " with usable data" : ", which may only be cut off");
  }

  private static String names(List<? extends DataCopy> named) {
    return list(named.stream().map(DataCopy::name).distinct().sorted().toList(), NAMES_MAX, ", ");
  }

  private static String list(List<String> items, int countMax, String separator) {
    return items.stream().limit(countMax).collect(Collectors.joining(separator))
        + (items.size() > countMax ? Text.format(" and %d more", items.size() - countMax) : "");
  }

  private String voters(Member best) {
    List<ClusterDescription> members = copies.members().stream().map(Member::description).toList();
    return best.description().voters().stream()
        .map(id -> InstanceCopies.nameOf(id, members))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
