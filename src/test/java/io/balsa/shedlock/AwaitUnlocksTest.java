package io.balsa.shedlock;

import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;

/** Tests what a shutdown waits for. */
class AwaitUnlocksTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempVertx private Vertx vertx;
  @TempMember private TestMember member;

  @Test
  void waitsForALockThatIsStillBeingAcquiredButNotForOneThatWasRefused() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    try (BalsaStore store = BalsaStore.connect(proxy.url())) {
      BalsaLockProvider provider = new BalsaLockProvider(store);
      LockConfiguration task = new LockConfiguration(Instant.now(), "task", HOUR, Duration.ZERO);
      assertThat(store.get("connects")).isEmpty();
      proxy.freeze();
      CompletableFuture<Optional<SimpleLock>> lock = new CompletableFuture<>();
      Thread locker = Thread.ofPlatform().start(() -> lock.complete(provider.lock(task)));
      until(() -> locker.getState() == Thread.State.WAITING);

      Thread shutdown =
          Thread.ofPlatform().start(() -> BalsaLockProvider.awaitUnlocks(store, HOUR));

      never("the shutdown goes on", Duration.ofMillis(200), () -> !shutdown.isAlive());
      proxy.thaw();
      until(lock::isDone);
      assertThat(provider.lock(task)).isEmpty();
      lock.join().orElseThrow().unlock();
      until(() -> !shutdown.isAlive());
    }
  }
}
