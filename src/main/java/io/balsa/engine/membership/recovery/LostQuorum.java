package io.balsa.engine.membership.recovery;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.ConditionTimer;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.ProbeTracker;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides what a running member with {@code membership=managed} does while no reachable member has
 * a leader.
 *
 * <p>If a majority of the voters is gone for good, an operator must replace the cluster. The new
 * cluster is built from one surviving member's data (a recovery), or from a backup. The member
 * helps in three ways:
 *
 * <ul>
 *   <li>It tells the operator how to proceed.
 *   <li>It starts the recovery if the operator's {@link RecoveryRequest} selects its data.
 *   <li>If the new cluster already exists, the member may join that {@link SuccessorCluster}. It
 *       never does so while its own cluster has a leader.
 * </ul>
 */
public final class LostQuorum {
  private final ManagedSettings settings;
  private final BackupView backups;
  private final LongSupplier clockMillis;
  private final Consumer<ReplicaInput> replica;
  private final ConditionTimer leaderless = new ConditionTimer();
  private final ConditionTimer requested = new ConditionTimer();
  private final ConditionTimer doubted = new ConditionTimer();
  private String advice = "";
  private boolean hasSuccessor;

  /**
   * Creates the rules for one member.
   *
   * @param replica receives the advice for the status
   */
  public LostQuorum(
      ManagedSettings settings,
      BackupView backups,
      LongSupplier clockMillis,
      Consumer<ReplicaInput> replica) {
    this.backups = backups;
    this.clockMillis = clockMillis;
    this.settings = settings;
    this.replica = replica;
  }

  /** Records a probe round in which some member had a leader. */
  public void sawLeader() {
    Stream.of(leaderless, requested, doubted).forEach(timer -> timer.update(false, 0));
    hasSuccessor = false;
    advise("");
  }

  /**
   * Records a probe round in which no member had a leader. Returns a step if this member must stop.
   *
   * @param probes holds the responses of the seeds
   */
  public Optional<JoinStep> next(
      ClusterDescription self,
      DataCopies copies,
      ProbeTracker probes,
      DiscoveryResult discovered,
      long nowNanos) {
    leaderless.update(true, nowNanos);
    List<Long> members = self.members().stream().map(MemberInfo::id).toList();
    Optional<SuccessorCluster> successorCluster =
        SuccessorCluster.find(new SuccessorCluster.Predecessor(settings, self, members), copies);
    hasSuccessor = successorCluster.isPresent();
    if (hasSuccessor) {
      requested.update(false, nowNanos);
      advise(successorCluster.get().advice());
      // Lost voters that return must not get the time to elect a leader of their own.
      return successorCluster
          .filter(
              it ->
                  it.verdict() == SuccessorCluster.Verdict.FOLLOW
                      && (isLost() || !self.pulse().hadLeader()))
          .map(SuccessorCluster::join);
    }
    // A new instance may have a request that the survivors' settings lack.
    Survivors survivors = new Survivors(copies, probes.recoveryRequests(settings.recovery()));
    if (!isLost()) {
      advise("");
    } else if (copies.isComplete()) {
      advise(new RecoveryAdvice(survivors, clockMillis.getAsLong()).forLostQuorum());
    }
    // A corrupt backup must neither block the recovery from the log, nor restart this member in
    // vain.
    boolean isVerifying =
        copies.members().stream()
                .anyMatch(member -> member.id() == self.memberId() && survivors.isNamed(member))
            && copies.newerBackup().filter(backup -> !backups.verify(backup.name())).isPresent();
    Optional<Survivors.Plan> own =
        survivors.choose().filter(plan -> plan.survivor().id() == self.memberId());
    requested.update(own.isPresent(), nowNanos);
    doubted.update(
        own.isPresent()
            && (survivors.mayHideData()
                || !discovered.failure().isEmpty()
                || backups.backupListing().isEmpty()),
        nowNanos);
    // A slow instance or backup-dir may have newer data, but must not prevent the recovery for
    // ever.
    boolean isInDoubt = doubted.isTrue() && !doubted.hasLasted(settings.voterTimeoutMillis());
    if (!requested.hasLasted(settings.steadyMillis())
        || isInDoubt
        || isVerifying
        || !copies.isComplete()) {
      return Optional.empty();
    }
    return own.map(
        plan ->
            new JoinStep.Recover(
                plan.request(),
                ClusterVersion.OLDEST_PEER, // A survivor does not say whether it supports more.
                plan.source() instanceof DataCopy.Backup backup
                    ? Optional.of(backup.name())
                    : Optional.empty(),
                members));
  }

  /** Returns whether the member may be about to recover its cluster, or to join a successor. */
  public boolean isDeciding() {
    return hasSuccessor || requested.isTrue();
  }

  /**
   * Returns the advice to log, or an empty string. The status is not enough, because without a
   * quorum no user can log in to read it.
   */
  public String line() {
    // Wait before logging, because restarting all instances also leaves some without a leader for a
    // while.
    boolean isDue = leaderless.hasLasted(settings.voterTimeoutMillis());
    return isDue && !advice.isEmpty() ? "no leader is known: " + advice : "";
  }

  /** Returns whether the leader has been missing for longer than an election would explain. */
  public boolean isLost() {
    return leaderless.hasLasted(settings.steadyMillis());
  }

  private void advise(String now) {
    if (!now.equals(advice)) {
      advice = now;
      replica.accept(new ReplicaInput.WayOut(now));
    }
  }
}
