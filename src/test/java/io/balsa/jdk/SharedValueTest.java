package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.TestUsers;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the aspects of typed values that need the JDK API and a real member. */
class SharedValueTest {
  record Stock(int count) {
    Stock plusOne() {
      return new Stock(count + 1);
    }
  }

  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final SharedValue<Stock> stock = stockOf(balsa);

  private static SharedValue<Stock> stockOf(BalsaStore store) {
    return store.value("stock", Stock.class, new Stock(0));
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  @Test
  void embeddedAndRemoteUpdatesAreAppliedOnceAndMayBlock() {
    try (BalsaStore remote = BalsaStore.connect(Stores.url(balsa))) {
      List<CompletionStage<Stock>> updates =
          IntStream.range(0, 40)
              .mapToObj(i -> i % 2 == 0 ? stock : stockOf(remote))
              .map(value -> value.updateAsync(this::plusOneAfterARead))
              .toList();

      assertThat(updates.stream().map(update -> Stores.done(update).count()))
          .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 40).boxed().toList());
    }
    assertThat(balsa.get("stock").orElseThrow().text()).isEqualTo("{\"count\":40}");
  }

  private Stock plusOneAfterARead(Stock old) {
    balsa.get("other");
    return old.plusOne();
  }

  @Test
  void theFunctionsExceptionIsThrownUnchanged() {
    RuntimeException soldOut = new UnsupportedOperationException("sold out");

    assertThatThrownBy(
            () ->
                stock.update(
                    old -> {
                      throw soldOut;
                    }))
        .isSameAs(soldOut);
  }

  @Test
  void observeDeliversTheFirstValueBeforeItReturnsAndSkipsABadOne() {
    List<Stock> seen = new CopyOnWriteArrayList<>();

    stock.observe(seen::add);

    assertThat(seen).containsExactly(new Stock(0));
    balsa.put("stock", "{\"cuont\":3}");
    assertThatThrownBy(stock::get)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("found 'cuont', expected 'count'");
    balsa.put("stock", "{\"count\":3}");
    until(() -> seen.equals(List.of(new Stock(0), new Stock(3))));
  }

  @Test
  @Tag("extended")
  void aUserLearnsWhichPermissionsAnUpdateNeeds() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    String root = users.token("root");
    users.permit(root, "READWRITE", "stock", "stocl");
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url())) {
      assertThat(stockOf(store).get()).isEqualTo(new Stock(0));
      assertThatThrownBy(() -> stockOf(store).update(Stock::plusOne))
          .hasMessageContaining("the prefix balsa/value/stock/");

      users.permit(root, "READWRITE", "balsa/value/stock/", "balsa/value/stock0");
      assertThat(stockOf(store).update(Stock::plusOne)).isEqualTo(new Stock(1));
    }
  }
}
