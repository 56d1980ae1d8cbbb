package io.balsa.client.recipe;

import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.function.BiFunction;

/**
 * A link that refuses some requests.
 *
 * @param refusal why a request is refused; null for one that is passed on
 */
record RefusingLink(Link link, BiFunction<RequestKind, JsonObject, RefusedException> refusal)
    implements Link {
  @Override
  public long timeoutMillis() {
    return link.timeoutMillis();
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    RefusedException refused = refusal.apply(call.kind(), call.remote().document().get());
    return refused == null ? link.send(call) : Future.failedFuture(refused);
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    return link.watch(options, sink);
  }

  @Override
  public Future<Void> close() {
    return link.close();
  }
}
