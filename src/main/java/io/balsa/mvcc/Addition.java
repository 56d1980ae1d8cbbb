package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.Decimals;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies an atomic counter update, which adds a delta to the decimal number stored under a key.
 *
 * <p>A request can carry an idempotency key. The store then remembers the result in the client's
 * session, so that a duplicate of the request is not applied again. A refusal, such as an overflow,
 * is remembered too. Otherwise a delayed duplicate could succeed after the client was told that the
 * update was refused.
 */
final class Addition implements Store.Applying {
  private final Store store;
  private final Op.Put put;
  private final Once once;
  private final boolean keepsLease;
  private boolean isWaiting;

  /**
   * Prepares an addition.
   *
   * @param once the idempotency key under which the result is stored, or null
   * @param keepsLease whether an existing key stays attached to its lease
   */
  Addition(Store store, Op.Put put, Once once, boolean keepsLease) {
    this.store = store;
    this.put = put;
    this.once = once;
    this.keepsLease = keepsLease;
  }

  @Override
  public Result step(Effort effort) {
    Version newest = store.tree().locate(put.key());
    boolean exists = newest != null && !newest.isDeletion();
    OptionalLong before = exists ? OptionalLong.empty() : OptionalLong.of(0);
    if (exists && newest.length <= Decimals.BYTES_MAX) {
      Optional<Bytes> value = store.items().value(newest);
      isWaiting = value.isEmpty();
      if (isWaiting) {
        return null;
      }
      before = Decimals.parse(value.get());
    }
    effort.spend(put.key().length());
    OpResult answer =
        before.isPresent()
            ? add(newest, exists, before.getAsLong())
            : OpResult.Answered.refused(
                Refusal.NOT_A_NUMBER,
                "the value of " + put.key() + " is not a decimal number of 64 bits");
    long revision = store.revisionAfterCommit();
    if (once != null) {
      store.remember(once, put.key(), revision, answer);
    }
    return new Result.Written(revision, answer);
  }

  private OpResult add(Version newest, boolean exists, long before) {
    long delta = Decimals.parse(put.value()).orElseThrow();
    boolean stopsAtZero = put.mode() == Op.Put.Mode.ADD_UNTIL_ZERO;
    if (!(stopsAtZero && before <= 0) && !Decimals.fits(before, delta)) {
      return OpResult.Answered.refused(
          Refusal.COUNTER_OVERFLOW,
          Text.format("%s is %d: adding %d does not fit 64 bits", put.key(), before, delta));
    }
    long sum = stopsAtZero ? Decimals.sumUntilZero(before, delta) : before + delta;
    if (!stopsAtZero || sum > 0) {
      store.put(newest, put.key(), Decimals.format(sum), exists && keepsLease ? newest.lease : 0);
    } else if (exists) {
      store.delete(newest);
    }
    return new OpResult.Answered(null, Decimals.format(before));
  }

  @Override
  public boolean isWaiting() {
    return isWaiting;
  }
}
