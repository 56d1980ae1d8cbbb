package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.Registration;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.subscribers.TestSubscriber;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the streams of an embedded member's client, which has no other member to fail over to. */
@Tag("extended")
class EmbeddedOutageTest {
  private static final long REQUEST_TIMEOUT_MILLIS = 1_000;
  private static final long TTL_SECONDS = 600;

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  private static TestSubscriber<Boolean> deletions(Flowable<WatchEvent> events) {
    return events.concatMapIterable(WatchEvent::changes).map(Change::isDelete).test();
  }

  @Test
  void everyStreamOutlastsALostQuorumUnlessItHasALimit() {
    List<BalsaOptions> options = TestMember.cluster(2, directory, TestMember::small);
    options.get(0).setRequestTimeoutMillis(REQUEST_TIMEOUT_MILLIS);
    List<TestMember> members = TestMember.start(vertx, options);
    members.forEach(TestMember::awaitReady);
    BalsaClient peer = members.get(1).client();
    await(peer.put("k", "1"));
    await(peer.latch("l").trySet(1));

    BalsaClient client = members.get(0).client();
    var rx = io.balsa.rxjava3.client.BalsaClient.newInstance(client);
    WatchOptions key = WatchOptions.ofKey("k");
    Registration instance =
        await(client.service("s").register(new ServiceInstance("host", 1), TTL_SECONDS));
    Leadership leader =
        await(
            client
                .election("e")
                .campaign(Buffer.buffer("a"), new LockOptions().setTtlSeconds(TTL_SECONDS)));
    Future<Void> opened = client.latch("l").await();
    TestSubscriber<Boolean> watch = deletions(rx.rxWatchEvents(new WatchOptions(key).setFrom(1)));
    TestSubscriber<Boolean> mirror = deletions(rx.rxMirror(key));
    Promise<Void> gaveUp = Promise.promise();
    TestSubscriber<WatchEvent> limited =
        rx.rxMirror(new WatchOptions(key).setOutageMillis(2 * REQUEST_TIMEOUT_MILLIS))
            .doOnError(gaveUp::fail)
            .test();
    TestSubscriber<Integer> instances =
        rx.service("s").observe().toFlowable().map(List::size).test();
    TestSubscriber<String> leaders =
        rx.election("e").observe().toFlowable().map(item -> item.value().toString()).test();
    List<TestSubscriber<?>> streams = List.of(watch, mirror, instances, leaders);
    until("all have begun", () -> streams.stream().noneMatch(each -> each.values().isEmpty()));
    until("the limited mirror has begun", () -> !limited.values().isEmpty());

    members.get(1).stop();
    assertThat(failure(gaveUp.future())).hasMessageContaining("not served for 2000 ms");
    streams.forEach(TestSubscriber::assertNoErrors);
    TestMember restarted = TestMember.start(vertx, options.get(1));
    restarted.awaitReady();

    await(restarted.client().delete("k"));
    await(restarted.client().latch("l").countDown());
    await(instance.deregister());
    await(leader.proclaim(Buffer.buffer("b")));

    await(opened);
    until("all have resumed", () -> streams.stream().allMatch(each -> each.values().size() > 1));
    watch.assertValuesOnly(false, true);
    mirror.assertValuesOnly(false, true);
    instances.assertValuesOnly(1, 0);
    leaders.assertValuesOnly("a", "b");
  }
}
