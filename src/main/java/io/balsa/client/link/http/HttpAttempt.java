package io.balsa.client.link.http;

import io.balsa.client.link.ConnectedAttempt;
import io.vertx.core.http.HttpConnection;

/**
 * Represents one attempt to send a call over HTTP, either as its own request or as part of a batch.
 * It exposes the authentication token, so that the client can discard a token that was refused.
 */
interface HttpAttempt<T> extends ConnectedAttempt<T, HttpConnection> {
  /** The token that was sent; null for none. */
  String token();
}
