package io.balsa.client.link;

import io.balsa.bus.CallOrigin;
import io.balsa.client.RangeResult;
import io.balsa.client.core.Deadline;
import io.balsa.engine.request.Reply;
import io.balsa.protocol.Fields;
import io.balsa.protocol.RequestKind;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Describes one client request, and how to decode its result, independently of the transport.
 *
 * <p>The request is encoded on demand: as JSON for another process, or as plain fields for a member
 * in this process. {@link LinkCalls} has the factory methods.
 *
 * @param local the in-process encoding; null for administrative calls, which always use JSON
 * @param machine the name of the state machine; null unless the call is a command or query
 * @param once the idempotency key; null for a write that must not be retried
 */
public record LinkCall<T>(
    RequestKind kind,
    Effect effect,
    Remote<T> remote,
    Local<T> local,
    String machine,
    OnceKey once,
    Deadline deadline) {
  /**
   * Encodes a call for another process, as the JSON that {@link io.balsa.protocol.Requests} reads.
   *
   * @param page converts a page that did not arrive as JSON; null if the result must be JSON
   */
  public record Remote<T>(
      Supplier<JsonObject> document,
      Function<JsonObject, T> result,
      Function<RangeResult, T> page) {
    Remote(Supplier<JsonObject> document, Function<JsonObject, T> result) {
      this(document, result, null);
    }
  }

  /**
   * Encodes a call for a member in this process, without JSON or base64.
   *
   * @param origin the trace that the call belongs to; null for none
   */
  public record Local<T>(Supplier<Fields> fields, Function<Reply, T> result, CallOrigin origin) {
    /** Takes the trace of the calling code now, because a session may send the call later. */
    Local(Supplier<Fields> fields, Function<Reply, T> result) {
      this(fields, result, CallOrigin.ofCaller());
    }
  }

  /** Whether only a member with a leader can answer this call. Finding out may encode the call. */
  public boolean needsQuorum() {
    if (kind == RequestKind.GET || kind == RequestKind.RANGE) {
      return !"serializable".equals(remote.document().get().getString("consistency"));
    }
    return kind != RequestKind.STATUS && kind != RequestKind.MEMBERS;
  }

  /**
   * Returns this write with an idempotency key, so that a link may retry it. A null key changes
   * nothing.
   */
  public LinkCall<T> once(OnceKey key) {
    return key == null || effect == Effect.READ
        ? this
        : new LinkCall<>(kind, Effect.WRITE_ONCE, remote, local, machine, key, deadline);
  }

  /** Returns a copy with a different effect, which determines whether a link may retry it. */
  public LinkCall<T> as(Effect other) {
    return new LinkCall<>(kind, other, remote, local, machine, once, deadline);
  }

  /** Returns a copy whose deadline is no later than the given deadline. */
  public LinkCall<T> until(Deadline other) {
    return new LinkCall<>(kind, effect, remote, local, machine, once, deadline.min(other));
  }
}
