package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.mvcc.Store;
import io.balsa.restore.Restorer;
import io.balsa.restore.Survivor;
import io.balsa.sim.Histories.History;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.MemoryFile;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Performs the file operations of restores and recoveries in a {@link ManagedWorld}, and checks
 * that each was allowed. It tells {@link Histories} which writes the new cluster must keep.
 */
final class DisasterRecoveries {
  /** How a cluster began; {@code order} is empty for a recovery. */
  private record Begun(
      long nanos, History from, long clusterId, Optional<RestoreRequest> order, String file) {}

  private static final long LISTING_MILLIS = 15_000; // A round of probes may take that long.
  private static final long ASKED_NANOS = 2 * Timeline.SECONDS;

  /** Whether a recovery fails, as for lack of disk space. */
  boolean failsToRecover;

  /** How long a recovery takes, during which the survivor does not respond. */
  long recoveryNanos;

  /** Runs when an instance has decided to recover or to restore. */
  Runnable onDecision = () -> {};

  /** How long an instance still responds as before, after that decision. */
  long decisionNanos;

  private final ManagedWorld world;
  private final List<Begun> begun = new ArrayList<>();
  // The restore request in the settings when each member last knew a leader.
  private final Map<SimDisk, Optional<RestoreRequest>> ledUnder = new HashMap<>();

  private final Map<SimDisk, Optional<RecoveryRequest>> ledWithRecovery = new HashMap<>();
  private final Map<Long, Long> ledNanos = new HashMap<>(); // When each cluster last had a leader.
  private final Map<RecoveryRequest, Long> recoveredNanos = new HashMap<>();

  DisasterRecoveries(ManagedWorld world) {
    this.world = world;
  }

  /** Restores a backup, and returns the disk with the new data. */
  SimDisk restore(ManagedProcess founder, JoinStep.Restore step) throws StorageException {
    SimBackups.Taken taken = world.volume.at(step.backup().detail());
    judgeRestore(founder, step.backup().ranking().orElseThrow(), taken);
    SimDisk disk =
        fromBackup(
            taken,
            step.identity(),
            restorer -> restorer.found(step, List.of(founder.url), world.wallMillis()));
    begun.add(
        new Begun(
            world.timeline.now(),
            taken.history(),
            disk.clusterId,
            founder.managed.restore(),
            taken.facts().path()));
    begin("restored", disk, taken.history(), taken.writes());
    return disk;
  }

  private interface Founding {
    void found(Restorer restorer) throws StorageException;
  }

  private SimDisk fromBackup(SimBackups.Taken taken, Identity identity, Founding founding)
      throws StorageException {
    SimDisk disk = world.emptyDisk();
    try (MemberStore store = open(disk, identity)) {
      Restorer restorer = new Restorer(store);
      restorer.read(new MemoryFile(taken.file()), taken.file().length(), Progress.NONE);
      founding.found(restorer);
    } catch (IOException | MalformedException e) {
      throw new Violation("a backup cannot be restored", e);
    }
    return disk;
  }

  /**
   * Checks that a newer backup is skipped only at an operator's request, once per request, and with
   * a warning.
   */
  private void judgeRestore(
      ManagedProcess founder, BackupOffer.RankingInfo rankingInfo, SimBackups.Taken taken) {
    String path = taken.facts().path();
    boolean isNewest =
        world.hosts.stream()
            .flatMap(host -> world.volume.on(host).stream())
            .allMatch(other -> other.facts().takenMillis() <= taken.facts().takenMillis());
    Violation.unless(
        isNewest || (rankingInfo.request().path().equals(path) && !rankingInfo.caution().isEmpty()),
        "%s restores %s over a newer backup without a word",
        founder.host.name,
        path);
    Violation.unless(
        isNewest
            || rankingInfo.request().isAlways()
            || begun.stream()
                .filter(
                    each ->
                        each.order().equals(founder.managed.restore()) && each.file().equals(path))
                .noneMatch(
                    each ->
                        world.volume.shared.stream()
                            .anyMatch(it -> it.facts().clusterId() == each.clusterId())),
        "the order %s acts twice",
        rankingInfo.request());
  }

