package io.balsa.restore;

import io.balsa.backupstore.StoredFile;
import io.balsa.config.InitialCluster;
import io.balsa.config.RestoreConfig;
import io.balsa.data.MalformedException;
import io.balsa.data.Revisions;
import io.balsa.data.Text;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.mvcc.NoValues;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/**
 * Creates the data directories of a new cluster from a snapshot file: one of Balsa, or one of etcd
 * 3.4 or later. Each member uses the same file. Blocks for the disk. The keys must fit into the
 * heap, the values need not.
 */
public final class Restoration {
  private static final int PASSES = 3; // Checksum, contents, and then the values too.

  private Restoration() {}

  /**
   * The contents of a snapshot file.
   *
   * @param clusterId of the cluster that was saved, 0 for one of etcd
   * @param index of the last log entry whose effect is in the file
   * @param bytes of the file
   * @param sha256 in hexadecimal
   * @param machines the active version of each state machine
   */
  public record Contents(
      long clusterId,
      long index,
      long revision,
      long keys,
      long bytes,
      String sha256,
      SortedMap<String, Integer> machines) {
    /** Roughly the first revision of a cluster that is restored from it and starts at this time. */
    public long nextRevision(long clockMillis) {
      return Math.max(revision + Revisions.MARGIN, ClusterState.revisionAt(clockMillis));
    }
  }

  /**
   * How to read a snapshot file.
   *
   * @param skipHashCheck whether its checksum may be missing or wrong
   * @param progress follows all passes over the file together
   */
  public record Reading(boolean skipHashCheck, Progress progress) {
    /** With its checksum, and in silence. */
    public static final Reading DEFAULT = new Reading(false, Progress.NONE);

    private Progress pass(int number, int passes) {
      return (done, total) -> progress.reached((number * total + done) / passes, total);
    }
  }

  /** As {@link #inspect(Path, Reading)}, by default. */
  public static Contents inspect(Path file) throws StorageException {
    return inspect(file, Reading.DEFAULT);
  }

  /**
   * Reads a whole file and verifies its checksum.
   *
   * @throws StorageException if it cannot be read or is damaged
   */
  public static Contents inspect(Path file, Reading reading) throws StorageException {
    return inspect(StoredFile.of(file), reading);
  }

  static Contents inspect(StoredFile file, Reading reading) throws StorageException {
    return inspect(file, reading, 2);
  }

  private static Contents inspect(StoredFile path, Reading reading, int passes)
      throws StorageException {
    try (BackupFile file = new BackupFile(path, reading.skipHashCheck())) {
      String sha256 = file.sha256(!reading.skipHashCheck(), reading.pass(0, passes));
      Backup backup =
          Backup.read(file.file(), file.contentBytes(), new NoValues(), reading.pass(1, passes));
      return new Contents(
          backup.origin().clusterId(),
          backup.origin().applied().index(),
          backup.revision(),
          backup.keys(),
          file.fileBytes(),
          sha256,
          backup.state().machines().active());
    } catch (MalformedException e) {
      throw unreadable(path, e);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot read " + path, e);
    } catch (OutOfMemoryError e) {
      throw tooLarge(path);
    }
  }

  /** As {@link #restore(Path, RestoreConfig, Reading)}, by default. */
  public static Contents restore(Path file, RestoreConfig config) throws StorageException {
    return restore(file, config, Reading.DEFAULT);
  }

  /**
   * Creates the data of one member of a new cluster. Its ids depend on the configuration and the
   * file, so members of other clusters, restored or not, are never mistaken for members of this
   * one.
   *
   * <p>The data directory may exist and have other files: a mounted volume may have a {@code
   * lost+found}. New files get the owner of the directory.
   *
   * @throws StorageException if the file is damaged, or the directory has data of a member; then
   *     nothing is changed
   */
  public static Contents restore(Path path, RestoreConfig config, Reading reading)
      throws StorageException {
    StoredFile file = StoredFile.of(path);
    Path directory = DataDir.rootOf(config.dataDir());
    refuseUsed(directory);
    Contents contents;
    boolean isNew = Files.notExists(directory);
    boolean isDone = false;
    LocalFileSystem files = new LocalFileSystem();
    DataDir taken = DataDir.open(files, directory);
    try {
      refuseUsed(directory);
      // First of all: if this process is killed, no member may take the directory for empty.
      Path marker = taken.root().resolve(DataDir.RESTORING);
      boolean wasInterrupted = files.exists(marker);
      files.createDirectories(marker);
      files.syncDirectory(directory);
      Path draft = marker.resolve("draft");
      try {
        for (String left : files.list(marker)) {
          Drafts.delete(marker.resolve(left));
        }
        contents = inspect(file, reading, PASSES);
        write(file, contents, config, reading, draft);
        Drafts.giveToOwner(directory, directory.resolve("lock"), draft);
        files.renameDurably(draft.resolve("member"), directory.resolve("member"));
        isDone = true;
      } finally {
        taken.checkHeld(); // Otherwise the draft may be that of another restore.
        Drafts.delete(isDone || !wasInterrupted ? marker : draft);
      }
    } catch (OutOfMemoryError e) {
      throw tooLarge(file);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot restore into " + directory, e);
    } finally {
      taken.close();
      if (isNew && !isDone && taken.isHeld()) {
        Drafts.delete(directory);
      }
    }
    return contents;
  }

