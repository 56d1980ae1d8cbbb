package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RecordingProxy;
import io.balsa.kit.RecordingProxy.Relayed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import org.junit.jupiter.api.Test;

class ProxiedCommandsTest {
  @TempMember(small = true)
  private static TestMember member;

  @Test
  void aProxyRepeatsNoWriteOfACommand() {
    member.awaitReady();
    String lease = await(member.client().lease(60)).id();
    try (RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port()).repeating()) {
      String endpoints = "--endpoints=" + proxy.url();

      assertThat(Console.run("put", endpoints, "--json", "k", "v").out()).contains("\"version\":1");
      assertThat(Console.run("del", endpoints, "--json", "k").out()).contains("\"deleted\":1");
      assertThat(Console.run("lease", "revoke", endpoints, lease).exitCode()).isZero();

      assertThat(proxy.relayed("/v1")).extracting(Relayed::method).doesNotContain("PUT", "DELETE");
    }
  }
}
