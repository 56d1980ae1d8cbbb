package io.balsa.port;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/**
 * Sets a header that tells proxies such as nginx not to buffer a streaming HTTP response, so that
 * the client receives each part as soon as it is written.
 */
public final class UnbufferedResponse {
  // By default nginx holds a response back until it has filled a buffer.
  private static final CharSequence BUFFERING = HttpHeaders.createOptimized("X-Accel-Buffering");
  private static final CharSequence NO = HttpHeaders.createOptimized("no");

  private UnbufferedResponse() {}

  /** Adds the header. Call this before the response headers are written. */
  public static HttpServerResponse mark(HttpServerResponse response) {
    return response.putHeader(BUFFERING, NO);
  }
}
