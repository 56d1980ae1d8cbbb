package io.balsa.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.restore.BackupName;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListingTest {
  static BackupName backup(long seconds, long revision) {
    return new BackupName(7, Instant.ofEpochSecond(seconds), revision);
  }

  static Listing listing(BackupName... backups) {
    return new Listing(List.of(backups), List.of());
  }

  @Test
  void leavesOutOtherClustersPinnedBackupsAndForeignFiles() {
    String pinned = backup(1, 1).fileName();
    String other = new BackupName(8, Instant.EPOCH, 1).fileName();

    Listing found =
        Listing.of(List.of(pinned, pinned + ".keep", other, "a.db", backup(2, 2).fileName()), 7);

    assertThat(found.backups()).containsExactly(backup(2, 2));
  }

  @Test
  void aShutdownBackupIsNeitherHistoryNorTheNewestScheduledOne() {
    List<String> names =
        List.of(
            backup(1, 1).fileName(), backup(2, 2).fileName(), backup(2, 2).fileName() + ".last");

    Listing found = Listing.of(names, 7);

    assertThat(found.newest()).contains(backup(1, 1));
    assertThat(found.surplus(backup(3, 3), 2)).isEmpty();
    assertThat(found.surplus(backup(3, 3), 1)).containsExactly(backup(1, 1));
    assertThat(found.isAheadOf(1)).isTrue();
  }

  @Test
  void theSurplusIsTheLowestRevisionsWhateverTheClocksSaid() {
    Listing found = listing(backup(900, 1), backup(50, 2), backup(60, 3), backup(10, 4));

    assertThat(found.surplus(backup(10, 4), 2)).containsExactly(backup(900, 1), backup(50, 2));
    assertThat(found.surplus(backup(10, 4), 4)).isEmpty();
    assertThat(found.surplus(backup(10, 4), 1)).hasSize(3).doesNotContain(backup(10, 4));
  }

  @Test
  void twoLeadersDoNotDeleteEachOthersBackup() {
    Listing found = listing(backup(10, 5), backup(11, 5));

    assertThat(found.surplus(backup(10, 5), 1)).isEmpty();
    assertThat(found.surplus(backup(11, 5), 1)).containsExactly(backup(10, 5));
  }

  @Test
  void onlyAHigherRevisionIsAhead() {
    assertThat(listing(backup(1, 5), backup(2, 3)).isAheadOf(4)).isTrue();
    assertThat(listing(backup(1, 5)).isAheadOf(5)).isFalse();
    assertThat(Listing.EMPTY.isAheadOf(0)).isFalse();
  }
}
