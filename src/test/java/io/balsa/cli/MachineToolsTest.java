package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands meet the data of a cluster of two, whose machine always has a pending timer. */
class MachineToolsTest {
  private static final String NEEDS =
      "machine ticker is at version 2: its commands run only on members that have it installed\n";

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static List<BalsaOptions> options;
  private static String backup;
  private static int savedTicks; // At least.
  private static Console deleted;

  /** Each tick appends its number, and schedules the next one. */
  public static class Ticker implements Machine<Integer, String> {
    static final MachineType<Integer, String> TYPE =
        MachineType.of("ticker", Integer.class, String.class);

    @Override
    public MachineType<Integer, String> type() {
      return TYPE;
    }

    @Override
    public int version() {
      return 2;
    }

    @Override
    public String apply(Integer tick, State state) {
      state.put("ticks", query(0, state) + tick + " ");
      state.schedule("tick" + (tick + 1), Duration.ofMillis(30), tick + 1);
      return null;
    }

    @Override
    public String query(Integer ignored, View view) {
      return view.get("ticks", String.class).orElse("");
    }
  }

  @BeforeAll
  static void runAndStop() {
    options = TestMember.cluster(2, directory, TestMember::small);
    List<TestMember> members =
        TestMember.start(vertx, options.stream().map(MachineToolsTest::withTicker).toList());
    TestMember first = members.get(0);
    await(first.client().machine(Ticker.TYPE).submit(1));
    savedTicks = ticksOnceEach(first, 0);
    backup = directory.resolve("backup.db").toString();
    // It may warn, if a busy machine has just cost the two their leader.
    Console saved = Console.run("snapshot", "save", backup, "--endpoints", first.url());
    assertThat(saved.exitCode()).as(saved.err()).isZero();
    deleted = new MemberCommands(first).run("del", "--prefix", "balsa/");
    members.forEach(TestMember::stop);
  }

  private static BalsaOptions withTicker(BalsaOptions plain) {
    return new BalsaOptions(plain).addMachine(new Ticker());
  }

  private static String ticks(TestMember member) {
    return await(member.client().machine(Ticker.TYPE).query(0));
  }

  /** Waits for more ticks, and returns how many there are. */
  private static int ticksOnceEach(TestMember member, int countMin) {
    int before = ticks(member).split(" ").length;
    assertThat(before).isGreaterThanOrEqualTo(countMin);
    until("two more ticks", () -> ticks(member).split(" ").length >= before + 2);
    String ticks = ticks(member);
    int count = ticks.split(" ").length;
    assertThat(ticks)
        .isEqualTo(
            IntStream.rangeClosed(1, count)
                .mapToObj(tick -> tick + " ")
                .collect(Collectors.joining()));
    return count;
  }

  @Test
  void delShowsTheReasonOfTheMember() {
    assertThat(deleted.exitCode()).isEqualTo(1);
    assertThat(deleted.err()).contains("only machine ticker deletes keys with the prefix");
  }

  @Test
  void checksNeedNoCode() {
    String data = directory.resolve("n2").toString();

    assertThat(Console.run("wal", "verify", data)).isEqualTo(new Console(0, "clean\n", ""));
    assertThat(Console.run("wal", "inspect", data).exitCode()).isZero();
    assertThat(Console.run("doctor", data, "--endpoints", Ports.freeUrl()).out())
        .startsWith("healthy: n2");
    assertThat(Console.run("snapshot", "status", backup).out()).endsWith(NEEDS);
    assertThat(
            new JsonObject(Console.run("snapshot", "status", "--json", backup).out())
                .getJsonObject("machines"))
        .isEqualTo(JsonObject.of("ticker", 2));
  }

  @Test
  void aRestoredClusterWarnsWithoutTheMachineAndGoesOnWithIt() {
    Path data = directory.resolve("restored");
    String peerUrl = Ports.freeUrl();
    BalsaOptions plain = TestMember.small(data).setListenPeerUrl(peerUrl);

    Console restored =
        Console.run(
            "snapshot",
            "restore",
            backup,
            "--data-dir",
            data.toString(),
            "--listen-peer-urls",
            peerUrl);

    assertThat(restored.out()).endsWith(NEEDS);
    TestMember without = TestMember.start(vertx, plain);
    assertThat(new MemberCommands(without).run("doctor").out())
        .contains("machine ticker is active, but not installed");
    without.stop();
    TestMember member = TestMember.start(vertx, withTicker(plain)); // The same directory and ports.
    ticksOnceEach(member, savedTicks);
    member.stop();
  }

  @Test
  void recoverNeedsNoCodeAndKeepsTheMachinesState() {
    Path data = directory.resolve("n1");

    assertThat(Console.run("recover", data.toString(), "--yes").out()).contains(NEEDS);

    TestMember member = TestMember.start(vertx, withTicker(options.get(0)));
    ticksOnceEach(member, savedTicks);
    member.stop();
  }

  @Test
  void devNamesABadMachineSettingAndCreatesNothing() {
    Path data = directory.resolve("dev");
    String ports = Ports.freeWithNext() + "," + Ports.freeWithNext() + "," + Ports.freeWithNext();

    Console console =
        Console.run(
            Map.of("BALSA_MACHINES", "no.Such"),
            "dev",
            "--data-dir",
            data.toString(),
            "--ports",
            ports);

    assertThat(console.exitCode()).isEqualTo(2);
    assertThat(console.err()).startsWith("balsa: BALSA_MACHINES \"no.Such\": must name machines");
    assertThat(data).doesNotExist();
  }
}
