package io.balsa.clustering;

import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.lease.ExpiryLeases;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Stores the state of Vert.x's high availability (HA) in Balsa keys. Each node has an entry that
 * lists its verticles, so that another node can redeploy them if it dies.
 *
 * <p>A node that drops out of the node list may only be cut off, and may return. Its verticles must
 * not then run in two places. So before a failover, any other node <em>declares it dead</em>, by
 * making two changes in one transaction:
 *
 * <ul>
 *   <li>It renames the node's entry. The renamed entry is called an <em>orphan</em>, and awaits
 *       failover.
 *   <li>It writes a <em>notice</em>, a key which tells the returning node that it was declared
 *       dead.
 * </ul>
 *
 * <p>Use this class only on the cluster manager's event loop, {@link PrivateLoop}.
 *
 * @param client a client that applies each write only once
 */
record HaStore(InternalClient client, ExpiryLeases expiry, ClusterKeys keys, String self) {
  /** The name of Vert.x's sync map. */
  static final String MAP = "__vertx.haInfo";

  // The type tag of ValueCodec, which is part of the stored format of this map.
  private static final String TAG = "string:";
  private static final String ORPHAN = "@";
  private static final long NOTICE_MILLIS = TimeUnit.DAYS.toMillis(30);

  /** An entry as read from the store. Its name is a node ID or the name of an orphan. */
  record Stored(String name, HaEntry entry, long modRevision) {
    boolean isOrphan() {
      return name.contains(ORPHAN);
    }
  }

  /**
   * This node's keys, which show whether it was declared dead while it was cut off.
   *
   * @param lease the lease of this node's key in the node list, or null if that key is missing
   * @param notice a copy of the orphaned entry, if the node was declared dead
   */
  record OwnKeys(String lease, Optional<Stored> entry, Optional<Stored> notice) {}

  private String key(String name) {
    return keys.syncMap(MAP) + TAG + name;
  }

  private static Buffer value(HaEntry entry) {
    return Buffer.buffer(TAG + entry.json().encode());
  }

  private static Optional<Stored> stored(String name, KeyValue item) {
    return Optional.ofNullable(item)
        .map(KeyValue::text)
        .filter(text -> text.startsWith(TAG))
        .flatMap(text -> HaEntry.parse(text.substring(TAG.length())))
        .map(entry -> new Stored(name, entry, item.modRevision()));
  }

  Future<Optional<Stored>> get(String name) {
    return client.get(key(name)).map(item -> stored(name, item));
  }

  /** Reads all entries at a single revision, keyed by name. */
  Future<Map<String, Stored>> all() {
    return client
        .scan(key(""))
        .collect(Collectors.toList())
        .map(
            items -> {
              Map<String, Stored> all = new TreeMap<>();
              for (KeyValue item : items) {
                stored(item.keyText().substring(key("").length()), item)
                    .ifPresent(stored -> all.put(stored.name(), stored));
              }
              return all;
            });
  }

  /**
   * Writes this node's entry. Completes with false if this node was declared dead, or if the orphan
   * no longer exists.
   *
   * @param inherited the name of an orphan whose verticles the entry now includes, or null
   */
  Future<Boolean> write(HaEntry entry, String inherited) {
    Txn txn =
        new Txn()
            .when(Condition.missing(keys.haNotice(self)))
            .then(Operation.put(key(self), value(entry)));
    if (inherited != null) {
      txn.when(Condition.exists(key(inherited))).then(Operation.delete(key(inherited)));
    }
    return client.txn(txn).map(TxnResult::succeeded);
  }

  Future<Void> deleteOwn() {
    return client.delete(key(self)).mapEmpty();
  }

  /** Deletes the entry, unless it has changed since it was read. */
  Future<Void> delete(Stored stored) {
    return client.txn(ifUnchanged(stored).then(Operation.delete(key(stored.name())))).mapEmpty();
  }

  private Txn ifUnchanged(Stored stored) {
    return new Txn().when(Condition.modRevisionIs(key(stored.name()), stored.modRevision()));
  }

  /**
   * Turns a node's entry into an orphan, unless the node has returned or another node has already
   * done so.
   */
  Future<Void> declareDead(Stored node) {
    Buffer value = value(node.entry());
    return expiry
        .write(
            NOTICE_MILLIS,
            value.length(),
            lease ->
                client.txn(
                    ifUnchanged(node)
                        .when(Condition.missing(keys.nodes() + node.name()))
                        .then(Operation.delete(key(node.name())))
                        .then(Operation.put(key(node.name() + ORPHAN + node.modRevision()), value))
                        .then(Operation.put(keys.haNotice(node.name()), value, lease))))
        .mapEmpty();
  }

  Future<OwnKeys> ownKeys() {
    Txn read = new Txn();
    List.of(keys.nodes() + self, key(self), keys.haNotice(self))
        .forEach(key -> read.then(Operation.get(key)));
    return client
        .txn(read)
        .map(
            found ->
                new OwnKeys(
                    item(found, 0) == null ? null : item(found, 0).leaseId(),
                    stored(self, item(found, 1)),
                    stored(self, item(found, 2))));
  }

  private static KeyValue item(TxnResult found, int index) {
    return found.results().get(index).items().stream().findFirst().orElse(null);
  }

  /**
   * Writes this node's entry after it has reconnected. Completes with false if the node was
   * declared dead since the call of {@link #ownKeys}.
   */
  Future<Boolean> reinstate(HaEntry entry, OwnKeys ownKeys) {
    String notice = keys.haNotice(self);
    return client
        .txn(
            new Txn()
                .when(
                    Condition.modRevisionIs(
                        notice, ownKeys.notice().map(Stored::modRevision).orElse(0L)))
                .then(Operation.delete(notice))
                .then(Operation.put(key(self), value(entry))))
        .map(TxnResult::succeeded);
  }
}
