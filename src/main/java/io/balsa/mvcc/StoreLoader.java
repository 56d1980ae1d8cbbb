package io.balsa.mvcc;

import io.balsa.data.ByteReader;
import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.lease.Lease;

/**
 * Makes a store of the slices of a {@link StoreSnapshot}, equal to the one they were read from in
 * all that can be seen. One thread only. After an exception the loader is of no more use.
 */
public final class StoreLoader {
  private final Values values;
  private Store store; // Null before the header.
  private boolean filled; // Whether values stand in the slices, not only their places.
  private long revision;
  private long hash;
  private long leasesMissing;
  private long remainingSeconds; // Of the lease that comes now; 0 where nothing is recorded.
  private long owner; // The same.
  private long emptySeconds; // Of the lease that comes now; 0 for an ordinary lease.
  private long session; // The lease whose answers come now.
  private int answersMissing;
  private long lastSequence;
  private long leasedKeys;
  private int lastKind;
  private Bytes lastKey = Bytes.EMPTY;
  private boolean inRevision;
  private boolean ended;

  // Of the put that was read last.
  private long place;
  private int length;

  /**
   * Begins a store.
   *
   * @param values where its values lie already, or are added where the slices have them
   */
  public StoreLoader(Values values) {
    this.values = values;
  }

  /**
   * The same keys, leases and answers in a store at {@code revision}, which must not be below that
   * of {@code from}; all before it counts as compacted. {@code from} is of no more use.
   */
  public static Store goOnAt(long revision, Store from) {
    Checks.argument(
        revision >= from.revision(), "going on at %d, below %d", revision, from.revision());
    return new Store(revision, from);
  }

  /**
   * Takes the next slice.
   *
   * @throws MalformedException if it is none, or not the next one
   */
  public void accept(Bytes slice) throws MalformedException {
    ByteReader reader = new ByteReader(slice);
    while (reader.remaining() > 0) {
      int kind = reader.u8();
      require(!ended, "record behind the end", kind, StoreSnapshot.END);
      require(
          (store == null) == (kind == StoreSnapshot.HEADER), "misplaced record", kind, lastKind);
      require(section(kind) >= section(lastKind), "misplaced record", kind, lastKind);
      require(
          (answersMissing > 0) == (kind == StoreSnapshot.ANSWER),
          "answers of a session are missing or misplaced",
          kind,
          answersMissing);
      require(
          remainingSeconds == 0 || kind == StoreSnapshot.LEASE || kind == StoreSnapshot.SESSION,
          "no lease behind what is recorded of one",
          kind,
          StoreSnapshot.LEASE);
      require(
          owner == 0 || (section(kind) == StoreSnapshot.LEASE && kind != StoreSnapshot.OWNER),
          "no lease behind its owner",
          kind,
          StoreSnapshot.LEASE);
      require(
          emptySeconds == 0 || section(kind) == StoreSnapshot.LEASE,
          "no lease behind its mark",
          kind,
          StoreSnapshot.LEASE);
      lastKind = kind;
      read(kind, reader);
    }
  }

  /**
   * The store, once all slices are in.
   *
   * @throws MalformedException if some are missing
   */
  public Store finish() throws MalformedException {
    require(ended, "no end: last record is of kind", lastKind, StoreSnapshot.END);
    return store;
  }

  /**
   * Goes on with single keys, once all slices of a snapshot without keys are in.
   *
   * @throws MalformedException if some are missing
   */
  public ItemLoader items() throws MalformedException {
    require(store != null && !ended, "no leases: last record is of kind", lastKind, 0);
    require(leasesMissing == 0 && answersMissing == 0, "leases are missing", leasesMissing, 0);
    require(
        store.compactRevision() == revision && store.keys() == 0, "keys", store.keys(), revision);
    store.restoreHash(hash);
    return new ItemLoader(store);
  }

  private void read(int kind, ByteReader reader) throws MalformedException {
    switch (kind) {
      case StoreSnapshot.HEADER -> readHeader(reader);
      case StoreSnapshot.MARK -> emptySeconds = reader.varint();
      case StoreSnapshot.OWNER -> readOwner(reader);
      case StoreSnapshot.REMAINING -> readRemaining(reader);
      case StoreSnapshot.LEASE, StoreSnapshot.SESSION ->
          readLease(reader, kind == StoreSnapshot.SESSION);
      case StoreSnapshot.ANSWER -> readAnswer(reader);
      case StoreSnapshot.ITEM -> readItem(reader);
      case StoreSnapshot.COMPACTED_PUT -> readCompactedPut(reader);
      case StoreSnapshot.COMPACTED_DELETE -> readCompactedDelete(reader);
      case StoreSnapshot.COMPACTED_GONE -> readCompactedGone(reader);
      case StoreSnapshot.PUT, StoreSnapshot.PUT_LAST ->
          readPut(reader, kind == StoreSnapshot.PUT_LAST);
      case StoreSnapshot.DELETE, StoreSnapshot.DELETE_LAST ->
          readDelete(reader, kind == StoreSnapshot.DELETE_LAST);
      case StoreSnapshot.END -> readEnd(reader);
      default -> throw new MalformedException("snapshot: unknown record " + kind);
    }
  }

