package io.balsa.cluster.locks;

import static io.balsa.kit.Await.never;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures what {@link IdleClients} cost three members, with this build and with the last release.
 * {@code src/test/run many-jobs} runs it.
 */
class IdleJobsCost {
  private static final int WINDOWS = Integer.getInteger("idle.windows", 3);
  // An idle job reads its keys once in this time.
  private static final Duration WINDOW = Duration.ofSeconds(Integer.getInteger("idle.seconds", 50));

  /** The open watches, and the medians of the windows. */
  private record Cost(long watches, long trafficBytes, long cpuMillis) {}

  @RegisterExtension final Servers servers = new Servers();

  @TempVertx private Vertx vertx;

  @Test
  void eachIdleClientHasOneWatch() {
    Cost reference = measure("last-release", Release.newest().jar());
    Cost current = measure("this-build", BalsaJar.jar());

    System.out.printf(
        "this build takes %.2f times the CPU of the last release, on %d cores%n",
        (double) current.cpuMillis() / reference.cpuMillis(),
        Runtime.getRuntime().availableProcessors());
    assertThat(current.watches()).isEqualTo(IdleClients.CLIENTS);
  }

  private Cost measure(String name, Path jar) {
    // This is the default. The tests' shorter limit would add the watchdog's CPU to both figures.
    List<String> jvmOptions = List.of("-Dbalsa.blockedMillis=500");
    try (TestCluster cluster =
        TestCluster.prepare(3, servers.directory().resolve(name), jvmOptions, List.of())) {
      cluster.members().forEach(member -> member.start(jar));
      cluster.members().forEach(ServerProcess::awaitReady);
      List<FaultyProxy> proxies = // They count the clients' traffic.
          cluster.endpoints().stream()
              .map(endpoint -> FaultyProxy.start(vertx, endpoint.base().getPort()))
              .toList();
      Subprocess clients = startClients(jar, proxies);
      try {
        clients.expect(IdleClients.READY);
        idle(cluster); // Lets the JIT compiler finish.
        return measureWindows(name, cluster, proxies);
      } finally {
        clients.tellNoMore();
        clients.output().join().ok();
        proxies.forEach(FaultyProxy::stop);
      }
    }
  }

  private static Subprocess startClients(Path jar, List<FaultyProxy> proxies) {
    ProcessBuilder java = new ProcessBuilder(System.getProperty("java.home") + "/bin/java");
    java.command().addAll(BalsaJar.JVM_OPTIONS);
    String classPath = jar + File.pathSeparator + Path.of("target", "test-classes");
    java.command().addAll(List.of("-cp", classPath, IdleClients.class.getName()));
    proxies.forEach(proxy -> java.command().add(proxy.url()));
    return new Subprocess(java);
  }

  private static Cost measureWindows(String name, TestCluster cluster, List<FaultyProxy> proxies) {
    List<Long> traffic = new ArrayList<>();
    List<Long> cpu = new ArrayList<>();
    for (int window = 0; window < WINDOWS; window++) {
      long bytesBefore = trafficBytes(proxies);
      long millisBefore = cpuMillis(cluster);
      idle(cluster);
      cpu.add(cpuMillis(cluster) - millisBefore);
      traffic.add(trafficBytes(proxies) - bytesBefore);
    }
    long watches = cluster.members().stream().mapToLong(ServerProcess::watches).sum();
    Cost cost = new Cost(watches, median(traffic), median(cpu));
    System.out.printf(
        "%s: %d idle clients, %d watches; in %d s: %d kB of traffic, %d ms of CPU, the median of %s%n",
        name,
        IdleClients.CLIENTS,
        watches,
        WINDOW.toSeconds(),
        cost.trafficBytes() / 1_000,
        cost.cpuMillis(),
        cpu);
    return cost;
  }

  private static void idle(TestCluster cluster) {
    never("a member exits", WINDOW, () -> cluster.running().size() < cluster.members().size());
  }

  private static long cpuMillis(TestCluster cluster) {
    return cluster.members().stream()
        .map(member -> ProcessHandle.of(member.pid()).orElseThrow().info())
        .mapToLong(process -> process.totalCpuDuration().orElseThrow().toMillis())
        .sum();
  }

  private static long trafficBytes(List<FaultyProxy> proxies) {
    return proxies.stream().mapToLong(FaultyProxy::relayedBytes).sum();
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }
}
