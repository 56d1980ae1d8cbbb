package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the placeholder store that replaces a member while a build step creates an application's
 * beans.
 */
class NeverStartedStoreTest {
  private static final Duration LIMIT = Subprocess.LIMIT;

  private final BalsaStore store = new BalsaMember() {};
  private final List<Object> delivered = new CopyOnWriteArrayList<>();

  @AfterEach
  void nothingHasRun() {
    store.close();
    assertThat(delivered).isEmpty();
  }

  @Test
  void routinesAreIdleAndCanBeClosed() {
    Routine job = store.job("billing", Duration.ofMillis(1)).schedule(delivered::add);
    Routine leader = store.election("importer").whileLeading("web-1", delivered::add);

    job.close();
    assertThat(leader.closeAsync()).succeedsWithin(LIMIT);
  }

  @Test
  void aMirrorIsEmptyAndNotCurrent() {
    try (Mirror mirror = store.mirror("settings/", delivered::add)) {
      assertThat(mirror.get("settings/colour")).isEmpty();
      assertThat(mirror.items()).isEmpty();
      assertThat(mirror.isCurrent()).isFalse();
    }
    assertThat(store.mirrorAsync("settings/")).succeedsWithin(LIMIT);
  }

  @Test
  void aSubscriptionEndsWhenItOrItsStoreIsClosed() {
    Subscription watch = store.watch(Watch.prefix("orders/"), delivered::add);
    Subscription leaders = store.election("importer").observe(delivered::add);
    Mirror mirror = store.mirror("settings/");

    watch.close();
    assertThat(watch.ended()).succeedsWithin(LIMIT);
    assertThat(leaders.ended()).isNotDone();

    store.close();
    assertThat(leaders.ended()).succeedsWithin(LIMIT);
    assertThat(mirror.ended()).succeedsWithin(LIMIT);
  }

  record Tuning(int batchSize) {}

  @Test
  void anObserverOfAValueGetsTheDefaults() {
    SharedValue<Tuning> tuning = store.value("tuning", Tuning.class, new Tuning(100));
    List<Tuning> seen = new CopyOnWriteArrayList<>();

    Subscription subscription = tuning.observe(seen::add);
    assertThat(seen).containsExactly(new Tuning(100));
    assertThat(tuning.observeAsync(seen::add)).succeedsWithin(LIMIT);
    assertThat(seen).containsExactly(new Tuning(100), new Tuning(100));

    store.close();
    assertThat(subscription.ended()).succeedsWithin(LIMIT);
    assertRefused(() -> tuning.observe(delivered::add));
  }

  @Test
  void anObserverOfManyValuesGetsNoEntry() {
    SharedValues<Tuning> tunings = store.values("tuning/", Tuning.class, new Tuning(100));

    assertThat(tunings.observe(delivered::add).ended()).isNotDone();
    assertThat(tunings.observeAsync(delivered::add)).succeedsWithin(LIMIT);
    assertRefused(tunings::list);
  }

  @Test
  void callsThatNeedAnAnswerAreRefused() {
    assertRefused(() -> store.get("key"));
    assertRefused(() -> store.put("key", "value"));
    assertRefused(() -> store.lease(Duration.ofSeconds(10)));
    assertRefused(() -> store.election("importer").leader());
    assertRefused(() -> store.job("billing", Duration.ofDays(1)).runIfDue(delivered::add));
  }

  @Test
  void aClosedStoreRefusesWhetherOrNotItWasStarted() {
    for (BalsaStore closed : List.of(store, BalsaStore.connect(Ports.freeUrl()))) {
      closed.close();

      assertRefused(() -> closed.job("billing", Duration.ofDays(1)).schedule(delivered::add));
      assertRefused(() -> closed.election("importer").whileLeading("web-1", delivered::add));
      assertRefused(() -> closed.election("importer").observe(delivered::add));
      assertRefused(() -> closed.watch(Watch.prefix("orders/"), delivered::add));
      assertRefused(() -> closed.mirror("settings/"));
    }
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("client-closed"));
  }
}
