package io.balsa.sim.flaws;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Deliberate bugs in the updates of typed values, which their simulation must find. */
public enum ValueFlaw {
  NONE(""),
  /** An update is repeated after its write has failed, although the write may have been applied. */
  REPEATS_AFTER_A_FAILED_SEND("applied twice"),
  /** An update is refused after its write has failed, although the write may have been applied. */
  REFUSES_AFTER_A_FAILED_SEND("was refused, but applied"),
  /** Every second batch uses the previous batch's read, which began before its updates. */
  SHARES_AN_EARLIER_READ("stale value");

  /** A part of the violation that this bug must cause. */
  public final String symptom;

  ValueFlaw(String symptom) {
    this.symptom = symptom;
  }

  /** Makes an update as a client with this flaw does. */
  public <T> Future<T> update(Supplier<Future<T>> update) {
    return update
        .get()
        .recover(
            failure -> {
              boolean isUnknown = failure instanceof OutcomeUnknownException;
              if (isUnknown && this == REPEATS_AFTER_A_FAILED_SEND) {
                return update.get();
              }
              return Future.failedFuture(
                  isUnknown && this == REFUSES_AFTER_A_FAILED_SEND
                      ? ClientErrors.timeout("not sent")
                      : failure);
            });
  }

  /** Returns the link of a client with this flaw. */
  public Link plant(Link link) {
    return this == SHARES_AN_EARLIER_READ ? new SharingReads(link) : link;
  }

  private static final class SharingReads extends ForwardingLink {
    private Future<?> earlier;

    SharingReads(Link link) {
      super(link);
    }

    @Override
    @SuppressWarnings("unchecked") // All reads of the value have the same type.
    public <T> Future<T> send(LinkCall<T> call) {
      if (call.kind() != RequestKind.TXN || call.effect() != Effect.READ) {
        return link.send(call);
      }
      Future<T> read = earlier == null ? link.send(call) : (Future<T>) earlier;
      earlier = earlier == null ? read : null;
      return read;
    }
  }
}
