package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs one production client with the default timeout against three simulated members, in virtual
 * time. Tests control the link between them.
 */
final class LinkWorld {
  static final long TIMEOUT_MILLIS = 7_000;

  final Simulation cluster;
  final Timeline timeline;
  final ClientScheduler scheduler;
  final ClientLink link;
  final BalsaClient client;

  /** Returns when the cluster has a leader. */
  LinkWorld(long seed, int endpoints) {
    cluster = Simulation.ofNoFaults(seed, ClientCluster.ampleOptions(), null);
    timeline = cluster.timeline;
    scheduler = ClientScheduler.exact(timeline, seed);
    link = new ClientLink(timeline, scheduler, "client", seed, TIMEOUT_MILLIS, endpoints);
    link.connectTo(cluster);
    client = InternalClient.over(scheduler, link);
    cluster.startMembers();
    advance(10_000);
  }

  long millis() {
    return timeline.now() / Timeline.MILLIS;
  }

  void advance(long millis) {
    timeline.runUntil(timeline.now() + millis * Timeline.MILLIS);
  }

  /** Returns the milliseconds that have passed; fails after a virtual minute. */
  long until(BooleanSupplier condition) {
    long start = millis();
    while (!condition.getAsBoolean()) {
      Violation.unless(millis() - start < 60_000, "not within a minute");
      advance(1);
    }
    return millis() - start;
  }

  /** Runs until the call has succeeded. */
  <T> T await(Future<T> call) {
    until(call::isComplete);
    Violation.unless(call.succeeded(), "%s", call);
    return call.result();
  }

  /** Runs until the calls have ended, and counts them by "ok" or the class of their failure. */
  Map<String, Long> outcomes(Collection<? extends Future<?>> calls) {
    until(Future.join(List.copyOf(calls))::isComplete);
    return calls.stream()
        .collect(
            Collectors.groupingBy(
                call -> call.succeeded() ? "ok" : call.cause().getClass().getSimpleName(),
                TreeMap::new,
                Collectors.counting()));
  }
}
