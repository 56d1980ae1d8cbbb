package io.balsa.mvcc;

import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result.Refused;
import java.util.List;

/** The revisions of a store that could be read when an operation began. */
record ReadableRevisions(long compactRevision, long revision) {
  ReadableRevisions(Store store) {
    this(store.compactRevision(), store.revision());
  }

  /** Why one of the ranges among the leaves of {@code op} cannot be read, or null. */
  Refused check(Op op, List<Op> leaves) {
    for (Op leaf : leaves) {
      Refused refused =
          leaf instanceof Op.Range range ? check(range.revision(), op instanceof Op.Txn) : null;
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  /**
   * In a transaction etcd takes a negative revision for a compacted one, unless it is the -1 that
   * it holds for compacted before the first compaction.
   */
  private Refused check(long at, boolean isInTxn) {
    if (isInTxn && (at < -1 || (at == -1 && compactRevision > 0))) {
      return new Refused(
          Refusal.COMPACTED,
          "revision " + at + " in a transaction: must be 0 for now, or " + compactRevision + " on");
    }
    if (at > revision) {
      return new Refused(
          Refusal.FUTURE_REVISION, "revision " + at + " is in the future: newest is " + revision);
    }
    if (at > 0 && at < compactRevision) {
      return new Refused(
          Refusal.COMPACTED, "revision " + at + " is compacted: lowest is " + compactRevision);
    }
    return null;
  }
}
