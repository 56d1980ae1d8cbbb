package io.balsa.cluster.machines;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Outcome;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.machines.FaultyMachine.Mistake;
import io.balsa.kit.Await;
import io.balsa.kit.Output;
import io.balsa.kit.TimeLimits;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each mistake of a {@link FaultyMachine} costs real members no more than that command. */
@Tag("slow")
class MachineFaultsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long STOP_SECONDS_MAX = TimeLimits.of(10, 25);
  private static final List<String> EXIT_ON_OOM =
      List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");
  private static final Executor OWN_THREAD = Thread::startVirtualThread;

  @RegisterExtension final Servers servers = new Servers();

  private TestCluster cluster;

  private void start(int size, List<String> jvmOptions, String... settings) {
    String[] options =
        Stream.concat(Stream.of(BalsaJar.optionsFor(FaultyMachine.class)), Stream.of(settings))
            .toArray(String[]::new);
    cluster = servers.cluster(size, jvmOptions, options);
    cluster.awaitQuiet();
    assertCounts(1, Mistake.NONE);
  }

  @Test
  void codeThatIsNotDeterministicLeavesTheMembersEqualAlsoAfterARestart() throws IOException {
    // The marked member must stay a follower, even if a busy machine holds up the leader.
    start(3, List.of(), "--election-timeout", "3000");
    ServerProcess follower = cluster.followers().get(0);
    mark(follower);

    assertThat(submit(follower, Mistake.THROWS_ON_A_MARKED_MEMBER).text()).isEqualTo("2");
    assertCounts(3, Mistake.READS_THE_CLOCK);
    assertCounts(4, Mistake.ITERATES_A_SET);
    String time = ClientPort.kv(FaultyMachine.TYPE.keyPrefix() + "time");
    String written = cluster.client(0).read(time).text();

    cluster.members().forEach(ServerProcess::kill);
    cluster.start();
    assertAllIsWell();
    assertThat(cluster.members())
        .extracting(member -> member.endpoint().get(time).text())
        .containsOnly(written);
    assertCounts(5, Mistake.NONE);
  }

  @Test
  void errorsAndExceededLimitsAreRefusalsThatLeaveNothing() {
    // Full GCs precede an OutOfMemoryError, and pause the leader for seconds on a busy machine.
    start(
        3, List.of(), "--election-timeout=5000", "--machine-timeout=13s", "--request-timeout=14s");
    Map<Mistake, String> reasons =
        Map.of(
            Mistake.OVERFLOWS_ITS_STACK, "StackOverflowError",
            Mistake.EXHAUSTS_THE_HEAP, "OutOfMemoryError",
            Mistake.READS_TOO_MUCH, "more than 1000 lookups");

    for (ServerProcess member : cluster.members()) {
      reasons.forEach(
          (mistake, reason) -> {
            Answer answer = submit(member, mistake);
            assertThat(answer.status()).as(answer.toString()).isEqualTo(422);
            assertThat(answer.text()).contains(reason);
          });
    }

    assertCounts(2, Mistake.NONE);
    assertAllIsWell();
  }

  /**
   * A command lasts longer than two election timeouts, so a leader that waited for it would be
   * replaced. Both times are long enough that a busy machine alone causes no election.
   */
  @Test
  void slowCommandsCostNoElection() {
    start(
        3, List.of(), "--election-timeout=3000", "--machine-timeout=13s", "--request-timeout=14s");
    long term = cluster.awaitAgreement().term();

    for (int count = 2; count <= 4; count++) {
      assertThat(submit(cluster.leader(), Mistake.TAKES_SEVEN_SECONDS).text())
          .isEqualTo(Integer.toString(count));
    }

    assertAllIsWell();
    assertThat(cluster.awaitAgreement().term()).isEqualTo(term);
    cluster.members().forEach(member -> assertThat(member.alarms()).isEmpty());
  }

  @Test
  void aCommandThatLoopsForEverHoldsUpNoWriteAndCostsNoLease() {
    // The refusal comes after the machine timeout of 5 s, and the request must still wait for it.
    // A leader that waited for the command would still be replaced, after 2 to 4 s.
    start(3, List.of(), "--request-timeout=14s", "--election-timeout=2000");
    assertServePlainKeys(cluster.members());
    long term = cluster.awaitAgreement().term();
    ServerProcess leader = cluster.leader();
    ClientPort other = cluster.followers().get(0).endpoint();
    String lease = other.post("/v1/leases", "{\"ttlSeconds\":3}").json().getString("id");

    CompletableFuture<Answer> looping =
        CompletableFuture.supplyAsync(() -> submit(leader, Mistake.NEVER_RETURNS), OWN_THREAD);
    // A write may take longer than the lease lasts, so the renewals do not wait for the writes.
    CompletableFuture<Void> renewing =
        CompletableFuture.runAsync(() -> renewUntil(looping, other, lease), OWN_THREAD);
    long slowestMillis = 0;
    while (!looping.isDone()) {
      long start = System.nanoTime();
      assertThat(other.put("plain", "value").isApplied()).isTrue();
      slowestMillis = Math.max(slowestMillis, (System.nanoTime() - start) / 1_000_000);
    }
    renewing.join();

    System.out.printf("the slowest write beside the loop took %d ms%n", slowestMillis);
    // A write that waited for the command would take the machine timeout of 5 s.
    assertThat(slowestMillis).isLessThanOrEqualTo(TimeLimits.of(1_000, 4_000));
    assertRefused(looping.join(), 422, "command-limit");
    assertCounts(2, Mistake.NONE);
    assertThat(cluster.awaitAgreement().term()).isEqualTo(term);
    awaitWarning(leader, "machine-stuck", "faulty");
    assertThat(leader.logText()).contains("NEVER_RETURNS", "FaultyMachine.spin");
    assertThat(leader.endpoint().get("/readyz").status()).isEqualTo(200);
    assertThat(doctor()).contains("machine-stuck", leader.name());

    stop(leader);
    cluster.start();
    assertAllIsWell();
  }

  @Test
  void aCommandThatEndsItsProcessDoesNotRunAgainAtTheNextStart() {
    start(1, EXIT_ON_OOM);
    ServerProcess member = cluster.leader();

    assertThat(submit(member, Mistake.EXHAUSTS_THE_HEAP).outcome()).isEqualTo(Outcome.UNKNOWN);

    assertThat(member.awaitExit()).isNotZero();
    cluster.start();
    assertCounts(2, Mistake.NONE);
  }

  @Test
  void aTimerThatEndsItsProcessIsParkedAfterAFewStarts() throws IOException {
    start(1, EXIT_ON_OOM);
    ServerProcess member = cluster.leader();
    assertCounts(2, Mistake.EXHAUSTS_THE_HEAP_IN_A_TIMER);
    mark(member); // An earlier crash could have cost that command its reply.

    for (int attempt = 1; attempt <= 4; attempt++) {
      assertThat(member.awaitExit()).isNotZero();
      member.start();
    }

    awaitWarning(member, "timers-parked", "faulty");
    assertCounts(3, Mistake.NONE);
  }

  @Test
  void aThousandTimersWhoseHistoryExceedsTheHeapAllFire() {
    start(1, EXIT_ON_OOM);
    ClientPort member = cluster.leader().endpoint();

    for (int i = 0; i < 4; i++) {
      assertThat(submit(cluster.leader(), Mistake.SCHEDULES_250_REWRITES).status()).isEqualTo(200);
    }

    until(
        "all have fired",
        LIMIT.multipliedBy(3),
        () -> member.post("/v1/machines/faulty/queries", "\"NONE\"").text().equals("1005"));
    assertServePlainKeys(cluster.members());
  }

  @Test
  void aMemberWithoutTheMachineWarnsAndForwardsItsCommands() {
    start(3, List.of());
    ServerProcess member = cluster.followers().get(0);
    stop(member);

    member.start(List.of(), word -> word.equals(FaultyMachine.class.getName()) ? "" : word);

    awaitWarning(member, "machine-missing", "faulty");
    assertServePlainKeys(cluster.members());
    assertThat(submit(member, Mistake.NONE).text()).isEqualTo("2");
    assertAllIsWell();
  }

  private static void mark(ServerProcess member) throws IOException {
    Files.createFile(member.dataDirectory().resolveSibling(FaultyMachine.MARKER));
  }

  /** The last renewal is sent after the end, and so shows that the lease has lasted until then. */
  private static void renewUntil(CompletableFuture<?> end, ClientPort member, String lease) {
    boolean isLast;
    do {
      isLast = end.isDone();
      Answer renewed = member.post("/v1/leases/" + lease + "/keepalive", "");
      assertThat(renewed.status()).as(renewed.toString()).isEqualTo(200);
    } while (!isLast);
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
    assertThat(millis).isLessThan(TimeUnit.SECONDS.toMillis(STOP_SECONDS_MAX));
  }
}
