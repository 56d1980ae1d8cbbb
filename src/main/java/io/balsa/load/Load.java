package io.balsa.load;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.internals.Contexts;
import io.balsa.net.ConnectFailure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A measurement. It connects, writes the keys that will be read, and runs the load. It blocks its
 * caller, whose thread says when the requests of an open loop are due.
 */
public final class Load implements AutoCloseable {
  private static final int FILL_KEYS_MAX = 100; // In one transaction.
  private static final int FILL_BYTES_MAX = 1 << 20;
  private static final int DELETE_KEYS_MAX = 10_000; // In one request.
  private static final long CONNECT_SECONDS_MAX = 10;
  private static final long ANSWER_SECONDS_MAX = 30;
  private static final long TURN_NANOS = 500_000;
  private static final long IDLE_NANOS = 50_000_000;

  private final Vertx vertx;
  private final NetClient client;
  private final LoadPlan plan;
  private final int loops;
  private final List<Share> shares = new ArrayList<>();
  private volatile Throwable thrown; // On an event loop; what waits for that work waits in vain.

  /** What one event loop has. */
  private record Share(Context context, List<GrpcConnection> connections, int places) {}

  /** How far a measurement is. */
  public record Progress(long seconds, long answered) {}

  /**
   * Connects.
   *
   * @param sockets how to connect
   * @param token of the user; null for none
   */
  public Load(Vertx vertx, NetClientOptions sockets, LoadPlan plan, String token) {
    this.vertx = vertx;
    this.client = vertx.createNetClient(sockets);
    this.plan = plan;
    this.loops =
        Math.max(
            1,
            Math.min(
                Runtime.getRuntime().availableProcessors() / 2,
                Math.min(plan.connections(), plan.inFlight())));
    for (int loop = 0; loop < loops; loop++) {
      Context context = Contexts.create(vertx);
      context.exceptionHandler(failure -> thrown = failure);
      List<Future<GrpcConnection>> opened = new ArrayList<>();
      for (int i = loop; i < plan.connections(); i += loops) {
        Endpoint endpoint = plan.endpoints().get(i % plan.endpoints().size());
        opened.add(on(context, () -> connect(endpoint, token)));
      }
      shares.add(
          new Share(context, await(Future.all(opened)).list(), share(plan.inFlight(), loop)));
    }
  }

  private Future<GrpcConnection> connect(Endpoint endpoint, String token) {
    return GrpcConnection.open(client, endpoint, token)
        .timeout(CONNECT_SECONDS_MAX, TimeUnit.SECONDS)
        .recover(
            failure ->
                Future.failedFuture(
                    endpoint + " " + ConnectFailure.phrase(failure, endpoint.tls())));
  }

