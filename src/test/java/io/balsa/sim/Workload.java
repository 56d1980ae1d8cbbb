package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * The kinds of calls that the overload tests generate. Each kind waits in a queue in the client or
 * in the members.
 */
enum Workload {
  /** Counter additions, which are combined into few writes, so none needs to be rejected. */
  ADDITIONS(7_000),
  LOCK_WAITERS(10_000),
  PERMITS(10_000),
  /** Read locks, which alternate with a writer and are shared, so none needs to be rejected. */
  READERS(10_000),
  /** Large puts in a session, limited by the link's bandwidth. */
  SESSIONS(10_000),
  COMMANDS(60_000),
  QUERIES(7_000),
  /** Updates of a typed value, which are combined like additions. */
  UPDATES(60_000);

  static final long RUN_MILLIS = 50;
  static final long NARROW_BYTES_PER_SECOND = 256 << 10;

  private static final long WAIT_MILLIS = 3_000;
  private static final long LOCK_MILLIS = 50;
  private static final long SHARE_MILLIS = 200;
  private static final int PERMIT_COUNT = 5;
  private static final int VALUE_BYTES = 16 << 10;
  private static final long COMMIT_MILLIS = 3;

  /** The deadline of one call, as in docs/errors.md. */
  final long deadlineMillis;

  Workload(long deadlineMillis) {
    this.deadlineMillis = deadlineMillis;
  }

  /** Whether every call must succeed, even at ten times its {@link #capacity}. */
  boolean isElastic() {
    return this == ADDITIONS || this == READERS || this == UPDATES;
  }

  /**
   * Returns the calls per second that an ideal service would acknowledge. A lock is handed over in
   * one round trip. Each member runs its own queries, so the real query rate may be higher. For an
   * elastic workload, this is the rate of sequential calls, up to 20.
   *
   * @param links the number of links that carry the load
   */
  double capacity(long roundTripMillis, int links) {
    long handOverMillis = roundTripMillis + COMMIT_MILLIS;
    return switch (this) {
      case ADDITIONS, READERS, UPDATES -> 1_000.0 / Math.max(50, handOverMillis);
      case LOCK_WAITERS -> 1_000.0 / (LOCK_MILLIS + handOverMillis);
      case PERMITS -> PERMIT_COUNT * 1_000.0 / (SHARE_MILLIS + handOverMillis);
      case SESSIONS -> links * NARROW_BYTES_PER_SECOND / (VALUE_BYTES * 4 / 3.0 + 200);
      case COMMANDS, QUERIES -> 1_000.0 / RUN_MILLIS;
    };
  }

  ClientCluster cluster(long seed) {
    return this == COMMANDS || this == QUERIES
        ? BusyMachine.cluster(seed, RUN_MILLIS)
        : new ClientCluster(seed);
  }

  /** The client that makes the calls. */
  Future<BalsaClient> open(BalsaClient client) {
    return this == SESSIONS
        ? client.exactlyOnce(deadlineMillis / 1_000)
        : Future.succeededFuture(client);
  }

  /**
   * Makes a call. An acquired lock is released after its hold time.
   *
   * @param isBystander whether this is the client that calls rarely; among readers it is the writer
   */
  Future<?> call(ClientCluster cluster, BalsaClient client, int id, boolean isBystander) {
    LockOptions timed = new LockOptions().setWaitMillis(WAIT_MILLIS);
    return switch (this) {
      case ADDITIONS -> client.counter("orders").increment();
      case LOCK_WAITERS -> hold(cluster, client.lock("job", timed), LOCK_MILLIS);
      case PERMITS -> hold(cluster, client.permit("exports", PERMIT_COUNT, timed), SHARE_MILLIS);
      case READERS ->
          isBystander
              ? hold(cluster, client.lock("catalog", timed), LOCK_MILLIS)
              : hold(cluster, client.readLock("catalog", timed), SHARE_MILLIS);
      case SESSIONS -> client.put("balsa/large", Buffer.buffer(new byte[VALUE_BYTES]));
      case COMMANDS -> client.machine(BusyMachine.TYPE).submit(new BusyMachine.Work(id));
      case QUERIES -> client.machine(BusyMachine.TYPE).query(new BusyMachine.Work(id));
      // At one value the bystander would wait for each busy client's turn of three round trips.
      case UPDATES ->
          client
              .value(isBystander ? "balsa/rare" : "balsa/busy", Long.class, 0L)
              .update(old -> old + 1);
    };
  }

  /**
   * Like {@link #call}, but never waits for another holder. Returns null if the workload has no
   * locks.
   */
  Future<?> attempt(ClientCluster cluster, BalsaClient client) {
    InternalClient internal = InternalClient.of(client);
    LockOptions options = new LockOptions();
    Future<Void> now = Future.succeededFuture();
    return switch (this) {
      case LOCK_WAITERS ->
          hold(cluster, internal.lockRequest("job", false, options).hold(now), WAIT_MILLIS);
      case PERMITS ->
          hold(
              cluster,
              internal.permitRequest("exports", PERMIT_COUNT, options).hold(now),
              WAIT_MILLIS);
      case READERS ->
          hold(cluster, internal.lockRequest("catalog", true, options).hold(now), WAIT_MILLIS);
      case ADDITIONS, SESSIONS, COMMANDS, QUERIES, UPDATES -> null;
    };
  }

  private static Future<?> hold(ClientCluster cluster, Future<BalsaLock> asked, long millis) {
    return asked.onSuccess(held -> cluster.delay(millis).onSuccess(none -> held.unlock()));
  }
}
