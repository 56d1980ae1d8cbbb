package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** A snapshot file that is read from a member part by part. */
public interface Backup {
  /**
   * Bytes of the file.
   *
   * @param remainingBytes an estimate of what follows
   */
  record Part(Buffer bytes, long remainingBytes) {}

  /** The next part, which may be empty; null after the last. One call at a time. */
  Future<Part> next();

  /** Releases it. Not while a part is awaited. */
  void close();
}
