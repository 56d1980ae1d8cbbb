package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** One kind of call that waits in a queue of the client or the members. */
enum Workload {
  /** Combined into few writes, so none need be refused. */
  ADDITIONS(7_000),
  LOCK_WAITERS(10_000),
  PERMITS(10_000),
  /** They take turns with a writer, and hold together, so none need be refused. */
  READERS(10_000),
  /** Large puts of a session, which its link limits. */
  SESSIONS(10_000),
  COMMANDS(60_000),
  QUERIES(7_000);

  static final long RUN_MILLIS = 50;
  static final long NARROW_BYTES_PER_SECOND = 256 << 10;

  private static final long WAIT_MILLIS = 3_000;
  private static final long LOCK_MILLIS = 50;
  private static final long SHARE_MILLIS = 200;
  private static final int PERMIT_COUNT = 5;
  private static final int VALUE_BYTES = 16 << 10;
  private static final long COMMIT_MILLIS = 3;

  /** Of a call, as in docs/errors.md. */
  final long deadlineMillis;

  Workload(long deadlineMillis) {
    this.deadlineMillis = deadlineMillis;
  }

  /** Whether every call must succeed, even at ten times its {@link #capacity}. */
  boolean isElastic() {
    return this == ADDITIONS || this == READERS;
  }

  /**
   * The calls per second that an ideal service would acknowledge. A hold passes on in one round
   * trip. Each member runs queries of its own, so theirs may be higher. For an elastic workload, it
   * is what one call at a time would give, up to 20.
   *
   * @param links how many carry the load
   */
  double capacity(long roundTripMillis, int links) {
    long handOverMillis = roundTripMillis + COMMIT_MILLIS;
    return switch (this) {
      case ADDITIONS, READERS -> 1_000.0 / Math.max(50, handOverMillis);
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
   * Makes a call. A hold is released after its time.
   *
   * @param isBystander the client that asks seldom; among readers it is the writer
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
    };
  }

  /** The same without waiting behind another holder; null if the workload has no holds. */
  Future<?> attempt(ClientCluster cluster, BalsaClient client) {
    InternalClient internal = InternalClient.of(client);
    LockOptions options = new LockOptions();
    Future<Void> now = Future.succeededFuture();
    return switch (this) {
      case LOCK_WAITERS -> hold(cluster, internal.lock("job", options, now), WAIT_MILLIS);
      case PERMITS ->
          hold(cluster, internal.permit("exports", PERMIT_COUNT, options, now), WAIT_MILLIS);
      case READERS -> hold(cluster, internal.readLock("catalog", options, now), WAIT_MILLIS);
      case ADDITIONS, SESSIONS, COMMANDS, QUERIES -> null;
    };
  }

  private static Future<?> hold(ClientCluster cluster, Future<BalsaLock> asked, long millis) {
    return asked.onSuccess(held -> cluster.delay(millis).onSuccess(none -> held.unlock()));
  }
}
