package io.balsa.api.http;

import io.balsa.internals.ForwardingRequest;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/**
 * Turns a POST request back into the PUT or DELETE that the client meant.
 *
 * <p>A proxy may retry a PUT or DELETE on its own, which could apply a write twice. Balsa's client
 * therefore sends writes as POST, and names the intended method in a header ({@link
 * RequestKind#METHOD_HEADER}). Routing, error responses and metrics see only the intended method.
 */
final class MethodOverride extends ForwardingRequest {
  private static final CharSequence HEADER = HttpHeaders.createOptimized(RequestKind.METHOD_HEADER);

  private final HttpMethod method;

  private MethodOverride(HttpServerRequest request, HttpMethod method) {
    super(request);
    this.method = method;
  }

  /**
   * Returns the request with its method overridden, or unchanged unless it is a POST with the
   * header.
   *
   * @throws ProblemException if the header names anything but a single PUT or DELETE
   */
  static HttpServerRequest apply(HttpServerRequest request) {
    if (!HttpMethod.POST.equals(request.method()) || !request.headers().contains(HEADER)) {
      return request;
    }
    String named = String.join(", ", request.headers().getAll(HEADER));
    if (!List.of("PUT", "DELETE").contains(named)) {
      throw ProblemException.invalid(
          HEADER + ": found " + Problem.quote(named) + ", expected PUT or DELETE");
    }
    return new MethodOverride(request, HttpMethod.valueOf(named));
  }

  @Override
  public HttpMethod method() {
    return method;
  }
}
