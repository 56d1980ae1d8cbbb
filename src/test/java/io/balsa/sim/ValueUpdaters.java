package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SharedValue;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lets simulated instances update one typed value, and checks that each successful update was
 * applied once, and that each refused update was not applied.
 */
final class ValueUpdaters {
  private static final int PAUSE_MILLIS_MAX = 600;

  /** The number of updates by each instance. */
  record Tally(Map<String, Integer> updates) {
    Tally plusOne(String instance) {
      Map<String, Integer> next = new HashMap<>(updates);
      next.merge(instance, 1, Integer::sum);
      return new Tally(next);
    }

    int total() {
      return updates.values().stream().mapToInt(Integer::intValue).sum();
    }
  }

  private final Verdict verdict;
  private final Map<String, Updater> updaters = new HashMap<>();
  private final Set<Integer> totals = new HashSet<>();
  private boolean isStopped;

  ValueUpdaters(Verdict verdict) {
    this.verdict = verdict;
  }

  /** Starts an instance's updates and its observer. Must be called on the instance's scheduler. */
  void start(String instance, BalsaClient client, Scheduler scheduler) {
    Updater updater = new Updater(instance, client, scheduler);
    updaters.put(instance, updater);
    updater.value.observe().handler(tally -> updater.observed = tally.total());
    updater.update();
  }

  /** Ends the updates of an instance whose client is being closed. */
  void stop(String instance) {
    updaters.remove(instance);
  }

  /** Ends the updates and their checks for good, because a restore will undo some of them. */
  void stopAll() {
    isStopped = true;
  }

  /** Returns the number of successful updates. */
  int successes() {
    return totals.size();
  }

  /** Returns whether the instance has both written and observed a total above the given one. */
  boolean hasPassed(String instance, int total) {
    Updater updater = updaters.get(instance);
    return isStopped || (updater.written > total && updater.observed > total);
  }

  private final class Updater {
    private final String name;
    private final SharedValue<Tally> value;
    private final Scheduler scheduler;
    private int applied;
    private int unknown; // Updates since the last success that may have been applied.
    private int written;
    private int observed;

    Updater(String name, BalsaClient client, Scheduler scheduler) {
      this.name = name;
      this.value = client.value("balsa/tally", Tally.class, new Tally(Map.of()));
      this.scheduler = scheduler;
    }

    void update() {
      if (!isStopped && updaters.containsKey(name)) {
        value.update(tally -> tally.plusOne(name)).onComplete(this::check);
      }
    }

    private void check(AsyncResult<Tally> outcome) {
      if (outcome.succeeded() && !isStopped) {
        int count = outcome.result().updates().get(name);
        verdict.require(
            count > applied && count <= applied + unknown + 1,
            "%s has %d updates applied, after %d and %d with an unknown outcome",
            name,
            count,
            applied,
            unknown);
        written = outcome.result().total();
        verdict.require(totals.add(written), "two updates have written the total %d", written);
        applied = count;
        unknown = 0;
      } else if (outcome.cause() instanceof OutcomeUnknownException) {
        unknown++;
      }
      scheduler.after(scheduler.random().nextInt(PAUSE_MILLIS_MAX), this::update);
    }
  }
}
