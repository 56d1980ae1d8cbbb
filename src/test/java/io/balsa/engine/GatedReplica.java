package io.balsa.engine;

import io.balsa.bus.Addresses;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Await;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.watch.Watches;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The real engine of a one-member cluster on the event bus, behind a gate at which a test can
 * record, hold back or answer requests. It is member 1 of cluster 77, in term 2. Its disk is in
 * memory, and its clock stands still until {@link #pass} is called.
 */
public final class GatedReplica extends VerticleBase {
  /** The requests that have arrived. */
  public final List<Request> requests = new CopyOnWriteArrayList<>();

  /** The client that sent each of them. */
  public final List<Long> clients = new CopyOnWriteArrayList<>();

  /** The reply to a request; null passes it to the replica. */
  public volatile Function<Request, Reply> override = request -> null;

  /** Holds back all requests until {@link #speak}. */
  public volatile boolean silent;

  /** Replaces the {@link Answers#writeShare} of all replies. */
  public volatile int writeShare = Answers.ANY_NUMBER;

  /** The most calls that came in one message. */
  public volatile int largestBatch;

  private final Addresses addresses;
  private final EngineCluster cluster = new EngineCluster(1);
  private final List<ReplicaInput.Calls> held = new ArrayList<>();
  private EngineMember member;

  /** For the replica's address among these. */
  public GatedReplica(Addresses addresses) {
    this.addresses = addresses;
  }

  @Override
  public Future<?> start() throws StorageException {
    cluster.walOptions = new WalOptions(1 << 20, 0);
    cluster.valueOptions = ValueOptions.ofBudget(new MemoryBudget(2L << 30));
    cluster.catchUpBytes = 64 << 20;
    cluster.clients = this::send;
    member = cluster.founders(1).leader();
    cluster.ticks(3); // Until the cluster version is agreed.
    return vertx
        .eventBus()
        .<ReplicaInput>localConsumer(addresses.replica(), message -> take(message.body()))
        .completion();
  }

  private void take(ReplicaInput input) {
    if (!(input instanceof ReplicaInput.Calls batch)) {
      run(input);
      return;
    }
    largestBatch = Math.max(largestBatch, batch.calls().size());
    clients.addAll(batch.calls().stream().map(Call::client).toList());
    requests.addAll(batch.calls().stream().map(Call::request).toList());
    if (silent) {
      held.add(batch);
    } else {
      serve(batch);
    }
  }

  private void serve(ReplicaInput.Calls batch) {
    List<Answers.Answer> replaced = new ArrayList<>();
    List<Call> passed = new ArrayList<>();
    for (Call call : batch.calls()) {
      Reply reply = override.apply(call.request());
      if (reply == null) {
        passed.add(call);
      } else {
        replaced.add(new Answers.Answer(call.number(), reply));
      }
    }
    if (!replaced.isEmpty()) {
      Answers.Header header =
          new Answers.Header(
              EngineCluster.CLUSTER, member.id, store().revision(), member.view.term());
      send(batch.answerTo(), new Answers(header, replaced, List.of()));
    }
    run(new ReplicaInput.Calls(batch.answerTo(), passed));
  }

  private void send(String address, Answers batch) {
    Addresses.send(
        vertx, address, new Answers(batch.header(), batch.answers(), batch.events(), writeShare));
  }

  private void run(ReplicaInput input) {
    member.toReplica(input);
    try {
      cluster.settle();
    } catch (StorageException e) {
      throw new AssertionError(e);
    }
  }

  /** Ends the silence, and serves what was held back. */
  public void speak() {
    onLoop(
        () -> {
          silent = false;
          held.forEach(this::serve);
          held.clear();
          return null;
        });
  }

  /**
   * Advances the replica's clock. After 5 s it cuts off stalled watches; at 10 s it reports
   * progress.
   */
  public void pass(int seconds) {
    onLoop(
        () -> {
          cluster.ticks(10 * seconds);
          return null;
        });
  }

  /** Stops the replica, which ends all watches. */
  public void shutDown() {
    Addresses.send(vertx, addresses.replica(), new ReplicaInput.Stop());
  }

  /** The replica's counters, among them open watches and those cut off. */
  public Reply.Counters counters() {
    return onLoop(() -> EngineInsight.status(member.replica).counters());
  }

  /** The first undelivered revision of each watch that waits for credit, longest waiting first. */
  public List<Long> stalled() {
    return onLoop(
        () ->
            EngineInsight.watches(member.replica).stalled().stream()
                .map(Watches.Stalled::since)
                .toList());
  }

  /** The hash of keys and leases. */
  public long stateHash() {
    return onLoop(() -> store().stateHash());
  }

  private Store store() {
    return EngineInsight.state(member.replica).store();
  }

  private <T> T onLoop(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    context.runOnContext(none -> task.run());
    try {
      return task.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }
}