  /** Writes every key once, for {@link Workload#GET} and {@link Workload#MIXED}. */
  public void fill() {
    int batch = Math.max(1, Math.min(FILL_KEYS_MAX, FILL_BYTES_MAX / (plan.valueBytes() + 1)));
    ByteString value = ByteString.copyFrom(new byte[plan.valueBytes()]);
    for (int from = 0; from < plan.keys(); from += batch) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < Math.min(plan.keys(), from + batch); i++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFrom(KeyOperation.key(i).toArray()))
                        .setValue(value)));
      }
      byte[] message = txn.build().toByteArray();
      call("/etcdserverpb.KV/Txn", message);
    }
  }

  /** Deletes the keys of the plan, and those of its locks. */
  public void deleteKeys() {
    for (int from = 0; from < plan.keys(); from += DELETE_KEYS_MAX) {
      int last = Math.min(plan.keys(), from + DELETE_KEYS_MAX) - 1;
      byte[] message =
          DeleteRangeRequest.newBuilder()
              .setKey(ByteString.copyFrom(KeyOperation.key(from).toArray()))
              // The key of a lock goes on with a slash, which comes before the zero.
              .setRangeEnd(
                  ByteString.copyFrom(KeyOperation.key(last).toArray())
                      .concat(ByteString.copyFromUtf8("0")))
              .build()
              .toByteArray();
      call("/etcdserverpb.KV/DeleteRange", message);
    }
  }

  private void call(String path, byte[] message) {
    Share share = shares.get(0);
    GrpcConnection connection = share.connections().get(0);
    await(on(share.context(), () -> connection.call(connection.method(path), message)));
  }

  /**
   * Runs the load.
   *
   * @param progress is told once a second
   */
  public LoadResult run(Consumer<Progress> progress) {
    List<Operation> operations = new ArrayList<>();
    List<Watchers> watchers = new ArrayList<>();
    for (Share share : shares) {
      operations.add(await(on(share.context(), () -> operation(share))));
      int watches = share(plan.watches(), watchers.size());
      watchers.add(await(on(share.context(), () -> Watchers.open(share.connections(), watches))));
    }
    long start = System.nanoTime();
    long countFrom = start + TimeUnit.SECONDS.toNanos(plan.warmUpSeconds());
    long end = countFrom + TimeUnit.SECONDS.toNanos(plan.seconds());
    double interval = plan.rate() == 0 ? 0 : 1e9 * shares.size() / plan.rate();
    List<LoadLoop> running = new ArrayList<>();
    List<Future<LoadResult>> results = new ArrayList<>();
    for (int i = 0; i < shares.size(); i++) {
      LoadResult result = new LoadResult(countFrom);
      LoadLoop loop =
          new LoadLoop(
              vertx,
              operations.get(i),
              shares.get(i).places(),
              new LoadLoop.Schedule(start, end, interval),
              result);
      Watchers watching = watchers.get(i);
      running.add(loop);
      results.add(
          on(
              shares.get(i).context(),
              () -> {
                watching.count(result);
                return loop.start();
              }));
    }
    pace(running, start, end, progress);
    LoadResult all = new LoadResult(countFrom);
    results.forEach(result -> all.add(await(result)));
    return all;
  }

  private Future<Operation> operation(Share share) {
    return plan.workload() == Workload.LOCK
        ? LockOperation.prepare(share.connections(), plan, share.places())
        : Future.succeededFuture(new KeyOperation(share.connections(), plan));
  }

  /** The part of {@code total} that event loop {@code number} has. */
  private int share(int total, int number) {
    return (total + loops - 1 - number) / loops;
  }

  /** Wakes the event loops when requests are due, until the end. */
  private void pace(List<LoadLoop> all, long start, long end, Consumer<Progress> progress) {
    long reported = 0;
    for (long now = start; now < end; now = System.nanoTime()) {
      checkEventLoops();
      if (plan.rate() > 0) {
        wake(all);
      }
      long seconds = TimeUnit.NANOSECONDS.toSeconds(now - start);
      if (seconds > reported) {
        reported = seconds;
        progress.accept(new Progress(seconds, all.stream().mapToLong(LoadLoop::answered).sum()));
      }
      LockSupport.parkNanos(plan.rate() > 0 ? TURN_NANOS : IDLE_NANOS);
    }
    wake(all); // Nothing may be in flight that would notice the end.
  }

  private void wake(List<LoadLoop> all) {
    for (int i = 0; i < all.size(); i++) {
      LoadLoop loop = all.get(i);
      shares.get(i).context().runOnContext(none -> loop.fill());
    }
  }

  @Override
  public void close() {
    try {
      await(client.close()); // Or its Vert.x might be closed under it.
    } catch (CompletionException e) {
      // An event loop has failed, which the run has reported.
    }
  }

  private static <T> Future<T> on(Context context, Supplier<Future<T>> work) {
    return Future.future(promise -> context.runOnContext(none -> work.get().onComplete(promise)));
  }

  /**
   * Waits for a result.
   *
   * @throws CompletionException if it fails or takes too long, or an event loop has thrown
   */
  private <T> T await(Future<T> future) {
    CompletableFuture<T> result = future.toCompletionStage().toCompletableFuture();
    Thread caller = Thread.currentThread();
    result.whenComplete((value, failure) -> LockSupport.unpark(caller));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_SECONDS_MAX);
    while (!result.isDone()) {
      checkEventLoops();
      if (System.nanoTime() - deadline >= 0) {
        throw new CompletionException(
            new TimeoutException(
                Text.format("the cluster does not respond within %d s", ANSWER_SECONDS_MAX)));
      }
      LockSupport.parkNanos(IDLE_NANOS);
    }
    return result.join();
  }

  private void checkEventLoops() {
    if (thrown != null) {
      throw new CompletionException(thrown);
    }
  }
}
