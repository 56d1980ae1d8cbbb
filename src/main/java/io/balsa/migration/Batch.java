package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.data.Text;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects changes, and writes them to the destination in as few transactions as possible.
 *
 * <p>The keys that one transaction creates share a create revision, which decides their place in a
 * {@linkplain Queues queue}. So two keys join a queue in one transaction only if they did so in the
 * source.
 */
final class Batch {
  private static final int OPERATIONS_MAX = 100;
  private static final long BYTES_MAX = 512 << 10;

  private final EtcdStore to;
  private final LeaseCopy leases;
  private final SourceKeys sourceKeys; // Null unless the import follows the source.
  private final Map<ByteString, Change> changes = new LinkedHashMap<>(); // The last for each key.
  private final Map<ByteString, Long> createRevisionByQueue = new HashMap<>();
  private long bytes;
  private long revision;

  Batch(EtcdStore to, LeaseCopy leases, SourceKeys sourceKeys) {
    this.to = to;
    this.leases = leases;
    this.sourceKeys = sourceKeys;
  }

  /** The destination's revision after the last transaction, or 0 if nothing was written. */
  long revision() {
    return revision;
  }

  /** Whether all of {@code more} can share a transaction with the collected changes. */
  boolean hasRoomFor(List<Change> more) {
    return changes.size() + more.size() <= OPERATIONS_MAX
        && bytes + more.stream().mapToLong(Change::bytes).sum() <= BYTES_MAX
        && more.stream().allMatch(this::keepsOrder);
  }

  void add(Change change) throws MigrationException {
    add(List.of(change));
  }

  /** Adds changes that stay in one transaction, unless they are too many or too large. */
  void add(List<Change> together) throws MigrationException {
    if (!hasRoomFor(together)) {
      flush();
    }
    for (Change change : together) {
      if (changes.size() >= OPERATIONS_MAX || !keepsOrder(change)) {
        flush();
      }
      changes.put(change.key(), change);
      bytes += change.bytes();
      if (change.kind() == Change.Kind.ENQUEUE) {
        createRevisionByQueue.put(Queues.prefix(change.key()), change.pair().getCreateRevision());
      }
    }
  }

  private boolean keepsOrder(Change change) {
    if (change.kind() != Change.Kind.ENQUEUE) {
      return true;
    }
    Long other = createRevisionByQueue.get(Queues.prefix(change.key()));
    // If the put replaced a collected deletion of its key, the key would keep its old place.
    return !changes.containsKey(change.key())
        && (other == null || other == change.pair().getCreateRevision());
  }

  /** Writes the collected changes, except for the keys whose leases have ended in the source. */
  void flush() throws MigrationException {
    if (changes.isEmpty()) {
      return;
    }
    leases.copy(changes.values().stream().map(Change::lease).toList());
    List<Change> live = changes.values().stream().filter(each -> leases.has(each.lease())).toList();
    if (!live.isEmpty()) {
      write(live);
    }
    changes.clear();
    createRevisionByQueue.clear();
    bytes = 0;
    leases.renew();
  }

  /** Writes one transaction, or its halves if it exceeds the destination's limits. */
  private void write(List<Change> part) throws MigrationException {
    List<RequestOp> operations = part.stream().map(Change::operation).toList();
    if (sourceKeys != null) {
      part.forEach(change -> sourceKeys.add(change.key())); // A call that fails may still write.
    }
    try {
      revision = to.apply(operations);
    } catch (MigrationException e) {
      if (!e.isTooLarge()) {
        throw e;
      }
      if (part.size() == 1) {
        throw tooLarge(part.get(0));
      }
      write(part.subList(0, part.size() / 2));
      write(part.subList(part.size() / 2, part.size()));
    }
    if (sourceKeys != null) {
      sourceKeys.removeDeleted(operations);
    }
  }

  private MigrationException tooLarge(Change change) {
    return new MigrationException(
        Text.format(
            "%s: the key %s with its value of %d bytes is too large: raise the setting max-request-bytes on the destination's members, and run import again",
            to.name(), Reconciliation.shown(change.key()), change.pair().getValue().size()));
  }
}
