package io.balsa.api.http;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.port.EventLoopState;
import io.balsa.port.InboundCall;
import io.balsa.protocol.Problem;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

/**
 * Keeps web pages from reading a member that only its loopback address protects.
 *
 * <p>A site can point its own DNS name at 127.0.0.1 (DNS rebinding). The browser then lets the
 * site's pages read the member's responses, and only the {@code Host} header gives them away. So
 * such a member refuses requests for a host name that is not its own.
 *
 * <p>A member with a login serves every name, because the page has no token. So does a TLS port,
 * because the browser checks the certificate. gRPC needs no guard: browsers use HTTP/2 only with
 * TLS.
 */
public final class RebindingGuard implements Handler<HttpServerRequest> {
  private final EventLoopState loop;
  private final OriginPolicy origins;
  private final RequestMetrics metrics;
  private final Handler<HttpServerRequest> api;

  private RebindingGuard(EventLoopState loop, Handler<HttpServerRequest> api) {
    this.loop = loop;
    this.origins = new OriginPolicy(loop.options());
    this.metrics = new RequestMetrics(loop.options().metrics());
    this.api = api;
  }

  /** Returns {@code api} behind the guard, or unchanged if the member's settings need no guard. */
  public static Handler<HttpServerRequest> around(
      EventLoopState loop, Handler<HttpServerRequest> api) {
    return loop.options().web().guardsAgainstRebinding() ? new RebindingGuard(loop, api) : api;
  }

  @Override
  public void handle(HttpServerRequest request) {
    if (origins.isForOwnHost(request) || request.isSSL() || InboundCall.hasClusterSecret(request)) {
      api.handle(request);
      return;
    }
    // Only the replica knows whether a login is needed. It answers without asking its peers.
    request.pause();
    loop.replica()
        .call(new Request.RootCheck(), loop.options().timeouts().requestMillis())
        .onSuccess(reply -> decide(request, reply));
  }

  private void decide(HttpServerRequest request, Reply anonymousCheck) {
    if (request.response().closed()) {
      return;
    }
    request.resume(); // The body follows in a later task, when the API has set its handlers.
    if (!(anonymousCheck instanceof Reply.Refused refused)) {
      refuse(request, OriginPolicy.foreignHost(request));
    } else if (refused.refusal() == Refusal.NO_CREDENTIALS) {
      api.handle(request);
    } else {
      refuse(request, Problem.of(refused));
    }
  }

  private void refuse(HttpServerRequest request, Problem problem) {
    new Exchange(loop, metrics, request, Route.NONE, null).refuse(problem);
  }
}
