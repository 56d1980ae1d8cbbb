package io.balsa.member;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.BalsaOptions;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that listens for peers on several URLs. */
class PeerUrlsTest {
  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  @Test
  void peersAreServedAtAFurtherUrl() {
    List<BalsaOptions> options = TestMember.cluster(2, directory, TestMember::small);
    String further = Ports.freeUrl();
    // Spell the advertised URL differently, so that it does not become the main listen URL.
    String advertised = further.replace("127.0.0.1", "localhost");
    String other = Ports.freeUrl();
    options.get(0).setListenPeerUrls(List.of(Ports.freeUrl(), further));
    options.get(0).setInitialAdvertisePeerUrls(List.of(advertised));
    options.get(1).setListenPeerUrl(other);
    options.forEach(each -> each.setInitialCluster("n1=" + advertised + ",n2=" + other));

    List<TestMember> members = TestMember.start(vertx, options);
    await(members.get(0).client().put("k", "v"));

    assertThat(await(members.get(1).client().get("k"))).isNotNull();
  }

  @Test
  void aFurtherUrlThatIsTakenFailsTheStartAndFreesTheFirst() throws Exception {
    String main = Ports.freeUrl();
    BalsaOptions options = TestMember.small(directory);
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      options.setListenPeerUrls(List.of(main, "http://127.0.0.1:" + taken.getLocalPort()));

      assertThatThrownBy(() -> TestMember.start(vertx, options))
          .hasMessageContaining("cannot listen on 127.0.0.1:" + taken.getLocalPort());
    }
    TestMember.start(vertx, options).stop();
  }
}
