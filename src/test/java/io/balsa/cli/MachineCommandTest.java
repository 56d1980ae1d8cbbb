package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.MachineClient;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Alarms;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands {@code balsa machine} and {@code status} on a real member. Each test has its
 * own state machine.
 */
class MachineCommandTest {
  private static final Semaphore GATE = new Semaphore(0);

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static TestMember member;
  private static MemberCommands commands;

  private record Waiter() implements Machine<String, String> {
    @Override
    public MachineType<String, String> type() {
      return MachineType.of("waiter", String.class, String.class);
    }

    @Override
    public String apply(String command, State state) {
      GATE.acquireUninterruptibly();
      return command;
    }
  }

  @BeforeAll
  static void start() {
    BalsaOptions options =
        TestMember.small(directory.resolve("one")).setMachineTimeoutMillis(2_000);
    Stream.of("listed", "shown", "retried", "many", "removed", "advised")
        .forEach(name -> options.addMachine(new Alarms(name)));
    member = TestMember.start(vertx, options.addMachine(new Waiter()));
    commands = new MemberCommands(member);
    until("all are active", () -> !machine("list").out().contains("inactive"));
  }

  private static Console machine(String... arguments) {
    return commands.run(
        Stream.concat(Stream.of("machine"), Stream.of(arguments)).toArray(String[]::new));
  }

  private static void park(String machine, List<String> timers) {
    MachineClient<String, String> client = member.client().machine(new Alarms(machine).type());
    timers.forEach(timer -> await(client.submit(timer)));
    until("they are parked", () -> parked(machine).size() == timers.size());
  }

  private static List<JsonObject> parked(String machine) {
    return machine("parked", machine, "--json").out().lines().map(JsonObject::new).toList();
  }

  private static List<String> rows(Console console) {
    return console.out().lines().map(line -> line.replaceAll(" {2,}", "|")).toList();
  }

  @Test
  void listAndStatusShowTheCounts() {
    park("listed", List.of("a", "b"));
    assertThat(machine("submit", "listed", "[]").err()).startsWith("balsa: refused: ");

    for (Console console :
        List.of(
            machine("list"),
            Console.run("machine", "--endpoints", member.url()),
            commands.run("status"))) {
      assertThat(rows(console))
          .contains(
              "MACHINE|VERSION|INSTALLED|COMMANDS|REFUSALS|DUE TIMERS|PARKED TIMERS|WAITING FOR",
              "listed|1|1|5|3|0|2|-");
    }
    assertThat(machine("list", "--json").out()).contains("\"parkedTimers\":2");
    assertThat(commands.run("doctor").out()).contains("timers that failed", "machine retry --all");
  }

  @Test
  void statusShowsTheMachinesWithoutALeader() {
    List<BalsaOptions> options =
        TestMember.cluster(
            2,
            directory.resolve("pair"),
            data -> TestMember.small(data).addMachine(new Alarms("alone")));
    List<TestMember> pair = TestMember.start(vertx, options);
    TestMember survivor = pair.get(0);
    await(survivor.client().machine(new Alarms("alone").type()).submit(Alarms.REPAIR));
    pair.get(1).stop();
    until("no leader", () -> await(survivor.client().admin().status()).leaderId() == null);

    assertThat(rows(new MemberCommands(survivor).run("status"))).contains("alone|1|1|1|0|0|0|-");
    survivor.stop();
  }

  @Test
  void parkedShowsReasonAndCommandSafelyAndJsonExactly() {
    String longName = "x".repeat(200);
    park("shown", List.of("a/\u001b[2J", longName));

    assertThat(rows(machine("parked", "shown")))
        .containsExactly(
            "TIMER|REASON|COMMAND",
            "a/\\u001b[2J|no bell|\"ring a/\\u001b[2J\"",
            longName + "|no bell|\"ring " + "x".repeat(154) + "...");
    assertThat(parked("shown").get(1))
        .isEqualTo(
            JsonObject.of(
                "timer", longName, "reason", "no bell", "command", "\"ring " + longName + "\""));
  }

