package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.MemberStatus;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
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
  void aMemberOfAnEarlierReleaseReportsNone() {
    Status status = new Status(new MemberStatus(JsonObject.of("version", "0.4.0")));

    assertThat(status.failuresTolerated()).isEmpty();
    assertThat(status.silentMembers()).isEmpty();
    assertThat(status.foreignMembers()).isEmpty();
  }
}
