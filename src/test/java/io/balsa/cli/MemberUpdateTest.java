package io.balsa.cli;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Of {@code member update} and a change of the settings, the later one counts. */
class MemberUpdateTest {
  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private String url;

  @Test
  void anUpdateSurvivesRestartsUntilTheSettingsChange() {
    Balsa member = start("http://first:1");
    assertThat(run("update", "default", "http://updated:1")).contains("updated");
    member.stop().await();

    member = start("http://first:1");
    assertThat(run("list")).contains("http://updated:1");
    member.stop().await();

    start("http://second:1");
    assertThat(run("list")).contains("http://second:1");
  }

  /** With a new client URL each time, which shows when the member has published its URLs. */
  private Balsa start(String peerUrl) {
    url = Ports.freeUrl();
    Balsa member =
        Balsa.start(
                vertx,
                TestMember.options(directory)
                    .setListenClientUrls(List.of(url))
                    .setInitialAdvertisePeerUrls(List.of(peerUrl)))
            .await();
    until("its URLs are published", () -> run("list").contains(url));
    return member;
  }

  private String run(String... words) {
    List<String> line = new ArrayList<>(List.of("member"));
    line.addAll(List.of(words));
    line.addAll(List.of("--endpoints", url));
    return Console.run(line.toArray(String[]::new)).out();
  }
}