  /** All kinds of leases may alternate, and of changes; otherwise the kinds come in order. */
  private static int section(int kind) {
    return switch (kind) {
      case StoreSnapshot.MARK,
          StoreSnapshot.OWNER,
          StoreSnapshot.REMAINING,
          StoreSnapshot.SESSION,
          StoreSnapshot.ANSWER ->
          StoreSnapshot.LEASE;
      case StoreSnapshot.COMPACTED_DELETE, StoreSnapshot.COMPACTED_GONE ->
          StoreSnapshot.COMPACTED_PUT;
      case StoreSnapshot.PUT_LAST, StoreSnapshot.DELETE, StoreSnapshot.DELETE_LAST ->
          StoreSnapshot.PUT;
      default -> kind;
    };
  }

  private void readHeader(ByteReader reader) throws MalformedException {
    long format = reader.varint();
    filled = format == StoreSnapshot.FORMAT_FILLED;
    if (!filled && format != StoreSnapshot.FORMAT) {
      throw new OtherVersionException(format, StoreSnapshot.FORMAT);
    }
    revision = reader.varint();
    long compactRevision = reader.varint();
    require(
        compactRevision >= 0 && revision >= Math.max(1, compactRevision),
        "compact revision above revision",
        compactRevision,
        revision);
    hash = reader.fixed64();
    store = new Store(compactRevision, values);
    store.leaseTable().restoreSequence(reader.varint());
    leasesMissing = reader.varint();
  }

  private void readOwner(ByteReader reader) throws MalformedException {
    owner = reader.varint();
    require(owner != 0, "owner of a lease is nobody", owner, 1);
  }

  private void readRemaining(ByteReader reader) throws MalformedException {
    remainingSeconds = reader.varint();
    require(remainingSeconds >= 1, "recorded time of a lease below 1", remainingSeconds, 1);
  }

  private void readLease(ByteReader reader, boolean hasAnswers) throws MalformedException {
    long id = reader.varint();
    long ttlSeconds = reader.varint();
    require(
        remainingSeconds == 0 || remainingSeconds < ttlSeconds,
        "recorded time of a lease is not less than all of it",
        remainingSeconds,
        ttlSeconds);
    long left = remainingSeconds == 0 ? ttlSeconds : remainingSeconds;
    Lease lease = new Lease(id, ttlSeconds, reader.varint(), left, owner, emptySeconds);
    require(!store.leaseTable().contains(lease.id()), "lease given twice", lease.id(), 0);
    store.leaseTable().restore(lease);
    remainingSeconds = 0;
    owner = 0;
    emptySeconds = 0;
    leasesMissing--;
    if (hasAnswers) {
      long answers = reader.varint();
      require(
          answers >= 1 && answers <= Once.WINDOW,
          "number of answers out of range",
          answers,
          Once.WINDOW);
      session = lease.id();
      answersMissing = (int) answers;
      lastSequence = 0;
    }
  }

  private void readAnswer(ByteReader reader) throws MalformedException {
    Sessions.Answer answer = new Sessions.Answer(reader.varint(), reader.varint(), reader.bytes());
    require(
        answer.sequence() > lastSequence, "answers out of order", answer.sequence(), lastSequence);
    require(
        answer.revision() >= 1 && answer.revision() <= revision,
        "revision of an answer out of range",
        answer.revision(),
        revision);
    require(
        answer.result().length() <= Once.ANSWER_BYTES_MAX,
        "answer too large",
        answer.result().length(),
        Once.ANSWER_BYTES_MAX);
    if (!answer.result().isEmpty()) {
      answer.decode();
    }
    store.sessions().add(session, answer);
    lastSequence = answer.sequence();
    answersMissing--;
  }

  /** Reads the value of a put, or where it lies. */
  private void readValue(ByteReader reader) throws MalformedException {
    if (filled) {
      Bytes value = reader.bytes();
      length = value.length();
      place = store.items().add(value);
      return;
    }
    long bytes = reader.varint();
    place = reader.varint();
    require(
        bytes >= 0 && bytes <= Integer.MAX_VALUE && (bytes == 0) == (place == Values.NOWHERE),
        "value has no place",
        bytes,
        place);
    length = (int) bytes;
  }