  /** Records that the member currently knows a leader. */
  void led(ManagedProcess process) {
    ledUnder.put(process.disk, process.managed.restore());
    ledWithRecovery.put(process.disk, process.managed.recovery());
    ledNanos.put(process.disk.clusterId, world.timeline.now());
  }

  /** Checks that advice to recover does not pass over a backup with more of the log. */
  void judgeAdvice(RecoveryRequest advised) {
    for (SimBackups.Taken taken : world.volume.shared) {
      boolean wasListed = taken.facts().takenMillis() < world.wallMillis() - LISTING_MILLIS;
      Violation.unless(
          !wasListed
              || taken.facts().clusterId() != advised.clusterId()
              || SimBackups.indexOf(taken.file()) <= advised.last().index(),
          "the advice recover=%s is silent on the newer backup %s",
          advised,
          taken.facts().path());
    }
  }

  /**
   * Checks a member that starts its engine. Its new setting must not name a recovery that has
   * replaced its leaderless cluster.
   */
  void judgeReturn(ManagedProcess process, long askedNanos) {
    Optional<RecoveryRequest> order = process.managed.recovery();
    if (order.isEmpty()
        || order.get().clusterId() != process.disk.clusterId
        || ledWithRecovery.getOrDefault(process.disk, order).equals(order)
        || !world.recovery.equals(order)) {
      return;
    }
    long recovered = recoveredNanos.getOrDefault(order.get(), Long.MAX_VALUE);
    Violation.unless(
        recovered > askedNanos || ledNanos.get(process.disk.clusterId) > recovered,
        "the replaced voter %s starts its engine",
        process.host.name);
  }

  /**
   * Checks which writes a member gives up when it sets its data aside to join a successor cluster.
   */
  void judgeFollower(ManagedProcess process) {
    History history = process.disk.history;
    Optional<Begun> successor =
        begun.stream().filter(each -> each.from() == history).reduce((earlier, later) -> later);
    if (successor.isEmpty() || process.disk.runs.isEmpty()) {
      return;
    }
    Store own = process.disk.runs.get(process.disk.runs.size() - 1).engine.state().store();
    history.sentAt.forEach(
        (key, sentNanos) -> {
          if (own.contains(key)) {
            judgeLoss(process, successor.get(), key, sentNanos);
          }
        });
  }

  private void judgeLoss(ManagedProcess process, Begun successor, Bytes key, long sentNanos) {
    String name = process.host.name;
    // A member cannot know the time of a write that it received only while catching up.
    Violation.unless(
        sentNanos < successor.nanos()
            || process.disk.runs.stream().noneMatch(run -> run.wasReadyAt(sentNanos)),
        "%s gives up the write %s, which was acknowledged after its successor began",
        name,
        key);
    Violation.unless(
        successor.order().isEmpty()
            || world.volume.at(successor.file()).writes().contains(key)
            || sentNanos / Timeline.MILLIS + world.epochMillis
                <= world.volume.at(successor.file()).facts().takenMillis() + 3_000
            || (process.managed.restore().isPresent()
                && !process.managed.restore().equals(ledUnder.get(process.disk))),
        "%s gives up the write %s for a backup, without a new order",
        name,
        key);
  }

