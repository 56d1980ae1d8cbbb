package io.balsa.examples;

import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.Routine;
import io.balsa.rxjava3.client.SharedValue;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import java.util.function.IntFunction;

/** Typed settings and partitions in the RxJava API. */
final class LiveConfiguration {
  record Tuning(int batchSize, boolean isPaused) {}

  private final BalsaClient balsa;
  private final SharedValue<Tuning> tuning;

  LiveConfiguration(BalsaClient balsa) {
    this.balsa = balsa;
    this.tuning = balsa.value("tuning", Tuning.class, new Tuning(100, false));
  }

  /** The present settings, and then each change. */
  Flowable<Tuning> values() {
    return tuning.observe().toFlowable();
  }

  Single<Tuning> pause() {
    return tuning.rxUpdate(old -> new Tuning(old.batchSize(), true));
  }

  Routine work(IntFunction<Completable> nextBatch) {
    return balsa
        .partitions("feed", 24)
        .whileOwning(
            scope ->
                Completable.defer(() -> nextBatch.apply(scope.partition()))
                    .repeatUntil(scope::isCancelled)
                    .toSingleDefault(true));
  }
}