  /**
   * Founds a cluster of one voter in an empty data directory, which the caller holds. After a crash
   * it is complete, or empty but for a draft.
   *
   * @throws StorageException if the file is damaged; then nothing is changed
   */
  public static Contents restore(
      JoinStep.Restore step,
      StoredFile file,
      DataDir directory,
      List<String> peerUrls,
      Progress progress)
      throws StorageException {

    long beganMillis = System.currentTimeMillis();
    return replace(
        directory,
        file,
        step.identity(),
        restorer -> restorer.found(step, peerUrls, beganMillis),
        progress);
  }

  /**
   * Turns a stopped survivor into a cluster of one voter that continues from a backup. The
   * survivor's files move to {@link DataDir#REPLACED} only after the backup has been verified and
   * read. What an earlier recovery has kept there is deleted.
   *
   * @throws StorageException if the file is corrupt or unreadable; then nothing is changed
   */
  public static Contents recover(
      JoinStep.Recover step,
      StoredFile file,
      Path dataDir,
      List<String> peerUrls,
      Progress progress)
      throws StorageException {
    long beganMillis = System.currentTimeMillis();
    try (DataDir directory = DataDir.open(new LocalFileSystem(), dataDir)) {
      Identity old =
          directory
              .identity()
              .filter(found -> found.memberId() == step.request().survivor())
              .orElseThrow(
                  () ->
                      new StorageException(
                          Text.format(
                              "data directory %s does not hold member %x",
                              dataDir, step.request().survivor())));
      directory.discard(DataDir.RECOVERING);
      return replace(
          directory,
          file,
          LostMajority.successorOf(old),
          restorer -> restorer.found(step, peerUrls, beganMillis),
          progress);
    }
  }

  private static Contents replace(
      DataDir directory, StoredFile file, Identity identity, Founder founder, Progress progress)
      throws StorageException {
    Reading reading = new Reading(false, progress);
    Path draft = directory.root().resolve(DataDir.RECOVERING);
    try {
      Contents contents = inspect(file, reading, PASSES);
      write(file, identity, founder, reading, draft);
      if (directory.identity().isPresent()) {
        directory.discard(DataDir.REPLACED);
      }
      directory.replaceBy(draft);
      return contents;
    } catch (OutOfMemoryError e) {
      throw tooLarge(file);
    } finally {
      directory.discard(DataDir.RECOVERING);
    }
  }

  private static StorageException tooLarge(StoredFile file) {
    return new StorageException(
        Text.format(
            "snapshot: the keys of %s do not fit into a heap of %d MiB: run java with a larger -Xmx",
            file, Runtime.getRuntime().maxMemory() >> 20));
  }

  private static void refuseUsed(Path directory) throws StorageException {
    try {
      DataDir.refuseForeign(new LocalFileSystem(), directory);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot read " + directory, e);
    }
    if (Files.exists(directory.resolve("member"))) {
      throw new StorageException(
          Text.format(
              "data directory %s already has data: choose another one, or move %s aside",
              directory, directory.resolve("member")));
    }
  }

  private static void write(
      StoredFile path, Contents contents, RestoreConfig config, Reading reading, Path draft)
      throws StorageException {
    InitialCluster named = config.initialCluster();
    InitialCluster cluster = named.restoredFrom(startOf(contents));
    long self =
        cluster
            .member(config.name())
            .orElseThrow(() -> new IllegalArgumentException("no founder is " + config.name()))
            .id();
    Identity identity = new Identity(cluster.clusterId(), self, config.name());
    write(path, identity, restorer -> restorer.found(cluster.members()), reading, draft);
  }

  private interface Founder {
    void found(Restorer restorer) throws StorageException;
  }

  private static void write(
      StoredFile path, Identity identity, Founder founder, Reading reading, Path draft)
      throws StorageException {
    try (MemberStore store = Drafts.open(draft, identity);
        BackupFile file = new BackupFile(path, reading.skipHashCheck())) {
      Restorer restorer = new Restorer(store);
      restorer.read(file.file(), file.contentBytes(), reading.pass(PASSES - 1, PASSES));
      founder.found(restorer);
    } catch (MalformedException e) {
      throw unreadable(path, e);
    } catch (IOException e) {
      throw new StorageException("snapshot: cannot read " + path, e);
    }
  }

  /**
   * Identifies the initial data of the founders. Release 0.1.0 used the checksum alone and kept the
   * revision, so a member restored by it has other data and must get other ids.
   */
  private static String startOf(Contents contents) {
    return Text.format("%s at %d", contents.sha256(), contents.revision() + Revisions.MARGIN);
  }

  private static StorageException unreadable(StoredFile file, MalformedException e) {
    return new StorageException(
        Text.format("snapshot: %s cannot be read: %s", file, e.getMessage()));
  }
}
