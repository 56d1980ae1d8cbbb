package io.balsa.restore;

import io.balsa.config.InitialCluster;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput.KeepLeaderLoss;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Turns a survivor of a cluster that has lost its majority into a cluster of its own. Blocks for
 * the disk. The keys must fit into the heap, the values need not.
 *
 * <p>The caller {@link #open opens} the data directory, decides by its {@link #contents}, may call
 * {@link #found}, and closes this. Everything is prepared beside the data, which stay as they are
 * until {@link #found} replaces them all at once.
 */
public final class LostMajority implements AutoCloseable {
  private final DataDir directory;
  private final Path draft;
  private final Identity old;
  private final Identity identity;
  private MemberStore store; // Of the new cluster.
  private Survivor survivor;
  private Contents contents;

  private LostMajority(DataDir directory) throws StorageException {
    this.directory = directory;
    this.draft = directory.root().resolve(DataDir.RECOVERING);
    this.old = directory.identity().orElseThrow();
    this.identity = successorOf(old);
  }

  /**
   * Carries out an order in the data directory of a stopped member. What an earlier recovery has
   * kept is deleted.
   *
   * @return the contents that the new cluster begins with
   * @throws StorageException also if the directory is not what the order names; then nothing is
   *     changed
   */
  public static Contents recover(
      Path dataDir, JoinStep.Recover step, MachineCode code, Progress progress)
      throws StorageException {
    try (LostMajority lost = open(dataDir, code, progress)) {
      RecoveryRequest order = step.request();
      RecoveryRequest found = lost.survivor.order();
      if (!found.equals(order)) {
        throw new StorageException(
            Text.format("data directory %s has the log of %s, not of %s", dataDir, found, order));
      }
      lost.directory.discard(DataDir.REPLACED);
      lost.found(step.clusterVersion());
      return lost.contents;
    }
  }

  /** Returns the identity under which a survivor continues. */
  static Identity successorOf(Identity old) {
    return new Identity(newId(), newId(), old.name());
  }

  /** Random, because several survivors may be recovered by mistake. */
  private static long newId() {
    long id = new SecureRandom().nextLong();
    return InitialCluster.isReserved(id) ? newId() : id;
  }

  /**
   * Takes the data directory of a stopped member and reads it.
   *
   * @param code runs the machine commands in its log
   * @throws StorageException if it has no data of a member, or damaged data, or a process uses it,
   *     or a command cannot be run; then nothing is changed
   */
  public static LostMajority open(Path dataDir, MachineCode code, Progress progress)
      throws StorageException {
    LocalFileSystem files = new LocalFileSystem();
    try {
      if (!DataDir.isUsed(files, DataDir.rootOf(dataDir))) {
        throw new StorageException(
            Text.format("data directory %s has no data of a member", dataDir));
      }
    } catch (IOException e) {
      throw new StorageException("storage: cannot read " + dataDir, e);
    }
    DataDir directory = DataDir.open(files, dataDir);
    LostMajority opened;
    try {
      opened = new LostMajority(directory);
    } catch (StorageException | RuntimeException e) {
      directory.close();
      throw e;
    }
    try {
      opened.read(code, progress);
      return opened;
    } catch (OutOfMemoryError e) {
      opened.close();
      throw new StorageException(
          Text.format(
              "storage: the keys of %s do not fit into a heap of %d MiB: run java with a larger -Xmx",
              dataDir, Runtime.getRuntime().maxMemory() >> 20));
    } catch (IOException e) {
      opened.close();
      throw new StorageException("storage: cannot copy " + dataDir, e);
    } catch (StorageException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  private void read(MachineCode code, Progress progress) throws IOException, StorageException {
    Drafts.delete(draft); // Left by an interrupted run.
    Path data = directory.root().resolve("member");
    Path copy = draft.resolve("old").resolve("member");
    copy(data, copy, false);
    copy(data.resolve("wal"), copy.resolve("wal"), false); // Opening a log changes it.
    copy(data.resolve("snap"), copy.resolve("snap"), true);
    store = Drafts.open(draft.resolve("new"), identity);
    copy(data.resolve("values"), draft.resolve("new").resolve("member").resolve("values"), true);
    Optional<Instant> leaderLost;
    try (MemberStore log = Drafts.open(draft.resolve("old"), old)) {
      survivor = Survivor.read(log, store, code, progress);
      leaderLost = leaderLost(log);
    }
    if (!survivor.hasState()) {
      throw new StorageException(
          Text.format("%s has not received any data from its cluster yet", old));
    }
    contents =
        new Contents(
            survivor.voters().stream().map(MemberInfo::name).sorted().toList(),
            survivor.last().index(),
            survivor.last().term(),
            survivor.committedIndex(),
            leaderLost,
            survivor.revision(),
            survivor.keys(),
            survivor.machines());
  }

  /** Empty if there was a leader when the member ended, or nothing was kept. */
  private static Optional<Instant> leaderLost(MemberStore log) throws StorageException {
    Optional<Bytes> kept = log.scratch(KeepLeaderLoss.FILE).read();
    try {
      long since = kept.isEmpty() ? 0 : KeepLeaderLoss.of(kept.get()).sinceMillis();
      return since == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(since));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /**
   * Copies the files of a directory, durably.
   *
   * @param written whether they never change, so that both directories may have the same
   */
  private static void copy(Path from, Path to, boolean written) throws IOException {
    LocalFileSystem files = new LocalFileSystem();
    if (!files.exists(from)) {
      return; // Release 0.1.0 had no values.
    }
    files.createDirectories(to);
    try (Stream<Path> all = Files.list(from)) {
      for (Path file : all.toList()) {
        // Files.isRegularFile would skip a log segment after an I/O error, and so lose its writes.
        if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
          continue;
        }
        Path target = to.resolve(file.getFileName());
        if (!written || !link(file, target)) {
          Files.copy(file, target);
          try (FileChannel copied = FileChannel.open(target, StandardOpenOption.WRITE)) {
            copied.force(true);
          }
        }
      }
    }
    files.syncDirectory(to);
  }

  /** Returns false where the file system has no links. */
  private static boolean link(Path file, Path target) {
    try {
      Files.createLink(target, file);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** Whose data these are, in the cluster that lost its majority. */
  public Identity old() {
    return old;
  }

  /**
   * Whether the survivor is a quorum by itself. Names do not tell: a learner may have the voter's.
   */
  public boolean isOnlyVoter() {
    return survivor.voters().stream().map(MemberInfo::id).toList().equals(List.of(old.memberId()));
  }

  /** Whether the lost cluster managed its own members. */
  public boolean wasManaged() {
    return survivor.isManaged();
  }

  /**
   * What the survivor has.
   *
   * @param voters the names of its cluster's voters, as far as it knows
   * @param lastIndex of the last entry of its log
   * @param committedIndex of the last entry that it knows to be committed
   * @param leaderLost when it lost its last leader, if it was running then
   * @param machines the active version of each state machine
   */
  public record Contents(
      List<String> voters,
      long lastIndex,
      long lastTerm,
      long committedIndex,
      Optional<Instant> leaderLost,
      long revision,
      long keys,
      SortedMap<String, Integer> machines) {
    public Contents {
      voters = List.copyOf(voters);
    }
  }

  /** What the member has. */
  public Contents contents() {
    return contents;
  }

  /**
   * Makes the member the only one of a new cluster. After a crash its data directory has the old
   * data or the new ones. The old ones stay in it, under {@link DataDir#REPLACED}.
   *
   * @return whose data these are now
   */
  public Identity found() throws StorageException {
    return found(ClusterVersion.LATEST);
  }

  private Identity found(int clusterVersion) throws StorageException {
    List<String> peerUrls =
        survivor.member(old.memberId()).map(MemberInfo::peerUrls).orElse(List.of());
    survivor.found(
        new MemberInfo(identity.memberId(), identity.name(), peerUrls, List.of()),
        clusterVersion,
        System.currentTimeMillis());
    closeStore();
    try {
      Drafts.giveToOwner(directory.root(), draft.resolve("new"));
    } catch (IOException e) {
      throw new StorageException("storage: cannot set the owner of " + draft, e);
    }
    directory.replaceBy(draft.resolve("new"));
    return identity;
  }

  private void closeStore() throws StorageException {
    if (store != null) {
      MemberStore closing = store;
      store = null;
      closing.close();
    }
  }

  /** Deletes what was prepared, and gives the data directory back. */
  @Override
  public void close() throws StorageException {
    try {
      closeStore();
      Drafts.delete(draft);
    } finally {
      directory.close();
    }
  }
}
