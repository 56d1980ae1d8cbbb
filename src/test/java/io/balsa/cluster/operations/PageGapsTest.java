package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.JobOptions;
import io.balsa.client.Routine;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.TestJobs;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.kit.TimeLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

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
    FaultyProxy network = showThroughNetwork(view);
    browser.await(emptyText);

    network.freeze();
    TimeLimits.withinIfQuiet(
        Duration.ofSeconds(10), () -> browser.await("This member has not responded since "));
    putLeased("meanwhile", "v", grant());
    network.thaw();

    browser.await("meanwhile");
    browser.await("the alert has gone", () -> !browser.text().contains("respond"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/members", "/v1/history"})
  void aViewSaysThatItsMemberFrozeBetweenTwoRequests(String next) {
    show("cluster");
    browser.await("The only member is up");
    AtomicBoolean isFrozen = new AtomicBoolean();

    proxy.holdReads(
        uri -> {
          if (uri.startsWith(next)) {
            isFrozen.set(true);
          }
          return isFrozen.get();
        });
    browser.await("the member is frozen", isFrozen::get);

    TimeLimits.within(TimeLimits.seconds(6, 15), () -> browser.await("does not respond"));
    proxy.releaseReads();
    browser.await("The only member is up");
  }

  @Test
  void aSlowReadOfAMemberThatRespondsIsStillShown() {
    put("slow", "value");
    proxy.holdReads(uri -> uri.equals("/v3/kv/range"));
    show("keys");
    browser.await("a read waits", () -> proxy.heldReads() == 1);

    Await.never(
        "the read is given up", Duration.ofSeconds(7), () -> !browser.text().contains("Reading…"));
    proxy.releaseReads();

    browser.await("1 key");
    assertThat(proxy.heldReads()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"config, 5 bytes", "folder/, inner"})
  void aClickDuringAShortOutageIsMadeUpFor(String link, String textThere) {
    put("config", "value");
    put("folder/inner", "");
    FaultyProxy network = showThroughNetwork("keys");
    browser.await("1 folder, 1 key");

    network.hangUp();
    browser.click(link);
    browser.await("could not be read");
    network.heal();

    browser.await(textThere);
    browser.await("the alerts have gone", () -> !browser.text().contains("respond"));
  }

  @ParameterizedTest
  @CsvSource({"other/, 1", "a/, 1", "a/, 9"})
  void aWatchEndsWhenTheRevisionWentBack(String written, int putsAfterwards) {
    FaultyProxy network = showThroughNetwork("watch?prefix=a/");
    browser.await("Received all changes");
    times(3, i -> member.client().put(written + "old" + i, ""));
    browser.await("up to revision 4.");

    restartEmpty(network, () -> times(putsAfterwards, i -> member.client().put("a/new" + i, "")));

    browser.await("revision went back after revision 4, and is now " + (1 + putsAfterwards) + ".");
    assertThat(browser.text()).contains("Not watching.").doesNotContain("a/new");
  }

  @Test
  void aWatchEndsWhenItsLastPutHasAnotherValue() {
    FaultyProxy network = showThroughNetwork("watch?prefix=a/");
    browser.await("Received all changes");
    put("a/1", "seen");
    browser.await("seen");

    restartEmpty(network, () -> put("a/1", "anew"));

    browser.await("Its data was erased or replaced.");
  }

  @Test
  void aWatchResumesAfterItsLastPutWasCompacted() {
    FaultyProxy network = showThroughNetwork("watch?prefix=a/");
    browser.await("Received all changes");
    put("a/1", "");
    await(member.client().delete("a/1"));
    browser.await("up to revision 3.");

    network.hangUp();
    browser.await("Interrupted");
    Http.send("POST", member.url() + "/v1/compact", "{\"revision\":3}");
    put("a/2", "meanwhile");
    network.heal();

    browser.await("meanwhile");
  }

  @Test
  void theOpenKeyAndTheListFollowChangesFromOutside() {
    put("config", "one");
    show("keys?key=config");
    browser.awaitField("textarea", "one");

    put("config", "two");
    put("other", "");
    browser.awaitField("textarea", "two");
    browser.await("- one\n+ two");
    browser.await("2 keys");

    await(member.client().delete("config"));
    browser.await("The key does not exist.");
  }

  @Test
  void aChangeFromOutsideKeepsTheVersionsThatAreCompared() {
    List.of("one", "two", "three").forEach(value -> put("config", value));
    show("keys?key=config");
    browser.append("select", Keys.END.toString());
    browser.await("- one\n+ three");

    put("config", "four");
    browser.awaitField("textarea", "four");
    put("config", "five");
    browser.awaitField("textarea", "five");

    browser.await("The newest version is 5.");
    assertThat(browser.text()).contains("- one\n+ three");

    times(50, _ -> member.client().put("config", "later"));
    browser.await("The newest version is 55.");
    assertThat(browser.text()).contains("- one\n+ three");
  }

  @Test
  void aHistoryFollowsItsKeyWhileItHasTheFocus() {
    List.of("one", "two").forEach(value -> put("config", value));
    show("keys?key=config");
    browser.await("- one\n+ two");
    browser.script("document.querySelector('select').focus()");

    put("config", "three");

    browser.await("- two\n+ three");
    assertThat(browser.focused().getTagName()).isEqualTo("select");
    assertThat(browser.texts("option:checked"))
        .containsExactly("version 2, revision 3", "version 3, revision 4");
  }

  @Test
  void aHistoryFollowsAnotherValueAtTheSameRevision() {
    List.of("one", "two").forEach(value -> put("config", value));
    FaultyProxy network = showThroughNetwork("keys?key=config");
    browser.await("- one\n+ two");
    browser.script( // The page reads nothing during the restart, like a hidden tab.
        """
        const real = fetch;
        const gate = new Promise(open => { window.openGate = open; });
        window.fetch = (path, options) => gate.then(() => real(path, options));
        """);

    restartEmpty(network, () -> List.of("uno", "dos").forEach(value -> put("config", value)));
    browser.script("openGate()");

    browser.await("- uno\n+ dos");
  }

  @ParameterizedTest
  @CsvSource({
    "leases, None., /v1/locks",
    "keys, 1 key, /v1/kv",
    "keys?key=config, 5 bytes, /v3/kv/range",
    "cluster, Memory budget, /v1/members",
    "cluster, Next period, /v1/jobs"
  })
  void aViewSaysHowOldItIsDuringASlowRead(String view, String text, String slow) {
    put("config", "value");
    new TestJobs(member.client()).succeed("billing");
    show(view);
    browser.await(text);

    proxy.holdReads(uri -> uri.startsWith(slow));
    int labels = view.contains("key=") ? 2 : 1; // The list of keys waits too.
    browser.await("the age is shown", () -> browser.texts(".age:not(:empty)").size() >= labels);
    assertThat(browser.text()).containsPattern("As of .*\\d\\d:\\d\\d:\\d\\d");
    proxy.releaseReads();

    browser.await("the view is current", () -> !browser.text().contains("As of "));
  }

  @Test
  void aJobThatNobodyRunsAnyMoreIsDue() {
    Routine routine =
        member
            .client()
            .job("billing", new JobOptions().setPeriodMillis(1_000))
            .schedule(_ -> Future.succeededFuture());
    show("cluster");
    browser.await("attempt 1");

    await(routine.close());

    browser.await("due since ");
    assertThat(browser.texts("[data-title='Missed periods']").getFirst()).endsWith(" or more");
  }

  @Test
  void theHeadlineIsGreenOnlyOnceTheJobsAreKnown() {
    new TestJobs(member.client()).succeed("billing");
    proxy.holdReads(uri -> uri.startsWith("/v1/jobs"));
    show("cluster");

    browser.await("The only member is up");
    assertThat(browser.texts("h1.good")).isEmpty();
    assertThat(browser.text()).contains("the jobs' warnings are not known");
    proxy.releaseReads();

    browser.await("green", () -> browser.texts("h1.good").equals(List.of("The only member is up")));
    assertThat(browser.text()).doesNotContain("due since", "or more");
  }

  @Test
  void invisibleCharactersAreEscapedInEveryView() {
    String value = "a\u202eb\u200bc\u001bd";
    String shown = "a\\u202eb\\u200bc\\u001bd";
    member.stop();
    start(TestMember.options(directory.resolve("read-only")));
    show("watch?prefix=");
    browser.await("Received all changes");
    put("balsa/lock/nightly/1", value);
    put(value + "/key", value);
    browser.await(shown + "/key");
    assertThat(browser.texts("[data-title=Value]")).containsExactly(shown, shown);

    browser.click("Leases and locks");
    browser.await("nightly");
    assertThat(browser.texts("[data-title='Held by']")).containsExactly(shown);

    browser.click("Keys");
    browser.click(shown + "/");
    browser.click("key");
    browser.await("Created at revision");
    assertThat(browser.texts("[aria-label=Value]")).containsExactly(shown);
    assertThat(browser.text()).contains("All keys › " + shown + "/");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aHistoryBeginsAtTheCreationOfItsKey(int versions) {
    put("config", "former");
    await(member.client().delete("config"));
    times(versions, _ -> member.client().put("config", "anew"));

    show("keys?key=config");

    browser.await("The history begins at the key's creation, at revision 4.");
  }

  @Test
  void aUserWhoMayNotReadJobsOrNodesIsToldSo() {
    new TestUsers(member.url()).enable();
    FaultyProxy network = showThroughNetwork("cluster");

    browser.logIn("u", "upw");

    browser.await("The jobs cannot be read: ");
    browser.await("The Vert.x nodes cannot be read: ");
    List<String> denial = browser.texts(".jobs p");
    assertThat(denial.getFirst()).contains("permission");
    network.hangUp();
    browser.await("does not respond");
    network.heal();
    browser.await("The only member is up");
    assertThat(browser.texts(".jobs p")).isEqualTo(denial);
    assertThat(browser.texts("h1.good")).isEmpty();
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
