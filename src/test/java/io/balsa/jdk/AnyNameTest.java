package io.balsa.jdk;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.spring.BalsaLockRegistry;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a name with any characters means the same object in every API. */
@Tag("extended")
class AnyNameTest {
  @TempMember private static TestMember member;

  private final BalsaStore store = connect();
  private final BalsaStore other = connect();

  private static BalsaStore connect() {
    return BalsaStore.connect(new ClientSettings().endpoints(member.url()));
  }

  @AfterEach
  void close() {
    store.close();
    other.close();
  }

  @Test
  void aLockExcludesItsOtherSpellingButNotItsParentOrChild() {
    FencedLock lock = store.lock("a/b");
    lock.run(
        hold -> {
          assertThat(other.lock("a%2Fb").tryLock()).isFalse();
          assertThat(other.readWriteLock("a/b").readLock().tryLock()).isFalse();
          assertThat(new BalsaLockRegistry(other).obtain("a/b").tryLock()).isFalse();
          assertThat(other.lock("a").tryLock()).isTrue();
          assertThat(other.lock("a/b/c").tryLock()).isTrue();
        });
    assertThat(lock.name()).isEqualTo("a/b");
  }

  @Test
  void aThreadReentersALockUnderItsOtherSpelling() {
    FencedLock fromRegistry = new BalsaLockRegistry(store).obtain("c/d");
    store
        .lock("c/d")
        .run(
            hold -> {
              assertThat(fromRegistry.tryLock()).isTrue();
              fromRegistry.unlock();
              assertThat(other.lock("c/d").tryLock()).isFalse();
            });
    assertThat(other.lock("c/d").tryLock()).isTrue();
  }

  @Test
  void aLongBrokenTextNamesEveryKindOfObject() throws InterruptedException {
    String name = "Key[id=7/8]\n\uD83D".repeat(1_000);

    assertThat(store.counter(name).increment()).isEqualTo(1);
    assertThat(other.counter(name).get()).isEqualTo(1);
    assertThat(other.counter(name + "!").get()).isZero();
    assertThat(store.latch(name).trySet(2)).isTrue();
    assertThat(other.latch(name).countDown()).isEqualTo(1);
    Stores.untilClose(store.election(name).campaign("me"));
    assertThat(other.election(name).leader().map(Item::text)).contains("me");
    Stores.untilClose(store.semaphore(name, 1).tryAcquire().orElseThrow());
    assertThat(other.semaphore(name, 1).tryAcquire()).isEmpty();
  }

  @Test
  void theManualsHttpRecipeAndAJavaLockExcludeEachOther() throws IOException {
    String manual = Files.readString(Path.of("docs/http.md"));
    BalsaClient client = member.client();
    BalsaLock held = await(client.lock("orders/42"));

    String lease = send("POST", "/v1/leases", "{\"ttlSeconds\":60}").getString("id");
    String join = find(manual, "`PUT (/v1/kv/balsa/lock/\\S+)`").replace("LEASE", lease);
    String revision = send("PUT", join, "worker-1").getLong("revision").toString();
    String wait = find(manual, "`POST /v1/locks/wait` with `(\\S+)`").replace("REVISION", revision);
    assertThat(send("POST", "/v1/locks/wait", wait).getString("state")).isEqualTo("waiting");

    await(held.unlock());
    assertThat(send("POST", "/v1/locks/wait", wait).getString("state")).isEqualTo("first");
    assertThat(store.lock("orders/42").tryLock()).isFalse();

    Future<BalsaLock> next = client.lock("orders/42");
    send("DELETE", find(manual, "`DELETE (/v1/kv/balsa/lock/\\S+)`"), "");
    await(await(next).unlock());
  }

  private static String find(String manual, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(manual);
    assertThat(matcher.find()).as("the manual has %s", pattern).isTrue();
    return matcher.group(1);
  }

  private static JsonObject send(String method, String path, String body) {
    HttpResponse<String> response = Http.send(method, member.url() + path, body);
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
    return new JsonObject(response.body());
  }
}
