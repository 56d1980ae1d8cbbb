package io.balsa.client.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.http.SampleStatus;
import io.balsa.client.link.MemberInspector;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Trouble;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.protocol.StatusJson;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusFactsTest {
  private final SampleStatus member = new SampleStatus();

  private Report report() {
    Reply.Status reply = (Reply.Status) member.answer(new Request.Status());
    JsonObject json = StatusJson.of(reply.status(), "1.2.3").take().toJsonObject();
    return StatusFacts.report("", json, StatusFacts.notReady(MemberInspector.readinessIn(json)), 0);
  }

  @Test
  void readsTheCodesAndFieldsThatAMemberWrites() {
    member.warnings =
        List.of(
            new Reply.Warning("machine-stuck", "a; b", "command", "a", List.of("tally"), "c0ffee"));
    member.notReady = List.of(Reply.NotReady.Code.NOT_VOTER.because("no leader is known"));
    member.troubleCode = "tls";

    Report report = report();

    assertThat(report.warnings())
        .containsExactly(
            new Warning("machine-stuck", "a; b", "command", "a", List.of("tally"), "c0ffee"));
    assertThat(report.notReady()).containsExactly(new NotReady("not-voter", "no leader is known"));
    assertThat(report.links().get(0).cause()).isEqualTo(Trouble.TLS);
  }
}
