package io.balsa.sim.flaws;

import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Deliberate bugs in the job client that prove that the simulation's checks can fail. Most are
 * injected into the transactions that write a job's record.
 */
public enum JobFlaw {
  NONE(""),
  /** After a failure, the missed periods are counted from the next one on. */
  FORGETS_A_FAILED_PERIOD("neither done nor missed"),
  /** A period whose run succeeds after its end is also counted as missed. */
  MISSES_A_LATE_SUCCESS("both done and missed"),
  /** A success is recorded although the lock is lost. */
  RECORDS_WITHOUT_THE_LOCK("both done and missed|no run has completed under the lock"),
  /**
   * The client overlooks that the work was told of its cancellation. {@link io.balsa.sim.JobWork}
   * plants it.
   */
  COUNTS_A_CANCELLED_RUN("no run has completed"),
  /** An attempt that a shutdown has cancelled is not withdrawn. */
  CHARGES_FOR_A_SHUTDOWN("attempts that count|is due, and"),
  /** The last attempt of a period counts only if it reports its end. */
  DOES_NOT_COUNT_A_CRASH("exceeds the limit"),
  /** A failure uses up all attempts of its period. */
  GIVES_UP_AT_ONCE("is due, and"),
  /** The limit on a run's start is ignored. {@link io.balsa.sim.JobInstance} plants it. */
  STARTS_TOO_LATE("starts after its limit"),
  /**
   * A changed calendar begins only after the done period has ended, as in 0.6.0. {@link
   * io.balsa.sim.ChangingJob} plants it.
   */
  WAITS_FOR_THE_OLD_PERIODS_END("no warning or pause explains a gap");

  /** A regular expression for the violation that this bug must cause. */
  public final String symptom;

  JobFlaw(String symptom) {
    this.symptom = symptom;
  }

  /** The link of a client with this flaw. */
  public Link plant(Link link) {
    return this == NONE ? link : new Flawed(this, link);
  }

  private static final class Flawed extends ForwardingLink {
    private final JobFlaw flaw;

    Flawed(JobFlaw flaw, Link link) {
      super(link);
      this.flaw = flaw;
    }

    @Override
    public <T> Future<T> send(LinkCall<T> call) {
      Txn txn = recordWrite(call);
      if (txn == null) {
        return link.send(call);
      }
      return link.send(LinkCalls.txn(flawed(txn)).as(call.effect()).until(call.deadline()))
          .map(TxnResult::toJson)
          .map(call.remote().result());
    }

    /** Returns the call's transaction if it writes a job record, and null otherwise. */
    private static Txn recordWrite(LinkCall<?> call) {
      if (call.kind() != RequestKind.TXN) {
        return null;
      }
      // Txn cannot read the conditions of every request for a lock.
      JsonObject json = call.remote().document().get();
      List<Operation> writes = new Txn(JsonObject.of("then", json.getValue("then"))).getThen();
      return writes.stream().anyMatch(Flawed::putsRecord) ? new Txn(json) : null;
    }

    private static boolean putsRecord(Operation operation) {
      return operation.kind().equals("put")
          && operation.key().toString().endsWith("/record")
          && !operation.key().toString().contains("/changing/");
    }

    private Txn flawed(Txn txn) {
      Txn flawed = new Txn();
      boolean isSuccess = txn.getThen().size() > 1;
      if (flaw != RECORDS_WITHOUT_THE_LOCK || !isSuccess) {
        txn.getConditions().forEach(flawed::when);
      }
      txn.getOtherwise().forEach(flawed::otherwise);
      for (Operation write : txn.getThen()) {
        flawed.then(
            putsRecord(write)
                ? Operation.put(write.key().toString(), flawed(write.value().toJsonObject()))
                : write);
      }
      return flawed;
    }

    private JsonObject flawed(JsonObject record) {
      JsonObject open = record.getJsonObject("open");
      if (open == null) {
        return flaw == MISSES_A_LATE_SUCCESS ? withLateSuccessMissed(record) : record;
      }
      int number = open.getInteger("number");
      int limit = record.getInteger("maxAttempts");
      boolean isStart = record.getLong("token") != 0;
      boolean isFailure = !isStart && hasFailed(record);
      if (flaw == FORGETS_A_FAILED_PERIOD && isFailure) {
        open.put("periodStartMillis", open.getLong("periodEndMillis")).put("number", 0);
      } else if (flaw == CHARGES_FOR_A_SHUTDOWN && !isStart && !isFailure) {
        open.put("number", number + 1);
      } else if (flaw == DOES_NOT_COUNT_A_CRASH && isStart && number == limit) {
        open.put("number", number - 1);
      } else if (flaw == GIVES_UP_AT_ONCE && isFailure) {
        open.put("number", Math.max(number, limit));
      }
      return record;
    }

    private static JsonObject withLateSuccessMissed(JsonObject record) {
      JsonObject success = record.getJsonObject("success");
      if (success == null) {
        return record;
      }
      long endedMillis = success.getLong("startedMillis") + success.getLong("durationMillis");
      return endedMillis < success.getLong("periodEndMillis")
          ? record
          : record
              .put("missed", record.getLong("missed", 0L) + 1)
              .put("lastMissed", success.getLong("periodStartMillis"))
              .put("missedFoundAt", endedMillis);
    }

    /** Whether the last failure is that of the open attempt. */
    private static boolean hasFailed(JsonObject record) {
      JsonObject failure = record.getJsonObject("failure");
      return failure != null
          && failure
              .getLong("startedMillis")
              .equals(record.getJsonObject("open").getLong("startedMillis"));
    }
  }
}
