package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares two stores, each at one revision, and can change the second to match the first. It
 * compares keys, values, leases and the order of {@linkplain Queues queues}. Revisions and versions
 * always differ between stores.
 */
public final class Reconciliation {
  private static final int LEASES_TO_ADOPT_MAX = 1_000;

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
   * @param revision at which the first store was read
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
  private final SourceKeys sourceKeys; // Null unless a follower compares.
  private final Batch batch;
  private final Queues queues = new Queues();
  private final Set<Long> leasesToAdopt = new HashSet<>();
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
    this(from, to, prefix, report, new LeaseCopy(from, to, report), null);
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
    this.batch = new Batch(to, leases, sourceKeys);
  }

  /**
   * Compares the stores without changing them.
   *
   * @param fromRevision 0 for the newest, as in {@code toRevision}
   * @throws MigrationException if a store cannot be read
   */
  public Summary compare(long fromRevision, long toRevision) throws MigrationException {
    return walk(fromRevision, toRevision, null);
  }

  /**
   * Changes the second store to match the first. It ignores the second store's state machines.
   *
   * @throws MigrationException if the first store has keys of state machines, or if a store cannot
   *     be read or written. Changes so far stay, and the next run continues from there
   */
  public Summary run(Extra onExtra) throws MigrationException {
    MachinePrefix.checkSource(from, prefix);
    Summary summary = walk(0, 0, onExtra);
    if (sourceKeys == null && leases.hasLostCopy()) { // A follower compares again by itself.
      throw new MigrationException(
          to.name() + ": a copied lease has expired, and its keys with it: run import again");
    }
    return summary;
  }

  /** Changes the second store to match an earlier revision of the first, and keeps extra keys. */
  void runAt(long revision) throws MigrationException {
    walk(revision, 0, Extra.KEEP);
  }

  private Summary walk(long fromRevision, long toRevision, Extra onExtra)
      throws MigrationException {
    RangeResponse all = from.count(span.key(), span.end(), fromRevision);
    long revision = fromRevision == 0 ? all.getHeader().getRevision() : fromRevision;
    long otherRevision =
        toRevision == 0
            ? to.count(span.key(), span.end(), 0).getHeader().getRevision()
            : toRevision;
    Walk ours = new Walk(from, span, revision);
    // An import writes only keys that were read before, so it can read the newest revision,
    // which is never compacted.
    Walk theirs = new Walk(to, span, onExtra == null ? otherRevision : 0);
    while (ours.peek() != null || theirs.peek() != null) {
      int order = order(ours.peek(), theirs.peek());
      if (order <= 0 && sourceKeys != null) {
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
        } else if (sourceKeys != null) {
          adopt(pair.getLease()); // An earlier run has copied it, and nobody renews it.
        }
      }
      tell(ours, all.getCount());
    }
    leases.copy(leasesToAdopt);
    List<ByteString> misplaced = queues.misplaced();
    misplaced.forEach(key -> differs("misplaced", key, onExtra));
    if (onExtra != null) {
      repairQueues(revision);
    }
    batch.flush();
    if (sourceKeys != null) {
      queues.pairs().stream()
          .filter(pair -> leases.has(pair.getLease()))
          .forEach(pair -> sourceKeys.addPlaced(pair.getKey()));
    }
    return new Summary(
        revision,
        Math.max(otherRevision, batch.revision()),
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
    if (onExtra == Extra.DELETE || sourceKeys != null && sourceKeys.contains(pair.getKey())) {
      batch.add(Change.delete(pair.getKey()));
    } else {
      kept++;
      if (sourceKeys != null) {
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
    List<List<Queues.Entry>> rounds = queues.repair(leases::has);
    long all = rounds.stream().mapToLong(List::size).sum();
    long done = 0;
    for (List<Queues.Entry> round : rounds) {
      for (Queues.Entry entry : round) {
        if (!entry.isMissing()) {
          batch.add(Change.delete(entry.pair().getKey()));
        }
      }
      for (Queues.Entry entry : round) {
        batch.add(new Change(Change.Kind.ENQUEUE, withValue(entry, revision)));
        done++;
        if (isProgressDue()) {
          report.progress(Text.format("%d of %d leased keys put in order so far", done, all));
        }
      }
    }
  }

  private KeyValue withValue(Queues.Entry entry, long revision) throws MigrationException {
    return entry.hasValue()
        ? entry.pair()
        : from.range(entry.pair().getKey(), ByteString.EMPTY, revision, 1).getKvs(0);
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
