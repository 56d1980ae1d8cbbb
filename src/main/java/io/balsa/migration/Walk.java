package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Sha256;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;

/** Reads all keys of a store at one revision, in order and page by page. Counts and hashes them. */
final class Walk {
  private static final int GROWTH = 4; // A longer step could meet far larger values.
  private static final int PAGE_KEYS_MAX = 1_000;
  private static final long PAGE_BYTES = 1 << 20;
  private static final long CHEAP_COUNT_MAX = 10_000; // etcd counts so many keys in a millisecond.

  private final EtcdStore store;
  private final long revision;
  private final MessageDigest digest = Sha256.digest();
  private final Deque<KeyValue> page = new ArrayDeque<>();
  private final PageEnds ends = new PageEnds();
  private final int folderBytes;
  private KeySpan rest;
  private long restKeys; // An estimate.
  private long pageKeys = 1; // etcd's API cannot bound a page by bytes.
  private boolean more = true;
  private boolean isKeysOnly;
  private long keys;
  private long bytes;

  /**
   * @param hasSubfolders false to leave out the keys that have a slash behind the prefix
   * @param revision 0 to read each page at the store's newest revision
   */
  Walk(EtcdStore store, ByteString prefix, boolean hasSubfolders, long revision) {
    this.store = store;
    this.rest = KeySpan.of(prefix);
    this.folderBytes = hasSubfolders ? Integer.MAX_VALUE : prefix.size();
    this.revision = revision;
  }

  Walk withoutValues() {
    isKeysOnly = true;
    return this;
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
    ByteString end = restKeys > CHEAP_COUNT_MAX ? ends.next(rest) : rest.end();
    RangeResponse response;
    try {
      response = store.range(rest.key(), end, revision, pageKeys, isKeysOnly);
    } catch (MigrationException e) {
      if (!e.isTooLarge() || pageKeys == 1) {
        throw e;
      }
      pageKeys = 1; // The next keys are larger than the last page.
      return;
    }
    List<KeyValue> pairs = response.getKvsList();
    pairs.stream().filter(pair -> subfolder(pair.getKey()).isEmpty()).forEach(page::add);
    boolean isToEnd = end.equals(rest.end());
    restKeys = (isToEnd ? response.getCount() : restKeys) - pairs.size();
    more = response.getMore() || !isToEnd;
    if (response.getMore()) {
      goOnAfter(pairs);
    } else {
      rest = new KeySpan(end, rest.end());
      ends.wasShort();
    }
  }

  private void goOnAfter(List<KeyValue> pairs) {
    ByteString last = pairs.get(pairs.size() - 1).getKey();
    ByteString skipped = subfolder(last);
    rest =
        skipped.isEmpty() ? rest.after(last) : new KeySpan(KeySpan.of(skipped).end(), rest.end());
    ends.wasFull(pairs.get(0).getKey(), last);
    long pageBytes = pairs.stream().mapToLong(KeyValue::getSerializedSize).sum();
    long fitting = PAGE_BYTES * pairs.size() / pageBytes;
    pageKeys = Math.max(1, Math.min(fitting, Math.min(PAGE_KEYS_MAX, pageKeys * GROWTH)));
  }

  /** The prefix of the subfolder that is left out with this key; empty if the key is wanted. */
  private ByteString subfolder(ByteString key) {
    for (int i = folderBytes; i < key.size(); i++) {
      if (key.byteAt(i) == '/') {
        return key.substring(0, i + 1);
      }
    }
    return ByteString.EMPTY;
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
