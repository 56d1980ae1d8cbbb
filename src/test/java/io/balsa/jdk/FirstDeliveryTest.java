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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the deliveries for which a blocking subscription waits. */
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
  void theFirstDeliveryRunsOnBalsasThreadsBeforeTheCallReturns(Kind kind) {
    kind.open(balsa, this::noteThread).close();

    assertThat(threads.remove().getName()).startsWith("balsa-listener-");
  }

  @ParameterizedTest
  @EnumSource
  void anAsynchronousCallDeliversOnBalsasThreads(Kind kind) {
    done(kind.openAsync(this::noteThread)).close();

    assertThat(threads.remove().getName()).startsWith("balsa-listener-");
  }

  @Test
  void aMirrorsWholeFirstLoadIsDeliveredBeforeTheCallReturns() {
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
      assertThat(threads).hasSizeGreaterThan(1);
      until(mirror::isCurrent);
    }
  }

  /** Its constructor needs the class that is being initialized. */
  record Settings(int batchSize) {
    static final Subscription OBSERVER =
        balsa.value(KEY, Settings.class, new Settings(100)).observe(_ -> {});
  }

  /** Runs all cases together, because each takes over 30 s. */
  @Test
  @Tag("extended")
  void aListenerThatWaitsForItsCallerFailsTheCallButASlowListenerDoesNot() {
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    Stores.Running<Subscription> slow =
        Stores.run(() -> Kind.MIRROR.open(balsa, () -> Await.until(mayEnd::isDone)));
    Await.never("the slow listener ends", Duration.ofSeconds(1), slow.result()::isDone);
    Stores.Running<Subscription> initializer = Stores.run(() -> Settings.OBSERVER);

    List<CompletableFuture<Subscription>> calls =
        Stream.of(Kind.values())
            .map(kind -> Stores.run(() -> openUnderTheListenersMonitor(kind)).result())
            .toList();
    until("the calls end", () -> calls.stream().allMatch(CompletableFuture::isDone));

    assertThat(calls)
        .map(Stores::failure)
        .allSatisfy(
            failure ->
                assertThat(failure)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("stood still", "synchronized"));
    assertThat(Stores.failure(initializer.result()))
        .rootCause()
        .hasMessageContaining("stood still");
    mayEnd.complete(null);
    done(slow.result()).close();
    until(() -> !balsa.isSubscribing());
  }

  private Subscription openUnderTheListenersMonitor(Kind kind) {
    Object monitor = new Object();
    synchronized (monitor) {
      return kind.open(
          balsa,
          () -> {
            synchronized (monitor) {
              noteThread();
            }
          });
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
      until(() -> log.count("WARN", "listener failed") == 1);
      threads.remove();

      store(8);

      assertThat(next(threads)).isNotNull();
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
