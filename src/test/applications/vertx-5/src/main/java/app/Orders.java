package app;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.client.BalsaException;
import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.JobRun;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Scheduler;
import io.reactivex.rxjava3.core.Single;
import io.vertx.rxjava3.core.RxHelper;
import io.vertx.rxjava3.core.Vertx;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The shop's orders. This class works with an embedded, an HTTP and an event bus client. */
final class Orders {
  private final Vertx vertx;
  private final BalsaClient balsa;
  private final Scheduler scheduler;

  Orders(Vertx vertx, BalsaClient balsa) {
    this.vertx = vertx;
    this.balsa = balsa;
    this.scheduler = RxHelper.scheduler(vertx);
  }

  /** Stores an order. An order never changes, so writing it twice is harmless. */
  Completable place(String id, String item) {
    return balsa.rxPut("orders/" + id, item)
        .retryWhen(this::afterASecond)
        .timeout(30, SECONDS, scheduler)
        .ignoreElement();
  }

  /** Emits the stored orders, and then each new order. */
  Flowable<Change> follow() {
    return balsa.rxMirror(WatchOptions.ofPrefix("orders/"))
        .concatMapIterable(WatchEvent::changes);
  }

  private Flowable<Long> afterASecond(Flowable<Throwable> failures) {
    return failures.concatMap(failure ->
        failure instanceof BalsaException e && e.isTemporary()
            ? Flowable.timer(1, SECONDS, scheduler)
            : Flowable.error(failure));
  }

  /**
   * Passes all orders to the target, and emits their number. An export is expensive, so only one
   * runs at a time in the whole cluster.
   */
  Single<Long> export(Function<KeyValue, Completable> target) {
    return balsa.rxWithLock("export", new LockOptions().setWaitMillis(5_000),
        lock -> forEachOrder(lock::isCancelled, target));
  }

  /**
   * Passes all orders to a ledger that may block, and stores their number under the run's period,
   * so a repeated run adds no second report.
   */
  Single<?> report(JobRun run, Consumer<KeyValue> ledger) {
    Function<KeyValue, Completable> step = order -> vertx.rxExecuteBlocking(() -> {
      ledger.accept(order);
      return order;
    }).ignoreElement();
    return forEachOrder(run::isCancelled, step)
        .flatMap(count -> balsa.rxPut("reports/" + run.periodStartMillis(), count.toString()));
  }

  /** Runs one step for each order, and never ends while a step is running. */
  private Single<Long> forEachOrder(BooleanSupplier isCancelled, Function<KeyValue, Completable> step) {
    return balsa.rxScan("orders/")
        // If the scan fails, "DelayError" lets the current step finish. "false" starts no further step.
        .concatMapSingleDelayError(order -> isCancelled.getAsBoolean()
            ? Single.error(new CancellationException("stopped before " + order.keyText()))
            : step.apply(order).toSingleDefault(order), false)
        .count();
  }
}
