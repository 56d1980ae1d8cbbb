package io.balsa.client.link.http;

import io.balsa.data.Endpoint;
import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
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
 * Detects whether an endpoint without TLS supports HTTP/2, and caches the result. Without TLS,
 * there is no ALPN to negotiate the version.
 *
 * <p>The probe sends the HTTP/2 preface on a separate connection and looks at the first response
 * byte. Vert.x would detect the version too, but it logs an HTTP/1.1 server's response as an error
 * before a handler can be set. This class is thread-safe.
 */
final class CleartextVersions {
  private static final Logger LOG = LoggerFactory.getLogger(CleartextVersions.class);
  // The connection preface, followed by an empty SETTINGS frame (RFC 9113 §3.4).
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  private final Vertx vertx;
  private final Context ownContext; // A caller's context could end during a probe.
  private final int limitMillis;
  // The result for each endpoint, including probes that are still running.
  private final Map<Endpoint, Future<Boolean>> known = new ConcurrentHashMap<>();
  private final NetClient client;

  /**
   * Creates an instance with an empty cache.
   *
   * @param limitMillis the timeout for connecting and receiving the first byte
   */
  CleartextVersions(Vertx vertx, int limitMillis) {
    this.vertx = vertx;
    this.ownContext = Contexts.create(vertx);
    this.limitMillis = limitMillis;
    // This timeout only frees the socket. The probe's timer must fire first, so that the request
    // fails instead of waiting for a connection a second time.
    this.client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(2 * limitMillis));
  }

  /**
   * Determines whether to use HTTP/2. The future completes on the caller's context, and fails if
   * the endpoint does not respond. If the endpoint refuses or closes the connection, the result is
   * true but is not cached, so that the actual request reports the error.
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
    Promise<Boolean> here = Contexts.promise(vertx);
    answer.onComplete(here);
    return here.future();
  }

  /** Records that the endpoint has responded to the HTTP/2 preface in HTTP/1.1. */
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
              // A SETTINGS frame starts with 0. An HTTP/1.1 server sends a status line or HTML.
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
    } catch (IllegalStateException e) { // The client is closed.
      return Future.failedFuture(e);
    }
  }

  Future<Void> close() {
    return client.close();
  }
}
