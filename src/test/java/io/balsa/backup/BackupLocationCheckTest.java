package io.balsa.backup;

import static io.balsa.backup.ListingTest.backup;
import static io.balsa.backup.ListingTest.listing;
import static io.balsa.backup.ScheduleTest.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply.BackupState.Place;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the check of whether members share their backup directory. The backup interval is one hour,
 * and times are in seconds.
 */
class BackupLocationCheckTest {
  private final BackupLocationCheck locationCheck = new BackupLocationCheck(3_600_000);
  private final Listing own = listing(backup(0, 1), backup(10, 2));

  @Test
  void aSingleMemberGoesByTheFileSystemOnceThereIsABackup() {
    locationCheck.updateAsLeader(Listing.EMPTY, true, true, at(0));
    assertThat(locationCheck.place()).isEqualTo(Place.UNKNOWN);
    locationCheck.updateAsLeader(own, true, true, at(1));
    assertThat(locationCheck.place()).isEqualTo(Place.LOCAL);
    locationCheck.updateAsLeader(own, true, false, at(2));
    assertThat(locationCheck.place()).isEqualTo(Place.ELSEWHERE);
  }

  @Test
  void followersGetTwoMinutesToSeeABackup() {
    locationCheck.updateAsLeader(own, false, false, at(0));
    locationCheck.onFollowerReport(own, Optional.empty(), at(0));

    locationCheck.onFollowerReport(own, Optional.empty(), at(120));
    assertThat(locationCheck.place()).isEqualTo(Place.UNKNOWN);
    locationCheck.onFollowerReport(own, Optional.empty(), at(121));
    locationCheck.updateAsLeader(own, false, false, at(122));
    assertThat(locationCheck.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void aFollowerThatComesLateGetsItsTimeToo() {
    locationCheck.updateAsLeader(own, false, false, at(0));

    locationCheck.onFollowerReport(own, Optional.empty(), at(500));

    assertThat(locationCheck.place()).isEqualTo(Place.UNKNOWN);
  }

  @Test
  void neitherAnOldCopyNorAFollowersOwnBackupCounts() {
    locationCheck.updateAsLeader(own, false, false, at(0));

    locationCheck.onFollowerReport(own, Optional.of(backup(0, 1)), at(0));
    locationCheck.onFollowerReport(own, Optional.of(backup(20, 3)), at(200));

    assertThat(locationCheck.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void oneFollowerThatSeesItIsEnough() {
    locationCheck.updateAsLeader(own, false, true, at(0));

    locationCheck.onFollowerReport(own, Optional.of(backup(10, 2)), at(30));
    locationCheck.updateAsLeader(own, false, true, at(31));
    locationCheck.onFollowerReport(own, Optional.empty(), at(500));
    locationCheck.updateAsLeader(own, false, true, at(500));

    assertThat(locationCheck.place()).isEqualTo(Place.ELSEWHERE);
  }

  @Test
  void withoutFollowersThatHaveADirectoryTheFileSystemDecides() {
    locationCheck.updateAsLeader(own, false, true, at(0));
    assertThat(locationCheck.place()).isEqualTo(Place.UNKNOWN);
    locationCheck.updateAsLeader(own, false, true, at(121));
    assertThat(locationCheck.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void theVerdictOutlastsNewLeadersAndNewBackups() {
    locationCheck.onLeaderReport(Place.LOCAL);
    locationCheck.onLeaderReport(Place.UNKNOWN);
    locationCheck.updateAsLeader(own, false, false, at(0));
    locationCheck.onFollowerReport(own, Optional.empty(), at(1));

    assertThat(locationCheck.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void timeAsAFollowerDoesNotCountAgainstABackup() {
    locationCheck.updateAsLeader(own, false, true, at(0));
    locationCheck.updateAsFollower();

    locationCheck.updateAsLeader(own, false, true, at(1_000));
    locationCheck.onFollowerReport(own, Optional.empty(), at(1_001));

    assertThat(locationCheck.place()).isEqualTo(Place.UNKNOWN);
  }
}
