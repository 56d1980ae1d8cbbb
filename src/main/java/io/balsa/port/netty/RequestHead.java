package io.balsa.port.netty;

import io.vertx.core.http.HttpServerRequest;
import java.util.Map;

/** Estimates the heap of a request's URL and headers. */
public final class RequestHead {
  private static final int ORDINARY_BYTES = 2 << 10; // Part of OpenStreams.STREAM_BYTES.
  private static final int HEADER_BYTES = 96; // Beside its text.
  private static final int HEADER_COPIES = 2; // As bytes, and as a string.
  private static final int URL_COPIES = 4; // As it came, its path or query, and its decoded key.

  private RequestHead() {}

  /** What the head takes beyond an ordinary one; usually 0. */
  public static int extraBytes(HttpServerRequest request) {
    int bytes = request.uri() == null ? 0 : URL_COPIES * request.uri().length();
    for (Map.Entry<String, String> header : request.headers()) {
      bytes +=
          HEADER_BYTES + HEADER_COPIES * (header.getKey().length() + header.getValue().length());
    }
    return Math.max(0, bytes - ORDINARY_BYTES);
  }
}
