package io.balsa.engine.backup;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.mvcc.ItemLoader;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.Values;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthState;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.lease.Lease;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.bolt.BoltReader;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads a backup that Balsa wrote, or the database of an etcd 3.4 or later: its present keys,
 * leases, users and roles. The past is passed over, so the changes are read from the newest to the
 * oldest: of each key only the last one counts, and no value is kept in vain.
 */
public final class EtcdBackupReader {
  private static final int PROGRESS_PAGES = 64;
  private static final long REVISION_MAX = 1L << 62; // Above, there is no room to go on.

  /**
   * What a backup holds.
   *
   * @param clusterId 0 where it is not known
   * @param applied the last entry of the log that is in it
   * @param keys as if everything before their revision were compacted
   */
  public record Contents(
      long clusterId, EntryId applied, BackupLabel label, Store keys, Auth users) {}

  private final BoltReader database;
  private final Values values;
  private final long length;
  private final Progress progress;
  private final Map<Bytes, Bytes> meta = new TreeMap<>();
  private final OwnState own; // Null if it was an etcd that wrote last.
  private ItemLoader items; // Null before the revision is known.
  private long pagesTold;

  private EtcdBackupReader(StoreFile file, long length, Values values, Progress progress)
      throws IOException, MalformedException {
    this.database = new BoltReader(file, length);
    this.values = values;
    this.length = length;
    this.progress = progress;
    this.own = OwnState.read(database, values);
  }

  /**
   * Reads a whole database.
   *
   * @param length of the database: the file may have a checksum behind it
   * @param values takes the values
   */
  public static Contents read(StoreFile file, long length, Values values, Progress progress)
      throws IOException, MalformedException, StorageException {
    return new EtcdBackupReader(file, length, values, progress).read();
  }

  private Contents read() throws IOException, MalformedException, StorageException {
    for (String bucket : EtcdSchema.BUCKETS_READ) {
      if (!database.hasBucket(bucket)) {
        throw new MalformedException(
            Text.format("bucket %s is missing: no backup of etcd", bucket));
      }
    }
    database.read(EtcdSchema.META, meta::put);
    Auth users = own == null ? readUsers() : own.users();
    database.readBackward(EtcdSchema.KEYS, this::readChange);
    if (items == null) {
      begin(1);
    }
    EntryId applied =
        new EntryId(number(EtcdSchema.APPLIED_TERM), number(EtcdSchema.APPLIED_INDEX));
    return own == null
        ? new Contents(0, applied, BackupLabel.NONE, items.finish(), users)
        : new Contents(own.clusterId(), own.applied(), own.label(), items.finish(), users);
  }

  /** A number of the bucket {@code meta}, 0 if it is missing. */
  private long number(Bytes name) throws MalformedException {
    return number(meta, name, 0);
  }

  private static long number(Map<Bytes, Bytes> bucket, Bytes name, long ifMissing)
      throws MalformedException {
    try {
      return bucket.containsKey(name) ? EtcdSchema.number(bucket.get(name)) : ifMissing;
    } catch (MalformedException e) {
      throw new MalformedException(Text.format("corrupt: value of %s: %s", name, e.getMessage()));
    }
  }

  /** Begins with the leases: keys are attached to them. */
  private void begin(long newestChange) throws IOException, MalformedException {
    if (own != null) {
      items = own.items();
      return;
    }
    // All up to a compaction may be deleted, and then is gone.
    long revision =
        Math.max(
            newestChange,
            Math.max(number(EtcdSchema.COMPACTION_BEGUN), number(EtcdSchema.COMPACTION_ENDED)));
    if (revision > REVISION_MAX) {
      throw new MalformedException(Text.format("revision %d is out of range", revision));
    }
    items = new ItemLoader(revision, values);
    database.read(
        EtcdSchema.LEASES,
        (id, message) -> {
          Lease lease = EtcdRecords.lease(message);
          items.lease(lease.id(), lease.ttlSeconds(), lease.remainingSeconds());
        });
  }

  private void readChange(Bytes revisionKey, Bytes message)
      throws IOException, MalformedException, StorageException {
    long revision = EtcdSchema.revision(revisionKey);
    if (items == null) {
      begin(revision);
    }
    KeyValue item = EtcdRecords.change(revisionKey, message);
    if (item.key().isEmpty()) {
      return; // What "etcdutl snapshot restore --bump-revision" writes.
    }
    if (EtcdSchema.isDeletion(revisionKey)) {
      items.delete(item.key());
    } else {
      items.put(item);
    }
    if (database.pagesRead() >= pagesTold + PROGRESS_PAGES) {
      pagesTold = database.pagesRead();
      progress.reached(length / database.pages() * pagesTold, length);
    }
  }

  private Auth readUsers() throws IOException, MalformedException {
    Map<Bytes, Bytes> settings = new TreeMap<>();
    TreeMap<String, AuthState.User> users = new TreeMap<>();
    TreeMap<String, List<Permission>> roles = new TreeMap<>();
    database.read(EtcdSchema.AUTH, settings::put);
    database.read(
        EtcdSchema.USERS,
        (name, message) -> users.put(EtcdRecords.text(name), EtcdRecords.user(message)));
    database.read(
        EtcdSchema.ROLES,
        (name, message) -> roles.put(EtcdRecords.text(name), EtcdRecords.permissions(message)));
    Bytes enabled = settings.getOrDefault(EtcdSchema.AUTH_ENABLED, Bytes.EMPTY);
    long revision = number(settings, EtcdSchema.AUTH_REVISION, 1);
    if (users.isEmpty() && roles.isEmpty() && revision <= 1) {
      return new Auth();
    }
    return new Auth(
        AuthState.takenOver(!enabled.isEmpty() && enabled.at(0) == 1, revision, users, roles));
  }
}
