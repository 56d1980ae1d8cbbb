package io.balsa.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backupstore.BackupStores;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.BackupListing;
import io.balsa.engine.Lineage;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BackupOffer.State;
import io.balsa.engine.membership.recovery.BackupSelection;
import io.balsa.engine.membership.recovery.DataCopies;
import io.balsa.engine.membership.recovery.DataCopy;
import io.balsa.engine.replica.SampleBackup;
import io.balsa.raft.message.EntryId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which backup the setting {@code restore-from} selects among real files. */
class BackupSourceTest {
  private static final String TOKEN = "shop";
  private static final long NOW = Instant.parse("2027-01-05T12:00:00Z").toEpochMilli();
  private static final long TODAY = Instant.parse("2027-01-06T00:00:00Z").toEpochMilli();
  private static final long DAY = 86_400_000;

  @TempDir Path directory;
  private final AtomicInteger reads = new AtomicInteger();
  private final BackupSource source =
      new BackupSource(
          new BackupStores(Optional.empty()), (done, total) -> reads.incrementAndGet());

  private Path backUp(long cluster, long second, int revision, BackupLabel label)
      throws IOException {
    Path file =
        directory.resolve(
            new BackupName(cluster, Instant.ofEpochSecond(second), revision).fileName());
    SampleBackup.write(file, cluster, label, revision - 1);
    return file;
  }

  private Path backUp(long cluster, long second, int revision, Lineage.Link... oldestFirst)
      throws IOException {
    return backUp(cluster, second, revision, label(TOKEN, oldestFirst));
  }

  private static BackupLabel label(String token, Lineage.Link... oldestFirst) {
    Lineage lineage = Lineage.NONE;
    for (Lineage.Link link : oldestFirst) {
      lineage = lineage.followedBy(link);
    }
    return new BackupLabel(token, lineage, 0);
  }

  private static Lineage.Link from(long cluster, long revision) {
    return new Lineage.Link(cluster, revision, 1, 1, Optional.empty(), Optional.empty());
  }

  private static Lineage.Link from(long cluster, long revision, RestoreRequest order) {
    return new Lineage.Link(cluster, revision, 1, 1, Optional.of(order), Optional.empty());
  }

  private static RestoreRequest order(Path path, long untilMillis) {
    return new RestoreRequest(path.toString(), untilMillis, true);
  }

  private BackupOffer offer(RestoreRequest order) {
    BackupListing own =
        new BackupSource(new BackupStores(Optional.empty()), Progress.NONE)
            .backupListing(directory.toString());
    return new BackupSelection(order, TOKEN, own, source, NOW).offer();
  }

  private BackupOffer offer() {
    return offer(order(directory, TODAY));
  }

  private void assertOffers(Path file) {
    assertThat(offer())
        .returns(State.READY, BackupOffer::state)
        .returns(file.toString(), BackupOffer::detail);
  }

  private void assertChoice(Path... latestFirst) {
    assertThat(offer().state()).isEqualTo(State.UNUSABLE);
    assertThat(offer().detail())
        .contains(latestFirst.length + " histories")
        .containsSubsequence(
            Arrays.stream(latestFirst)
                .map(file -> "restore-from=" + file + "@2027-01-06 (cluster")
                .toList());
  }

  @Test
  void offersTheHighestRevisionOfADirectoryWhateverTheClocksSaid() throws IOException {
    Files.writeString(directory.resolve("notes.txt"), "no backup");
    assertThat(offer().state()).isEqualTo(State.MISSING);

    backUp(1, 2_000, 3);
    Path newest = backUp(1, 1_000, 5);

    assertOffers(newest);
  }

  @Test
  void followsLinksAlsoFromAnEarlierReleaseAndAcrossAClusterWithoutBackups() throws IOException {
    backUp(1, 1_000, 5, BackupLabel.NONE);
    backUp(2, 2_000, 7, from(1, 5));
    Path last = backUp(4, 3_000, 9, from(1, 5), from(2, 8), from(3, 8));

    assertOffers(last);
  }

  @Test
  void clustersWithoutALinkNeedAChoice() throws IOException {
    Path lost = backUp(1, 1_000, 5, BackupLabel.NONE);
    Path empty = backUp(2, 2_000, 1, BackupLabel.NONE);

    assertChoice(empty, lost);
    assertThat(offer().detail()).contains("taken 1970-01-01T00:16:40Z");
  }

  @Test
  void aForkNeedsAChoice() throws IOException {
    backUp(1, 1_000, 5);
    Path one = backUp(2, 3_000, 7, from(1, 5));
    Path other = backUp(3, 2_000, 9, from(1, 5));

    assertChoice(one, other);
  }

  @Test
  void aPredecessorThatHasGoneOnNeedsAChoice() throws IOException {
    backUp(1, 1_000, 5);
    Path successor = backUp(2, 2_000, 9, from(1, 5));
    Path predecessor = backUp(1, 3_000, 6);

    assertChoice(predecessor, successor);
  }

  @Test
  void aStagingCopyNeedsAChoice() throws IOException {
    Path production = backUp(1, 1_000, 5, BackupLabel.NONE);
    Path staging = backUp(2, 2_000, 9, label("staging", from(1, 5)));

    assertChoice(staging, production);
    assertThat(offer().detail()).contains("token staging");
  }

  @Test
  void theOnlyClusterIsRestoredUnderAnyToken() throws IOException {
    assertOffers(backUp(1, 1_000, 5, label("production")));
  }

