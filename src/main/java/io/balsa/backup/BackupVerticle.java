package io.balsa.backup;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.Addresses;
import io.balsa.bus.MemberDeployable;
import io.balsa.bus.ReplicaClient;
import io.balsa.config.BackupConfig;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.BackupState;
import io.balsa.engine.request.Reply.MemberStatus;
import io.balsa.engine.request.Request;
import io.balsa.restore.BackupName;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one member's backup schedule, and publishes the resulting backup state for the member's
 * status.
 *
 * <p>Every member periodically lists the backup directory. The leader then also writes a backup if
 * one is due. Such a cycle is called an attempt, and only one attempt runs at a time.
 */
final class BackupVerticle extends VerticleBase implements MemberDeployable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupVerticle.class);
  private static final long TICK_MILLIS_MAX = 1_000;
  // Gives a cancelled job time to delete its temporary file.
  private static final long STOP_MILLIS_MAX = 1_000;

  private final BackupConfig config;
  private final BackupDirectory directory;
  private final boolean expectsPeers;
  private final Addresses addresses;
  private final Supplier<ClockReading> clock;
  private final Consumer<BackupState> publish;
  private final long pollMillis;
  private final Set<Long> pendingPeers = new HashSet<>();
  private ReplicaClient replica;
  private MemberStatus status; // The latest status that had a cluster ID; initially null.
  private Schedule schedule; // Replaced when the cluster ID changes.
  private BackupLocationCheck locationCheck; // Replaced when the cluster ID changes.
  private Rollback rollback = Rollback.NONE; // Reset when the cluster ID changes.
  private boolean isOnDataDisk;
  private long failures;
  private Future<?> tick = Future.succeededFuture();
  private Future<?> attempt = Future.succeededFuture();
  private DirectoryJob<?> job; // The most recent job; initially null.
  private DirectoryJob<?> stalled; // The last job whose stall was counted as a failure.
  private ClockReading peersPolledAt; // Null if the peers must be polled at once.
  // The leader's ID if its last response had no backup state; otherwise 0.
  private long leaderWithoutReport;
  private boolean isStopped;

  BackupVerticle(
      BackupConfig config,
      BackupDirectory directory,
      boolean expectsPeers,
      Addresses addresses,
      Supplier<ClockReading> clock,
      Consumer<BackupState> publish) {
    this.config = config;
    this.directory = directory;
    this.expectsPeers = expectsPeers;
    this.addresses = addresses;
    this.clock = clock;
    this.publish = publish;
    this.pollMillis = Schedule.pollMillis(config.intervalMillis());
  }

  @Override
  public Future<?> start() {
    replica = ReplicaClient.trusted(vertx, addresses);
    tick();
    vertx.setPeriodic(Math.min(TICK_MILLIS_MAX, pollMillis), timer -> tick());
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    isStopped = true;
    Future<?> closed = replica.close();
    if (job == null) {
      return closed;
    }
    job.cancel();
    return Future.fromCompletionStage(job.result(), context)
        .timeout(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .transform(over -> closed.mapEmpty());
  }

  private void tick() {
    if (tick.isComplete()) {
      Future<MemberStatus> status = fetchStatus();
      tick = status;
      // Unlike andThen, onSuccess reports the handler's exceptions to the context.
      status.onSuccess(this::onStatus);
    }
  }

  private Future<MemberStatus> fetchStatus() {
    return ReplicaSource.send(replica, new Request.Status(), Reply.Status.class)
        .map(Reply.Status::status);
  }

  private void onStatus(MemberStatus fresh) {
    // Skip while a managed member has no cluster yet, or while a new cluster has no revision of its
    // own yet.
    if (isStopped || fresh.clusterId() == 0 || fresh.management().awaitsHistory()) {
      return;
    }
    if (status == null || status.clusterId() != fresh.clusterId()) {
      schedule = new Schedule(config.intervalMillis());
      locationCheck = new BackupLocationCheck(config.intervalMillis());
      rollback = Rollback.NONE;
      peersPolledAt = null;
      stalled = null; // The new schedule must learn of a job that still hangs.
    } else if (leaderOf(status) != leaderOf(fresh)) {
      peersPolledAt = null;
    }
    status = fresh;
    ClockReading now = clock.get();
    if (!attempt.isComplete()) {
      noticeStall(now);
    } else if (schedule.needsListing(leads(status), now)) {
      attempt = new Attempt().run();
    }
    if (peersPolledAt == null || now.millisSince(peersPolledAt) >= pollMillis) {
      peersPolledAt = now;
      pollPeers();
    }
    if (leads(status)) {
      boolean isAlone = followers().isEmpty() && !expectsPeers;
      locationCheck.updateAsLeader(schedule.listing(), isAlone, isOnDataDisk, now);
    } else {
      locationCheck.updateAsFollower();
    }
    schedule.updateOverdue(leads(status), whyNoBackup(), now);
    publish.accept(state());
  }

  private static long leaderOf(MemberStatus status) {
    return status.leader() == null ? 0 : status.leader().id();
  }

  private static boolean leads(MemberStatus status) {
    return status.leader() != null && leaderOf(status) == status.self().id();
  }

  private List<Long> followers() {
    return status.progress().stream()
        .map(Reply.Progress::member)
        .filter(member -> member != status.self().id())
        .toList();
  }

  private String whyNoBackup() {
    if (status.leader() == null) {
      return "there is no leader to write a backup";
    }
    String leader = status.leader().name();
    if (leads(status)) {
      return leader + " has not finished writing a backup";
    }
    return leaderWithoutReport == leaderOf(status)
        ? Text.format("the leader %s reports none: check that it has backup-dir", leader)
        : Text.format(
            "no new backup has appeared in %s, and the leader %s does not answer in time",
            directory, leader);
  }

  private BackupState state() {
    Optional<BackupName> last = schedule.last();
    return new BackupState(
        last.map(BackupName::fileName).orElse(""),
        last.map(backup -> backup.taken().toEpochMilli()).orElse(0L),
        schedule.listing().newest().map(BackupName::fileName).orElse(""),
        locationCheck.place(),
        schedule.overdue(),
        failures,
        rollback.warning());
  }

  private void pollPeers() {
    if (leads(status)) {
      followers().forEach(this::pollPeer);
    } else if (status.leader() != null) {
      pollPeer(leaderOf(status));
    }
  }

  private void pollPeer(long member) {
    if (pendingPeers.add(member)) {
      replica
          .statusOf(Long.toHexString(member))
          .map(json -> PeerReport.of(json.toJsonObject(), status.clusterId()))
          .onComplete(onPeerResponse -> pendingPeers.remove(member))
          .onSuccess(found -> onPeerResponse(member, found));
    }
  }

  private void onPeerResponse(long member, Optional<PeerReport> report) {
    if (member == leaderOf(status)) {
      leaderWithoutReport = report.isEmpty() ? member : 0;
    }
    report.ifPresent(found -> onPeerReport(member, found));
  }

  private void onPeerReport(long member, PeerReport report) {
    ClockReading now = clock.get();
    if (leads(status)) {
      report.last().ifPresent(backup -> schedule.onFollowerReport(backup, now));
      locationCheck.onFollowerReport(schedule.listing(), report.newestInDirectory(), now);
    } else if (member == leaderOf(status)) {
      schedule.onLeaderReport(report.last(), report.overdue(), report.clockMillis(), now);
      locationCheck.onLeaderReport(report.place());
    }
  }

  private void noticeStall(ClockReading now) {
    if (job != stalled && job.stalledMillis(now) > schedule.stallMillisMax(job.doneBytes())) {
      stalled = job;
      String reason = explain("it does not respond");
      recordFailure(reason, schedule.stalled(reason, now));
    }
  }

  private String explain(String failure) {
    return Text.format("%s cannot back up to %s: %s", status.self().name(), directory, failure);
  }

  private void recordFailure(String reason, boolean isFirst) {
    failures += leads(status) ? 1 : 0;
    if (isFirst) {
      LOG.warn("backup directory failed, retrying reason={}", reason);
    }
  }

  private <T> Future<T> onDirectory(DirectoryJob.Work<T> work) {
    if (isStopped) {
      return Future.failedFuture("the member is stopping");
    }
    DirectoryJob<T> started = DirectoryJob.start(clock, work);
    job = started;
    return Future.fromCompletionStage(started.result(), context);
  }

  /**
   * Lists the directory once, and writes a backup if one is due. An attempt keeps its original
   * cluster ID and schedule, because the member may join another cluster meanwhile.
   */
  private final class Attempt {
    private final long clusterId = status.clusterId();
    private final Schedule clusterSchedule = schedule;
    private Rollback listedRollback = Rollback.NONE;
    private boolean isPostponed;

    Future<Void> run() {
      return Future.succeededFuture()
          .compose(none -> onDirectory(running -> directory.scan(clusterId)))
          .compose(this::onScan)
          .andThen(done -> end(done.cause()));
    }

    private Future<Void> onScan(BackupDirectory.Scan scan) {
      isOnDataDisk = scan.isOnDataDisk();
      recordRollback(scan.rollback());
      Listing found = scan.listing();
      if (!found.isAheadOf(status.revision())
          && newlyAbandoned(status).isEmpty()
          && !(leads(status) && clusterSchedule.isDue(found, clock.get()))) {
        return recordListing(found);
      }
      // The read waits until this member has every committed write, and fails without a quorum.
      return ReplicaSource.send(replica, new Request.MemberList(true), Reply.Members.class)
          .compose(members -> fetchStatus())
          .transform(
              read -> {
                // This is normal during a start or an election, so it is not a directory failure.
                isPostponed =
                    read.failed()
                        || read.result().clusterId() != clusterId
                        || read.result().management().awaitsHistory();
                return isPostponed ? Future.succeededFuture() : pinOrWrite(found, read.result());
              });
    }

    private Future<Void> pinOrWrite(Listing found, MemberStatus current) {
      List<BackupName> abandoned = newlyAbandoned(current);
      if (!abandoned.isEmpty()) {
        return markAll(abandoned, BackupName.ABANDONED_MARK)
            .compose(
                done -> {
                  recordRollback(listedRollback.withMarked(abandoned));
                  LOG.warn("{}", listedRollback.warning());
                  return pinOrWrite(found, current);
                });
      }
      if (found.isAheadOf(current.revision())) {
        return pin(found, current).compose(done -> pinOrWrite(Listing.EMPTY, current));
      }
      clusterSchedule.listed(found, clock.get());
      boolean mustWrite = leads(current) && clusterSchedule.isDue(found, clock.get());
      return mustWrite ? write(current) : Future.succeededFuture();
    }

    /** A cluster with manual membership gets the same ID if it is bootstrapped again. */
    private List<BackupName> newlyAbandoned(MemberStatus current) {
      return current.management().isManaged()
          ? listedRollback.aheadOf(current.revision())
          : List.of();
    }

    private void recordRollback(Rollback found) {
      listedRollback = found;
      if (clusterId == status.clusterId()) {
        rollback = found;
      }
    }

    private Future<Void> markAll(List<BackupName> backups, String suffix) {
      return onDirectory(
          running -> {
            directory.markAll(backups, suffix, running);
            return null;
          });
    }

    private Future<Void> pin(Listing found, MemberStatus current) {
      return markAll(found.all(), BackupName.PIN)
          .andThen(
              ifSucceeded(
                  done ->
                      LOG.warn(
                          "pinned the backups of an earlier cluster or history with this ID"
                              + " directory={} count={} newest={} currentRevision={}",
                          directory,
                          found.all().size(),
                          found.all().get(found.all().size() - 1).fileName(),
                          current.revision())));
    }

    private Future<Void> write(MemberStatus current) {
      ClockReading start = clock.get();
      BackupDirectory.WriteRequest request =
          BackupDirectory.WriteRequest.of(current, Instant.ofEpochMilli(start.clockMillis()));
      return onDirectory(
              running -> {
                try (ReplicaSource source = new ReplicaSource(context, replica, running)) {
                  return directory.write(request, source, running);
                }
              })
          .compose(
              backup -> {
                ClockReading now = clock.get();
                clusterSchedule.wrote(backup, start, now);
                LOG.info(
                    "backup written directory={} file={} millis={}",
                    directory,
                    backup.fileName(),
                    now.millisSince(start));
                return onDirectory(running -> directory.prune(backup, config.kept(), running));
              })
          .compose(this::recordListing);
    }

    private Future<Void> recordListing(Listing found) {
      clusterSchedule.listed(found, clock.get());
      return Future.succeededFuture();
    }

    /**
     * Records the outcome of the attempt.
     *
     * @param failure null if the attempt succeeded
     */
    private void end(Throwable failure) {
      if (isStopped || isPostponed) {
        return;
      }
      if (failure != null) {
        String reason = explain(BackupDirectory.reason(failure));
        recordFailure(reason, clusterSchedule.failed(reason, clock.get()));
      } else if (clusterSchedule.succeeded()) {
        LOG.info("backup directory works again directory={}", directory);
      }
    }
  }
}
