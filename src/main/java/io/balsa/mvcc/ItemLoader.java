package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.lease.Lease;
import java.util.HashSet;
import java.util.Set;

/**
 * Makes a store of single items, as if everything before its revision were compacted. The newest
 * change of each key must come first; older ones are ignored. One thread only.
 */
public final class ItemLoader {
  private final Store store;
  private final Set<Bytes> deleted = new HashSet<>();

  /**
   * Begins a store without leases.
   *
   * @param values takes the values
   */
  public ItemLoader(long revision, Values values) {
    this(new Store(revision, values));
  }

  /** Goes on with a store that has only leases. */
  ItemLoader(Store store) {
    this.store = store;
  }

  /**
   * Adds a lease; all must come before the keys.
   *
   * @param remainingSeconds as recorded last, 0 if nothing was
   */
  public void lease(long id, long ttlSeconds, long remainingSeconds) throws MalformedException {
    if (id == 0 || ttlSeconds < 1 || store.leaseTable().contains(id)) {
      throw new MalformedException(
          Text.format("lease %x with a TTL of %d s, or twice", id, ttlSeconds));
    }
    Lease lease = store.leaseTable().grant(id, ttlSeconds, 0);
    if (remainingSeconds >= 1 && remainingSeconds < lease.ttlSeconds()) {
      store.leaseTable().record(id, remainingSeconds);
    }
  }

  /** Adds a put. As in etcd, a lease that does not exist is none. */
  public void put(KeyValue item) throws MalformedException {
    boolean isPlausible =
        item.createRevision() >= 1
            && item.createRevision() <= item.modRevision()
            && item.modRevision() <= store.revision()
            && item.version() >= 1;
    if (!isPlausible) {
      throw new MalformedException(
          Text.format(
              "item created at %d, modified at %d, of version %d in a store at %d",
              item.createRevision(), item.modRevision(), item.version(), store.revision()));
    }
    if (!deleted.contains(item.key()) && store.tree().locate(item.key()) == null) {
      store.restore(
          new Version(
              item.key(),
              store.items().add(item.value()),
              item.value().length(),
              item.createRevision(),
              item.modRevision(),
              item.version(),
              store.leaseTable().contains(item.lease()) ? item.lease() : 0,
              0));
    }
  }

  /** Adds a deletion. */
  public void delete(Bytes key) {
    if (store.tree().locate(key) == null) {
      deleted.add(key);
    }
  }

  /** The store; the loader is of no more use. */
  public Store finish() {
    return store;
  }
}
