package io.balsa.client.link.http;

import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out once whether an endpoint without TLS, and so without ALPN, speaks HTTP/2. Any thread.
 *
 * <p>It sends the preface on a connection of its own. Vert.x would find out too, but it logs the
 * answer of an HTTP/1.1 server as an error before a handler can be set.
 */
final class CleartextVersions {
  private static final Logger LOG = LoggerFactory.getLogger(CleartextVersions.class);
  // With empty settings (RFC 9113 §3.4).
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private final Vertx vertx;
  private final ContextInternal ownContext; // Of its own: that of a caller may end.
  private final int limitMillis;
  private final Map<Endpoint, Future<Boolean>> known = new ConcurrentHashMap<>(); // Or being asked.
  private final NetClient client;

  /**
   * Knows no endpoint yet.
   *
   * @param limitMillis for connecting and the first byte
   */
  CleartextVersions(Vertx vertx, int limitMillis) {
    this.vertx = vertx;
    this.ownContext = ((VertxInternal) vertx).createEventLoopContext();
    this.limitMillis = limitMillis;
    // Only to free the socket: the timer decides, so that the request does not wait once more.
    this.client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(2 * limitMillis));
  }

  /**
   * Whether to use HTTP/2; completes on the caller's context. Fails if the endpoint is silent. If
   * it refuses or closes the connection, the result is true for this once: the request finds out
   * why.
   */
  Future<Boolean> speaksHttp2(Endpoint endpoint, SocketAddress address) {
    Future<Boolean> answer = known.get(endpoint);
    if (answer == null) {
      Promise<Boolean> probed = Promise.promise();
      answer = known.putIfAbsent(endpoint, probed.future());
      if (answer == null) {
        answer = probed.future();
        ownContext.runOnContext(none -> probe(endpoint, address, probed));
      }
    }
    if (answer.succeeded()) {
      return answer;
    }
    Promise<Boolean> here = ((ContextInternal) vertx.getOrCreateContext()).promise();
    answer.onComplete(here);
    return here.future();
  }

  /** The endpoint has answered the preface in HTTP/1.1. */
  void useHttp1(Endpoint endpoint) {
    Future<Boolean> before = known.put(endpoint, Future.succeededFuture(false));
    if (before == null || !Boolean.FALSE.equals(before.result())) {
      LOG.info("endpoint does not speak HTTP/2, using HTTP/1.1 endpoint={}", endpoint);
    }
  }

  private void probe(Endpoint endpoint, SocketAddress address, Promise<Boolean> probed) {
    firstByte(address)
        .onComplete(
            first -> {
              // That of a settings frame is 0; an HTTP/1.1 server begins a status line or a page.
              boolean isHttp1 =
                  first.succeeded() && (first.result() == 'H' || first.result() == '<');
              if (isHttp1) {
                useHttp1(endpoint);
              } else if (first.failed()) {
                known.remove(endpoint, probed.future());
              }
              if (first.cause() instanceof TimeoutException silence) {
                probed.fail(silence);
              } else {
                probed.complete(!isHttp1);
              }
            });
  }

  private Future<Byte> firstByte(SocketAddress address) {
    Promise<Byte> first = Promise.promise();
    try {
      Future<NetSocket> connected = client.connect(address);
      long timer =
          vertx.setTimer(
              limitMillis,
              none ->
                  first.tryFail(
                      new TimeoutException("no connection within " + limitMillis + " ms")));
      connected.onComplete(
          socket ->
              socket
                  .handler(bytes -> first.tryComplete(bytes.getByte(0)))
                  .exceptionHandler(first::tryFail)
                  .closeHandler(none -> first.tryFail("closed"))
                  .write(Buffer.buffer(PREFACE)),
          first::tryFail);
      return first
          .future()
          .andThen(
              done -> {
                vertx.cancelTimer(timer);
                connected.onSuccess(NetSocket::close);
              });
    } catch (IllegalStateException e) { // Closed.
      return Future.failedFuture(e);
    }
  }

  Future<Void> close() {
    return client.close();
  }
}
