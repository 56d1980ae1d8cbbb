package io.balsa.jdk;

import io.balsa.client.Admin;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Adapts the asynchronous download of a backup to a blocking {@link InputStream}. It fetches the
 * next chunk only when the previous chunk has been read, so the backup need not fit in memory.
 */
final class BackupInput extends InputStream {
  // How long to wait for the member to send the next chunk.
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final Loop loop;
  private final ReadStream<Buffer> parts;
  private volatile boolean isClosed;

  // These fields are used only on the event loop.
  private Promise<Buffer> awaited = Promise.promise();
  private Future<Buffer> end; // Null while more chunks can arrive.

  // These fields are used only by the reading thread.
  private Buffer part; // Null after the last chunk.
  private int position;
  private BalsaException failure;

  private BackupInput(Loop loop, ReadStream<Buffer> parts) {
    this.loop = loop;
    this.parts = parts;
  }

  /**
   * Starts the download and waits for the first chunk, so that a refusal is thrown before the
   * caller opens its destination.
   */
  static InputStream open(Loop loop, Admin admin) {
    return loop.<BackupInput>open(
            abandoned -> new BackupInput(loop, admin.backup()).start(), input -> input::close)
        .get();
  }

  private Future<BackupInput> start() {
    parts
        .pause()
        .exceptionHandler(cause -> end(Future.failedFuture(cause)))
        .endHandler(none -> end(Future.succeededFuture()))
        .handler(bytes -> awaited.complete(bytes));
    return next()
        .map(
            first -> {
              part = first;
              return this;
            });
  }

  private Future<Buffer> next() {
    if (end != null) {
      return end;
    }
    awaited = Promise.promise();
    parts.fetch(1);
    return awaited.future();
  }

  private void end(Future<Buffer> outcome) {
    end = outcome;
    outcome.onComplete(awaited::tryComplete, awaited::tryFail);
  }

  @Override
  public int read() throws IOException {
    return hasBytes() ? part.getUnsignedByte(position++) : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    if (!hasBytes()) {
      return -1;
    }
    int count = Math.min(length, part.length() - position);
    part.getBytes(position, position + count, target, offset);
    position += count;
    return count;
  }

  /**
   * Blocks until bytes are available, and returns false at the end. Any failure is permanent, even
   * an interrupt: the requested chunk is lost, so reading on would leave a gap.
   */
  private boolean hasBytes() throws IOException {
    if (isClosed && failure == null) {
      failure = ClientErrors.streamClosed();
    }
    while (failure == null && part != null && position == part.length()) {
      try {
        part = loop.read(this::next).waiting(SILENCE_NANOS_MAX).get();
        position = 0;
      } catch (BalsaException e) {
        failure = e;
        close();
      }
    }
    if (failure != null) {
      String message = "the backup is incomplete: " + failure.getMessage();
      IOException thrown =
          ClientErrors.is(failure, ErrorKinds.INTERRUPTED)
              ? new InterruptedIOException(message)
              : new IOException(message);
      thrown.initCause(failure);
      throw thrown;
    }
    return part != null;
  }

  /** Stops the download without blocking. May be called from any thread. */
  @Override
  public void close() {
    isClosed = true;
    loop.run(
        () -> {
          parts.handler(null);
          end(Future.failedFuture(ClientErrors.streamClosed()));
        });
  }
}
