package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.clustering.TestNodes.TestNode;
import io.balsa.kit.LogLines;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the wait of a node that runs a member ends. {@link ClusterManagerTest} shows that it
 * has no limit by default.
 */
@Tag("extended")
class JoinWaitTest {
  private static final int ENDED_BY_SIGTERM = 143;

  @TempVertx private static Vertx vertx;
  @TempDir private Path directory;
  @RegisterExtension private final TestNodes nodes = new TestNodes();

  /** Returns the options of a member whose two peers never start. */
  private BalsaOptions lonely(String membership) {
    List<BalsaOptions> members =
        membership.equals("managed")
            ? TestNodes.managedFounders(directory)
            : TestMember.cluster(3, directory, TestMember::small);
    return members.getFirst().setRequestTimeoutMillis(200);
  }

  @Test
  void aLimitThatTheUserHasSetApplies() {
    BalsaClusterOptions limited = nodes.options().setJoinTimeoutMillis(1_000);

    assertThat(failure(nodes.start(BalsaClusterManager.member(lonely("manual"), limited))))
        .hasMessageContainingAll("cannot join cluster", "within 1000 ms");
  }

  @ParameterizedTest
  @ValueSource(strings = {"managed", "manual"})
  void leavingEndsTheWaitAndAllThreadsOfTheProcess(String membership) {
    Subprocess process = waitingProcess(membership);

    process.tellNoMore();

    process.expect("not started: this node has left the cluster");
    assertThat(process.output().join().ok()).doesNotContain("ERROR io.balsa", "ERROR Balsa");
  }

  @Test
  void sigtermEndsTheWaitingProcess() {
    Subprocess process = waitingProcess("managed");

    process.end();

    assertThat(process.output().join().exitCode()).isEqualTo(ENDED_BY_SIGTERM);
  }

  private Subprocess waitingProcess(String membership) {
    String options = lonely(membership).toJson().encode();
    ProcessBuilder java =
        Subprocess.java("-XX:TieredStopAtLevel=1", WaitingProgram.class.getName(), options);
    Subprocess process = new Subprocess(java.redirectErrorStream(true));
    process.expect("is waiting");
    return process;
  }

  /**
   * Starts a node with the member's options in its argument, and leaves at the end of its input.
   */
  static final class WaitingProgram {
    public static void main(String[] arguments) throws IOException {
      BalsaClusterManager manager =
          BalsaClusterManager.member(new BalsaOptions(new JsonObject(arguments[0])));
      try (LogLines log = LogLines.of(BalsaClusterManager.class.getPackage())) {
        new TestNodes()
            .start(manager)
            .onFailure(failure -> System.out.println("not started: " + failure.getMessage()));
        until(() -> log.count("INFO", "waiting to join") > 0);
      }
      System.out.println("is waiting");
      System.in.readAllBytes();
      manager.leave(Promise.promise());
    }
  }

  @Test
  void aNodeWaitsForSpaceWhileItsMemberServesTheDeletion() {
    BalsaOptions options = TestMember.small(directory);
    try (LogLines log = LogLines.of(BalsaClusterManager.class.getPackage())) {
      Future<TestNode> starting = startWithAFullStore(options, log);

      String url = options.toJson().getJsonArray("listenClientUrls").getString(0);
      BalsaClient operator = BalsaClient.create(vertx, TestNodes.clientOf(url));
      await(operator.deletePrefix(Buffer.buffer("ballast/")));

      assertThat(await(starting).manager().getNodes()).hasSize(1);
      await(operator.close());
    }
  }

  @Test
  void theWaitEndsWhenTheMemberDoes() throws IOException {
    Path data = directory.resolve("data");
    try (LogLines log = LogLines.of(BalsaClusterManager.class.getPackage())) {
      Future<TestNode> starting = startWithAFullStore(TestMember.small(data), log);

      Files.move(data, directory.resolve("lost"));

      assertThat(failure(starting)).hasMessageContaining("the node's member has ended");
    }
  }

  /** Returns when the node has logged that it waits for space. */
  private Future<TestNode> startWithAFullStore(BalsaOptions options, LogLines log) {
    TestMember before = TestMember.start(vertx, options);
    for (int i = 0; i < 15; i++) {
      await(before.client().put("ballast/" + i, "x".repeat(90_000)));
    }
    before.stop();
    Future<TestNode> starting =
        nodes.start(
            BalsaClusterManager.member(options.setQuotaBackendBytes(1 << 20), nodes.options()));
    until("the node says why it waits", () -> log.count("INFO", "waiting to join", "quota") > 0);
    return starting;
  }
}
