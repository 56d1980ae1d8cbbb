package io.balsa.discovery;

import com.hazelcast.core.HazelcastInstance;
import io.balsa.threads.OwnThreads;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovery by Hazelcast, which is started again whenever it fails. That is usual in an upgrade:
 * Hazelcast members refuse one of another minor version, until the last of them has stopped.
 *
 * <p>A thread of its own makes all calls of Hazelcast, which may block. Any thread.
 */
public final class HazelcastDiscovery implements Discovery {
  private static final Logger LOG = LoggerFactory.getLogger(HazelcastDiscovery.class);
  // By then it has joined the others or given up, even on a busy machine.
  private static final long START_SECONDS_MAX = 90;
  private static final long CLOSE_SECONDS_MAX = 5;
  private static final long LOOK_MILLIS = 500;
  private static final int PAUSE_LOOKS_MAX = 32;

  private final Callable<Presence> opener;
  private final long lookMillis;
  private final CompletableFuture<HazelcastDiscovery> tried = new CompletableFuture<>();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile Presence presence; // Null while Hazelcast is down.
  private volatile List<Sighting> sightings = List.of();
  private volatile String failure = "it has not joined within " + START_SECONDS_MAX + " s";
  private volatile boolean isFailureTransient = true;

  private HazelcastDiscovery(Callable<Presence> opener, long lookMillis) {
    this.opener = opener;
    this.lookMillis = lookMillis;
  }

  /**
   * Starts Hazelcast and joins its cluster, which takes some seconds. The caller must {@link
   * #close} the result.
   *
   * @param self the name and addresses that the others see
   * @return succeeds after the first attempt, also if that ended in a {@link #failure}; fails at
   *     once if the application does not have Hazelcast
   */
  public static Future<HazelcastDiscovery> start(
      Vertx vertx, HazelcastOptions options, Sighting self) {
    try {
      Class<?> hazelcast =
          Class.forName(
              "com.hazelcast.core.Hazelcast", false, HazelcastDiscovery.class.getClassLoader());
      // Balsa may be on the module path, and Hazelcast on the class path.
      HazelcastDiscovery.class.getModule().addReads(hazelcast.getModule());
    } catch (ClassNotFoundException missing) {
      return Future.failedFuture(
          new IllegalStateException(
              "discovery: found hazelcast, but the application does not have Hazelcast: add the"
                  + " dependency com.hazelcast:hazelcast (on the module path also 'requires"
                  + " com.hazelcast.core'), or list the members in initialCluster"));
    }
    return start(vertx, new Opener(options, self), LOOK_MILLIS);
  }

  static Future<HazelcastDiscovery> start(Vertx vertx, Callable<Presence> opener, long lookMillis) {
    HazelcastDiscovery discovery = new HazelcastDiscovery(opener, lookMillis);
    OwnThreads.create("balsa-hazelcast", discovery::run).start();
    return Future.fromCompletionStage(
        discovery.tried.completeOnTimeout(discovery, START_SECONDS_MAX, TimeUnit.SECONDS),
        vertx.getOrCreateContext());
  }

  /** Uses the Hazelcast of the application, or starts one. */
  private static final class Opener implements Callable<Presence> {
    private final HazelcastOptions options;
    private final Sighting self;
    private boolean wasShared; // Then the port is the application's, even while it is free.

    Opener(HazelcastOptions options, Sighting self) {
      this.options = options;
      this.self = self;
    }

    @Override
    public Presence call() throws Exception {
      HazelcastNode.chooseLogging();
      Optional<HazelcastInstance> shared = SharedHazelcast.find(options);
      if (shared.isPresent()) {
        wasShared = true;
        LOG.info(
            "using the Hazelcast of the application, with its own network settings port={}",
            SharedHazelcast.port(shared.get()));
        return new SharedHazelcast(shared.get(), options.clusterName(), self);
      }
      if (wasShared) {
        throw new IllegalStateException("the Hazelcast of the application has stopped");
      }
      if (!options.canJoin()) {
        throw new IllegalStateException(
            "the application runs no Hazelcast: start it first, or set hazelcastMembers or"
                + " hazelcastJoin");
      }
      return HazelcastNode.start(options, self);
    }
  }

  private void run() {
    try {
      int pauseLooks = 1;
      do {
        pauseLooks = attend() ? 1 : Math.min(2 * pauseLooks, PAUSE_LOOKS_MAX);
      } while (pause(pauseLooks));
    } finally {
      closed.complete(null);
    }
  }

  /** Joins, and looks until this is closed or Hazelcast fails; returns whether it ever worked. */
  private boolean attend() {
    boolean hasWorked = false;
    try {
      presence = opener.call();
      do {
        sightings = presence.look();
        if (!hasWorked && tried.isDone()) {
          LOG.info("discovery works again");
        }
        hasWorked = true;
        failure = null;
        tried.complete(this);
      } while (pause(1));
    } catch (Throwable e) { // Also a linkage error: the member can go on without Hazelcast.
      String reason = e instanceof Error || e.getMessage() == null ? e.toString() : e.getMessage();
      if (!reason.equals(failure) && closing.getCount() > 0) {
        LOG.warn("discovery is down, retrying reason=\"{}\"", reason);
      }
      isFailureTransient = e instanceof NotAdmittedException;
      failure = reason;
    }
    leave();
    tried.complete(this);
    return hasWorked;
  }

  private void leave() {
    Presence left = presence;
    presence = null;
    sightings = List.of();
    try {
      if (left != null) {
        left.leave();
      }
    } catch (RuntimeException e) { // The others lose sight of this member in some seconds.
      LOG.warn("cannot leave Hazelcast reason=\"{}\"", e.toString());
    }
  }

  /** Waits; false if this is closed. */
  private boolean pause(int looks) {
    try {
      return !closing.await(looks * lookMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public List<Sighting> sightings() {
    return sightings;
  }

  @Override
  public Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public boolean isFailureTransient() {
    return isFailureTransient;
  }

  /**
   * A new Vert.x whose event bus is clustered by this Hazelcast. Close it before this discovery.
   *
   * @return fails while Hazelcast is down: a Vert.x cannot be clustered later
   */
  public Future<Vertx> clusteredVertx(VertxOptions options) {
    return presence instanceof HazelcastNode node
        ? node.clusteredVertx(options)
        : Future.failedFuture(
            new IllegalStateException(
                "event-bus=clustered needs Hazelcast, which is down: "
                    + failure
                    + "; with event-bus=local a member that has data starts without it"));
  }

  /** Leaves Hazelcast. A start of it that takes longer is not awaited, and is undone at its end. */
  public Future<Void> close() {
    closing.countDown();
    return Future.fromCompletionStage(
        closed.completeOnTimeout(null, CLOSE_SECONDS_MAX, TimeUnit.SECONDS));
  }
}
