package io.balsa.mvcc.command;

import io.balsa.data.Refusal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** What a {@link Command} answers. */
public sealed interface Result {
  /**
   * Of a write, or of a read by itself.
   *
   * @param revision the store's after the write, or at the read
   */
  record Written(long revision, OpResult result) implements Result {}

  /**
   * Of a write that was applied and answers with items. These are not read yet: only the member at
   * which a client waits does that.
   *
   * @param outline the result without items, and without the counts of its ranges
   * @param lookups in the order of their leaves
   */
  record Unread(long revision, OpResult outline, List<Lookup> lookups) implements Result {}

  /**
   * Where the items of a put, deletion or range are.
   *
   * @param leaf which of these in the result, counted from 0 in their order
   * @param view the store as that operation saw it
   */
  record Lookup(int leaf, Op.Range range, View view) {}

  /**
   * Of a read or write whose items are too long for one piece, and follow in parts.
   *
   * @param outline the result without items
   * @param sections one for each put, deletion and range of the result, in their order
   */
  record InParts(long revision, OpResult outline, List<Section> sections) implements Result {
    /** The whole result, given the items of all parts in their order. */
    public OpResult with(List<KeyValue> items) {
      return fill(outline, sections.iterator(), items.iterator());
    }

    private static OpResult fill(
        OpResult result, Iterator<Section> sections, Iterator<KeyValue> items) {
      if (result instanceof OpResult.Txn txn) {
        List<OpResult> results = new ArrayList<>();
        txn.results().forEach(each -> results.add(fill(each, sections, items)));
        return new OpResult.Txn(txn.succeeded(), results);
      }
      return result.withItems(Stream.generate(items::next).limit(sections.next().items()).toList());
    }
  }

  /**
   * The items of one put, deletion or range.
   *
   * @param bytes of all together, by {@link ItemBytes}
   * @param longestBytes of the longest
   */
  record Section(long items, long bytes, long longestBytes) {
    /** Without items. */
    public static final Section EMPTY = new Section(0, 0, 0);
  }

  /** Of a compaction, or of raising the revision. */
  record Compacted(long compactRevision) implements Result {}

  /** Of a grant, a renewal, or an expiry that came too late: the lease as it stands. */
  record Lease(long id, long ttlSeconds) implements Result {}

  /** Of a revocation or an expiry. */
  record LeaseEnded(long id, long deletedKeys) implements Result {}

  /** Of a record of how long leases still have: for how many of them it holds. */
  record Recorded(long leases) implements Result {}

  /** Nothing was changed. */
  record Refused(Refusal refusal, String detail) implements Result {}
}
