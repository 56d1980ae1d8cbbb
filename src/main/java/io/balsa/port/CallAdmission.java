package io.balsa.port;

import static io.balsa.port.netty.OpenStreams.STREAM_BYTES;

import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Text;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Admits or refuses the requests, request bytes and watches of one event loop. Calls are counted
 * for the loop; their bytes are taken from the {@link PortMemory} that all loops share. What
 * exceeds a limit is refused with a {@link ProblemException} and never queued, so that clients
 * notice an overload early.
 */
public final class CallAdmission {
  /** How many refusals in a second are not delayed. */
  static final int PROMPT_REFUSALS_MAX = 1_000;

  // As long as Retry-After asks clients to wait by themselves.
  private static final long REFUSAL_DELAY_MILLIS = 1_000;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONG_CALL_BYTES = 3 << 10; // An idle one, with its stream.
  private static final int CLIENT_SHARE = 3; // A client's calls may take this times what is free.

  private final PortMemory memory;
  private final int requestsMax;
  private final int watchesMax;
  private int requests;
  private int watches;
  private long secondNanos; // When the first of the counted refusals was made.
  private int refusals; // Within a second from then.
  private boolean isStopping;

  /**
   * Creates the admission for an API without connections.
   *
   * @param bytesMax the memory for this API's requests
   * @param watchBytes the memory for the watches of all APIs
   * @param openWatchBytes see {@link ApiMemoryUsage#openWatchBytes}
   */
  public CallAdmission(
      int requestsMax, long bytesMax, int watchesMax, long watchBytes, AtomicLong openWatchBytes) {
    this(
        requestsMax,
        watchesMax,
        new PortMemory(bytesMax, 0, watchBytes, Long.MAX_VALUE, 1, bytesMax, openWatchBytes));
  }

  /** For one of the event loops that share the memory. */
  CallAdmission(int requestsMax, int watchesMax, PortMemory memory) {
    this.memory = memory;
    this.requestsMax = requestsMax;
    this.watchesMax = watchesMax;
  }

  /** Any thread; another than the event loop may see an earlier figure. */
  int requests() {
    return requests;
  }

  /** What is booked now, also by other event loops. Any thread. */
  public ApiMemoryUsage.ReservedBytes reservedBytes() {
    return memory.reservedBytes();
  }

  // ---- Requests

  /**
   * Counts a request until {@link #leaveRequest}. A client may have as many as there are free
   * places, so one that sends too many always leaves some for others.
   *
   * @param ofClient how many requests of the client are in flight already
   * @param bytes what the request takes from the start
   */
  public void enterRequest(int ofClient, long bytes) {
    if (requests >= requestsMax) {
      throw refusal("%d requests are in flight, the limit is %d", requests, requestsMax);
    }
    if (ofClient >= requestsMax - requests) {
      throw refusal(
          "%d requests of this client are in flight, the limit for all is %d and the rest is reserved for other clients",
          ofClient, requestsMax);
    }
    if (ofClient * bytes / CLIENT_SHARE >= memory.calls.max - memory.calls.used.get()) {
      throw full(memory.calls, bytes);
    }
    hold(bytes);
    requests++;
  }

  /** A request that entered with so many bytes has ended. */
  public void leaveRequest(long bytes) {
    requests--;
    release(bytes);
  }

  /** Counts further bytes of a request until {@link #release}. */
  void hold(long bytes) {
    take(memory.calls, bytes);
  }

  void release(long bytes) {
    memory.calls.release(bytes);
  }

  /**
   * Counts bytes whose time in memory depends on the client: a body that is still arriving, a part
   * of a backup that the client has yet to read. They may use half of the share, so that slow
   * clients leave room for fast ones.
   */
  public void holdSlow(long bytes) {
    take(memory.slow, bytes);
    if (!memory.calls.tryTake(bytes)) {
      settleSlow(bytes);
      throw full(memory.calls, bytes);
    }
  }

