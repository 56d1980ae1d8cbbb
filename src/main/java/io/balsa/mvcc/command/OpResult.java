package io.balsa.mvcc.command;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.Refusal;
import java.util.ArrayList;
import java.util.List;

/** What an {@link Op} answers. */
public sealed interface OpResult {
  /** The results of puts, deletions and ranges in this one, in their order. */
  default List<OpResult> leaves() {
    if (!(this instanceof Txn txn)) {
      return List.of(this);
    }
    List<OpResult> leaves = new ArrayList<>();
    txn.results().forEach(each -> leaves.addAll(each.leaves()));
    return leaves;
  }

  /** The result of a put, deletion or range with other items. */
  default OpResult withItems(List<KeyValue> items) {
    if (this instanceof Put put) {
      return new Put(put.revision(), put.version(), items.isEmpty() ? null : items.get(0));
    }
    return this instanceof Ranged ranged
        ? new Ranged(items, ranged.count(), ranged.more())
        : new Deleted(((Deleted) this).deleted(), items);
  }

  /**
   * Of a range.
   *
   * @param count all keys of the range at the revision, whatever the limit and filters
   * @param more whether the limit cut the list
   */
  record Ranged(List<KeyValue> items, long count, boolean more) implements OpResult {
    /** Of a range without keys, or one that is not read yet. */
    public static final Ranged NONE = new Ranged(List.of(), 0, false);

    public Ranged {
      items = List.copyOf(items);
    }
  }

  /**
   * Of a put.
   *
   * @param revision the key's new mod revision
   * @param version the key's new version
   * @param previous the item before, if asked and there was one, else null
   */
  record Put(long revision, long version, KeyValue previous) implements OpResult {}

  /**
   * Of a deletion.
   *
   * @param previous the items deleted, if asked
   */
  record Deleted(long deleted, List<KeyValue> previous) implements OpResult {
    public Deleted {
      previous = List.copyOf(previous);
    }
  }

  /**
   * Of a machine's command or query.
   *
   * @param refusal null if the machine has accepted it
   * @param value the encoded result, or the reason for the refusal as text
   * @param code the application's code for its refusal; null for none. Only from cluster version 4
   *     on, because the snapshots of version 3 have no place for it
   */
  record Answered(Refusal refusal, Bytes value, String code) implements OpResult {
    public Answered {
      Checks.argument(code == null || refusal != null, "only a refusal has a code");
    }

    /** Without a code. */
    public Answered(Refusal refusal, Bytes value) {
      this(refusal, value, null);
    }

    public static Answered refused(Refusal refusal, String reason) {
      return refused(refusal, reason, null);
    }

    /** The same with a code, which may be null. */
    public static Answered refused(Refusal refusal, String reason, String code) {
      return new Answered(refusal, Bytes.utf8(reason), code);
    }
  }

  /** Of a transaction: which branch, and one result for each of its operations in order. */
  record Txn(boolean succeeded, List<OpResult> results) implements OpResult {
    public Txn {
      results = List.copyOf(results);
    }
  }
}
