package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.jdk.Stores.Running;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.TestUsers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how {@link SharedValue#observe} waits while the stored value is bad. */
class FirstGoodValueTest {
  private static final String KEY = "knobs";

  record Tuning(int batchSize) {}

  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final List<Tuning> seen = new CopyOnWriteArrayList<>();

  @BeforeEach
  void storeABadValue() {
    balsa.put(KEY, "{\"batchSize\": \"many\"}");
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  private static SharedValue<Tuning> tuningOf(BalsaStore store) {
    return store.value(KEY, Tuning.class, new Tuning(100));
  }

  /** Returns a waiting call, whose result is what the listener had seen when it returned. */
  private Running<List<Tuning>> startWaiting(BalsaStore store) {
    Running<List<Tuning>> call =
        Stores.run(
            () -> {
              tuningOf(store).observe(seen::add);
              return List.copyOf(seen);
            });
    until(() -> store.badValues().contains(KEY));
    assertThat(store.isSubscribing()).isTrue();
    assertThat(call.result()).isNotDone();
    return call;
  }

  private void assertFails(Running<?> call, String kind, BalsaStore store) {
    Throwable failure = done(call.result().handle((result, thrown) -> thrown));
    assertThat(((BalsaException) failure).kind()).isEqualTo(kind);
    awaitNothingLeft(store);
  }

  private void awaitNothingLeft(BalsaStore store) {
    until(() -> store.badValues().isEmpty() && !store.isSubscribing());
    assertThat(seen).isEmpty();
  }

  private String metrics() {
    return Http.get(balsa.clientPorts().get(0), "/metrics").body();
  }

  @Test
  @Tag("extended")
  void theMemberWarnsUntilAnOperatorHasCorrectedTheValue() {
    Running<List<Tuning>> call = startWaiting(balsa);
    until(() -> metrics().contains("balsa_warning{warning=\"bad-value\"} 1"));
    assertThat(balsa.diagnose())
        .filteredOn(finding -> finding.name().equals("bad-value"))
        .singleElement()
        .asString()
        .contains("cannot read the value of " + KEY);

    try (BalsaStore operator = BalsaStore.connect(Stores.url(balsa))) {
      operator.put(KEY, "{\"batchSize\": 5}");
    }

    assertThat(done(call.result())).containsExactly(new Tuning(5));
    until(() -> !balsa.isSubscribing());
    until(() -> metrics().contains("balsa_warning{warning=\"bad-value\"} 0"));
  }

  @Test
  void anInterruptEndsTheWait() {
    Running<?> call = startWaiting(balsa);

    call.thread().interrupt();

    assertFails(call, "interrupted", balsa);
  }

  @Test
  void aCloseEndsTheWait() {
    Running<?> call = startWaiting(balsa);

    balsa.close();

    assertFails(call, "client-closed", balsa);
  }

  @Test
  void aTimedGetLimitsTheWait() {
    var stage = tuningOf(balsa).observeAsync(seen::add).toCompletableFuture();
    until(() -> balsa.badValues().contains(KEY));

    assertThatThrownBy(() -> stage.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);

    awaitNothingLeft(balsa);
  }

  @Test
  @Tag("extended")
  void aDeniedPermissionFailsTheWait() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    try (BalsaStore user = Stores.as("u", Await.LIMIT, users.url())) {
      Running<?> call = startWaiting(user);

      users.forbid(users.token("root"));
      balsa.put(KEY, "{\"batchSize\": 5}");

      assertFails(call, "permission-denied", user);
      assertThatThrownBy(() -> tuningOf(user).observe(seen::add))
          .hasMessageContaining("permission denied");
    }
  }
}
