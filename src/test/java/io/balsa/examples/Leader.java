package io.balsa.examples;

import static java.util.concurrent.CompletableFuture.delayedExecutor;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Election;
import io.balsa.jdk.Leadership;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A candidate that campaigns for as long as it is open. */
public class Leader implements AutoCloseable {
  private final Election election;
  private final String name;
  private volatile Leadership leadership;
  private volatile boolean isClosed;

  public Leader(BalsaStore balsa, String name) {
    this.election = balsa.election("importer");
    this.name = name;
    campaign();
  }

  private void campaign() {
    if (!isClosed) {
      election
          .campaignAsync(name)
          .thenCompose(this::lead)
          .whenCompleteAsync((done, failure) -> campaign(), delayedExecutor(1, TimeUnit.SECONDS));
    }
  }

  private CompletionStage<Void> lead(Leadership won) {
    leadership = won;
    return won.lost().thenCompose(reason -> won.closeAsync());
  }

  /** Present while this instance leads. */
  public Optional<Leadership> leadership() {
    return Optional.ofNullable(leadership).filter(Leadership::isHeld);
  }

  /** Call it before closing the store, which resigns. */
  @Override
  public void close() {
    isClosed = true;
  }
}
