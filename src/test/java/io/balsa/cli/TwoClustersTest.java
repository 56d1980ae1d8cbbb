package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests commands whose endpoints belong to two different clusters, at the same time or one after
 * the other.
 */
@Tag("extended")
class TwoClustersTest {
  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  /**
   * Repeats the command until it fails, because on a busy machine a response can arrive after the
   * call has stopped waiting for it.
   */
  private static Console failing(String... arguments) {
    return Await.value(
        "a failure",
        Duration.ofSeconds(30),
        () -> Optional.of(Console.run(arguments)).filter(console -> console.exitCode() != 0));
  }

  @Test
  void clientCommandsAreRefusedAndDiagnosisStillWorks() {
    List<TestMember> both =
        TestMember.start(
            vertx,
            List.of(
                TestMember.small(directory.resolve("one")).setName("one"),
                TestMember.small(directory.resolve("other")).setName("other")));
    both.forEach(TestMember::awaitReady);
    String endpoints = "--endpoints=" + both.get(0).url() + "," + both.get(1).url();
    String backup = directory.resolve("backup.db").toString();

    for (Console refused :
        List.of(
            failing("put", endpoints, "k", "v"),
            failing("lease", "list", endpoints),
            failing("snapshot", "save", endpoints, backup))) {
      assertThat(refused.exitCode()).isEqualTo(BalsaCommand.FAILED);
      assertThat(refused.err())
          .contains("different clusters", both.get(0).url(), both.get(1).url());
    }
    assertThat(Console.run("status", endpoints).exitCode()).isZero();
    assertThat(Console.run("doctor", endpoints).out())
        .contains(
            await(both.get(0).client().admin().members()).clusterId(),
            await(both.get(1).client().admin().members()).clusterId());
    both.forEach(TestMember::stop);
  }

  @Test
  void aClientGoesOnAfterRecover() {
    List<TestMember> old =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::small));
    BalsaClient client =
        BalsaClient.create(
            vertx,
            new BalsaClientOptions().setEndpoints(old.stream().map(TestMember::url).toList()));
    await(client.put("k", "before"));
    String idBefore = await(client.admin().members()).clusterId();
    old.forEach(TestMember::stop);

    assertThat(Console.run("recover", directory.resolve("n1").toString(), "--yes").exitCode())
        .isZero();
    TestMember recovered = TestMember.start(vertx, old.get(0).options());

    Await.never("a lost key", Duration.ofMillis(1_500), () -> await(client.get("k")) == null);
    assertThat(await(client.admin().members()).clusterId()).isNotEqualTo(idBefore);
    recovered.stop();
  }
}
