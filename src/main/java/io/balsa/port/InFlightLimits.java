package io.balsa.port;

import io.balsa.data.Text;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits on what one API, or one event loop of it, has in flight: requests, bytes of bodies, and
 * watches. What exceeds a limit is refused with a {@link ProblemException}, so that clients notice
 * an overload early and memory stays bounded. Only answers wait for room: a client could never read
 * a range that is refused for its length.
 */
public final class InFlightLimits {
  private static final long LONG_CALL_BYTES = 3 << 10; // An idle one, with its stream.
  private static final int CLIENT_SHARE =
      3; // A client's calls may take this many times what is free.

  private final PortMemory memory;
  private final long answerBytesMax;
  private final int requestsMax;
  private final long heldBytesMax;
  private final int watchesMax;
  private int requests;
  private long heldBytes;
  private long slowBytes; // Included in heldBytes.
  private int watches;
  private long sendingBytes;
  private long answerBytes; // Of answers that sockets have not taken.
  private final Deque<WaitingAnswer> waiting = new ArrayDeque<>();

  private boolean isAdmitting;

  private record WaitingAnswer(long bytes, Runnable step) {}

  /** Limits with nothing in flight. */
  public InFlightLimits(int requestsMax, long heldBytesMax, int watchesMax) {
    this(requestsMax, heldBytesMax, watchesMax, PortMemory.unbounded());
  }

  /** The same for one of the event loops that share some memory. */
  InFlightLimits(int requestsMax, long heldBytesMax, int watchesMax, PortMemory memory) {
    this.memory = memory;
    this.answerBytesMax = Math.min(heldBytesMax / 2, memory.answers.max() / memory.loops);
    this.requestsMax = requestsMax;
    this.heldBytesMax = heldBytesMax;
    this.watchesMax = watchesMax;
  }

  /**
   * Counts a request until {@link #leaveRequest}. A client may have as many as there are free
   * places, so one that sends too many always leaves some for others.
   *
   * @param ofClient how many of the client are in flight already
   */
  public void enterRequest(int ofClient) {
    if (requests >= requestsMax) {
      throw new ProblemException(
          Problem.tooManyRequests(
              requests + " requests are in flight, the limit is " + requestsMax));
    }
    if (ofClient >= requestsMax - requests) {
      throw new ProblemException(
          Problem.tooManyRequests(
              ofClient
                  + " requests of this client are in flight, the limit for all is "
                  + requestsMax
                  + " and the rest is for others"));
    }
    long free = memory.calls.max() - memory.calls.used();
    if (ofClient * ApiOptions.CALL_BYTES / CLIENT_SHARE >= free
        || !memory.calls.tryAdd(ApiOptions.CALL_BYTES)) {
      throw full("requests", memory.calls, ApiOptions.CALL_BYTES);
    }
    requests++;
  }

  private static ProblemException full(String users, PortMemory.Share share, long wanted) {
    return new ProblemException(
        Problem.tooManyRequests(
            Text.format(
                "%s take %d bytes, the limit for all clients is %d, wanted %d; try again later, or raise the member's memory budget",
                users, share.used(), share.max(), wanted)));
  }

  /** A request has ended. */
  public void leaveRequest() {
    requests--;
    memory.calls.add(-ApiOptions.CALL_BYTES);
  }

  /** Counts bytes of a request or an answer until {@link #release}. */
  public void hold(long bytes) {
    if (heldBytes + bytes > heldBytesMax) {
      throw new ProblemException(
          Problem.tooManyRequests(
              heldBytes
                  + " bytes of bodies are in flight, the limit is "
                  + heldBytesMax
                  + ", wanted "
                  + bytes));
    }
    if (!memory.calls.tryAdd(bytes)) {
      throw full("requests", memory.calls, bytes);
    }
    heldBytes += bytes;
  }

  /** Bytes from {@link #hold} are free again. */
  public void release(long bytes) {
    heldBytes -= bytes;
    memory.calls.add(-bytes);
  }

  /**
   * Counts bytes whose time in memory depends on the client: a body that is still arriving, a part
   * of a backup that the client has yet to read. They may use half of the limit, so that slow
   * clients leave room for fast ones.
   */
  public void holdSlow(long bytes) {
    long slowBytesMax = heldBytesMax / 2;
    if (slowBytes + bytes > slowBytesMax) {
      throw new ProblemException(
          Problem.tooManyRequests(
              slowBytes
                  + " bytes of bodies are on their way, the limit is "
                  + slowBytesMax
                  + ", wanted "
                  + bytes));
    }
    if (memory.slow.used() + bytes > memory.slow.max()) {
      throw full("slow clients", memory.slow, bytes);
    }
    hold(bytes);
    slowBytes += bytes;
    memory.slow.add(bytes);
  }

