package io.balsa.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.BackupOffer;
import io.balsa.engine.membership.BackupOffer.State;
import io.balsa.engine.replica.SampleBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSourceTest {
  @TempDir Path directory;

  private Path backUp(long cluster, long second, int keys) throws IOException {
    Path file =
        directory.resolve(new BackupName(cluster, Instant.ofEpochSecond(second), keys).fileName());
    SampleBackup.write(file, keys, 10, 10);
    return file;
  }

  @Test
  void offersTheHighestRevisionOfADirectoryWhateverTheClocksSaid() throws IOException {
    BackupSource source = new BackupSource(directory);
    Files.writeString(directory.resolve("notes.txt"), "no backup");
    assertThat(source.check(Progress.NONE).state()).isEqualTo(State.MISSING);

    backUp(1, 2_000, 3);
    Path newest = backUp(1, 1_000, 5);

    assertThat(source.check(Progress.NONE))
        .returns(State.READY, BackupOffer::state)
        .returns(newest.toString(), BackupOffer::detail)
        .returns(6L, BackupOffer::revision);
  }

  @Test
  void doesNotChooseBetweenClusters() throws IOException {
    Path lost = backUp(1, 1_000, 5);
    Path empty = backUp(2, 2_000, 0);

    BackupOffer offer = new BackupSource(directory).check(Progress.NONE);

    assertThat(offer.state()).isEqualTo(State.UNUSABLE);
    assertThat(offer.detail()).contains("2 clusters", lost.toString(), empty.toString());
  }

  @Test
  void doesNotFallBackToAnOlderBackupButReadsAFileAgainThatHasChanged() throws IOException {
    backUp(1, 1_000, 3);
    Path newest = backUp(1, 2_000, 5);
    byte[] whole = Files.readAllBytes(newest);
    Files.write(newest, Arrays.copyOf(whole, whole.length / 2)); // It is still being copied.
    BackupSource source = new BackupSource(directory);
    assertThat(source.check(Progress.NONE).state()).isEqualTo(State.UNUSABLE);

    Files.write(newest, whole);

    assertThat(source.check(Progress.NONE).state()).isEqualTo(State.READY);
    Progress unread =
        (done, total) -> {
          throw new AssertionError("it is read again");
        };
    assertThat(source.check(unread).state()).isEqualTo(State.READY);
  }
}
