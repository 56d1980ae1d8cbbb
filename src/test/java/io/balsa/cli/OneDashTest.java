package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the server accepts flags with one dash, as etcd does. */
class OneDashTest {
  @Test
  void theServerReadsSuchAFlag() {
    assertThat(Console.run("server", "-enable-pprof", "-name=a b").err())
        .contains("--name \"a b\": must be");
  }

  @Test
  void valuesAndUnknownWordsAreLeftAlone() {
    String[] words =
        "-pre-vote -host-whitelist a --cluster-secret -name -name=-zone -zone z -x -h"
            .split(" ", -1);

    assertThat(String.join(" ", FlagOptions.withTwoDashes(ServerCommand.spec(Map.of()), words)))
        .isEqualTo(
            "--pre-vote --host-whitelist a --cluster-secret -name --name=-zone --zone z -x -h");
  }
}
