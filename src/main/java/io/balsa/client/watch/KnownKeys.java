package io.balsa.client.watch;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeResult;
import io.balsa.client.WatchEvent;
import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The keys that a reader was told, and how the pages of a range differ from them. */
final class KnownKeys {
  private static final long UNKNOWN = 0;

  private final TreeMap<Bytes, Long> modRevisions = new TreeMap<>();
  private Bytes compared = Bytes.EMPTY; // The last key of the page before.

  /** Begins with the first page again. */
  void rewind() {
    compared = Bytes.EMPTY;
  }

  /**
   * Counts all keys as changed. After a restore from a backup, the same mod revision may stand for
   * another value.
   */
  void distrust() {
    modRevisions.replaceAll((key, revision) -> UNKNOWN);
  }

  /** Takes the changes of a watch. */
  void apply(WatchEvent event) {
    for (Change change : event.changes()) {
      if (change.isDelete()) {
        modRevisions.remove(bytes(change.key()));
      } else {
        modRevisions.put(bytes(change.key()), change.item().modRevision());
      }
    }
  }

  /** Takes the next page; returns the changes that lead to it, deletions first. */
  List<Change> compare(RangeResult page) {
    List<Change> puts = new ArrayList<>();
    Set<Bytes> present = new HashSet<>();
    Bytes last = compared;
    for (KeyValue item : page.items()) {
      last = bytes(item.key());
      present.add(last);
      Long known = modRevisions.put(last, item.modRevision());
      if (known == null || known != item.modRevision()) {
        puts.add(new Change(false, item, null));
      }
    }
    NavigableMap<Bytes, Long> covered =
        page.next() == null
            ? modRevisions.tailMap(compared, false)
            : modRevisions.subMap(compared, false, last, true);
    compared = last;
    List<Change> changes = new ArrayList<>();
    covered
        .keySet()
        .removeIf(
            key -> {
              if (present.contains(key)) {
                return false;
              }
              changes.add(deletion(key, page.revision()));
              return true;
            });
    changes.addAll(puts);
    return changes;
  }

  private static Change deletion(Bytes key, long revision) {
    Buffer name = Buffer.buffer(key.toArray());
    return new Change(true, new KeyValue(name, Buffer.buffer(), 0, revision, 0, null), null);
  }

  private static Bytes bytes(Buffer key) {
    return Bytes.wrap(key.getBytes());
  }
}
