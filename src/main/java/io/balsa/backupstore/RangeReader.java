package io.balsa.backupstore;

import static io.balsa.backupstore.BucketAction.GET;

import io.balsa.storage.file.ReadOnlyFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Reads an S3 object like a random-access file, by fetching blocks with range requests. A backup is
 * read mostly sequentially, with a few jumps to its index pages, so a small block cache is enough.
 *
 * <p>The first pass from the object's start to its end reads ahead. Jumps do not, so reading only a
 * backup's header costs one block.
 */
final class RangeReader implements ReadOnlyFile {
  private static final int BLOCKS_MAX = 3;

  private final BucketStore store;
  private final String name;
  private final String eTag; // Null to accept any.
  private final long size;
  private final int blockBytes;
  private final RequestWindow window;
  // Both maps have a block's offset as the key. The least recently used block is first.
  private final Map<Long, byte[]> blocks = new LinkedHashMap<>();
  private final Map<Long, BucketRequest<byte[]>> ahead = new HashMap<>();
  private long nextInPass; // The offset of the block that continues the first pass.

  RangeReader(BucketStore store, String name) throws IOException {
    HeadObjectResponse head = store.head(name);
    this.store = store;
    this.name = name;
    // Only a late copy of its own upload replaces a temporary object, and with the same bytes.
    this.eTag = name.endsWith(".tmp") ? null : head.eTag();
    this.size = head.contentLength();
    this.blockBytes = store.limits().blockBytes();
    this.window = new RequestWindow(store.limits(), blockBytes);
    this.nextInPass = blockBytes;
  }

  @Override
  public synchronized int read(ByteBuffer target, long position) throws IOException {
    long at = position;
    while (target.hasRemaining() && at < size) {
      int offset = (int) (at % blockBytes);
      byte[] block = block(at - offset);
      int length = Math.min(target.remaining(), block.length - offset);
      target.put(block, offset, length);
      at += length;
    }
    return (int) (at - position);
  }

  private byte[] block(long from) throws IOException {
    byte[] block = blocks.remove(from);
    if (block == null || from == nextInPass) {
      if (blocks.size() == BLOCKS_MAX) {
        blocks.remove(blocks.keySet().iterator().next());
      }
      block = fetch(from);
    }
    blocks.put(from, block);
    return block;
  }

  private byte[] fetch(long from) throws IOException {
    try {
      if (from != nextInPass) {
        return (ahead.containsKey(from) ? ahead.get(from) : request(from)).await();
      }
      long end = Math.min(size, from + (long) window.size() * blockBytes);
      for (long next = from; next < end; next += blockBytes) {
        ahead.computeIfAbsent(next, this::request);
      }
      nextInPass += blockBytes;
      return window.await(ahead.remove(from));
    } catch (BucketException e) {
      close(); // A later read must not wait for a request that has failed.
      if (e.status() != 412) {
        throw e.status() == 404 ? new NoSuchFileException(store.locate(name)) : e;
      }
      store.head(name); // Some servers also send 412 if the object was deleted. Then this throws.
      throw new BucketException("it was replaced meanwhile").about(store.locate(name), GET);
    }
  }

  private BucketRequest<byte[]> request(long from) {
    int length = (int) Math.min(blockBytes, size - from);
    GetObjectRequest get =
        GetObjectRequest.builder()
            .bucket(store.url().bucket())
            .key(store.url().keyOf(name))
            .ifMatch(eTag)
            .range(BucketStore.range(from, length))
            .build();
    return store.start(
        GET,
        name,
        s3 ->
            s3.getObject(get, (response, body) -> readExactly(body, length))
                .orElseThrow(
                    () -> BucketException.incomplete("does not match the requested range")));
  }

  /** Returns empty if the body has another length, as it has if the server ignores the range. */
  private Optional<byte[]> readExactly(AbortableInputStream body, int length) throws IOException {
    InputStream bytes = store.watch(body);
    byte[] block = new byte[length];
    if (bytes.readNBytes(block, 0, length) == length && bytes.read() < 0) {
      return Optional.of(block);
    }
    body.abort();
    return Optional.empty();
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public synchronized void close() {
    ahead.values().forEach(BucketRequest::cancel);
    ahead.clear();
    blocks.clear();
  }
}
