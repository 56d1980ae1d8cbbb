package io.balsa.growth;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.fail;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.clustering.BalsaClusterManager;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Holders;
import io.balsa.kit.Shelf;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repeats the public calls on long-lived objects, and compares the live objects, timers and threads
 * after n and after 10 n rounds. {@link GrowthCoverageTest} checks that no method is left out.
 */
abstract class GrowthCases {
  private static final int PERIODS_MAX = 4;

  @TempVertx Vertx vertx;
  @TempDir Path directory;

  /** Checks calls that only look at an object, or create a handle. */
  void checkGetters(Executable... round) throws Throwable {}

  /** Checks calls that send a request. */
  void checkRequests(Executable round) throws Throwable {}

  @ParameterizedTest(name = "remote: {0}")
  @ValueSource(booleans = {false, true})
  void jdkApiKeepsNothing(boolean isRemote) throws Throwable {
    MemberSettings settings =
        new MemberSettings().listenClientUrls("http://127.0.0.1:0").addMachine(new Shelf());
    try (BalsaMember member = BalsaMember.startTemporary(settings)) {
      String url = "http://127.0.0.1:" + member.clientPorts().get(0);
      try (BalsaStore store = isRemote ? BalsaStore.connect(url) : member) {
        JdkCalls calls = new JdkCalls(store);
        checkGetters(calls::getters, () -> JdkCalls.getters(member));
        checkRequests(calls::round);
        if (isRemote) {
          checkRequests(() -> JdkCalls.announceStop(member, store));
        }
        calls.release();
      }
    }
  }

  @ParameterizedTest(name = "remote: {0}")
  @ValueSource(booleans = {false, true})
  void vertxApiKeepsNothing(boolean isRemote) throws Throwable {
    BalsaOptions options = TestMember.options(directory).addMachine(new Shelf());
    TestMember member = TestMember.start(vertx, options);
    BalsaClient client =
        isRemote
            ? BalsaClient.create(
                vertx, new BalsaClientOptions().setEndpoints(List.of(member.url())))
            : member.client();
    try {
      member.awaitReady();
      VertxCalls calls = new VertxCalls(vertx, client);
      checkGetters(calls::getters, () -> VertxCalls.getters(member.balsa()));
      checkRequests(calls::round);
      if (isRemote) {
        checkRequests(() -> VertxCalls.announceStop(member.balsa()));
      }
    } finally {
      await(Holders.unawaited(client).close());
      member.stop();
    }
  }

  @Test
  void clusterManagerKeepsNothing() throws Throwable {
    BalsaClusterManager manager = BalsaClusterManager.member(TestMember.options(directory));
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setHost("127.0.0.1");
    Vertx node = await(Vertx.builder().with(options).withClusterManager(manager).buildClustered());
    try {
      ClusterCalls calls = new ClusterCalls(node, manager);
      checkGetters(calls::getters);
      checkRequests(calls::round);
    } finally {
      await(node.close());
    }
  }

  /**
   * Fails if some class gains an object in every second round after the first n.
   *
   * <p>The JVM links code lazily, and pools and caches fill up. Such growth ends, but a leak does
   * not. So a class that has grown is watched for further periods of 9 n rounds, and must grow in
   * each of them.
   */
  static void assertNoGrowth(int n, Pattern ignoredClasses, Executable... round) throws Throwable {
    assertNoGrowth(n, ignoredClasses, Duration.ZERO, round);
  }

  /** Like the method above, but allows objects that go away by themselves within the grace time. */
  static void assertNoGrowth(int n, Pattern ignoredClasses, Duration grace, Executable... round)
      throws Throwable {
    repeat(n, round);
    Census before = Census.take();
    Census beforeLast = before;
    Map<String, Long> suspects = Map.of();
    for (int period = 0; period < PERIODS_MAX; period++) {
      repeat(9 * n, round);
      Census after = Census.take();
      Map<String, Long> growth = after.growthSince(before, 9 * n / 2);
      growth.keySet().removeIf(ignoredClasses.asMatchPredicate());
      if (period > 0) {
        growth.keySet().retainAll(suspects.keySet());
      }
      if (growth.isEmpty()) {
        return;
      }
      suspects = growth;
      beforeLast = before;
      before = after;
    }
    long graceEndNanos = System.nanoTime() + grace.toNanos();
    while (!suspects.isEmpty() && System.nanoTime() - graceEndNanos < 0) {
      suspects.keySet().retainAll(Census.take().growthSince(beforeLast, 9 * n / 2).keySet());
    }
    if (!suspects.isEmpty()) {
      fail("each %d rounds left this many objects behind: %s", 9 * n, suspects);
    }
  }

  private static void repeat(int rounds, Executable... round) throws Throwable {
    for (int i = 0; i < rounds; i++) {
      for (Executable calls : round) {
        calls.execute();
      }
    }
  }
}
