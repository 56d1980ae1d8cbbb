package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;
import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.config.MemberConfig;
import io.balsa.engine.RecoveryOrder;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.BackupOffer;
import io.balsa.engine.membership.JoinStep;
import io.balsa.restore.BackupSource;
import io.balsa.restore.LostMajority;
import io.balsa.restore.Restoration;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the settings {@code restore-from} and {@code recover} for one {@link ManagedRun}, on
 * the member's context. The work on files runs on a worker, and ends when the run is aborted.
 */
final class Rescue {
  private static final Logger LOG = LoggerFactory.getLogger(Rescue.class);

  private final MemberContext member;
  private final Optional<BackupSource> source;
  private final Progress untilAborted;
  private volatile BackupOffer offer = BackupOffer.UNCHECKED;
  private volatile boolean isChecking;

  Rescue(MemberContext member, Future<?> aborted) {
    this.member = member;
    this.source = member.config().managed().orElseThrow().restoreFrom().map(BackupSource::new);
    this.untilAborted =
        (done, total) -> {
          if (aborted.failed()) {
            throw new StorageException("the member is stopping");
          }
        };
  }

  /** What the last look at the backup has found. It begins the next one. */
  BackupOffer offer() {
    if (!isChecking) {
      isChecking = true;
      member
          .vertx()
          .executeBlocking(() -> source.orElseThrow().check(untilAborted), false)
          .otherwise(
              failure ->
                  BackupOffer.notReady(
                      BackupOffer.State.UNUSABLE, "the backup cannot be read: " + failure))
          .onSuccess(
              found -> {
                offer = found;
                isChecking = false;
              });
    }
    return offer;
  }

  /** Fills the empty directory. */
  Future<Void> restore(DataDir directory, JoinStep.Restore step) {
    Path file = Path.of(step.backup().detail());
    return member
        .vertx()
        .executeBlocking(
            () -> {
              LOG.info("restoring a backup path={}", file);
              Restoration.Contents contents =
                  Restoration.restore(
                      file,
                      directory,
                      step.identity(),
                      member.config().advertisePeerUrls(),
                      untilAborted);
              LOG.warn(
                  "restored a backup; later writes are lost path={} revision={} keys={} cluster={}",
                  file,
                  contents.revision(),
                  contents.keys(),
                  Long.toHexString(step.identity().clusterId()));
              return null;
            },
            false);
  }

  /** Says so if {@code restore-from} is meant to act, but this directory has a member. */
  void noteUnused() {
    if (member.managed().restores(System.currentTimeMillis())) {
      LOG.info(
          "restore-from has no effect, because this instance has a cluster: it applies only when all instances are empty");
    }
  }

  /** Never fails: the old member goes on then, because its disk may have the last copy. */
  Future<Void> recover(RecoveryOrder order) {
    MemberConfig config = member.config();
    return member
        .vertx()
        .executeBlocking(
            () -> LostMajority.recover(config.dataDir(), order, config.machines(), untilAborted),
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
