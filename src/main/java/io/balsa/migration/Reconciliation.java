package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Compares two stores, each at one revision, and can change the second to match the first. It
 * compares keys, values, leases and the order of {@linkplain Queues queues}. Revisions and versions
 * always differ between stores.
 */
public final class Reconciliation {
  private static final int LEASES_TO_ADOPT_MAX = 1_000;
  private static final int MOVED_KEYS_PER_STEP = 20; // Few, so that their new leases still exist.
  private static final int EXACT_WALKS_MAX = 3;
  private static final long NEWEST = 0; // As a revision: each page is read at the newest one.

  /** What to do with a key that only the second store has. */
  public enum Extra {
    /** Leave it, and count it. */
    KEEP,
    /** Delete it. */
    DELETE
  }

  /**
   * The differences that were found. After an import they are repaired, except for extra keys that
   * were to be kept.
   *
   * @param revision at which the first store was read; the lowest, if it was read at several
   * @param otherRevision of the second store after the last write
   * @param missing keys that only the first store has
   * @param different keys with another value or lease
   * @param misplaced keys that are too far ahead in their queue in the second store
   * @param extra keys that only the second store has
   * @param kept those of them that were not deleted
   * @param sha256 of the keys, values and leases of the first store
   * @param otherSha256 the same of the second store before the import
   */
  public record Summary(
      long revision,
      long otherRevision,
      long keys,
      long bytes,
      long missing,
      long different,
      long misplaced,
      long extra,
      long kept,
      String sha256,
      String otherSha256) {
    /** Whether both stores had the same data. */
    public boolean isEqual() {
      return missing == 0 && different == 0 && misplaced == 0 && extra == 0;
    }
  }

  private final EtcdStore from;
  private final EtcdStore to;
  private final ByteString prefix;
  private final KeySpan span;
  private final Report report;
  private final LeaseCopy leases;
  private final SourceKeys sourceKeys;
  private final Set<Long> leasesToAdopt = new HashSet<>();
  private final Set<ByteString> leftOut = new LinkedHashSet<>(); // Their leases have ended.
  private boolean hasSubfolders = true;
  private boolean isFollowed = true; // Whether events will bring the changes after the walk.

  // Each walk begins these anew.
  private Batch batch;
  private Queues queues;
  private long missing;
  private long different;
  private long extra;
  private long kept;

  private long toldNanos = System.nanoTime();

  /**
   * @param prefix compares only keys with this prefix
   * @param report receives each difference of a comparison, and how far it is
   */
  public Reconciliation(EtcdStore from, EtcdStore to, ByteString prefix, Report report) {
    this(from, to, prefix, report, new LeaseCopy(from, to, report), new SourceKeys());
  }

