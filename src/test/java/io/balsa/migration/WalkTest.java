package io.balsa.migration;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.data.Endpoint;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalkTest {
  @TempMember private static TestMember member;

  @Test
  void readsLargeValuesOneByOne() throws Exception {
    member.awaitReady();
    await(member.client().put("a", "x".repeat(1 << 20)));
    long revision = await(member.client().put("b", "x".repeat(1 << 20))).revision();
    List<Endpoint> endpoints = List.of(new Endpoint(false, "127.0.0.1", member.port()));
    try (EtcdStore store =
        new EtcdStore(member.vertx(), new StoreOptions("from", endpoints, "", "", null, null))) {
      Walk walk = new Walk(store, ByteString.EMPTY, true, revision);
      assertThat(walk.next().getKey().toStringUtf8()).isEqualTo("a");

      long later = await(member.client().put("c", "v")).revision();
      Http.send("POST", member.url() + "/v1/compact", "{\"revision\":" + later + "}");

      assertThatThrownBy(walk::next).as("b was not read yet").hasMessageContaining("compacted");
    }
  }
}
