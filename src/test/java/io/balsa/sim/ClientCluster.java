package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.core.Scheduler;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.link.Link;
import io.balsa.client.spi.InternalClient;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Reply;
import io.vertx.core.Future;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs production clients against three healthy simulated members, in virtual time and on the
 * test's thread.
 *
 * <p>Time passes only in the methods that wait, and each returns directly after the event that it
 * waits for. The clients' clock does not drift, so their timers fire exactly. The seed decides the
 * backoffs, the latencies and the member that each link connects to.
 *
 * <p>Keys must begin with {@code balsa/}: the {@link Oracle} expects an operation's id in the value
 * of any other key. The shortest time to live that the members grant is 2 s.
 */
public final class ClientCluster {
  static final long DEFAULT_TIMEOUT_MILLIS = BalsaClientOptions.REQUEST_TIMEOUT_MILLIS;

  private static final long WAIT_SECONDS_MAX = 300;

  private final Random random;
  final Simulation cluster;
  private final Timeline timeline;
  private final ClientScheduler scheduler;
  private int links;

  /** Returns when the cluster serves every kind of request. */
  public ClientCluster(long seed) {
    this(seed, null);
  }

  /** Starts a cluster with the application's state machine, or without one if it is null. */
  ClientCluster(long seed, Application application) {
    this(seed, application, ampleOptions());
  }

  ClientCluster(long seed, Application application, SimOptions options) {
    random = new Random(seed);
    cluster = Simulation.ofNoFaults(seed, options, application);
    timeline = cluster.timeline;
    scheduler = ClientScheduler.exact(timeline, random.nextLong());
    cluster.startMembers();
    until("the cluster version is raised", this::hasLatestVersion);
  }

  private boolean hasLatestVersion() {
    return cluster.leader() != null
        && statuses()
            .allMatch(status -> status.agreement().clusterVersion() == ClusterVersion.LATEST);
  }

  private Stream<Reply.MemberStatus> statuses() {
    return cluster.running().stream().map(member -> EngineInsight.status(member.replica()));
  }

  /** Returns options with limits so high that no call is slowed and no history is compacted. */
  static SimOptions ampleOptions() {
    return ampleOptions(SimOptions.AMPLE_BUDGET_BYTES);
  }

  static SimOptions ampleOptions(long budgetBytes) {
    return ampleOptions(budgetBytes, 10_001);
  }

  /** Returns ample options whose log, like a real member's, holds all proposals in flight. */
  static SimOptions loadOptions(long budgetBytes) {
    return ampleOptions(budgetBytes, 100_001); // The log holds 400 bytes for each of these entries.
  }

  private static SimOptions ampleOptions(long budgetBytes, long catchUpEntries) {
    return new SimOptions(
        /* members= */ 3,
        /* faultNanos= */ 0,
        /* meanFaultNanos= */ Timeline.SECONDS,
        /* clients= */ 0,
        /* keys= */ 0,
        /* thinkMillis= */ 0,
        /* snapshotEntries= */ 100_000,
        catchUpEntries,
        /* historyBytes= */ 8 << 20,
        /* applyEntries= */ 1_000,
        /* messageBytes= */ 1 << 20,
        /* valueSegmentBytes= */ 1 << 18,
        /* valueBufferBytes= */ 1 << 17,
        budgetBytes);
  }

  // ---- Clients

  /** A new link without faults. It supports no administration calls. */
  public Link link() {
    ClientLink link = new ClientLink(timeline, scheduler, "client" + ++links, random.nextLong());
    link.connectTo(cluster);
    return link;
  }

  /** Returns a client behind a link with this rate, whose requests may take this long. */
  public BalsaClient slowClient(long bytesPerSecond, long timeoutMillis) {
    ClientLink link =
        new ClientLink(timeline, scheduler, "client" + ++links, random.nextLong(), timeoutMillis);
    link.shape(10, bytesPerSecond);
    link.connectTo(cluster);
    return client(link);
  }

  /** Returns a link with the default request timeout, shaped by {@link ClientLink#shape}. */
  ClientLink link(long roundTripMillis, long bytesPerSecond) {
    long timeoutMillis = new BalsaClientOptions().getRequestTimeoutMillis();
    ClientLink link =
        new ClientLink(timeline, scheduler, "client" + ++links, random.nextLong(), timeoutMillis);
    link.shape(roundTripMillis, bytesPerSecond);
    link.connectTo(cluster);
    return link;
  }

