package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares two stores, each at one revision, and can change the second to match the first. It
 * compares keys, values and leases. Revisions and versions always differ between stores.
 */
public final class Reconciliation {
  private static final int OPERATIONS_MAX = 100;
  private static final long BATCH_BYTES = 512 << 10;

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
      long extra,
      long kept,
      String sha256,
      String otherSha256) {
    /** Whether both stores had the same data. */
    public boolean isEqual() {
      return missing == 0 && different == 0 && extra == 0;
    }
  }

  private final EtcdStore from;
  private final EtcdStore to;
  private final ByteString prefix;
  private final KeySpan span;
  private final Report report;
  private final LeaseCopy leases;
  private final SourceKeys sourceKeys; // Null unless a follower compares.
  private final List<RequestOp> batch = new ArrayList<>();
  private long batchBytes;
  private long written; // The revision of the last write to the second store.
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
    this(from, to, prefix, report, new LeaseCopy(from, to), null);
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
    return walk(0, 0, onExtra);
  }

  private Summary walk(long fromRevision, long toRevision, Extra onExtra)
      throws MigrationException {
    RangeResponse all = from.count(span.key(), span.end(), fromRevision);
    long revision = fromRevision == 0 ? all.getHeader().getRevision() : fromRevision;
    long otherRevision =
        toRevision == 0
            ? to.count(span.key(), span.end(), 0).getHeader().getRevision()
            : toRevision;
    written = otherRevision;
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
        put(pair, onExtra);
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
        if (!pair.getValue().equals(other.getValue()) || pair.getLease() != other.getLease()) {
          different++;
          differs("different", pair.getKey(), onExtra);
          put(pair, onExtra);
        } else if (sourceKeys != null) {
          leases.copy(pair.getLease()); // An earlier run has copied it, and nobody renews it.
        }
      }
      tell(ours, all.getCount());
    }
    flush();
    return new Summary(
        revision,
        written,
        ours.keys(),
        ours.bytes(),
        missing,
        different,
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
    if (onExtra != null && leases.copy(pair.getLease())) {
      add(put(pair), pair.getSerializedSize());
    }
  }

  private void delete(KeyValue pair, Extra onExtra) throws MigrationException {
    if (onExtra == Extra.DELETE || sourceKeys != null && sourceKeys.contains(pair.getKey())) {
      add(delete(pair.getKey()), pair.getKey().size());
    } else {
      kept++;
    }
  }

  /** The operation that writes a pair unchanged. */
  static RequestOp put(KeyValue pair) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(pair.getKey())
                .setValue(pair.getValue())
                .setLease(pair.getLease()))
        .build();
  }

  static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  private void add(RequestOp operation, long bytes) throws MigrationException {
    if (batch.size() >= OPERATIONS_MAX || (!batch.isEmpty() && batchBytes + bytes > BATCH_BYTES)) {
      flush();
    }
    batch.add(operation);
    batchBytes += bytes;
  }

  private void flush() throws MigrationException {
    if (!batch.isEmpty()) {
      written = to.apply(batch);
      if (sourceKeys != null) {
        sourceKeys.removeDeleted(batch);
      }
      batch.clear();
      batchBytes = 0;
    }
  }

  private void tell(Walk ours, long all) throws MigrationException {
    long now = System.nanoTime();
    if (now - toldNanos >= 1_000_000_000L) {
      toldNanos = now;
      leases.renew();
      report.progress(
          Text.format(
              "%d of %d keys, %d MB; %d missing, %d different, %d extra so far",
              ours.keys(), all, ours.bytes() / 1_000_000, missing, different, extra));
    }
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
