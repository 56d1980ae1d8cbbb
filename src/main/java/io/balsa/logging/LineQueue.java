package io.balsa.logging;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Passes lines to a stream that may block, such as a pipe that nobody reads. Writing never blocks
 * and allocates nothing: a line that finds no room is dropped whole, and counted. Any thread.
 */
final class LineQueue extends OutputStream {
  private final OutputStream target;
  private final LongConsumer onDropped;
  private final byte[] queued;
  private final byte[] batch; // Of the writer thread.

  // Invariant: 0 <= wholeBytes <= queuedBytes <= queued.length; the rest is a line without its end.
  private int wholeBytes;
  private int queuedBytes;
  private boolean isDropping; // The rest of a line.
  private long droppedLines;
  private boolean isWriting;

  private LineQueue(OutputStream target, int capacityBytes, LongConsumer onDropped) {
    this.target = target;
    this.onDropped = onDropped;
    queued = new byte[capacityBytes];
    batch = new byte[capacityBytes];
  }

  /**
   * Starts the writer thread, which ends with the process.
   *
   * @param onDropped gets the number of dropped lines, on that thread, when there is room again
   */
  static LineQueue start(OutputStream target, int capacityBytes, LongConsumer onDropped) {
    LineQueue queue = new LineQueue(target, capacityBytes, onDropped);
    Thread writer = new Thread(queue::writeBatches, "balsa-log");
    writer.setDaemon(true);
    writer.start();
    return queue;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      write(bytes[i]);
    }
  }

  @Override
  public synchronized void write(int next) {
    if (queuedBytes == queued.length) {
      queuedBytes = wholeBytes;
      isDropping = true;
    }
    if (!isDropping) {
      queued[queuedBytes++] = (byte) next;
    }
    if (next == '\n') {
      droppedLines += isDropping ? 1 : 0;
      isDropping = false;
      wholeBytes = queuedBytes;
      notifyAll();
    }
  }

  /** Waits until all lines are written; false if that takes longer. */
  synchronized boolean drain(long timeoutMillis) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (isWriting || hasWork()) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return true;
  }

  private boolean hasWork() {
    return wholeBytes > 0 || droppedLines > 0;
  }

  private void writeBatches() {
    while (true) {
      try {
        writeBatch();
      } catch (IOException e) {
        // A closed pipe or a full disk, with nowhere to report it. A disk may have room again.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void writeBatch() throws IOException, InterruptedException {
    int length;
    long dropped;
    synchronized (this) {
      isWriting = false;
      notifyAll();
      while (!hasWork()) {
        wait();
      }
      isWriting = true;
      length = wholeBytes;
      dropped = droppedLines;
      System.arraycopy(queued, 0, batch, 0, length);
      System.arraycopy(queued, length, queued, 0, queuedBytes - length);
      queuedBytes -= length;
      wholeBytes = 0;
      droppedLines = 0;
    }
    if (dropped > 0) {
      onDropped.accept(dropped); // While the queue is empty, so that its line has room.
    }
    target.write(batch, 0, length);
  }
}
