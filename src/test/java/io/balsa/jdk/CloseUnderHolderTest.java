package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.client.scope.Acquisition;
import io.balsa.kit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests closing a store while the application holds a lock that it must release itself. */
@SuppressWarnings("LockNotBeforeTry") // The moment of each unlock is what is tested.
class CloseUnderHolderTest {
  // Long, so that an expiry cannot be mistaken for a release.
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration MOMENT = Duration.ofMillis(150);

  private static BalsaMember member;

  private final BalsaStore store = BalsaStore.connect(Stores.url(member));
  private final LogLines log = LogLines.of(Acquisition.class.getPackage());

  record Held(CompletionStage<BalsaException> lost, Runnable release) {
    Held(Hold hold) {
      this(hold.lost(), hold::close);
    }
  }

  enum Kind {
    LOCK,
    READ_LOCK,
    LOCK_ASYNC,
    PERMIT,
    LEADERSHIP;

    Held acquire(BalsaStore store) throws InterruptedException {
      return switch (this) {
        case LOCK -> locked(store.lock("n", TTL));
        case READ_LOCK -> locked(store.readWriteLock("n", TTL).readLock());
        case LOCK_ASYNC -> new Held(done(store.lock("n", TTL).lockAsync()));
        case PERMIT -> new Held(store.semaphore("n", 1, TTL).acquire());
        case LEADERSHIP -> new Held(store.election("n", TTL).campaign("me"));
      };
    }

    private static Held locked(FencedLock lock) {
      lock.lock();
      return new Held(lock.lost(), lock::unlock);
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    member = BalsaMember.start(Stores.settings(directory));
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  @AfterEach
  void close() {
    store.close();
    log.close();
  }

  private static boolean isFree() {
    return member.list("balsa/").isEmpty();
  }

  private CompletableFuture<?> closeAside() {
    return Stores.run(
            () -> {
              store.close();
              return null;
            })
        .result();
  }

  @ParameterizedTest
  @EnumSource
  void theHolderIsToldAndKeepsTheLockUntilItLetsGo(Kind kind) throws InterruptedException {
    Held held = kind.acquire(store);

    CompletableFuture<?> closed = closeAside();

    assertThat(done(held.lost()).kind()).isEqualTo("client-closed");
    never("the lock passes on", MOMENT, () -> closed.isDone() || isFree());
    store.put("last", "words");
    held.release().run();
    done(closed);
    assertThat(isFree()).isTrue();
    assertThat(log.find("WARN")).isEmpty();
  }

  @Test
  void aHolderThatWasToldBeginsNoFurtherWork() {
    FencedLock lock = store.lock("n", TTL);
    lock.lock();
    CompletableFuture<?> closed = closeAside();
    done(lock.lost());

    assertThatThrownBy(() -> lock.run(hold -> store.put("late", "work")))
        .hasMessage("the client is closed");

    assertThat(member.get("late")).isEmpty();
    assertThat(lock.holdCount()).isOne();
    lock.unlock();
    done(closed);
  }

  @Test
  void aCloseByTheHolderReleasesItsLockAtOnce() {
    FencedLock lock = store.lock("n", TTL);
    lock.lock();

    store.close();

    assertThat(isFree()).isTrue();
    assertThat(log.find("WARN")).isEmpty();
    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
  }

  @Test
  void theClosersLockDoesNotWaitForOtherHolders() throws InterruptedException {
    Hold permit = store.semaphore("n", 1, TTL).acquire();
    store.lock("n", TTL).lock();

    CompletionStage<Void> closed = store.closeAsync();

    until("the lock is released", () -> member.list("balsa/lock/").isEmpty());
    assertThat(member.list("balsa/semaphore/")).hasSize(1);
    permit.close();
    done(closed);
  }

  @Test
  void workThatClosesItsStoreKeepsItsOtherLocks() {
    FencedLock inner = store.lock("inner", TTL);

    store
        .lock("outer", TTL)
        .run(
            hold -> {
              inner.lock();
              store.close();
              never("a lock is released", MOMENT, () -> member.list("balsa/").size() < 2);
              inner.unlock();
            });

    until("the locks are released", CloseUnderHolderTest::isFree);
  }

  @Test
  void theLocksOfThreadsThatEndBeforeOrDuringTheCloseAreReleased() throws InterruptedException {
    Stores.run(() -> Kind.READ_LOCK.acquire(store)).thread().join();
    CompletableFuture<Void> locked = new CompletableFuture<>();
    Stores.run(
        () -> {
          Held held = Kind.READ_LOCK.acquire(store);
          locked.complete(null);
          return done(held.lost());
        });
    done(locked);

    store.close();

    assertThat(isFree()).isTrue();
    // The periodic search for leaks may find the first thread before the close does.
    assertThat(log.find("WARN")).allMatch(line -> line.contains("thread has ended"));
  }

  @Test
  @Tag("extended")
  void aLeaderThatNeverResignsIsReplacedAfterItsLeaseExpires() throws InterruptedException {
    Leadership leader = store.election("n", Duration.ofSeconds(3)).campaign("old");
    CompletionStage<Leadership> successor = member.election("n").campaignAsync("new");

    store.close();

    assertThat(log.find("WARN", "has not let go", "election=n")).hasSize(1);
    assertThat(leader.isHeld()).isFalse();
    assertThat(successor.toCompletableFuture()).isNotDone();
    done(successor).close();
  }
}
