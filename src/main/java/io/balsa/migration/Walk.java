package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Sha256;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;

/** Reads all keys of a store at one revision, in order and page by page. Counts and hashes them. */
final class Walk {
  private static final int GROWTH = 4; // A longer step could meet far larger values.
  private static final int PAGE_KEYS_MAX = 1_000;
  private static final long PAGE_BYTES = 1 << 20;

  private final EtcdStore store;
  private final long revision;
  private final MessageDigest digest = Sha256.digest();
  private final Deque<KeyValue> page = new ArrayDeque<>();
  private KeySpan rest;
  private long pageKeys = 1; // etcd's API cannot bound a page by bytes.
  private boolean more = true;
  private long keys;
  private long bytes;

  Walk(EtcdStore store, KeySpan span, long revision) {
    this.store = store;
    this.rest = span;
    this.revision = revision;
  }

  /** The next pair, without moving on; null after the last. */
  KeyValue peek() throws MigrationException {
    while (page.isEmpty() && more) {
      read();
    }
    return page.peek();
  }

  /** Returns the next pair and moves on. */
  KeyValue next() throws MigrationException {
    peek();
    KeyValue pair = page.remove();
    keys++;
    bytes += pair.getKey().size() + pair.getValue().size();
    digest(pair.getKey());
    digest(pair.getValue());
    digest(ByteString.copyFromUtf8(Long.toHexString(pair.getLease())));
    return pair;
  }

  /** The number of pairs so far. */
  long keys() {
    return keys;
  }

  /** The size of their keys and values. */
  long bytes() {
    return bytes;
  }

  /** The hash of their keys, values and leases. */
  String sha256() {
    return HexFormat.of().formatHex(digest.digest());
  }

  private void read() throws MigrationException {
    RangeResponse response;
    try {
      response = store.range(rest.key(), rest.end(), revision, pageKeys);
    } catch (MigrationException e) {
      if (!e.is(EtcdStore.RESOURCE_EXHAUSTED) || pageKeys == 1) {
        throw e;
      }
      pageKeys = 1; // The next keys are larger than the last page.
      return;
    }
    long pageBytes = 0;
    for (KeyValue pair : response.getKvsList()) {
      page.add(pair);
      pageBytes += pair.getSerializedSize();
    }
    more = response.getMore();
    if (!page.isEmpty()) {
      rest = rest.after(page.getLast().getKey());
      long fitting = PAGE_BYTES * page.size() / Math.max(1, pageBytes);
      pageKeys = Math.max(1, Math.min(fitting, Math.min(PAGE_KEYS_MAX, pageKeys * GROWTH)));
    }
  }

  private void digest(ByteString part) {
    int length = part.size();
    digest.update(
        new byte[] {
          (byte) (length >>> 24), (byte) (length >>> 16), (byte) (length >>> 8), (byte) length
        });
    digest.update(part.asReadOnlyByteBuffer());
  }
}
