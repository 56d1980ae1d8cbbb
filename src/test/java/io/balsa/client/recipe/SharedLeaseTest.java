package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.kit.TempMember;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks share a lease, and no failure leaves a key behind while that lease lives on. */
class SharedLeaseTest {
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);
  private static final BalsaException UNKNOWN = new OutcomeUnknownException(504, "timeout", "late");
  private static final BalsaException DENIED = new RefusedException(403, "denied", "denied");

  @TempMember(small = true)
  private static MemberLinks member;

  private final Link direct = member.link();
  private final DelayingLink link = new DelayingLink();
  private final BalsaClient client = member.client(link);

  /** Fails requests without sending them, and keeps them for the test to deliver later. */
  private final class DelayingLink implements Link {
    final Map<RequestKind, BalsaException> next = new ConcurrentHashMap<>();
    final Map<RequestKind, BalsaException> all = new ConcurrentHashMap<>();
    final Queue<Supplier<Future<?>>> delayed = new ConcurrentLinkedQueue<>();

    @Override
    public long timeoutMillis() {
      return direct.timeoutMillis();
    }

    @Override
    public <T> Future<T> send(LinkCall<T> call) {
      RequestKind kind = call.kind();
      BalsaException failure = next.containsKey(kind) ? next.remove(kind) : all.get(kind);
      if (failure == null) {
        return direct.send(call);
      }
      delayed.add(() -> direct.send(call).otherwiseEmpty());
      return Future.failedFuture(failure);
    }

    void deliver() {
      assertThat(delayed).isNotEmpty();
      delayed.forEach(request -> await(request.get()));
    }

    @Override
    public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
      return direct.watch(options, sink);
    }

    @Override
    public Future<Void> close() {
      return direct.close();
    }
  }

  @AfterEach
  void close() {
    await(client.close());
  }

  private List<KeyValue> queue(String name) {
    return await(
            direct.send(
                LinkCalls.range(
                    new RangeOptions().setPrefix(Buffer.buffer(RecipeKeys.lock(name))))))
        .items();
  }

  private String lease(String key) {
    return await(client.get(key)).leaseId();
  }

  private boolean exists(String lease) {
    JsonObject id = new JsonObject().put("id", lease);
    return await(
        direct
            .send(LinkCalls.document(RequestKind.LEASE_GET, id, Effect.READ))
            .map(true)
            .otherwise(false));
  }

  @Test
  void locksAndLeadershipsWithOneTimeToLiveShareALeaseAndEndAlone() {
    BalsaLock first = await(client.lock("a"));
    Leadership second = await(client.election("b").campaign(Buffer.buffer("me")));
    String lease = lease(first.key());

    assertThat(lease(second.key())).isEqualTo(lease);
    assertThat(lease(await(client.lock("c", HOURS)).key())).isNotEqualTo(lease);
    await(first.unlock());
    await(first.ended());
    assertThat(queue("a")).isEmpty();
    assertThat(second.ended().isComplete()).isFalse();
    await(second.resign());
    assertThat(lease(await(client.lock("a")).key())).isEqualTo(lease);
  }

  @Test
  void aTakeThatArrivesAfterTheReleaseHasNoEffect() {
    link.next.put(RequestKind.TXN, UNKNOWN);
    await(await(client.lock("late", HOURS)).unlock());

    link.deliver();

    assertThat(queue("late")).isEmpty();
  }

  @Test
  void aTakeThatArrivesAfterItsTimeoutHasNoEffect() {
    BalsaLock other = await(client.lock("other", HOURS));
    link.all.put(RequestKind.TXN, UNKNOWN);
    Future<BalsaLock> lock = client.lock("timeout", new LockOptions(HOURS).setWaitMillis(1));
    until(() -> link.delayed.size() > 2); // The take, and attempts to clean up.
    Supplier<Future<?>> take = link.delayed.remove();
    link.all.clear();
    assertThat(failure(lock)).hasMessageContaining("not acquired");

    await(take.get());

    assertThat(queue("timeout")).isEmpty();
    assertThat(other.ended().isComplete()).isFalse();
  }

  @Test
  void aTakeWhoseIdempotencyKeyIsForgottenGoesOn() {
    await(client.lock("other", HOURS));
    link.all.put(RequestKind.TXN, UNKNOWN);
    Future<BalsaLock> slow = client.lock("slow", HOURS);
    until(() -> !link.delayed.isEmpty());
    String lease = queue("other").get(0).leaseId();
    // Two numbers for each lock, and then a whole window.
    await(
        direct.send(
            LinkCalls.deletePrefix(Buffer.buffer("none"))
                .once(new OnceKey(lease, 4 + Session.WINDOW))));

    link.all.clear();

    await(await(slow).unlock());
    link.deliver();
    assertThat(queue("slow")).isEmpty();
  }

  @Test
  void aReleaseThatFailsGoesOnAndRetiresTheLeaseWithoutEndingOtherLocks() {
    BalsaLock other = await(client.lock("other", HOURS));
    BalsaLock stuck = await(client.lock("stuck", HOURS));
    String lease = lease(other.key());
    link.all.put(RequestKind.DELETE, DENIED);

    assertThat(failure(stuck.unlock())).hasMessage("denied");
    assertThat(failure(stuck.ended())).hasMessage("denied");
    link.all.clear();

    assertThat(lease(await(client.lock("stuck", HOURS)).key())).isNotEqualTo(lease);
    assertThat(lease(other.key())).isEqualTo(lease);
    await(other.unlock());
    until("the retired lease is revoked", () -> !exists(lease));
  }

  @Test
  void aReleaseWithoutAnAnswerEndsAfterTheTimeToLiveAndTheLeaseWithIt() {
    BalsaLock lock = await(client.lock("silent", new LockOptions().setTtlSeconds(1)));
    link.all.put(RequestKind.DELETE, UNKNOWN);

    assertThat(failure(lock.unlock())).isInstanceOf(OutcomeUnknownException.class);

    until(() -> queue("silent").isEmpty());
  }

  @Test
  void aRevokedLeaseIsReplacedAndItsLocksAreTold() {
    BalsaLock broken = await(client.lock("broken", HOURS));
    await(direct.send(LinkCalls.revokeLease(lease(broken.key()))));

    BalsaLock next = await(client.lock("next", HOURS));

    assertThat(((BalsaException) failure(broken.ended())).kind()).isEqualTo("lease-not-found");
    await(broken.unlock());
    assertThat(queue("next")).hasSize(1);
    assertThat(next.ended().isComplete()).isFalse();
  }

  @Test
  @Tag("slow")
  void anIdleLeaseIsRevoked() {
    BalsaLock lock = await(client.lock("idle", HOURS));
    String lease = lease(lock.key());

    await(lock.unlock());

    assertThat(exists(lease)).isTrue();
    until("the idle lease is revoked", () -> !exists(lease));
  }

  @Test
  void aLeaseHasABoundedNumberOfKeys() {
    List<Future<BalsaLock>> locks =
        IntStream.rangeClosed(0, 128).mapToObj(number -> client.lock("many-" + number)).toList();

    assertThat(locks.stream().map(lock -> lease(await(lock).key())).distinct()).hasSize(2);
  }

  @Test
  void aSessionThatHasEndedTakesNoLock() {
    BalsaClient session = await(client.exactlyOnce(10_000));
    JsonObject leases =
        await(direct.send(LinkCalls.document(RequestKind.LEASES, new JsonObject(), Effect.READ)));
    for (Object lease : leases.getJsonArray("leases")) {
      await(direct.send(LinkCalls.revokeLease(((JsonObject) lease).getString("id"))));
    }
    failure(session.put("learns of the end", ""));

    assertThat(((BalsaException) failure(session.lock("ended"))).kind())
        .isEqualTo("lease-not-found");
    assertThat(queue("ended")).isEmpty();
  }
}
