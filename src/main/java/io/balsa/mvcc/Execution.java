package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Op.DeleteRange;
import io.balsa.mvcc.command.Op.Put;
import io.balsa.mvcc.command.Op.Range;
import io.balsa.mvcc.command.Op.Txn;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.Result.Refused;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies one write in steps. First the whole path is decided and every reason to refuse is found;
 * then the leaves run, and cannot fail. So nothing is ever undone. This works because a key is put
 * once at most on one path, and the deletions before are known.
 *
 * <p>What the write reads for its answer is only noted, with the point in the history at which it
 * is to be read: see {@link Result.Unread}.
 */
final class Execution implements Store.Applying {
  // An answer whose items take more is certainly too large for a session to remember.
  private static final Answer.Limits REMEMBERED =
      new Answer.Limits(4L * Once.ANSWER_BYTES_MAX, 16 << 20, null);

  private final Store store;
  private final Op op;
  private final Once once;
  private final Work work;
  private final Path path;

  private List<OpResult> results; // Of the leaves that have run; null until the path is checked.
  private List<Result.Lookup> lookups = List.of();
  private KeyWalk deletion; // Of the leaf under way.
  private Result written;
  private Answer remembered;
  private boolean waiting;

  /**
   * Begins one.
   *
   * @param once under which the answer is remembered, or null
   */
  Execution(Store store, Op op, Once once, WorkLimits limits) {
    this.store = store;
    this.op = op;
    this.once = once;
    this.work = new Work(limits, store.keys());
    this.path = new Path(store, op, work);
  }

  /** Why an operation is refused whatever the store holds, or null. */
  static Refused check(Op op) {
    return op instanceof Txn txn && Ops.isWrittenTwice(txn)
        ? new Refused(
            Refusal.DUPLICATE_KEY, "a key is written twice on one path of the transaction")
        : null;
  }

  @Override
  public Result step(Effort effort) {
    waiting = false;
    if (results == null) {
      if (!path.step(effort)) {
        return null;
      }
      Refused refused = work.isExceeded() ? work.refusal() : checkPath();
      if (refused != null) {
        return refused;
      }
      results = new ArrayList<>(path.leaves().size());
    }
    while (results.size() < path.leaves().size()) {
      OpResult result = effort.isSpent() ? null : run(path.leaves().get(results.size()), effort);
      if (result == null) {
        return null;
      }
      results.add(result);
    }
    if (written == null) {
      long revision = store.revisionAfterCommit();
      OpResult result = path.result(results);
      written =
          lookups.isEmpty()
              ? new Result.Written(revision, result)
              : new Result.Unread(revision, result, lookups);
    }
    return once == null ? written : remember(effort);
  }

  @Override
  public boolean isWaiting() {
    return waiting || path.isWaiting() || (remembered != null && remembered.isWaiting());
  }

  /** Of several reasons etcd's comes first: of any put before that of any range. */
  private Refused checkPath() {
    List<Op> leaves = path.leaves();
    for (int i = 0; i < leaves.size(); i++) {
      if (leaves.get(i) instanceof Put put) {
        Refused kept = checkKept(put, leaves.subList(0, i));
        Refused lease = checkLease(put);
        if (kept != null || lease != null) { // Alone, the lease comes first.
          return lease == null || (kept != null && op instanceof Txn) ? kept : lease;
        }
      }
    }
    Refused refused = new ReadableRevisions(store).check(op, leaves);
    return refused != null ? refused : work.refusal();
  }

  private Refused checkKept(Put put, List<Op> before) {
    if (!put.ignoreValue() && !put.ignoreLease()) {
      return null;
    }
    Version newest = store.tree().locate(put.key());
    boolean deleted =
        before.stream()
            .anyMatch(leaf -> leaf instanceof DeleteRange each && each.keys().contains(put.key()));
    if (newest == null || newest.isDeletion() || deleted) {
      return new Refused(
          Refusal.KEY_NOT_FOUND, "a put that keeps the old value or lease needs an existing key");
    }
    if (put.ignoreValue()) {
      work.reads(newest);
    }
    return null;
  }

  private Refused checkLease(Put put) {
    return put.lease() != 0 && !put.ignoreLease() && !store.leaseTable().contains(put.lease())
        ? Store.noLease(put.lease())
        : null;
  }

  /** The result of a leaf without its items; null if it is not finished. */
  private OpResult run(Op leaf, Effort effort) {
    return switch (leaf) {
      case Put put -> put(put, effort);
      case DeleteRange delete -> delete(delete, effort);
      case Range range -> {
        lookUp(range);
        yield OpResult.Ranged.NONE;
      }
      case Txn _ -> throw new InvariantException("a transaction is not a leaf of its path");
    };
  }

  private OpResult put(Put put, Effort effort) {
    Version newest = store.tree().locate(put.key());
    Bytes value = put.value();
    if (put.ignoreValue()) {
      Optional<Bytes> kept = store.items().value(newest);
      waiting = kept.isEmpty();
      if (waiting) {
        return null;
      }
      value = kept.get();
    }
    if (put.previous() && newest != null && !newest.isDeletion()) {
      lookUp(Range.of(KeyRange.of(put.key()), 0, 0, false));
    }
    effort.spend(put.key().length() + value.length());
    Version after =
        store.put(newest, put.key(), value, put.ignoreLease() ? newest.lease : put.lease());
    return new OpResult.Put(after.modRevision, after.version, null);
  }

  private OpResult delete(DeleteRange delete, Effort effort) {
    if (deletion == null) {
      deletion = new KeyWalk(store, delete.keys(), View.NEWEST);
    }
    List<Version> found = new ArrayList<>();
    deletion.visit(effort, found::add);
    if (delete.previous() && !found.isEmpty() && found.size() == deletion.count()) {
      lookUp(Range.of(delete.keys(), 0, 0, false)); // Before the first of them goes.
    }
    for (Version before : found) {
      store.tree().locate(before.key);
      store.delete(before);
    }
    if (!deletion.isAtEnd()) {
      return null;
    }
    OpResult result = new OpResult.Deleted(deletion.count(), List.of());
    deletion = null;
    return result;
  }

  /** Notes that the leaf under way answers with what this range has now. */
  private void lookUp(Range range) {
    lookups = lookups.isEmpty() ? new ArrayList<>() : lookups;
    lookups.add(new Result.Lookup(results.size(), range, store.history().present()));
  }

  /** A short answer is part of the session's state, so every member has to read it. */
  private Result remember(Effort effort) {
    Result whole = written;
    if (written instanceof Result.Unread unread) {
      if (remembered == null) {
        remembered = new Answer(store, unread, REMEMBERED);
      }
      if (!remembered.step(effort)) {
        return null;
      }
      whole = remembered.result();
    }
    if (whole instanceof Result.Written known) {
      store.remember(once, null, known.revision(), known.result());
      return known;
    }
    store.remember(once, null, store.revisionAfterCommit(), null);
    return written;
  }
}
