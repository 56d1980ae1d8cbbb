package io.balsa.client.link;

import static io.balsa.kit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A page may end at a key that is so long that only the etcd API can write it. */
class LongKeyPageTest {
  @TempMember private static TestMember member;

  @Test
  void everyClientReadsThePageAfterALongKey() {
    putAfterLongKey("a/", 12_000);
    BalsaClient remote =
        BalsaClient.create(
            member.vertx(), new BalsaClientOptions().setEndpoints(List.of(member.url())));

    assertReadsSecondPage(member.client(), "a/");
    assertReadsSecondPage(remote, "a/");
    String path = "/v1/kv?prefix=a/&limit=1";
    String next = new JsonObject(Http.get(member.port(), path).body()).getString("next");
    assertThat(Http.get(member.port(), path + "&after=" + next).body()).contains("a/z");
    await(remote.close());
  }

  @Test
  void theEmbeddedClientIsNotBoundByTheLimitOnUrls() {
    putAfterLongKey("b/", 100_000);

    assertReadsSecondPage(member.client(), "b/");
  }

  private static void putAfterLongKey(String prefix, int bytes) {
    member.awaitReady();
    String key = Base64.getEncoder().encodeToString((prefix + "k".repeat(bytes)).getBytes(UTF_8));
    Http.send("POST", member.url() + "/v3/kv/put", JsonObject.of("key", key).encode());
    await(member.client().put(prefix + "z", "v"));
  }

  private static void assertReadsSecondPage(BalsaClient client, String prefix) {
    RangeOptions options = new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(1);
    RangeResult first = await(client.range(options));
    assertThat(first.count()).isEqualTo(2);
    RangeResult second = await(client.range(options.setAfter(first.next())));
    assertThat(second.items().get(0).key()).hasToString(prefix + "z");
  }
}
