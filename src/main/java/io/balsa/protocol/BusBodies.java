package io.balsa.protocol;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Estimates the size of a request on the event bus, whose body is not encoded as text. */
public final class BusBodies {
  private static final int DEPTH_MAX = 200;
  private static final int SCALAR_BYTES = 8;

  private BusBodies() {}

  /**
   * Returns the total length of the values in a body.
   *
   * @throws ProblemException if the body is nested deeper than a body over HTTP may be
   */
  public static long bytes(Object body) {
    return bytes(body, 0);
  }

  private static long bytes(Object value, int depth) {
    if (depth > DEPTH_MAX) {
      throw ProblemException.invalid("body: nested deeper than " + DEPTH_MAX);
    }
    if (value instanceof String text) {
      return text.length();
    }
    if (value instanceof Buffer buffer) {
      return buffer.length();
    }
    if (value == null || value instanceof Number || value instanceof Boolean) {
      return SCALAR_BYTES; // A machine's command may be a long array of them.
    }
    Object plain = value instanceof JsonObject json ? json.getMap() : value;
    plain = plain instanceof JsonArray json ? json.getList() : plain;
    Collection<?> inner = plain instanceof Map<?, ?> map ? map.values() : List.of();
    inner = plain instanceof List<?> list ? list : inner;
    long sum = 0;
    for (Object each : inner) {
      sum += bytes(each, depth + 1);
    }
    return sum;
  }
}
