package io.balsa.client.link;

import io.balsa.data.LargeWrites;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds one lane's calls in flight, as many as the {@link InFlightWindow} allows, and the calls
 * that wait for their turn. A call whose turn comes too late for a response is refused, because
 * sending it would waste the place and leave its outcome unknown.
 *
 * <p>This class has no clock, so callers pass the time of their scheduler. It is thread-safe.
 */
final class Flight {
  // A renewal may have to wait this long behind the calls in flight.
  private static final long QUEUE_MILLIS_MAX = 1_000;
  private static final int QUEUES_PER_TIMEOUT = 7;
  // A member with a queue of its own must have time to refuse the call.
  private static final long OVERLOADED_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  // A shorter pause, as between the batches of an import, is unlikely to end a member's overload.
  private static final long IDLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  // The window starts wide open. Without this limit, the large requests of a burst would share the
  // connection until all of them time out.
  private static final long FLYING_BYTES_MAX = 8 << 20;

  private final int waitingMax;
  private final long neededNanosMin;
  private final long neededNanosMax;
  private final InFlightWindow inFlightWindow;
  private final Set<Place> waiting = new LinkedHashSet<>();
  // A member has refused these calls for overload. They go first, because they are the oldest.
  private final Set<Place> waitingAgain = new LinkedHashSet<>();
  private int flying;
  private long flyingBytes;
  private long idleSinceNanos;
  // This is the latency of the last response, or 0 if the lane has been idle since.
  private long latencyNanos;
  // This many calls were in flight when that response's call started.
  private int latencyFlying = 1;
  private boolean isOverloaded; // A call was refused since the queue was last empty.

  /** Represents one call, which is either waiting or in flight. */
  static final class Place {
    private final long deadlineNanos;
    // This is the request's size, or 0 if it is small or its size is unknown.
    private final long bytes;
    private final Runnable start;
    private final Runnable refuse;
    // This many calls were in flight when this call started, including itself. It is 0 at other
    // times.
    private int flying;
    private long startNanos;

    Place(long deadlineNanos, long bytes, Runnable start, Runnable refuse) {
      this.deadlineNanos = deadlineNanos;
      this.bytes = bytes;
      this.start = start;
      this.refuse = refuse;
    }

    /**
     * Returns whether the request is so large that the client's own uploads may have made it time
     * out.
     */
    boolean isLarge() {
      return Flight.isLarge(bytes);
    }
  }

  /** Tells what has become of a call that enters. */
  enum Admission {
    STARTED,
    WAITING,
    FULL
  }

  /**
   * Creates a lane without calls.
   *
   * @param neededMillisMin the time that a queued call must have left, however quick responses are
   */
  Flight(int flyingMax, int waitingMax, long timeoutMillis, long neededMillisMin) {
    this.waitingMax = waitingMax;
    this.neededNanosMin = TimeUnit.MILLISECONDS.toNanos(neededMillisMin);
    // One stall of the cluster must not refuse all calls that have waited through it.
    this.neededNanosMax = TimeUnit.MILLISECONDS.toNanos(timeoutMillis / 3);
    long queueMillis = Math.min(timeoutMillis / QUEUES_PER_TIMEOUT, QUEUE_MILLIS_MAX);
    this.inFlightWindow = new InFlightWindow(flyingMax, TimeUnit.MILLISECONDS.toNanos(queueMillis));
  }

  /** Returns whether a request of this size counts as large. */
  static boolean isLarge(long bytes) {
    return bytes >= LargeWrites.BYTES_MIN;
  }

  /** Returns how long a response takes now, or 0 if that is unknown. */
  synchronized long latencyMillis() {
    return TimeUnit.NANOSECONDS.toMillis(expectedNanos(flying));
  }

