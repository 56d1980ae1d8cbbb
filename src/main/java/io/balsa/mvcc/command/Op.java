package io.balsa.mvcc.command;

import io.balsa.data.Bytes;
import io.balsa.data.Decimals;
import java.util.List;

/** What a client asks of keys: alone, or as a part of a transaction. */
public sealed interface Op {
  /** By which field the items of a range are ordered. */
  enum SortTarget {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /**
   * In which direction. {@link #NONE} means ascending where the target is not the key; as in etcd,
   * a limit without filters then takes the first keys, and these are sorted with the next one.
   */
  enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /**
   * Reads keys.
   *
   * @param revision the store revision to read at, 0 or less for now; in a transaction only 0, as
   *     in etcd
   * @param limit the number of items at most, 0 for no limit; does not touch the count
   * @param minModRevision 0 for none, as the other three bounds; all inclusive; they filter before
   *     the limit and do not touch the count
   * @param isCounted false stops at the limit, and gives a count of 0. Only reads may omit the
   *     count: the log has no place for this field
   */
  record Range(
      KeyRange keys,
      long revision,
      long limit,
      SortOrder order,
      SortTarget target,
      boolean keysOnly,
      boolean countOnly,
      long minModRevision,
      long maxModRevision,
      long minCreateRevision,
      long maxCreateRevision,
      boolean isCounted)
      implements Op {
    /** Creates a range with the fields of etcd's request, which always counts its keys. */
    public Range(
        KeyRange keys,
        long revision,
        long limit,
        SortOrder order,
        SortTarget target,
        boolean keysOnly,
        boolean countOnly,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision) {
      this(
          keys,
          revision,
          limit,
          order,
          target,
          keysOnly,
          countOnly,
          minModRevision,
          maxModRevision,
          minCreateRevision,
          maxCreateRevision,
          true);
    }

    /** Whether the items come in the order of their keys. */
    public boolean isInKeyOrder() {
      return target == SortTarget.KEY && order != SortOrder.DESCEND;
    }

    /** Whether some items are left out because of their revisions. */
    public boolean isFiltered() {
      return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
    }

    /** Reads {@code keys} at {@code revision} by key, at most {@code limit} items. */
    public static Range of(KeyRange keys, long revision, long limit, boolean keysOnly) {
      return new Range(
          keys, revision, limit, SortOrder.NONE, SortTarget.KEY, keysOnly, false, 0, 0, 0, 0);
    }

    /** As {@link #of}, but does not count the keys, which could take a step for each. */
    public static Range uncounted(KeyRange keys, long revision, long limit, boolean keysOnly) {
      return new Range(
          keys,
          revision,
          limit,
          SortOrder.NONE,
          SortTarget.KEY,
          keysOnly,
          false,
          0,
          0,
          0,
          0,
          false);
    }

    /** Reads the key with the lowest create revision at {@code revision}, and counts no keys. */
    public static Range oldest(KeyRange keys, long revision) {
      return new Range(
          keys,
          revision,
          1,
          SortOrder.ASCEND,
          SortTarget.CREATE_REVISION,
          false,
          false,
          0,
          0,
          0,
          0,
          false);
    }

    /** Whether this is a read of {@link #oldest}. No logged write contains such a range. */
    public boolean isOldest() {
      return !isCounted && target == SortTarget.CREATE_REVISION && equals(oldest(keys, revision));
    }
  }

  /**
   * Writes one key.
   *
   * @param lease 0 detaches the key from any lease
   * @param previous whether the result holds the item before
   * @param ignoreValue keeps the value; the key must exist
   * @param ignoreLease keeps the lease; the key must exist
   * @param mode other than {@link Mode#SET} only outside of transactions, from cluster version 4 on
   */
  record Put(
      Bytes key,
      Bytes value,
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease,
      Mode mode)
      implements Op {
    /** What a put does with its value. */
    public enum Mode {
      /** Stores it. */
      SET,
      /** Adds it to the key's {@link io.balsa.data.Decimals number}, and answers the one before. */
      ADD,
      /** As {@link #ADD}, but a sum of 0 or less deletes the key. */
      ADD_UNTIL_ZERO
    }

    /** One that stores its value. */
    public Put(
        Bytes key,
        Bytes value,
        long lease,
        boolean previous,
        boolean ignoreValue,
        boolean ignoreLease) {
      this(key, value, lease, previous, ignoreValue, ignoreLease, Mode.SET);
    }

    /** An addition. It reads the number before, so it needs the permission to read. */
    public static Put adding(Bytes key, long delta, boolean stopsAtZero) {
      Mode mode = stopsAtZero ? Mode.ADD_UNTIL_ZERO : Mode.ADD;
      return new Put(key, Decimals.format(delta), 0, true, false, false, mode);
    }

    public boolean adds() {
      return mode != Mode.SET;
    }

    /** A plain put. */
    public static Put of(Bytes key, Bytes value, long lease) {
      return new Put(key, value, lease, false, false, false);
    }
  }

  /**
   * Deletes keys.
   *
   * @param previous whether the result holds the items deleted
   */
  record DeleteRange(KeyRange keys, boolean previous) implements Op {}

  /**
   * If all conditions hold, does the first list, else the second. The conditions of nested
   * transactions are evaluated before any write; each write is seen by the reads after it; a key
   * may be put at most once on each path; an error anywhere leaves nothing applied.
   */
  record Txn(List<Compare> compares, List<Op> then, List<Op> otherwise) implements Op {
    public Txn {
      compares = List.copyOf(compares);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }
  }
}
