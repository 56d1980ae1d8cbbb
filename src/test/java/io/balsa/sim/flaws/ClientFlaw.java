package io.balsa.sim.flaws;

import io.balsa.client.LeaseInfo;
import io.balsa.client.RangeResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.OnceKey;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.LockPlace.State;
import io.balsa.protocol.RequestKind;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/**
 * Deliberate client bugs that prove that the simulation's checks can fail. They are injected
 * between the client's protocols and its link to the cluster.
 */
public enum ClientFlaw {
  NONE(""),
  /** A session repeats an addition without its idempotency key. */
  REPEATS_WITHOUT_KEY("the counter is"),
  /** Failover repeats a write that has no idempotency key. */
  FAILS_OVER_PLAIN_WRITES("the counter is"),
  /** A waiter leaves without using up the idempotency key that creates its key. */
  DOES_NOT_USE_UP_CREATION("not served|orphaned key"),
  /** A renewal counts as soon as it is sent. */
  TRUSTS_SENT_RENEWALS("was not told|was told only"),
  /** A holder observes only its lease. */
  IGNORES_ITS_KEY("does not know"),
  /** A lock request mistakes the response "waiting" for "first". */
  STOPS_WAITING("was not told|token"),
  /** A reader, or a request for a permit, overlooks a key that is ahead of it. */
  OVERLOOKS_A_KEY("was not told|token"),
  /** Each attempt of a session gets a deadline of its own. */
  RESTARTS_ITS_DEADLINE("took"),
  /**
   * A shutdown releases a lock as soon as it cancels the work. {@link io.balsa.sim.Rollouts}
   * injects this bug.
   */
  RELEASES_AT_CANCELLATION("two holders");

  /** A regular expression for the violation that this bug must cause. */
  public final String symptom;

  ClientFlaw(String symptom) {
    this.symptom = symptom;
  }

  /** The link of a client with this flaw. */
  public Link plant(Link link) {
    return this == NONE ? link : new Flawed(this, link);
  }

  private static final class Flawed extends ForwardingLink {
    private final ClientFlaw flaw;
    private final Map<String, LeaseStatus> leases = new HashMap<>();

    Flawed(ClientFlaw flaw, Link link) {
      super(link);
      this.flaw = flaw;
    }

    @Override
    public <T> Future<T> send(LinkCall<T> call) {
      RequestKind kind = call.kind();
      JsonObject document = call.remote().document().get();
      if (flaw == REPEATS_WITHOUT_KEY && kind == RequestKind.ADD) {
        return link.send(with(call, null, call.deadline()));
      }
      if (flaw == FAILS_OVER_PLAIN_WRITES && call.effect() == Effect.WRITE) {
        return link.send(call.as(Effect.WRITE_ONCE));
      }
      if (flaw == RESTARTS_ITS_DEADLINE) {
        return link.send(with(call, call.once(), Deadline.NEVER));
      }
      if (flaw == DOES_NOT_USE_UP_CREATION
          && kind == RequestKind.TXN
          && call.once() != null
          && document.encode().contains("\"delete\"")) {
        return Future.succeededFuture();
      }
      if (flaw == STOPS_WAITING && kind == RequestKind.LOCK_WAIT) {
        return mistaking(call, State.WAITING);
      }
      if (flaw == OVERLOOKS_A_KEY && kind == RequestKind.LOCK_WAIT) {
        return mistaking(call, State.BEHIND);
      }
      if (flaw == OVERLOOKS_A_KEY && document.encode().contains("keysOnly")) {
        return link.send(call).map(page -> withoutFirst(call, (RangeResult) page));
      }
      if (flaw == IGNORES_ITS_KEY && kind == RequestKind.LEASE_GET) {
        return Future.failedFuture(ClientErrors.timeout("not asked"));
      }
      Future<T> answer = link.send(call).andThen(this::remember);
      if (flaw == TRUSTS_SENT_RENEWALS && kind == RequestKind.LEASE_KEEP_ALIVE) {
        LeaseInfo lease = leases.get(document.getString("id")).info();
        return Future.succeededFuture(call.remote().result().apply(lease.toJson()));
      }
      return answer;
    }

    /** Sends a wait for a lock, and takes one kind of response for the key's turn. */
    private <T> Future<T> mistaking(LinkCall<T> wait, State state) {
      T turn = wait.local().result().apply(new Reply.LockPlace(State.FIRST, 0));
      return link.send(wait)
          .map(place -> ((Reply.LockPlace) place).state() == state ? turn : place);
    }

    private static <T> T withoutFirst(LinkCall<T> call, RangeResult page) {
      JsonObject json = page.toJson();
      if (page.items().size() > 1) {
        json.getJsonArray("items").remove(0);
      }
      return call.remote().result().apply(json);
    }

    private void remember(AsyncResult<?> answer) {
      if (answer.result() instanceof LeaseStatus status) {
        leases.put(status.info().id(), status);
      }
    }

    private static <T> LinkCall<T> with(LinkCall<T> call, OnceKey once, Deadline deadline) {
      return new LinkCall<>(
          call.kind(), call.effect(), call.remote(), call.local(), call.machine(), once, deadline);
    }
  }
}
