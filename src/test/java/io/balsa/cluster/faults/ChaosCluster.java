package io.balsa.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Alarms;
import io.balsa.cluster.MemberStatus;
import io.balsa.cluster.Place;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A cluster that is open to as many faults of {@link Chaos} as this machine allows.
 *
 * @param network that the members are in; without one, nothing is cut
 * @param diskOfLast that the last member has its data on; without one, none fills
 */
public record ChaosCluster(
    TestCluster cluster, Optional<Network> network, Optional<SmallDisk> diskOfLast) {
  private static final int DISK_MEGABYTES = 512;

  /** Frequent snapshots, so that faults meet them. */
  private static final List<String> OPTIONS =
      List.of("--snapshot-count", "100", "--history-bytes", "67108864");

  /** Starts the members with further options, and waits until they are quiet. */
  public static ChaosCluster start(Servers servers, int size, String... more) {
    Optional<SmallDisk> diskOfLast =
        SmallDisk.mount(servers.directory().resolve("n" + size).resolve("data"), DISK_MEGABYTES);
    diskOfLast.ifPresent(servers::closeLater);
    Optional<Network> network = Network.open(size);
    network.ifPresent(servers::closeLater);
    List<Place> places = network.map(Network::places).orElse(Collections.nCopies(size, Place.HERE));
    List<String> options = new ArrayList<>(OPTIONS);
    options.addAll(List.of(more));
    TestCluster cluster =
        servers.closeLater(TestCluster.prepare(places, servers.directory(), List.of(), options));
    cluster.start();
    cluster.awaitQuiet();
    return new ChaosCluster(cluster, network, diskOfLast);
  }

  /** Waits until all members are ready and have applied the same; their hashes must be equal. */
  public MemberStatus awaitAllEqual() {
    assertThat(cluster.running()).isEqualTo(cluster.members());
    cluster.members().forEach(ServerProcess::awaitReady);
    return cluster.awaitAgreement();
  }

  public long snapshotsInstalled() {
    return cluster.members().stream()
        .flatMap(member -> member.logText().lines())
        .filter(line -> line.contains("snapshot installed"))
        .count();
  }

  public void assertNoStackTraces() {
    for (ServerProcess member : cluster.members()) {
      assertThat(member.logText().lines().filter(ChaosCluster::isTraceOfOurs))
          .as("log of %s", member)
          .isEmpty();
    }
  }

  /** A process that was stopped by us finds its loops blocked. */
  private static boolean isTraceOfOurs(String line) {
    return Alarms.STACK_TRACE.matcher(line).find() && !Alarms.isBlockedLoop(line);
  }
}
