package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.client.ValueChange;
import io.balsa.client.ValueChange.Removal;
import io.balsa.client.ValueEntry.Good;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.TestUsers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the aspects of typed values under a prefix that need the JDK API. */
class SharedValuesTest {
  record Stock(int count) {
    Stock plusOne() {
      return new Stock(count + 1);
    }
  }

  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final SharedValues<Stock> stocks = stocksOf(balsa);
  private final List<ValueChange<Stock>> seen = new CopyOnWriteArrayList<>();

  private static SharedValues<Stock> stocksOf(BalsaStore store) {
    return store.values("stock/", Stock.class, new Stock(0));
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  @Test
  void aFunctionMayBlockAndItsExceptionIsThrownUnchanged() {
    RuntimeException soldOut = new UnsupportedOperationException("sold out");

    assertThat(stocks.update("nails", _ -> stocks.get("screws").plusOne())).isEqualTo(new Stock(1));
    assertThatThrownBy(
            () ->
                stocks.update(
                    "screws",
                    _ -> {
                      throw soldOut;
                    }))
        .isSameAs(soldOut);

    assertThat(stocks.list()).containsExactly(new Good<>("nails", new Stock(1)));
    assertThat(Stores.failure(stocks.removeAsync(""))).isInstanceOf(RefusedException.class);
  }

  @Test
  void theWholeFirstLoadIsDeliveredBeforeObserveReturnsAndThenTheChangesFollow() {
    IntStream.range(0, 300)
        .mapToObj(i -> balsa.putAsync("stock/" + i, "{}"))
        .toList()
        .forEach(Stores::done);

    stocks.observe(seen::add);

    assertThat(seen).hasSize(300);
    assertThat(stocks.remove("7")).isTrue();
    until(() -> seen.getLast().equals(new Removal<>("7")));
  }

  @Test
  @Tag("extended")
  void theMemberWarnsOfABadEntryThatDelaysNoStart() {
    balsa.put("stock/nails", "{\"count\": \"many\"}");

    done(stocks.observeAsync(seen::add));

    Set<String> snapshot = balsa.badValues();
    until(() -> metrics().contains("balsa_warning{warning=\"bad-value\"} 1"));
    stocks.remove("nails");
    until(() -> metrics().contains("balsa_warning{warning=\"bad-value\"} 0"));
    assertThat(snapshot).containsExactly("stock/nails");
  }

  private String metrics() {
    return Http.get(balsa.clientPorts().get(0), "/metrics").body();
  }

  @Test
  @Tag("extended")
  void twoPermissionsCoverAllNames() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    String root = users.token("root");
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url())) {
      SharedValues<Stock> own = stocksOf(store);
      assertThatThrownBy(() -> own.observe(seen::add)).hasMessageContaining("permission denied");
      users.permit(root, "READWRITE", "stock/", "stock0");
      own.observe(seen::add);
      assertThatThrownBy(() -> own.update("nails", Stock::plusOne))
          .hasMessageContaining("the prefix balsa/value/stock%2Fnails/");

      users.permit(root, "READWRITE", "balsa/value/stock%2F", "balsa/value/stock%2G");

      for (String name : List.of("nails", "iron/nails", "x".repeat(1_000))) {
        assertThat(own.update(name, Stock::plusOne)).isEqualTo(new Stock(1));
        assertThat(own.remove(name)).isTrue();
      }
      until(() -> seen.size() == 6);
    }
  }
}
