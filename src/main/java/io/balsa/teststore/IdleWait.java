package io.balsa.teststore;

import io.balsa.client.Condition;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.internals.Contexts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Waits until a test store is idle, which means that nothing more happens in it unless the
 * application acts or a timer fires. One <em>look</em> proves that, if it finds all of this:
 *
 * <ol>
 *   <li>No awaited task is open.
 *   <li>The event loops of the running instances have run all their tasks.
 *   <li>No instance has a pacing timer left. The look runs those that it finds.
 *   <li>The member owes no instance a change of a watch, or the turn in a lock's queue.
 *   <li>No event has happened since the look began, so none of the above is outdated.
 * </ol>
 */
final class IdleWait {
  private final Activity activity;
  private final Link member;
  private final List<Instance> instances;
  private final Predicate<Activity.Task> isIgnored;
  private final Promise<Void> idle = Promise.promise();
  private long looks;
  private boolean isBlocked;

  /**
   * Prepares a wait.
   *
   * @param isIgnored picks tasks that need not end, such as the caller's own work
   */
  IdleWait(
      Activity activity,
      Link member,
      List<Instance> instances,
      Predicate<Activity.Task> isIgnored) {
    this.activity = activity;
    this.member = member;
    this.instances = instances;
    this.isIgnored = isIgnored;
  }

  /** Succeeds while the store is still idle, so that the caller can move the time at once. */
  Future<Void> start(Duration limit) {
    activity.waits().add(this);
    ScheduledFuture<?> timer =
        Contexts.schedule(
            activity.context(),
            TimeUnit.NANOSECONDS.convert(limit),
            TimeUnit.NANOSECONDS,
            () -> idle.tryFail(overdue(limit)));
    look();
    return idle.future()
        .andThen(
            _ -> {
              timer.cancel(false);
              activity.waits().remove(this);
            });
  }

  private IllegalStateException overdue(Duration limit) {
    String open =
        blockers().stream()
            .map(Object::toString)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return new IllegalStateException(
        "the test store is not idle after "
            + limit.toMillis()
            + " ms: "
            + (open.isEmpty()
                ? "an instance keeps making calls, blocks an event loop or does not read a watch"
                : "waiting for " + open));
  }

  private List<Activity.Task> blockers() {
    return activity.awaited().stream().filter(isIgnored.negate()).toList();
  }

  void taskEnded() {
    if (isBlocked) {
      look();
    }
  }

  /** Begins a look, and drops the result of any earlier one. */
  void look() {
    long look = ++looks;
    long events = activity.events();
    isBlocked = !blockers().isEmpty();
    if (isBlocked || idle.future().isComplete()) {
      return;
    }
    List<Instance> running = instances.stream().filter(Instance::isRunning).toList();
    Future.all(running.stream().map(Instance::drained).toList())
        .compose(
            _ -> {
              running.forEach(Instance::hastenSteps);
              return events == activity.events()
                  ? hasMemberToldAll(running)
                  : Future.succeededFuture(false);
            })
        .onComplete(
            hasToldAll -> {
              if (look != looks) {
                return;
              }
              if (hasToldAll && events == activity.events() && blockers().isEmpty()) {
                idle.tryComplete();
              } else {
                look();
              }
            },
            idle::tryFail);
  }

  private Future<Boolean> hasMemberToldAll(List<Instance> running) {
    running.forEach(instance -> instance.link().requestProgress());
    // A transaction without operations reads nothing, but its result has the revision.
    Future<Long> revision =
        member
            .send(LinkCalls.txn(new Txn().when(Condition.exists("balsa"))))
            .map(TxnResult::revision);
    List<Future<Boolean>> answers =
        running.stream().map(instance -> instance.link().isCurrent(revision)).toList();
    return Future.all(answers)
        .compose(_ -> revision)
        .map(_ -> answers.stream().allMatch(Future::result));
  }
}
