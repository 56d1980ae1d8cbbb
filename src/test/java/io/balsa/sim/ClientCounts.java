package io.balsa.sim;

import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that a counter includes each acknowledged increment exactly once, and no rejected
 * increment.
 */
final class ClientCounts {
  private final ClientWorld world;
  private final Set<Long> sums = new HashSet<>();
  private long first; // The value with which this history began.
  private long unknown;
  private int history;

  ClientCounts(ClientWorld world) {
    this.world = world;
  }

  /** An increment that spans a restore may have been applied to either history. */
  Future<Long> count(Future<Long> increment) {
    int begunIn = history;
    return increment.andThen(
        outcome -> {
          if (outcome.succeeded() && begunIn == history) {
            world.require(sums.add(outcome.result()), "two increments gave %d", outcome.result());
          } else if (!(outcome.cause() instanceof RefusedException)) {
            unknown++;
          }
        });
  }

  /** The cluster was restored with this value. Earlier increments may still be on their way. */
  void restored(long value) {
    history++;
    first = value;
    sums.clear();
  }

  void judge(long value) {
    Violation.unless(
        value - first >= sums.size() && value - first <= sums.size() + unknown,
        "the counter is %d after %d acknowledged and %d unknown increments from %d",
        value,
        sums.size(),
        unknown,
        first);
  }
}