  /** Bytes from {@link #holdSlow} no longer depend on the client. They stay held. */
  public void settleSlow(long bytes) {
    slowBytes -= bytes;
    memory.slow.add(-bytes);
  }

  /** Bytes from {@link #holdSlow} are free again. */
  public void releaseSlow(long bytes) {
    settleSlow(bytes);
    release(bytes);
  }

  /**
   * Counts bytes of an answer that is in memory until {@link #releaseAnswer}. They may be half as
   * many as those of {@link #hold}, beside them. One answer always has room.
   *
   * @return false if there is no room
   */
  public boolean tryHoldAnswer(long bytes) {
    boolean hasRoom = hasRoomForAnswer(bytes, answerBytesMax);
    countAnswer(hasRoom ? bytes : 0);
    return hasRoom;
  }

  /** Whether {@link #whenRoomForAnswer} would not have to wait. */
  public boolean hasRoomForAnswer(long bytes) {
    return waiting.isEmpty() && hasRoomForAnswer(bytes, answerBytesMax / 2);
  }

  private boolean hasRoomForAnswer(long bytes, long bytesMax) {
    return answerBytes == 0 || answerBytes + bytes <= bytesMax;
  }

  /**
   * Does a step as soon as there is room for so many bytes of an answer, in the order of the calls.
   * They are held then. Such answers leave half of the room to those that cannot wait.
   */
  public void whenRoomForAnswer(long bytes, Runnable step) {
    waiting.add(new WaitingAnswer(bytes, step));
    admitAnswers();
  }

  /** An answer that is held has turned out longer by so many bytes. */
  public void growAnswer(long bytes) {
    countAnswer(bytes);
  }

  /** Bytes of an answer are free again. */
  public void releaseAnswer(long bytes) {
    countAnswer(-bytes);
    admitAnswers();
  }

  private void countAnswer(long bytes) {
    answerBytes += bytes;
    memory.answers.add(bytes);
  }

  private void admitAnswers() {
    if (isAdmitting) {
      return; // A step has called back. The loop below goes on with the next one.
    }
    isAdmitting = true;
    while (!waiting.isEmpty() && hasRoomForAnswer(waiting.element().bytes(), answerBytesMax / 2)) {
      WaitingAnswer next = waiting.remove();
      countAnswer(next.bytes());
      next.step().run();
    }
    isAdmitting = false;
  }

  /** Counts a call that may last long, with its first watch, until {@link #leaveWatch}. */
  public void enterWatch() {
    enterWatch(true, LONG_CALL_BYTES);
    memory.streams.add(-ApiOptions.CALL_BYTES); // Its stream is paid for here.
  }

  /**
   * Counts what a watch of such a call holds, until {@link #leaveWatch(boolean, long)}.
   *
   * @param isFurther false for the first, which has the place of its call
   */
  public void enterWatch(boolean isFurther, long bytes) {
    if (isFurther && watches >= watchesMax) {
      throw new ProblemException(
          Problem.tooManyRequests(watches + " watches are open, the limit is " + watchesMax));
    }
    if (!memory.watches.tryAdd(bytes)) {
      throw full("watches", memory.watches, bytes);
    }
    watches += isFurther ? 1 : 0;
  }

  /** A long call has ended. */
  public void leaveWatch() {
    leaveWatch(true, LONG_CALL_BYTES);
    memory.streams.add(ApiOptions.CALL_BYTES);
  }

  /** A watch of a long call has ended; {@code isFurther} unless it was the last. */
  public void leaveWatch(boolean isFurther, long bytes) {
    watches -= isFurther ? 1 : 0;
    memory.watches.add(-bytes);
  }

  /** Counts bytes that long calls have for their sockets; negative when they are gone. */
  public void countSending(long bytes) {
    sendingBytes += bytes;
    memory.sending.add(bytes);
  }

  /** What {@link #countSending} has counted. */
  public long sendingBytes() {
    return sendingBytes;
  }

  /** The limit of {@link #sendingBytes}, which falls as watches are opened. */
  public long sendingBytesMax() {
    return memory.sendingBytesMax();
  }
}
