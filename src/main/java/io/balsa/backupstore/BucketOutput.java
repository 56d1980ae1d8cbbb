package io.balsa.backupstore;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Predicate;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Streams a backup to S3 as a multipart upload, with a few parts in memory at a time. A backup that
 * fits into one part is uploaded in a single request.
 */
final class BucketOutput implements BackupStore.Output {
  private final BucketStore store;
  private final String name;
  private final Multipart upload;
  private ByteBuffer part = ByteBuffer.allocate(0);

  BucketOutput(BucketStore store, String name) {
    this.store = store;
    this.name = name;
    this.upload = new Multipart(store, name);
  }

  @Override
  public void write(ByteBuffer data, long remainingBytes) throws BucketException {
    if (part.capacity() == 0) { // Some servers require parts of equal size.
      part =
          ByteBuffer.allocate(
              Math.toIntExact(
                  Multipart.partBytes(
                      data.remaining() + remainingBytes, store.limits().partBytesMin())));
    }
    while (data.hasRemaining()) {
      if (!part.hasRemaining()) {
        upload.uploadPart(body());
        // An attempt that was given up may still read the old buffer.
        part = ByteBuffer.allocate(part.capacity());
      }
      int length = Math.min(part.remaining(), data.remaining());
      part.put(data.slice(data.position(), length));
      data.position(data.position() + length);
    }
  }

  /** The SDK can read this body again for a retry, and does not copy it. */
  @SuppressWarnings("ByteBufferBackingArray") // The buffer is allocated above.
  private RequestBody body() {
    byte[] bytes = part.array();
    int length = part.position();
    return RequestBody.fromContentProvider(
        () -> store.watch(new ByteArrayInputStream(bytes, 0, length)),
        length,
        "application/octet-stream");
  }

  @Override
  public void finish() throws BucketException {
    if (upload.isEmpty()) {
      store.put(name, body());
    } else {
      upload.uploadPart(body());
      upload.complete();
    }
  }

  @Override
  public void discardOlder(Predicate<String> names, Duration age) throws BucketException {
    store.discardOlder(names, age);
  }

  @Override
  public void close() throws BucketException {
    part = ByteBuffer.allocate(0);
    upload.close();
  }
}
