package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.spi.InternalClient;
import io.balsa.client.watch.FirstQuorum;
import io.balsa.jdk.Stores.Running;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which subscriptions wait for a quorum, in a cluster that needs both of its members. */
@Tag("extended")
class FirstQuorumTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String WAITING = "waiting for this member's first quorum";

  @TempVertx private static Vertx vertx;
  @TempDir private Path directory;

  private final List<String> peerUrls = List.of(Ports.freeUrl(), Ports.freeUrl());
  private final List<Integer> values = new CopyOnWriteArrayList<>();
  private final LogLines log = LogLines.of(FirstQuorum.class.getPackage());

  @AfterEach
  void closeLog() {
    log.close();
  }

  private MemberSettings managed(int index) {
    return new MemberSettings()
        .managed(peerUrls.toArray(String[]::new))
        .name("n" + index)
        .listenPeerUrl(peerUrls.get(index))
        .listenClientUrls(Ports.freeUrl())
        .set("min-instances", 2)
        .set("found", "local")
        .set("heartbeat-interval", Duration.ofMillis(50))
        .set("election-timeout", Duration.ofMillis(500))
        .set("request-timeout", TIMEOUT);
  }

  private BalsaMember startManaged(int index) {
    return BalsaMember.start(managed(index).dataDir(directory.resolve("n" + index)));
  }

  private List<CompletableFuture<? extends Subscription>> subscribe(BalsaStore store) {
    return Stream.<CompletionStage<? extends Subscription>>of(
            store.value("value", Integer.class, 7).observeAsync(values::add),
            store.mirrorAsync("mirrored/"),
            store.watchAsync(Watch.prefix("watched/"), event -> {}))
        .<CompletableFuture<? extends Subscription>>map(CompletionStage::toCompletableFuture)
        .toList();
  }

  private void assertSubscriptionsFail(BalsaStore store) {
    assertThat(subscribe(store).stream().map(Stores::failure))
        .allMatch(
            failure -> failure instanceof RefusedException refused && refused.status() >= 500);
  }

  @Test
  void aNewClustersFirstAdditionWaitsAsAPutDoes() {
    String founders =
        "n0=%s,n1=%s,n2=%s".formatted(peerUrls.get(0), peerUrls.get(1), Ports.freeUrl());
    IntFunction<BalsaMember> founder =
        index ->
            BalsaMember.start(
                Stores.settings(directory.resolve("n" + index))
                    .name("n" + index)
                    .listenPeerUrl(peerUrls.get(index))
                    .set("initial-cluster", founders)
                    .set("request-timeout", Duration.ofMinutes(1)));
    try (BalsaMember first = founder.apply(0)) {
      CompletionStage<Long> visits = first.counter("visits").incrementAsync();

      try (BalsaMember second = founder.apply(1)) {
        assertThat(Stores.done(visits)).isOne();
        assertThat(second.counter("visits").get()).isOne();
      }
    }
  }

  @Test
  void theFirstInstanceWaitsForTheOthersButARemoteClientDoesNot() {
    try (BalsaMember first = startManaged(0);
        BalsaStore remote =
            BalsaStore.connect(
                new ClientSettings().endpoints(Stores.url(first)).requestTimeout(TIMEOUT))) {
      var calls = subscribe(first);
      until("each call has outlasted a timeout", () -> log.count("INFO", WAITING) == 3);
      assertSubscriptionsFail(remote);
      assertThat(calls).noneMatch(CompletableFuture::isDone);
      assertThat(first.isSubscribing()).isTrue();

      try (BalsaMember second = startManaged(1)) {
        calls.forEach(Stores::done);

        assertThat(values).containsExactly(7);
        done(second.value("value", Integer.class, 7).observeAsync(values::add));
        assertThat(log.count("INFO", WAITING, "an observer of value")).isPositive();
      }
    }
  }

  @Test
  void anInterruptATimeoutAndACloseEndTheWait() {
    List<CompletableFuture<? extends Subscription>> untilClose;
    try (BalsaMember first = startManaged(0)) {
      Running<Mirror> blocked = Stores.run(() -> first.mirror("blocked/"));
      var limited = subscribe(first);
      until(() -> log.count("INFO", WAITING) == 4);

      blocked.thread().interrupt();
      assertThat(Stores.failure(blocked.result())).hasMessageContaining("interrupted");
      assertThat(limited.stream().map(call -> call.orTimeout(1, TimeUnit.MILLISECONDS)))
          .allMatch(call -> Stores.failure(call) instanceof TimeoutException);
      until(() -> !first.isSubscribing());

      untilClose = subscribe(first);
    }
    assertThat(untilClose.stream().map(call -> ((RefusedException) Stores.failure(call)).kind()))
        .containsOnly("client-closed");
  }

  @Test
  void aTemporaryMemberDoesNotWait() {
    try (BalsaMember temporary = BalsaMember.startTemporary(managed(0))) {
      assertSubscriptionsFail(temporary);
    }
  }

  @Test
  void aVertxWatchWaitsOnlyForTheFirstQuorumOfEachStart() {
    List<BalsaOptions> options = TestMember.cluster(2, directory, TestMember::small);
    options.forEach(each -> each.setRequestTimeoutMillis(TIMEOUT.toMillis()));
    WatchOptions key = WatchOptions.ofKey("k");
    List<TestMember> members = TestMember.start(vertx, options);
    BalsaClient idle = members.get(0).client();
    until(() -> !InternalClient.of(idle).firstQuorum().isPending());
    members.get(1).stop();
    assertThat(Await.failure(idle.watch(key))).isInstanceOf(RefusedException.class);
    members.get(0).stop();

    TestMember first = TestMember.start(vertx, options.get(0));
    Future<WatchStream> waiting = first.client().watch(key);
    assertThat(Await.failure(first.client().watch(new WatchOptions(key).setOutageMillis(3_000))))
        .isInstanceOf(RefusedException.class);
    assertThat(Await.failure(first.client().watch(key).timeout(1, TimeUnit.MILLISECONDS)))
        .isInstanceOf(TimeoutException.class);
    assertThat(waiting.isComplete()).isFalse();
    TestMember second = TestMember.start(vertx, options.get(1));

    await(await(waiting).close());
    second.stop();
    first.stop();
  }
}
