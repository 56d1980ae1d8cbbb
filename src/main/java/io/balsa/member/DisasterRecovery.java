package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;
import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.config.MemberConfig;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.restore.LostMajority;
import io.balsa.restore.Restoration;
import io.balsa.storage.DataDir;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the settings {@code restore-from} and {@code recover} for one {@link ManagedRun}, on
 * the member's context. The work on files runs on a worker, and ends when the run is aborted.
 */
final class DisasterRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(DisasterRecovery.class);

  private final MemberContext member;
  private final BooleanSupplier isAborted;
  private final Progress untilAborted;

  DisasterRecovery(MemberContext member, BooleanSupplier isAborted) {
    this.member = member;
    this.isAborted = isAborted;
    this.untilAborted = Progress.until(isAborted);
  }

  /** Fills the empty directory. */
  Future<Void> restore(DataDir directory, JoinStep.Restore step) {
    String file = step.backup().detail();
    step.backup()
        .ranking()
        .map(BackupOffer.RankingInfo::caution)
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> LOG.warn("{}", text));
    return member
        .vertx()
        .executeBlocking(
            () -> {
              LOG.info("restoring a backup path={}", file);
              Restoration.Contents contents =
                  Restoration.restore(
                      step,
                      member.backups().stores().file(file, isAborted),
                      directory,
                      member.config().advertisePeerUrls(),
                      untilAborted);
              LOG.warn(
                  "restored a backup; later writes are lost path={} revision={} keys={} cluster={} predecessor={}",
                  file,
                  contents.revision(),
                  contents.keys(),
                  Long.toHexString(step.identity().clusterId()),
                  Long.toHexString(contents.clusterId()));
              return null;
            },
            false);
  }

  /** Says so if {@code restore-from} is meant to act, but this directory has a member. */
  void logIfRestoreIgnored() {
    if (member.managed().restores(System.currentTimeMillis())) {
      LOG.info(
          "restore-from has no effect, because this instance has a cluster: it applies only when all instances are empty");
    }
  }

  /** Never fails: the old member goes on then, because its disk may have the last copy. */
  Future<Void> recover(JoinStep.Recover step) {
    MemberConfig config = member.config();
    return member
        .vertx()
        .executeBlocking(
            () -> LostMajority.recover(config.dataDir(), step, config.machines(), untilAborted),
            false)
        .andThen(
            ifSucceeded(
                contents ->
                    LOG.warn(
                        "recovered from a lost majority; writes that only the lost members had are gone revision={} keys={} oldData={}",
                        contents.revision(),
                        contents.keys(),
                        config.dataDir().resolve(DataDir.REPLACED))))
        .andThen(
            ifFailed(
                failure ->
                    LOG.error(
                        "cannot recover from a lost majority reason={}", failure.getMessage())))
        .<Void>mapEmpty()
        .otherwiseEmpty();
  }
}
