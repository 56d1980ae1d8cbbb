package io.balsa.cluster.upgrade;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rolls a cluster from 0.11.0, back and forth, while it takes expiring keys and additions. */
@Tag("slow")
@Tag("upgrade")
class ExpiryUpgradeTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Servers servers = new Servers();

  private TestCluster cluster;
  private int days;

  @Test
  void theNewRulesBeginWithTheLastMember() {
    Path released = Release.V0_11_0.jar();
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), List.of()));
    List<ServerProcess> members = cluster.members();
    members.forEach(member -> member.start(released));
    members.forEach(ServerProcess::awaitReady);
    writeAtEachMember(false);

    for (ServerProcess member : members.subList(0, 2)) {
      restart(member, member::start);
      writeAtEachMember(false);
    }
    ServerProcess first = members.getFirst();
    restart(first, () -> first.start(released));
    writeAtEachMember(false);
    restart(first, first::start);
    restart(members.getLast(), members.getLast()::start);
    until("the version is 8", LIMIT, () -> members.stream().allMatch(each -> version(each) == 8));
    int ordinary = days;
    writeAtEachMember(true);

    assertThat(days).isEqualTo(ordinary + 3);
    until("only the key's lease was added", LIMIT, () -> leaseCount(first) == ordinary + 1);
    cluster.awaitAgreement();
    members.forEach(member -> assertThat(member.alarms()).as("log of %s", member).isEmpty());
  }

  private static void restart(ServerProcess member, Runnable start) {
    member.terminate();
    start.run();
    member.awaitReady();
  }

  /** Each put comes from a new client of this build, and takes a new lease. */
  private void writeAtEachMember(boolean keepsLease) {
    cluster.awaitAgreement();
    for (ServerProcess member : cluster.members()) {
      try (BalsaStore store =
          BalsaStore.connect("http://" + member.endpoint().base().getAuthority())) {
        store.put("calls", "0", Duration.ofDays(++days));
        member.endpoint().post("/v1/add", JsonObject.of("key", "calls", "delta", 1).encode());

        Item item = store.get("calls").orElseThrow();
        assertThat(item.text()).isEqualTo("1");
        assertThat(item.leaseId().isPresent()).isEqualTo(keepsLease);
      }
    }
    cluster.awaitAgreement();
  }

  private static int version(ServerProcess member) {
    return member.endpoint().get("/v1/status").json().getInteger("clusterVersion");
  }

  private static int leaseCount(ServerProcess member) {
    return member.endpoint().get("/v1/leases").json().getJsonArray("leases").size();
  }
}
