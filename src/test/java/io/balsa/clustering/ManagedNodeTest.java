package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.MemberInfo;
import io.balsa.clustering.TestNodes.TestNode;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests clustered Vert.x nodes that run members with {@code membership=managed}. */
@Tag("extended")
class ManagedNodeTest {
  @TempDir private Path directory;
  @RegisterExtension private final TestNodes nodes = new TestNodes();
  private final List<String> seeds = Stream.generate(Ports::freeUrl).limit(3).toList();

  private BalsaOptions member(String name, String peerUrl) {
    return TestMember.small(directory.resolve(name))
        .setName(name)
        .setMembership("managed")
        .setSeeds(seeds)
        .setListenPeerUrl(peerUrl)
        .setListenClientUrls(List.of("none"));
  }

  private Future<TestNode> start(BalsaOptions member) {
    return nodes.start(BalsaClusterManager.member(member, nodes.options()));
  }

  private List<TestNode> found() {
    List<Future<TestNode>> starting =
        IntStream.range(0, 3)
            .mapToObj(i -> start(member("n" + i, seeds.get(i)).setFound("always")))
            .toList();
    List<TestNode> founders = starting.stream().map(Await::await).toList();
    until(() -> founders.stream().allMatch(node -> node.manager().isReady()));
    return founders;
  }

  @Test
  void aNodeWhoseMemberWaitsFailsWithItsReason() {
    BalsaClusterManager manager =
        BalsaClusterManager.member(
            member("n0", seeds.get(0)).setRequestTimeoutMillis(200),
            nodes.options().setJoinTimeoutMillis(8_000));

    try (LogLines log = LogLines.of(BalsaClusterManager.class.getPackage())) {
      assertThat(failure(nodes.start(manager)))
          .hasMessageContainingAll("cannot join cluster", "found");
      assertThat(log.find("WARN", "cannot join yet")).isNotEmpty();
    }
    assertThat(manager.isReady()).isFalse();
  }

  @Test
  void aFirstStartThatWaitsForTheOtherNodesLogsNoWarning() {
    try (LogLines warnings = LogLines.warningsOf("io.balsa");
        LogLines ofNodes = LogLines.of(BalsaClusterManager.class.getPackage())) {
      Future<TestNode> first =
          start(member("n0", seeds.get(0)).setFound("always").setRequestTimeoutMillis(1_000));
      until("the first node waits", () -> ofNodes.count("INFO", "waiting to join") > 0);

      Future<TestNode> second = start(member("n1", seeds.get(1)).setFound("always"));
      Future<TestNode> third = start(member("n2", seeds.get(2)).setFound("always"));
      await(Future.all(first, second, third));

      assertThat(ofNodes.find("WARN")).isEmpty();
      assertThat(warnings.find("WARN")).allMatch(LogLines::isAboutLoad);
    }
  }

  @Test
  void handsOverItsVoteBeforeItsVerticlesHaveStopped() {
    List<TestNode> founders = found();
    TestNode spare = await(start(member("spare", Ports.freeUrl())));
    until(spare.manager()::isReady);
    Promise<Void> drained = Promise.promise();
    await(founders.get(0).vertx().deployVerticle(new Draining(drained.future())));

    Future<Void> closed = founders.get(0).vertx().close();

    try {
      until(() -> voters(spare).equals(Set.of("n1", "n2", "spare")));
      assertThat(closed.isComplete()).isFalse();
    } finally {
      drained.complete();
    }
    await(closed);
    assertThat(await(await(spare.vertx().sharedData().getCounter("c")).incrementAndGet()))
        .isEqualTo(1);
  }

  private static Set<String> voters(TestNode node) {
    return await(node.manager().client().admin().members()).members().stream()
        .filter(member -> !member.learner())
        .map(MemberInfo::name)
        .collect(Collectors.toSet());
  }

  private record Draining(Future<Void> drained) implements Deployable {
    @Override
    public Future<?> deploy(Context context) {
      return Future.succeededFuture();
    }

    @Override
    public Future<?> undeploy(Context context) {
      return drained;
    }
  }
}
