package io.balsa.engine.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.DataDir;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** At each start: do the peer URLs of the settings replace those of the log? */
class AdvertisedUrlsTest {
  @TempDir private Path directory;

  private boolean start(String configured, String listed) throws StorageException {
    try (DataDir data = DataDir.open(new LocalFileSystem(), directory)) {
      return AdvertisedUrls.haveChanged(data.note("note"), List.of(configured), List.of(listed));
    }
  }

  @Test
  void anUpdateOutlivesSettingsThatStayTheSame() throws Exception {
    start("a", "a");

    assertThat(start("a", "b")).isFalse();
    assertThat(start("a", "b")).isFalse();
  }

  @Test
  void newSettingsCountUntilTheLogHasThem() throws Exception {
    start("a", "a");

    assertThat(start("b", "a")).isTrue();
    assertThat(start("b", "a")).as("the run before found no leader").isTrue();
    assertThat(start("b", "b")).isFalse();
    assertThat(start("b", "a")).as("updated back").isFalse();
  }

  @Test
  void formerSettingsThatCommitLateAreNoUpdate() throws Exception {
    start("a", "a");
    start("b", "a");
    start("a", "a");

    assertThat(start("a", "a")).as("the entry with b may commit in this run").isTrue();
    assertThat(start("a", "b")).as("it has").isTrue();
    assertThat(start("a", "a")).isFalse();
    assertThat(start("a", "b")).as("a real update").isFalse();
  }

  @Test
  void withoutAReadableNoteTheSettingsCount() throws Exception {
    assertThat(start("a", "b")).isTrue();
    start("a", "a");
    Files.writeString(directory.resolve("note"), "corrupt");

    assertThat(start("a", "b")).isTrue();
  }
}
