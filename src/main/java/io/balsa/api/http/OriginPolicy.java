package io.balsa.api.http;

import io.balsa.data.Endpoint;
import io.balsa.port.ApiOptions;
import io.balsa.port.InboundCall;
import io.balsa.port.WebAccess;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Which web pages may send requests. A browser sends them for any page, to any address that it can
 * reach, a store on the machine of its user among them; but it says for whose page ({@code Origin},
 * {@code Sec-Fetch-Site}). Clients that are no browsers say nothing of that and are not concerned.
 */
final class OriginPolicy implements Handler<RoutingContext> {
  private static final CharSequence ORIGIN = HttpHeaders.ORIGIN;
  private static final CharSequence FETCH_SITE = HttpHeaders.createOptimized("Sec-Fetch-Site");
  private static final CharSequence FETCH_MODE = HttpHeaders.createOptimized("Sec-Fetch-Mode");
  private static final CharSequence ASKS_FOR_PRIVATE =
      HttpHeaders.createOptimized("Access-Control-Request-Private-Network");
  private static final CharSequence ALLOW_PRIVATE =
      HttpHeaders.createOptimized("Access-Control-Allow-Private-Network");
  private static final CharSequence PAGE = HttpHeaders.createOptimized("Balsa-Page");
  private static final Pattern SCRIPT = Pattern.compile("/page/[a-z-]+\\.js");
  private static final String METHODS = "GET, HEAD, PUT, POST, DELETE";
  private static final String PREFLIGHT_SECONDS = "600";
  // RFC 3986 without escapes: no client sends any, and Vert.x cannot read them.
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._~!$&'()*+,;=:\\[\\]-]*");

  private final WebAccess web;
  private final Set<String> names = new HashSet<>(); // By which no other site can be called.
  private final Set<String> corsHosts = new HashSet<>();
  private String lastOwnHost; // A Host header that has passed, so that most requests parse none.

  OriginPolicy(ApiOptions options) {
    this.web = options.web();
    web.hosts().forEach(host -> names.add(host.toLowerCase(Locale.ROOT)));
    web.urls().forEach(url -> names.add(url.host()));
    options.listen().forEach(address -> names.add(address.host()));
    web.origins().forEach(url -> Endpoint.ofUrl(url).ifPresent(own -> corsHosts.add(own.host())));
  }

  @Override
  public void handle(RoutingContext context) {
    check(context.request());
    context.next();
  }

  static boolean isHostWellFormed(HttpServerRequest request) {
    String host = host(request);
    return host == null || HOST.matcher(host).matches();
  }

  /**
   * Checks who sends a request and for whom, and lets an allowed page read the answer.
   *
   * @throws ProblemException if the origin or the host is not allowed
   */
  void check(HttpServerRequest request) {
    if (web.listsHosts() && !isForOwnHost(request) && !InboundCall.hasClusterSecret(request)) {
      throw new ProblemException(foreignHost(request));
    }
    String origin = request.getHeader(ORIGIN);
    if (origin == null) {
      checkSite(request);
    } else if (isAllowed(origin)) {
      share(request, origin);
    } else if (!isOwn(origin, request) && !isScript(request)) {
      throw foreign("Origin: found " + Problem.quote(origin));
    }
  }

  private static String host(HttpServerRequest request) {
    return request.version() == HttpVersion.HTTP_2 && request.authority() != null
        ? request.authority().toString()
        : request.getHeader(HttpHeaders.HOST);
  }

  /**
   * Returns whether the request's host is one that no other site can claim. Every browser sends a
   * host, so a request without one passes.
   */
  boolean isForOwnHost(HttpServerRequest request) {
    String host = host(request);
    if (host == null || host.isEmpty() || host.equals(lastOwnHost)) {
      return true;
    }
    String name = withoutPort(host);
    if (!isKnown(name) && !corsHosts.contains(name)) {
      return false;
    }
    lastOwnHost = host;
    return true;
  }

  static Problem foreignHost(HttpServerRequest request) {
    return Problem.foreignHost(
        "Host: found "
            + Problem.quote(withoutPort(host(request)))
            + ", expected an IP address, localhost, or a name in this member's client URLs;"
            + " to serve that host, add it to the setting host-whitelist");
  }

  private static String withoutPort(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst(":[0-9]*$", "");
  }

  /** Links from other sites may lead here: what a page cannot read does it no good. */
  private void checkSite(HttpServerRequest request) {
    if ("cross-site".equals(request.getHeader(FETCH_SITE))
        && !"navigate".equals(request.getHeader(FETCH_MODE))
        && !web.origins().contains(WebAccess.ALL)) {
      throw foreign("Sec-Fetch-Site: found 'cross-site'");
    }
  }

  private static ProblemException foreign(String found) {
    return new ProblemException(
        Problem.foreignOrigin(
            found
                + ", expected a page of this member or of an origin that the setting cors allows"));
  }

  private boolean isAllowed(String origin) {
    return web.origins().contains(WebAccess.ALL)
        || web.origins().contains(origin.toLowerCase(Locale.ROOT));
  }

  /**
   * Whether a page is this member's own: it was loaded from where the request goes to. That is not
   * enough where a name stands for the address, for its owner can let it stand for ours once the
   * page is loaded (DNS rebinding); so it must be one that is known to be this member's, or one
   * whose certificate the browser has checked.
   *
   * <p>A proxy may rewrite {@code Host}. The live page proves its origin by a custom header
   * instead: a browser sends that to another origin only after a preflight, which is refused here.
   */
  private boolean isOwn(String origin, HttpServerRequest request) {
    Endpoint from = Endpoint.ofUrl(origin).orElse(null);
    if (from == null) {
      return false;
    }
    if (web.urls().contains(from)) {
      return true;
    }
    if (request.headers().contains(PAGE)) {
      return from.tls() || isKnown(from.host());
    }
    String scheme = from.tls() ? "https://" : "http://";
    return Endpoint.ofUrl(scheme + host(request)).equals(Optional.of(from)) && isKnown(from.host());
  }

  /** Browsers load the page's modules with an origin and no custom header. They hold no data. */
  private static boolean isScript(HttpServerRequest request) {
    return request.method() == HttpMethod.GET && SCRIPT.matcher(request.path()).matches();
  }

  private boolean isKnown(String host) {
    return host.contains(":")
        || host.matches("[0-9.]+")
        || host.equals("localhost")
        || host.endsWith(".localhost")
        || names.contains(host);
  }

  private void share(HttpServerRequest request, String origin) {
    HttpServerResponse response = request.response();
    response
        .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
        .putHeader(HttpHeaders.VARY, ORIGIN)
        .putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, WebAccess.ALL);
    if (request.method() == HttpMethod.OPTIONS) {
      response
          .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
          .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS);
      String headers = request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS);
      if (headers != null) {
        response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, headers);
      }
      if (request.headers().contains(ASKS_FOR_PRIVATE)) {
        response.putHeader(ALLOW_PRIVATE, "true");
      }
    }
  }
}
