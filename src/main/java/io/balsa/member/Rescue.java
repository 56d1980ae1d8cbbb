package io.balsa.member;

import static io.balsa.bus.Steps.ifFailed;
import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.config.MemberConfig;
import io.balsa.engine.RestoreOrder;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.Archive;
import io.balsa.engine.membership.BackupOffer;
import io.balsa.engine.membership.BackupSelection;
import io.balsa.engine.membership.BackupView;
import io.balsa.engine.membership.JoinStep;
import io.balsa.restore.BackupSource;
import io.balsa.restore.LostMajority;
import io.balsa.restore.Restoration;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the settings {@code restore-from} and {@code recover} for one {@link ManagedRun}, on
 * the member's context. The work on files runs on a worker, and ends when the run is aborted.
 */
final class Rescue implements BackupView {
  private static final Logger LOG = LoggerFactory.getLogger(Rescue.class);

  // For backup-dir, which may hang: a start waits only briefly, and a restore not for ever.
  private static final long START_MILLIS_MAX = 2_000;
  private static final long RESTORE_MILLIS_MAX = 10_000;
  private static final long LISTING_NANOS = 2_000_000_000L; // An instance may wait for days.

  private final MemberContext member;
  private final Progress untilAborted;
  private final BackupSource ordered;
  private final BackupSource scheduled;
  private Optional<BackupOffer> offer = Optional.empty();
  private Optional<Archive> archive = Optional.empty();
  private Future<?> checking = Future.succeededFuture();
  private Future<Archive> listing = Future.succeededFuture();
  private long nextListingNanos = System.nanoTime();

  Rescue(MemberContext member, Future<?> aborted) {
    this.member = member;
    this.untilAborted =
        (done, total) -> {
          if (aborted.failed()) {
            throw new StorageException("the member is stopping");
          }
        };
    this.ordered = new BackupSource(untilAborted);
    this.scheduled = new BackupSource(untilAborted);
  }

  @Override
  public Optional<BackupOffer> offer() {
    RestoreOrder order = member.managed().restore().orElseThrow();
    if (checking.isComplete()) {
      checking =
          list(RESTORE_MILLIS_MAX)
              .compose(own -> member.vertx().executeBlocking(() -> select(order, own), false))
              .otherwise(
                  failure ->
                      BackupOffer.notReady(
                              BackupOffer.State.UNUSABLE, "the backup cannot be read: " + failure)
                          .under(BackupOffer.Terms.of(order, true)))
              .andThen(ifSucceeded(found -> offer = Optional.of(found)));
    }
    return offer;
  }

  private BackupOffer select(RestoreOrder order, Archive own) {
    return new BackupSelection(
            order, member.managed().token(), own, ordered, System.currentTimeMillis())
        .offer();
  }

  @Override
  public Optional<Archive> archive() {
    beginListing();
    return archive;
  }

  private Future<Archive> list(long millisMax) {
    beginListing();
    return listing
        .timeout(millisMax, TimeUnit.MILLISECONDS)
        .otherwise(failure -> Archive.unreadable("", "backup-dir does not respond"));
  }

  /** On a thread that nobody waits for, and never two at once. */
  private void beginListing() {
    if (!listing.isComplete() || System.nanoTime() - nextListingNanos < 0) {
      return;
    }
    nextListingNanos = System.nanoTime() + LISTING_NANOS;
    CompletableFuture<Archive> found =
        member
            .config()
            .backups()
            .map(
                config ->
                    CompletableFuture.supplyAsync(
                        () -> scheduled.archive(config.directory()), Rescue::inThread))
            .orElseGet(() -> CompletableFuture.completedFuture(Archive.NONE));
    listing =
        Future.fromCompletionStage(found, member.context())
            .andThen(ifSucceeded(listed -> archive = Optional.of(listed)));
  }

  private static void inThread(Runnable work) {
    Thread thread = new Thread(null, work, "balsa-backup", 0, false);
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * What a cluster whose history has yet to begin must know of earlier ones. Never fails.
   *
   * @param isEmpty whether it was founded without any data
   */
  Future<Archive> earlierBackups(boolean isEmpty) {
    return list(START_MILLIS_MAX)
        .andThen(
            ifSucceeded(
                found ->
                    found
                        .foundingWarning()
                        .filter(any -> isEmpty)
                        .ifPresent(text -> LOG.warn("{}", text))));
  }

  /** Fills the empty directory. */
  Future<Void> restore(DataDir directory, JoinStep.Restore step) {
    String file = step.backup().detail();
    step.backup()
        .terms()
        .map(BackupOffer.Terms::caution)
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> LOG.warn("{}", text));
    return member
        .vertx()
        .executeBlocking(
            () -> {
              LOG.info("restoring a backup path={}", file);
              Restoration.Contents contents =
                  Restoration.restore(
                      step, directory, member.config().advertisePeerUrls(), untilAborted);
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
  void noteUnused() {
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
