package io.balsa.migration;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Collects changes, and writes them to the destination in as few transactions as possible.
 *
 * <p>The keys that one transaction creates share a create revision, which decides their place in a
 * {@linkplain Queues queue}. So two keys join a queue in one transaction only if they did so in the
 * source. Transactions that only add keys to queues form a chain, which a {@link ChainWriter}
 * writes without waiting for each commit.
 */
final class Batch {
  private static final int OPERATIONS_MAX = 100;
  private static final long BYTES_MAX = 512 << 10;
  private static final int CHAIN_KEYS_MAX = 1_000;

  private final LeaseCopy leases;
  private final SourceKeys sourceKeys;
  private final Consumer<ByteString> onLeftOut;
  private final ChainWriter writer;
  // The transactions ahead of the one that is being collected, and their keys.
  private final List<List<Change>> chain = new ArrayList<>();
  private final Set<ByteString> chainKeys = new HashSet<>();
  private final Map<ByteString, Change> changes = new LinkedHashMap<>(); // The last for each key.
  private final Map<ByteString, Long> createRevisionByQueue = new HashMap<>();
  private long bytes; // With those of the chain.

  /**
   * Creates an empty batch.
   *
   * @param onLeftOut gets each key that is not written, because its lease has ended in the source
   */
  Batch(EtcdStore to, LeaseCopy leases, SourceKeys sourceKeys, Consumer<ByteString> onLeftOut) {
    this.onLeftOut = onLeftOut;
    this.leases = leases;
    this.sourceKeys = sourceKeys;
    this.writer = new ChainWriter(to);
  }

  /** The destination's revision after the last transaction, or 0 if nothing was written. */
  long revision() {
    return writer.revision();
  }

  /** Whether {@code more} can be added without first writing the collected changes. */
  boolean hasRoomFor(List<Change> more) {
    return bytes + more.stream().mapToLong(Change::bytes).sum() <= BYTES_MAX
        && more.stream().noneMatch(change -> chainKeys.contains(change.key()))
        && (chain.isEmpty() ? fitsTransaction(more) || extendsChain(more) : extendsChain(more));
  }

  private boolean fitsTransaction(List<Change> more) {
    return changes.size() + more.size() <= OPERATIONS_MAX
        && more.stream().allMatch(this::keepsOrder);
  }

  private boolean extendsChain(List<Change> more) {
    return chainKeys.size() < CHAIN_KEYS_MAX
        && Stream.concat(changes.values().stream(), more.stream())
            .allMatch(change -> change.kind() == Change.Kind.ENQUEUE)
        && more.stream().noneMatch(change -> changes.containsKey(change.key()));
  }

  void add(Change change) throws MigrationException {
    add(List.of(change));
  }

  /** Adds changes that stay in one transaction, unless they are too many or too large. */
  void add(List<Change> together) throws MigrationException {
    if (!hasRoomFor(together)) {
      flush();
    } else if (!fitsTransaction(together)) {
      endTransaction();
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

  private void endTransaction() {
    if (!changes.isEmpty()) {
      chain.add(List.copyOf(changes.values()));
      chainKeys.addAll(changes.keySet());
      changes.clear();
      createRevisionByQueue.clear();
    }
  }

  private List<Change> withoutEndedLeases(List<Change> transaction) {
    List<Change> live = new ArrayList<>();
    for (Change change : transaction) {
      if (leases.has(change.lease())) {
        live.add(change);
      } else {
        onLeftOut.accept(change.key());
      }
    }
    return live;
  }

  /** Writes the collected changes, except for the keys whose leases have ended in the source. */
  void flush() throws MigrationException {
    endTransaction();
    if (chain.isEmpty()) {
      return;
    }
    leases.copy(chain.stream().flatMap(List::stream).map(Change::lease).toList());
    List<List<Change>> live =
        chain.stream().map(this::withoutEndedLeases).filter(left -> !left.isEmpty()).toList();
    // Before the calls, because a call that fails may still write.
    live.forEach(transaction -> transaction.forEach(change -> sourceKeys.add(change.key())));
    for (int written = 0; written < live.size(); ) {
      written += writer.writeSome(live, written);
      leases.renew();
    }
    live.forEach(sourceKeys::removeDeleted);
    chain.clear();
    chainKeys.clear();
    bytes = 0;
  }
}
