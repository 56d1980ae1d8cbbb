package io.balsa.client.link;

import io.balsa.client.core.Deadline;
import io.balsa.engine.request.Reply;
import io.balsa.protocol.Fields;
import io.balsa.protocol.RequestKind;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One typed call. It is not encoded yet: each link asks for the one form that it needs. {@link
 * LinkCalls} makes them.
 *
 * @param local null for administration, which a member in this process gets as a document too
 * @param machine null unless it is a machine's command or query
 * @param once null for a write that must not be repeated
 */
public record LinkCall<T>(
    RequestKind kind,
    Effect effect,
    Remote<T> remote,
    Local<T> local,
    String machine,
    OnceKey once,
    Deadline deadline) {
  /** The form for another process: documents as {@link io.balsa.protocol.Requests} reads them. */
  public record Remote<T>(Supplier<JsonObject> document, Function<JsonObject, T> result) {}

  /** The form for a member in this process, which is never JSON or base64. */
  public record Local<T>(Supplier<Fields> fields, Function<Reply, T> result) {}

  /** Whether a member without a leader cannot answer it. May encode the call. */
  boolean needsQuorum() {
    if (kind == RequestKind.GET || kind == RequestKind.RANGE) {
      return !"serializable".equals(remote.document().get().getString("consistency"));
    }
    return kind != RequestKind.STATUS && kind != RequestKind.MEMBERS;
  }

  /** The same write with an idempotency key, so that a link may repeat it; null changes nothing. */
  public LinkCall<T> once(OnceKey key) {
    return key == null || effect == Effect.READ
        ? this
        : new LinkCall<>(kind, Effect.WRITE_ONCE, remote, local, machine, key, deadline);
  }

  /** The same call, which a link repeats by another rule. */
  public LinkCall<T> as(Effect other) {
    return new LinkCall<>(kind, other, remote, local, machine, once, deadline);
  }

  /** The same call, which ends by this deadline too. */
  public LinkCall<T> until(Deadline other) {
    return new LinkCall<>(kind, effect, remote, local, machine, once, deadline.min(other));
  }
}
