package io.balsa.client.recipe;

import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Bytes;
import io.balsa.data.Decimals;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * A key whose value is a number of 64 bits in decimal text; 0 if the key is missing.
 *
 * @param stopsAtZero whether a sum of 0 or less deletes the key
 */
record NumberKey(Channel channel, String key, boolean stopsAtZero) {
  /**
   * The number at one revision.
   *
   * @param revision the revision of the store
   * @param createRevision the create revision of the key, 0 if it is missing
   * @param modRevision the mod revision of the key, 0 if it is missing
   */
  record Seen(long revision, long createRevision, long modRevision, long number) {
    boolean isMissing() {
      return modRevision == 0;
    }
  }

  /** Whether this addition is allowed. */
  boolean takes(long number, long delta) {
    return (stopsAtZero && number <= 0) || Decimals.fits(number, delta);
  }

  /** The number after an addition that is allowed. */
  long sum(long number, long delta) {
    return stopsAtZero ? Decimals.sumUntilZero(number, delta) : number + delta;
  }

  /** Reads the number, linearizable. */
  Future<Seen> read(Deadline deadline) {
    return channel
        .send(LinkCalls.txn(new Txn().then(Operation.get(key))).until(deadline))
        .map(this::seen);
  }

  /** Lets the members add, and gives the number before that. */
  Future<Long> add(long delta, Deadline deadline) {
    return channel.send(LinkCalls.add(key, delta, stopsAtZero).until(deadline));
  }

  /** Sets the number if the key has this mod revision, and tells whether it had. */
  Future<Boolean> set(long modRevision, long number, Deadline deadline) {
    Txn txn =
        new Txn()
            .when(Condition.modRevisionIs(key, modRevision))
            .then(
                number == 0 && stopsAtZero
                    ? Operation.delete(key)
                    : Operation.put(key, Long.toString(number)));
    return channel.send(LinkCalls.txn(txn).until(deadline)).map(TxnResult::succeeded);
  }

  /**
   * Applies a rule by compare-and-set; again after each conflict, until the deadline.
   *
   * @param rule gives the next number, or nothing to leave the key alone
   * @return whether the number was set
   */
  Future<Boolean> update(LongFunction<OptionalLong> rule, Deadline deadline) {
    return update(rule, deadline, Backoff.ofConflicts());
  }

  private Future<Boolean> update(
      LongFunction<OptionalLong> rule, Deadline deadline, Backoff backoff) {
    return read(deadline)
        .compose(
            seen -> {
              OptionalLong next = rule.apply(seen.number());
              if (next.isEmpty()) {
                return Future.succeededFuture(false);
              }
              return set(seen.modRevision(), next.getAsLong(), deadline)
                  .compose(
                      isSet ->
                          isSet ? Future.succeededFuture(true) : again(rule, deadline, backoff));
            });
  }

  private Future<Boolean> again(
      LongFunction<OptionalLong> rule, Deadline deadline, Backoff backoff) {
    Scheduler scheduler = channel.scheduler();
    long millis = backoff.nextMillis(scheduler.random());
    return millis >= deadline.remainingMillis()
        ? Future.failedFuture(ClientErrors.timeout(key + ": other clients kept changing it"))
        : scheduler.delay(millis).compose(none -> update(rule, deadline, backoff));
  }

  private Seen seen(TxnResult read) {
    List<KeyValue> items = read.results().get(0).items();
    if (items.isEmpty()) {
      return new Seen(read.revision(), 0, 0, 0);
    }
    long number =
        Decimals.parse(Bytes.wrap(items.get(0).value().getBytes()))
            .orElseThrow(() -> ClientErrors.notANumber(key));
    return new Seen(
        read.revision(), items.get(0).createRevision(), items.get(0).modRevision(), number);
  }
}
