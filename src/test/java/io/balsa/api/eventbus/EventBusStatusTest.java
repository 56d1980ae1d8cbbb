package io.balsa.api.eventbus;

import static io.balsa.api.eventbus.RawBus.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.eventbus.RawBus.Failure;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members in one Vert.x share the addresses, and publish who leads. */
class EventBusStatusTest {
  @TempVertx private Vertx vertx;
  private final BlockingQueue<JsonObject> published = new LinkedBlockingQueue<>();
  private final Map<String, JsonObject> newest = new TreeMap<>(); // By the member that published.
  private final Map<String, TestMember> members = new TreeMap<>();
  @TempDir private Path directory;

  @Test
  void eachMemberTellsWhoLeadsAndAnyTakesRequests() throws Exception {
    vertx.eventBus().<JsonObject>consumer("balsa.status", message -> published.add(message.body()));
    RawBus bus = new RawBus(vertx);
    for (TestMember member :
        TestMember.start(vertx, TestMember.cluster(3, directory, TestMember::small))) {
      members.put(member.config().name(), member);
    }
    TestMember n1 = members.get("n1");

    String first = agreedLeader("nobody");
    JsonObject status = newest.get("n1");
    assertThat(status.fieldNames()).containsExactly("clusterId", "member", "leader", "term");
    assertThat(status.getString("clusterId"))
        .isEqualTo(Long.toHexString(n1.config().initialCluster().clusterId()));
    assertThat(status.getJsonObject("member"))
        .isEqualTo(new JsonObject().put("id", Long.toHexString(n1.id())).put("name", "n1"));

    Set<String> controls = new HashSet<>();
    List<RawWatch> watches = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      RawWatch watch = RawWatch.open(bus, new JsonObject());
      watches.add(watch);
      controls.add(watch.control);
    }
    assertThat(controls).hasSize(3); // Each went to another member,
    for (int i = 0; i < 6; i++) {
      bus.kv("put", new JsonObject().put("key", "k").put("value", "v" + i));
    }
    for (RawWatch watch : watches) {
      assertThat(watch.revisions(6)).isSorted();
      assertThat(watch.close()).isTrue(); // and can be closed there and nowhere else.
    }

    long term = newest.get(first).getLong("term");
    members.remove(first).stop();
    newest.remove(first);
    String second = agreedLeader(first);
    assertThat(newest.get(second).getLong("term")).isGreaterThan(term);

    members.remove(second).stop();
    newest.remove(second);
    until(all -> all.values().stream().allMatch(each -> each.getValue("leader") == null));
    JsonObject key = new JsonObject().put("key", "k");
    assertThat(failure(bus.request("balsa.kv", "get", key, "timeoutMs", "300")))
        .extracting(Failure::code, Failure::kind, Failure::outcome)
        .containsExactly(503, "no-leader", "refused");
    JsonObject near = key.copy().put("consistency", "serializable");
    assertThat(bus.kv("get", near).getJsonObject("item").getString("value")).isEqualTo("v5");
  }

  /** The leader on whom all running members agree, another one than before. */
  private String agreedLeader(String before) throws InterruptedException {
    until(
        all ->
            all.size() == members.size()
                && all.values().stream().map(EventBusStatusTest::leader).distinct().count() == 1
                && !List.of("", before).contains(leader(all.values().iterator().next())));
    return leader(newest.values().iterator().next());
  }

  private static String leader(JsonObject status) {
    JsonObject leader = status.getJsonObject("leader");
    return leader == null ? "" : leader.getString("name");
  }

  private void until(Predicate<Map<String, JsonObject>> holds) throws InterruptedException {
    while (!holds.test(newest)) {
      JsonObject status = published.poll(30, TimeUnit.SECONDS);
      assertThat(status).as("published within 30 s, behind %s", newest).isNotNull();
      String member = status.getJsonObject("member").getString("name");
      if (members.containsKey(member)) {
        newest.put(member, status);
      }
    }
  }
}