  /**
   * Recovers from the survivor's log, and returns the disk with the new data. The new cluster must
   * keep every write that a reachable instance has applied.
   */
  SimDisk recover(SimProcess survivor, JoinStep.Recover step) throws StorageException {
    judgeRecovery(survivor);
    recoveredNanos.put(step.request(), world.timeline.now());
    History history = survivor.disk.history;
    // The survivor based its decision on the responses to its last probe rounds.
    long askedNanos = world.timeline.now() - ASKED_NANOS;
    List<SimProcess> reached =
        Stream.concat(Stream.of(survivor), world.running().stream())
            .filter(each -> each.disk.history == history && !world.isCut(survivor.url, each.url))
            .filter(each -> !world.wasLinkCutSince(askedNanos, survivor.url, each.url))
            .toList();
    List<Bytes> writes =
        history.acknowledged.stream()
            .filter(
                key -> reached.stream().anyMatch(each -> each.engine.state().store().contains(key)))
            .toList();
    Identity identity = new Identity(drawId(), drawId(), survivor.host.name);
    if (step.backup().isPresent()) {
      SimBackups.Taken taken = world.volume.at(step.backup().get());
      SimDisk disk =
          fromBackup(
              taken,
              identity,
              restorer -> restorer.found(step, List.of(survivor.url), world.wallMillis()));
      begun.add(new Begun(world.timeline.now(), history, disk.clusterId, Optional.empty(), ""));
      world.count("recovered from a backup");
      begin(
          "recovered",
          disk,
          history,
          Stream.concat(taken.writes().stream(), writes.stream()).distinct().toList());
      return disk;
    }
    SimDisk old = new SimDisk(survivor.disk.files.copy());
    old.files.restart(1);
    SimDisk disk = world.emptyDisk();
    try (MemberStore log = open(old, survivor.engine.identity);
        MemberStore fresh = open(disk, identity)) {
      copyValues(old, disk);
      Survivor.read(log, fresh, MachineCode.NONE, Progress.NONE)
          .found(info(survivor, identity), step.clusterVersion(), world.wallMillis());
    }
    begun.add(new Begun(world.timeline.now(), history, disk.clusterId, Optional.empty(), ""));
    begin("recovered", disk, history, writes);
    return disk;
  }

  private void judgeRecovery(SimProcess survivor) {
    long sinceNanos = world.timeline.now() - 2 * world.voterTimeoutMillis * Timeline.MILLIS;
    List<Long> voters = survivor.engine.state().confState().voters();
    long inReach =
        world.running().stream()
            .filter(
                each ->
                    each.disk.history == survivor.disk.history
                        && voters.contains(each.host.memberId()))
            .filter(each -> each.startedNanos < sinceNanos && !each.wasPausedSince(sinceNanos))
            .filter(each -> !world.wasLinkCutSince(sinceNanos, survivor.url, each.url))
            .count();
    Violation.unless(
        2 * inReach <= voters.size(),
        "%s recovers beside a majority of the voters",
        survivor.host.name);
  }

  private void begin(String event, SimDisk disk, History from, List<Bytes> writes) {
    world.count(event);
    world.note(event + " as cluster " + Long.toHexString(disk.clusterId));
    world.histories.restore(from, writes, disk.clusterId);
    world.succeededBy(disk.clusterId);
  }

  private long drawId() {
    return world.random.nextLong(1L << 32, Long.MAX_VALUE);
  }

  private MemberStore open(SimDisk disk, Identity identity) throws StorageException {
    disk.clusterId = identity.clusterId();
    return disk.open(DataDir.open(disk.files, SimDisk.DIRECTORY), identity, world.random);
  }

  private static MemberInfo info(SimProcess process, Identity identity) {
    return new MemberInfo(identity.memberId(), identity.name(), List.of(process.url), List.of());
  }

  private static void copyValues(SimDisk from, SimDisk to) {
    Path values = SimDisk.DIRECTORY.resolve("member/values");
    try {
      to.files.createDirectories(values);
      for (Path file : from.files.allFiles()) {
        if (file.startsWith(values)) {
          try (StoreFile copy = to.files.create(file)) {
            copy.write(ByteBuffer.wrap(from.files.content(file)), 0);
            copy.force(true);
          }
        }
      }
      to.files.syncDirectory(values);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
