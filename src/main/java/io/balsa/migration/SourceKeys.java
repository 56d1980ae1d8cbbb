package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.data.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that the copy has from the source. After missed changes they tell a key that was deleted
 * in the source from one that the source never had. Holds a hash of 64 bits for each.
 */
final class SourceKeys {
  private final MessageDigest digest = Sha256.digest();
  private final Set<Long> hashes = new HashSet<>();

  void add(ByteString key) {
    hashes.add(hash(key));
  }

  boolean contains(ByteString key) {
    return hashes.contains(hash(key));
  }

  /** Forgets the keys that a transaction has deleted in the copy. */
  void removeDeleted(List<RequestOp> applied) {
    for (RequestOp operation : applied) {
      if (operation.hasRequestDeleteRange()) {
        hashes.remove(hash(operation.getRequestDeleteRange().getKey()));
      }
    }
  }

  private long hash(ByteString key) {
    digest.update(key.asReadOnlyByteBuffer());
    return ByteBuffer.wrap(digest.digest()).getLong();
  }
}
