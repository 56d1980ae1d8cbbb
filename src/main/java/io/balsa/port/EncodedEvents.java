package io.balsa.port;

import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.WatchEvent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The newest encoded revisions of one event loop, so that a revision is encoded once for all
 * watches that get the same changes in the same form. Bounded by the {@link ResponsePool}; the
 * oldest are evicted first. Confined to the loop.
 */
public final class EncodedEvents {
  private static final int ENTRY_BYTES = 128;

  /** One way to encode a revision. Forms that are the same object share their results. */
  public interface Form extends Function<WatchEvent.Changed, byte[]> {}

  /** Watches that are up to date share one list; one that reads the history has an equal one. */
  private record Key(Form form, long revision, List<Change> changes) {
    @Override
    public int hashCode() { // Without the values.
      return 31 * Long.hashCode(revision) + changes.get(0).item().key().hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key that
          && form == that.form
          && revision == that.revision
          && (changes == that.changes || changes.equals(that.changes));
    }
  }

  private record Encoded(byte[] bytes, long heapBytes) {}

  private final ResponsePool pool;
  private final Runnable scheduleClear;
  private final Map<Key, Encoded> kept = new LinkedHashMap<>();
  private long usedBytes;

  EncodedEvents(ResponsePool pool, Runnable scheduleClear) {
    this.pool = pool;
    this.scheduleClear = scheduleClear;
  }

  /** The revision in that form. The array is shared and must not be changed. */
  public byte[] of(WatchEvent.Changed changed, Form form) {
    long bytesMax = pool.encodedBytesMax();
    evictTo(bytesMax);
    Key key = new Key(form, changed.revision(), changed.changes());
    Encoded found = kept.get(key);
    if (found != null) {
      return found.bytes();
    }
    byte[] bytes = form.apply(changed);
    long heapBytes = ENTRY_BYTES + changed.bytes() + bytes.length; // The key holds the changes.
    if (heapBytes <= bytesMax) {
      evictTo(bytesMax - heapBytes);
      kept.put(key, new Encoded(bytes, heapBytes));
      usedBytes += heapBytes;
      scheduleClear.run();
    }
    return bytes;
  }

  private void evictTo(long bytes) {
    while (usedBytes > bytes) {
      Iterator<Encoded> oldest = kept.values().iterator();
      usedBytes -= oldest.next().heapBytes();
      oldest.remove();
    }
  }

  /** An entry is of use only while its revision is being delivered. */
  void clear() {
    evictTo(0);
  }
}
