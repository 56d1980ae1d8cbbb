package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.next;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that what a blocking subscription delivers before it returns runs on its caller. */
class FirstDeliveryTest {
  private static final String KEY = "tuning/pool";

  private static BalsaMember balsa;

  private final BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();

  record Tuning(int batchSize) {}

  /** The subscriptions that wait for their first delivery. */
  enum Kind {
    VALUE,
    VALUES,
    MIRROR;

    Subscription open(BalsaStore store, Runnable listener) {
      return switch (this) {
        case VALUE -> tuning(store).observe(_ -> listener.run());
        case VALUES -> tunings(store).observe(_ -> listener.run());
        case MIRROR -> store.mirror("tuning/", _ -> listener.run());
      };
    }

    CompletionStage<? extends Subscription> openAsync(Runnable listener) {
      return switch (this) {
        case VALUE -> tuning(balsa).observeAsync(_ -> listener.run());
        case VALUES -> tunings(balsa).observeAsync(_ -> listener.run());
        case MIRROR -> balsa.mirrorAsync("tuning/", _ -> listener.run());
      };
    }
  }

  @BeforeAll
  static void start() {
    balsa = BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  @BeforeEach
  void storeAValue() {
    store(7);
  }

  private static void store(int batchSize) {
    balsa.put(KEY, "{\"batchSize\": " + batchSize + "}");
  }

  private static SharedValue<Tuning> tuning(BalsaStore store) {
    return store.value(KEY, Tuning.class, new Tuning(100));
  }

  private static SharedValues<Tuning> tunings(BalsaStore store) {
    return store.values("tuning/", Tuning.class, new Tuning(100));
  }

  private void noteThread() {
    threads.add(Thread.currentThread());
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheFirstDeliveryRunsOnTheCaller(Kind kind) throws InterruptedException {
    try (Subscription _ = kind.open(balsa, this::noteThread)) {
      assertThat(threads.poll()).isSameAs(Thread.currentThread());

      store(8);

      assertThat(next(threads).getName()).startsWith("balsa-listener-");
    }
  }

  @ParameterizedTest
  @EnumSource
  void anAsynchronousCallDeliversOnBalsasThreads(Kind kind) {
    done(kind.openAsync(this::noteThread)).close();

    assertThat(threads.remove().getName()).startsWith("balsa-listener-");
  }

  @Test
  void aMirrorsWholeFirstLoadRunsOnTheCaller() {
    byte[] value = new byte[100_000];
    IntStream.range(0, 40).forEach(i -> balsa.put("routes/" + i, value));
    AtomicInteger items = new AtomicInteger();

    try (Mirror mirror =
        balsa.mirror(
            "routes/",
            event -> {
              noteThread();
              items.addAndGet(event.changes().size());
            })) {
      assertThat(items).hasValue(40);
      assertThat(threads).hasSizeGreaterThan(1).containsOnly(Thread.currentThread());
      until(mirror::isCurrent);
    }
  }

  /** Its listener and its constructor both need the class that is being initialized. */
  record Settings(int batchSize) {
    static final List<Settings> SEEN = new CopyOnWriteArrayList<>();

    static {
      balsa.value(KEY, Settings.class, new Settings(100)).observe(each -> SEEN.add(each)).close();
    }
  }

  @Test
  void aStaticInitializerMayObserveItsOwnType() {
    assertThat(done(Stores.run(() -> Settings.SEEN).result())).containsExactly(new Settings(7));
  }

  /** Its value changes while the class is being initialized. */
  record ChangingSettings(int batchSize) {
    static final BlockingQueue<ChangingSettings> SEEN = new LinkedBlockingQueue<>();
    static final Subscription OBSERVER =
        balsa.value(KEY, ChangingSettings.class, new ChangingSettings(100)).observe(SEEN::add);

    static {
      for (int size = 8; size <= 20; size++) {
        store(size); // Fails if the event loop waits for this class.
      }
    }
  }

  @Test
  void aChangeDuringAStaticInitializerBlocksNoEventLoop() {
    try (Subscription _ = done(Stores.run(() -> ChangingSettings.OBSERVER).result())) {
      until(() -> ChangingSettings.SEEN.contains(new ChangingSettings(20)));
    }
  }

  /** Its constructor needs the class that is being initialized. */
  record PoolSettings(int batchSize) {
    static final List<String> NAMES = new CopyOnWriteArrayList<>();

    static {
      balsa
          .values("tuning/", PoolSettings.class, new PoolSettings(100))
          .observe(each -> NAMES.add(each.name()))
          .close();
    }
  }

  @Test
  void aStaticInitializerMayObserveManyValuesOfItsOwnType() {
    assertThat(done(Stores.run(() -> PoolSettings.NAMES).result())).containsExactly("pool");
  }

  @Test
  void noSubscriptionWaitsForAMonitorThatItsCallerHolds() throws InterruptedException {
    Object monitor = new Object();
    Set<String> delivered = ConcurrentHashMap.newKeySet();
    Consumer<String> listener =
        name -> {
          synchronized (monitor) {
            delivered.add(name);
          }
        };
    Election election = balsa.election("coordinator");

    try (Leadership _ = election.campaign("me")) {
      Stores.Running<List<Subscription>> opening =
          Stores.run(
              () -> {
                synchronized (monitor) {
                  return List.of(
                      election.observe(_ -> listener.accept("election")),
                      balsa.watch(Watch.key(KEY), _ -> listener.accept("watch")),
                      Kind.VALUE.open(balsa, () -> listener.accept("value")),
                      Kind.MIRROR.open(balsa, () -> listener.accept("mirror")));
                }
              });

      List<Subscription> subscriptions = done(opening.result());
      store(8);
      until(() -> delivered.equals(Set.of("election", "watch", "value", "mirror")));
      subscriptions.forEach(Subscription::close);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theListenersExceptionIsOnlyLogged(Kind kind) throws InterruptedException {
    Runnable failing =
        () -> {
          noteThread();
          throw new IllegalStateException("broken");
        };

    try (LogLines log = LogLines.warningsOf(Delivery.class.getName());
        Subscription _ = kind.open(balsa, failing)) {
      assertThat(log.count("WARN", "listener failed")).isOne();
      assertThat(threads.poll()).isSameAs(Thread.currentThread());

      store(8);

      assertThat(next(threads)).isNotSameAs(Thread.currentThread());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aChangeDuringTheFirstDeliveryFollowsIt(Kind kind) {
    List<String> steps = new CopyOnWriteArrayList<>();
    Runnable listener =
        () -> {
          steps.add("begin");
          if (steps.size() == 1) {
            store(8);
            Await.never("a second delivery", Duration.ofMillis(100), () -> steps.size() > 1);
          }
          steps.add("end");
        };

    try (Subscription _ = kind.open(balsa, listener)) {
      until(() -> steps.size() >= 4);
      assertThat(steps).containsExactly("begin", "end", "begin", "end");
    }
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptedCallerIsRefusedAndKeepsItsStatus(Kind kind) {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> kind.open(balsa, this::noteThread))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.kind()).isEqualTo("interrupted"));
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    until(() -> !balsa.isSubscribing());
  }

  @ParameterizedTest
  @EnumSource(names = {"VALUES", "MIRROR"})
  void aCloseDuringTheFirstLoadFailsTheCall(Kind kind) {
    BalsaStore store = BalsaStore.connect(Stores.url(balsa));

    assertThatThrownBy(() -> kind.open(store, store::close))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("client-closed"));
  }
}
