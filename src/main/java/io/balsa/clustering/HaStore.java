package io.balsa.clustering;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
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
 * The keys of Vert.x's HA. Each node has an entry under its ID. Once a node's key is gone, any
 * other node may <em>declare it dead</em>: one transaction renames the entry, which is an
 * <em>orphan</em> from then on, and leaves a <em>notice</em> for the node, should it come back. So
 * its verticles belong either to it or to a failover, never to both. Confined to the {@link
 * PrivateLoop}.
 *
 * @param client applies each write once
 */
record HaStore(InternalClient client, ExpiryLeases expiry, ClusterKeys keys, String self) {
  /** The name of Vert.x's sync map. */
  static final String MAP = "__vertx.haInfo";

  private static final String TAG = "string:"; // Of ValueCodec, which nodes of 0.3.0 use here.
  private static final String ORPHAN = "@";
  private static final long NOTICE_MILLIS = TimeUnit.DAYS.toMillis(30);

  /** An entry, under the name of a node or of an orphan. */
  record Stored(String name, HaEntry entry, long modRevision) {
    boolean isOrphan() {
      return name.contains(ORPHAN);
    }
  }

  /**
   * What became of this node's entry while it was away.
   *
   * @param lease of its node's key; null if that is missing
   * @param notice the entry that was orphaned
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

  /** By name, at one revision. */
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
   * Writes this node's entry; false if it was declared dead, or the orphan is gone.
   *
   * @param inherited the name of an orphan whose verticles the entry now has; null for none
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

  /** Does nothing if the entry has changed. */
  Future<Void> delete(Stored stored) {
    return client.txn(ifUnchanged(stored).then(Operation.delete(key(stored.name())))).mapEmpty();
  }

  private Txn ifUnchanged(Stored stored) {
    return new Txn().when(Condition.modRevisionIs(key(stored.name()), stored.modRevision()));
  }

  /** Does nothing if the node is back, or another one was faster. */
  Future<Void> declareDead(Stored node) {
    Buffer value = value(node.entry());
    return expiry
        .covering(NOTICE_MILLIS)
        .compose(
            lease ->
                client
                    .txn(
                        ifUnchanged(node)
                            .when(Condition.missing(keys.nodes() + node.name()))
                            .then(Operation.delete(key(node.name())))
                            .then(
                                Operation.put(
                                    key(node.name() + ORPHAN + node.modRevision()), value))
                            .then(Operation.put(keys.haNotice(node.name()), value, lease)))
                    .andThen(ifFailed(failure -> expiry.forget(lease))))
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
   * Writes the entry of a node that is back; false if it was declared dead since {@link #ownKeys}.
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
