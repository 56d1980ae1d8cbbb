package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.DataDir;
import io.balsa.storage.file.SimulatedFileSystem;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HealingsTest {
  private final SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));
  private Instant now = Instant.parse("2027-01-05T10:00:00Z");
  private final Healings healings = new Healings(() -> now);

  @Test
  void aRestartedProcessRefusesASecondHealingForADay() throws Exception {
    DataDir directory = DataDir.open(files, Path.of("/data"));
    healings.complete(directory);
    Healings restarted = new Healings(() -> now);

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
    healings.complete(DataDir.open(files, Path.of("/data")));
    DataDir empty = DataDir.open(files, Path.of("/empty"));

    assertThatThrownBy(() -> healings.check(empty, "deleted"))
        .hasMessageEndingWith("check the disk, then start it again");
  }
}
