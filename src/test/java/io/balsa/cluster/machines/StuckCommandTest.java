package io.balsa.cluster.machines;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.upgrade.Meter;
import io.balsa.cluster.upgrade.RecordedCluster;
import io.balsa.kit.Output;
import io.balsa.machine.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What the commands tell an operator while a machine's command in a log of release 0.3.0 does not
 * return. Every member runs such a command.
 */
@Tag("slow")
@Tag("upgrade")
class StuckCommandTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String[] MACHINE = {
    "--machines=" + Hanging.class.getName(),
    "--machine-class-path=" + Path.of("target/test-classes").toAbsolutePath()
  };

  @RegisterExtension final Servers servers = new Servers();
  private TestCluster cluster;
  private RecordedCluster recorded;
  private ServerProcess second;

  /** Also hangs at the recorded addition of 10 while its working directory has the file hang. */
  public static class Hanging extends Meter {
    @Override
    public Long apply(Command command, State state) {
      boolean hangs = command.equals(new Add(10)) && Files.exists(Path.of("hang"));
      return super.apply(hangs ? new Add(-1) : command, state);
    }
  }

  private void prepare(String archive) throws IOException {
    cluster =
        servers.closeLater(
            TestCluster.prepare(3, servers.directory(), List.of(), List.of(MACHINE)));
    recorded = RecordedCluster.unpack(archive, servers.directory());
    recorded.moveTo(cluster.members());
    second = cluster.members().get(1);
  }

  @Test
  void doctorAdvisesARestartIfOnlyOneMemberIsStuck() throws IOException {
    prepare("0.3.0-manual");
    ServerProcess third = cluster.members().get(2);
    Path hang = Files.createFile(third.log().resolveSibling("hang"));
    cluster.members().forEach(ServerProcess::start);
    stuckId(third.log());

    Output doctor = ask("doctor", "--user", "root:rootpw");

    assertThat(doctor.exitCode()).isEqualTo(4);
    assertThat(doctor.out())
        .startsWith("warning: n3: a machine's command does not return")
        .contains("but n1 and n2 are past it", "1. Restart n3")
        .containsOnlyOnce("warning:");
    assertThat(third.endpoint().get("/metrics").text())
        .contains("balsa_warning{warning=\"machine-stuck\"} 1");

    Files.delete(hang);
    assertThat(third.terminate()).isZero();
    cluster.start();
    recorded.assertServedBy(third.endpoint());
  }

  @Test
  void doctorFindsTheCauseThoughNobodyCanLogIn() throws IOException {
    prepare("0.3.0-stuck");
    cluster.members().forEach(ServerProcess::start);
    cluster.members().forEach(member -> stuckId(member.log()));

    for (Output doctor : List.of(ask("doctor"), ask("doctor", "--user", "root:rootpw"))) {
      assertThat(doctor.exitCode()).isEqualTo(5);
      assertThat(doctor.out())
          .startsWith("critical: " + url(second) + ": a machine's command does not return")
          .hasLineCount(5);
    }

    String id = stuckId(second.log());
    cluster.members().forEach(member -> assertThat(member.terminate()).isZero());
    cluster.members().forEach(member -> member.addOption("--skip-commands=" + id));
    cluster.start();
    assertThat(ask("put", "--user", "root:rootpw", "k", "v").ok()).startsWith("applied");
  }

  @Test
  void recoverNeedsTheCodeNamesTheCommandAndCanSkipIt() throws Exception {
    prepare("0.3.0-stuck");
    String data = second.dataDirectory().toString();
    assertThat(run(List.of("recover", data, "--yes")).err())
        .contains("the log has commands for version 1 of machine meter", "nothing was changed");
    List<String> recover = List.of("recover", data, "--yes", MACHINE[0], MACHINE[1]);
    Path log = servers.directory().resolve("recover.log");

    Process hanging = BalsaJar.start(servers.directory(), log, List.of(), recover);
    servers.closeLater(hanging::destroyForcibly);
    String id = stuckId(log);
    hanging.destroy();
    hanging.waitFor();

    assertThat(run(recover, "--skip-commands", id).ok()).contains("recovered ");
    second.start();
    second.awaitReady();
    recorded.assertServedBy(second.endpoint());
  }

  private static String stuckId(Path log) {
    Pattern advice = Pattern.compile("skip-commands=(\\p{XDigit}{16})");
    until("advice in " + log, LIMIT, () -> advice.matcher(text(log)).find());
    Matcher found = advice.matcher(text(log));
    return found.results().findFirst().orElseThrow().group(1);
  }

  private static String text(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String url(ServerProcess member) {
    return member.endpoint().base().toString();
  }

  private Output ask(String command, String... more) {
    return run(List.of(command, "--endpoints", url(second)), more);
  }

  private Output run(List<String> words, String... more) {
    return BalsaJar.run(
        servers.directory(), Stream.concat(words.stream(), Stream.of(more)).toList());
  }
}
