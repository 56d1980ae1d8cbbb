package io.balsa.port;

import io.balsa.data.Checks;
import io.balsa.data.Endpoint;
import io.balsa.mvcc.auth.Credentials;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.net.ServerSSLOptions;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The client port and its limits. The package description says what each protects.
 *
 * @param listen the addresses to listen on, in cleartext or with TLS; port 0 picks a free one
 * @param tls certificates of the https addresses; null exactly if no address is https
 * @param memory bounds the bytes that all event loops have in flight together
 * @param web which web pages may send requests
 * @param signedTokens checks tokens that are signed; null if the members store the tokens
 * @param version the version of Balsa to show
 * @param metrics counts requests; {@code /metrics} shows it
 * @param moreMetrics adds to {@code /metrics} at each scrape, on any thread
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
    PortMetrics metrics,
    Consumer<MetricsText> moreMetrics) {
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

    /**
     * How long a stopping server keeps idle connections: 0.5 s by default, which is longer than
     * writes pause during a leadership transfer.
     */
    public long stayMillis() {
      return drainMillis / 10;
    }
  }

  /**
   * Limits on the calls of each event loop.
   *
   * @param maxStreams calls at once on one HTTP/2 connection; a client keeps further ones back
   * @param maxRequests requests in flight, without watches; more are refused, and a client that is
   *     alone may have half of them
   * @param maxWatches open watches; more are refused
   * @param watchWindowBytes bytes of events that may wait for one watching client
   */
  public record FlightLimits(
      long maxStreams, int maxRequests, int maxWatches, long watchWindowBytes) {}

  public ApiOptions {
    listen = List.copyOf(listen);
    Checks.argument(
        listen.stream().anyMatch(Endpoint::tls) == (tls != null),
        "api: tls must be given exactly where an address is https: %s",
        listen);
  }

  /**
   * The defaults.
   *
   * @param tls null exactly where no address is https
   */
  public static ApiOptions of(List<Endpoint> listen, ServerSSLOptions tls, String version) {
    return new ApiOptions(
        listen,
        tls,
        new RequestLimits(1_572_864, 128),
        new Timeouts(7_000, 60_000, 5_000, 600_000),
        new FlightLimits(Http2Settings.DEFAULT_MAX_CONCURRENT_STREAMS, 8_192, 1_000_000, 256 << 10),
        new PortMemory(64 << 20, 32 << 20, 1 << 30, 1, 0),
        WebAccess.OWN_PAGES,
        null,
        version,
        new PortMetrics(),
        none -> {});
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
        inFlight);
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

  /** The same with another time for requests to finish when the server stops. */
  public ApiOptions withDrain(long millis) {
    return with(
        request,
        new Timeouts(
            timeouts.requestMillis, timeouts.idleMillis, millis, timeouts.watchProgressMillis),
        inFlight);
  }

  /** The same with another limit on the calls of a connection. */
  public ApiOptions withMaxStreams(long maxStreams) {
    return with(
        request,
        timeouts,
        new FlightLimits(
            maxStreams, inFlight.maxRequests, inFlight.maxWatches, inFlight.watchWindowBytes));
  }

  /** The same with other limits on what is in flight. */
  public ApiOptions withFlightLimits(int maxRequests, int maxWatches, long watchWindowBytes) {
    return with(
        request,
        timeouts,
        new FlightLimits(inFlight.maxStreams, maxRequests, maxWatches, watchWindowBytes));
  }

  private ApiOptions with(RequestLimits limits, Timeouts times, FlightLimits flight) {
    return new ApiOptions(
        listen,
        tls,
        limits,
        times,
        flight,
        memory,
        web,
        signedTokens,
        version,
        metrics,
        moreMetrics);
  }

  /** The same with signed tokens; null if the members store the tokens. */
  public ApiOptions withSignedTokens(SignedTokens tokens) {
    return new ApiOptions(
        listen,
        tls,
        request,
        timeouts,
        inFlight,
        memory,
        web,
        tokens,
        version,
        metrics,
        moreMetrics);
  }

  /** The same for other web pages. */
  public ApiOptions withWebAccess(WebAccess allowed) {
    return new ApiOptions(
        listen,
        tls,
        request,
        timeouts,
        inFlight,
        memory,
        allowed,
        signedTokens,
        version,
        metrics,
        moreMetrics);
  }

  /** The same, with metrics from outside the client port. */
  public ApiOptions withMoreMetrics(Consumer<MetricsText> more) {
    return new ApiOptions(
        listen,
        tls,
        request,
        timeouts,
        inFlight,
        memory,
        web,
        signedTokens,
        version,
        metrics,
        more);
  }

  /** The user of a token; null for no token. */
  public Credentials credentials(String token) {
    return SignedTokens.credentials(signedTokens, token);
  }

  /**
   * The same with the port's shares of the memory budget. Set the request limits first.
   *
   * @param requestBytes for open calls and their bodies
   * @param answerBytes for answers that sockets have not taken
   * @param watchBytes for open watches and their undelivered events
   * @param connectionBytes for connections, without their calls
   * @param loops the number of event loops that divide the shares among them
   */
  public ApiOptions within(
      long requestBytes, long answerBytes, long watchBytes, long connectionBytes, int loops) {
    return within(requestBytes, answerBytes, watchBytes, connectionBytes, loops, new AtomicLong());
  }

  /**
   * Sets the shares of a port whose member has further APIs.
   *
   * @param openWatchBytes counts the open watches of all APIs
   */
  public ApiOptions within(
      long requestBytes,
      long answerBytes,
      long watchBytes,
      long connectionBytes,
      int loops,
      AtomicLong openWatchBytes) {
    long bodyBytes = 2L * request.maxBytes; // A transaction in base64.
    PortMemory shares =
        new PortMemory(
            requestBytes,
            answerBytes,
            watchBytes,
            connectionBytes,
            loops,
            bodyBytes,
            openWatchBytes);
    return new ApiOptions(
        listen,
        tls,
        request,
        timeouts,
        inFlight,
        shares,
        web,
        signedTokens,
        version,
        metrics,
        moreMetrics);
  }
}
