package io.balsa.engine.backup;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.mvcc.RevisionReader;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreSnapshot;
import io.balsa.mvcc.StoredChange;
import io.balsa.mvcc.auth.AuthState;
import io.balsa.mvcc.lease.Lease;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.bolt.BoltWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Writes the state of a cluster as a database that etcd opens, a part at a time while commands go
 * on being applied. The first parts are empty: meanwhile the changes are put in order, and the
 * pages are laid out.
 *
 * <p>On the store's own thread. Must be closed.
 */
public final class EtcdBackupWriter implements AutoCloseable {
  private static final int PART_BYTES =
      256 << 10; // About. Arrays of 512 KiB are dear in a small heap.
  private static final int STEP_VERSIONS = 4096; // Some milliseconds.
  private static final int BATCH_CHANGES = 4096;

  /**
   * What is written beside the store.
   *
   * @param applied the last entry of the log that is in it
   */
  public record Origin(long clusterId, EntryId applied, ConfState members, BackupLabel label) {}

  private enum Section {
    SETTINGS,
    OWN,
    LEASES,
    KEYS,
    OVER
  }

  private final Origin origin;
  private final Store store;
  private final AuthState users;
  private final StoreSnapshot leases;
  private final RevisionReader changes;
  private final long estimatedBytes;
  private BoltWriter writer = new BoltWriter(); // At first it only lays out.
  private BoltWriter.Layout layout; // Null before it is known.
  private Section section = Section.SETTINGS;
  private int slices;
  private final List<Lease> leaseOrder;
  private Iterator<Lease> nextLease;
  private long lastRevision;
  private List<StoredChange> batch = List.of(); // Whose values were not at hand.
  private long written;

  /**
   * Begins with the present state.
   *
   * @param withHistory whether to write the old revisions too, which only a restore into etcd uses.
   *     Without them, the database is marked as compacted at its own revision.
   */
  public EtcdBackupWriter(Origin origin, Store store, AuthState users, boolean withHistory) {
    this.origin = origin;
    this.store = store;
    this.users = users;
    this.leases = store.leaseSnapshot();
    this.changes = store.revisionReader(withHistory);
    this.estimatedBytes = Math.max(1, store.liveBytes() + (withHistory ? store.historyBytes() : 0));
    this.leaseOrder = new ArrayList<>(leases.leases());
    leaseOrder.sort((one, other) -> Long.compareUnsigned(one.id(), other.id()));
  }

  /** The next part; empty while there is none yet, null if values are missing: ask again later. */
  public Bytes next() {
    if (changes.prepare(STEP_VERSIONS)) {
      return Bytes.EMPTY;
    }
    if (layout == null) {
      step();
      if (section == Section.OVER) {
        layout = writer.finish();
        writer = new BoltWriter(layout, OwnState.TRANSACTION);
        section = Section.SETTINGS;
        leases.restart();
        changes.restart();
      }
      return Bytes.EMPTY;
    }
    while (writer.size() == 0 && section != Section.OVER) {
      if (!step()) {
        return null;
      }
    }
    if (section == Section.OVER) {
      writer.finish();
    }
    Bytes part = writer.take();
    written += part.length();
    return part;
  }

  /** What is left to be written; an estimate before the first part that is not empty. */
  public long remainingBytes() {
    return layout == null ? estimatedBytes : layout.bytes() - written;
  }

  /** Whether it keeps parts of the history that are compacted. */
  public boolean isCompacted() {
    return store.compactRevision() > changes.compactRevision();
  }

  /** Whether the last part was taken. */
  public boolean isAtEnd() {
    return layout != null && written == layout.bytes();
  }

  /** Gives up what is not written. */
  @Override
  public void close() {
    leases.close();
    changes.close();
  }

  /** Writes or lays out some more; returns false if values are missing. */
  private boolean step() {
    switch (section) {
      case SETTINGS -> writeSettings();
      case OWN -> writeOwnState();
      case LEASES -> writeLeases();
      case KEYS -> {
        return layout == null ? layOutChanges() : writeChanges();
      }
      case OVER -> {}
    }
    return true;
  }

