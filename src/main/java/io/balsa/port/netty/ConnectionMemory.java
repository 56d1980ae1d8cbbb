package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap that a port's open connections use, and rejects new connections at the limit.
 *
 * <p>It counts an estimate for each connection's socket, TLS and HTTP state. The memory of the
 * requests on those connections is not included. This class is thread-safe.
 */
public final class ConnectionMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionMemory.class);
  private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("balsa.memory");
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int SOCKET_BYTES = 4 << 10;
  private static final int TLS_BYTES = 16 << 10;
  private static final int HTTP2_BYTES = 12 << 10; // This assumes full HPACK tables.

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private long warnedNanos = System.nanoTime() - WARNING_NANOS;

  /** Tracks one connection's memory. Once it is accepted, only its event loop uses the account. */
  private final class Account {
    private long own;
    private long headBytes;
    private boolean isClosed;

    boolean tryAdd(long more) {
      if (isClosed) {
        return false;
      }
      if (bytes.addAndGet(more) > bytesMax) {
        bytes.addAndGet(-more);
        warn();
        return false;
      }
      own += more;
      return true;
    }

    void close() {
      isClosed = true;
      bytes.addAndGet(-own);
    }
  }

  public ConnectionMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public long usedBytes() {
    return bytes.get();
  }

  /** Reserves memory for a new connection until it closes, or returns false if there is no room. */
  boolean tryAccept(Channel channel, boolean secure) {
    Account account = new Account();
    if (!account.tryAdd(SOCKET_BYTES + (secure ? TLS_BYTES : 0))) {
      return false;
    }
    channel.attr(ACCOUNT).set(account);
    channel.closeFuture().addListener(closed -> account.close());
    return true;
  }

  /** Reserves memory for a connection's HTTP/2 state, or returns false if there is no room. */
  static boolean tryUpgrade(Channel channel) {
    return channel.attr(ACCOUNT).get().tryAdd(HTTP2_BYTES);
  }

  /**
   * Reserves memory for a long HTTP/1.1 request line and headers, because Netty's decoder keeps its
   * enlarged buffer.
   *
   * @return false if there is no room, in which case the connection must close after this request
   */
  public static boolean tryKeepHead(HttpServerRequest request, int headBytes) {
    Account account = Channels.of(request.connection()).attr(ACCOUNT).get();
    // The metrics port has no accounts, because it must respond however many clients there are.
    if (account == null
        || request.version() == HttpVersion.HTTP_2
        || headBytes <= account.headBytes) {
      return true;
    }
    boolean hasRoom = account.tryAdd(headBytes - account.headBytes);
    account.headBytes = hasRoom ? headBytes : account.headBytes;
    return hasRoom;
  }

  private synchronized void warn() {
    long now = System.nanoTime();
    if (now - warnedNanos >= WARNING_NANOS) {
      warnedNanos = now;
      LOG.warn(
          "closing new client connections: raise the memory budget usedBytes={} limitBytes={}",
          bytes.get(),
          bytesMax);
    }
  }
}
