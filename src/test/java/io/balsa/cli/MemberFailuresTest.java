package io.balsa.cli;

import static io.balsa.cli.FailingCluster.ELECTION_MILLIS;
import static io.balsa.cli.FailingCluster.REQUEST_MILLIS;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.Balsa;
import io.balsa.cli.FailingCluster.Failure;
import io.balsa.cli.LongLived.Thing;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.kit.Await;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Everything that lives long, at a member that fails in every way, over every link: each goes on
 * elsewhere or fails with a reason, in the time that the manual states.
 */
@Tag("extended")
class MemberFailuresTest {
  // The times of the manual.
  private static final long AT_ONCE = 0;
  private static final long SILENT = 7_000;
  private static final long LEADERLESS = 5 * ELECTION_MILLIS;
  private static final long MOVE =
      REQUEST_MILLIS; // To go on at another member, through an election.

  private enum Way {
    HTTP,
    EVENT_BUS,
    IN_PROCESS,
    COMMAND
  }

  private enum Fate {
    GOES_ON,
    FAILS,
    /** It neither fails nor gets news, because its only member is out of reach. */
    WAITS,
    EITHER
  }

  /**
   * One row of the table.
   *
   * @param streams the fate of what only follows the cluster
   * @param leased that of what needs a lease
   * @param millis until the failure is noticed
   */
  private record Row(Failure failure, Way way, Fate streams, Fate leased, long millis) {}

  // A client in the process of a killed member is gone too. In that of a frozen one, its time
  // counts from the thaw. The event bus goes on sending every third renewal to a member that cannot
  // answer.
  private static final List<Row> TABLE =
      List.of(
          new Row(Failure.KILLED, Way.HTTP, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.KILLED, Way.EVENT_BUS, Fate.GOES_ON, Fate.GOES_ON, SILENT),
          new Row(Failure.KILLED, Way.COMMAND, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.FROZEN, Way.HTTP, Fate.GOES_ON, Fate.GOES_ON, SILENT),
          new Row(Failure.FROZEN, Way.EVENT_BUS, Fate.GOES_ON, Fate.EITHER, SILENT),
          new Row(Failure.FROZEN, Way.IN_PROCESS, Fate.EITHER, Fate.EITHER, AT_ONCE),
          new Row(Failure.FROZEN, Way.COMMAND, Fate.GOES_ON, Fate.GOES_ON, SILENT),
          new Row(Failure.CUT_OFF, Way.HTTP, Fate.GOES_ON, Fate.GOES_ON, LEADERLESS),
          new Row(Failure.CUT_OFF, Way.EVENT_BUS, Fate.GOES_ON, Fate.EITHER, LEADERLESS),
          new Row(
              Failure.CUT_OFF, Way.IN_PROCESS, Fate.WAITS, Fate.FAILS, LEADERLESS + REQUEST_MILLIS),
          new Row(Failure.CUT_OFF, Way.COMMAND, Fate.GOES_ON, Fate.GOES_ON, LEADERLESS),
          new Row(Failure.REMOVED, Way.HTTP, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.REMOVED, Way.EVENT_BUS, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.REMOVED, Way.IN_PROCESS, Fate.FAILS, Fate.FAILS, AT_ONCE),
          new Row(Failure.REMOVED, Way.COMMAND, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.DISK, Way.HTTP, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.DISK, Way.EVENT_BUS, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE),
          new Row(Failure.DISK, Way.IN_PROCESS, Fate.FAILS, Fate.FAILS, AT_ONCE),
          new Row(Failure.DISK, Way.COMMAND, Fate.GOES_ON, Fate.GOES_ON, AT_ONCE));

  /**
   * What became of one thing.
   *
   * @param failure null if it went on
   */
  private record Seen(Row row, Thing thing, Throwable failure, long millis) {}

  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> whenAFollowerFails() {
    return all(false);
  }

  @Tag("slow")
  @TestFactory
  Stream<DynamicTest> whenTheLeaderFails() {
    return all(true);
  }

  /** The clusters fail side by side, when the machine has the work of their starts behind it. */
  private Stream<DynamicTest> all(boolean victimLeads) {
    List<Run> runs =
        sideBySide(
            List.of(Failure.values()),
            failure -> new Run(failure, directory.resolve(failure.name()), victimLeads));
    runs.forEach(Run::open);
    return sideBySide(runs, Run::fail).stream()
        .flatMap(List::stream)
        .map(
            seen ->
                dynamicTest(seen.row().failure() + ", " + seen.thing().name(), () -> judge(seen)));
  }

