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
 * Pools the HTTP/2 connections to one endpoint, and recovers when opening a connection hangs.
 *
 * <p>A new HTTP/2 connection is ready once the server has sent its SETTINGS frame. The frame never
 * arrives if a load balancer has chosen a frozen member, or if the server has closed the socket,
 * which Vert.x 5.2.3 can fail to notice. Vert.x then waits for as long as any request is pending,
 * and opens no other connection.
 *
 * <p>After a timeout, this class therefore replaces the whole Vert.x HTTP client, which ends the
 * stuck attempt. This class is thread-safe.
 */
final class EndpointPool {
  private record Opening(Address server, long sinceNanos, Future<Void> outcome) {}

  private final Function<Handler<HttpConnection>, HttpClientAgent> clients;
  private final long openingNanosMax;
  private final List<HttpConnection> connections = new ArrayList<>(); // Some may be closed.
  private final List<HttpConnection> retired = new ArrayList<>(); // Some may be closed.
  // Clients that were replaced. They are closed once no retired connection is still serving
  // requests.
  private final List<HttpClientAgent> stuck = new ArrayList<>();
  private HttpClientAgent client;
  private Opening opening; // The latest attempt started by open(); null until then.
  // Since when requests have waited with no outcome but timeouts; null if they are not waiting.
  private Long waitingSinceNanos;

  /**
   * Creates a pool that connects on first use.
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
   * Ensures that a connection is open. The future may complete on any thread.
   *
   * <p>All callers for one address share a handshake, which continues after they time out. Vert.x
   * alone might start a handshake for each request, and would discard it once no request is
   * waiting.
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
          // Check the age too: the attempt's timer is cancelled if its verticle is undeployed.
          && now - opening.sinceNanos < openingNanosMax) {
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

  /** Records that a connection takes no more requests. Connections of other pools are ignored. */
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
