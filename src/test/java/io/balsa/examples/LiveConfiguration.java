package io.balsa.examples;

import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.SharedValue;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;

/** Typed settings in the RxJava API. */
final class LiveConfiguration {
  record Tuning(int batchSize, boolean isPaused) {}

  private final SharedValue<Tuning> tuning;

  LiveConfiguration(BalsaClient balsa) {
    this.tuning = balsa.value("tuning", Tuning.class, new Tuning(100, false));
  }

  /** The present settings, and then each change. */
  Flowable<Tuning> values() {
    return tuning.observe().toFlowable();
  }

  Single<Tuning> pause() {
    return tuning.rxUpdate(old -> new Tuning(old.batchSize(), true));
  }
}
