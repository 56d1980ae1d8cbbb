package io.balsa.cluster.locks;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.Job;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.manual.Page;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs shell commands under {@code balsa lock run}, beside holders in Java. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class LockRunTest {
  // A shell and its child, which both ignore SIGTERM, and print their process IDs.
  private static final String STUBBORN = "trap '' TERM; sleep 600 & echo $$ $!; wait";

  @TempVertx private static Vertx vertx;

  @RegisterExtension final Servers servers = new Servers();

  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final FencedLock lock = balsa.lock("a/b");
  private String url = "http://127.0.0.1:" + balsa.clientPorts().get(0);

  @AfterEach
  void stop() {
    balsa.close();
  }

  private ProcessBuilder command(String options, String... command) throws IOException {
    List<String> words = new ArrayList<>(List.of("lock", "run", "--endpoints", url));
    words.addAll(List.of(options.split(" ")));
    words.add("--");
    words.addAll(List.of(command));
    Path directory = Files.createDirectories(servers.directory());
    return new ProcessBuilder(BalsaJar.command(directory, List.of(), words))
        .redirectErrorStream(true);
  }

  private Process start(ProcessBuilder command) throws IOException {
    Process process = command.start();
    servers.closeLater(
        () -> {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
        });
    return process;
  }

  private Process run(String options, String script) throws IOException {
    return start(command(options, "sh", "-c", script));
  }

  private static int exitCode(Process process) {
    return Signals.awaitExit(process, Await.LIMIT);
  }

  private static String line(Process process) throws IOException {
    return process.inputReader(StandardCharsets.UTF_8).readLine();
  }

  private static void type(Process process, String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  private static boolean isRunning(String pid) {
    return Launcher.isRunning(Long.parseLong(pid));
  }

  private int queued() {
    return balsa.list("balsa/lock/").size();
  }

  @Test
  void theCommandAndJavaExcludeEachOtherAndTheExitCodeIsPassedOn() throws Exception {
    assertThat(lock.tryLock()).isTrue();
    long javaToken = lock.fencingToken();
    assertThat(exitCode(run("a/b --wait 0", "exit 0"))).isEqualTo(75);
    assertThat(exitCode(run("a/b --wait 1", "exit 0"))).isEqualTo(75);
    Process waiter = run("a/b", "echo $BALSA_FENCING_TOKEN; read code; exit $code");
    until(() -> queued() == 2);
    lock.unlock();

    assertThat(Long.parseLong(line(waiter))).isGreaterThan(javaToken);
    assertThat(lock.tryLock()).isFalse();
    type(waiter, "7");
    assertThat(exitCode(waiter)).isEqualTo(7);
    assertThat(queued()).isZero();
    assertThat(exitCode(run("a/b --wait 0", "exit 0"))).isZero();
  }

  @Test
  void theCommandAndAJobExcludeEachOtherAndNoPeriodIsMarkedDone() throws Exception {
    Job job = balsa.job("nightly", Duration.ofDays(365));
    Process script = run("--job nightly", "echo begun; read line");
    line(script);

    assertThat(job.runIfDue(run -> {})).isFalse();
    type(script, "");
    assertThat(exitCode(script)).isZero();

    assertThat(
            job.runIfDue(
                run -> assertThat(exitCode(run("--job nightly --wait 0", "true"))).isEqualTo(75)))
        .isTrue();
  }

  @Test
  void aSignalReachesTheCommandAndTheLockOutlastsItsCleanUp() throws Exception {
    Process holder =
        run("a/b", "trap 'echo cleaning; read line; exit 9' TERM; sleep 600 & echo $!; wait");
    String descendant = line(holder);
    Process waiter = run("a/b", "echo begun");
    until(() -> queued() == 2);

    Signals.send(waiter, "TERM");
    assertThat(exitCode(waiter)).isEqualTo(143);
    Signals.send(holder, "TERM");

    assertThat(line(holder)).isEqualTo("cleaning");
    assertThat(queued()).isOne();
    type(holder, "");
    assertThat(exitCode(holder)).isEqualTo(9);
    assertThat(isRunning(descendant)).isFalse();
    assertThat(queued()).isZero();
  }

  @Test
  void aBrokenLockKillsTheCommandAndItsDescendants() throws Exception {
    Process holder = run("a/b", STUBBORN);
    List<String> pids = List.of(line(holder).split(" "));

    balsa.deletePrefix("balsa/lock/");

    assertThat(exitCode(holder)).isEqualTo(76);
    assertThat(line(holder)).contains("the lock was lost");
    assertThat(pids).noneMatch(LockRunTest::isRunning);
  }

  @Test
  void aLockThatWasBrokenJustBeforeTheCommandsEndCountsAsLost() throws Exception {
    Process holder = run("a/b", "echo begun; read line");
    line(holder);

    balsa.deletePrefix("balsa/lock/");
    type(holder, "");

    assertThat(exitCode(holder)).isEqualTo(76);
  }

  @Test
  void inAPartitionTheCommandIsDeadBeforeTheNextHolderStarts() throws Exception {
    FaultyProxy network = FaultyProxy.start(vertx, balsa.clientPorts().get(0));
    servers.closeLater(network::stop);
    url = network.url();
    Process holder = run("a/b", STUBBORN);
    List<String> pids = List.of(line(holder).split(" "));

    network.freeze();

    lock.run(hold -> assertThat(pids).noneMatch(LockRunTest::isRunning));
    assertThat(exitCode(holder)).isEqualTo(76);
  }

  @Test
  void aCommandThatCannotRunSaysWhyAndKeepsNoLock() throws Exception {
    assertThat(exitCode(start(command("a/b", "/no/such/program")))).isEqualTo(127);
    assertThat(queued()).isZero();

    ProcessBuilder cron = command("a/b");
    // The shell writes the bytes, because this JVM may itself lack a UTF-8 locale.
    cron.command()
        .addAll(0, List.of("sh", "-c", "exec \"$@\" echo \"$(printf 'caf\\303\\251')\"", "sh"));
    cron.environment().put("LC_ALL", "C");
    assertThat(line(start(cron))).contains("set LC_ALL=C.UTF-8");
    cron.environment().put("LC_ALL", "C.UTF-8");
    assertThat(line(start(cron))).isEqualTo("café");

    url = Ports.freeUrl();
    assertThat(exitCode(run("a/b", "true"))).isEqualTo(69);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"unset LC_ALL", "export LC_ALL=", "export LC_ALL=C", "export LC_ALL=C.UTF-8"})
  void theCommandGetsTheCallersEnvironmentWithTheTokenAndTheMarker(String locale) throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);
    String caller = "unset LANG LC_CTYPE; export latin=\"$(printf 'Ren\\351e')\"; " + locale + "; ";
    ProcessBuilder shell =
        launcher.shell(caller + "env -0 > plain; balsa lock run a/b -- env -0 > locked");
    // Every word of the launcher may be one of its variables. Those in capitals are its input.
    Pattern.compile("\\b[a-z_][a-z0-9_]*\\b")
        .matcher(Files.readString(Path.of("src/main/sh/balsa")))
        .results()
        .forEach(word -> shell.environment().put(word.group(), "the caller's " + word.group()));

    Subprocess.run(shell).ok();

    List<String> locked = variables("locked");
    assertThat(locked).containsAll(variables("plain")).contains("release=the caller's release");
    assertThat(locked.stream().filter(Predicate.not(variables("plain")::contains)))
        .map(entry -> entry.split("=", 2)[0])
        .containsExactlyInAnyOrder("BALSA_FENCING_TOKEN", "LOCKED_BY_BALSA");
  }

  @Test
  void anArgumentThatIsNotUtf8IsRefusedAndAVariableCanCarryIt() throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);
    String named = "export LC_ALL=C.UTF-8 name=\"$(printf 'Ren\\351e')\"; ";
    String isThere = named + "test -e \"$name\"";

    Output refused =
        Subprocess.run(
            launcher.shell(named + "touch \"$name\"; balsa lock run a/b -- rm -f \"$name\""));

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("cannot be passed on unchanged", "environment variable");
    Subprocess.run(launcher.shell(isThere)).ok();
    Subprocess.run(launcher.shell(named + "balsa lock run a/b -- sh -c 'rm \"$name\"'")).ok();
    assertThat(Subprocess.run(launcher.shell(isThere)).exitCode()).isOne();
  }

  @Test
  void theCommandGetsTheOptionsOfAServerThatBalsaLeavesOut() throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);
    Files.writeString(servers.directory().resolve("options"), "-javaagent:missing.jar -Da=b");
    String options = "-Xmx256m  -verbose:gc @options";

    Output command =
        Subprocess.run(
            launcher.shell("JAVA_OPTS='" + options + "' balsa lock run a/b -- printenv JAVA_OPTS"));

    assertThat(command).isEqualTo(new Output(0, options + "\n", ""));
  }

  @Test
  void theCommandGetsTheCallersLimitOfOpenFiles() throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);

    String limit =
        Subprocess.run(launcher.shell("ulimit -Sn 256; balsa lock run a/b -- sh -c 'ulimit -Sn'"))
            .ok();

    assertThat(limit.strip()).isEqualTo("256");
  }

  /** Leaves out the variable in which bash names the program that it starts. */
  private List<String> variables(String file) throws IOException {
    String text = Files.readString(servers.directory().resolve(file), StandardCharsets.ISO_8859_1);
    return Stream.of(text.split("\0")).filter(entry -> !entry.startsWith("_=/")).toList();
  }

  @Test
  void theManualsLineForCronRunsAJobOnceEvenIfItFails() throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);
    List<String> steps =
        Page.of("docs/commands.md").blocks().stream()
            .filter(block -> block.text().contains("cron/report"))
            .map(block -> block.steps().getFirst().command().replace("target/balsa", "balsa"))
            .toList();
    String cron = steps.get(0).replace("echo sending the report", "sh -c 'echo >> runs; exit 7'");
    Path runs = servers.directory().resolve("runs");

    List<CompletableFuture<Output>> machines =
        Stream.generate(() -> new Subprocess(launcher.shell(cron)).output()).limit(3).toList();
    assertThat(machines).map(run -> run.join().exitCode()).containsExactlyInAnyOrder(7, 4, 4);
    assertThat(Subprocess.run(launcher.shell(cron)).exitCode()).as("a late machine").isEqualTo(4);
    assertThat(Files.readAllLines(runs)).hasSize(1);

    assertThat(Subprocess.run(launcher.shell(steps.get(1) + " && " + cron)).exitCode())
        .isEqualTo(7);
    assertThat(Files.readAllLines(runs)).hasSize(2);
  }

  /** A JVM with a running event loop always takes 300 ms, and a busy machine only sometimes. */
  @ParameterizedTest
  @ValueSource(strings = {"lock run a/b -- true", "get --prefix a"})
  void theJvmDoesNotSleepBeforeItExits(String command) throws Exception {
    Launcher launcher = new Launcher(servers.directory(), url);
    String script =
        "JDK_JAVA_OPTIONS=-Xlog:vmoperation=debug:file=vm.log:timemillis:filecount=0 balsa "
            + command
            + " > /dev/null; ended=$(date +%s%3N);"
            + " echo $((ended - $(grep -E 'begin.*(Exit|Halt)' vm.log | tr -d '[' | cut -d m -f 1)))";
    Map<Boolean, Integer> exits = new HashMap<>(Map.of(true, 0, false, 0));

    while (!exits.containsValue(4)) {
      long millis = Long.parseLong(Subprocess.run(launcher.shell(script)).ok().strip());
      exits.merge(millis < 300, 1, Integer::sum);
    }

    assertThat(exits.get(true)).as("fast exits before the fourth slow one").isEqualTo(4);
  }

  @Test
  void theAotCacheHasTheClassesOfLockRun() throws Exception {
    assumeTrue(
        Files.exists(BalsaJar.jar().resolveSibling("balsa-commands.aot")), "a suite's cache");
    Launcher launcher = new Launcher(servers.directory(), url);

    String loaded =
        Subprocess.run(
                launcher.shell("JDK_JAVA_OPTIONS=-Xlog:class+load balsa lock run a/b -- true"))
            .ok();

    assertThat(loaded)
        .contains("io.balsa.cli.CommandSupervisor source: shared objects file")
        .contains("picocli.CommandLine source: shared objects file");
  }
}
