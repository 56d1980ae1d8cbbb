package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.MemberStatus;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusTest {
  @Test
  void tellsTheRedundancyThatAMemberReports() {
    JsonObject json =
        new JsonObject(
            """
            {"failuresTolerated": -1,
             "silentMembers": [{"id": "a2", "name": "n2", "learner": true, "sinceMillis": 1500}],
             "foreignMembers": [{"peerClusterId": "c2", "name": "x1"}]}""");

    Status status = new Status(new MemberStatus(json));

    assertThat(status.failuresTolerated()).hasValue(-1);
    assertThat(status.silentMembers())
        .containsExactly(new SilentMember("a2", "n2", true, Instant.ofEpochMilli(1_500)));
    assertThat(status.foreignMembers()).containsExactly(new ForeignMember("c2", "x1"));
  }

  @Test
  void tellsWhatAManagedClusterHasDone() {
    JsonObject json =
        new JsonObject(
            """
            {"managed": true, "foundsAlways": true, "stepCounts": {"enroll": 2, "swap": 1},
             "roster": [{"id": "a2", "name": "n", "learner": true, "state": "absent", "zone": "east"},
                        {"id": "a3", "name": "n", "learner": false, "state": "stopped", "zone": ""}],
             "steps": [{"clockMillis": 1500, "kind": "swap", "reason": "why"}]}""");

    Status status = new Status(new MemberStatus(json));

    assertThat(status.isManaged()).isTrue();
    assertThat(status.foundsAlways()).isTrue();
    assertThat(status.roster())
        .hasSize(2)
        .filteredOn(ManagedMember::isGone)
        .containsExactly(new ManagedMember("a2", "n", true, "absent", "east"));
    assertThat(status.steps())
        .containsExactly(new MembershipStep(Instant.ofEpochMilli(1_500), "swap", "why"));
    assertThat(status.stepCounts()).isEqualTo(Map.of("enroll", 2L, "swap", 1L));
  }

  @Test
  void aMemberOfAnEarlierReleaseReportsNone() {
    Status status = new Status(new MemberStatus(JsonObject.of("version", "0.4.0")));

    assertThat(status.failuresTolerated()).isEmpty();
    assertThat(status.silentMembers()).isEmpty();
    assertThat(status.foreignMembers()).isEmpty();
    assertThat(status.isManaged()).isFalse();
    assertThat(status.roster()).isEmpty();
    assertThat(status.steps()).isEmpty();
    assertThat(status.stepCounts()).isEmpty();
  }
}
