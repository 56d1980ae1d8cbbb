package io.balsa.client.link.http;

import io.balsa.port.netty.Http2Channel;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.Address;
import io.vertx.core.net.ClientSSLOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The HTTP/2 connections to one endpoint, with a deadline for opening one. Any thread.
 *
 * <p>Vert.x waits for the peer's settings as long as any request waits, and meanwhile opens no
 * other connection. They never come if a load balancer has chosen a frozen member, and Vert.x 5.2.3
 * can overlook that the peer has closed the socket. Replacing the client ends such an attempt.
 */
final class EndpointPool {
  private record Opening(Address server, long sinceNanos, Future<Void> outcome) {}

  private final Function<Handler<HttpConnection>, HttpClientAgent> clients;
  private final long openingNanosMax;
  private final List<HttpConnection> connections = new ArrayList<>(); // Some may be closed.
  private final List<HttpConnection> retired = new ArrayList<>(); // Likewise.
  // Replaced, and closed as soon as that ends no request on a retired connection.
  private final List<HttpClientAgent> stuck = new ArrayList<>();
  private HttpClientAgent client;
  private Opening opening; // The last that open has begun; null before.
  private Long waitingSinceNanos; // Since then, requests have only timed out; else null.

  /**
   * Connects when it is used.
   *
   * @param clients builds a client that passes each new connection to the handler
   */
  EndpointPool(Function<Handler<HttpConnection>, HttpClientAgent> clients, long openingMillisMax) {
    this.clients = clients;
    this.openingNanosMax = TimeUnit.MILLISECONDS.toNanos(openingMillisMax);
    this.client = clients.apply(this::opened);
  }

  Future<HttpClientRequest> request(RequestOptions request) {
    HttpClientAgent used;
    List<HttpClientAgent> unused = List.of();
    synchronized (this) {
      long now = System.nanoTime();
      if (waitingSinceNanos == null) {
        waitingSinceNanos = now;
      } else if (now - waitingSinceNanos > openingNanosMax && !isConnected()) {
        stuck.add(client);
        client = clients.apply(this::opened);
        waitingSinceNanos = now;
      }
      if (!stuck.isEmpty() && retired.stream().noneMatch(Http2Channel::isOpen)) {
        unused = List.copyOf(stuck);
        stuck.clear();
      }
      used = client;
    }
    unused.forEach(HttpClientAgent::close);
    return used.request(request).andThen(outcome -> ended(used, outcome));
  }

  /**
   * Completes on any thread when there is a connection. All callers for one address share a
   * handshake, which outlasts their timeouts. Vert.x may begin one for each request, and discards
   * it when no request waits any longer.
   */
  Future<Void> open(RequestOptions request) {
    Promise<Void> opened = Promise.promise();
    synchronized (this) {
      if (isConnected()) {
        return Future.succeededFuture();
      }
      long now = System.nanoTime();
      if (opening != null
          && !opening.outcome.isComplete()
          && opening.server.equals(request.getServer())
          && now - opening.sinceNanos < openingNanosMax) { // Its timer ends with its verticle.
        return opening.outcome;
      }
      opening = new Opening(request.getServer(), now, opened.future());
    }
    long millisMax = TimeUnit.NANOSECONDS.toMillis(openingNanosMax);
    Future.succeededFuture(new RequestOptions(request).setConnectTimeout(millisMax))
        .compose(this::request)
        .onSuccess(unsent -> unsent.exceptionHandler(reset -> {}).reset(Attempt.CANCEL))
        .<Void>mapEmpty()
        .onComplete(opened);
    return opened.future();
  }

  synchronized boolean isConnected() {
    return connections.stream().anyMatch(Http2Channel::isOpen);
  }

  private synchronized void opened(HttpConnection connection) {
    connections.removeIf(each -> !Http2Channel.isOpen(each));
    connections.add(connection);
    waitingSinceNanos = null;
  }

  /** The connection takes no more requests. Does nothing if it is of another pool. */
  synchronized void retire(HttpConnection connection) {
    retired.removeIf(each -> !Http2Channel.isOpen(each));
    if (connections.remove(connection)) {
      retired.add(connection);
    }
  }

  private synchronized void ended(HttpClientAgent used, AsyncResult<HttpClientRequest> outcome) {
    if (used.equals(client) && !(outcome.cause() instanceof TimeoutException)) {
      waitingSinceNanos = null;
    }
  }

  synchronized Future<?> renew(ClientSSLOptions tls) {
    return client.updateSSLOptions(tls);
  }

  /** Closes the connections when their requests have ended, or after this time. */
  synchronized Future<Void> drain(long millis) {
    return client.shutdown(millis, TimeUnit.MILLISECONDS).eventually(this::close);
  }

  Future<Void> close() {
    List<HttpClientAgent> all;
    synchronized (this) {
      all = new ArrayList<>(stuck);
      all.add(client);
    }
    return Future.join(all.stream().map(HttpClientAgent::close).toList()).mapEmpty();
  }
}
