package io.balsa.cluster.fleet;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.kit.Holders;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests many clients that use the cluster secret to reach a few members without a client port. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class FleetClientsTest {
  private static final int CLIENTS = Integer.getInteger("fleet.clients", 100);
  private static final int FLOOD_WRITES = Integer.getInteger("fleet.writes", 60_000);
  private static final int CLIENT_LOOPS = 5;
  private static final int JOBS = 10;
  // Two cores complete about 40 handshakes a second when they run both ends, and stopping a member
  // causes up to 300. A lease with the default TTL of 10 s cannot wait that long for its renewal.
  private static final long TTL_SECONDS = Long.getLong("fleet.ttl", 20);
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final List<BalsaClient> clients = new ArrayList<>();
  private EmbeddedFleet fleet;
  // With a thread each, the clients would starve the members of CPU. With one shared thread, their
  // side of the handshakes would queue for longer than a lease lasts.
  private final List<Vertx> loops =
      Stream.generate(() -> Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)))
          .limit(CLIENT_LOOPS)
          .toList();
  @TempDir Path directory;

  @AfterEach
  void close() {
    try {
      await(Future.join(clients.stream().map(BalsaClient::close).toList()), LIMIT);
    } finally {
      fleet.close();
      loops.forEach(loop -> await(loop.close()));
    }
  }

  private void deploy(int members) {
    fleet =
        new EmbeddedFleet(
            directory, it -> it.set("max-voters", members).set("min-instances", members));
    fleet.add(members);
  }

  private BalsaClient connect(Vertx vertx) {
    BalsaClient client =
        BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setSeeds(List.of(fleet.seeds()))
                .setClusterSecret(EmbeddedFleet.SECRET));
    clients.add(Holders.unawaited(client));
    return client;
  }

  @Test
  void loseNoLockAndRunTheirJobsThroughARolloutOfFiveMembers() {
    deploy(5);
    List<Throwable> losses = new CopyOnWriteArrayList<>();
    Map<String, Long> lastPeriods = new ConcurrentHashMap<>();
    for (int i = 0; i < CLIENTS; i++) {
      BalsaClient client = connect(loops.get(i % CLIENT_LOOPS));
      String job = "job-" + i % JOBS;
      await(client.lock("of-" + i, new LockOptions().setTtlSeconds(TTL_SECONDS)), LIMIT)
          .ended()
          .onFailure(losses::add);
      client
          .job(job, new JobOptions().setPeriodMillis(5_000).setTtlSeconds(TTL_SECONDS))
          .schedule(
              run -> {
                lastPeriods.merge(job, run.periodStartMillis(), Math::max);
                return Future.succeededFuture();
              });
    }

    for (int i = 0; i < 5; i++) {
      fleet.add(1);
      fleet.stopOldest();
      // After the last stop, wait for longer than a lease lasts without a renewal.
      long later = System.currentTimeMillis() + (i < 4 ? 0 : (TTL_SECONDS + 1) * 1_000);
      until(
          "each job has run again",
          LIMIT,
          () -> lastPeriods.values().stream().filter(start -> start > later).count() == JOBS);
    }

    assertThat(losses).isEmpty();
    assertThat(fleet.members().get(0).list("balsa/lock/")).hasSize(CLIENTS);
  }

  @Test
  void aFloodOfCallsCausesNoElectionAndLetsANewClientIn() {
    deploy(3);
    long term = fleet.members().get(0).status().term();
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger applied = new AtomicInteger();
    Vertx vertx = loops.get(0);
    // Connect all clients first: on a flooded event loop, the client's side of a handshake takes
    // seconds.
    List<BalsaClient> flooders = Stream.generate(() -> connect(vertx)).limit(20).toList();
    flooders.forEach(client -> await(client.put("k", "v"), LIMIT));

    try {
      for (BalsaClient client : flooders) {
        vertx.runOnContext(
            none -> IntStream.range(0, 1_000).forEach(call -> flood(client, applied, isOver)));
      }
      until("many writes are applied", LIMIT, () -> applied.get() > FLOOD_WRITES);
      await(connect(loops.get(1)).put("newcomer", "v"), LIMIT);
    } finally {
      isOver.set(true);
    }

    assertThat(fleet.members()).allMatch(member -> member.status().term() == term);
  }

  private void flood(BalsaClient client, AtomicInteger applied, AtomicBoolean isOver) {
    if (!isOver.get()) {
      client
          .put("k", "v")
          .onSuccess(done -> applied.incrementAndGet())
          .onComplete(done -> loops.get(0).runOnContext(none -> flood(client, applied, isOver)));
    }
  }
}
