package io.balsa.api;

import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits on what one API, or one event loop of it, has in flight: requests, bytes of bodies, and
 * watches. What exceeds a limit is refused with a {@link ProblemException}, so that clients notice
 * an overload early and memory stays bounded. Only answers of etcd's API wait for room: its clients
 * could never read a range that is refused for its length.
 */
public final class InFlightLimits {
  private static final long WINDOW_BYTES_MIN = 8 << 10;
  private static final int WINDOW_SHARE = 8;

  private final int requestsMax;
  private final long heldBytesMax;
  private final int watchesMax;
  private int requests;
  private long heldBytes;
  private long slowBytes; // Included in heldBytes.
  private int watches;
  private long windowBytes; // Lent to watches.
  private long answerBytes; // Of answers that sockets have not taken.
  private final Deque<WaitingAnswer> waiting = new ArrayDeque<>();

  private boolean isAdmitting;

  private record WaitingAnswer(long bytes, Runnable step) {}

  /** Limits with nothing in flight. */
  public InFlightLimits(int requestsMax, long heldBytesMax, int watchesMax) {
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
    requests++;
  }

  /** A request has ended. */
  public void leaveRequest() {
    requests--;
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
    heldBytes += bytes;
  }

  /** Bytes from {@link #hold} are free again. */
  public void release(long bytes) {
    heldBytes -= bytes;
  }

  /**
   * Counts bytes whose time in memory depends on the client: a body that is still arriving, an
   * answer that the client has yet to read. They may use half of the limit, so that slow clients
   * leave room for fast ones.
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
    hold(bytes);
    slowBytes += bytes;
  }

  /** Bytes from {@link #holdSlow} no longer depend on the client. They stay held. */
  public void settleSlow(long bytes) {
    slowBytes -= bytes;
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
    boolean hasRoom = hasRoomForAnswer(bytes, heldBytesMax / 2);
    answerBytes += hasRoom ? bytes : 0;
    return hasRoom;
  }

  /** Whether {@link #whenRoomForAnswer} would not have to wait. */
  public boolean hasRoomForAnswer(long bytes) {
    return waiting.isEmpty() && hasRoomForAnswer(bytes, heldBytesMax / 4);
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

  /** Bytes of an answer are free again. */
  public void releaseAnswer(long bytes) {
    answerBytes -= bytes;
    admitAnswers();
  }

  private void admitAnswers() {
    if (isAdmitting) {
      return; // A step has called back. The loop below goes on with the next one.
    }
    isAdmitting = true;
    while (!waiting.isEmpty() && hasRoomForAnswer(waiting.element().bytes(), heldBytesMax / 4)) {
      WaitingAnswer next = waiting.remove();
      answerBytes += next.bytes();
      next.step().run();
    }
    isAdmitting = false;
  }

  /** Counts a watch until {@link #leaveWatch}. */
  public void enterWatch() {
    if (watches >= watchesMax) {
      throw new ProblemException(
          Problem.tooManyRequests(watches + " watches are open, the limit is " + watchesMax));
    }
    watches++;
  }

  /** A watch has ended. */
  public void leaveWatch() {
    watches--;
  }

  /**
   * Lends a watch a window: the bytes of events that may wait for its client. Each watch gets a
   * small minimum, and more while other watches use little. All windows together stay within {@link
   * #windowBytesMax}, half of which is reserved for the minimums.
   *
   * @return at most {@code wantedBytes}; give them back with {@link #returnWindow}
   */
  public long lendWindow(long wantedBytes) {
    long spare = Math.max(0, windowBytesMax() / 2 - windowBytes);
    long lent = Math.min(wantedBytes, WINDOW_BYTES_MIN + spare / WINDOW_SHARE);
    windowBytes += lent;
    return lent;
  }

  /** A window from {@link #lendWindow} is free again. */
  public void returnWindow(long bytes) {
    windowBytes -= bytes;
  }

  /** The largest sum of all windows. */
  public long windowBytesMax() {
    return 2 * WINDOW_BYTES_MIN * watchesMax;
  }
}
