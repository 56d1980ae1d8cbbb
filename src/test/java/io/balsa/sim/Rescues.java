package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.BackupOffer;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.restore.Survivor;
import io.balsa.sim.Histories.History;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The backups of a {@link ManagedWorld}, and the work on files behind its restores and recoveries.
 * It tells {@link Histories} what each must keep.
 */
final class Rescues {
  /** A backup, and the writes that were acknowledged before it. */
  record Saved(Bytes file, long clusterId, long revision, History history, List<Bytes> writes) {}

  /** What each host finds at {@code restore-from}. */
  final Map<SimHost, Saved> backups = new HashMap<>();

  /** The hosts that cannot read their backup. */
  final Set<SimHost> unreadable = new HashSet<>();

  /** Whether a recovery fails, as for lack of disk space. */
  boolean failsToRecover;

  private final ManagedWorld world;

  Rescues(ManagedWorld world) {
    this.world = world;
  }

  Saved backUp() {
    SimHost host = world.leader();
    History history = host.disk.history;
    List<Bytes> writes = List.copyOf(history.acknowledged);
    long revision = history.revision;
    Reply.BackupPart part = (Reply.BackupPart) world.call(host, new Request.BackupOpen());
    Bytes file = part.data();
    while (!part.last()) {
      part = (Reply.BackupPart) world.call(host, new Request.BackupNext(part.backup()));
      file = file.append(part.data());
    }
    return new Saved(file, host.disk.clusterId, revision, history, writes);
  }

  BackupOffer offer(SimHost host) {
    Saved saved = backups.get(host);
    if (unreadable.contains(host)) {
      return BackupOffer.notReady(BackupOffer.State.UNUSABLE, "it is unreadable");
    }
    return saved == null
        ? BackupOffer.notReady(BackupOffer.State.MISSING, "it is missing")
        : new BackupOffer(BackupOffer.State.READY, host.name, saved.clusterId(), saved.revision());
  }

  /** Returns the new data. The cluster must have all that the newest backup on any host has. */
  SimDisk restore(SimProcess founder, Identity identity) throws StorageException {
    Violation.unless(
        world.hosts.stream().allMatch(host -> host.disk.clusterId == 0),
        "%s restores beside an instance with data",
        founder.host.name);
    SimDisk disk = world.emptyDisk();
    try (MemberStore store = open(disk, identity)) {
      Origin.fresh()
          .restoredFrom(backups.get(founder.host).file())
          .restore(store, List.of(info(founder, identity)));
    }
    Saved newest =
        world.hosts.stream()
            .filter(backups::containsKey)
            .map(backups::get)
            .max(Comparator.comparingLong(Saved::revision))
            .orElseThrow();
    begin("restored", disk, newest.history(), newest.writes());
    return disk;
  }

  /** Returns the new data. The cluster must have all that any instance in reach has applied. */
  SimDisk recover(SimProcess survivor) throws StorageException {
    History history = survivor.disk.history;
    List<SimProcess> reached =
        Stream.concat(Stream.of(survivor), world.running().stream())
            .filter(each -> each.disk.history == history && !world.isCut(survivor.url, each.url))
            .toList();
    List<Bytes> writes =
        history.acknowledged.stream()
            .filter(
                key -> reached.stream().anyMatch(each -> each.engine.state().store().contains(key)))
            .toList();
    Identity identity = new Identity(drawId(), drawId(), survivor.host.name);
    SimDisk old = new SimDisk(survivor.disk.files.copy());
    old.files.restart(1);
    SimDisk disk = world.emptyDisk();
    try (MemberStore log = open(old, survivor.engine.identity);
        MemberStore fresh = open(disk, identity)) {
      copyValues(old, disk);
      Survivor.read(log, fresh, MachineCode.NONE, Progress.NONE).found(info(survivor, identity));
    }
    begin("recovered", disk, history, writes);
    return disk;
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