  private void writeSettings() {
    EtcdSchema.BUCKETS_EMPTY.forEach(writer::bucket);
    writer.bucket(EtcdSchema.AUTH);
    writer.add(EtcdSchema.AUTH_ENABLED, Bytes.wrap(new byte[] {(byte) (users.enabled() ? 1 : 0)}));
    writer.add(EtcdSchema.AUTH_REVISION, EtcdSchema.number(users.revision()));
    writer.bucket(EtcdSchema.ROLES);
    writeNamed(users.roles(), EtcdRecords::role);
    writer.bucket(EtcdSchema.USERS);
    writeNamed(users.users(), EtcdRecords::user);
    writer.bucket(EtcdSchema.META);
    String voters =
        origin.members().voters().stream()
            .map(Long::toUnsignedString)
            .collect(Collectors.joining(","));
    writer.add(
        EtcdSchema.VOTERS,
        Bytes.utf8(Text.format("{\"voters\":[%s],\"auto_leave\":false}", voters)));
    writer.add(EtcdSchema.APPLIED_INDEX, EtcdSchema.number(origin.applied().index()));
    if (changes.compactRevision() > 0) {
      Bytes compacted = EtcdSchema.revisionKey(changes.compactRevision(), 0, false);
      writer.add(EtcdSchema.COMPACTION_ENDED, compacted);
      writer.add(EtcdSchema.COMPACTION_BEGUN, compacted);
    }
    writer.add(EtcdSchema.APPLIED_TERM, EtcdSchema.number(origin.applied().term()));
    writer.bucket(OwnState.BUCKET);
    slices = 0;
    section = Section.OWN;
  }

  private <V> void writeNamed(Map<String, V> records, BiFunction<String, V, Bytes> message) {
    TreeMap<Bytes, Bytes> byName = new TreeMap<>(); // Their bytes may have another order.
    records.forEach((name, each) -> byName.put(Bytes.utf8(name), message.apply(name, each)));
    byName.forEach(writer::add);
  }

  private void writeOwnState() {
    Bytes slice = leases.next(PART_BYTES);
    if (slice != null) {
      writer.add(OwnState.leasesKey(slices++), slice);
      return;
    }
    writer.add(OwnState.labelKey(), origin.label().encode());
    writer.add(OwnState.originKey(), OwnState.origin(origin.clusterId(), origin.applied()));
    writer.add(OwnState.usersKey(), OwnState.users(users));
    writer.bucket(EtcdSchema.LEASES);
    nextLease = leaseOrder.iterator();
    section = Section.LEASES;
  }

  private void writeLeases() {
    for (int i = 0; i < BATCH_CHANGES && nextLease.hasNext(); i++) {
      Lease lease = nextLease.next();
      writer.add(EtcdSchema.number(lease.id()), EtcdRecords.lease(lease));
    }
    if (!nextLease.hasNext()) {
      writer.bucket(EtcdSchema.KEYS);
      lastRevision = 0;
      section = Section.KEYS;
    }
  }

  private boolean layOutChanges() {
    for (int i = 0; i < STEP_VERSIONS; i++) {
      StoredChange change = changes.next();
      if (change == null) {
        endChanges();
        break;
      }
      lastRevision = change.modRevision();
      writer.add(key(change), EtcdRecords.keyValueBytes(change));
    }
    return true;
  }

  private boolean writeChanges() {
    if (batch.isEmpty()) {
      batch = nextBatch();
    }
    List<Bytes> values = values(batch);
    if (values == null) {
      return false;
    }
    Iterator<Bytes> value = values.iterator();
    for (StoredChange change : batch) {
      lastRevision = change.modRevision();
      writer.add(
          key(change),
          EtcdRecords.keyValue(change, change.length() == 0 ? Bytes.EMPTY : value.next()));
    }
    if (batch.isEmpty()) {
      endChanges();
    }
    batch = List.of();
    return true;
  }

  private List<StoredChange> nextBatch() {
    List<StoredChange> next = new ArrayList<>();
    long bytes = 0;
    while (bytes < PART_BYTES && next.size() < BATCH_CHANGES) {
      StoredChange change = changes.next();
      if (change == null) {
        break;
      }
      next.add(change);
      bytes += change.length();
    }
    return next;
  }

  /** Empty values lie nowhere. */
  private List<Bytes> values(List<StoredChange> of) {
    long[] places = new long[of.size()];
    int[] lengths = new int[of.size()];
    int count = 0;
    for (StoredChange change : of) {
      if (change.length() > 0) {
        places[count] = change.place();
        lengths[count++] = change.length();
      }
    }
    return store.values(Arrays.copyOf(places, count), Arrays.copyOf(lengths, count));
  }

  private static Bytes key(StoredChange change) {
    return EtcdSchema.revisionKey(change.modRevision(), change.number(), change.isDeletion());
  }

  /**
   * If the last revisions have left no change, a deletion of nothing stands for them: etcd's tools
   * take the last key for the revision of the store.
   */
  private void endChanges() {
    if (lastRevision < changes.revision() && changes.revision() > 1) {
      writer.add(EtcdSchema.revisionKey(changes.revision(), 0, true), Bytes.EMPTY);
    }
    section = Section.OVER;
  }
}