  /** Returns a fault-free link to a single member, as an application that embeds the member has. */
  Link linkTo(SimMember member) {
    ClientLink link =
        new ClientLink(
            timeline,
            scheduler,
            "client" + ++links,
            random.nextLong(),
            new BalsaClientOptions().getRequestTimeoutMillis(),
            1);
    link.connectTo(cluster, member);
    return link;
  }

  /** Returns a client with the default request timeout and the given round-trip time. */
  public BalsaClient distantClient(long roundTripMillis) {
    return client(link(roundTripMillis, 0));
  }

  /** Returns the scheduler of the ordinary clients, for a test that builds only a part of one. */
  public Scheduler scheduler() {
    return scheduler;
  }

  public FaultyLink faultyLink() {
    return new FaultyLink(scheduler, link(), new Random(random.nextLong()));
  }

  public BalsaClient client() {
    return client(link());
  }

  public BalsaClient client(Link link) {
    return InternalClient.over(scheduler, link);
  }

  /** Pauses the process of the clients. Their timers wait, but their clock goes on. */
  public void pause(long millis) {
    scheduler.pause(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Returns a new verticle in the clients' process. */
  public SimVerticle verticle() {
    return new SimVerticle(scheduler);
  }

  /** A client on a scheduler of its own, which calls an action for each timer that fires. */
  public InternalClient client(Link link, Runnable onTimer) {
    ClientScheduler own = ClientScheduler.exact(timeline, random.nextLong());
    own.onTimer(onTimer);
    return InternalClient.of(InternalClient.over(own, link));
  }

  /** The watches and lock waits that all members hold, as in the metric {@code balsa_watches}. */
  public long heldWaits() {
    return statuses().mapToLong(status -> status.counters().watches()).sum();
  }

  /** Returns how many leases the cluster has. */
  public int leaseCount() {
    return cluster.oracle.store().leaseCount();
  }

  /** Returns how many log entries the cluster has committed. */
  public long logEntries() {
    return cluster.oracle.lastIndex();
  }

  // ---- Time

  /** Completes after this time. */
  public Future<Void> delay(long millis) {
    return scheduler.delay(millis);
  }

  /** The time since the cluster was created. */
  public long millis() {
    return timeline.now() / Timeline.MILLIS;
  }

  public void advance(long millis) {
    timeline.runUntil(timeline.now() + millis * Timeline.MILLIS);
  }

  /** Runs until the condition holds; fails after five virtual minutes. */
  public void until(String what, BooleanSupplier condition) {
    long deadline = timeline.now() + WAIT_SECONDS_MAX * Timeline.SECONDS;
    while (!condition.getAsBoolean()) {
      if (timeline.now() > deadline) {
        throw new AssertionError("not within " + WAIT_SECONDS_MAX + " virtual seconds: " + what);
      }
      timeline.runUntil(timeline.nextTime());
    }
  }

  /**
   * As {@link #until}, and returns the whole milliseconds that have passed. The client rounds the
   * time to a deadline down, so a timer for a deadline may fire up to 1 ms early.
   */
  public long millisUntil(String what, BooleanSupplier condition) {
    long start = timeline.now();
    until(what, condition);
    return (timeline.now() - start) / Timeline.MILLIS;
  }

  /** Runs until the future succeeds or fails, and returns the elapsed milliseconds. */
  public long millisUntil(Future<?> future) {
    return millisUntil("the future completes", future::isComplete);
  }

  /**
   * Runs until the future succeeds, and returns its result.
   *
   * @throws CompletionException if it fails: the cause alone would not show the line of the test
   */
  public <T> T await(Future<T> future) {
    millisUntil(future);
    if (future.failed()) {
      throw new CompletionException(future.cause());
    }
    return future.result();
  }

  /** Runs until the future fails, and returns the cause. */
  public Throwable failure(Future<?> future) {
    millisUntil(future);
    if (future.succeeded()) {
      throw new AssertionError("expected a failure, found " + future.result());
    }
    return future.cause();
  }
}
