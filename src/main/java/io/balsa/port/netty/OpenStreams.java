package io.balsa.port.netty;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the memory of the streams of HTTP/2 on one event loop. A stream outlives its call, and the
 * call's admission, until the client has sent all of the request and taken all of the answer.
 * Refusals cannot bound that, because they are such answers too.
 *
 * <p>Streams that lack only the rest of their request are reset without an error (RFC 9113 §8.1)
 * when there are many. Not always, because some clients then report a failure in place of the
 * answer. If all streams still take too much, the connection that takes most is closed.
 */
public final class OpenStreams {
  /** What Vert.x and Netty keep of a call, without its body. */
  public static final long STREAM_BYTES = 4 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(OpenStreams.class);
  private static final int STREAMS_OF_A_READ = 2_048; // They are open before any is answered.
  private static final int SMALL_BYTES = 1 << 10; // STREAM_BYTES covers it.
  private static final String REASON = "too many calls with unread responses";

  private final AtomicLong sharedBytes;
  private final long sharedBytesMax;
  private final int loops;
  private final long unfinishedMax;
  private final Map<HttpConnection, Account> accounts = new HashMap<>();
  private final Set<Http2Stream> unfinished = new HashSet<>();
  private long bytes;

  /**
   * For one of several event loops that share a limit. Unfinished requests may take a quarter of
   * it.
   *
   * @param sharedBytes what the streams of all loops take
   */
  public OpenStreams(AtomicLong sharedBytes, long bytesMax, int loops) {
    this.sharedBytes = sharedBytes;
    this.sharedBytesMax = bytesMax + STREAMS_OF_A_READ * STREAM_BYTES;
    this.loops = loops;
    this.unfinishedMax = bytesMax / loops / 4 / STREAM_BYTES;
  }

  /** Call this for a new connection, before its first request. */
  public void watch(HttpConnection connection) {
    ChannelHandlerContext context = Channels.vertxHandler(connection);
    if (context.handler() instanceof Http2ConnectionHandler http2) {
      Account account = new Account(context, http2);
      accounts.put(connection, account);
      http2.connection().addListener(account);
      context.channel().closeFuture().addListener(closed -> accounts.remove(connection).closed());
    }
  }

  /** Counts the head or the only answer of a request until its stream ends. */
  public void keep(HttpServerRequest request, int length) {
    Account account = length > SMALL_BYTES ? accounts.get(request.connection()) : null;
    if (account != null) {
      account.keep((int) request.streamId(), length);
    }
  }

  /** An event loop that has less than its part of the shared memory closes nothing. */
  private boolean isFull() {
    return bytes > sharedBytesMax / loops && sharedBytes.get() > sharedBytesMax;
  }

  /** What the streams of one connection take. */
  private final class Account extends Http2ConnectionAdapter {
    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler http2;
    private final Http2Connection.PropertyKey keptLength;
    private long keptBytes;
    private long counted; // Its part of the bytes of all; 0 once it is being closed.
    private boolean isClosing;

    Account(ChannelHandlerContext context, Http2ConnectionHandler http2) {
      this.context = context;
      this.http2 = http2;
      this.keptLength = http2.connection().newKey();
    }

    void keep(int id, int length) {
      Http2Stream stream = http2.connection().stream(id);
      if (stream != null) {
        Integer before = stream.getProperty(keptLength);
        stream.setProperty(keptLength, before == null ? length : before + length);
        keptBytes += length;
        grown();
      }
    }

    @Override
    public void onStreamActive(Http2Stream stream) {
      grown();
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
      if (stream.state() != Http2Stream.State.HALF_CLOSED_LOCAL) {
        return;
      }
      if (unfinished.size() < unfinishedMax) {
        unfinished.add(stream);
      } else {
        context.executor().execute(() -> reset(stream)); // Netty is in the middle of a write.
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      if (!unfinished.isEmpty()) {
        unfinished.remove(stream);
      }
      Integer length = stream.getProperty(keptLength);
      keptBytes -= length == null ? 0 : length;
      count();
    }

    private void grown() {
      count();
      if (isFull()) {
        Collections.max(accounts.values(), Comparator.comparingLong(each -> each.counted)).close();
      }
    }

    private void count() {
      long now = http2.connection().numActiveStreams() * STREAM_BYTES + keptBytes;
      long grown = (isClosing ? 0 : now) - counted;
      counted += grown;
      bytes += grown;
      sharedBytes.addAndGet(grown);
    }

    private void reset(Http2Stream stream) {
      if (stream.state() != Http2Stream.State.CLOSED) {
        http2.resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
        context.flush();
      }
    }

    private void close() {
      LOG.warn(
          "connection closed client={} calls={} reason=\"{}\"",
          context.channel().remoteAddress(),
          http2.connection().numActiveStreams(),
          REASON);
      leave();
      context.executor().execute(this::goAway);
    }

    /**
     * Ends the streams before Netty fails the writes that wait. Vert.x reports each such failure to
     * every stream: with thousands of both that would block the event loop for many seconds.
     */
    void closed() {
      leave();
      // Netty closes it again with its void promise. After any other promise that would throw, and
      // Vert.x would never call the connection's close handler.
      http2.connection().close(context.voidPromise());
    }

    private void leave() {
      isClosing = true;
      count();
    }

    private void goAway() {
      http2.goAway(
          context,
          http2.connection().remote().lastStreamCreated(),
          Http2Error.ENHANCE_YOUR_CALM.code(),
          ByteBufUtil.writeAscii(context.alloc(), REASON),
          context.newPromise());
      context.flush();
      // Below all handlers: each of them would wait until the client has read what was written.
      context.channel().unsafe().close(context.voidPromise());
    }
  }
}
