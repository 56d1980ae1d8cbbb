package io.balsa.cluster;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.FaultyMachine.Mistake;
import io.balsa.kit.Await;
import io.balsa.kit.Output;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What three real members make of each mistake of a {@link FaultyMachine}. */
@Tag("slow")
class MachineFaultsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long STOP_SECONDS_MAX = 10;

  @RegisterExtension final Servers servers = new Servers();

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = servers.cluster(3, BalsaJar.optionsFor(FaultyMachine.class));
    cluster.awaitQuiet();
    assertCounts(1, Mistake.NONE);
  }

  @Test
  void aMemberOnWhichAloneACommandThrowsStopsServing() throws IOException {
    ServerProcess odd = cluster.leader();
    List<ServerProcess> others = cluster.followers();
    Files.createFile(odd.dataDirectory().resolveSibling(FaultyMachine.MARKER));

    assertThat(submit(others.get(0), Mistake.THROWS_ON_A_MARKED_MEMBER).text()).isEqualTo("2");

    for (ServerProcess member : cluster.members()) {
      assertThat(awaitWarning(member, "diverged", "the state of")).contains(odd.name());
    }
    assertRefused(odd.endpoint().get(ClientPort.kv("plain")), 503, "diverged");
    assertRefused(submit(odd, Mistake.NONE), 503, "diverged");
    assertThat(odd.endpoint().get("/readyz").status()).isEqualTo(503);
    awaitBlame(odd);
    assertThat(odd.logText()).contains("ArithmeticException: only on this member");
    until("another member leads", LIMIT, () -> cluster.leader() != odd);
    assertServePlainKeys(others);
    assertCounts(3, Mistake.NONE);
  }

  @Test
  void allMembersWarnOfAMachineThatReadsTheClock() {
    assertAllWarnAndServe(Mistake.READS_THE_CLOCK);
  }

  @Test
  void allMembersWarnOfAMachineThatIteratesASet() {
    assertAllWarnAndServe(Mistake.ITERATES_A_SET);
  }

  /** Without a majority for one hash, no member knows that it is the wrong one. */
  private void assertAllWarnAndServe(Mistake mistake) {
    assertCounts(2, mistake);

    for (ServerProcess member : cluster.members()) {
      awaitWarning(member, "diverged", "no majority");
      awaitBlame(member);
    }
    assertThat(doctor()).contains("diverged", "machine faulty");
    assertServePlainKeys(cluster.members());
  }

  @Test
  void aCommandThatReadsTooMuchIsRefusedAndLeavesNothing() {
    for (ServerProcess member : cluster.members()) {
      Answer answer = submit(member, Mistake.READS_TOO_MUCH);
      assertRefused(answer, 422, "command-limit");
      assertThat(answer.text()).contains("machine faulty", "more than 1000 lookups");
    }

    assertCounts(2, Mistake.NONE);
    assertAllIsWell();
    cluster.members().forEach(member -> assertThat(member.alarms()).isEmpty());
  }

  @Test
  void slowCommandsCostNoElection() {
    long term = cluster.awaitAgreement().term();

    for (int count = 2; count <= 4; count++) {
      assertThat(submit(cluster.leader(), Mistake.TAKES_THREE_SECONDS).text())
          .isEqualTo(Integer.toString(count));
    }

    assertAllIsWell();
    assertThat(cluster.awaitAgreement().term()).isEqualTo(term);
    cluster.members().forEach(member -> assertThat(member.alarms()).isEmpty());
  }

  @Test
  void aCommandThatNeverReturnsIsNamedUntilAllMembersSkipIt() {
    assertServePlainKeys(cluster.members());
    long term = cluster.awaitAgreement().term();
    ServerProcess leader = cluster.leader();
    ServerProcess restarted = cluster.followers().get(0);

    assertThat(submit(leader, Mistake.NEVER_RETURNS).outcome()).isEqualTo(Outcome.UNKNOWN);

    String id =
        awaitWarning(leader, "machine-stuck", "of machine faulty")
            .replaceFirst(".*--skip-commands (\\p{XDigit}{16}).*", "$1");
    for (ServerProcess member : cluster.members()) {
      awaitWarning(member, "machine-stuck", id);
      until(member + " logs the command", LIMIT, () -> stuckLines(member, id) > 0);
      assertThat(member.logText()).contains("NEVER_RETURNS", "FaultyMachine.spin");
      assertThat(member.endpoint().get("/livez").status()).isEqualTo(200);
      assertThat(member.endpoint().get("/readyz").status()).isEqualTo(503);
      assertThat(member.status().orElseThrow().term()).as("term of %s", member).isEqualTo(term);
    }
    assertThat(doctor()).contains("machine-stuck", id);

    stop(restarted);
    long logged = stuckLines(restarted, id);
    restarted.start();
    awaitWarning(restarted, "machine-stuck", id);
    until("it logs the command again", LIMIT, () -> stuckLines(restarted, id) > logged);
    assertThat(restarted.endpoint().get("/livez").status()).isEqualTo(200);

    for (ServerProcess member : cluster.members()) {
      stop(member);
      member.addOption("--skip-commands=" + id);
    }
    cluster.start();
    assertCounts(2, Mistake.NONE);
    assertAllIsWell();
  }

  @Test
  void aMemberWithoutTheMachineExitsWithTheReason() {
    ServerProcess member = cluster.followers().get(0);
    List<ServerProcess> others = cluster.members().stream().filter(each -> each != member).toList();
    stop(member);

    member.start(List.of(), word -> word.equals(FaultyMachine.class.getName()) ? "" : word);

    assertThat(member.awaitExit()).isNotZero();
    assertThat(member.lastLine()).contains("version 1 of machine faulty", "not installed");
    assertCounts(2, Mistake.NONE);
    assertServePlainKeys(others);
    cluster.start();
    assertAllIsWell();
  }

  private void assertCounts(long count, Mistake mistake) {
    Answer answer = cluster.client(0).submit(FaultyMachine.TYPE, mistake);
    assertThat(answer.text()).isEqualTo(Long.toString(count));
  }

  private static Answer submit(ServerProcess member, Mistake mistake) {
    return member.endpoint().post("/v1/machines/faulty/commands", "\"" + mistake + "\"");
  }

  private static void assertRefused(Answer answer, int status, String kind) {
    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
    assertThat(answer.json().getString("type")).endsWith(kind);
  }

  /** Each member takes a write that all of them then read. */
  private static void assertServePlainKeys(List<ServerProcess> members) {
    for (ServerProcess writer : members) {
      until(
          writer + " takes a write",
          LIMIT,
          () -> writer.endpoint().put("plain", writer.name()).isApplied());
      for (ServerProcess reader : members) {
        assertThat(reader.endpoint().get(ClientPort.kv("plain")).text()).isEqualTo(writer.name());
      }
    }
  }

  private void assertAllIsWell() {
    assertServePlainKeys(cluster.members());
    cluster.awaitCheckedWrite();
    for (ServerProcess member : cluster.members()) {
      assertThat(warnings(member))
          .extracting(warning -> warning.getString("name"))
          .doesNotContain("diverged", "machine-stuck");
    }
  }

  /** Empty while the member does not answer. */
  private static List<JsonObject> warnings(ServerProcess member) {
    Answer status = member.endpoint().get("/v1/status");
    return status.status() == 200
        ? status.json().getJsonArray("warnings").stream().map(JsonObject.class::cast).toList()
        : List.of();
  }

  /** Waits for a warning whose detail contains a text, and returns the detail. */
  private static String awaitWarning(ServerProcess member, String name, String text) {
    return Await.value(
        "%s warns of %s with '%s'".formatted(member, name, text),
        LIMIT,
        () ->
            warnings(member).stream()
                .filter(warning -> warning.getString("name").equals(name))
                .map(warning -> warning.getString("detail"))
                .filter(found -> found.contains(text))
                .findAny());
  }

  /** Waits until both its status and its log name the machine as the cause of a divergence. */
  private static void awaitBlame(ServerProcess member) {
    String blame = "machine faulty may not be deterministic";
    awaitWarning(member, "diverged", blame);
    until(member + " logs the cause", LIMIT, () -> member.logText().contains(blame));
  }

  private static long stuckLines(ServerProcess member, String id) {
    return member
        .logText()
        .lines()
        .filter(line -> line.contains("machine is stuck") && line.contains(id))
        .count();
  }

  private String doctor() {
    String endpoints =
        cluster.endpoints().stream()
            .map(endpoint -> endpoint.base().toString())
            .collect(Collectors.joining(","));
    Output output =
        BalsaJar.run(servers.directory(), List.of("doctor", "--json", "--endpoints", endpoints));
    assertThat(output.exitCode()).as(output.toString()).isNotZero();
    return output.out();
  }

  private static void stop(ServerProcess member) {
    long start = System.nanoTime();
    assertThat(member.terminate()).as(member.logTail()).isZero();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    System.out.printf("%s ended %d ms after SIGTERM%n", member, millis);
    assertThat(millis).isLessThan(TimeLimits.of(TimeUnit.SECONDS.toMillis(STOP_SECONDS_MAX)));
  }
}
