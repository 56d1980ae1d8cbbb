package io.balsa.storage.file;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The direct memory through which files read and write heap buffers. The JDK would allocate it
 * during the call, and keep as much as the largest call for each thread.
 *
 * <p>All of it is reserved at the first use, which for a member is its start. Any thread.
 */
final class TransferBuffers {
  static final int BUFFER_BYTES = 128 << 10;
  private static final int COUNT = 3;

  private Deque<ByteBuffer> idle; // Null until the first use.

  /** Allocates direct memory, or says which flag to raise. */
  static ByteBuffer reserve(int bytes) throws IOException {
    try {
      return ByteBuffer.allocateDirect(bytes);
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "not enough direct memory: raise -XX:MaxDirectMemorySize (" + e.getMessage() + ")", e);
    }
  }

  /** Waits, if all are in use, until the read or write of another thread returns. */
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
