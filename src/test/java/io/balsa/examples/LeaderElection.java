package io.balsa.examples;

import io.balsa.client.BalsaClient;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import java.util.function.LongConsumer;

/** A service of which several run, and one is active: another takes over when that one ends. */
final class LeaderElection extends VerticleBase {
  private final BalsaClient balsa;
  private final String name;
  private final LongConsumer activate;
  private final Runnable deactivate;

  LeaderElection(BalsaClient balsa, String name, LongConsumer activate, Runnable deactivate) {
    this.balsa = balsa;
    this.name = name;
    this.activate = activate;
    this.deactivate = deactivate;
  }

  @Override
  public Future<?> start() {
    balsa
        .election("importer")
        .whileLeading(
            Buffer.buffer(name),
            scope -> {
              activate.accept(scope.fencingToken());
              return scope.cancelled().andThen(none -> deactivate.run());
            });
    return Future.succeededFuture(); // It is deployed as a standby.
  }
}
