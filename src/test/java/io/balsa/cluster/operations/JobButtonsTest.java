package io.balsa.cluster.operations;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.TestUsers;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the job buttons on a member's live web page, in a real browser. */
@Tag("slow")
class JobButtonsTest {
  private final Browser browser = Browser.open();
  private final BalsaMember member =
      BalsaMember.startTemporary(
          new MemberSettings().listenClientUrls("http://127.0.0.1:0").set("page-writes", true));
  private final String url = "http://127.0.0.1:" + member.clientPorts().get(0);
  private final Job job = member.job("a&b+<i>", time -> null);
  private final List<JobRun> runs = new CopyOnWriteArrayList<>();

  @BeforeEach
  void schedule() {
    job.schedule(runs::add);
    until(() -> !member.jobs().isEmpty());
  }

  @AfterEach
  void close() {
    browser.close();
    member.close();
  }

  @Test
  void anOperatorRunsPausesAndResumesAJob() {
    browser.go(url);
    browser.await("Times are in your time zone");
    browser.script("window.confirm = () => true");
    browser.click("Run now");
    browser.await("a&b+<i>: A run was requested.");
    until(() -> job.info().lastDone().isPresent());
    String record = "balsa/job/a&b+<i>/record";
    member.put(record, member.get(record).orElseThrow().text().replace("earlierDone", "dropped"));

    browser.click("Pause");
    until(() -> job.info().isPaused());
    browser.click("Resume");
    browser.script("window.confirm = (question) => { window.asked = question; return false; }");
    browser.click("Run now");
    assertThat(browser.script("return window.asked")).asString().contains("has already succeeded");
    assertThat(runs).hasSize(1);
    browser.script("window.confirm = () => true; window.prompt = () => '2020-01-01T01:00+01:00'");
    browser.click("Run now");

    until(() -> runs.size() == 2);
    assertThat(runs.get(1).periodStart()).isEqualTo(runs.get(0).periodStart());
    assertThat(runs.get(1).lastDone()).contains(Instant.parse("2020-01-01T00:00:00Z"));
    assertThat(browser.barriers()).isEmpty();
  }

  @ParameterizedTest(name = "{0} other jobs")
  @ValueSource(ints = {2, 60})
  void theRowUnderThePointerStaysWhereItIs(int others) {
    for (int i = 0; i < others; i++) {
      member.job("a" + i, time -> null).schedule(runs::add);
    }
    until(() -> member.jobs().size() == others + 1);
    member.job("z").pause();
    member.put("balsa/job/a0/done", "no time");
    browser.go(url);
    browser.await("1 job has a warning · 1 job is paused");
    browser.await("never scheduled, paused since");

    browser.click("Resume");
    double top = topOfRow("z");
    browser.await("z: The job is resumed.");
    until("the pause has ended", () -> !browser.text().contains("paused"));
    assertThat(topOfRow("z")).isCloseTo(top, within(2.0));

    member.delete("balsa/job/a0/done");
    until("the warning has gone", () -> !browser.text().contains("Warning blocked"));
    assertThat(topOfRow("z")).isCloseTo(top, within(2.0));

    member.put("balsa/job/a0/done", "no time");
    member.put("balsa/job/a1/done", "no time");
    browser.await("Warning blocked, job a1");
    assertThat(topOfRow("z")).isCloseTo(top, within(2.0));
  }

  /** Returns the row's place on the screen, once the browser has drawn the page. */
  private double topOfRow(String name) {
    String script =
        """
        const name = arguments[0];
        return new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))
          .then(() => [...document.querySelectorAll('.jobs .name')]
            .find(each => each.innerText === name).closest('tr').getBoundingClientRect().top)
        """;
    return ((Number) browser.script(script, name)).doubleValue();
  }

  @Test
  void aUserWhoMayOnlyReadIsRejected() {
    TestUsers users = new TestUsers(url).enable();
    users.permit(users.token("root"), "READ", "balsa/job/", "balsa/job0");
    browser.go(url);
    browser.logIn("u", "upw");

    browser.click("Pause");

    browser.await("Rejected: ");
    assertThat(browser.text()).contains("permission");
    assertThat(job.info().isPaused()).isFalse();
  }
}