  /** Starts a call as soon as there is room. It must {@link #leave} when it ends. */
  Admission enter(Place place, long nowNanos) {
    synchronized (this) {
      if (flying == 0 && nowNanos - idleSinceNanos >= IDLE_NANOS_MIN) {
        inFlightWindow.forgetRefusals();
      }
      if (!hasRoom()) {
        if (waiting.size() + waitingAgain.size() >= waitingMax) {
          return Admission.FULL;
        }
        waiting.add(place);
        return Admission.WAITING;
      }
      board(place, nowNanos);
    }
    place.start.run();
    return Admission.STARTED;
  }

  /**
   * Shrinks the window, because an attempt was refused for overload, or a large one has timed out.
   * The call keeps its place during its backoff, so that the next call is not sent into the same
   * overload.
   */
  synchronized void refused() {
    inFlightWindow.refused(flying);
  }

  /**
   * Returns whether a refused call may make its next attempt now. If not, the call gives up its
   * place, and waits to be started again.
   */
  synchronized boolean reenter(Place place, long nowNanos) {
    if (place.flying == 0) { // It has left, because it has ended or its connection was silent.
      return true;
    }
    land(place);
    if (hasRoom()) {
      board(place, nowNanos);
      return true;
    }
    waitingAgain.add(place);
    isOverloaded = true;
    return false;
  }

  /**
   * Makes room for the next calls, which start or are refused before this returns. Does nothing if
   * the call has left already, or has never entered.
   *
   * @param isAnswered whether a member has answered the first attempt of its turn
   */
  void leave(Place place, boolean isAnswered, long nowNanos) {
    List<Runnable> turns;
    synchronized (this) {
      if (place.flying == 0) {
        waiting.remove(place);
        waitingAgain.remove(place);
        return;
      }
      if (isAnswered) {
        latencyNanos = nowNanos - place.startNanos;
        latencyFlying = place.flying;
        inFlightWindow.answered(place.flying, latencyNanos);
      }
      land(place);
      turns = hasWaiting() ? takeTurns(nowNanos) : List.of();
      isOverloaded &= hasWaiting();
      if (flying == 0) {
        inFlightWindow.open();
        latencyNanos = 0;
        idleSinceNanos = nowNanos;
      }
    }
    turns.forEach(Runnable::run);
  }

  private boolean hasRoom() {
    return flying < inFlightWindow.size() && flyingBytes < FLYING_BYTES_MAX;
  }

  private boolean hasWaiting() {
    return !waiting.isEmpty() || !waitingAgain.isEmpty();
  }

  private List<Runnable> takeTurns(long nowNanos) {
    List<Runnable> turns = new ArrayList<>();
    while (hasRoom() && hasWaiting()) {
      Set<Place> queue = waitingAgain.isEmpty() ? waiting : waitingAgain;
      Place next = queue.iterator().next();
      queue.remove(next);
      if (next.deadlineNanos - nowNanos > neededNanos()) {
        board(next, nowNanos);
        turns.add(next.start);
      } else {
        isOverloaded = true;
        turns.add(next.refuse);
      }
    }
    return turns;
  }

  /**
   * Returns the time that a call must have left to be sent. The margin is small for a burst that
   * may just fit. Under overload it is wide, because every call is then sent at its last moment.
   */
  private long neededNanos() {
    long expected = expectedNanos(flying + 1);
    long nanos =
        isOverloaded ? Math.max(2 * expected, OVERLOADED_NANOS_MIN) : expected + expected / 8;
    return Math.max(neededNanosMin, Math.min(nanos, neededNanosMax));
  }

  /**
   * Estimates the latency of a call that starts with this many calls in flight. The last answer is
   * one round trip old, and the window may have doubled since. On a saturated link, the latency has
   * then doubled too.
   */
  private long expectedNanos(int inFlight) {
    int comparable = Math.max(latencyFlying, Math.min(inFlight, 2 * latencyFlying));
    return latencyNanos * comparable / latencyFlying;
  }

  private void board(Place place, long nowNanos) {
    place.flying = ++flying;
    flyingBytes += place.bytes;
    place.startNanos = nowNanos;
  }

  private void land(Place place) {
    place.flying = 0;
    flying--;
    flyingBytes -= place.bytes;
  }
}
