package io.balsa.cluster.membership;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BackgroundWriter;
import io.balsa.cluster.MemberStatus;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.kit.TimeLimits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leadership returns to the member with the highest priority, while a client writes. */
@Tag("slow")
class FavouriteLeaderTest {
  private static final Duration PROMISE = Duration.ofSeconds(30);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final Servers servers = new Servers();

  private TestCluster cluster;
  private ServerProcess far;
  private ServerProcess ordinary;
  private ServerProcess favourite;

  private void prepare() {
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), List.of()));
    far = cluster.members().get(0); // It would have the first turn in elections.
    ordinary = cluster.members().get(1);
    favourite = cluster.members().get(2);
    far.addOption("--leader-priority=0");
    favourite.addOption("--leader-priority=100");
  }

  private BackgroundWriter write() {
    BackgroundWriter writer = servers.closeLater(new BackgroundWriter(cluster));
    writer.start();
    writer.awaitProgress(200);
    return writer;
  }

  private void awaitLeader(ServerProcess expected, String when) {
    long since = System.nanoTime();
    until(
        expected + " leads " + when,
        TimeLimits.ARE_STRICT ? PROMISE : LIMIT,
        () -> expected.status().filter(MemberStatus::isLeader).isPresent());
    System.out.printf(
        "%s leads %d ms %s%n",
        expected, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since), when);
  }

  private static Answer moveLeader(ServerProcess asked, String to) {
    return asked.endpoint().post("/v1/leader", "{\"member\":\"" + to + "\"}");
  }

  private void finish(BackgroundWriter writer) {
    writer.awaitProgress(200);
    writer.finish();
    System.out.printf("the slowest write took %d ms%n", writer.longestMillis());
    cluster.awaitAgreement();
    cluster.members().forEach(each -> assertThat(each.alarms()).as("log of %s", each).isEmpty());
  }

  @Test
  void theFavouriteLeadsAgainWithin30SecondsOfItsReturnAndNoWriteIsLost() {
    prepare();
    cluster.start();
    awaitLeader(favourite, "after all are ready");
    BackgroundWriter writer = write();

    favourite.kill();
    awaitLeader(ordinary, "after the kill");
    writer.awaitProgress(200);
    favourite.start();
    favourite.awaitReady();
    awaitLeader(favourite, "after its return");

    finish(writer);
    assertThat(ordinary.logText())
        .contains("a voter has a higher priority, transferring leadership");
  }

  @Test
  void aMemberThatMustNotLeadIsPassedOverByOperatorsAndShutdowns() {
    prepare();
    cluster.start();
    awaitLeader(favourite, "after all are ready");
    BackgroundWriter writer = write();
    assertThat(far.endpoint().get("/v1/status").json().getInteger("leaderPriority")).isZero();

    assertThat(moveLeader(ordinary, "n1").text()).contains("n1 has leader priority 0");
    assertThat(moveLeader(far, "n2").isApplied()).isTrue();
    long term = ordinary.status().orElseThrow().term();
    for (int i = 0; i < 12; i++) {
      writer.awaitProgress(200); // A second or more each: longer than the favourite has to wait.
    }
    assertThat(cluster.leaderNow()).contains(ordinary);
    assertThat(ordinary.status().orElseThrow().term()).isEqualTo(term);

    assertThat(ordinary.terminate()).isZero();
    awaitLeader(favourite, "after the shutdown");

    finish(writer);
    assertThat(far.logText()).doesNotContain("became leader");
    assertThat(favourite.logText()).contains("requested by an operator, transferring leadership");
    assertThat(ordinary.logText()).contains("stopping, transferring leadership");
  }
}
