package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestJobs;
import io.balsa.kit.TimeLimits;
import io.balsa.protocol.NodeListing;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The live page in a real browser, with real members. */
@Tag("slow")
class LivePageTest {
  private static final int HISTORY_MINUTES = 11;
  private static final long GROWTH_BYTES_MAX = 1 << 20;
  private static final String MARKUP = "<img src=x onerror=document.title='markup'>";

  @RegisterExtension static final Servers servers = new Servers();
  @TempVertx private static Vertx vertx;
  private static Browser browser;
  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    browser = servers.closeLater(Browser.open());
    cluster =
        servers.closeLater(
            TestCluster.prepare(3, servers.directory(), List.of(), List.of("--page-writes=false")));
    cluster.members().forEach(LivePageTest::launch);
    cluster.members().forEach(ServerProcess::awaitReady);
  }

  /** Only the page of n2 writes. */
  private static void launch(ServerProcess member) {
    String writes = "--page-writes=" + member.name().equals("n2");
    member.start(List.of(), flag -> flag.startsWith("--page-writes") ? writes : flag);
  }

  @BeforeEach
  void leavePage() {
    browser.go("about:blank");
    browser.resize(1_280, 900);
  }

  @Test
  void showsTheMembersAndWhatHappensToThem() {
    cluster.awaitQuiet();
    ServerProcess follower = cluster.followers().get(0);
    ServerProcess leader = cluster.leader();

    browser.go(follower.endpoint().base().toString());
    browser.await("All 3 members are up");
    browser.await(leader.name() + " is the leader");
    assertThat(browser.text()).contains("The last ten minutes on " + follower.name());
    browser.await("Failures tolerated\n1");
    assertThat(browser.texts(".figures > div"))
        .satisfiesExactly(
            failures -> assertThat(failures).isEqualTo("Failures tolerated 1"),
            keys -> assertThat(keys).matches("Keys [\\d,]+"),
            quota -> assertThat(quota).matches("Quota used .+B of .+ GiB"),
            disk -> assertThat(disk).matches("Least free disk \\(n.\\) .+iB"),
            watches -> assertThat(watches).matches("Watches \\d+"),
            failed -> assertThat(failed).matches("Failed requests since start \\d+"));

    leader.kill();
    String down = leader.name() + " is down";
    browser.await(down + " since ");
    browser.await(cluster.leader().name() + " became leader in term ");
    assertThat(browser.script("return document.title")).asString().contains(down);
    assertThat(browser.texts(".dot.bad"))
        .singleElement()
        .asString()
        .matches("down since [\\d:]{8} \\(\\d+ s\\)");
    assertThat(browser.text()).contains("Start " + leader.name(), "Only 2 of 3 voters are up");
    browser.await("Failures tolerated\n0");

    browser.script("location.reload()");
    browser.await(down + " since ");
    assertThat(browser.texts("ol li"))
        .as("the changes, for a later visitor")
        .anyMatch(line -> line.endsWith(down));

    launch(leader);
    leader.awaitReady();
    browser.await("All 3 members are up");
    assertThat(browser.texts("ol li")).anyMatch(line -> line.endsWith(leader.name() + " is up"));
    assertThat(browser.script("return document.title")).isEqualTo("Balsa");
  }

  @Test
  void aLaptopShowsEveryColumnAndEachClientUrlOnOneLine() {
    cluster.awaitQuiet();
    browser.go(cluster.members().get(0).endpoint().base().toString());
    browser.await("All 3 members are up");
    browser.await("Memory budget");

    assertThat(
            browser.script(
                """
                return [...document.querySelectorAll("[data-title='Client URL'] code")].map(url => {
                  const text = new Range();
                  text.selectNodeContents(url);
                  return text.getClientRects().length;
                });
                """))
        .as("the lines of each client URL")
        .isEqualTo(List.of(1L, 1L, 1L));
    assertFitsTheScreen();
  }

  @Test
  void linksToLoopbackUrlsOnlyWithoutAForwardedPort() {
    cluster.awaitQuiet();
    URI first = cluster.members().get(0).endpoint().base();
    FaultyProxy forwarded = FaultyProxy.start(vertx, first.getPort());

    assertThat(linksAfterLosingTheMember(first.toString())).containsExactly("n2", "n3");
    assertThat(linksAfterLosingTheMember(forwarded.url())).isEmpty();
    forwarded.stop();
  }

  private static List<String> linksAfterLosingTheMember(String url) {
    browser.go(url);
    browser.await("All 3 members are up");
    browser.script("window.fetch = async () => { throw new TypeError('no answer'); }");
    browser.await("n1 serves this page, and last responded at ");
    return browser.texts(".findings li a");
  }

  /** The statuses are changed on their way into the page: n3 has founded a cluster of its own. */
  @Test
  void showsAForeignClusterAndASilentVoterOnlyOnce() {
    browser.go(cluster.members().get(0).endpoint().base() + "/#/keys");
    browser.script(
        """
    const members = fetch("/v1/members").then(answer => answer.json());
    const real = fetch;
    window.fetch = async (path, options) => {
      const answer = await real(path, options);
      if (!path.startsWith("v1/status")) return answer;
      const status = await answer.json();
      if (status.self.name === "n3") throw new TypeError("no answer");
      const { id } = (await members).members.find(each => each.name === "n3");
      status.links = [{ id, connected: false, trouble: "refused", downSinceMillis: 1000 }];
      status.silentMembers = [{ id, name: "n3", learner: false, sinceMillis: 1000 }];
      status.foreignMembers = [{ peerClusterId: "c2", name: "n3" }];
      status.warnings = [
        { name: "foreign-cluster", detail: "<b>n3</b> of cluster c2" },
        { name: "voter-silent", detail: "voter n3 has been silent" }];
      return Response.json(status);
    };
    """);
    browser.click("Cluster");

    browser.await("Another cluster is running · n3 is down · 1 warning");
    assertThat(browser.texts(".findings li"))
        .satisfiesExactly(
            member -> assertThat(member).startsWith("n3 runs in another cluster Choose"),
            quorum -> assertThat(quorum).startsWith("Only 2 of 3 voters are up"),
            warning -> assertThat(warning).endsWith("from n1 and n2 <b>n3</b> of cluster c2"));
  }

  /** The answers are changed on their way into the page: a rollout has left two learners behind. */
  @Test
  void foldsGoneLearnersAwayAndShowsStepsAndAWaitingMember() {
    browser.go(cluster.members().get(0).endpoint().base() + "/#/keys");
    browser.script(
        """
    const markup = arguments[0];
    const real = fetch;
    window.asked = [];
    window.fetch = async (path, options) => {
      asked.push(path);
      const answer = await real(path, options);
      if (path !== "v1/members" && path !== "v1/status") return answer;
      const body = await answer.json();
      if (path === "v1/members") {
        body.members.forEach(each => Object.assign(each, { state: "active", zone: "east" }));
        body.members.push(...["absent", "stopped"].map((state, i) => ({
          id: `dead${i}`, name: "n1", peerUrls: [], clientUrls: [], learner: true, state, zone: markup })));
      } else {
        body.managed = true;
        body.steps = ["enroll", "swap"].map(kind => ({ clockMillis: Date.now(), kind, reason: markup }));
        body.warnings = window.isWaiting ? [{ name: "waiting", detail: markup }] : [];
      }
      return Response.json(body);
    };
    """,
        MARKUP);
    browser.click("Cluster");

    browser.await("2 stopped or absent learners");
    assertThat(browser.text())
        .contains("All 3 members are up", "It manages its own members", "east")
        .doesNotContain("dead0");
    assertThat(browser.texts(".steps li"))
        .satisfiesExactly(
            newest -> assertThat(newest).endsWith(" swap: " + MARKUP),
            oldest -> assertThat(oldest).endsWith(" enroll: " + MARKUP));
    assertThat(browser.script("return asked.join()")).asString().doesNotContain("dead");
    browser.script("document.querySelector('.gone summary').click()");
    browser.await("dead1");
    assertThat(browser.barriers()).isEmpty();

    browser.script("window.isWaiting = true");
    browser.await("n1 is waiting");
    assertThat(browser.texts(".findings li")).singleElement().asString().endsWith(MARKUP);
    assertThat(browser.text()).doesNotContain("Automatic steps", "dead1");

    browser.script("window.isWaiting = false");
    browser.await("All 3 members are up");
  }

  /** No member diverges on request, so the statuses are changed on their way into the page. */
  @Test
  void showsBudgetsDivergenceAndWarnings() {
    browser.resize(390, 800);
    browser.go(cluster.members().get(0).endpoint().base() + "/#/keys");
    browser.script(
        """
    const members = fetch("/v1/members").then(answer => answer.json());
    const real = fetch;
    window.fetch = async (path, options) => {
      const answer = await real(path, options);
      if (!path.startsWith("v1/status")) return answer;
      const status = await answer.json();
      const { id } = (await members).members.find(each => each.name === "n3");
      status.hashes.diverged = [{ id, sinceIndex: 7 }];
      status.memory.indexLimitBytes = 8 << 20;
      status.memory.shares = {
        index: { usedBytes: 2 << 20, limitBytes: 64 << 20 }, log: { limitBytes: 1024 } };
      status.memory.budgetBytes = 100 << 20;
      status.warnings = [{ name: "no-discovery", detail: "Hazelcast is down" }];
      if (status.self.id !== status.leader.id) status.commitIndex += 4; // Read a moment later.
      return Response.json(status);
    };
    """);
    browser.click("Cluster");

    browser.await("n3 has diverged · 1 warning");
    assertThat(browser.texts(".dot.bad")).singleElement().asString().endsWith(", diverged");
    assertThat(browser.texts(".findings li"))
        .containsExactly("Warning no-discovery, from n1, n2 and n3 Hazelcast is down");
    assertThat(browser.texts("[aria-label='Memory budget'] tbody tr"))
        .containsExactly(
            "n1 100 MiB 2.0 MiB of 8.0 MiB up to 1.0 KiB",
            "n2 100 MiB 2.0 MiB of 8.0 MiB up to 1.0 KiB",
            "n3 100 MiB 2.0 MiB of 8.0 MiB up to 1.0 KiB");
    assertThat(browser.texts("tr:has(.dot) td:is(:has(.dot), [data-title='Entries behind'])"))
        .as("the leader is never behind")
        .containsSequence(
            cluster.leader().name().equals("n3") ? "leader, diverged" : "leader", "0");
    assertFitsTheScreen();
  }

  @Test
  void saveChangesOnlyWhatWasTyped() {
    ClientPort member = cluster.members().get(1).endpoint();
    String lease = grant(member);
    member.send("PUT", "/v1/kv/edit/binary", new byte[] {8, (byte) 0x96, 1, (byte) 0xff});
    member.put("edit/control", "\b\0a");
    member.put("edit/mixed", "a\r\nb\n");
    member.send(
        "PUT",
        "/v1/kv/edit/leased?lease=" + lease,
        "\uFEFFa=1\r\nb=2\r\n".getBytes(StandardCharsets.UTF_8));
    browser.go(member.base() + "/#/keys?prefix=edit/");

    for (String key : List.of("binary", "control", "mixed")) {
      browser.click(key);
      browser.await("cannot be edited here");
      assertThat(browser.text()).contains("edit/" + key).doesNotContain("Save");
    }

    browser.click("leased");
    browser.await("Save");
    assertThat(browser.texts("button:disabled")).as("nothing was typed").contains("Save");
    browser.append("textarea", "c=3\n");
    browser.click("Save");
    browser.await("+ c=3");
    Answer saved = member.get("/v1/kv/edit/leased");
    assertThat(saved.text()).isEqualTo("\uFEFFa=1\r\nb=2\r\nc=3\r\n");
    assertThat(saved.header("Balsa-Lease")).isEqualTo(lease);

    browser.append("textarea", "d=4");
    member.put("edit/leased", "newer");
    browser.await("This key was changed after you began to edit it.");
    assertThat(browser.script("return document.querySelector('textarea').value"))
        .asString()
        .endsWith("d=4");

    browser.append("[name=key]", "leased\n");
    browser.await("Rejected: the key exists");
  }

  @Test
  void browsesByFolderAndPageWithoutReadingAllKeys() {
    ClientPort member = cluster.members().get(0).endpoint();
    List<String> keys = new ArrayList<>(List.of("tree/a", "tree/a/", "tree/bulk0", "tree/z/y/x"));
    IntStream.range(1_000, 2_050).forEach(i -> keys.add("tree/bulk/" + i));
    for (int from = 0; from < keys.size(); from += 100) {
      JsonArray puts = new JsonArray();
      keys.stream()
          .skip(from)
          .limit(100)
          .forEach(key -> puts.add(JsonObject.of("put", JsonObject.of("key", key, "value", ""))));
      assertThat(member.post("/v1/txn", JsonObject.of("then", puts).encode()).status())
          .isEqualTo(200);
    }
    member.send("PUT", "/v1/kv/tree/%FF/inner", new byte[0]);

    browser.go(member.base() + "/#/keys?prefix=tree/");
    browser.await("4 folders, 2 keys");
    assertThat(browser.texts(".entry"))
        .containsExactly("a", "a/ 1 key", "bulk/ 1,050 keys", "bulk0", "z/ 1 key", "0xff2f 1 key");
    assertThat(
            browser.script(
                """
                const names = performance.getEntriesByType("resource").map(each => each.name);
                const next = names.filter(name => name.includes("/kv")).slice(1);
                return [...next, "the next listing"].findIndex(name => !name.endsWith("/v3/kv/range"));
                """))
        .as("the requests of the first listing, of 100 keys each")
        .isEqualTo(2L);

    browser.click("0xff2f");
    browser.await("inner");
    browser.click("tree/");
    browser.click("bulk/");
    browser.await("Page 1: 100 keys");
    browser.click("Next");
    browser.await("Page 2: 100 keys");
    assertThat(browser.texts(".entry")).startsWith("1100").endsWith("1199");
    browser.click("Previous");
    browser.await("Page 1: 100 keys");
    assertThat(browser.texts(".entry")).startsWith("1000").endsWith("1099");

    browser.append("[name=part]", "2049\n");
    browser.await("1 key found among 1,050");
  }

  @Test
  void showsTheNodesOfAVertxClusterAsText() {
    ClientPort member = cluster.members().get(0).endpoint();
    NodeListing node = new NodeListing("shop", "a1", "web-1:4000", MARKUP, 1_200);
    member.put(NodeListing.key("shop", "a1"), node.value().encode());
    member.put(NodeListing.key("shop", "b2"), "no JSON");
    browser.go(member.base().toString());

    browser.await("web-1:4000");
    assertThat(browser.texts("[aria-label='Vert.x nodes'] td"))
        .containsExactly("shop", "a1", "web-1:4000", "1,200", MARKUP);
    member.send("DELETE", "/v1/kv?prefix=" + NodeListing.PREFIX, new byte[0]);
  }

  /** This cluster has no machine, so one is added to the statuses on their way into the page. */
  @Test
  void showsMachinesOnlyIfThereAreAny() {
    browser.resize(390, 800);
    browser.go(cluster.members().get(0).endpoint().base().toString());
    browser.await("Memory budget");
    assertThat(browser.text()).doesNotContain("State machines");

    browser.script(
        """
    const real = fetch;
    window.fetch = async (path, options) => {
      const answer = await real(path, options);
      if (!path.startsWith("v1/status")) return answer;
      const status = await answer.json();
      const commands = status.self.id === status.leader?.id ? 1200 : 5;
      status.machines = [{ name: arguments[0], version: 2, commands, refusals: 3, dueTimers: 4, parkedTimers: 1 }];
      return Response.json(status);
    };
    """,
        MARKUP);

    browser.await("Commands and refusals since the start of " + cluster.leader().name());
    assertThat(browser.texts("[aria-label='State machines'] td"))
        .containsExactly(MARKUP, "2", "1,200", "3", "4", "1");
    assertFitsTheScreen();
  }

  @Test
  void tellsTheStoryOfAJob() {
    TestJobs jobs = newJobs();
    TestJobs stopping = newJobs();
    try {
      TestJobs.Run killed = jobs.begin("billing");
      showClusterInFastMotion();
      awaitJobState("running on .*pid \\d+ since .*, attempt 1");

      await(jobs.client().deletePrefix(Buffer.buffer("balsa/job/billing/lock/"))); // As at a kill.
      awaitJobState("failed");
      browser.await("its instance died");
      failure(killed.ended());

      jobs.fail("billing", 1, MARKUP + "\u202e" + "x".repeat(1_000));
      browser.await("billing: attempt 2 failed");
      jobs.fail("billing", 1, MARKUP + "\u202e" + "x".repeat(1_000));
      browser.await("All 3 members are up · 1 job has a warning");
      assertThat(browser.texts("[aria-label='Job warnings'] li"))
          .singleElement()
          .asString()
          .startsWith("Warning failing, job billing 3 attempts")
          .contains(MARKUP + "\\u202exxx");
      assertThat(browser.script("return document.title")).isEqualTo("1 job has a warning · Balsa");
      assertFitsTheScreen();
      browser.resize(390, 800);
      assertFitsTheScreen();
      assertThat(browser.barriers()).isEmpty();

      stopping.begin("billing");
      awaitJobState("running, failing on .*, attempt 4");
      await(stopping.client().close());
      browser.await("as at a shutdown");
      jobs.succeed("billing");
      awaitJobState("idle");

      assertThat(browser.texts("[aria-label='Job events'] li"))
          .satisfiesExactly(
              last -> assertThat(last).contains("billing: attempt 4 succeeded on "),
              rollout -> assertThat(rollout).contains("stopped without a failure"),
              database -> assertThat(database).contains("attempt 3 failed on ", MARKUP),
              kill -> assertThat(kill).contains("attempt 1 failed on ", "its instance died"));
      until(() -> "Balsa".equals(browser.script("return document.title")));
    } finally {
      jobs.deleteAll();
      await(jobs.client().close());
    }
    until("the card is hidden", () -> !browser.text().contains("Jobs"));
  }

  @Test
  void showsAFewOfManyJobsIncludingThoseWithWarnings() {
    TestJobs jobs = newJobs();
    try {
      jobs.succeed("cleanup");
      jobs.copy("cleanup", 998);
      jobs.fail("last", 3, "database is down");

      browser.go(cluster.members().get(0).endpoint().base().toString());

      browser.await("50 of 1,000 jobs are shown");
      assertThat(browser.texts(".jobs .name")).hasSize(50).startsWith("cleanup").endsWith("last");
    } finally {
      jobs.deleteAll();
      await(jobs.client().close());
    }
  }

  private static TestJobs newJobs() {
    List<String> urls = List.of(cluster.members().get(0).endpoint().base().toString());
    return new TestJobs(BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(urls)));
  }

  /** The page's pauses take a tenth of their time. */
  private static void showClusterInFastMotion() {
    browser.go(cluster.members().get(0).endpoint().base() + "/#/watch");
    browser.script(
        """
    const [now, later] = [performance.now.bind(performance), setTimeout];
    performance.now = () => 10 * now();
    window.setTimeout = (task, millis) => later(task, millis === 1000 ? 100 : millis);
    """);
    browser.click("Cluster");
  }

  private static void awaitJobState(String pattern) {
    until(
        "the job's state is " + pattern,
        () -> browser.texts(".jobs [data-title=State]").stream().anyMatch(s -> s.matches(pattern)));
  }

  @Test
  void showsWhoHoldsALockOnAnyScreenAndBreaksIt() {
    ClientPort member = cluster.members().get(0).endpoint();
    for (String holder : List.of("web-1 pid 4711", "web-2 pid 815")) {
      String lease = grant(member);
      member.send(
          "PUT",
          "/v1/kv/balsa/lock/nightly/" + lease + "-1?lease=" + lease,
          holder.getBytes(StandardCharsets.UTF_8));
    }
    browser.go(member.base() + "/#/leases");

    browser.await("web-1 pid 4711");
    assertThat(browser.texts("[data-title='Held by'], [data-title=Waiting]"))
        .containsExactly("web-1 pid 4711", "web-2 pid 815");
    assertKeysTakeOneLine();
    assertThat(browser.text()).doesNotContain("Break");

    browser.go(cluster.members().get(1).endpoint().base() + "/#/leases");
    browser.script("window.confirm = () => true");
    browser.click("Break");
    browser.await("The lock nightly: Taken from web-1 pid 4711.");
    browser.await("nobody");
    assertThat(browser.texts("[data-title='Held by']")).containsExactly("web-2 pid 815");

    for (String holder : List.of("first permit", "second permit", "no permit")) {
      String lease = grant(member);
      member.send(
          "PUT",
          "/v1/kv/balsa/semaphore/exports/" + lease + "-1-of-2?lease=" + lease,
          holder.getBytes(StandardCharsets.UTF_8));
    }
    browser.await("no permit");
    assertThat(browser.texts("[data-title='Held by']"))
        .containsExactly("web-2 pid 815", "first permit", "second permit");
  }

  @Test
  void showsKeysAsTextOnAnyScreenAndByKeyboardAlone() {
    ClientPort member = cluster.members().get(0).endpoint();
    member.put(MARKUP, MARKUP);
    member.put("config", "one\ntwo");
    member.put("config", "one\nthree");
    browser.resize(390, 800);
    browser.go(member.base() + "/#/keys");
    browser.await(MARKUP);

    for (int i = 0; i < 30 && !browser.focused().getText().equals("config"); i++) {
      boolean isInList = "entry".equals(browser.focused().getDomAttribute("class"));
      browser.type(isInList ? Keys.ARROW_DOWN : Keys.TAB);
    }
    browser.type(Keys.ENTER);
    browser.await("- two\n+ three");
    browser.click(MARKUP);
    browser.await("The history begins at the key's creation");
    assertThat(browser.script("return document.querySelector('main pre').textContent"))
        .isEqualTo(MARKUP);
    assertThat(browser.script("return document.title")).isEqualTo("Balsa");
    assertFitsTheScreen();
    assertThat(browser.text()).doesNotContain("New key");
  }

  @Test
  void followsChangesAndKeepsEverybodyIn() {
    ClientPort member = cluster.members().get(0).endpoint();
    for (String view : List.of("cluster", "keys", "watch", "leases")) {
      browser.go(member.base() + "/#/" + view);
      browser.await("Leases and locks");
      assertThat(browser.barriers()).as(view).isEmpty();
    }
    browser.click("Watch");
    browser.script("document.querySelector('main button').click()");
    browser.await("Received all changes up to revision");
    long revision = member.put("watched/settings/database", "new value ".repeat(50)).revision();
    browser.await("new value");
    assertThat(browser.text()).contains("Received all changes up to revision " + revision);
    assertKeysTakeOneLine();
    assertThat(
            browser.script(
                "return performance.getEntriesByType('resource').map(each => each.name)"
                    + ".filter(name => !name.startsWith(location.origin)).length"))
        .isEqualTo(0L);
  }

  /** Chromium does so only at times, so the first stream is changed on its way into the page. */
  @Test
  void resumesAWatchWhoseTimeoutIsReportedAsAnAbort() {
    browser.go(cluster.members().get(0).endpoint().base() + "/#/watch");
    browser.await("Not watching");
    browser.script(
        """
    const real = fetch;
    window.fetch = async (path, options) => {
      if (!path.startsWith("v1/watch")) return real(path, options);
      window.fetch = real;
      return new Response(new ReadableStream({
        pull: stream => stream.error(new DOMException("BodyStreamBuffer was aborted", "AbortError")) }));
    };
    """);

    browser.append("[name=prefix]", "aborted/\n");

    browser.await("Received all changes");
  }

  @Test
  void saysWhenItsMemberIsCutOffOrFrozenAndResumesTheWatch() {
    ServerProcess member = cluster.followers().get(0);
    List<ServerProcess> others = cluster.members().stream().filter(each -> each != member).toList();
    browser.go(member.endpoint().base() + "/#/watch");
    browser.append("[name=prefix]", "resumed/\n");
    browser.await("Received all changes");

    member.pause();
    browser.await("Interrupted: the member does not respond");
    until(
        "a write without it",
        () -> others.get(0).endpoint().put("resumed/a", "meanwhile").isApplied());
    member.resume();
    browser.await("meanwhile");

    others.forEach(ServerProcess::kill);
    browser.await("Interrupted: ");
    browser.await("This member knows no leader. What you see here may be out of date.");
    assertThat(browser.texts("[role=status]")).singleElement().asString().contains("leader");
    browser.click("Cluster");
    browser.await("No quorum: " + member.name() + " reaches 1 of 3 voters");
    browser.await("Failures tolerated\nno quorum");
    others.forEach(LivePageTest::launch);
    others.forEach(ServerProcess::awaitReady);
    browser.await("All 3 members are up");

    member.pause();
    browser.await(member.name() + " does not respond");
    assertThat(browser.texts(".dot")).as("stale states").isEmpty();
    member.resume();
    browser.await("All 3 members are up");
    cluster.members().forEach(ServerProcess::awaitReady);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void saysSteadilyThatTheQuorumIsLostWhileLeasesAreOpenToo(boolean areFrozen) {
    cluster.awaitQuiet();
    ServerProcess member = cluster.followers().get(0);
    List<ServerProcess> others = cluster.members().stream().filter(each -> each != member).toList();
    browser.go(member.endpoint().base().toString());
    browser.await("All 3 members are up");
    BooleanSupplier saysNoLeader = () -> browser.texts("h1").getFirst().contains("No leader");

    browser.beside(
        member.endpoint().base() + "/#/leases",
        "None.",
        () -> {
          others.forEach(areFrozen ? ServerProcess::pause : ServerProcess::kill);
          try {
            TimeLimits.within(
                TimeLimits.seconds(6, 15), () -> browser.await("No leader", saysNoLeader));
            Await.never(
                "another headline", Duration.ofSeconds(15), () -> !saysNoLeader.getAsBoolean());
          } finally {
            others.forEach(areFrozen ? ServerProcess::resume : LivePageTest::launch);
            cluster.members().forEach(ServerProcess::awaitReady);
          }
        });

    browser.await("All 3 members are up");
  }

  /**
   * For {@code -Dpage.minutes}, 2 or more. The member keeps a history of ten minutes, so it grows
   * before.
   */
  @Test
  void watchingCostsTheMemberNoMemory() throws IOException {
    int minutes = Integer.getInteger("page.minutes", 2);
    ServerProcess member = cluster.members().get(0);
    browser.go(member.endpoint().base().toString());
    browser.await("All 3 members are up");
    long before = 0;
    for (int minute = 1; minute <= minutes; minute++) {
      member.endpoint().put("minute", "value " + minute);
      Await.never("the member ends", Duration.ofMinutes(1), () -> !member.isRunning());
      long live = member.liveBytes();
      before = minute <= Math.min(HISTORY_MINUTES, minutes - 1) ? live : before;
      System.out.println("minute=" + minute + " liveKib=" + (live >> 10));
      assertThat(live).as("bytes alive").isLessThan(before + GROWTH_BYTES_MAX);
    }
    assertThat(browser.text()).contains("All 3 members are up");
  }

  private static String grant(ClientPort member) {
    return member.post("/v1/leases", "{\"ttlSeconds\":600}").json().getString("id");
  }

  private static void assertKeysTakeOneLine() {
    for (int width : List.of(1_280, 390)) {
      browser.resize(width, 800);
      assertThat((Long) browser.script("return document.querySelector('.key').offsetHeight"))
          .as("the height of a key at %d px", width)
          .isBetween(1L, 25L);
      assertFitsTheScreen();
    }
  }

  private static void assertFitsTheScreen() {
    assertThat(browser.overflowing()).isEmpty();
  }
}
