package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.kit.TimeLimits;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The live page says what it does not know, and says it in plain words. */
@Tag("slow")
class PageGapsTest extends PageFixture {
  @Test
  void aNewWatchDropsTheOldRowsAndSaysWhereItBegan() {
    watch("a/");
    put("a/1", "former");
    browser.await("former");
    browser.click("Stop");
    long missed = put("a/b/1", "missed");

    browser.append("[name=prefix]", "b/\n");

    browser.await("Received all changes");
    assertThat(browser.text()).doesNotContain("former").contains("since revision " + missed + ".");
  }

  @Test
  void aWatchSaysHowManyChangesItLeavesOut() {
    times(600, i -> member.client().put("a/" + i, ""));
    watch("a/");

    await(member.client().deletePrefix(Buffer.buffer("a/")));

    browser.await("The newest 500 of 600 changes are shown.");
  }

  @Test
  void aHistorySaysWhyItEnds() {
    times(58, i -> member.client().put("config", "early"));
    long revision = put("config", "59");
    put("config", "60");
    show("keys");
    browser.click("config");
    browser.await("Only the newest 50 of 60 versions are shown.");

    Http.send("POST", member.url() + "/v1/compact", "{\"revision\":" + revision + "}");
    browser.click("config");

    browser.await("The versions before version 59 were compacted.");
  }

  @Test
  void allKeysOfALeaseCanBeUnfoldedAndStayInPlace() {
    String lease = grant();
    for (int i = 10; i < 70; i++) {
      putLeased("leased-" + i, "v", lease);
    }
    show("leases");

    browser.click("and 55 more");
    browser.await("leased-69");
    browser.script("document.querySelector('details pre').scrollTop = 100");
    putLeased("leased-70", "v", lease);

    browser.await("leased-70");
    assertThat(browser.script("return document.querySelector('details pre').scrollTop"))
        .isEqualTo(100L);
    assertThat(browser.barriers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"keys, 0 keys", "leases, 0 leases"})
  void aViewSaysThatItsMemberIsFrozenAndRecovers(String view, String emptyText) {
    FaultyProxy network = FaultyProxy.start(vertx, member.port());
    browser.go(network.url() + "/#/" + view);
    browser.await(emptyText);

    network.freeze();
    TimeLimits.withinIfQuiet(
        Duration.ofSeconds(10), () -> browser.await("This member has not responded since "));
    putLeased("meanwhile", "v", grant());
    network.thaw();

    browser.await("meanwhile");
    browser.await("the alert has gone", () -> !browser.text().contains("respond"));
  }

  @Test
  void aReadOnlyPageNamesTheSetting() {
    show("keys");
    browser.await("0 keys");
    assertThat(browser.text()).doesNotContain("read-only");
    member.stop();
    start(TestMember.options(directory.resolve("read-only")));

    show("keys");

    browser.await("This page is read-only. The setting page-writes allows changes.");
    assertThat(browser.barriers()).isEmpty();
  }

  @Test
  void anErrorOfTheGatewayHasNoPrefix() {
    new TestUsers(member.url()).enable();
    show("keys");

    browser.logIn("root", "wrong");

    browser.await("authentication failed");
    assertThat(browser.text()).doesNotContain("etcdserver");
    assertThat(browser.barriers()).isEmpty();
  }

  /** A sole member always has a leader, so the stream is replaced on its way into the page. */
  @Test
  void aQuestionOfTheMemberGetsNoFullStop() {
    show("watch");
    browser.await("Not watching");
    browser.script(
        """
        const real = fetch;
        window.fetch = async (path, options) => !path.includes("v1/watch") ? real(path, options)
          : new Response('event: ended\\ndata: {"reason":"is it connected?"}\\n\\n');
        """);

    browser.append("[name=prefix]", "\n");

    browser.await("Interrupted: is it connected? Reconnecting.");
  }

  private void watch(String prefix) {
    show("watch");
    browser.append("[name=prefix]", prefix + "\n");
    browser.await("Received all changes");
  }
}
