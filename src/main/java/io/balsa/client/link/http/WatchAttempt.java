package io.balsa.client.link.http;

import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.Link;
import io.balsa.data.Endpoint;
import io.balsa.protocol.BinaryJson;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;

/** An attempt that ends when a watch is in place. */
final class WatchAttempt extends Attempt<Link.OpenWatch> {
  private static final String EVENT_STREAM = "text/event-stream";
  private static final int OK = 200;

  private final Vertx vertx;
  private final Endpoint endpoint;
  private final ClientLimits limits;
  private final Link.WatchSink sink;
  private final Runnable onSilence;

  WatchAttempt(
      Vertx vertx,
      Endpoint endpoint,
      long limitMillis,
      ClientLimits limits,
      Link.WatchSink sink,
      Runnable onSilence) {
    super(vertx, endpoint, limitMillis);
    this.vertx = vertx;
    this.endpoint = endpoint;
    this.limits = limits;
    this.sink = sink;
    this.onSilence = onSilence;
  }

  @Override
  Fault unheard() {
    Fault late = super.unheard();
    String hint = "; if a proxy is in between, turn off its buffering";
    return Fault.timeout(late.detail() + hint)
        .because(late.cause())
        .timedOut(limit -> late.timeoutDetail().apply(limit) + hint);
  }

  @Override
  void answered(HttpClientRequest sent, HttpClientResponse response) {
    String type = response.getHeader(HttpHeaders.CONTENT_TYPE);
    if (response.statusCode() == OK && type != null && type.startsWith(EVENT_STREAM)) {
      fail(Fault.invalid(HttpAnswer.notBinary(endpoint, EVENT_STREAM))); // A retry cannot help.
      return;
    }
    if (response.statusCode() != OK || !BinaryJson.isMediaType(type)) {
      collect(response);
      return;
    }
    BinaryDocumentParser parser = new BinaryDocumentParser(limits.eventBytesMax());
    HttpWatch watch = new HttpWatch(vertx, sent, response, parser, limits, sink, onSilence);
    watch
        .open()
        .onSuccess(this::succeed)
        .onFailure(
            cause ->
                fail(
                    cause instanceof FaultException told
                        ? told.fault()
                        : Fault.lost(endpoint + ": " + Fault.reason(cause))));
  }
}
