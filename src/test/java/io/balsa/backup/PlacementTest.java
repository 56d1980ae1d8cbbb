package io.balsa.backup;

import static io.balsa.backup.ListingTest.backup;
import static io.balsa.backup.ListingTest.listing;
import static io.balsa.backup.ScheduleTest.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply.BackupState.Place;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** With an interval of an hour, and times in seconds. */
class PlacementTest {
  private final Placement placement = new Placement(3_600_000);
  private final Listing own = listing(backup(0, 1), backup(10, 2));

  @Test
  void aSingleMemberGoesByTheFileSystemOnceThereIsABackup() {
    placement.lead(Listing.EMPTY, true, true, at(0));
    assertThat(placement.place()).isEqualTo(Place.UNKNOWN);
    placement.lead(own, true, true, at(1));
    assertThat(placement.place()).isEqualTo(Place.LOCAL);
    placement.lead(own, true, false, at(2));
    assertThat(placement.place()).isEqualTo(Place.ELSEWHERE);
  }

  @Test
  void followersGetTwoMinutesToSeeABackup() {
    placement.lead(own, false, false, at(0));
    placement.heardFollower(own, Optional.empty(), at(0));

    placement.heardFollower(own, Optional.empty(), at(120));
    assertThat(placement.place()).isEqualTo(Place.UNKNOWN);
    placement.heardFollower(own, Optional.empty(), at(121));
    placement.lead(own, false, false, at(122));
    assertThat(placement.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void aFollowerThatComesLateGetsItsTimeToo() {
    placement.lead(own, false, false, at(0));

    placement.heardFollower(own, Optional.empty(), at(500));

    assertThat(placement.place()).isEqualTo(Place.UNKNOWN);
  }

  @Test
  void neitherAnOldCopyNorAFollowersOwnBackupCounts() {
    placement.lead(own, false, false, at(0));

    placement.heardFollower(own, Optional.of(backup(0, 1)), at(0));
    placement.heardFollower(own, Optional.of(backup(20, 3)), at(200));

    assertThat(placement.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void oneFollowerThatSeesItIsEnough() {
    placement.lead(own, false, true, at(0));

    placement.heardFollower(own, Optional.of(backup(10, 2)), at(30));
    placement.lead(own, false, true, at(31));
    placement.heardFollower(own, Optional.empty(), at(500));
    placement.lead(own, false, true, at(500));

    assertThat(placement.place()).isEqualTo(Place.ELSEWHERE);
  }

  @Test
  void withoutFollowersThatHaveADirectoryTheFileSystemDecides() {
    placement.lead(own, false, true, at(0));
    assertThat(placement.place()).isEqualTo(Place.UNKNOWN);
    placement.lead(own, false, true, at(121));
    assertThat(placement.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void theVerdictOutlastsNewLeadersAndNewBackups() {
    placement.heardLeader(Place.LOCAL);
    placement.heardLeader(Place.UNKNOWN);
    placement.lead(own, false, false, at(0));
    placement.heardFollower(own, Optional.empty(), at(1));

    assertThat(placement.place()).isEqualTo(Place.LOCAL);
  }

  @Test
  void timeAsAFollowerDoesNotCountAgainstABackup() {
    placement.lead(own, false, true, at(0));
    placement.follow();

    placement.lead(own, false, true, at(1_000));
    placement.heardFollower(own, Optional.empty(), at(1_001));

    assertThat(placement.place()).isEqualTo(Place.UNKNOWN);
  }
}
