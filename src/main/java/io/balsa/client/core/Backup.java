package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** Downloads a snapshot file from a member, one part at a time. */
public interface Backup {
  /**
   * One chunk of the file.
   *
   * @param remainingBytes an estimate of how many bytes follow this chunk
   */
  record Part(Buffer bytes, long remainingBytes) {}

  /**
   * Reads the next part, which may be empty, or completes with null after the last part. Only one
   * read may be pending at a time.
   */
  Future<Part> next();

  /** Releases the download's resources. Do not call this while a read is pending. */
  void close();
}