  /**
   * Like {@link #holdSlow}, but for bytes that a call can do without. It leaves half of each share
   * free for the bytes that calls need, and never refuses.
   *
   * @return how many of the bytes are now held, possibly 0
   */
  public long holdSpare(long bytes) {
    long slow = memory.slow.takeSpare(bytes);
    long held = memory.calls.takeSpare(slow);
    settleSlow(slow - held);
    return held;
  }

  /** Bytes from {@link #holdSlow} no longer depend on the client. They stay held. */
  void settleSlow(long bytes) {
    memory.slow.release(bytes);
  }

  /** Bytes from {@link #holdSlow} are free again. */
  public void releaseSlow(long bytes) {
    settleSlow(bytes);
    release(bytes);
  }

  // ---- Watches

  /**
   * Counts a long call, with its first watch, until {@link #leaveLongCall}.
   *
   * @param requestBytes what it keeps of its request, beyond an ordinary one
   */
  public void enterLongCall(long requestBytes) {
    if (isStopping) {
      throw new ProblemException(Problem.stopping(false));
    }
    enterWatch(true, LONG_CALL_BYTES + requestBytes);
    memory.streams.release(STREAM_BYTES); // Its stream is paid for here.
  }

  /**
   * Counts what a watch of a long call holds, until {@link #leaveWatch(boolean, long)}.
   *
   * @param isFurther false for the first, which has the place of its call
   */
  public void enterWatch(boolean isFurther, long bytes) {
    if (isFurther && watches >= watchesMax) {
      throw refusal("%d watches are open, the limit is %d", watches, watchesMax);
    }
    take(memory.watches, bytes);
    watches += isFurther ? 1 : 0;
  }

  /**
   * Counts bytes that an open watch can do without, until {@link #leaveWatch leaveWatch(false,
   * bytes)}. Call this method only while {@link #hasSpareForWatches} is true.
   */
  public void holdSpareForWatch(long bytes) {
    memory.watches.used.addAndGet(bytes);
  }

  /** Returns whether half of the memory for watches is still free for new watches. */
  public boolean hasSpareForWatches() {
    return memory.watches.used.get() < memory.watches.max / 2;
  }

  /** A long call has ended. */
  public void leaveLongCall(long requestBytes) {
    leaveWatch(true, LONG_CALL_BYTES + requestBytes);
    memory.streams.used.addAndGet(STREAM_BYTES);
  }

  /** A watch of a long call has ended; {@code isFurther} unless it was the last. */
  public void leaveWatch(boolean isFurther, long bytes) {
    watches -= isFurther ? 1 : 0;
    memory.watches.release(bytes);
  }

  /** Refuses long calls from now on: they would keep the server from stopping. */
  void stop() {
    isStopping = true;
  }

  // ---- Refusals

  /**
   * How many milliseconds to delay a refusal for overload. A refusal costs nearly as much as an
   * answer, so clients that retry at once would leave no time for others. The first refusals of
   * each second are not delayed, nor are those for which there is no memory. Unless this returns 0,
   * call {@link #delayEnded} afterwards.
   *
   * @param millisMax the longest delay after which the client still gets the refusal
   */
  long delayRefusal(long nowNanos, long millisMax) {
    if (refusals == 0 || nowNanos - secondNanos >= SECOND_NANOS) {
      secondNanos = nowNanos;
      refusals = 0;
    }
    refusals++;
    return refusals > PROMPT_REFUSALS_MAX && millisMax > 0 && memory.refusals.tryTake(STREAM_BYTES)
        ? Math.min(millisMax, REFUSAL_DELAY_MILLIS)
        : 0;
  }

  void delayEnded() {
    memory.refusals.release(STREAM_BYTES);
  }

  private static void take(PortMemory.Share share, long bytes) {
    if (!share.tryTake(bytes)) {
      throw full(share, bytes);
    }
  }

  private static ProblemException full(PortMemory.Share share, long wanted) {
    return refusal(
        "%s take %d bytes, the limit for all clients is %d, wanted %d; try again later, or raise the member's memory budget",
        share.users, share.used.get(), share.max, wanted);
  }

  private static ProblemException refusal(String format, Object... values) {
    return new ProblemException(Problem.tooManyRequests(Text.format(format, values)));
  }
}
