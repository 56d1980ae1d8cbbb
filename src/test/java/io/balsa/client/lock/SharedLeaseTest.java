package io.balsa.client.lock;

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
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.lease.Session;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a client's locks share a lease, and that no failure leaves a lock's key behind while
 * that lease stays alive.
 */
class SharedLeaseTest {
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);

  private final BalsaException unknown = new OutcomeUnknownException(504, "timeout", "late");
  private final BalsaException denied = new RefusedException(403, "denied", "denied");
  private final ClientCluster cluster = new ClientCluster(Seed.of(SharedLeaseTest.class));
  private final FaultyLink direct = cluster.faultyLink();
  private final DelayingLink link = new DelayingLink();
  private final BalsaClient client = cluster.client(link);

  /** Fails requests without sending them, and keeps them for the test to deliver later. */
  private final class DelayingLink implements Link {
    final Map<RequestKind, BalsaException> next = new EnumMap<>(RequestKind.class);
    final Map<RequestKind, BalsaException> all = new EnumMap<>(RequestKind.class);
    final Queue<Supplier<Future<?>>> delayed = new ArrayDeque<>();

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
      List.copyOf(delayed).forEach(request -> cluster.await(request.get()));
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
    cluster.await(client.close());
  }

  private List<KeyValue> queue(String name) {
    return cluster
        .await(
            direct.send(
                LinkCalls.range(
                    new RangeOptions().setPrefix(Buffer.buffer(RecipeKeys.lock(name))))))
        .items();
  }

  private String lease(String key) {
    return cluster.await(client.get(key)).leaseId();
  }

  private boolean exists(String lease) {
    return cluster.await(direct.send(LinkCalls.readLease(lease)).map(true).otherwise(false));
  }

  @Test
  void locksAndLeadershipsWithOneTimeToLiveShareALeaseAndEndAlone() {
    BalsaLock first = cluster.await(client.lock("a"));
    Leadership second = cluster.await(client.election("b").campaign(Buffer.buffer("me")));
    String lease = lease(first.key());

    assertThat(lease(second.key())).isEqualTo(lease);
    assertThat(lease(cluster.await(client.lock("c", HOURS)).key())).isNotEqualTo(lease);
    cluster.await(first.unlock());
    cluster.await(first.ended());
    assertThat(queue("a")).isEmpty();
    assertThat(second.ended().isComplete()).isFalse();
    cluster.await(second.resign());
    assertThat(lease(cluster.await(client.lock("a")).key())).isEqualTo(lease);
  }

  @Test
  void aTakeThatArrivesAfterTheReleaseHasNoEffect() {
    link.next.put(RequestKind.TXN, unknown);
    cluster.await(cluster.await(client.lock("late", HOURS)).unlock());

    link.deliver();

    assertThat(queue("late")).isEmpty();
  }

  @Test
  void aTakeThatArrivesAfterItsTimeoutHasNoEffect() {
    BalsaLock other = cluster.await(client.lock("other", HOURS));
    link.all.put(RequestKind.TXN, unknown);
    Future<BalsaLock> lock = client.lock("timeout", new LockOptions(HOURS).setWaitMillis(1));
    assertThat(cluster.failure(lock)).hasMessageContaining("no member responded");
    Supplier<Future<?>> take = link.delayed.remove();
    link.all.clear();
    cluster.until("it has cleaned up", () -> direct.sent(RequestKind.DELETE) > 0);

    cluster.await(take.get());

    assertThat(queue("timeout")).isEmpty();
    assertThat(other.ended().isComplete()).isFalse();
  }

  @Test
  void aTakeWhoseIdempotencyKeyIsForgottenGoesOn() {
    cluster.await(client.lock("other", HOURS));
    link.all.put(RequestKind.TXN, unknown);
    Future<BalsaLock> slow = client.lock("slow", HOURS);
    cluster.until("the take is sent", () -> !link.delayed.isEmpty());
    String lease = queue("other").get(0).leaseId();
    // Skip two sequence numbers for each lock, and then a whole window.
    cluster.await(
        direct.send(
            LinkCalls.deletePrefix(Buffer.buffer("none"))
                .once(new OnceKey(lease, 4 + Session.WINDOW))));

    link.all.clear();

    cluster.await(cluster.await(slow).unlock());
    link.deliver();
    assertThat(queue("slow")).isEmpty();
  }

  @Test
  void aReleaseThatFailsGoesOnAndRetiresTheLeaseWithoutEndingOtherLocks() {
    BalsaLock other = cluster.await(client.lock("other", HOURS));
    BalsaLock stuck = cluster.await(client.lock("stuck", HOURS));
    String lease = lease(other.key());
    link.all.put(RequestKind.DELETE, denied);

    assertThat(cluster.failure(stuck.unlock())).hasMessage("denied");
    assertThat(cluster.failure(stuck.ended())).hasMessage("denied");
    link.all.clear();

    assertThat(lease(cluster.await(client.lock("stuck", HOURS)).key())).isNotEqualTo(lease);
    assertThat(lease(other.key())).isEqualTo(lease);
    assertThat(direct.sent(RequestKind.LEASE_REVOKE)).isZero();
    cluster.await(other.unlock());
    assertThat(direct.sent(RequestKind.LEASE_REVOKE)).isEqualTo(1);
    cluster.until("the retired lease is revoked", () -> !exists(lease));
  }

  @Test
  void aReleaseWithoutAnAnswerEndsAfterTheTimeToLiveAndTheLeaseWithIt() {
    BalsaLock lock = cluster.await(client.lock("silent", new LockOptions().setTtlSeconds(2)));
    link.all.put(RequestKind.DELETE, unknown);

    Future<Void> released = lock.unlock();

    assertThat(cluster.millisUntil(released)).isEqualTo(2_000);
    assertThat(released.cause()).isInstanceOf(OutcomeUnknownException.class);
    assertThat(direct.sent(RequestKind.LEASE_REVOKE)).isEqualTo(1);
    cluster.until("the key is gone", () -> queue("silent").isEmpty());
  }

  @Test
  void aRevokedLeaseIsReplacedAndItsLocksAreTold() {
    BalsaLock broken = cluster.await(client.lock("broken", HOURS));
    cluster.await(direct.send(LinkCalls.revokeLease(lease(broken.key()))));

    BalsaLock next = cluster.await(client.lock("next", HOURS));

    assertThat(((BalsaException) cluster.failure(broken.ended())).kind())
        .isEqualTo("lease-not-found");
    cluster.await(broken.unlock());
    assertThat(queue("next")).hasSize(1);
    assertThat(next.ended().isComplete()).isFalse();
  }

  @Test
  void anIdleLeaseIsRevokedAfterTenSeconds() {
    BalsaLock lock = cluster.await(client.lock("idle", HOURS));
    String lease = lease(lock.key());

    cluster.await(lock.unlock());

    Future<LeaseStatus> idle = direct.send(LinkCalls.readLease(lease));
    assertThat(cluster.millisUntil("a revocation", () -> direct.sent(RequestKind.LEASE_REVOKE) > 0))
        .isEqualTo(10_000);
    assertThat(idle.succeeded()).isTrue();
    cluster.until("the idle lease is revoked", () -> !exists(lease));
  }

  @Test
  void aLeaseHasABoundedNumberOfKeys() {
    List<Future<BalsaLock>> locks =
        IntStream.rangeClosed(0, 128).mapToObj(number -> client.lock("many-" + number)).toList();

    assertThat(locks.stream().map(lock -> lease(cluster.await(lock).key())).distinct()).hasSize(2);
  }

  @Test
  void aSessionThatHasEndedTakesNoLock() {
    BalsaClient session = cluster.await(client.exactlyOnce(10_000));
    cluster.await(direct.expire(direct.memory().leases().get(0)));
    cluster.failure(session.put("balsa/learns-of-the-end", ""));

    assertThat(((BalsaException) cluster.failure(session.lock("ended"))).kind())
        .isEqualTo("lease-not-found");
    assertThat(queue("ended")).isEmpty();
  }
}
