package io.balsa.cluster.locks;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.kit.Await;
import io.balsa.kit.Seed;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TimeLimits;
import io.vertx.core.Vertx;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sixteen contenders in three processes for one lock, while processes that hold it are killed, or
 * frozen for longer than their lease lives.
 */
class LockTest {
  private static final long TTL_SECONDS = 4; // Outlasts a renewal on a busy machine.
  private static final int ROUNDS = Integer.getInteger("lock.rounds", 4);
  // A wait may include the start of three JVMs, beside members that are cold too.
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final Servers servers = new Servers();
  @TempVertx private Vertx vertx;

  /** One accepted write under the lock. */
  private record Record(long revision, long nanos, String holder, long token) {}

  /** What one increment returned. */
  private record Sum(long value, String process) {}

  @Test
  @Tag("slow")
  void noTwoHoldersWriteAndTheNextOneIsThereWithinTheTimeToLive() throws Exception {
    Random random = Seed.random(LockTest.class);
    TestCluster cluster = servers.cluster(3);
    List<String> endpoints =
        cluster.endpoints().stream().map(port -> port.base().toString()).toList();

    List<Record> records = new CopyOnWriteArrayList<>();
    BalsaClient client =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(endpoints));
    await(client.watch(WatchOptions.ofKey(LockContender.RECORD)))
        .handler(event -> records.add(record(event)));
    TreeMap<String, Process> processes = new TreeMap<>();
    servers.closeLater(() -> processes.values().forEach(Process::destroyForcibly));
    processes.put("a", contender("a", 6, endpoints));
    processes.put("b", contender("b", 5, endpoints));
    processes.put("c", contender("c", 5, endpoints));
    List<Double> waits = new ArrayList<>();

    for (int round = 0; round < ROUNDS; round++) {
      int seen = records.size();
      until("all three hold the lock in turn", LIMIT, () -> holders(records, seen) == 3);
      Record last = records.get(records.size() - 1);
      String victim = last.holder().substring(0, 1);
      Process process = processes.get(victim);
      boolean freeze = random.nextBoolean();
      Signals.send(process, freeze ? "STOP" : "KILL");
      long struck = System.nanoTime();
      Record next =
          Await.value(
              "the next holder after " + victim,
              LIMIT,
              () ->
                  records.stream()
                      .filter(r -> r.nanos() > struck && !r.holder().startsWith(victim))
                      .findFirst());
      waits.add((next.nanos() - struck) / 1e9);
      if (freeze) {
        Signals.send(process, "CONT"); // It may believe for a moment that it holds the lock.
      } else {
        Signals.awaitExit(process, LIMIT);
        processes.put(victim, contender(victim, 5, endpoints));
      }
    }

    System.out.printf(
        "%d writes under the lock by %d holders; seconds to the next holder: %s%n",
        records.size(), records.stream().map(Record::token).distinct().count(), waits);
    assertTokensNeverGoBack(records);
    // On a busy machine, a change of the leader may add one TTL. The client's LockTest checks the
    // exact time in the simulator.
    long limit = TimeLimits.of(TTL_SECONDS + 1, 3 * TTL_SECONDS);
    assertThat(waits).allMatch(seconds -> seconds <= limit);
  }

  @Test
  @Tag("slow")
  @Tag("upgrade")
  void clientsOfTheLastReleaseAndOfThisBuildTakeTurnsAndCountThroughARollingUpgrade()
      throws Exception {
    Path jar = Release.newest().jar();
    TestCluster cluster =
        servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), List.of()));
    cluster.members().forEach(member -> member.start(jar));
    cluster.members().forEach(ServerProcess::awaitReady);
    List<String> endpoints =
        cluster.endpoints().stream().map(port -> port.base().toString()).toList();
    List<Record> records = new CopyOnWriteArrayList<>();
    BalsaClient client =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(endpoints));
    await(client.watch(WatchOptions.ofKey(LockContender.RECORD)))
        .handler(event -> records.add(record(event)));
    ProcessBuilder old = contenderCommand("old", 2, endpoints);
    int classPath = old.command().indexOf("-cp") + 1;
    Path tests =
        Path.of(LockContender.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    old.command().set(classPath, jar + File.pathSeparator + tests);
    ProcessBuilder current = contenderCommand("new", 2, endpoints);
    List.of(old, current)
        .forEach(each -> each.command().add(1, "-D" + LockContender.COUNTS + "=true"));
    List<Process> processes = List.of(old.start(), current.start());
    servers.closeLater(() -> processes.forEach(Process::destroyForcibly));

    untilBothTakeTurns(records);
    for (ServerProcess member : cluster.members()) {
      member.kill();
      member.start();
      member.awaitReady();
      untilBothTakeTurns(records);
    }

    assertTokensNeverGoBack(records);
    int counted = sums(client).size();
    until(
        "both count in the upgraded cluster",
        LIMIT,
        () -> sums(client).stream().skip(counted).map(Sum::process).distinct().count() == 2);
    assertThat(sums(client)).extracting(Sum::value).doesNotHaveDuplicates();
  }

  /** In ascending order. */
  private static List<Sum> sums(BalsaClient client) {
    return await(client.scan(LockContender.SUMS).collect(Collectors.toList())).stream()
        .map(item -> item.keyText().split("[/-]"))
        .map(parts -> new Sum(Long.parseLong(parts[1]), parts[2]))
        .sorted(Comparator.comparingLong(Sum::value))
        .toList();
  }

  private static void untilBothTakeTurns(List<Record> records) {
    int seen = records.size();
    until(
        "both take turns", LIMIT, () -> records.size() > seen + 60 && holders(records, seen) == 2);
  }

  private static void assertTokensNeverGoBack(List<Record> records) {
    Record before = records.get(0);
    for (Record record : records) {
      assertThat(record.revision()).isGreaterThanOrEqualTo(before.revision());
      assertThat(record.token())
          .as("%s wrote after %s", record, before)
          .isGreaterThanOrEqualTo(before.token());
      if (record.token() == before.token()) {
        assertThat(record.holder()).isEqualTo(before.holder());
      }
      before = record;
    }
  }

  private static long holders(List<Record> records, int from) {
    return records.stream()
        .skip(from)
        .map(record -> record.holder().substring(0, 1))
        .distinct()
        .count();
  }

  private static Record record(WatchEvent event) {
    String[] parts = event.changes().get(0).item().text().split(" ");
    return new Record(event.revision(), System.nanoTime(), parts[0], Long.parseLong(parts[1]));
  }

  private Process contender(String name, int contenders, List<String> endpoints)
      throws IOException {
    return contenderCommand(name, contenders, endpoints).start();
  }

  private ProcessBuilder contenderCommand(String name, int contenders, List<String> endpoints) {
    return Subprocess.java(
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + servers.directory(),
            LockContender.class.getName(),
            name,
            Integer.toString(contenders),
            Long.toString(TTL_SECONDS),
            String.join(",", endpoints))
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(
                servers.directory().resolve("contender-" + name + ".log").toFile()));
  }
}
