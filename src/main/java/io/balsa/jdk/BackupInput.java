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

/** A backup for a thread that blocks. It asks for a part when the previous one has been read. */
final class BackupInput extends InputStream {
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30); // Of the member.

  private final Loop loop;
  private final ReadStream<Buffer> parts;
  private volatile boolean isClosed;

  // Used on the context only.
  private Promise<Buffer> awaited = Promise.promise();
  private Future<Buffer> end; // Null while more can come.

  // Used by the reader only.
  private Buffer part; // Null after the last.
  private int position;
  private BalsaException failure;

  private BackupInput(Loop loop, ReadStream<Buffer> parts) {
    this.loop = loop;
    this.parts = parts;
  }

  /** Waits for the first part, so that a refusal comes before the caller opens its destination. */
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

  /** A failure is final, even an interrupt: its part is lost, and the rest would have a gap. */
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

  /** Does not block. Any thread. */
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