  @Test
  void retriesAndDropsTheNamedTimers() {
    park("retried", List.of("../a b+é&%", "dropped", "kept"));
    assertThat(machine("submit", "retried", "\"repair\""))
        .isEqualTo(new Console(0, "\"done\"\n", ""));

    assertThat(machine("retry", "retried", "../a b+é&%"))
        .isEqualTo(new Console(0, "applied: timer ../a b+é&% is due again\n", ""));
    assertThat(machine("drop", "retried", "dropped", "none", "kept"))
        .isEqualTo(
            new Console(
                1,
                "applied: timer dropped is dropped\n",
                "balsa: refused: no timer none is parked\n"));

    until(
        "it rings",
        () -> machine("query", "retried", "\"\"").out().equals("\"[rung/../a b+é&%]\"\n"));
    assertThat(parked("retried"))
        .extracting(timer -> timer.getString("timer"))
        .containsExactly("kept");
  }

  @Test
  void allTakesEveryPageOnceEvenIfTheTimersFailAgain() {
    park("many", IntStream.range(0, 40).mapToObj(i -> "t" + i).toList());

    assertThat(machine("retry", "many", "--all").out().lines()).hasSize(40).doesNotHaveDuplicates();
    until("they are parked again", () -> parked("many").size() == 40);
    assertThat(machine("drop", "many", "--all", "--json").out().lines())
        .hasSize(40)
        .allMatch(line -> line.matches("\\{\"revision\":\\d+,\"timer\":\"t\\d+\"}"));

    assertThat(parked("many")).isEmpty();
  }

  @Test
  void removesOnlyAfterConfirmation() {
    park("removed", List.of("a"));
    String[] remove = commands.here("machine", "remove", "removed");

    for (String answer : List.of("", "no\n")) {
      Console refused = Console.pipe(answer, remove);
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.err()).contains("all keys and timers of machine removed", "not confirmed");
    }
    assertThat(parked("removed")).hasSize(1);

    assertThat(Console.pipe("yes\n", remove).out())
        .startsWith("applied: machine removed removed, ");
    assertThat(rows(machine("list"))).contains("removed|inactive|1|0|0|0|0|-");
    assertThat(machine("remove", "removed", "--yes").err()).startsWith("balsa: refused: ");
  }

  @Test
  void anApplicationListsParkedTimersAsItsFindingAdvises() {
    park("advised", List.of("t"));

    try (BalsaStore store = BalsaStore.connect(member.url())) {
      assertThat(store.diagnose().toString()).contains("list(\"balsa/machine/advised/parked/\")");
      assertThat(store.list("balsa/machine/advised/parked/")).hasSize(1);
    }
  }

  @Test
  void aCommandIsRefusedAtTheMachineTimeoutAndItsThreadIsReported() {
    try {
      assertThat(machine("submit", "waiter", "\"\"").err()).contains("refused", "2000 ms");

      assertThat(Http.get(member.port(), "/metrics").body())
          .contains("\nbalsa_machine_threads_stuck{machine=\"waiter\"} 1.0\n");
      assertThat(commands.run("doctor").out())
          .contains("waiter has passed its deadline", "machine-timeout");
    } finally {
      GATE.release();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          retry many         | 2 | TIMER: is missing, name timers or pass --all
          drop many a --all  | 2 | TIMER "a": cannot be combined with --all
          parked a/keys      | 2 | NAME "a/keys": must be 1 to 128 characters
          parked nothing     | 1 | the cluster has no machine nothing
          drop nothing --all | 1 | the cluster has no machine nothing
          retry nothing a    | 1 | the cluster has no machine nothing
          """)
  void namesWhatIsWrong(String line, int exitCode, String error) {
    Console console = machine(line.split(" "));

    assertThat(console.exitCode()).isEqualTo(exitCode);
    assertThat(console.err()).contains(error);
  }

  @Test
  void optionsBeforeASubcommandAreRefusedRatherThanIgnored() {
    Console console = Console.run("machine", "--endpoints", member.url(), "parked", "many");

    assertThat(console.exitCode()).isEqualTo(2);
    assertThat(Console.run("machine", "--help").out()).contains("parked", "retry", "remove");
  }
}