  Reconciliation(
      EtcdStore from,
      EtcdStore to,
      ByteString prefix,
      Report report,
      LeaseCopy leases,
      SourceKeys sourceKeys) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.span = KeySpan.of(prefix);
    this.report = report;
    this.leases = leases;
    this.sourceKeys = sourceKeys;
  }

  /**
   * Compares the stores without changing them.
   *
   * @param fromRevision 0 for the newest, as in {@code toRevision}
   * @throws MigrationException if a store cannot be read
   */
  public Summary compare(long fromRevision, long toRevision) throws MigrationException {
    return walkThroughCompactions(fromRevision, toRevision, null);
  }

  /**
   * Changes the second store to match the first. It ignores the second store's state machines.
   *
   * @throws MigrationException if the first store has keys of state machines, or if a store cannot
   *     be read or written. Changes so far stay, and the next run continues from there
   */
  public Summary run(Extra onExtra) throws MigrationException {
    MachinePrefix.checkSource(from, prefix);
    isFollowed = false;
    Summary summary = walkThroughCompactions(0, 0, onExtra);
    if (leases.hasLostCopy()) {
      throw new MigrationException(
          to.name() + ": a copied lease has expired, and its keys with it: run import again");
    }
    return summary;
  }

  /** Like {@link #run}, for a follower, which handles a compaction or a lost lease itself. */
  Summary runOnce(Extra onExtra) throws MigrationException {
    MachinePrefix.checkSource(from, prefix);
    return walk(from.revision(span.key()), NEWEST, onExtra);
  }

  /**
   * Changes the queue with this prefix to match an earlier revision of the first store, and keeps
   * extra keys. Keys in subfolders belong to other queues, and are not read.
   */
  void repairQueueAt(long revision) throws MigrationException {
    hasSubfolders = false;
    walk(revision, NEWEST, Extra.KEEP);
  }

  /**
   * Begins again at the newest revision if a store compacts the revision that is being read. A
   * store may do that faster than it can be read, so the last attempt does not keep to one
   * revision.
   *
   * @param fromRevision 0 for the newest, as in {@code toRevision}
   * @param onExtra null to change nothing
   */
  private Summary walkThroughCompactions(long fromRevision, long toRevision, Extra onExtra)
      throws MigrationException {
    for (int i = 0; i < EXACT_WALKS_MAX; i++) {
      // An import writes only keys that were read before, so it can read the newest revision of the
      // second store, which is never compacted.
      long otherRevision = onExtra == null ? orPresent(to, toRevision) : NEWEST;
      try {
        return walk(orPresent(from, fromRevision), otherRevision, onExtra);
      } catch (MigrationException e) {
        if (!e.is(Refusal.COMPACTED)) {
          throw e;
        }
        checkReadable(from, fromRevision);
        checkReadable(to, toRevision);
        report.note("the revision that was being read is compacted: comparing both stores again");
      }
    }
    report.warning(
        "a store compacts faster than it can be read, so each key is taken at its newest revision: the result is exact only if no client changes these keys meanwhile");
    return walk(fromRevision, toRevision, onExtra);
  }

  private long orPresent(EtcdStore store, long revision) throws MigrationException {
    return revision == NEWEST ? store.revision(span.key()) : revision;
  }

  private void checkReadable(EtcdStore store, long revision) throws MigrationException {
    try {
      store.count(span.key(), ByteString.EMPTY, revision);
    } catch (MigrationException e) {
      throw e.is(Refusal.COMPACTED)
          ? new MigrationException(
              Text.format(
                  "%1$s: revision %2$d is compacted: give a later --%1$s-revision, or none",
                  store.name(), revision))
          : e;
    }
  }

  private Summary walk(long revision, long otherRevision, Extra onExtra) throws MigrationException {
    batch = new Batch(to, leases, sourceKeys, leftOut::add);
    queues = new Queues();
    missing = different = extra = kept = 0;
    long firstRevision = orPresent(from, revision);
    long firstOtherRevision = orPresent(to, otherRevision);
    long all = from.count(span.key(), span.end(), revision).getCount();
    Walk ours = new Walk(from, prefix, hasSubfolders, revision);
    Walk theirs = new Walk(to, prefix, hasSubfolders, otherRevision);
    while (ours.peek() != null || theirs.peek() != null) {
      int order = order(ours.peek(), theirs.peek());
      if (order <= 0 && onExtra != null) {
        sourceKeys.add(ours.peek().getKey());
      }
      if (order < 0) {
        KeyValue pair = ours.next();
        missing++;
        differs("missing", pair.getKey(), onExtra);
        if (Queues.isQueued(pair)) {
          queues.add(pair, null);
        } else {
          put(pair, onExtra);
        }
      } else if (order > 0) {
        KeyValue pair = theirs.next();
        if (onExtra == null || !MachinePrefix.covers(pair.getKey())) {
          extra++;
          differs("extra", pair.getKey(), onExtra);
          delete(pair, onExtra);
        }
      } else {
        KeyValue pair = ours.next();
        KeyValue other = theirs.next();
        if (Queues.isQueued(pair)) {
          queues.add(pair, other);
        }
        if (!pair.getValue().equals(other.getValue()) || pair.getLease() != other.getLease()) {
          different++;
          differs("different", pair.getKey(), onExtra);
          put(pair, onExtra);
        } else if (onExtra != null) {
          adopt(pair.getLease()); // An earlier run has copied it, and nobody renews it.
        }
      }
      tell(ours, all);
    }
    leases.copy(leasesToAdopt);
    List<ByteString> misplaced = queues.misplaced();
    misplaced.forEach(key -> differs("misplaced", key, onExtra));
    if (onExtra != null) {
      repairQueues(revision);
      batch.flush();
      queues.pairs().stream()
          .filter(pair -> leases.has(pair.getLease()))
          .forEach(pair -> sourceKeys.addPlaced(pair.getKey()));
      if (!isFollowed) {
        copyMovedKeys();
      }
    }
    return new Summary(
        firstRevision,
        Math.max(firstOtherRevision, batch.revision()),
        ours.keys(),
        ours.bytes(),
        missing,
        different,
        misplaced.size(),
        extra,
        kept,
        ours.sha256(),
        theirs.sha256());
  }

  /** Copies the keys that still exist, although the leases that the walk saw have ended since. */
  private void copyMovedKeys() throws MigrationException {
    queues.pairs().stream()
        .filter(pair -> !leases.has(pair.getLease()))
        .forEach(pair -> leftOut.add(pair.getKey()));
    for (List<ByteString> step : EtcdStore.parts(List.copyOf(leftOut), MOVED_KEYS_PER_STEP)) {
      for (ByteString key : step) {
        for (KeyValue pair : from.range(key, ByteString.EMPTY, NEWEST, 1).getKvsList()) {
          batch.add(Change.put(pair));
        }
      }
      batch.flush();
      leases.renew();
    }
  }

  private static int order(KeyValue ours, KeyValue theirs) {
    if (ours == null || theirs == null) {
      return ours == null ? 1 : -1;
    }
    return ByteString.unsignedLexicographicalComparator().compare(ours.getKey(), theirs.getKey());
  }

  private void differs(String how, ByteString key, Extra onExtra) {
    if (onExtra == null) {
      report.result(how + " key=" + shown(key));
    }
  }

  private void put(KeyValue pair, Extra onExtra) throws MigrationException {
    if (onExtra != null) {
      batch.add(Change.put(pair));
    }
  }

  private void delete(KeyValue pair, Extra onExtra) throws MigrationException {
    if (onExtra == Extra.DELETE || sourceKeys.contains(pair.getKey())) {
      batch.add(Change.delete(pair.getKey()));
    } else {
      kept++;
      if (onExtra != null) {
        sourceKeys.addExtra(pair.getKey());
      }
    }
  }

  private void adopt(long lease) throws MigrationException {
    leasesToAdopt.add(lease);
    if (leasesToAdopt.size() >= LEASES_TO_ADOPT_MAX) {
      leases.copy(leasesToAdopt);
      leasesToAdopt.clear();
    }
  }

  /** Creates the missing and the misplaced keys of all queues, in the source's order. */
  private void repairQueues(long revision) throws MigrationException {
    leases.copy(queues.leasesOfMissingKeys());
    List<Queues.Entry> entries = queues.repair(leases::has).stream().flatMap(List::stream).toList();
    for (Queues.Entry entry : entries) {
      if (!entry.isMissing()) {
        batch.add(Change.delete(entry.pair().getKey()));
      }
    }
    long done = 0;
    for (Queues.Entry entry : entries) {
      Optional<KeyValue> pair = withValue(entry, revision);
      if (pair.isPresent()) {
        batch.add(new Change(Change.Kind.ENQUEUE, pair.get()));
      }
      done++;
      if (isProgressDue()) {
        report.progress(
            Text.format("%d of %d leased keys put in order so far", done, entries.size()));
      }
    }
  }

  /** Empty if the newest revision is read, and the key has left its place in the meantime. */
  private Optional<KeyValue> withValue(Queues.Entry entry, long revision)
      throws MigrationException {
    if (entry.hasValue()) {
      return Optional.of(entry.pair());
    }
    return from.range(entry.pair().getKey(), ByteString.EMPTY, revision, 1).getKvsList().stream()
        .filter(pair -> pair.getCreateRevision() == entry.pair().getCreateRevision())
        .findFirst();
  }

  private void tell(Walk ours, long all) throws MigrationException {
    leases.renew();
    if (isProgressDue()) {
      report.progress(
          Text.format(
              "%d of %d keys, %d MB; %d missing, %d different, %d extra so far",
              ours.keys(), all, ours.bytes() / 1_000_000, missing, different, extra));
    }
  }

  private boolean isProgressDue() {
    long now = System.nanoTime();
    if (now - toldNanos < 1_000_000_000L) {
      return false;
    }
    toldNanos = now;
    return true;
  }

  /** A readable form of a key, on one line. */
  static String shown(ByteString key) {
    StringBuilder text = new StringBuilder();
    for (byte each : key) {
      if (each >= ' ' && each <= '~' && each != '\\') {
        text.append((char) each);
      } else {
        text.append(Text.format("\\x%02x", each & 0xff));
      }
    }
    return text.toString();
  }
}
