package io.balsa.backup;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.Addresses;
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
 * Runs one member's attempts, one at a time, and publishes what it knows. An attempt lists the
 * directory. On the leader it goes on to write a backup, if one is due.
 */
final class BackupVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(BackupVerticle.class);
  private static final long TICK_MILLIS_MAX = 1_000;
  private static final long STALL_MILLIS_MAX = 60_000;
  private static final long STOP_MILLIS_MAX = 1_000; // For a job to delete its temporary file.

  private final BackupConfig config;
  private final BackupDirectory directory;
  private final boolean expectsPeers;
  private final Addresses addresses;
  private final Supplier<Moment> clock;
  private final Consumer<BackupState> publish;
  private final long lookMillis;
  private final Set<Long> unanswered = new HashSet<>();
  private ReplicaClient replica;
  private MemberStatus status; // The newest one with a cluster; null before the first.
  private Schedule schedule; // Of that cluster.
  private Placement placement; // Of that cluster.
  private boolean isOnDataDisk;
  private long failures;
  private Future<?> tick = Future.succeededFuture();
  private Future<?> attempt = Future.succeededFuture();
  private DirectoryJob<?> job; // The newest one; null before the first.
  private DirectoryJob<?> stalled; // The last one that was counted as a failure.
  private Moment asked; // When the peers were last asked; null to ask them at once.
  private long withoutReport; // The leader whose last answer had no backup state; 0 for none.
  private boolean isStopped;

  BackupVerticle(
      BackupConfig config,
      BackupDirectory directory,
      boolean expectsPeers,
      Addresses addresses,
      Supplier<Moment> clock,
      Consumer<BackupState> publish) {
    this.config = config;
    this.directory = directory;
    this.expectsPeers = expectsPeers;
    this.addresses = addresses;
    this.clock = clock;
    this.publish = publish;
    this.lookMillis = Schedule.lookMillis(config.intervalMillis());
  }

  @Override
  public Future<?> start() {
    replica = ReplicaClient.trusted(vertx, addresses);
    tick();
    vertx.setPeriodic(Math.min(TICK_MILLIS_MAX, lookMillis), timer -> tick());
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
      Future<MemberStatus> status = askStatus();
      tick = status;
      status.onSuccess(this::take); // Not andThen: what it throws must reach the context.
    }
  }

  private Future<MemberStatus> askStatus() {
    return ReplicaSource.ask(replica, new Request.Status(), Reply.Status.class)
        .map(Reply.Status::status);
  }

  private void take(MemberStatus fresh) {
    // A managed member may wait for its cluster, and a new cluster has no revision of its own yet.
    if (isStopped || fresh.clusterId() == 0 || fresh.management().awaitsHistory()) {
      return;
    }
    if (status == null || status.clusterId() != fresh.clusterId()) {
      schedule = new Schedule(config.intervalMillis());
      placement = new Placement(config.intervalMillis());
      asked = null;
    } else if (leaderOf(status) != leaderOf(fresh)) {
      asked = null;
    }
    status = fresh;
    Moment now = clock.get();
    if (!attempt.isComplete()) {
      noticeStall(now);
    } else if (schedule.wantsLook(leads(status), now)) {
      attempt = new Attempt().run();
    }
    if (asked == null || now.millisSince(asked) >= lookMillis) {
      asked = now;
      askPeers();
    }
    if (leads(status)) {
      boolean isAlone = followers().isEmpty() && !expectsPeers;
      placement.lead(schedule.listing(), isAlone, isOnDataDisk, now);
    } else {
      placement.follow();
    }
    schedule.judge(leads(status), whyNoBackup(), now);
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
      return "there is no leader to write one";
    }
    String leader = status.leader().name();
    if (leads(status)) {
      return leader + " has not finished writing one";
    }
    return withoutReport == leaderOf(status)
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
        placement.place(),
        schedule.overdue(),
        failures);
  }

  private void askPeers() {
    if (leads(status)) {
      followers().forEach(this::ask);
    } else if (status.leader() != null) {
      ask(leaderOf(status));
    }
  }

  private void ask(long member) {
    if (unanswered.add(member)) {
      replica
          .statusOf(Long.toHexString(member))
          .map(json -> PeerReport.of(json.toJsonObject(), status.clusterId()))
          .onComplete(answered -> unanswered.remove(member))
          .onSuccess(found -> answered(member, found));
    }
  }

  private void answered(long member, Optional<PeerReport> report) {
    if (member == leaderOf(status)) {
      withoutReport = report.isEmpty() ? member : 0;
    }
    report.ifPresent(found -> heard(member, found));
  }

  private void heard(long member, PeerReport report) {
    Moment now = clock.get();
    if (leads(status)) {
      report.last().ifPresent(backup -> schedule.heardFollower(backup, now));
      placement.heardFollower(schedule.listing(), report.newestInDirectory(), now);
    } else if (member == leaderOf(status)) {
      schedule.heardLeader(report.last(), report.overdue(), report.clockMillis(), now);
      placement.heardLeader(report.place());
    }
  }

  private void noticeStall(Moment now) {
    long millisMax = Math.min(STALL_MILLIS_MAX, schedule.graceMillis());
    if (job != stalled && job.stalledMillis(now) > millisMax) {
      stalled = job;
      String reason = explain("it does not respond");
      count(reason, schedule.stalled(reason, now));
    }
  }

  private String explain(String failure) {
    return Text.format("%s cannot back up to %s: %s", status.self().name(), directory, failure);
  }

  private void count(String reason, boolean isFirst) {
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

  private record Look(Listing listing, boolean isOnDataDisk) {}

  /** Keeps to the cluster that it began with: a member may go on in another. */
  private final class Attempt {
    private final long clusterId = status.clusterId();
    private final Schedule own = schedule;
    private boolean isPostponed;

    Future<Void> run() {
      return Future.succeededFuture()
          .compose(none -> look(running -> directory.list(clusterId)))
          .compose(this::consider)
          .andThen(done -> end(done.cause()));
    }

    private Future<Listing> look(DirectoryJob.Work<Listing> list) {
      return onDirectory(running -> new Look(list.run(running), directory.isOnDataDisk()))
          .map(
              found -> {
                isOnDataDisk = found.isOnDataDisk();
                return found.listing();
              });
    }

    private Future<Void> consider(Listing found) {
      if (!found.isAheadOf(status.revision())
          && !(leads(status) && own.isDue(found, clock.get()))) {
        return note(found);
      }
      // The read waits until this member has every committed write, and fails without a quorum.
      return ReplicaSource.ask(replica, new Request.MemberList(true), Reply.Members.class)
          .compose(members -> askStatus())
          .transform(
              read -> {
                // Ordinary during a start or an election, and no fault of the directory.
                isPostponed =
                    read.failed()
                        || read.result().clusterId() != clusterId
                        || read.result().management().awaitsHistory();
                return isPostponed ? Future.succeededFuture() : act(found, read.result());
              });
    }

    private Future<Void> act(Listing found, MemberStatus current) {
      if (found.isAheadOf(current.revision())) {
        return pin(found, current).compose(done -> act(Listing.EMPTY, current));
      }
      own.looked(found, clock.get());
      boolean mustWrite = leads(current) && own.isDue(found, clock.get());
      return mustWrite ? write(current) : Future.succeededFuture();
    }

    private Future<Void> pin(Listing found, MemberStatus current) {
      return BackupVerticle.this
          .<Void>onDirectory(
              running -> {
                directory.pin(found, running);
                return null;
              })
          .andThen(
              ifSucceeded(
                  done ->
                      LOG.warn(
                          "pinned the backups of an earlier cluster with this ID directory={} count={} newest={} currentRevision={}",
                          directory,
                          found.all().size(),
                          found.all().get(found.all().size() - 1).fileName(),
                          current.revision())));
    }

    private Future<Void> write(MemberStatus current) {
      Moment start = clock.get();
      BackupDirectory.Order order =
          BackupDirectory.Order.of(current, Instant.ofEpochMilli(start.clockMillis()));
      return onDirectory(
              running -> {
                try (ReplicaSource source = new ReplicaSource(context, replica, running)) {
                  return directory.write(order, source, running);
                }
              })
          .compose(
              backup -> {
                Moment now = clock.get();
                own.wrote(backup, start, now);
                LOG.info(
                    "backup written directory={} file={} millis={}",
                    directory,
                    backup.fileName(),
                    now.millisSince(start));
                return look(running -> directory.prune(backup, config.kept(), running));
              })
          .compose(this::note);
    }

    private Future<Void> note(Listing found) {
      own.looked(found, clock.get());
      return Future.succeededFuture();
    }

    /**
     * @param failure null for none
     */
    private void end(Throwable failure) {
      if (isStopped || isPostponed) {
        return;
      }
      if (failure != null) {
        String reason = explain(BackupDirectory.reason(failure));
        count(reason, own.failed(reason, clock.get()));
      } else if (own.succeeded()) {
        LOG.info("backup directory works again directory={}", directory);
      }
    }
  }
}
