package io.balsa.client.spi;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Counter;
import io.balsa.client.Election;
import io.balsa.client.JobOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LockOptions;
import io.balsa.client.MirrorStream;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.job.JobReport;
import io.balsa.client.job.NamedJob;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Link;
import io.balsa.client.lock.StandingLease;
import io.balsa.client.recipe.KeyLatch;
import io.balsa.client.recipe.TypedMachine;
import io.balsa.client.recipe.TypedValue;
import io.balsa.client.recipe.TypedValues;
import io.balsa.client.scope.HoldRequest;
import io.balsa.client.scope.PeriodicJob;
import io.balsa.client.scope.QueueElection;
import io.balsa.client.scope.QueuePartitions;
import io.balsa.client.scope.ScopedCalls;
import io.balsa.client.watch.FirstQuorum;
import io.balsa.doctor.ClusterFacts;
import io.balsa.machine.MachineType;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Extends the public {@link BalsaClient} with operations that only Balsa's own adapters use, such
 * as the JDK API and the Vert.x cluster manager. Implementations are thread-safe.
 */
public interface InternalClient extends BalsaClient {
  /** Casts a client. Every client that Balsa creates implements this interface. */
  static InternalClient of(BalsaClient client) {
    return (InternalClient) client;
  }

  /** Creates a client that owns the link, and closes it when the client is closed. */
  static InternalClient over(Vertx vertx, Link link) {
    return over(VertxScheduler.create(vertx), link);
  }

  /** Creates a client that owns the link, and runs on the given scheduler. */
  static InternalClient over(Scheduler scheduler, Link link) {
    return StandardClient.create(scheduler, link, link::close);
  }

  /**
   * Creates a client that is closed with the calling verticle, or with Vert.x if there is no
   * verticle.
   *
   * @param link opens the link; called before this method returns
   */
  static InternalClient ofCaller(Vertx vertx, Supplier<Link> link) {
    return Ownership.create(vertx, link);
  }

  /** Runs a transaction that is safe to apply more than once, so it is retried like a read. */
  Future<TxnResult> idempotentTxn(Txn txn);

  /** Returns the way to the cluster, which a test store shares among its instances. */
  Link link();

  /** The request timeout. */
  long timeoutMillis();

  /** The timeout of a write. In a session, it may be longer than the request timeout. */
  long writeMillis();

  /** Returns the calls that hold or await a lock, such as {@code withLock}. */
  ScopedCalls calls();

  /**
   * Stops the routines, cancels all scoped calls except the {@code withLock} calls of verticles,
   * and waits for their work. The client stays usable, but starts no more routines.
   */
  Future<Void> endBackgroundWork();

  /**
   * The first part of {@link #close}: cancels routines and scoped calls, and waits for their work.
   * The client stays usable. Completes on the client's scheduler.
   */
  Future<Void> drain();

  /** Returns key-value operations that all share the given deadline. */
  TimedKeys until(Deadline deadline);

  @Override
  <C, R> TypedMachine<C, R> machine(MachineType<C, R> type);

  /**
   * Opens a watch that also reports outages. {@code onLoss} receives the reason once for each
   * outage, on the stream's context.
   */
  Future<WatchStream> watch(WatchOptions options, Consumer<String> onLoss);

  /** Works like {@link #lease}. */
  Future<KeptLease> keptLease(long ttlSeconds);

  /**
   * Grants a lease that nobody renews or revokes. It expires, or is dropped when it has no keys.
   */
  Future<LeaseInfo> expiringLease(long ttlSeconds);

  /** Grants a lease, and keeps it alive through outages of any length. */
  Future<StandingLease> standingLease(long ttlSeconds);

  /** Reads another owner's lease, without renewing it. */
  Future<LeaseInfo> leaseInfo(String leaseId);

  /** Revokes another owner's lease. */
  Future<Void> revoke(String leaseId);

  /** Keeps another owner's lease alive while the stream is open. Its items are the renewals. */
  ReadStream<LeaseInfo> keepAlive(String leaseId);

  /**
   * Returns a client like that of {@link #exactlyOnce}, which opens a session at its first write
   * and replaces the session whenever it ends. It is closed together with this client.
   */
  InternalClient inSessions(long ttlSeconds);

  /** Returns the request behind {@code lock} or {@code readLock}. */
  HoldRequest lockRequest(String name, boolean isRead, LockOptions options);

  /** Returns the request behind {@link #permit}. */
  HoldRequest permitRequest(String semaphore, int permits, LockOptions options);

  @Override
  KeyLatch latch(String name);

  @Override
  QueueElection election(String name);

  @Override
  NamedJob job(String name);

  @Override
  PeriodicJob job(String name, JobOptions options);

  /**
   * Works like {@link Election#observe}, but outlasts refusals even with an exception handler, and
   * throws if the client is closed.
   */
  ReadStream<KeyValue> leaders(String name);

  /** Works like {@link #mirror}, but outlasts refusals even with an exception handler. */
  MirrorStream persistentMirror(WatchOptions options);

  /** Returns the wait of subscriptions for an embedded member's first quorum. */
  FirstQuorum firstQuorum();

  /** Returns a live view of the keys of the observed typed values that are bad, in order. */
  Set<String> badValues();

  /**
   * Collects the status of all members, which needs no quorum. The future fails only if the members
   * refuse the credentials, or if the member in this process does not respond.
   *
   * @param followsClientUrls whether to connect to the URLs that members advertise, which also
   *     tests those URLs. Otherwise, and behind a forwarded port, the client's endpoints query
   *     their peers
   */
  Future<ClusterFacts> examine(boolean followsClientUrls);

  /**
   * Works like {@link HoldRequest#hold} for the exclusive lock whose keys have this prefix, such as
   * a job's.
   */
  Future<BalsaLock> lockAt(String prefix, LockOptions options, Future<?> stop);

  @Override
  QueuePartitions partitions(String name, int count);

  @Override
  <T> TypedValue<T> value(String key, Class<T> type, T defaults);

  @Override
  <T> TypedValues<T> values(String prefix, Class<T> type, T defaults);

  /** Lists the jobs like {@link #jobs}, and includes operators' commands such as a pause. */
  Future<List<JobReport>> jobReports();

  /** Returns a counter that is stored in the given key. */
  Counter counterAt(String key);

  /**
   * Closes the client because its link is gone for good. Requests, streams and leases fail with the
   * reason; no lease is revoked.
   */
  Future<Void> abort(String reason);
}
