package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.DataDir;
import io.balsa.storage.file.SimulatedFileSystem;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RejoinLimiterTest {
  private final SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));
  private Instant now = Instant.parse("2027-01-05T10:00:00Z");
  private final RejoinLimiter rejoinLimiter = new RejoinLimiter(() -> now);

  @Test
  void aRestartedProcessRefusesASecondHealingForADay() throws Exception {
    DataDir directory = DataDir.open(files, Path.of("/data"));
    rejoinLimiter.complete(directory);
    RejoinLimiter restarted = new RejoinLimiter(() -> now);

    now = Instant.parse("2027-01-06T09:59:59Z");
    assertThatThrownBy(() -> restarted.check(directory, "wal: checksum mismatch"))
        .hasMessageStartingWith(
            "wal: checksum mismatch; the member already replaced its data at 2027-01-05T10:00:00Z")
        .hasMessageContaining("delete " + directory.root().resolve("healed"));

    now = Instant.parse("2027-01-06T10:00:00Z");
    assertThatCode(() -> restarted.check(directory, "again")).doesNotThrowAnyException();
  }

  @Test
  void remembersAHealingWhenTheDirectoryIsDeleted() throws Exception {
    rejoinLimiter.complete(DataDir.open(files, Path.of("/data")));
    DataDir empty = DataDir.open(files, Path.of("/empty"));

    assertThatThrownBy(() -> rejoinLimiter.check(empty, "deleted"))
        .hasMessageEndingWith("check the disk, then start it again");
  }
}
