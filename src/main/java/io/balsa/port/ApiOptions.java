package io.balsa.port;

import io.balsa.data.Checks;
import io.balsa.data.Endpoint;
import io.balsa.mvcc.auth.Credentials;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.net.ServerSSLOptions;
import java.util.List;

/**
 * The client port and its limits. The limits on what is in flight hold for each event loop.
 *
 * @param listen the addresses to listen on, in cleartext or with TLS; port 0 picks a free one
 * @param tls certificates of the https addresses; null exactly if no address is https
 * @param memory bounds what all event loops have in flight together
 * @param web which web pages may send requests
 * @param signedTokens checks tokens that are signed; null if the members store the tokens
 * @param version the version of Balsa to show
 * @param registry counts requests; {@code /metrics} shows it
 */
public record ApiOptions(
    List<Endpoint> listen,
    ServerSSLOptions tls,
    RequestLimits request,
    Timeouts timeouts,
    FlightLimits inFlight,
    PortMemory memory,
    WebAccess web,
    SignedTokens signedTokens,
    String version,
    PrometheusMeterRegistry registry) {
  private static final long HELD_REQUESTS_MIN = 4; // Half of it must fit a transaction in base64.

  public static final long CALL_BYTES =
      4 << 10; // What Vert.x and Netty keep of a call, without its body.

  /**
   * Limits on one request.
   *
   * @param maxBytes the longest value that is accepted
   * @param maxTxnOps the most conditions, and the most operations, on one path of a transaction
   */
  public record RequestLimits(int maxBytes, int maxTxnOps) {
    public RequestLimits {
      Checks.argument(maxBytes > 0, "api: maxBytes must be positive: %d", maxBytes);
      Checks.argument(maxTxnOps > 0, "api: maxTxnOps must be positive: %d", maxTxnOps);
    }
  }

  /**
   * Times in milliseconds.
   *
   * @param requestMillis how long a request waits at most
   * @param idleMillis closes connections without traffic, and those of HTTP/1.1 without an open
   *     call; refuses a request whose body is not complete by then; longer than the request timeout
   *     and than the 10 s between two events of a watch
   * @param drainMillis how long a stopping server lets requests finish
   * @param watchProgressMillis how long a watch is quiet before a client of etcd's API that asks
   *     for notices is told its progress
   */
  public record Timeouts(
      long requestMillis, long idleMillis, long drainMillis, long watchProgressMillis) {
    public Timeouts {
      Checks.argument(requestMillis > 0, "api: requestMillis must be positive: %d", requestMillis);
      Checks.argument(
          idleMillis > requestMillis,
          "api: idleMillis must exceed requestMillis: %d <= %d",
          idleMillis,
          requestMillis);
    }

    /** How long a {@code WriteBacklog} leaves its connection unread: 0.1 s by default. */
    public long unreadMillis() {
      return requestMillis / 70;
    }
  }

  /**
   * Limits on what is in flight.
   *
   * @param maxStreams calls at once on one HTTP/2 connection; a client keeps further ones back
   * @param maxRequests requests in flight, without watches; more are refused, and a client that is
   *     alone may have half of them
   * @param maxHeldBytes bytes of requests until they are answered, and of long answers over HTTP
   *     until the socket has taken them; more are refused. Incomplete requests and waiting answers
   *     may use half of it. Answers of etcd's API have as much as this half for themselves; long
   *     ranges wait for room in half of that
   * @param maxWatches open watches; more are refused
   * @param watchWindowBytes bytes of events that may wait for one watching client
   */
  public record FlightLimits(
      long maxStreams, int maxRequests, long maxHeldBytes, int maxWatches, long watchWindowBytes) {}

  public ApiOptions {
    listen = List.copyOf(listen);
    Checks.argument(!listen.isEmpty(), "api: no address to listen on");
    Checks.argument(
        listen.stream().anyMatch(Endpoint::tls) == (tls != null),
        "api: tls must be given exactly where an address is https: %s",
        listen);
    Checks.argument(
        inFlight.maxHeldBytes() >= request.maxBytes(),
        "api: maxHeldBytes must hold one request: %d < %d",
        inFlight.maxHeldBytes(),
        request.maxBytes());
  }

  /**
   * The defaults.
   *
   * @param tls null exactly where no address is https
   */
  public static ApiOptions of(
      List<Endpoint> listen,
      ServerSSLOptions tls,
      String version,
      PrometheusMeterRegistry registry) {
    return new ApiOptions(
        listen,
        tls,
        new RequestLimits(1_572_864, 128),
        new Timeouts(7_000, 60_000, 5_000, 600_000),
        new FlightLimits(
            Http2Settings.DEFAULT_MAX_CONCURRENT_STREAMS, 8_192, 64 << 20, 1_000_000, 256 << 10),
        PortMemory.unbounded(),
        WebAccess.OWN_PAGES,
        null,
        version,
        registry);
  }

  /** The same with other limits on what one request may ask. */
  public ApiOptions withRequestLimits(
      int maxRequestBytes, int maxTxnOps, long requestTimeoutMillis) {
    return with(
        new RequestLimits(maxRequestBytes, maxTxnOps),
        new Timeouts(
            requestTimeoutMillis,
            Math.max(timeouts.idleMillis, requestTimeoutMillis * 2),
            timeouts.drainMillis,
            timeouts.watchProgressMillis),
        new FlightLimits(
            inFlight.maxStreams,
            inFlight.maxRequests,
            Math.max(inFlight.maxHeldBytes, maxRequestBytes * HELD_REQUESTS_MIN),
            inFlight.maxWatches,
            inFlight.watchWindowBytes));
  }

  /** The same with another interval between two notices of progress. */
  public ApiOptions withWatchProgress(long millis) {
    return with(
        request,
        new Timeouts(timeouts.requestMillis, timeouts.idleMillis, timeouts.drainMillis, millis),
        inFlight);
  }

  /** The same with other times that clients have. */
  public ApiOptions withTimeouts(long requestMillis, long idleMillis) {
    return with(
        request,
        new Timeouts(requestMillis, idleMillis, timeouts.drainMillis, timeouts.watchProgressMillis),
        inFlight);
  }

  /** The same with another limit on the calls of a connection. */
  public ApiOptions withMaxStreams(long maxStreams) {
    return with(
        request,
        timeouts,
        new FlightLimits(
            maxStreams,
            inFlight.maxRequests,
            inFlight.maxHeldBytes,
            inFlight.maxWatches,
            inFlight.watchWindowBytes));
  }

  /** The same with other limits on what is in flight. */
  public ApiOptions withFlightLimits(
      int maxRequests, long maxHeldBytes, int maxWatches, long watchWindowBytes) {
    return with(
        request,
        timeouts,
        new FlightLimits(
            inFlight.maxStreams, maxRequests, maxHeldBytes, maxWatches, watchWindowBytes));
  }

  private ApiOptions with(RequestLimits limits, Timeouts times, FlightLimits flight) {
    return new ApiOptions(
        listen, tls, limits, times, flight, memory, web, signedTokens, version, registry);
  }

  /** The same with signed tokens; null if the members store the tokens. */
  public ApiOptions withSignedTokens(SignedTokens tokens) {
    return new ApiOptions(
        listen, tls, request, timeouts, inFlight, memory, web, tokens, version, registry);
  }

  /** The same for other web pages. */
  public ApiOptions withWebAccess(WebAccess allowed) {
    return new ApiOptions(
        listen, tls, request, timeouts, inFlight, memory, allowed, signedTokens, version, registry);
  }

  /** The user of a token; null for no token. */
  public Credentials credentials(String token) {
    return SignedTokens.credentials(signedTokens, token);
  }

  /**
   * The same with limits that fit the port's shares of the memory budget.
   *
   * @param requestBytes for open calls and their bodies
   * @param answerBytes for answers that sockets have not taken
   * @param watchBytes for open watches and their undelivered events
   * @param loops the number of event loops that divide the shares among them
   */
  public ApiOptions within(long requestBytes, long answerBytes, long watchBytes, int loops) {
    long bodyBytes = request.maxBytes * HELD_REQUESTS_MIN;
    PortMemory shares = new PortMemory(requestBytes, answerBytes, watchBytes, loops, bodyBytes / 2);
    long heldBytes = Math.max(bodyBytes, Math.min(inFlight.maxHeldBytes, shares.calls.max()));
    FlightLimits flight =
        new FlightLimits(
            inFlight.maxStreams,
            inFlight.maxRequests,
            heldBytes,
            inFlight.maxWatches,
            inFlight.watchWindowBytes);
    return new ApiOptions(
        listen, tls, request, timeouts, flight, shares, web, signedTokens, version, registry);
  }
}
