package io.balsa.engine.backup;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.mvcc.ItemLoader;
import io.balsa.mvcc.NoValues;
import io.balsa.mvcc.StoreLoader;
import io.balsa.mvcc.Values;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthState;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.bolt.BoltReader;
import java.io.IOException;

/**
 * What a backup of Balsa has beside etcd's buckets, in a bucket of its own: the cluster and its
 * lineage, users with what is known of their tokens, and leases with the answers of their sessions.
 *
 * <p>An etcd that goes on with the backup leaves the bucket as it is. So it counts only while the
 * database is in the transaction that Balsa wrote: etcd counts on with each change.
 */
final class OwnState {
  static final String BUCKET = "balsa";

  /** Far above what a database reaches that etcd began. */
  static final long TRANSACTION = 0x42414c534100L; // BALSA.

  private static final int FORMAT_VERSION = 1;
  private static final Bytes ORIGIN = Bytes.utf8("origin");
  private static final Bytes LABEL = Bytes.utf8("lineage"); // Earlier releases pass it over.
  private static final Bytes USERS = Bytes.utf8("users");
  private static final Bytes LEASES = Bytes.utf8("leases");

  private final StoreLoader leases;
  private long clusterId;
  private EntryId applied;
  private BackupLabel label = BackupLabel.NONE;
  private Auth users;

  private OwnState(Values values) {
    leases = new StoreLoader(values);
  }

  /** Reads it; null if there is none, or an etcd has gone on with the rest. */
  static OwnState read(BoltReader database, Values values) throws IOException, MalformedException {
    if (database.transaction() != TRANSACTION) {
      return null;
    }
    OwnState state = new OwnState(values);
    database.read(BUCKET, state::accept);
    if (state.applied == null || state.users == null) {
      throw new MalformedException(Text.format("bucket %s is not whole", BUCKET));
    }
    return state;
  }

  /** Reads the cluster's ID and label, and keeps neither leases nor users. */
  static OwnState originOf(BoltReader database) throws IOException, MalformedException {
    OwnState state = new OwnState(new NoValues());
    database.read(
        BUCKET,
        (key, value) -> {
          if (key.equals(ORIGIN) || key.equals(LABEL)) {
            state.accept(key, value);
          }
        });
    if (database.transaction() != TRANSACTION || state.applied == null) {
      throw new MalformedException("Balsa did not write this database last");
    }
    return state;
  }

  private void accept(Bytes key, Bytes value) throws MalformedException {
    ByteReader reader = new ByteReader(value);
    if (key.startsWith(LEASES)) {
      leases.accept(value);
    } else if (key.equals(ORIGIN)) {
      int version = reader.u8();
      if (version != FORMAT_VERSION) {
        throw new OtherVersionException(version, FORMAT_VERSION);
      }
      clusterId = reader.fixed64();
      applied = new EntryId(reader.varint(), reader.varint());
      reader.expectEnd();
    } else if (key.equals(LABEL)) {
      label = BackupLabel.decode(value);
    } else if (key.equals(USERS)) {
      users = new Auth(AuthState.decode(reader));
      reader.expectEnd();
    }
  }

  long clusterId() {
    return clusterId;
  }

  EntryId applied() {
    return applied;
  }

  BackupLabel label() {
    return label;
  }

  Auth users() {
    return users;
  }

  /** Begins the store with the leases. */
  ItemLoader items() throws MalformedException {
    return leases.items();
  }

  // In the order of these keys they are written.

  /** The key of a slice of the snapshot with the leases. */
  static Bytes leasesKey(int number) {
    return LEASES.append(EtcdSchema.number(number));
  }

  static Bytes labelKey() {
    return LABEL;
  }

  static Bytes originKey() {
    return ORIGIN;
  }

  static Bytes origin(long clusterId, EntryId applied) {
    ByteWriter writer = new ByteWriter(32);
    writer.u8(FORMAT_VERSION).fixed64(clusterId);
    return writer.varint(applied.term()).varint(applied.index()).toBytes();
  }

  static Bytes usersKey() {
    return USERS;
  }

  static Bytes users(AuthState users) {
    ByteWriter writer = new ByteWriter(1024);
    users.encode(writer);
    return writer.toBytes();
  }
}
