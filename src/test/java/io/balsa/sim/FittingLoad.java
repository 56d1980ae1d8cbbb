package io.balsa.sim;

import io.balsa.sim.BulkLoad.Bottleneck;
import io.balsa.sim.BulkLoad.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Sends a steady load to a cluster whose capacity and latency change, and checks that no put fails
 * while the load takes less than half of the capacity. In some phases the load does not fit. After
 * each change, the cluster has a few seconds to adapt.
 */
final class FittingLoad {
  /** The longest commit for which flow control promises to serve a load that fits. */
  private static final int COMMIT_MILLIS_MAX = 700;

  private static final int QUICK_MILLIS_MAX = 50;
  private static final long JUDGED_MILLIS = 10_000;
  private static final long RECOVERY_MILLIS = 5_000;
  private static final long SLOW_RECOVERY_MILLIS = 45_000;
  private static final int ROUND_TRIP_MILLIS_MAX = 300; // More needs another election timeout.

  /**
   * One run.
   *
   * @param bytesPerSecond the load, which the members of the route share equally
   */
  record Scenario(Route route, long bytesPerSecond, int valueBytes, List<Capacity> phases) {
    static Scenario draw(Route route, Random random) {
      long bytesPerSecond = 300_000L + random.nextInt(1_700_000);
      int valueBytes = (int) (4_000 * Math.pow(32, random.nextDouble()));
      List<Capacity> phases = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        boolean isOverloaded = i < 2 && random.nextInt(4) == 0;
        double share = isOverloaded ? 2 : 0.05 + 0.43 * random.nextDouble();
        phases.add(drawPhase(route, bytesPerSecond, share, random));
      }
      return new Scenario(route, bytesPerSecond, valueBytes, phases);
    }

    private static Capacity drawPhase(Route route, long load, double share, Random random) {
      Bottleneck bottleneck = random.nextBoolean() ? Bottleneck.LINKS : Bottleneck.DISKS;
      int commitMillis = 8 + random.nextInt(random.nextInt(3) == 0 ? 20 : COMMIT_MILLIS_MAX - 8);
      int roundTrips = route == Route.LEADER ? 1 : 2;
      int roundTripMillis =
          Math.min(ROUND_TRIP_MILLIS_MAX, random.nextInt(commitMillis) / roundTrips);
      // A write waits for the batch that the disk is writing, and then for its own batch. A
      // follower's write can wait for a third batch. The batches' bytes take their share of the
      // disk's time.
      double batchMillis = (commitMillis - roundTrips * roundTripMillis) / (roundTrips + 1.0);
      double syncShare = bottleneck == Bottleneck.DISKS && share < 1 ? 1 - share : 1;
      return new Capacity(
          bottleneck, (long) (load / share), roundTripMillis, (long) (batchMillis * syncShare));
    }

    /**
     * Returns how long puts may fail at the start of a phase. A slow commit is hard to tell from a
     * queue if the member already has a backlog, as it has under overload or with slow commits.
     */
    long recoveryMillis(int phase) {
      boolean hadBacklog = phase > 0 && (!fits(phase - 1) || isSlow(phase - 1));
      return hadBacklog && fits(phase) && isSlow(phase) ? SLOW_RECOVERY_MILLIS : RECOVERY_MILLIS;
    }

    private boolean isSlow(int phase) {
      Capacity capacity = phases.get(phase);
      return capacity.roundTripMillis() + capacity.syncMillis() > QUICK_MILLIS_MAX;
    }

    boolean fits(int phase) {
      return 2 * bytesPerSecond < phases.get(phase).bytesPerSecond();
    }
  }

  private final Scenario scenario;
  private final ClientCluster cluster;

  FittingLoad(long seed, Scenario scenario) {
    this.scenario = scenario;
    this.cluster = new ClientCluster(seed, null, ClientCluster.loadOptions(1 << 30));
  }

  /**
   * Returns a line of figures.
   *
   * @throws Violation if a put has failed although the load fitted
   */
  String run() {
    List<SimMember> route = scenario.route().members(cluster.cluster);
    double putsPerSecond =
        (double) scenario.bytesPerSecond() / scenario.valueBytes() / route.size();
    List<SteadyWriter> writers = new ArrayList<>();
    for (SimMember member : route) {
      var client = cluster.client(cluster.linkTo(member));
      cluster.await(client.put("balsa/first", "on an idle and fast cluster"));
      writers.add(new SteadyWriter(cluster, client, scenario.valueBytes(), putsPerSecond));
    }

    List<Long> starts = new ArrayList<>(List.of(cluster.millis()));
    for (int i = 0; i < scenario.phases().size(); i++) {
      starts.add(starts.get(i) + scenario.recoveryMillis(i) + JUDGED_MILLIS);
    }
    writers.forEach(writer -> writer.writeUntil(starts.get(starts.size() - 1)));
    for (int i = 0; i < scenario.phases().size(); i++) {
      scenario.phases().get(i).applyTo(cluster.cluster);
      cluster.advance(starts.get(i + 1) - starts.get(i));
    }
    cluster.advance(ClientCluster.DEFAULT_TIMEOUT_MILLIS);

    for (int i = 0; i < scenario.phases().size(); i++) {
      if (scenario.fits(i)) {
        // A put that starts shortly before an overload may still be open when the overload begins.
        boolean endsInOverload = i + 1 < scenario.phases().size() && !scenario.fits(i + 1);
        long endMillis = starts.get(i + 1) - (endsInOverload ? RECOVERY_MILLIS : 0);
        judge(writers, i, starts.get(i) + scenario.recoveryMillis(i), endMillis);
      }
    }
    long slowestMillis =
        writers.stream().mapToLong(SteadyWriter::slowestMillis).max().orElseThrow();
    return "%s: slowest put %d ms".formatted(scenario, slowestMillis);
  }

  private void judge(List<SteadyWriter> writers, int phase, long fromMillis, long toMillis) {
    Map<String, Integer> failures = new TreeMap<>();
    writers.stream()
        .flatMap(writer -> writer.failures().stream())
        .filter(failure -> failure.startMillis() >= fromMillis && failure.startMillis() < toMillis)
        .forEach(failure -> failures.merge(failure.kind(), 1, Integer::sum));
    Violation.unless(
        failures.isEmpty(),
        "a load that fits has failed in phase %d: %s: %s",
        phase,
        failures,
        scenario);
  }
}
