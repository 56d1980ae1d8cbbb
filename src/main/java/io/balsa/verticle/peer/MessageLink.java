package io.balsa.verticle.peer;

import io.balsa.data.Endpoint;
import io.balsa.net.ForeignText;
import io.balsa.raft.message.Message;
import io.balsa.verticle.peer.OutboundStream.Cause;
import io.balsa.verticle.trace.Traces;
import io.balsa.wire.Frame;
import io.balsa.wire.Wire;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends raft messages to one member: a queue with a limit in bytes, and a stream that is opened
 * again whenever it ends. Without a stream messages are dropped: raft repeats what is still valid
 * when the member is back.
 */
final class MessageLink implements OutboundStream.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(MessageLink.class);
  private static final long RETIRE_MILLIS = 1_000;
  private static final long REMOVED_WAIT_MILLIS = 60_000;
  // After some seconds, because the members of a cluster start at the same time.
  private static final int FAILURES_TOLD = 10;
  // In units of the stall time: a minute, which is enough for a restart.
  private static final int SILENCE_STALLS_MAX = 12;

  /** A message and its {@link Wire#sizeBytes}, which is expensive for many entries. */
  private record Queued(Message message, long bytes) {}

  private final Vertx vertx;
  private final PeerOptions options;
  private final Dialer dialer;
  private final Handshakes handshakes;
  private final long member;
  private final Counters counters;
  private final BooleanSupplier isWanted;
  private final Runnable unreachable;
  private final Runnable gone;
  private final Runnable removed;
  private final LongConsumer replaced;
  private final Traces traces; // Null if nothing is traced.
  private final Warnings warnings;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private long queueBytes;
  private List<String> logUrls = List.of();
  private List<String> namedUrls = List.of(); // Found by discovery.
  private List<String> saidUrls = List.of(); // Sent by the member in its hello.
  private List<String> listedUrls = List.of(); // In this member's settings.
  private List<String> urls = List.of(); // All of these, without duplicates.
  private int nextUrl;
  private int failuresInRow;
  private OutboundStream stream; // Null while waiting for the next attempt.
  private String streamUrl;
  private Frame.Hello hello; // The last one on the stream.
  private String seenAt = ""; // The IP address of the member when it last connected.
  private long dialledNanos;
  private long openedNanos;
  // Once until a stream opens: two members with slow handshakes would restart each other's forever.
  private boolean hasGivenUpAttempt;
  private Cause lastEnd = Cause.FAILURE;
  private long timer = -1;
  private long reportedNanos;
  private String lostUrl; // Of an open stream that failed, while it is unknown why; else null.
  private boolean hasShutDown; // Whether the member ended the last open stream in order.
  private boolean isAddressReused; // Whether another member has answered the current attempt.
  private long silentSinceNanos = System.nanoTime();
  private boolean hasWarnedOfSilence;
  private boolean isResting;
  private boolean isExcused;
  private boolean closed;

  /**
   * @param isWanted asked before each attempt; after a no, the link rests until {@link #resume}
   * @param unreachable called when messages are being lost, at most once per heartbeat interval
   *     while that lasts
   * @param gone called when the process that was connected has ended
   * @param removed called whenever the member says that this one was removed from the cluster
   * @param replaced called whenever the member says that its cluster took the place of this one's
   * @param traces null if nothing is traced
   */
  MessageLink(
      Vertx vertx,
      PeerOptions options,
      Dialer dialer,
      Handshakes handshakes,
      long member,
      Counters counters,
      BooleanSupplier isWanted,
      Runnable unreachable,
      Runnable gone,
      Runnable removed,
      LongConsumer replaced,
      Traces traces) {
    this.vertx = vertx;
    this.options = options;
    this.dialer = dialer;
    this.handshakes = handshakes;
    this.member = member;
    this.counters = counters;
    this.isWanted = isWanted;
    this.unreachable = unreachable;
    this.gone = gone;
    this.removed = removed;
    this.replaced = replaced;
    this.traces = traces;
    this.warnings = new Warnings(LOG);
    this.reportedNanos = System.nanoTime() - heartbeatNanos();
  }

  /**
   * Sets the URLs of the member in the log. Replaces a stream to a URL that is not valid any more.
   */
  void urls(List<String> now) {
    if (now.equals(logUrls)) {
      return;
    }
    logUrls = List.copyOf(now);
    merge();
    if (stream == null || isLeftBehind()) {
      dropStream();
      redial();
    }
  }

  /** Whether at most the settings still have the URL of the stream. */
  private boolean isLeftBehind() {
    return !logUrls.contains(streamUrl)
        && !saidUrls.contains(streamUrl)
        && !namedUrls.contains(streamUrl);
  }

  /** Sets the URLs found by discovery. An open stream is kept. */
  void named(List<String> now) {
    if (!now.equals(namedUrls)) {
      namedUrls = List.copyOf(now);
      hinted();
    }
  }

  /** The member has just answered at these URLs. An open stream is kept. */
  void sighted(List<String> now) {
    named(now);
    resume();
  }

  /** Sets whether the member is known to be gone or going, so that its silence is no news. */
  void excuse(boolean now) {
    if (isExcused != now) {
      silentSinceNanos = System.nanoTime();
    }
    isExcused = now;
    resume();
  }

  /** Connects if the link has rested, and is wanted again. */
  private void resume() {
    if (isResting) {
      redial();
    }
  }

  /** Sets the URLs in this member's settings, which may be older or newer than the log's. */
  void listed(List<String> now) {
    if (!now.equals(listedUrls)) {
      listedUrls = List.copyOf(now);
      merge();
      if (stream == null) {
        redial();
      }
    }
  }

  /** Sets the URLs that the member has sent itself. An open stream is kept. */
  void said(List<String> now) {
    if (!now.equals(saidUrls)) {
      saidUrls = List.copyOf(now);
      hinted();
    }
  }

  private void hinted() {
    merge();
    if (!counters.connected) {
      dropStream();
      redial();
    }
  }

  private void merge() {
    Set<String> all = new LinkedHashSet<>(saidUrls); // The newest first: the log may be behind.
    all.addAll(namedUrls);
    all.addAll(logUrls);
    all.addAll(listedUrls);
    if (options.isHttps()
        && !logUrls.isEmpty()
        && logUrls.stream().allMatch(MessageLink::isHttps)) {
      // Old settings and discovery must not lead back to plain text. The member itself may.
      all.removeIf(url -> !isHttps(url) && !saidUrls.contains(url));
    }
    all.removeAll(options.peerUrls()); // This member may have taken over the address.
    urls = List.copyOf(all);
    nextUrl = stream == null ? 0 : Math.max(0, urls.indexOf(streamUrl));
  }

  private static boolean isHttps(String url) {
    return Endpoint.parse(url).filter(Endpoint::tls).isPresent();
  }

  private void redial() {
    nextUrl = 0;
    failuresInRow = 0;
    dial();
  }

  /** All URLs, first the one that was used last. */
  List<String> urls() {
    List<String> ordered = new ArrayList<>(urls);
    if (streamUrl != null && ordered.remove(streamUrl)) {
      ordered.add(0, streamUrl);
    }
    return ordered;
  }

  /** Queues a message until the next {@link #flush}, or drops it. */
  void offer(Message message) {
    long bytes = Wire.sizeBytes(message);
    if (bytes > options.messageBytesMax()) {
      warnings.warn(
          name(),
          "peer "
              + name()
              + ": message too large to send: "
              + bytes
              + " > "
              + options.messageBytesMax()
              + " bytes");
      drop(1);
    } else if (stream == null || queueBytes + bytes > options.queueBytesMax()) {
      drop(1);
    } else {
      queue.add(new Queued(message, bytes));
      queueBytes += bytes;
    }
  }

  /** Writes the queued messages, several in a frame, while the connection accepts them. */
  void flush() {
    while (!queue.isEmpty() && stream != null && stream.isOpen() && !stream.isFull()) {
      List<Message> batch = new ArrayList<>();
      long batchBytes = 0;
      do {
        Queued next = queue.remove();
        batchBytes += next.bytes();
        batch.add(next.message());
      } while (!queue.isEmpty() && batchBytes + queue.peek().bytes() <= options.batchBytesMax());
      queueBytes -= batchBytes;
      boolean hasTraces =
          traces != null && batchBytes + Frame.Batch.TRACES_BYTES_MAX <= options.messageBytesMax();
      Buffer frame =
          Frames.encode(new Frame.Batch(batch, hasTraces ? traces.of(batch) : List.of()));
      counters.messagesSent.addAndGet(batch.size());
      counters.bytesSent.addAndGet(frame.length());
      stream.write(frame);
    }
  }

  /**
   * The member has just connected to this one. Connects now if the link waits for its next attempt,
   * or for the answer to an old one: that went to the member's previous process or machine, and
   * would take twice the stall time to fail.
   *
   * @param address its IP address, which name servers and caches may not have yet
   */
  void wake(Frame.Hello caller, String address) {
    if (counters.connected
        && !stream.peer().directoryHistory().isOtherRunThan(caller.directoryHistory())) {
      return;
    }
    boolean hasMoved =
        !urls.isEmpty() && dialer.expect(urls.get(0), address) && !address.equals(seenAt);
    seenAt = address;
    if (counters.connected || hasMoved || isResting) {
      dropStream();
      redial();
    } else if (stream == null && lastEnd.isSilence()) {
      redial();
    } else if (stream != null && !counters.connected && !hasGivenUpAttempt && isAttemptOld()) {
      hasGivenUpAttempt = true;
      stream.close(); // It has sent nothing of the queue.
      redial();
    }
  }

  /** Tells the member what has changed in this one's hello, ahead of the messages that follow. */
  void announce() {
    if (stream == null || !stream.isOpen()) {
      return;
    }
    Frame.Hello now = handshakes.helloTo(member);
    if (!now.equals(hello)) {
      hello = now;
      stream.write(Frames.encode(now));
    }
  }

  private boolean isAttemptOld() {
    return System.nanoTime() - dialledNanos > millis(options.reconnectMaxMillis());
  }

  /**
   * Closes the link to a removed member after a delay, so that the last messages, which may tell it
   * of its removal, can arrive.
   */
  void retire() {
    flush();
    vertx.setTimer(RETIRE_MILLIS, none -> close());
  }

  void close() {
    closed = true;
    dropStream();
    cancelTimer();
  }

  @Override
  public void opened() {
    openedNanos = System.nanoTime();
    hasGivenUpAttempt = false;
    hasWarnedOfSilence = false;
    lostUrl = null;
    lastEnd = Cause.FAILURE;
    counters.connected = true;
    counters.url = streamUrl;
    counters.trouble = Counters.Trouble.NONE;
    warnings.forget(name());
    LOG.info("connected to peer={} url={}", name(), ForeignText.of(streamUrl));
    announce();
    flush();
  }

  @Override
  public int clusterVersion() {
    return handshakes.clusterVersion();
  }

  @Override
  public boolean accepts(Frame.Hello callee) {
    isAddressReused = handshakes.isAddressReused(callee, member);
    return handshakes.checkCallee(callee);
  }

  @Override
  public void disqualified(String reason) {
    handshakes.disqualified(reason);
  }

  @Override
  public void received(Frame frame) {
    LOG.debug("unexpected frame from peer={} kind={}", name(), frame.getClass().getSimpleName());
  }

  @Override
  public void replaced(long cluster) {
    replaced.accept(cluster);
  }

  @Override
  public void pingAnswered(long roundTripNanos) {
    counters.roundTrips = counters.roundTrips.with(roundTripNanos);
    counters.roundTripMicros = TimeUnit.NANOSECONDS.toMicros(roundTripNanos);
  }

  @Override
  public void drained() {
    flush();
  }

  @Override
  public void ended(Cause cause, String reason) {
    boolean wasOpen = counters.connected;
    if (streamUrl.equals(counters.url)) {
      counters.trouble = new Counters.Trouble(ForeignText.of(reason), stream.endCode().label());
    }
    lastEnd = cause;
    if (wasOpen) {
      hasShutDown = stream.isShutDown();
      silentSinceNanos = System.nanoTime();
      report(); // Messages in transit may be lost.
    } else {
      dialer.doubt(streamUrl);
    }
    dropStream();
    log(cause, wasOpen, reason);
    boolean lost = wasOpen && cause == Cause.FAILURE;
    if (lost) {
      lostUrl = streamUrl;
    } else {
      checkGone(cause);
    }
    if (lost && System.nanoTime() - openedNanos > millis(options.reconnectMaxMillis())) {
      failuresInRow = 0;
      dial(); // The same address, immediately: this detects a process that has ended.
      return;
    }
    failuresInRow++;
    nextUrl = (nextUrl + 1) % Math.max(1, urls.size());
    boolean triedAll = failuresInRow % Math.max(1, urls.size()) == 0;
    if (triedAll || !cause.isSilence()) {
      timer = vertx.setTimer(waitMillis(), id -> dial());
    } else {
      dial();
    }
    if (cause == Cause.REMOVAL) {
      removed.run();
    }
  }

  /** An orderly stop, a restart and a replacement of the member cause no warning. */
  private void log(Cause cause, boolean wasOpen, String reason) {
    String url = ForeignText.of(streamUrl);
    String text = ForeignText.of(reason);
    boolean isOverdue =
        System.nanoTime() - silentSinceNanos > SILENCE_STALLS_MAX * millis(options.stallMillis())
            || (cause == Cause.HANG_UP && failuresInRow >= FAILURES_TOLD);
    if (isExcused && cause != Cause.REMOVAL) {
      LOG.debug("cannot reach peer={} url={} reason=\"{}\"", name(), url, text);
    } else if (!cause.isSilence() && !isAddressReused) {
      warnings.warn(name(), "peer " + name() + " at " + streamUrl + ": " + reason);
    } else if (wasOpen && hasShutDown) {
      LOG.info("disconnected by peer={} url={}", name(), url);
    } else if (wasOpen) {
      LOG.warn("lost peer={} url={} reason=\"{}\"", name(), url, text);
    } else if (isOverdue && !hasWarnedOfSilence) {
      hasWarnedOfSilence = true;
      LOG.warn("cannot reach peer={} url={} reason=\"{}\"", name(), url, text);
    } else if (failuresInRow == FAILURES_TOLD) {
      LOG.info("waiting for peer={} url={} reason=\"{}\"", name(), url, text);
    } else {
      LOG.debug("cannot reach peer={} url={} reason=\"{}\"", name(), url, text);
    }
  }

  /**
   * A process has ended if the port that it served is closed. While it ends, the port may still
   * take a connection, which then fails.
   */
  private void checkGone(Cause cause) {
    if (cause == Cause.ABSENCE && streamUrl.equals(lostUrl)) {
      lostUrl = null;
      if (!isExcused && !hasShutDown) {
        LOG.warn("process exited peer={} url={}", name(), ForeignText.of(streamUrl));
      }
      gone.run();
    }
  }

  private void dial() {
    cancelTimer();
    isResting = !isWanted.getAsBoolean();
    if (closed || isResting || urls.isEmpty()) {
      return;
    }
    streamUrl = urls.get(nextUrl);
    if (!isLeftBehind()) { // The status explains the member's own URLs, not those of old settings.
      counters.url = streamUrl;
    }
    dialledNanos = System.nanoTime();
    isAddressReused = false;
    hello = handshakes.helloTo(member);
    stream =
        new OutboundStream(
            vertx, dialer, Frames.MESSAGES, streamUrl, hello, options.stallMillis(), this);
  }

  /** Random in the upper half, so that members do not connect at the same moments. */
  private long waitMillis() {
    int rounds = Math.min(30, failuresInRow / Math.max(1, urls.size()));
    long wait =
        switch (lastEnd) {
          case FAILURE, ABSENCE, HANG_UP ->
              Math.min(options.reconnectMaxMillis(), options.reconnectMinMillis() << rounds);
          case REFUSAL -> options.reconnectMaxMillis();
          case REMOVAL -> Math.max(REMOVED_WAIT_MILLIS, options.reconnectMaxMillis());
        };
    return Math.max(1, wait / 2 + options.random().nextLong(wait / 2 + 1));
  }

  private void dropStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
    counters.connected = false;
    counters.roundTripMicros = 0;
    if (!queue.isEmpty()) {
      int lost = queue.size();
      queue.clear();
      queueBytes = 0;
      drop(lost);
    }
  }

  private void cancelTimer() {
    if (timer >= 0) {
      vertx.cancelTimer(timer);
      timer = -1;
    }
  }

  private void drop(int count) {
    counters.messagesDropped.addAndGet(count);
    if (System.nanoTime() - reportedNanos >= heartbeatNanos()) {
      report();
    }
  }

  private void report() {
    if (!closed) {
      reportedNanos = System.nanoTime();
      unreachable.run();
    }
  }

  private long heartbeatNanos() {
    return millis(options.heartbeatMillis());
  }

  private static long millis(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private String name() {
    return Long.toHexString(member);
  }
}
