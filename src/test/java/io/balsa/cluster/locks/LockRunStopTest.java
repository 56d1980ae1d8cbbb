package io.balsa.cluster.locks;

import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stops {@code balsa lock run} in all ways, through the launcher. Its worker only notes the signals
 * that it gets, and ends when the test opens a gate.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class LockRunStopTest {
  private static final String WORKER =
      """
      for name in HUP INT TERM; do trap "echo $name >> signals" $name; done
      exec 3<> gate
      echo $$ >> workers
      until read -r line <&3; do :; done
      echo $$ >> finished
      """;
  private static final String DIRECT = "sh worker";
  private static final String BELOW_SHELL = "sh -c 'sh worker; exit'";
  private static final String BELOW_BASH = "bash -c 'sh worker; exit'";
  private static final String RUN = "exec balsa lock run report -- ";
  private static final String CTRL_C = "\3";
  private static final Duration MOMENT = Duration.ofSeconds(1);

  @TempVertx private static Vertx vertx;

  @RegisterExtension final Servers servers = new Servers();

  private final BalsaMember member =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final List<ProcessHandle> started = new ArrayList<>();
  private Launcher launcher;
  private RandomAccessFile gate;
  private Process process;

  @BeforeEach
  void install() throws IOException {
    launcher = new Launcher(servers.directory(), "http://127.0.0.1:" + member.clientPorts().get(0));
    Files.writeString(file("worker"), WORKER);
    Subprocess.run(launcher.shell("mkfifo gate; touch signals workers finished")).ok();
    gate = new RandomAccessFile(file("gate").toFile(), "rw");
  }

  @AfterEach
  void stop() throws IOException {
    if (process != null) {
      process.descendants().forEach(started::add);
      process.destroyForcibly();
    }
    started.forEach(ProcessHandle::destroyForcibly);
    gate.write("\n".repeat(100).getBytes(StandardCharsets.UTF_8));
    gate.close();
    member.close();
  }

  private Path file(String name) {
    return servers.directory().resolve(name);
  }

  private List<String> lines(String name) {
    try {
      return Files.readAllLines(file(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a line of shell code, and waits for its first worker. */
  private void start(String line) throws IOException {
    start(line, "");
  }

  private void start(String line, String input) throws IOException {
    process =
        launcher.shell(line).redirectErrorStream(true).redirectOutput(file("log").toFile()).start();
    type(input);
    until("a worker runs", () -> !lines("workers").isEmpty());
    process.descendants().forEach(started::add);
  }

  private void startInTerminal(String line) throws IOException {
    startInTerminal(line, "");
  }

  private void startInTerminal(String line, String input) throws IOException {
    Subprocess.assumeInstalled("script");
    Files.writeString(file("typed"), line);
    start("exec script -qec 'exec sh typed' /dev/null", input);
  }

  private void type(String keys) throws IOException {
    process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Returns the outermost {@code balsa} below the test's process. */
  private ProcessHandle balsaBelow() {
    return process
        .descendants()
        .filter(each -> each.info().command().orElse("").endsWith("/java"))
        .findFirst()
        .orElseThrow();
  }

  private ProcessHandle command() {
    return process.children().findFirst().orElseThrow();
  }

  private List<Long> workers() {
    return lines("workers").stream().map(Long::valueOf).toList();
  }

  /** A negative number names a process group. */
  private static void send(String signal, long pid) {
    Subprocess.run("sh", "-c", "kill -s " + signal + " -- " + pid).ok();
  }

  private void awaitSignal(String name) {
    until("the worker gets SIG" + name, () -> lines("signals").contains(name));
  }

  private void awaitWorkerInLog() {
    String expected =
        "balsa: these processes still keep the lock: .*\\b" + workers().getFirst() + " /.*sh.*";
    until("balsa names the worker", () -> lines("log").stream().anyMatch(l -> l.matches(expected)));
  }

  private boolean isLocked() {
    return !member.list("balsa/lock/report/").isEmpty();
  }

  private int exitCode() {
    return Signals.awaitExit(process, Await.LIMIT);
  }

  /** Checks that the lock is held until the worker has finished, and returns the exit code. */
  private int finishUnderTheLock() throws IOException {
    never("the lock is released under the worker", MOMENT, () -> !isLocked());
    gate.write('\n');
    int exitCode = exitCode();
    assertThat(lines("finished")).containsExactly(lines("workers").getFirst());
    assertThat(isLocked()).isFalse();
    return exitCode;
  }

  // ---- Signals

  @ParameterizedTest
  @CsvSource({"TERM, balsa", "INT, balsa", "TERM, group", "HUP, group", "TERM, command"})
  void aWorkerKeepsTheLockWhoeverGetsTheSignal(String signal, String target) throws Exception {
    start(RUN + DIRECT);

    send(signal, pidOf(target));

    awaitSignal("TERM");
    assertThat(finishUnderTheLock()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "TERM, balsa, 143",
    "INT, balsa, 143",
    "TERM, group, 143",
    "HUP, group, 129",
    "TERM, command, 143",
    "KILL, command, 137"
  })
  void aWorkerBelowAShellKeepsTheLockWhoeverGetsTheSignal(String signal, String target, int code)
      throws Exception {
    start(RUN + BELOW_SHELL);

    send(signal, pidOf(target));

    awaitSignal("TERM");
    awaitWorkerInLog();
    assertThat(finishUnderTheLock()).isEqualTo(code);
    assertThat(lines("log"))
        .containsOnlyOnce(
            "balsa: sent SIGTERM to the command's remaining processes: %d %s"
                .formatted(workers().getFirst(), Path.of("/bin/sh").toRealPath()));
  }

  /** The worker announces itself only once it has been a descendant for several seconds. */
  @ParameterizedTest
  @CsvSource({"TERM, group, 143", "KILL, command, 137"})
  void anAwaitedWorkerInItsOwnSessionIsNoDaemon(String signal, String target, int code)
      throws Exception {
    start(RUN + "sh -c 'setsid -w sh -c \"sleep 5; exec sh worker\"; exit'");

    send(signal, pidOf(target));

    awaitSignal("TERM");
    assertThat(finishUnderTheLock()).isEqualTo(code);
  }

  private long pidOf(String target) {
    return switch (target) {
      case "balsa" -> process.pid();
      case "group" -> -process.pid();
      default -> command().pid();
    };
  }

  @Test
  void aShellThatTrapsTheGroupsSignalAndExitsFirstDoesNotFreeTheLock() throws Exception {
    start("exec balsa lock run report --ttl 60 -- sh -c 'trap \"exit 0\" TERM; sh worker & wait'");
    long shell = command().pid();

    send("STOP", process.pid());
    send("TERM", -process.pid());
    until(() -> !Launcher.isRunning(shell));
    send("CONT", process.pid());

    awaitWorkerInLog();
    assertThat(finishUnderTheLock()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RUN + "sh -c 'env -i sh worker; exit'",
        RUN + "sh -c '(sh worker &); exec sleep 600'",
        RUN + "sh -c 'setsid sh worker; exit'",
        RUN + "setsid sh -c '(sh worker &); exec sleep 600'",
        RUN + "sh -c 'setsid sh -c \"(sh worker &); exec sleep 600\"; exit'",
        RUN + "sh -c 'balsa lock run inner -- sh -c \"sh worker &\"; exec sleep 600'",
        "export JAVA_OPTS=-Dos.name=FreeBSD; " + RUN + BELOW_SHELL
      })
  void findsAWorkerWithoutTheMarkerAnOrphanAndTheOrphanOfANestedRun(String line) throws Exception {
    start(line);
    until("the inner lock is free", () -> member.list("balsa/lock/inner/").isEmpty());

    send("TERM", process.pid());

    awaitWorkerInLog();
    assertThat(finishUnderTheLock()).isEqualTo(143);
    assertThat(lines("signals")).containsExactly("TERM");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 128, 141, 255})
  void anOrdinaryExitReleasesTheLockAndLeavesTheBackgroundAlone(int code) throws Exception {
    start(RUN + "sh -c 'sh worker & read line; exit " + code + "'");

    type("\n");

    assertThat(exitCode()).isEqualTo(code);
    assertThat(isLocked()).isFalse();
    gate.write('\n');
    until("the worker finishes", () -> !lines("finished").isEmpty());
    assertThat(lines("signals")).isEmpty();
  }

  @Test
  void anIgnoredSignalStaysIgnored() throws Exception {
    start("exec nohup balsa lock run report -- " + DIRECT);

    send("HUP", process.pid());

    assertThat(finishUnderTheLock()).isZero();
    assertThat(lines("signals")).isEmpty();
  }

  // ---- Daemons

  /** Writes a script that runs one step, and then restarts its service, which is the worker. */
  private void writeMaintenance(String daemon, String step) throws IOException {
    Files.writeString(
        file("maintain"),
        """
        mkfifo started
        trap '%s sh -c "echo > started; exec sh worker"; read -r line < started' EXIT
        trap 'exit 143' TERM
        echo $$ >> workers
        %s
        """
            .formatted(daemon, step));
  }

  private void assertDaemonIsSpared(int exitCode) throws IOException {
    assertThat(exitCode()).isEqualTo(exitCode);
    assertThat(isLocked()).isFalse();
    gate.write('\n');
    until("the daemon finishes", () -> !lines("finished").isEmpty());
    assertThat(lines("signals")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "setsid -f, exit 129, 129",
    "setsid -f, sh -c \"kill -KILL \\$\\$\", 137",
    "env -u BALSA_LOCK_RUNS setsid -f, exit 137, 137"
  })
  void aDaemonSurvivesAStepThatFailsLikeASignal(String daemon, String step, int code)
      throws Exception {
    writeMaintenance(daemon, step);

    start(RUN + "sh maintain");

    assertDaemonIsSpared(code);
  }

  @Test
  void aDaemonThatATrapStartsSurvivesTheStop() throws Exception {
    writeMaintenance("setsid -f", "sleep 600 & wait");
    start(RUN + "sh maintain");

    send("TERM", process.pid());

    assertDaemonIsSpared(143);
  }

  @Test
  void aDaemonSurvivesAnOperatorsShellThatEndsAfterCtrlC() throws Exception {
    startInTerminal(RUN + "env HISTFILE= bash --norc", "setsid -f sh worker\n");
    type("sh -c 'echo $$ >> workers; exec tail -f /dev/null'\n");
    until("tail runs", () -> workers().size() == 2);
    long tail = workers().getLast();

    type(CTRL_C);
    until("tail ends", () -> !Launcher.isRunning(tail));
    type("exit\n");

    assertDaemonIsSpared(130);
  }

  @Test
  void aDaemonSurvivesALoss() throws Exception {
    start(RUN + "sh -c 'setsid -f sh worker; echo $$ >> workers; exec sleep 600'");
    until("the daemon is detached", () -> workers().size() == 2);

    member.deletePrefix("balsa/lock/");

    assertDaemonIsSpared(76);
  }

  // ---- The length of a stop

  @ParameterizedTest
  @ValueSource(strings = {DIRECT, BELOW_SHELL})
  void aStopMayTakeLongerThanTheTtl(String command) throws Exception {
    start("exec balsa lock run report --ttl 5 -- " + command);
    long worker = workers().getFirst();

    send("TERM", process.pid());

    awaitSignal("TERM");
    never("the worker is killed", Duration.ofSeconds(5), () -> !Launcher.isRunning(worker));
    finishUnderTheLock();
    assertThat(lines("signals")).containsExactly("TERM");
  }

  @Test
  void aStepOfTheCleanUpGetsSigtermOnlyWhenItsParentHasEnded() throws Exception {
    Files.writeString(
        file("server"),
        """
        trap 'sh worker & wait; exit' TERM
        echo $$ >> workers
        read -r line <> gate
        """);
    start(RUN + "sh -c 'sh server; exit'");
    ProcessHandle server = ProcessHandle.of(workers().getFirst()).orElseThrow();

    send("TERM", process.pid());

    until("the clean-up runs", () -> workers().size() == 2);
    awaitWorkerInLog();
    never("the step gets a signal", MOMENT.multipliedBy(2), () -> !lines("signals").isEmpty());
    server.destroyForcibly();
    awaitSignal("TERM");
    assertThat(isLocked()).isTrue();
    gate.write('\n');
    assertThat(exitCode()).isEqualTo(143);
  }

  @ParameterizedTest
  @ValueSource(strings = {DIRECT, BELOW_SHELL})
  void asProcessOneItWaitsForTheWorkerButNotForItsZombie(String command) throws Exception {
    String container = "unshare --pid --fork --kill-child --mount-proc ";
    assumeTrue(Subprocess.run(launcher.shell(container + "true")).exitCode() == 0, "root");
    start("exec " + container + "balsa lock run report --ttl 600 -- " + command);

    send("TERM", balsaBelow().pid());

    awaitSignal("TERM");
    finishUnderTheLock();
  }

  @ParameterizedTest
  @ValueSource(strings = {DIRECT, BELOW_SHELL})
  void aLossEndsAStopThatTakesTooLong(String command) throws Exception {
    start(RUN + command);
    send("TERM", process.pid());
    awaitSignal("TERM");

    member.deletePrefix("balsa/lock/");

    assertThat(exitCode()).isEqualTo(76);
    assertThat(workers()).noneMatch(Launcher::isRunning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sh worker &", "(sh worker &);"})
  void manyWorkersAreDeadBeforeTheNextHolderStarts(String worker) throws Exception {
    FaultyProxy network = FaultyProxy.start(vertx, member.clientPorts().get(0));
    servers.closeLater(network::stop);
    String script = "for i in $(seq 64); do " + worker + " done; exec sleep 600";
    String options = "--ttl 20 --endpoints " + network.url();
    start("exec balsa lock run report " + options + " -- sh -c '" + script + "'");
    until("all workers run", () -> workers().size() == 64);

    network.freeze();

    member.lock("report").run(hold -> assertThat(workers()).noneMatch(Launcher::isRunning));
    assertThat(exitCode()).isEqualTo(76);
    assertThat(lines("signals")).hasSize(64).containsOnly("TERM");
  }

  // ---- Ctrl-C

  @ParameterizedTest
  @ValueSource(strings = {DIRECT, BELOW_BASH})
  void oneCtrlCReachesTheWorkerAsOneSignal(String command) throws Exception {
    startInTerminal(RUN + command);

    type(CTRL_C);

    awaitSignal("INT");
    finishUnderTheLock();
    assertThat(lines("signals")).containsExactly("INT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"INT|" + DIRECT, "TERM|" + DIRECT, "INT|" + BELOW_BASH})
  void aSignalAfterCtrlCStopsTheCommand(String signal, String command) throws Exception {
    startInTerminal(RUN + command);
    type(CTRL_C);
    awaitSignal("INT");
    never("SIGTERM follows Ctrl-C", MOMENT, () -> lines("signals").contains("TERM"));

    send(signal, balsaBelow().pid());

    awaitSignal("TERM");
    finishUnderTheLock();
  }

  @Test
  void sigintToBalsaAloneInATerminalIsReportedAndASecondOneStopsTheCommand() throws Exception {
    startInTerminal(RUN + DIRECT);

    send("INT", balsaBelow().pid());

    until("balsa says why it waits", () -> !lines("log").isEmpty());
    assertThat(lines("signals")).isEmpty();
    send("INT", balsaBelow().pid());
    awaitSignal("TERM");
    assertThat(finishUnderTheLock()).isZero();
    assertThat(lines("log")).singleElement().asString().contains("took SIGINT for Ctrl-C");
  }

  /** A shell starts a process in the background with SIGINT ignored. */
  @ParameterizedTest
  @ValueSource(strings = {"sh -c 'sh worker & wait'", "setsid sh worker"})
  void aWorkerThatCtrlCDoesNotReachGetsSigterm(String command) throws Exception {
    startInTerminal(RUN + command);

    type(CTRL_C);

    awaitSignal("TERM");
    finishUnderTheLock();
    assertThat(lines("signals")).containsExactly("TERM");
  }

  @Test
  void sigintStopsABackgroundJobOfATerminal() throws Exception {
    startInTerminal("set -m; balsa lock run report -- " + DIRECT + " & wait $!");

    send("INT", balsaBelow().pid());

    awaitSignal("TERM");
    assertThat(finishUnderTheLock()).isZero();
  }
}
