package io.balsa.migration;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.data.Endpoint;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the connection to a store is replaced before its stream IDs run out. */
class EtcdStoreTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final int STREAMS_PER_CONNECTION = 3;

  @TempVertx private static Vertx vertx;

  @Test
  void aWornOutConnectionFailsNoCallAndLetsItsWatchResume() throws Exception {
    int port = Ports.free();
    FaultyProxy proxy = FaultyProxy.start(vertx, port);
    List<Endpoint> endpoints = List.of(Endpoint.parse(proxy.url()).orElseThrow());
    StoreOptions options = new StoreOptions("from", endpoints, "", "", null, null);
    MemberSettings settings = new MemberSettings().listenClientUrls("http://127.0.0.1:" + port);
    try (BalsaMember member = BalsaMember.startTemporary(settings);
        EtcdStore store = new EtcdStore(vertx, options, STREAMS_PER_CONNECTION)) {
      long revision = member.put("k", "v");
      store.revision(KEY);
      Changes first = store.watch(KeySpan.of(KEY), revision + 1);

      for (int call = 0; call < 7; call++) {
        assertThat(store.revision(KEY)).isEqualTo(revision);
      }

      until("only the newest connection is open", () -> proxy.ends() == 2);
      first.poll(0);
      assertThat(first.isOverrun()).as("the follower watches again").isTrue();
      store.cancelWatch();
      Changes second = store.watch(KeySpan.of(KEY), revision);
      assertThat(second.poll(60_000)).isNotEmpty();
    } finally {
      proxy.stop();
    }
  }
}
