package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.data.Text;
import io.balsa.mvcc.command.MachineKeys;

/** The keys of state machines, which an import can neither write nor delete. */
final class MachinePrefix {
  private static final ByteString PREFIX = ByteString.copyFrom(MachineKeys.PREFIX.toArray());

  private MachinePrefix() {}

  static boolean covers(ByteString key) {
    return key.startsWith(PREFIX);
  }

  /** Fails if the source has such a key among those with {@code prefix}. */
  static void checkSource(EtcdStore from, ByteString prefix) throws MigrationException {
    if (covers(prefix) || PREFIX.startsWith(prefix)) {
      KeySpan both = KeySpan.of(covers(prefix) ? prefix : PREFIX);
      if (from.count(both.key(), both.end(), 0).getCount() > 0) {
        throw foundIn(from);
      }
    }
  }

  static MigrationException foundIn(EtcdStore from) {
    return new MigrationException(
        Text.format(
            "%s: has keys with the prefix %s, which only state machines may write: copy the cluster with snapshot save and snapshot restore, or choose other keys with --prefix",
            from.name(), PREFIX.toStringUtf8()));
  }
}
