package app;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    properties = {
      "balsa.autoconfigure=temporary",
      "balsa.member.listen-client-urls=http://127.0.0.1:0"
    })
class RemoteClientTest {
  @Test
  void reachesTheMemberOnItsFreePort(@Autowired BalsaMember member) {
    try (BalsaStore remote = BalsaStore.connect("127.0.0.1:" + member.clientPorts().get(0))) {
      assertThat(remote.counter("orders").increment()).isEqualTo(1);
    }
  }
}
