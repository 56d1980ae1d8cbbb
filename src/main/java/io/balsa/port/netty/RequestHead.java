package io.balsa.port.netty;

import io.vertx.core.http.HttpServerRequest;
import java.util.Map;

/**
 * Estimates how much heap an HTTP request's URL and headers use, so that unusually long ones can be
 * counted against the memory limits.
 */
public final class RequestHead {
  private static final int ORDINARY_BYTES = 2 << 10; // Part of OpenStreams.STREAM_BYTES.
  private static final int HEADER_BYTES = 96; // The overhead of a header, without its text.
  private static final int HEADER_COPIES = 2; // As bytes, and as a string.
  private static final int URL_COPIES = 4; // The raw URL, its path or query, and the decoded key.

  private RequestHead() {}

  /** Returns the heap that the URL and headers use beyond the ordinary allowance; usually 0. */
  public static int extraBytes(HttpServerRequest request) {
    int bytes = request.uri() == null ? 0 : URL_COPIES * request.uri().length();
    for (Map.Entry<String, String> header : request.headers()) {
      bytes +=
          HEADER_BYTES + HEADER_COPIES * (header.getKey().length() + header.getValue().length());
    }
    return Math.max(0, bytes - ORDINARY_BYTES);
  }
}
