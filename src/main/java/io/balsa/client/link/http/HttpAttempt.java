package io.balsa.client.link.http;

import io.balsa.client.link.ConnectedAttempt;
import io.vertx.core.http.HttpConnection;

/** An attempt over HTTP: a request of its own, or a call in a batch. */
interface HttpAttempt<T> extends ConnectedAttempt<T, HttpConnection> {
  /** The token that was sent; null for none. */
  String token();
}
