package io.balsa.junit5;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Held.held;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.client.BalsaClient;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BalsaExtension.class)
class BalsaExtensionTest {
  private static final Set<Integer> SEEN = new HashSet<>();
  @TempVertx private static Vertx vertx;
  private BalsaEndpoint before;

  @BeforeEach
  void ask(BalsaEndpoint balsa) {
    before = balsa;
  }

  @RepeatedTest(3)
  void eachTestHasAnEmptyStoreThatBothKindsOfClientsSee(BalsaEndpoint balsa, BalsaClient client) {
    assertThat(balsa).isSameAs(before);
    assertThat(balsa.client()).isSameAs(client);
    assertThat(SEEN.add(System.identityHashCode(balsa))).isTrue();
    GrpcClient etcd = held(GrpcClient.client(vertx));
    KVGrpcClient kv =
        KVGrpcClient.create(etcd, SocketAddress.inetSocketAddress(balsa.port(), "127.0.0.1"));
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(com.google.protobuf.ByteString.copyFrom(new byte[1]))
            .setRangeEnd(com.google.protobuf.ByteString.copyFrom(new byte[1]))
            .build();
    assertThat(await(kv.range(all)).getCount()).isZero();

    await(client.put("k", Buffer.buffer("v")));

    assertThat(await(kv.range(all)).getKvs(0).getValue().toStringUtf8()).isEqualTo("v");
    assertThat(balsa.url()).isEqualTo("http://127.0.0.1:" + balsa.port());
  }

  @Test
  void theDataOfAnEndpointAreGoneWithIt() throws Exception {
    Set<Path> earlier = directories();
    BalsaEndpoint endpoint = BalsaEndpoint.start(vertx, List.of());
    await(endpoint.client().put("k", Buffer.buffer("v")));
    Set<Path> made = directories();
    made.removeAll(earlier);
    assertThat(made).isNotEmpty();

    endpoint.close();

    assertThat(made).allMatch(directory -> Files.notExists(directory));
  }

  @Test
  void aTestMayCloseItsEndpointBeforeJunitDoes(BalsaEndpoint balsa) {
    balsa.close();

    assertThat(balsa).isInstanceOf(AutoCloseable.class); // Or JUnit warns of it.
    assertThatThrownBy(() -> await(balsa.client().get("k"))).hasMessageContaining("closed");
  }

  private static Set<Path> directories() throws Exception {
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return new HashSet<>(
          all.filter(path -> path.getFileName().toString().startsWith("balsa-test-")).toList());
    }
  }

  /** One for all tests of a class, where all of them ask for it. */
  @Nested
  class Shared {
    private static BalsaEndpoint shared;

    @BeforeAll
    static void ask(BalsaEndpoint balsa) {
      shared = balsa;
    }

    @RepeatedTest(2)
    void isTheSame(BalsaEndpoint balsa) {
      assertThat(balsa).isSameAs(shared);
    }
  }
}
