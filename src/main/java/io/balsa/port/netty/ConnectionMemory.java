package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bounds the heap of a port's connections, without their calls. Any thread. */
public final class ConnectionMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionMemory.class);
  private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("balsa.memory");
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int SOCKET_BYTES = 4 << 10;
  private static final int TLS_BYTES = 16 << 10;
  private static final int HTTP2_BYTES = 12 << 10; // With full HPACK tables.

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private long warnedNanos = System.nanoTime() - WARNING_NANOS;

  /** Of one connection. After it is accepted, only its event loop uses it. */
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

  /** Counts a new connection until it is closed; false if there is no room. */
  boolean tryAccept(Channel channel, boolean secure) {
    Account account = new Account();
    if (!account.tryAdd(SOCKET_BYTES + (secure ? TLS_BYTES : 0))) {
      return false;
    }
    channel.attr(ACCOUNT).set(account);
    channel.closeFuture().addListener(closed -> account.close());
    return true;
  }

  /** Counts the state of HTTP/2; false if there is no room. */
  static boolean tryUpgrade(Channel channel) {
    return channel.attr(ACCOUNT).get().tryAdd(HTTP2_BYTES);
  }

  /**
   * Counts a long head of HTTP/1.1, because Netty's decoder keeps its buffer.
   *
   * @return false if there is no room, so that the connection must end with this request
   */
  public static boolean tryKeepHead(HttpServerRequest request, int headBytes) {
    Account account = ((ConnectionBase) request.connection()).channel().attr(ACCOUNT).get();
    if (account == null // The metrics port must answer however many clients there are.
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