  private void readItem(ByteReader reader) throws MalformedException {
    Bytes key = reader.bytes();
    readValue(reader);
    Version item =
        new Version(
            key,
            place,
            length,
            reader.varint(),
            reader.varint(),
            reader.varint(),
            reader.varint(),
            0);
    require(
        store.keys() == 0 || key.compareTo(lastKey) > 0,
        "keys out of order",
        key.length(),
        lastKey.length());
    require(
        1 <= item.createRevision
            && item.createRevision <= item.modRevision
            && item.modRevision <= store.compactRevision(),
        "item revisions out of range",
        item.createRevision,
        item.modRevision);
    require(item.version >= 1, "item version below 1", item.version, 1);
    lastKey = key;
    store.tree().locateBehindAll();
    store.restore(item);
    countLeased(0, item.lease);
  }

  private void readCompactedPut(ByteReader reader) throws MalformedException {
    Bytes key = reader.bytes();
    Version item = store.tree().locate(key);
    require(
        item != null && !item.isDeletion() && item.modRevision == store.compactRevision(),
        "changed key is not among the items",
        item == null ? 0 : item.modRevision,
        store.compactRevision());
    Version changed = item.withChange(store.history().makeCompactedRoom(key));
    store.tree().place(changed);
    store.history().restoreCompacted(changed);
  }

  private void readCompactedDelete(ByteReader reader) throws MalformedException {
    Bytes key = reader.bytes();
    Version item = store.tree().locate(key);
    require(
        item == null || item.modRevision == store.compactRevision(),
        "deleted key is among the items",
        item == null ? 0 : item.modRevision,
        store.compactRevision());
    require(store.compactRevision() > 0, "deletion before the first revision", 0, 1);
    long change = store.history().makeCompactedRoom(key);
    Version deletion = new Version(key, store.compactRevision(), change);
    if (item == null) {
      store.tree().place(deletion);
    }
    store.history().restoreCompacted(deletion);
  }

  private void readCompactedGone(ByteReader reader) throws MalformedException {
    long at = store.compactRevision();
    Bytes key = reader.bytes();
    readValue(reader);
    Version put =
        new Version(
            key,
            place,
            length,
            reader.varint(),
            at,
            reader.varint(),
            reader.varint(),
            store.history().makeCompactedRoom(key));
    require(
        1 <= put.createRevision && put.createRevision <= at && put.version >= 1,
        "deleted item out of range",
        put.createRevision,
        at);
    store.history().restoreCompacted(put);
  }

  private void readPut(ByteReader reader, boolean last) throws MalformedException {
    Bytes key = reader.bytes();
    readValue(reader);
    long lease = reader.varint();
    Version newest = store.tree().locate(key);
    requireChange();
    countLeased(newest == null ? 0 : newest.lease, lease);
    store.put(newest, key, place, length, lease);
    endChange(last);
  }

  private void readDelete(ByteReader reader, boolean last) throws MalformedException {
    Version newest = store.tree().locate(reader.bytes());
    requireChange();
    require(
        newest != null && !newest.isDeletion(),
        "deletion of a missing key",
        store.revision() + 1,
        revision);
    countLeased(newest.lease, 0);
    store.delete(newest);
    endChange(last);
  }

  private void requireChange() throws MalformedException {
    require(store.revision() < revision, "change behind the last", store.revision() + 1, revision);
  }

  private void endChange(boolean last) {
    inRevision = !last;
    if (last) {
      store.commit();
    }
  }

  private void countLeased(long before, long after) {
    leasedKeys += (after == 0 ? 0 : 1) - (before == 0 ? 0 : 1);
  }

  private void readEnd(ByteReader reader) throws MalformedException {
    require(
        store.revision() == revision && !inRevision,
        "changes are missing",
        store.revision(),
        revision);
    require(leasesMissing == 0, "leases are missing", leasesMissing, 0);
    require(
        leasedKeys == store.leaseTable().attachedKeys(),
        "keys hang on missing leases",
        leasedKeys,
        store.leaseTable().attachedKeys());
    long keys = reader.varint();
    require(keys == store.keys(), "keys are missing", store.keys(), keys);
    long versions = reader.varint();
    require(versions == store.revisions(), "versions are missing", store.revisions(), versions);
    store.restoreHash(hash);
    ended = true;
  }

  private static void require(boolean holds, String text, long found, long expected)
      throws MalformedException {
    if (!holds) {
      throw new MalformedException("snapshot: " + text + ": " + found + ", " + expected);
    }
  }
}
