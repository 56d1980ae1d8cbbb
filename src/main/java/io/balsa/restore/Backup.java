package io.balsa.restore;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.backup.EtcdBackupReader;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Values;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The state of a cluster as a file to be kept, out of which a {@link Restorer} founds another
 * cluster: a database of etcd ({@link io.balsa.engine.backup}), or what release 0.1.0 wrote.
 * Whoever passes it on puts the SHA-256 of all that behind it, as etcd does.
 *
 * @param origin where it comes from
 */
public record Backup(Origin origin, StateMachine state) {
  private static final int PART_BYTES = 256 * 1024;

  /**
   * Where a backup comes from.
   *
   * @param clusterId 0 for one of etcd
   * @param applied the last entry of its log that is in it
   */
  public record Origin(long clusterId, EntryId applied, BackupLabel label) {}

  /**
   * Reads a backup.
   *
   * @param length without the checksum behind it
   * @param values takes the values
   */
  public static Backup read(StoreFile file, long length, Values values, Progress progress)
      throws IOException, MalformedException, StorageException {
    if (FramedBackup.isAt(file)) {
      return readFrames(file, length, values, progress);
    }
    EtcdBackupReader.Contents found = EtcdBackupReader.read(file, length, values, progress);
    Snapshot last = new Snapshot(found.applied(), ConfState.ofVoters(List.of()));
    return new Backup(
        new Origin(found.clusterId(), found.applied(), found.label()),
        StateMachine.genesis(last, List.of(), found.keys(), found.users()));
  }

  private static Backup readFrames(StoreFile file, long length, Values values, Progress progress)
      throws IOException, MalformedException, StorageException {
    FramedBackup frames = new FramedBackup(values);
    ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
    for (long at = 0; at < length; at += part.limit()) {
      part.clear().limit((int) Math.min(PART_BYTES, length - at));
      if (file.read(part, at) < part.limit()) {
        throw new MalformedException("it became shorter");
      }
      frames.accept(Bytes.copyOf(part.array(), 0, part.limit()));
      progress.reached(at, length);
    }
    return frames.finish();
  }

  /** The store's revision. */
  public long revision() {
    return state.store().revision();
  }

  /** How many keys there are. */
  public long keys() {
    return state.store().keys();
  }
}
