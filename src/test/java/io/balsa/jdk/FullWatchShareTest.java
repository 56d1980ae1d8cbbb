package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an election's observer on an embedded member whose memory for watches is really full. */
class FullWatchShareTest {
  @Test
  void anObserverLearnsOfTheLeader(@TempDir Path directory) {
    MemberSettings settings =
        new MemberSettings()
            .dataDir(directory)
            .listenPeerUrl("none")
            .listenClientUrls("none")
            .set("memory-budget-bytes", "48MiB");
    try (LogLines log = LogLines.of(Watches.class.getPackage());
        BalsaMember balsa = BalsaMember.start(settings)) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100_000; i++) {
                  balsa.watch(Watch.key("k" + i), event -> {});
                }
              })
          .hasMessageContaining("too many watches");
      CompletableFuture<Item> leader = new CompletableFuture<>();
      balsa.election("n").observeAsync(leader::complete);
      until("the observer polls", () -> log.count("WARN", "refuses watches") == 1);

      Leadership leadership = done(balsa.election("n").campaignAsync("first"));

      until("the observer knows the leader", leader::isDone);
      leadership.close();
    }
  }
}
