package io.balsa.jdk;

import io.balsa.client.LockOptions;
import io.balsa.client.scope.QueueElection;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A leader election: candidates lead one at a time, in the order of their campaigns. */
public class Election {
  private final Loop loop;
  private final InternalClient client;
  private final String name;
  private final QueueElection election;
  private final LockOptions options;

  Election(Loop loop, InternalClient client, String name, long ttlSeconds) {
    this.loop = loop;
    this.client = client;
    this.name = name;
    this.election = client.election(name);
    this.options = new LockOptions().setTtlSeconds(ttlSeconds);
  }

  /**
   * Campaigns until the result is closed, and runs the work each time this candidate is elected.
   * The work must stop when its thread is interrupted or its scope is {@linkplain Scope#isCancelled
   * cancelled}. When it ends, the candidate resigns, and campaigns again a second later; it does so
   * too after any outage. If the work throws before it is cancelled, that is logged, and the delay
   * grows to 32 s. A run that lasts longer than that resets the delay. This method does not block.
   *
   * @param value what observers see while this candidate leads, such as its address
   */
  public Routine whileLeading(String value, Work<Scope, ?> work) {
    Buffer candidate = Buffer.buffer(value);
    Objects.requireNonNull(work, "work");
    return new Routine(
        loop,
        client.calls(),
        thread ->
            election.lead(candidate, options, scope -> thread.run(new Scope(loop, scope), work)));
  }

  /**
   * Campaigns, and waits until this candidate is the leader. Close the leadership before the store,
   * or when {@link Hold#lost} completes: closing the store waits one TTL for that.
   *
   * @param value what observers see while this candidate leads, such as its address
   * @throws InterruptedException if interrupted while waiting; the candidate is withdrawn
   * @throws io.balsa.client.BalsaException if the cluster is unavailable
   */
  public Leadership campaign(String value) throws InterruptedException {
    return candidate(Buffer.buffer(value)).getInterruptibly();
  }

  /**
   * Asynchronous variant of {@link #campaign}. Giving up on the stage withdraws the candidate; see
   * {@link FencedLock#lockAsync}.
   */
  public CompletionStage<Leadership> campaignAsync(String value) {
    return candidate(Buffer.buffer(value)).stage();
  }

  private Call<Leadership> candidate(Buffer value) {
    return new Contender<>(
            loop,
            election.candidacy(value, options),
            /* isScoped= */ false,
            won -> new Leadership(new Tenure(loop, won), client.writeMillis()))
        .acquire();
  }

  /** Returns the current leader's key and value, or empty if there is no leader. */
  public Optional<Item> leader() {
    return readLeader().get();
  }

  /** Asynchronous variant of {@link #leader()}. */
  public CompletionStage<Optional<Item>> leaderAsync() {
    return readLeader().stage();
  }

  private Call<Optional<Item>> readLeader() {
    return loop.read(() -> election.leader().map(item -> Optional.ofNullable(item).map(Item::new)));
  }

  /**
   * Delivers the current leader, and then each new leader or value. A slow listener may skip
   * leaders, but always gets the latest. If the user later loses the permission to read the
   * election, the subscription logs a warning and keeps trying.
   */
  public Subscription observe(Consumer<Item> listener) {
    return subscribe(listener).get();
  }

  /** Asynchronous variant of {@link #observe(Consumer)}. */
  public CompletionStage<Subscription> observeAsync(Consumer<Item> listener) {
    return subscribe(listener).stage();
  }

  private Call<Subscription> subscribe(Consumer<Item> listener) {
    Objects.requireNonNull(listener, "listener");
    return loop.open(
            abandoned ->
                Future.succeededFuture(
                    new Subscription(
                        Delivery.start(
                            loop, client.leaders(name), item -> listener.accept(new Item(item))))),
            Subscription::releaser)
        .orIdle(Subscription::new);
  }
}
