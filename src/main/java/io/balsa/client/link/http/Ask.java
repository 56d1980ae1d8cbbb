package io.balsa.client.link.http;

import io.balsa.client.link.OnceKey;
import io.balsa.protocol.RequestKind;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What is sent to a member, the same each time but for how long the member may wait. */
final class Ask {
  /** Another form of a request, which is sent if the endpoint has refused the first form. */
  record Fallback(Predicate<HttpAnswer> isRefusal, Supplier<Ask> ask) {}

  private final HttpMethod method;
  private final StringBuilder target;
  private final MultiMap headers = HttpHeaders.headers();
  private Buffer body;
  private boolean hasQuery;
  private Fallback fallback;

  /** A request without query, headers and body. */
  Ask(HttpMethod method, String path) {
    this.method = method;
    this.target = new StringBuilder(path);
  }

  /** One more parameter, whose value is escaped already. */
  Ask query(String name, String escaped) {
    target.append(hasQuery ? '&' : '?').append(name).append('=').append(escaped);
    hasQuery = true;
    return this;
  }

  Ask header(CharSequence name, CharSequence value) {
    headers.add(name, value);
    return this;
  }

  Ask body(Buffer bytes) {
    body = bytes;
    return header(HttpHeaders.CONTENT_LENGTH, Integer.toString(bytes.length()));
  }

  /** Names a write that may be sent again; null for one that may not. */
  Ask once(OnceKey key) {
    return key == null ? this : header("idempotency-key", '"' + key.toString() + '"');
  }

  /** Whether it is a write that a proxy may send again after an error, as nginx does. */
  boolean isRepeatableByProxy() {
    return method.equals(HttpMethod.PUT) || method.equals(HttpMethod.DELETE);
  }

  /** Sets the fallback. A response that counts as a refusal must mean that nothing was done. */
  Ask orElse(Predicate<HttpAnswer> isRefusal, Supplier<Ask> other) {
    fallback = new Fallback(isRefusal, other);
    return this;
  }

  /**
   * The same request as a POST that names its method in a header. It falls back to the real method,
   * which a proxy may require.
   */
  Ask asPost() {
    Ask post = new Ask(HttpMethod.POST, target());
    post.headers.addAll(headers).add(RequestKind.METHOD_HEADER, method.name());
    post.body = body;
    post.hasQuery = hasQuery;
    return post.orElse(HttpAnswer::refusesMethod, () -> this);
  }

  HttpMethod method() {
    return method;
  }

  MultiMap headers() {
    return headers;
  }

  /** Null for none. */
  Buffer body() {
    return body;
  }

  /** Null for none. */
  Fallback fallback() {
    return fallback;
  }

  /** Path and query. */
  String target() {
    return target.toString();
  }

  /** Path and query, with how long the member may wait, 1 or more. */
  String target(long timeoutMillis) {
    return target + (hasQuery ? "&" : "?") + "timeoutMs=" + timeoutMillis;
  }
}
