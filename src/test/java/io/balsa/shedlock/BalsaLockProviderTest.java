package io.balsa.shedlock;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Item;
import io.balsa.jdk.Lease;
import io.balsa.jdk.Txn;
import io.balsa.jdk.TxnResult;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.kit.Transactions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests the cases that ShedLock's own tests leave out: other instances, holders that have stopped,
 * and faults. {@code KeptLeaseTest} covers the timing of the leases in virtual time, and {@code
 * io.balsa.spring.SchedulerLockTest} the annotations.
 */
class BalsaLockProviderTest {
  private static final String KEY = "balsa/shedlock/job";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SHORT = Duration.ofMillis(100);

  @TempVertx private static Vertx vertx;
  private static TestMember member;
  private static BalsaStore balsa;

  private final FaultyStore faulty = new FaultyStore();
  private final BalsaLockProvider provider = new BalsaLockProvider(faulty);
  private final BalsaLockProvider rival = new BalsaLockProvider(balsa);

  @BeforeAll
  static void start(@TempDir Path directory) {
    // Leases last at least 75 s, longer than any wait here. So only a revocation frees a lock.
    member = TestMember.start(vertx, TestMember.small(directory).setElectionTimeoutMillis(50_000));
    balsa = BalsaStore.connect(member.url());
  }

  @AfterAll
  static void stop() {
    balsa.close();
    member.stop();
  }

  @AfterEach
  void revokeAllLeases() {
    faulty.close();
    leases().forEach(id -> Http.send("DELETE", member.url() + "/v1/leases/" + id, ""));
  }

