package io.balsa.jdk;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RecordingProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.util.Iterator;
import org.junit.jupiter.api.Test;

class ScanTest {
  @TempMember private static TestMember member;

  @Test
  void readsLargeValuesOnlyAsTheyAreTaken() {
    member.awaitReady();
    for (int i = 0; i < 6; i++) {
      await(member.client().put("large/" + i, "x".repeat(1 << 20)));
    }
    try (RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port());
        BalsaStore store = BalsaStore.connect(proxy.url())) {
      Iterator<Item> items = store.scan("large/").iterator();

      assertThat(items.next().key()).isEqualTo("large/0");
      assertThat(proxy.relayed("/v1/kv"))
          .as("the first page, and perhaps the next")
          .hasSizeBetween(1, 2)
          .allMatch(page -> page.responseBytes() < 1_100_000);
      assertThat(items)
          .toIterable()
          .map(Item::key)
          .containsExactly("large/1", "large/2", "large/3", "large/4", "large/5");
    }
  }
}
