package io.balsa.port;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/** Marks a response whose parts the client needs as soon as they are written. */
public final class UnbufferedResponse {
  // By default nginx holds a response back until it has filled a buffer.
  private static final CharSequence BUFFERING = HttpHeaders.createOptimized("X-Accel-Buffering");
  private static final CharSequence NO = HttpHeaders.createOptimized("no");

  private UnbufferedResponse() {}

  /** Must be called before the head is written. */
  public static HttpServerResponse mark(HttpServerResponse response) {
    return response.putHeader(BUFFERING, NO);
  }
}
