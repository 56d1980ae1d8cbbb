package io.balsa.engine.request;

import io.balsa.data.Decimals;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Precondition;
import io.balsa.mvcc.command.Result;

/**
 * What kind of result a write has for its client.
 *
 * @param isConditional whether the write was guarded by a {@link Precondition}
 * @param once the name of the write; null for none
 * @param inParts null if the answer comes in one piece
 */
public record WriteKind(Type type, boolean isConditional, Once once, Request.InParts inParts) {
  /** What the client has asked for. */
  public enum Type {
    PUT,
    DELETE,
    TXN,
    ADD,
    COMMAND;

    /** Whether such a write can have this result. */
    private boolean canHave(OpResult result) {
      return switch (this) {
        case PUT -> result instanceof OpResult.Put;
        case DELETE -> result instanceof OpResult.Deleted;
        case TXN -> result instanceof OpResult.Txn;
        case ADD ->
            result instanceof OpResult.Answered answer
                && (answer.refusal() == null
                    ? Decimals.parse(answer.value()).isPresent()
                    : isOfAdditions(answer.refusal()));
        case COMMAND ->
            result instanceof OpResult.Answered answer && !isOfAdditions(answer.refusal());
      };
    }

    private static boolean isOfAdditions(Refusal refusal) {
      return refusal == Refusal.NOT_A_NUMBER || refusal == Refusal.COUNTER_OVERFLOW;
    }
  }

  /** The kind of {@code write}. */
  public static WriteKind of(Request.Write write) {
    Type type = Type.TXN;
    if (write.op() instanceof Op.Put put) {
      type = put.adds() ? Type.ADD : Type.PUT;
    } else if (write.op() instanceof Op.DeleteRange) {
      type = Type.DELETE;
    }
    return new WriteKind(type, !write.onlyIf().isEmpty(), write.once(), write.inParts());
  }

  /** The answer to the client whose write had this outcome, now or when it was sent first. */
  public Reply reply(Result.Written written) {
    OpResult outcome = isConditional ? Precondition.unguarded(written.result()) : written.result();
    if (type.canHave(outcome)) {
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
