package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Imports large values into a cluster whose links or disks cannot keep up, and checks what that
 * does to the other clients. On each member, a bystander holds a lock with the default TTL and
 * makes one small write at a time. The importing clients hold locks too.
 */
final class BulkLoad {
  private static final long LOAD_MILLIS = 20_000;
  private static final long PAUSE_MILLIS = 200;
  private static final String UNKNOWN = "unknown outcome";
  // A member tries a write for which it has room, even if the write's last attempt is very short.
  private static final double UNKNOWN_SHARE_MAX = 0.05;

  /** The resource whose rate is limited. */
  enum Bottleneck {
    LINKS,
    DISKS
  }

  /** The members through which the values are imported. */
  enum Route {
    LEADER,
    FOLLOWER,
    ALL;

    List<SimMember> members(Simulation world) {
      SimMember leader = world.leader();
      return switch (this) {
        case LEADER -> List.of(leader);
        case FOLLOWER -> world.members().stream().filter(each -> each != leader).limit(1).toList();
        case ALL -> List.copyOf(world.members());
      };
    }
  }

  /**
   * One run.
   *
   * @param connections the number of importing clients on each member of the route
   * @param inFlight the number of puts that each importing client keeps open
   * @param budgetBytes each member's memory budget; the load fills the queues of a small budget
   */
  record Scenario(
      Bottleneck bottleneck,
      Route route,
      long bytesPerSecond,
      long roundTripMillis,
      int valueBytes,
      int connections,
      int inFlight,
      long budgetBytes) {
    static Scenario draw(Bottleneck bottleneck, Route route, Random random) {
      int connections = random.nextBoolean() ? 1 : 8;
      return new Scenario(
          bottleneck,
          route,
          (bottleneck == Bottleneck.LINKS ? 600_000 : 1_500_000) + random.nextInt(500_000),
          random.nextInt(41),
          30_000 + random.nextInt(70_000),
          connections,
          (200 + random.nextInt(200)) / connections,
          random.nextInt(4) == 0 ? 64 << 20 : 1 << 30);
    }

    /** Returns how long a bystander's write may take. Each loaded member adds to the backlog. */
    long smallWriteMillisMax() {
      return route == Route.ALL ? 5_000 : 3_000;
    }

    /** Returns the share of the bottleneck's rate that must be acknowledged. */
    double goodputMin() {
      // A follower's batch crosses two links in turn, and a batch may wait for two disks in turn.
      return bottleneck == Bottleneck.LINKS && route != Route.FOLLOWER ? 0.8 : 0.45;
    }
  }

  private final Scenario scenario;
  private final ClientCluster cluster;
  private final Buffer value;
  private final List<BalsaLock> locks = new ArrayList<>();
  private final Map<String, Integer> failures = new TreeMap<>();
  private long endMillis;
  private long acknowledgedBytes;
  private long slowestSmallWriteMillis;
  private int failedSmallWrites;

  BulkLoad(long seed, Scenario scenario) {
    this.scenario = scenario;
    this.cluster =
        new ClientCluster(seed, null, ClientCluster.ampleOptions(scenario.budgetBytes()));
    this.value = Buffer.buffer(new byte[scenario.valueBytes()]);
  }

  /**
   * Returns a line of figures.
   *
   * @throws Violation that names every check that has failed
   */
  String run() {
    Simulation world = cluster.cluster;
    List<BalsaClient> bystanders = world.members().stream().map(this::lockHolder).toList();
    List<BalsaClient> importers = new ArrayList<>();
    for (SimMember member : scenario.route().members(world)) {
      for (int i = 0; i < scenario.connections(); i++) {
        importers.add(lockHolder(member));
      }
    }
    narrow(world);
    long term = world.leader().view().term();
    endMillis = cluster.millis() + LOAD_MILLIS;

    bystanders.forEach(this::writeSmallValues);
    for (BalsaClient importer : importers) {
      for (int i = 0; i < scenario.inFlight(); i++) {
        importValues(importer);
      }
    }
    cluster.advance(LOAD_MILLIS);

    return judge(world.leader() != null && world.leader().view().term() == term);
  }

  private BalsaClient lockHolder(SimMember member) {
    BalsaClient client = cluster.client(cluster.linkTo(member));
    locks.add(cluster.await(client.lock("lock" + locks.size())));
    return client;
  }

  private void narrow(Simulation world) {
    world.network.distanceNanos = scenario.roundTripMillis() * Timeline.MILLIS / 2;
    if (scenario.bottleneck() == Bottleneck.LINKS) {
      world.network.bytesPerSecond = scenario.bytesPerSecond();
    } else {
      world.members().forEach(member -> member.diskBytesPerSecond = scenario.bytesPerSecond());
    }
  }

  private void importValues(BalsaClient client) {
    client
        .put("balsa/import", value)
        .onSuccess(
            done -> {
              acknowledgedBytes += value.length();
              importValues(client);
            })
        .onFailure(
            failure -> {
              failures.merge(kindOf(failure), 1, Integer::sum);
              afterPause(() -> importValues(client));
            });
  }

  private static String kindOf(Throwable failure) {
    return failure instanceof RefusedException refused ? refused.kind() : UNKNOWN;
  }

  private void writeSmallValues(BalsaClient client) {
    long startMillis = cluster.millis();
    Future<?> write = client.put("balsa/small", "v");
    write.onComplete(
        done -> {
          failedSmallWrites += done.failed() ? 1 : 0;
          slowestSmallWriteMillis =
              Math.max(slowestSmallWriteMillis, cluster.millis() - startMillis);
          afterPause(() -> writeSmallValues(client));
        });
  }

  private void afterPause(Runnable action) {
    if (cluster.millis() < endMillis) {
      cluster.delay(PAUSE_MILLIS).onComplete(done -> action.run());
    }
  }

  private String judge(boolean hasSameLeader) {
    long lost = locks.stream().filter(lock -> lock.ended().isComplete()).count();
    double goodput = acknowledgedBytes * 1_000.0 / LOAD_MILLIS / scenario.bytesPerSecond();
    List<String> complaints = new ArrayList<>();
    if (lost > 0) {
      complaints.add("%d of %d locks are lost".formatted(lost, locks.size()));
    }
    if (!hasSameLeader) {
      complaints.add("the leader has changed");
    }
    if (goodput < scenario.goodputMin()) {
      complaints.add("too little goodput");
    }
    if (failures.containsKey(ErrorKinds.NO_LEADER)) {
      complaints.add("overload is reported as a missing leader");
    }
    int failed = failures.values().stream().mapToInt(Integer::intValue).sum();
    if (failures.getOrDefault(UNKNOWN, 0) > UNKNOWN_SHARE_MAX * failed) {
      complaints.add("too many unknown outcomes");
    }
    if (failedSmallWrites > 0 || slowestSmallWriteMillis > scenario.smallWriteMillisMax()) {
      complaints.add("the bystanders starve");
    }
    String figures =
        "%s: %d%% of the rate, failures %s, small writes within %d ms, %d of them failed"
            .formatted(
                scenario,
                Math.round(100 * goodput),
                failures,
                slowestSmallWriteMillis,
                failedSmallWrites);
    Violation.unless(complaints.isEmpty(), "%s: %s", complaints, figures);
    return figures;
  }
}
