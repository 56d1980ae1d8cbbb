package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.Decimals;
import io.balsa.mvcc.command.Op;
import java.util.List;
import java.util.function.Predicate;

/** By how much a write can enlarge the live data, as {@link Store#liveBytes} counts it. */
public final class Growth {
  private static final int INDEX_KEY_BYTES = 48; // Beside its bytes, in the tree or the history.

  private Growth() {}

  /** The bytes of all puts, of a transaction those of its larger branch; 0 if nothing is put. */
  public static long of(Op op) {
    if (op instanceof Op.Txn txn) {
      return Math.max(of(txn.then()), of(txn.otherwise()));
    }
    return op instanceof Op.Put put
        ? Version.bytes(put.adds() ? Decimals.BYTES_MAX : put.value().length())
            + Version.heapBytes(put.key().length())
        : 0;
  }

  private static long of(List<Op> ops) {
    long bytes = 0;
    for (Op op : ops) {
      bytes += of(op);
    }
    return bytes;
  }

  /**
   * By how much a write can enlarge the index, with the room to delete its keys again.
   *
   * @param exists keys for which it holds are only overwritten, which grows the history alone
   */
  public static long ofIndex(Op op, Predicate<Bytes> exists) {
    if (op instanceof Op.Txn txn) {
      return Math.max(ofIndex(txn.then(), exists), ofIndex(txn.otherwise(), exists));
    }
    if (!(op instanceof Op.Put put)) {
      return 0;
    }
    long keyBytes = INDEX_KEY_BYTES + put.key().length();
    return (exists.test(put.key()) ? 0 : 2 * keyBytes) + (put.lease() == 0 ? 0 : 2 * keyBytes);
  }

  private static long ofIndex(List<Op> ops, Predicate<Bytes> exists) {
    long bytes = 0;
    for (Op op : ops) {
      bytes += ofIndex(op, exists);
    }
    return bytes;
  }

  /**
   * What the puts that keep their key's value would write to the disk now; 0 if there is none.
   *
   * @param leastBytes counts for each at least
   */
  public static long ofKeptValues(Op op, Store store, long leastBytes) {
    if (op instanceof Op.Txn txn) {
      return Math.max(
          ofKeptValues(txn.then(), store, leastBytes),
          ofKeptValues(txn.otherwise(), store, leastBytes));
    }
    if (!(op instanceof Op.Put put) || !put.ignoreValue()) {
      return 0;
    }
    Version newest = store.tree().locate(put.key());
    return Math.max(leastBytes, newest == null ? 0 : newest.length);
  }

  private static long ofKeptValues(List<Op> ops, Store store, long leastBytes) {
    long bytes = 0;
    for (Op op : ops) {
      bytes += ofKeptValues(op, store, leastBytes);
    }
    return bytes;
  }
}