  @Test
  void isFreeForOthersAtLockAtMostFor() {
    long start = System.nanoTime();
    acquire(provider, SHORT, ZERO);

    awaitAcquisition(rival);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT);
  }

  @Test
  void isFreeForOthersAtLockAtLeastFor() {
    long start = System.nanoTime();
    acquire(provider, HOUR, SHORT).unlock();

    awaitAcquisition(rival);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anUnlockWaitsForItsTransactionWhichCanLockAgain(int times) {
    Transactions.run(
        () -> {
          for (int i = 0; i < times; i++) {
            acquire(provider, HOUR, ZERO).unlock();
          }
        },
        () -> assertThat(isLocked()).as("locked at the commit").isTrue());

    assertThat(isLocked()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
  void theThreadOfASuspendedTransactionLocksAgainAndDoesNotReleaseItsLock(int propagation) {
    TransactionTemplate inner = new TransactionTemplate(new Transactions(end -> {}));
    inner.setPropagationBehavior(propagation);

    Transactions.run(
        () -> {
          acquire(provider, HOUR, ZERO).unlock();
          inner.executeWithoutResult(status -> acquire(provider, HOUR, ZERO).unlock());
          assertThat(CompletableFuture.supplyAsync(() -> provider.lock(job(HOUR, ZERO))).join())
              .as("another thread's lock")
              .isEmpty();
        },
        () -> assertThat(isLocked()).as("locked at the outer commit").isTrue());

    assertThat(isLocked()).isFalse();
  }

  @Test
  void lockAtLeastForAlsoHoldsWithinATransaction() {
    Transactions.run(
        () -> {
          acquire(provider, HOUR, HOUR).unlock();
          assertThat(provider.lock(job(HOUR, ZERO))).isEmpty();
        },
        () -> {});

    assertThat(isLocked()).isTrue();
  }

  @Test
  void staysForLockAtMostForAfterItsClientIsClosed() {
    try (BalsaStore client = BalsaStore.connect(member.url())) {
      acquire(new BalsaLockProvider(client), Duration.ofMillis(600_500), ZERO);
    }

    assertThat(isLocked()).isTrue();
    assertThat(ttlSeconds()).isBetween(570L, 601L);
  }

  @Test
  void staysForLockAtLeastForAfterAnInterruptedHolderHasUnlockedAndClosed() {
    try (BalsaStore client = BalsaStore.connect(member.url())) {
      SimpleLock lock = acquire(new BalsaLockProvider(client), HOUR, Duration.ofMinutes(10));
      Thread.currentThread().interrupt();
      lock.unlock();
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(isLocked()).isTrue();
    assertThat(ttlSeconds()).isBetween(570L, 600L);
  }

  @Test
  void ignoresTheWallClocksOfHolderAndRival() {
    Instant now = Instant.now();
    Duration day = Duration.ofDays(1);

    assertThat(provider.lock(new LockConfiguration(now.minus(day), "job", HOUR, ZERO))).isPresent();

    assertThat(rival.lock(new LockConfiguration(now.plus(day), "job", HOUR, ZERO))).isEmpty();
    assertThat(ttlSeconds()).isBetween(3_570L, 3_600L);
  }

  @Test
  void anOldHolderLeavesItsSuccessorsLockAlone() {
    SimpleLock unlocking = acquire(provider, HOUR, ZERO);
    balsa.delete(KEY);
    SimpleLock shortening = acquire(provider, HOUR, HOUR);
    balsa.delete(KEY);
    SimpleLock extending = acquire(provider, HOUR, ZERO);
    balsa.delete(KEY);
    acquire(provider, HOUR, ZERO);
    Optional<Item> successor = balsa.get(KEY);

    unlocking.unlock();
    shortening.unlock();
    assertThat(extending.extend(HOUR, ZERO)).isEmpty();

    assertThat(balsa.get(KEY)).isEqualTo(successor);
  }

  @Test
  void anExtensionLosesToASuccessorThatArrivesBeforeItsWrite() {
    SimpleLock lock = acquire(provider, HOUR, ZERO);
    faulty.faults.add(
        txn -> {
          balsa.delete(KEY);
          acquire(rival, Duration.ofMinutes(10), ZERO);
          return balsa.txn(txn);
        });

    assertThat(lock.extend(HOUR, ZERO)).isEmpty();

    assertThat(ttlSeconds()).isLessThanOrEqualTo(600);
  }

  @Test
  void theLoserOfARaceLeavesNoLease() {
    faulty.faults.add(
        txn -> {
          acquire(rival, HOUR, ZERO);
          return balsa.txn(txn);
        });

    assertThat(provider.lock(job(HOUR, ZERO))).isEmpty();

    until(() -> leases().size() == 1);
    assertThat(isLocked()).isTrue();
  }

  @Test
  void anExtendedLockHasOneLeaseAndLeavesNothing() {
    SimpleLock lock = acquire(provider, HOUR, ZERO).extend(Duration.ofHours(2), ZERO).orElseThrow();
    until(() -> leases().size() == 1);
    assertThat(ttlSeconds()).isBetween(7_170L, 7_200L);

    lock.unlock();

    assertThat(balsa.list("balsa/")).isEmpty();
    assertThat(leases()).isEmpty();
  }

  @Test
  void keepAliveLockProviderExtendsIt() {
    Queue<Runnable> extensions = new ArrayDeque<>();
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> scheduleAtFixedRate(
              Runnable task, long delay, long period, TimeUnit unit) {
            extensions.add(task);
            return super.scheduleAtFixedRate(task, delay, period, unit);
          }
        };
    try {
      SimpleLock lock = acquire(new KeepAliveLockProvider(provider, executor), HOUR, ZERO);
      Optional<String> firstLease = balsa.get(KEY).flatMap(Item::leaseId);

      extensions.remove().run();

      assertThat(balsa.get(KEY).flatMap(Item::leaseId)).isPresent().isNotEqualTo(firstLease);
      lock.unlock();
      assertThat(isLocked()).isFalse();
    } finally {
      executor.shutdownNow();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"job/a b,c=d", "../%2F?#&", " ", "\0\n", "größe 🔒"})
  void takesNamesOfAnySpelling(String name) {
    LockConfiguration configuration = new LockConfiguration(Instant.now(), name, HOUR, ZERO);

    assertThat(provider.lock(configuration)).isPresent();

    assertThat(rival.lock(configuration)).isEmpty();
    assertThat(balsa.list("balsa/"))
        .extracting(Item::key)
        .containsExactly("balsa/shedlock/" + name);
  }

  @Test
  void takesDurationsFromZeroToForever() {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    acquire(provider, ZERO, ZERO);

    acquire(provider, forever, forever).unlock();

    assertThat(isLocked()).isTrue();
    assertThat(Duration.ofSeconds(ttlSeconds()).toDays()).isBetween(36_524L, 36_525L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acquiresAndExtendsThroughAnUnknownOutcome(boolean isApplied) {
    faulty.loseAnswers(1, isApplied);
    SimpleLock lock = acquire(provider, HOUR, ZERO);
    faulty.loseAnswers(1, isApplied);

    assertThat(lock.extend(Duration.ofHours(2), ZERO)).isPresent();

    assertThat(ttlSeconds()).isGreaterThan(3_600);
  }

  @Test
  void undoesAnAcquisitionWhoseOutcomeStaysUnknown() {
    faulty.loseAnswers(2, true);

    assertThatThrownBy(() -> provider.lock(job(HOUR, ZERO)))
        .isInstanceOf(LockException.class)
        .hasCauseInstanceOf(OutcomeUnknownException.class);

    until(() -> leases().isEmpty());
    assertThat(isLocked()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void staysHeldAndCanBeUnlockedAfterAnExtensionHasFailed(boolean isApplied) {
    SimpleLock lock = acquire(provider, HOUR, ZERO);
    faulty.loseAnswers(2, isApplied);

    assertThatThrownBy(() -> lock.extend(HOUR, ZERO)).isInstanceOf(LockException.class);

    assertThat(isLocked()).isTrue();
    lock.unlock();
    assertThat(leases()).isEmpty();
  }

  @Test
  void aFullStoreStillFreesItAtLockAtLeastFor() {
    SimpleLock lock = acquire(provider, HOUR, Duration.ofMillis(500));
    faulty.faults.add(
        txn -> {
          throw ClientErrors.refused(507, ErrorKinds.SPACE_EXCEEDED, "store full");
        });

    lock.unlock();

    until(() -> leases().isEmpty());
  }

  @Test
  void anUnavailableClusterIsAnException() {
    try (BalsaStore client =
        BalsaStore.connect(new ClientSettings().endpoints(Ports.freeUrl()).requestTimeout(SHORT))) {
      assertThatThrownBy(() -> new BalsaLockProvider(client).lock(job(HOUR, ZERO)))
          .isInstanceOf(LockException.class)
          .hasMessageStartingWith("cannot acquire the lock 'job': ");
    }
  }

  @Test
  @Tag("extended")
  void aRefusalNamesThePrefixThatIsSufficient(@TempDir Path directory) {
    TestMember secured = TestMember.start(vertx, TestMember.small(directory));
    TestUsers users = new TestUsers(secured.url()).enable();
    try (BalsaStore client =
        BalsaStore.connect(new ClientSettings().endpoints(secured.url()).user("u", "upw"))) {
      BalsaLockProvider restricted = new BalsaLockProvider(client);
      assertThatThrownBy(() -> restricted.lock(job(HOUR, ZERO)))
          .hasMessageEndingWith("needs read and write permission on the prefix balsa/shedlock/");

      users.post(
          users.token("root"),
          "auth/role/grant", // From balsa/shedlock/ to balsa/shedlock0.
          "{'name':'r','perm':{'permType':'READWRITE','key':'YmFsc2Evc2hlZGxvY2sv',"
              + "'range_end':'YmFsc2Evc2hlZGxvY2sw'}}");

      acquire(restricted, HOUR, ZERO).extend(HOUR, ZERO).orElseThrow().unlock();
      assertThat(client.get(KEY)).isEmpty();
    } finally {
      secured.stop();
    }
  }

  private static LockConfiguration job(Duration atMostFor, Duration atLeastFor) {
    return new LockConfiguration(Instant.now(), "job", atMostFor, atLeastFor);
  }

  private static SimpleLock acquire(LockProvider by, Duration atMostFor, Duration atLeastFor) {
    return by.lock(job(atMostFor, atLeastFor)).orElseThrow();
  }

  private static void awaitAcquisition(LockProvider by) {
    until("the lock is free", () -> by.lock(job(HOUR, ZERO)).isPresent());
  }

  private boolean isLocked() {
    return rival.lock(job(HOUR, ZERO)).isEmpty();
  }

  private static long ttlSeconds() {
    String lease = balsa.get(KEY).flatMap(Item::leaseId).orElseThrow();
    return await(InternalClient.of(member.client()).leaseInfo(lease)).ttlSeconds();
  }

  private static List<String> leases() {
    return new JsonObject(Http.get(member.port(), "/v1/leases").body())
        .getJsonArray("leases").stream().map(each -> ((JsonObject) each).getString("id")).toList();
  }

  /**
   * Wraps the client as a container's proxy would, and injects faults into the next transactions.
   */
  private static final class FaultyStore extends BalsaStore {
    final Queue<Function<Txn, TxnResult>> faults = new ArrayDeque<>();

    void loseAnswers(int count, boolean isApplied) {
      for (int i = 0; i < count; i++) {
        faults.add(
            txn -> {
              if (isApplied) {
                balsa.txn(txn);
              }
              throw ClientErrors.unknown(504, ErrorKinds.TIMEOUT, "no response");
            });
      }
    }

    @Override
    public Optional<Item> get(String key) {
      return balsa.get(key);
    }

    @Override
    public Lease lease(Duration ttl) {
      return balsa.lease(ttl);
    }

    @Override
    public TxnResult txn(Txn txn) {
      return faults.isEmpty() ? balsa.txn(txn) : faults.remove().apply(txn);
    }
  }
}
