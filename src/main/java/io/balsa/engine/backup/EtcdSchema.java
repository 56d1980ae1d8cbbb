package io.balsa.engine.backup;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import java.nio.ByteBuffer;
import java.util.List;

/** The buckets of etcd's database and their keys. Numbers in keys are big-endian. */
final class EtcdSchema {
  /** Each change of a key under its revision. */
  static final String KEYS = "key";

  static final String LEASES = "lease";
  static final String AUTH = "auth";
  static final String USERS = "authUsers";
  static final String ROLES = "authRoles";
  static final String META = "meta";

  /** Those that every etcd has, and that matter here. */
  static final List<String> BUCKETS_READ = List.of(KEYS, LEASES, AUTH, USERS, ROLES, META);

  /** Those that etcd has too, and that begin empty in another cluster. */
  static final List<String> BUCKETS_EMPTY =
      List.of("alarm", "cluster", "members", "members_removed");

  static final Bytes AUTH_ENABLED = Bytes.utf8("authEnabled");
  static final Bytes AUTH_REVISION = Bytes.utf8("authRevision");
  static final Bytes APPLIED_INDEX = Bytes.utf8("consistent_index");
  static final Bytes APPLIED_TERM = Bytes.utf8("term");
  static final Bytes VOTERS = Bytes.utf8("confState");
  static final Bytes COMPACTION_BEGUN = Bytes.utf8("scheduledCompactRev");
  static final Bytes COMPACTION_ENDED = Bytes.utf8("finishedCompactRev");

  private static final int REVISION_BYTES = 17;
  private static final byte SEPARATOR = '_';
  private static final byte DELETION = 't';

  private EtcdSchema() {}

  /**
   * The key of a change.
   *
   * @param number of the change among those of its revision, from 0 on
   */
  static Bytes revisionKey(long revision, long number, boolean isDeletion) {
    ByteBuffer key = ByteBuffer.allocate(REVISION_BYTES + (isDeletion ? 1 : 0));
    key.putLong(revision).put(SEPARATOR).putLong(number);
    if (isDeletion) {
      key.put(DELETION);
    }
    return Bytes.wrap(key.array());
  }

  /** The revision in the key of a change. */
  static long revision(Bytes key) throws MalformedException {
    long revision = key.length() < REVISION_BYTES ? 0 : number(key);
    if (revision < 1 || key.at(Long.BYTES) != SEPARATOR || key.length() > REVISION_BYTES + 1) {
      throw new MalformedException(Text.format("%s is not the key of a revision", key));
    }
    return revision;
  }

  static boolean isDeletion(Bytes key) {
    return key.length() > REVISION_BYTES && key.at(REVISION_BYTES) == DELETION;
  }

  static Bytes number(long value) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  /** The number in the first eight bytes. */
  static long number(Bytes bytes) throws MalformedException {
    if (bytes.length() < Long.BYTES) {
      throw new MalformedException(Text.format("%s is not a number of eight bytes", bytes));
    }
    return Long.reverseBytes(bytes.longAt(0));
  }
}
