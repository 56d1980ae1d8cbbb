package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.data.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that the copy has from the source. After missed changes they tell a key that was deleted
 * in the source from one that the source never had. Holds a hash of 64 bits for each.
 *
 * <p>It also knows which keys have their place in a {@linkplain Queues queue}, and which keys only
 * the copy has. That tells when a change may put a key at the wrong place.
 */
final class SourceKeys {
  private final MessageDigest digest = Sha256.digest();
  private final Set<Long> hashes = new HashSet<>();
  private final Set<Long> placed = new HashSet<>(); // Queued, and in the source's order.
  private final Set<Long> extra = new HashSet<>(); // Only in the copy.

  void add(ByteString key) {
    hashes.add(hash(key));
  }

  boolean contains(ByteString key) {
    return hashes.contains(hash(key));
  }

  /** Forgets the keys that a transaction has deleted in the copy. */
  void removeDeleted(List<Change> applied) {
    for (Change change : applied) {
      if (change.kind() == Change.Kind.DELETE) {
        hashes.remove(hash(change.key()));
      }
    }
  }

  /** Records that a comparison has left a queued key in the source's order. */
  void addPlaced(ByteString key) {
    placed.add(hash(key));
  }

  /** Records that a comparison has kept a key that only the copy has. */
  void addExtra(ByteString key) {
    extra.add(hash(key));
  }

  /** Forgets the placed and the extra keys, before a comparison of all keys finds them again. */
  void clearPlaces() {
    placed.clear();
    extra.clear();
  }

  /**
   * Records the source's next change, and returns whether writing it may leave its queue out of
   * order. A put does not move a key that the copy already has. And a key that had no live lease
   * until now was copied without regard to its order, or not at all.
   */
  boolean recordMayMisplace(Change change) {
    long key = hash(change.key());
    boolean wasExtra = extra.remove(key);
    if (!Queues.isQueued(change.pair())) {
      placed.remove(key);
      return false;
    }
    boolean wasPlaced = !placed.add(key);
    return change.kind() == Change.Kind.ENQUEUE ? wasExtra : !wasPlaced;
  }

  private long hash(ByteString key) {
    digest.update(key.asReadOnlyByteBuffer());
    return ByteBuffer.wrap(digest.digest()).getLong();
  }
}
