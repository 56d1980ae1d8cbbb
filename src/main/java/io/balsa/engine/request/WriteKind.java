package io.balsa.engine.request;

import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Precondition;
import io.balsa.mvcc.command.Result;

/**
 * What kind of result a write has for its client.
 *
 * @param result the type of the result
 * @param isConditional whether the write was guarded by a {@link Precondition}
 * @param once the name of the write; null for none
 * @param inParts null if the answer comes in one piece
 */
public record WriteKind(
    Class<? extends OpResult> result, boolean isConditional, Once once, Request.InParts inParts) {
  /** The kind of {@code write}. */
  public static WriteKind of(Request.Write write) {
    Class<? extends OpResult> result = OpResult.Txn.class;
    if (write.op() instanceof Op.Put put) {
      result = put.adds() ? OpResult.Answered.class : OpResult.Put.class;
    } else if (write.op() instanceof Op.DeleteRange) {
      result = OpResult.Deleted.class;
    }
    return new WriteKind(result, !write.onlyIf().isEmpty(), write.once(), write.inParts());
  }

  /** The answer to the client whose write had this outcome, now or when it was sent first. */
  public Reply reply(Result.Written written) {
    OpResult outcome = isConditional ? Precondition.unguarded(written.result()) : written.result();
    if (result.isInstance(outcome)) {
      return Reply.of(written.revision(), outcome);
    }
    if (isConditional && outcome instanceof OpResult.Ranged found) {
      return new Reply.Refused(
          Refusal.PRECONDITION_FAILED,
          false,
          found.items().isEmpty()
              ? "the key does not exist"
              : "the key exists, its mod revision is " + found.items().get(0).modRevision());
    }
    return new Reply.Refused(
        Refusal.IDEMPOTENCY_KEY_REUSED,
        false,
        "idempotency key: already used for a different kind of request: "
            + once
            + ", expected a new one");
  }
}
