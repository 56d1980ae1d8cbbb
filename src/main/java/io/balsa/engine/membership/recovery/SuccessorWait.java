package io.balsa.engine.membership.recovery;

import io.balsa.data.ClusterChoice;
import io.balsa.data.Text;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.ConditionTimer;
import io.balsa.engine.membership.probe.ProbeTracker;
import io.balsa.engine.membership.recovery.DataCopy.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps a restarting member from reviving a cluster that an operator may have replaced. The
 * successor may be restarting too, so its silence proves nothing. The member waits if it has a
 * value of {@code recover} or {@code restore-from} that it did not have when it last had a leader:
 *
 * <ul>
 *   <li>With {@code recover}, it waits until the named survivor responds as a member of the old
 *       cluster, which shows that the recovery has not happened.
 *   <li>With {@code restore-from}, it waits without limit only if it finds a copy of a successor's
 *       data. Otherwise it waits at most {@code voter-timeout}, because that setting may also be
 *       rolled out to a cluster that nobody has replaced.
 * </ul>
 *
 * <p>The caller ends the wait if it finds a running successor, or a leader of the old cluster.
 */
public final class SuccessorWait {
  // A survivor that responds may be about to recover. It cancels once a round of its probes has
  // shown that a majority is starting, and its longest round has ended after this time.
  private static final long NOTICE_MILLIS = ProbeTracker.TIMEOUT_MILLIS_MAX + 3_000;

  /**
   * A reason to wait.
   *
   * @param isLimited whether the member starts within a limited time even if nothing changes
   */
  public record Reason(String line, boolean isLimited) {}

  private final ManagedSettings settings;
  private final ClusterDescription self;
  private final String serviceFailure;
  private final LongSupplier clockMillis;
  private final ConditionTimer waiting = new ConditionTimer();
  private final ConditionTimer survivorRuns = new ConditionTimer();

  /**
   * Creates the rules for one start.
   *
   * @param serviceFailure why the member's {@link ServiceRecord} cannot be read; empty if it was
   *     read or does not exist
   */
  public SuccessorWait(
      ManagedSettings settings,
      ClusterDescription self,
      String serviceFailure,
      LongSupplier clockMillis) {
    this.settings = settings;
    this.self = self;
    this.serviceFailure = serviceFailure;
    this.clockMillis = clockMillis;
  }

  /** Returns whether the member has a setting that it may not have had with its last leader. */
  public boolean hasNewSetting() {
    return newRecovery().isPresent() || hasNewRestore();
  }

  private Optional<RecoveryRequest> newRecovery() {
    Optional<String> served = self.pulse().service().flatMap(ServiceRecord::recovery);
    return settings
        .recovery()
        .filter(request -> request.clusterId() == self.clusterId())
        .filter(request -> !served.equals(Optional.of(request.toString())));
  }

  /** Returns whether the member may not have had its {@code restore-from} with its last leader. */
  public boolean hasNewRestore() {
    return settings
        .restore()
        .filter(it -> self.pulse().service().map(service -> service.lacks(it)).orElse(true))
        .isPresent();
  }

  /**
   * Records a probe round, and returns why the member must still wait.
   *
   * @param requests the values of {@code recover} that this instance and its seeds have
   */
  public Optional<Reason> next(DataCopies copies, List<RecoveryRequest> requests, long nowNanos) {
    waiting.update(true, nowNanos);
    Survivors survivors = new Survivors(copies, requests);
    Optional<Reason> recovery =
        newRecovery().flatMap(request -> awaitRecovery(request, survivors, nowNanos));
    if (!hasNewRestore() || recovery.filter(reason -> !reason.isLimited()).isPresent()) {
      return recovery;
    }
    return awaitEvidence(
            survivors,
            "waiting for a restored cluster, because the setting restore-from is new",
            "to cancel the restore, remove restore-from")
        .or(() -> recovery);
  }

  private Optional<Reason> awaitRecovery(
      RecoveryRequest request, Survivors survivors, long nowNanos) {
    DataCopies copies = survivors.copies();
    String fact =
        Text.format(
            "waiting for %s, because the setting recover names it",
            self.member(request.survivor()).isPresent()
                ? InstanceCopies.nameOf(request.survivor(), List.of(self))
                : "member " + Long.toHexString(request.survivor()));
    String cancel = "to cancel the recovery, remove recover";
    if (copies.wasCarriedOut(request)) {
      return Optional.of(withoutLimit(survivors, fact, cancel));
    }
    // The operator may have corrected the value only on other instances.
    if (request.survivor() == self.memberId()
        || copies.members().stream()
            .anyMatch(member -> member.id() == self.memberId() && survivors.isNamed(member))) {
      return Optional.empty();
    }
    Optional<Member> survivor =
        copies.members().stream()
            .filter(it -> it.id() == request.survivor() && it.stage() == DataCopy.Stage.RUNNING)
            .findFirst();
    survivorRuns.update(survivor.isPresent(), nowNanos);
    if (survivor.isPresent()) {
      return survivor
          .filter(it -> Survivors.mayApply(request, it) && !survivorRuns.hasLasted(NOTICE_MILLIS))
          .map(
              it ->
                  Text.format(
                      "waiting briefly, because %s may be about to recover the cluster", it.name()))
          .map(line -> new Reason(line, true));
    }
    // A data directory of release 0.6.0 lacks the value, and a power cut can lose a new record.
    boolean isUnrecorded =
        serviceFailure.isEmpty()
            && self.pulse().service().filter(service -> service.lacks(request)).isEmpty();
    return isUnrecorded
        ? awaitEvidence(survivors, fact, cancel)
        : Optional.of(withoutLimit(survivors, fact, cancel));
  }

  /** Waits without limit for a known successor, and for a limited time for a possible one. */
  private Optional<Reason> awaitEvidence(Survivors survivors, String fact, String cancel) {
    DataCopies copies = survivors.copies();
    if (!copies.successors().isEmpty()) {
      return Optional.of(withoutLimit(survivors, fact, cancel));
    }
    boolean isInDoubt =
        !copies.all(DataCopy.UnknownInstance.class).isEmpty()
            || copies.all(DataCopy.Absent.class).stream().anyMatch(DataCopy.Absent::mayRestore)
            || !copies.backupFailures().isEmpty();
    return isInDoubt && !waiting.hasLasted(settings.voterTimeoutMillis())
        ? Optional.of(new Reason(fact + "; the wait ends after voter-timeout", true))
        : Optional.empty();
  }

  /** Returns the advice for a member whose conflict is with a cluster that no longer responds. */
  public String explainSilentSuccessor(DataCopies copies, String conflict) {
    return "the restored cluster does not respond; "
        + new RecoveryAdvice(new Survivors(copies, List.of()), clockMillis.getAsLong())
            .forWaitingMember(
                "start its instances; if they are lost for good, continue with this member's data; "
                    + conflict);
  }

  private Reason withoutLimit(Survivors survivors, String fact, String cancel) {
    String cancellation =
        Text.format(
            "%s from all instances and restart them; if the new cluster has served, %s",
            cancel, ClusterChoice.TOKEN_STEPS);
    return new Reason(
        Text.format(
            "%s%s; %s",
            fact,
            serviceFailure.isEmpty()
                ? ""
                : " (the setting counts as new, because " + serviceFailure + ")",
            new RecoveryAdvice(survivors, clockMillis.getAsLong())
                .forWaitingMember(
                    "start that instance; only if it is lost for good or has never recovered: "
                        + cancellation)),
        false);
  }
}
