package io.balsa.port.netty;

import io.balsa.internals.ForwardingRequest;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a call that Vert.x cannot decode. Vert.x throws an exception for some malformed messages (a
 * compressed message in an uncompressed call, for example), and would continue with the next bytes.
 */
public final class PeerRequest extends ForwardingRequest {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRequest.class);
  private static final long INTERNAL_ERROR = 2; // RFC 9113 §7.

  private boolean over;

  /** A request of the peer port, for a gRPC server. */
  public PeerRequest(HttpServerRequest request) {
    super(request);
  }

  @Override
  public HttpServerRequest handler(Handler<Buffer> handler) {
    super.handler(handler == null ? null : bytes -> handle(handler, bytes));
    return this;
  }

  private void handle(Handler<Buffer> handler, Buffer bytes) {
    if (over) {
      return;
    }
    try {
      handler.handle(bytes);
    } catch (RuntimeException e) {
      over = true;
      LOG.debug("call of a peer cannot be read from={}", connection().remoteAddress(), e);
      response().reset(INTERNAL_ERROR);
    }
  }
}
