package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.config.MemberConfig;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.restore.LostMajority;
import io.balsa.restore.Restoration;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a managed member from a backup ({@code restore-from}), or turns its data into a new
 * cluster after the loss of a majority ({@code recover}).
 *
 * <p>Call it on the member's Vert.x context. The file operations run on a worker thread, and end
 * early if the {@link ManagedRun} is aborted.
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

  /** Restores the backup into the empty directory. */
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

  /**
   * Logs that an unexpired {@code restore-from} is ignored, because this directory has a member.
   */
  void logIfRestoreIgnored() {
    if (member.managed().restores(System.currentTimeMillis())) {
      LOG.info(
          "restore-from has no effect, because this instance has a cluster: it applies only when all instances are empty");
    }
  }

  /**
   * Turns the member's data or a newer backup into a new cluster. The future never fails: after an
   * error the old member keeps running, because its disk may have the last copy of the data.
   */
  Future<Void> recover(JoinStep.Recover step) {
    return member
        .vertx()
        .executeBlocking(
            () -> {
              if (step.backup().isPresent()) {
                recoverFromBackup(step, step.backup().get());
              } else {
                recoverFromLog(step);
              }
              return null;
            },
            false)
        .andThen(
            ifFailed(
                failure ->
                    LOG.error(
                        "cannot recover from a lost majority reason={}", failure.getMessage())))
        .<Void>mapEmpty()
        .otherwiseEmpty();
  }

  private void recoverFromLog(JoinStep.Recover step) throws StorageException {
    MemberConfig config = member.config();
    LostMajority.Contents contents =
        LostMajority.recover(config.dataDir(), step, config.machines(), untilAborted);
    LOG.warn(
        "recovered from a lost majority; writes that only the lost members had are gone revision={} keys={} oldData={}",
        contents.revision(),
        contents.keys(),
        config.dataDir().resolve(DataDir.REPLACED));
  }

  private void recoverFromBackup(JoinStep.Recover step, String file)
      throws IOException, StorageException {
    MemberConfig config = member.config();
    LOG.info("verifying the backup for a recovery path={}", file);
    Restoration.Contents contents =
        Restoration.recover(
            step,
            member.backups().stores().file(file, isAborted),
            config.dataDir(),
            config.advertisePeerUrls(),
            untilAborted);
    LOG.warn(
        "recovered from a lost majority; the writes since the backup are gone path={} revision={} keys={} oldData={}",
        file,
        contents.revision(),
        contents.keys(),
        config.dataDir().resolve(DataDir.REPLACED));
  }
}
