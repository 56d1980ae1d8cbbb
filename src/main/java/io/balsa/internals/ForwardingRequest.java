package io.balsa.internals;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;

/**
 * Forwards every method to another request, so that a subclass can override some. Vert.x's routers
 * and gRPC servers accept no request that implements only the public interface.
 */
public abstract class ForwardingRequest extends HttpServerRequestWrapper {
  protected ForwardingRequest(HttpServerRequest request) {
    super((HttpServerRequestInternal) request);
  }
}
