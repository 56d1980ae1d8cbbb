package io.balsa.port;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the response bytes of one event loop that sockets have not taken yet. Unlike requests,
 * responses wait for room: a client could never read a range that is refused for its length.
 *
 * <p>There are two accounts, so that stalled watchers and stalled readers of ranges do not block
 * each other. An <em>answer</em>, or a part of a {@link LongAnswer}, reserves its bytes before it
 * is sent. A {@link ResponseStream} asks for room before each message. In both accounts one
 * response always has room, however long it is.
 */
public final class ResponsePool {
  /** How soon {@link #check} must be called once a stream waits. */
  static final long CHECK_MILLIS = 1_000;

  private static final int BULK_SHARE = 4; // The rest of the streams' room is for short messages.
  private static final int ENCODED_SHARE = 16;
  private static final long GROWING_BYTES_MAX = 4 << 20;
  private static final long STALLED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private record WaitingAnswer(long bytes, Runnable step) {}

  private final PortMemory memory;
  private final Runnable scheduleCheck;
  private final Deque<WaitingAnswer> waitingAnswers = new ArrayDeque<>();
  private final Set<ResponseStream> streams = new HashSet<>();
  private final Set<ResponseStream> waitingStreams = new LinkedHashSet<>();
  private long answerBytes;
  private long streamingBytes;
  private boolean isAdmitting;

  ResponsePool(PortMemory memory, Runnable scheduleCheck) {
    this.scheduleCheck = scheduleCheck;
    this.memory = memory;
  }

  /** Any thread; another than the event loop may see an earlier figure. */
  long answerBytes() {
    return answerBytes;
  }

  /** The same for streams. */
  long streamingBytes() {
    return streamingBytes;
  }

  // ---- Answers

  /** Counts an answer until {@link #releaseAnswer}; false if there is no room. */
  boolean tryHoldAnswer(long bytes) {
    return tryHoldMore(0, bytes);
  }

  /**
   * The same for an answer that holds so many bytes already. If it is the only one, it may grow
   * past the limit: on a machine with many cores, that is less than a page of jobs needs.
   */
  boolean tryHoldMore(long heldBytes, long bytes) {
    boolean mayGrow = answerBytes == heldBytes && heldBytes < GROWING_BYTES_MAX;
    boolean hasRoom = mayGrow || fits(bytes, memory.answerBytesMax);
    answerBytes += hasRoom ? bytes : 0;
    return hasRoom;
  }

  /** Whether an answer that can wait would not have to. */
  public boolean hasRoomForAnswer(long bytes) {
    return waitingAnswers.isEmpty() && fits(bytes, memory.answerBytesMax / 2);
  }

  private boolean fits(long bytes, long bytesMax) {
    return answerBytes == 0 || answerBytes + bytes <= bytesMax;
  }

  /**
   * Runs a step as soon as there is room for so many bytes, first come first served. They are held
   * then. Such answers leave half of the room to those that cannot wait.
   */
  void whenRoomForAnswer(long bytes, Runnable step) {
    waitingAnswers.add(new WaitingAnswer(bytes, step));
    admitAnswers();
  }

  /** An answer that is held has turned out longer by so many bytes. */
  void growAnswer(long bytes) {
    answerBytes += bytes;
  }

  void releaseAnswer(long bytes) {
    answerBytes -= bytes;
    admitAnswers();
  }

  private void admitAnswers() {
    if (isAdmitting) {
      return; // A step has called back. The loop below goes on with the next one.
    }
    isAdmitting = true;
    while (!waitingAnswers.isEmpty()
        && fits(waitingAnswers.element().bytes(), memory.answerBytesMax / 2)) {
      WaitingAnswer next = waitingAnswers.remove();
      answerBytes += next.bytes();
      next.step().run();
    }
    isAdmitting = false;
  }

  // ---- Streams

  void add(ResponseStream stream) {
    streams.add(stream);
  }

  void remove(ResponseStream stream) {
    streams.remove(stream);
    waitingStreams.remove(stream);
  }

  /**
   * Whether a stream may send another message, which may exceed the limit. If not, it is woken when
   * it may.
   *
   * @param isShort whether the stream would have little buffered with the message
   */
  boolean hasRoomFor(ResponseStream stream, boolean isShort) {
    if (streamingBytes == stream.bufferedBytes()
        || streamingBytes < memory.streamingBytesMax() / (isShort ? 1 : BULK_SHARE)) {
      return true;
    }
    waitingStreams.add(stream);
    scheduleCheck.run();
    return false;
  }

  /**
   * The stream is about to produce, and asks again if it still needs room. An outdated refusal
   * would make {@link #check} cut off others for a stream that has nothing to send.
   */
  void stopWaiting(ResponseStream stream) {
    waitingStreams.remove(stream);
  }

  void fill(long bytes) {
    streamingBytes += bytes;
  }

  /** What {@link EncodedEvents} may keep: a part of the streams' room, while they leave it free. */
  long encodedBytesMax() {
    long bytesMax = memory.streamingBytesMax();
    return Math.max(0, Math.min(bytesMax / ENCODED_SHARE, bytesMax - streamingBytes));
  }

  /** Whether streams buffer more than half of what they may. */
  public boolean isCrowded() {
    return streamingBytes > memory.streamingBytesMax() / 2;
  }

  void drain(long bytes) {
    streamingBytes -= bytes;
    if (!waitingStreams.isEmpty()
        && streamingBytes <= memory.streamingBytesMax() / BULK_SHARE / 2) {
      wakeStreams();
    }
  }

  /** Cuts off the stalled streams if another can send nothing because of them. */
  void check(long nowNanos) {
    if (waitingStreams.stream().anyMatch(ResponseStream::isDrained)) {
      streams.stream()
          .filter(stream -> stream.stalledNanos(nowNanos) > STALLED_NANOS_MAX)
          .toList()
          .forEach(ResponseStream::cutOff);
    }
    wakeStreams(); // There may be room though many streams are stalled.
  }

  private void wakeStreams() {
    List<ResponseStream> woken = List.copyOf(waitingStreams);
    waitingStreams.clear();
    woken.forEach(ResponseStream::wake);
  }
}
