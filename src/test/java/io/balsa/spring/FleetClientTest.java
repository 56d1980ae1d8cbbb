package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a client configured as in the manual reaches a member that has no client port. */
@Tag("extended")
class FleetClientTest {
  private static final Path PROPERTIES =
      Path.of("src/test/resources/io/balsa/examples/fleet-client.properties");

  @Test
  void needsOnlyTheSeedsAndTheSecret(@TempDir Path directory) throws IOException {
    Path secret =
        Files.writeString(directory.resolve("secret"), "0123456789abcdefghijklmnopqrstuvwxyz\n");
    String peerUrl = Ports.freeUrl();
    String[] properties = Files.readAllLines(PROPERTIES).toArray(String[]::new);

    Contexts.member(directory.resolve("data"))
        .withPropertyValues(
            "balsa.member.listen-client-urls=none",
            "balsa.member.listen-peer-urls=" + peerUrl,
            "balsa.member.cluster-secret-file=" + secret)
        .run(
            member -> {
              Contexts.plain()
                  .withPropertyValues(properties)
                  .withPropertyValues("SEEDS=" + peerUrl, "SECRET_FILE=" + secret)
                  .run(client -> client.getBean(BalsaStore.class).put("k", "v"));

              assertThat(member.getBean(BalsaStore.class).get("k")).isPresent();
            });
  }
}
