package io.balsa.storage.file;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Pools a few direct buffers through which file reads and writes are copied, to bound the use of
 * direct memory. Given a heap buffer, the JDK would allocate direct memory during the call, and
 * each thread would keep as much as its largest call needed.
 *
 * <p>The whole pool is allocated at its first use, which for a member is at startup. This class is
 * thread-safe.
 */
final class TransferBuffers {
  static final int BUFFER_BYTES = 128 << 10;
  private static final int COUNT = 3;

  private Deque<ByteBuffer> idle; // Null until the first use.

  /** Allocates direct memory, or throws an exception that names the JVM flag to raise. */
  static ByteBuffer reserve(int bytes) throws IOException {
    try {
      return ByteBuffer.allocateDirect(bytes);
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "not enough direct memory: raise -XX:MaxDirectMemorySize (" + e.getMessage() + ")", e);
    }
  }

  /** Takes a buffer from the pool. If all are in use, it waits until another thread returns one. */
  synchronized ByteBuffer take() throws IOException {
    if (idle == null) {
      ByteBuffer all = reserve(COUNT * BUFFER_BYTES);
      idle = new ArrayDeque<>();
      for (int i = 0; i < COUNT; i++) {
        idle.push(all.slice(i * BUFFER_BYTES, BUFFER_BYTES));
      }
    }
    try {
      while (idle.isEmpty()) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the disk");
    }
    return idle.pop();
  }

  synchronized void giveBack(ByteBuffer buffer) {
    idle.push(buffer.clear());
    notifyAll();
  }
}