  @Test
  void aPinnedTrialNeedsAChoiceAndAPinnedNewestBackupNone() throws IOException {
    backUp(1, 500, 2);
    Path pinned = backUp(1, 1_000, 9);
    Files.createFile(Path.of(pinned + BackupName.PIN));
    assertOffers(pinned);

    Path later = backUp(1, 2_000, 3);

    assertChoice(later, pinned);
  }

  @Test
  void aRequestForAFileActsOnceAndANewDateIsANewRequest() throws IOException {
    Path file = backUp(1, 1_000, 5);
    RestoreRequest order = order(file, TODAY);
    assertThat(offer(order).state()).isEqualTo(State.READY);

    Path newer = backUp(3, 2_000, 9, from(1, 5, order), from(2, 7));

    assertThat(offer(order).state()).isEqualTo(State.UNUSABLE);
    assertThat(offer(order).detail()).contains("restore-from=" + newer + "@2027-01-06");
    BackupOffer renewed = offer(order(file, TODAY + DAY));
    assertThat(renewed.state()).isEqualTo(State.READY);
    assertThat(renewed.ranking().orElseThrow().caution()).contains(newer.toString());
  }

  @Test
  void alwaysActsAgainWithAWarning() throws IOException {
    Path file = backUp(1, 1_000, 5);
    RestoreRequest order = order(file, RestoreRequest.ALWAYS);
    Path newer = backUp(2, 500, 9, from(1, 5, order));

    assertThat(offer(order).state()).isEqualTo(State.READY);
    assertThat(offer(order).ranking().orElseThrow().caution()).contains(newer.toString());
  }

  @Test
  void anExpiredOrderForAFileAdvisesTheDirectory() throws IOException {
    BackupOffer offer = offer(order(backUp(1, 1_000, 5), TODAY - DAY));

    assertThat(offer.state()).isEqualTo(State.UNUSABLE);
    assertThat(offer.detail())
        .contains("@2027-01-04 has passed", "restore-from=" + directory + "@2027-01-06");
  }

  @Test
  void anUnreadableBackupDirectoryDoesNotLetARequestActTwice() throws IOException {
    Path file = backUp(1, 1_000, 5);
    BackupListing unreadable = source.backupListing(file.toString());

    BackupOffer once =
        new BackupSelection(order(file, TODAY), TOKEN, unreadable, source, NOW).offer();
    BackupOffer always =
        new BackupSelection(order(file, RestoreRequest.ALWAYS), TOKEN, unreadable, source, NOW)
            .offer();

    assertThat(once.state()).isEqualTo(State.UNUSABLE);
    assertThat(once.detail()).contains("cannot be read", "set another backup-dir");
    assertThat(always.state()).isEqualTo(State.READY);
    assertThat(always.ranking().orElseThrow().caution()).contains("cannot be read");
  }

  private static Path unreadable(Path file) throws IOException {
    return Files.write(file, new byte[1]);
  }

  @Test
  void anUnreadableBackupBlocksUnlessItIsKnownToBeOlder() throws IOException {
    unreadable(backUp(1, 1_000, 5));
    unreadable(backUp(2, 2_000, 7, from(1, 5)));
    assertOffers(backUp(2, 3_000, 8, from(1, 5)));

    Path sameRevision = unreadable(backUp(2, 4_000, 8, from(1, 5)));
    assertThat(offer().state()).isEqualTo(State.UNUSABLE);
    assertThat(offer().detail()).contains(sameRevision + " cannot be read", "make it readable");
  }

  @Test
  void theListingHasTheFailureAndTheNewestBackupThatCanBeRead() throws IOException {
    backUp(1, 1_000, 3);
    Path readable = backUp(1, 2_000, 4);
    Path newest = unreadable(backUp(1, 3_000, 5));

    DataCopies copies = DataCopies.ofBackups(TOKEN, source.backupListing(directory.toString()));

    assertThat(copies.all(DataCopy.class))
        .extracting(DataCopy::name)
        .containsExactly(readable.toString(), newest.toString());
    assertThat(copies.all(DataCopy.Backup.class).get(0).position().last())
        .isEqualTo(new EntryId(3, 400));
  }

  @Test
  void anUnreadableBackupOfALaterClusterDoesNotLetARequestActTwice() throws IOException {
    Path file = backUp(1, 1_000, 5);
    RestoreRequest order = order(file, TODAY);
    unreadable(backUp(1, 1_500, 6));
    assertThat(offer(order).state()).as("a named file overrides").isEqualTo(State.READY);

    Path later = unreadable(backUp(2, 2_000, 9, from(1, 5, order)));

    assertThat(offer(order).state()).isEqualTo(State.UNUSABLE);
    assertThat(offer(order).detail()).contains(later + " cannot be read");
  }

  @Test
  void doesNotFallBackToAnOlderBackupButReadsAFileAgainThatHasChanged() throws IOException {
    backUp(1, 1_000, 3);
    Path newest = backUp(1, 2_000, 5);
    byte[] whole = Files.readAllBytes(newest);
    Files.write(newest, Arrays.copyOf(whole, whole.length / 2)); // It is still being copied.
    assertThat(offer().state()).isEqualTo(State.UNUSABLE);

    Files.write(newest, whole);

    assertOffers(newest);
    reads.set(0);
    assertOffers(newest);
    assertThat(reads).hasValue(0);
  }
}
