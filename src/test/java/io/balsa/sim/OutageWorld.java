package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.ServiceInstance;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.data.Bytes;
import io.balsa.engine.RaftInput;
import io.balsa.mvcc.command.KeyValue;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Random;

/**
 * Plays outages of a cluster under a registry with the production client. In each outage, one
 * instance lives on and another has just died.
 *
 * <p>The living instance reconnects at some time within the grace, and must keep its key unless the
 * leader changes again before that. The dead instance may stay for one TTL after its lease is due,
 * counting only the time in which the cluster has a leader.
 */
final class OutageWorld {
  /** Why the cluster cannot renew leases. */
  enum Outage {
    ALL_KILLED,
    POWER_LOST,
    MAJORITY_KILLED,
    SPLIT,
    ALL_PAUSED
  }

  private static final long GRACE_MILLIS = 10_000;
  private static final long RECONNECT_MILLIS = 1_500; // The client's backoff, and a renewal.
  private static final long NOTICED_PAUSE_MILLIS = 3_100;
  private static final long EXPIRY_MILLIS = 700; // Each leader needs a tick and a commit.
  private static final long STEP_MILLIS = 20;
  private static final long WAIT_MILLIS_MAX = 300_000;

  private final Random random;
  private final ClientCluster clients;
  private final Simulation cluster;
  private final long ttlSeconds;
  private final FaultyLink living;
  private int deaths;
  private int keptKeys;

  OutageWorld(long seed, int members, long ttlSeconds) {
    this.random = new Random(seed);
    this.clients = new ClientCluster(seed, null, ClientCluster.ampleOptions().withMembers(members));
    this.cluster = clients.cluster;
    this.ttlSeconds = ttlSeconds;
    this.living = clients.faultyLink();
    register(clients.client(living), "living");
  }

  /** Returns after how many outages the living instance had to keep its key, and did. */
  int keptKeys() {
    return keptKeys;
  }

  /**
   * Plays one outage, and returns when the dead instance has left and the cluster is well.
   *
   * @param isRestless whether elections and restarts go on after the outage
   */
  void play(Outage outage, long millis, boolean isRestless) {
    clients.advance(random.nextLong(ttlSeconds * 1_000));
    String dead = "dead" + ++deaths;
    FaultyLink dying = clients.faultyLink();
    register(clients.client(dying), dead);
    long dueMillis = clients.millis() + ttlSeconds * 1_000;
    dying.close();
    clients.advance(200); // The members write down when the lease was granted.
    long created = item("living").createRevision();
    long termBefore = leadingTerm();

    begin(outage, millis);
    clients.advance(millis);
    cluster.network.heal();
    living.renewals = FaultyLink.Fault.NOT_SENT;
    clients.until("a leader", () -> leadingTerm() != 0);
    if (outage == Outage.POWER_LOST) { // The members do not know how long they were down.
      dueMillis = clients.millis() + ttlSeconds * 1_000;
    }
    long firstTerm = leadingTerm();
    boolean hasGrace =
        firstTerm != termBefore || (outage == Outage.ALL_PAUSED && millis >= NOTICED_PAUSE_MILLIS);
    long graceMillis = Math.min(GRACE_MILLIS, ttlSeconds * 1_000);
    long awayMillis = hasGrace ? random.nextLong(graceMillis - RECONNECT_MILLIS) : 0;
    clients.delay(awayMillis).onSuccess(none -> living.renewals = FaultyLink.Fault.NONE);
    if (isRestless) {
      unsettleWhileListed(dead);
    }
    Future<Long> termAtRenewal =
        clients.delay(awayMillis + RECONNECT_MILLIS).map(none -> leadingTerm());

    awaitExpiry(dead, dueMillis);
    clients.until("the cluster is well", () -> cluster.unsettled().isEmpty());
    clients.advance(ttlSeconds * 1_000 + 2 * RECONNECT_MILLIS);
    Violation.unless(item("living") != null, "the living instance has not come back");
    if (clients.await(termAtRenewal) == firstTerm) {
      Violation.unless(
          item("living").createRevision() == created,
          "%s for %d ms unlisted an instance that came back %d ms after the leader",
          outage,
          millis,
          awayMillis);
      keptKeys++;
    }
  }

  private void begin(Outage outage, long millis) {
    long spared = outage == Outage.MAJORITY_KILLED ? 1L + random.nextInt(3) : 0;
    for (SimMember member : cluster.members()) {
      member.downUntil = cluster.timeline.now() + millis * Timeline.MILLIS;
      switch (outage) {
        case ALL_KILLED, MAJORITY_KILLED -> {
          if (member.id != spared) {
            member.end(-1);
          }
        }
        case POWER_LOST -> member.end(random.nextDouble());
        case SPLIT -> cluster.members().forEach(other -> cluster.network.cut(member.id, other.id));
        case ALL_PAUSED -> member.pause(millis * Timeline.MILLIS);
      }
    }
  }

  /** Ends each leader's term soon after it has had the time to commit something. */
  private void unsettleWhileListed(String instance) {
    long term = leadingTerm();
    clients
        .delay(EXPIRY_MILLIS + random.nextInt(2_500))
        .onSuccess(
            none -> {
              if (item(instance) == null) {
                return;
              }
              if (term != 0 && term == leadingTerm()) {
                switch (random.nextInt(3)) {
                  case 0 -> cluster.leader().toRaft(new RaftInput.TransferLeader(0));
                  case 1 -> cluster.leader().end(-1);
                  default -> cluster.running().forEach(member -> member.end(-1));
                }
              }
              unsettleWhileListed(instance);
            });
  }

  private void awaitExpiry(String dead, long dueMillis) {
    long limitMillis = clients.millis() + WAIT_MILLIS_MAX;
    long ledMillis = 0;
    while (item(dead) != null) {
      clients.advance(STEP_MILLIS);
      boolean isServed =
          leadingTerm() != 0 && cluster.running().size() > cluster.members().size() / 2;
      ledMillis += isServed && clients.millis() > dueMillis ? STEP_MILLIS : 0;
      Violation.unless(
          ledMillis <= ttlSeconds * 1_000 + EXPIRY_MILLIS && clients.millis() < limitMillis,
          "a dead instance with a TTL of %d s is listed after leaders have had %d ms to end it",
          ttlSeconds,
          ledMillis);
    }
  }

  /** Returns 0 while there is no leader. */
  private long leadingTerm() {
    SimMember leader = cluster.leader();
    return leader == null ? 0 : leader.node().term();
  }

  private void register(BalsaClient client, String id) {
    ServiceInstance instance = new ServiceInstance(id, "host", 80, new JsonObject());
    clients.await(client.service("web").register(instance, ttlSeconds));
  }

  private KeyValue item(String id) {
    return cluster.oracle.itemAt(Bytes.utf8("balsa/service/web/" + id), cluster.oracle.revision());
  }
}
