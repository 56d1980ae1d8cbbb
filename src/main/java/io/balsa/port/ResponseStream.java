package io.balsa.port;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A streaming response with backpressure: messages are produced no faster than the socket takes
 * them, and only while the {@link ResponsePool} has room. Those of one turn of the event loop are
 * written together.
 *
 * <p>It counts the buffered bytes itself: {@code writeQueueFull} of Vert.x counts messages, and
 * lets sixteen of them wait, however long they are.
 */
public final class ResponseStream {
  private static final int BUFFERED_BYTES_MAX = 64 << 10;
  private static final int SHORT_BYTES_MAX = 8 << 10; // Up to here a message counts as short.
  private static final int FIRST_BYTES_MAX = 32 << 10; // The same if nothing is buffered.
  private static final int UNTRIMMED_BYTES_MAX = 1 << 20;

  /**
   * The heap that a pending write retains beside its data: buffer objects, promises and listeners.
   * For a short message, this overhead is several times the length of the message.
   */
  static final int WRITE_OVERHEAD_BYTES = 512;

  /** The protocol's side of a stream. */
  public interface Producer {
    /** Sends messages while the stream {@linkplain ResponseStream#hasRoomFor has room}. */
    void produce();

    /** Writes bytes; completes when the socket has taken them. */
    Future<Void> write(Buffer part);

    /** Ends the call without another byte, and closes the stream. */
    void cutOff();
  }

  private final ResponsePool pool;
  private final Executor endOfTurn;
  private final Producer producer;
  private Buffer unwritten = Buffer.buffer(0);
  private long writingBytes; // Bytes and overhead of the writes that the socket has not taken.
  private long tookNanos; // When the socket last took bytes, or was given some while idle.
  private boolean isScheduled;
  private boolean isProducing;
  private boolean isClosed;

  /** A stream that draws on the loop's pool until {@link #close}. */
  public ResponseStream(EventLoopState loop, Producer producer) {
    this(loop.responses(), step -> loop.vertx().runOnContext(none -> step.run()), producer);
  }

  ResponseStream(ResponsePool pool, Executor endOfTurn, Producer producer) {
    this.pool = pool;
    this.endOfTurn = endOfTurn;
    this.producer = producer;
    pool.add(this);
  }

  /**
   * Whether a message of about that length may be sent now. If not, {@link Producer#produce} is
   * called when it may be.
   */
  public boolean hasRoomFor(long bytes) {
    return hasRoomBehind(0, bytes);
  }

  /** The same behind so many bytes that are about to be sent, to put both into one message. */
  public boolean hasRoomBehind(long unsentBytes, long bytes) {
    long own = bufferedBytes() + unsentBytes;
    boolean isShort = own + bytes <= (own == 0 ? FIRST_BYTES_MAX : SHORT_BYTES_MAX);
    return !isClosed
        && own < BUFFERED_BYTES_MAX
        && (own + bytes == 0 || pool.hasRoomFor(this, isShort));
  }

  /** Sends what {@code message} appends to the buffer. Without effect if the stream is closed. */
  public void send(Consumer<Buffer> message) {
    if (!isClosed) {
      int before = unwritten.length();
      message.accept(unwritten);
      pool.fill(unwritten.length() - before);
      wake();
    }
  }

  /** Has {@link Producer#produce} called at the end of this turn. */
  public void wake() {
    if (!isScheduled && !isClosed) {
      isScheduled = true;
      endOfTurn.execute(
          () -> {
            isScheduled = false;
            proceed();
          });
    }
  }

  /** Whether the socket has taken all that was sent. */
  public boolean isDrained() {
    return bufferedBytes() == 0;
  }

  /** Leaves the pool; returns what was sent and not written yet. Later calls return nothing. */
  public Buffer close() {
    long bytes = bufferedBytes();
    Buffer rest = takeUnwritten();
    isClosed = true;
    writingBytes = 0;
    pool.remove(this);
    pool.drain(bytes);
    return rest;
  }

  long bufferedBytes() {
    return unwritten.length() + writingBytes;
  }

  /** For how long the client has taken nothing of what was written. */
  long stalledNanos(long nowNanos) {
    return writingBytes == 0 ? 0 : nowNanos - tookNanos;
  }

  void cutOff() {
    producer.cutOff();
  }

  private void proceed() {
    pool.stopWaiting(this);
    if (isClosed || isProducing) { // A write may complete at once.
      wake();
      return;
    }
    isProducing = true;
    try {
      producer.produce();
      if (unwritten.length() > 0) {
        write(takeUnwritten());
      }
    } catch (RuntimeException | Error e) { // A message that cannot be written must not be skipped.
      cutOff();
      throw e;
    } finally {
      isProducing = false;
    }
  }

  private Buffer takeUnwritten() {
    Buffer taken = unwritten;
    unwritten = Buffer.buffer(0);
    return taken;
  }

  private void write(Buffer part) {
    int bytes = part.length();
    if (writingBytes == 0) {
      tookNanos = System.nanoTime();
    }
    writingBytes += bytes + WRITE_OVERHEAD_BYTES;
    pool.fill(WRITE_OVERHEAD_BYTES);
    // A buffer grows by up to 4 MiB at a time, and only its length is booked.
    producer
        .write(bytes > UNTRIMMED_BYTES_MAX ? part.copy() : part)
        .onSuccess(none -> taken(bytes + WRITE_OVERHEAD_BYTES));
  }

  private void taken(int bytes) {
    if (!isClosed) {
      tookNanos = System.nanoTime();
      writingBytes -= bytes;
      pool.drain(bytes);
      proceed();
    }
  }
}
