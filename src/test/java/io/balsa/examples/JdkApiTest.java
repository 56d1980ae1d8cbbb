package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Condition;
import io.balsa.jdk.Event;
import io.balsa.jdk.Item;
import io.balsa.jdk.Leadership;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Txn;
import io.balsa.jdk.TxnResult;
import io.balsa.jdk.Watch;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The examples of the JDK API in {@code docs/guides.md} and {@code docs/locks.md}. */
class JdkApiTest {
  @TempMember(small = true)
  private static TestMember member;

  private static BalsaStore balsa;

  @BeforeAll
  static void connect() {
    balsa = BalsaStore.connect(member.url());
  }

  @AfterAll
  static void close() {
    balsa.close();
  }

  @Test
  void compareAndSwap() {
    balsa.put("stock", "10");
    Item stock = balsa.get("stock").orElseThrow();
    TxnResult result =
        balsa.txn(
            new Txn()
                .when(Condition.modRevisionIs("stock", stock.modRevision()))
                .then(Operation.put("stock", "9"), Operation.put("order/1", "reserved")));

    assertThat(result.succeeded()).isTrue();
    assertThat(balsa.get("stock")).map(Item::text).contains("9");
  }

  @Test
  void lockedWrite() {
    balsa
        .lock("report")
        .run(hold -> balsa.txn(new Txn().when(hold.held()).then(Operation.put("report", "done"))));

    assertThat(balsa.get("report")).map(Item::text).contains("done");
  }

  @Test
  void election() throws InterruptedException {
    try (Leadership leadership = balsa.election("billing").campaign("web-1")) {
      bill(leadership.fencingToken());
    }

    assertThat(balsa.get("billed")).isPresent();
    assertThat(balsa.election("billing").leader()).isEmpty();
  }

  private static void bill(long fencingToken) {
    balsa.put("billed", Long.toString(fencingToken));
  }

  @Test
  void watchAndMirror() {
    List<Event> events = new CopyOnWriteArrayList<>();
    balsa.put("settings/colour", "red");

    Subscription jobs = balsa.watch(Watch.prefix("jobs/"), events::add);
    Mirror settings = balsa.mirror("settings/");
    String colour = settings.get("settings/colour").map(Item::text).orElse("blue");

    assertThat(colour).isEqualTo("red");
    balsa.put("jobs/1", "new");
    Await.until(() -> events.size() == 1);
    jobs.close();
    settings.close();
  }
}
