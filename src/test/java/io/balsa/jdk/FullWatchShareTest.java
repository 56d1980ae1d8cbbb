package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a read lock on an embedded member whose memory for watches is really full. */
class FullWatchShareTest {
  @Test
  void aWaiterGetsTheLock(@TempDir Path directory) {
    MemberSettings settings =
        new MemberSettings()
            .dataDir(directory)
            .listenPeerUrl("none")
            .listenClientUrls("none")
            .set("memory-budget-bytes", "48MiB");
    try (LogLines log = LogLines.of(Watches.class.getPackage());
        BalsaMember balsa = BalsaMember.start(settings);
        BalsaStore session = balsa.exactlyOnce(Duration.ofMinutes(1))) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100_000; i++) {
                  balsa.watch(Watch.key("k" + i), event -> {});
                }
              })
          .hasMessageContaining("too many watches");
      Hold held = done(balsa.readWriteLock("n").writeLock().lockAsync());
      CompletionStage<Hold> waiter = session.readWriteLock("n").readLock().lockAsync();
      until("the waiter polls", () -> log.count("WARN", "refuses watches") == 1);

      held.close();

      done(waiter).close();
    }
  }
}