  private static <T, R> List<R> sideBySide(List<T> inputs, Function<T, R> work) {
    List<CompletableFuture<R>> results =
        inputs.stream()
            .map(
                input ->
                    CompletableFuture.supplyAsync(
                        () -> work.apply(input), task -> new Thread(task).start()))
            .toList();
    return results.stream().map(CompletableFuture::join).toList();
  }

  private static void judge(Seen seen) {
    Fate fate = seen.thing().isLeased() ? seen.row().leased() : seen.row().streams();
    String what = seen.row().failure() + ", " + seen.thing().name();
    System.out.println(
        what + " after " + seen.millis() + " ms: " + Objects.toString(seen.failure(), "goes on"));
    if (fate == Fate.GOES_ON) {
      assertThat(seen.failure()).as(what).isNull();
    } else if (fate == Fate.WAITS) {
      assertThat(seen.failure()).as(what).isInstanceOf(TimeoutException.class);
    } else if (fate == Fate.FAILS || seen.failure() != null) {
      assertThat(seen.failure()).as(what).isInstanceOf(BalsaException.class).message().isNotBlank();
    }
  }

  /** One cluster, with all things open over all links. */
  private static final class Run {
    private final Failure failure;
    private final FailingCluster cluster;
    private final Map<Way, LongLived> open = new EnumMap<>(Way.class);
    private final Balsa copy; // Where import writes.
    private final List<Row> rows;
    private final long leaseMillis;

    Run(Failure failure, Path directory, boolean victimLeads) {
      this.failure = failure;
      // A new leader lets leases outlast its election.
      this.leaseMillis = LongLived.TTL_SECONDS * 1_000 + (victimLeads ? 6 : 1) * ELECTION_MILLIS;
      this.cluster = new FailingCluster(directory, victimLeads);
      this.rows = TABLE.stream().filter(row -> row.failure() == failure).toList();
      this.copy =
          await(
              Balsa.start(
                  cluster.vertx,
                  FailingCluster.options(directory.resolve("copy")).setName("copy")));
    }

    void open() {
      for (Row row : rows) {
        LongLived things =
            new LongLived(cluster.vertx, cluster.clientOfSurvivor(), row.way().name(), leaseMillis);
        open.put(row.way(), things);
        if (row.way() == Way.COMMAND) {
          things.run(
              cluster.endpoints(), copy.client(), "http://127.0.0.1:" + copy.clientPorts().get(0));
        } else {
          things.open(client(row.way()));
        }
      }
    }

    private BalsaClient client(Way way) {
      if (way == Way.HTTP) {
        return BalsaClient.create(
            cluster.vertx,
            new BalsaClientOptions()
                .setEndpoints(cluster.endpoints())
                .setRequestTimeoutMillis(REQUEST_MILLIS));
      }
      return way == Way.EVENT_BUS
          ? BalsaClient.onEventBus(cluster.vertx, REQUEST_MILLIS)
          : cluster.clientOfVictim();
    }

    List<Seen> fail() {
      try (cluster) {
        cluster.fail(failure);
        open.values().forEach(LongLived::change);
        List<Row> thawed =
            rows.stream()
                .filter(row -> failure == Failure.FROZEN && row.way() == Way.IN_PROCESS)
                .toList();
        List<Seen> seen =
            new ArrayList<>(see(rows.stream().filter(row -> !thawed.contains(row)).toList()));
        cluster.thaw();
        seen.addAll(see(thawed));
        open.values().forEach(LongLived::close);
        return seen;
      }
    }

    private List<Seen> see(List<Row> some) {
      List<Future<Seen>> seen = new ArrayList<>();
      for (Row row : some) {
        open.get(row.way()).things().forEach(thing -> seen.add(see(row, thing)));
      }
      return seen.stream().map(Await::await).toList();
    }

    private Future<Seen> see(Row row, Thing thing) {
      long sinceNanos = System.nanoTime();
      long limitMillis = Math.max(row.millis(), thing.isLeased() ? leaseMillis : 0) + MOVE;
      Promise<Throwable> first = Promise.promise();
      cluster.vertx.setTimer(
          limitMillis,
          none -> first.tryComplete(new TimeoutException("silent for " + limitMillis + " ms")));
      thing.outcome().onComplete(done -> first.tryComplete(done.cause()));
      return first
          .future()
          .map(
              why ->
                  new Seen(
                      row,
                      thing,
                      why,
                      TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos)));
    }
  }
}
