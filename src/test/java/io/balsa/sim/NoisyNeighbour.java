package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Op;
import io.balsa.sim.BulkLoad.Bottleneck;
import io.balsa.sim.BulkLoad.Route;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Lets one client overload a member, and checks that a light client of the same member has no
 * failed call. Both hold locks if they can, which must survive and must be released quickly.
 * Halfway through the run, the capacity rises or falls.
 */
final class NoisyNeighbour {
  private static final long PHASE_MILLIS = 9_000;
  private static final long PAUSE_MILLIS = 200;
  private static final int OPEN_BYTES = 20 << 20; // More than the queues of a small member hold.
  private static final int OPEN_PUTS_MAX = 4_000;
  private static final int LATENCY_MILLIS_MAX = 50; // This is a round trip plus an fsync.
  private static final int LOCKS = 6;
  // An unlock may take this much longer than the slowest put of the light client.
  private static final long UNLOCK_EXTRA_MILLIS_MAX = 1_000;

  /** How the neighbour behaves. */
  enum Kind {
    /** Balsa's remote client, which adapts to refusals. */
    JAVA_CLIENT,
    /** Keeps many puts open and pauses after a refusal, as an embedded or etcd client may. */
    PAUSING,
    /** Sends four times the capacity, whatever the answers are. */
    IGNORING_REFUSALS
  }

  /**
   * One run.
   *
   * @param lightShare the share of the lower capacity that the light client asks for
   */
  record Scenario(
      Kind kind,
      Route route,
      List<Capacity> phases,
      int neighbourValueBytes,
      int lightValueBytes,
      double lightShare,
      long budgetBytes) {
    static Scenario draw(Kind kind, Random random) {
      Bottleneck bottleneck = random.nextBoolean() ? Bottleneck.LINKS : Bottleneck.DISKS;
      int valueBytes = (int) (3_000 * Math.pow(300, random.nextDouble()));
      // A single value must not take so long that it makes every commit slow.
      int bytesPerSecondMin = Math.max(1_500_000, 8 * valueBytes);
      List<Capacity> phases = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        int roundTripMillis = random.nextInt(41);
        phases.add(
            new Capacity(
                bottleneck,
                bytesPerSecondMin + random.nextInt(bytesPerSecondMin),
                roundTripMillis,
                1 + random.nextInt(LATENCY_MILLIS_MAX - roundTripMillis)));
      }
      return new Scenario(
          kind,
          random.nextBoolean() ? Route.LEADER : Route.FOLLOWER,
          phases,
          valueBytes,
          (int) (10 * Math.pow(1_000, random.nextDouble())),
          0.01 + 0.04 * random.nextDouble(),
          random.nextInt(4) == 0 ? 1 << 30 : 128 << 20);
    }

    double lightPutsPerSecond() {
      long bytesPerSecond =
          Math.min(phases.get(0).bytesPerSecond(), phases.get(1).bytesPerSecond());
      return Math.min(100, lightShare * bytesPerSecond / lightValueBytes);
    }

    int openPuts() {
      return Math.min(OPEN_PUTS_MAX, OPEN_BYTES / neighbourValueBytes);
    }
  }

  private final Scenario scenario;
  private final ClientCluster cluster;
  private final List<String> complaints = new ArrayList<>();
  private long endMillis;
  private long slowestUnlockMillis;

  NoisyNeighbour(long seed, Scenario scenario) {
    this.scenario = scenario;
    this.cluster = new ClientCluster(seed, null, ClientCluster.loadOptions(scenario.budgetBytes()));
  }

  /**
   * Returns a line of figures.
   *
   * @throws Violation that names every check that has failed
   */
  String run() {
    SimMember member = scenario.route().members(cluster.cluster).get(0);
    BalsaClient light = cluster.client(cluster.linkTo(member));
    BalsaClient remote = cluster.client(cluster.linkTo(member));
    List<BalsaLock> locks = new ArrayList<>();
    for (int i = 0; i < LOCKS; i++) {
      locks.add(cluster.await((i % 2 == 0 && hasLargeWrites() ? remote : light).lock("lock" + i)));
    }
    endMillis = cluster.millis() + 2 * PHASE_MILLIS;

    SteadyWriter writer =
        new SteadyWriter(cluster, light, scenario.lightValueBytes(), scenario.lightPutsPerSecond());
    writer.writeUntil(endMillis);
    scenario.phases().get(0).applyTo(cluster.cluster);
    startNeighbour(remote, member);
    cluster
        .delay(PHASE_MILLIS)
        .onSuccess(none -> scenario.phases().get(1).applyTo(cluster.cluster));
    for (BalsaLock lock : locks) {
      cluster.advance(PAUSE_MILLIS);
      unlock(lock);
      cluster.advance(2 * PHASE_MILLIS / LOCKS - PAUSE_MILLIS);
    }
    cluster.advance(ClientCluster.DEFAULT_TIMEOUT_MILLIS);

    if (!writer.failures().isEmpty()) {
      complaints.add(
          writer.failures().size() + " light puts have failed, first " + writer.failures().get(0));
    }
    if (slowestUnlockMillis > writer.slowestMillis() + UNLOCK_EXTRA_MILLIS_MAX) {
      complaints.add("an unlock has waited behind other writes");
    }
    String figures =
        "%s: light puts within %d ms, unlocks within %d ms"
            .formatted(scenario, writer.slowestMillis(), slowestUnlockMillis);
    Violation.unless(complaints.isEmpty(), "%s: %s", complaints, figures);
    return figures;
  }

  /** An unlock overtakes its own client's writes only if they are large. */
  private boolean hasLargeWrites() {
    return scenario.neighbourValueBytes() >= 16 << 10;
  }

  private void unlock(BalsaLock lock) {
    long startMillis = cluster.millis();
    lock.unlock()
        .compose(none -> lock.ended())
        .onFailure(failure -> complaints.add("a lock was lost or not released: " + failure))
        .onSuccess(
            none ->
                slowestUnlockMillis =
                    Math.max(slowestUnlockMillis, cluster.millis() - startMillis));
  }

  private void startNeighbour(BalsaClient remote, SimMember member) {
    if (scenario.kind() == Kind.JAVA_CLIENT) {
      Buffer value = Buffer.buffer(new byte[scenario.neighbourValueBytes()]);
      keepPutsOpen(() -> remote.put("balsa/import", value));
      return;
    }
    PlainClient plain = new PlainClient();
    cluster.cluster.add(plain);
    plain.connect(member);
    if (scenario.kind() == Kind.PAUSING) {
      keepPutsOpen(plain::put);
    } else {
      flood(plain);
    }
  }

  private void keepPutsOpen(Supplier<Future<?>> put) {
    for (int i = 0; i < scenario.openPuts(); i++) {
      repeat(put);
    }
  }

  private void repeat(Supplier<Future<?>> put) {
    if (cluster.millis() < endMillis) {
      put.get()
          .<Void>mapEmpty()
          .recover(failure -> cluster.delay(PAUSE_MILLIS))
          .onSuccess(none -> repeat(put));
    }
  }

  private void flood(PlainClient plain) {
    long bytes = 4 * scenario.phases().get(0).bytesPerSecond() * PAUSE_MILLIS / 1_000;
    for (; bytes > 0; bytes -= scenario.neighbourValueBytes()) {
      plain.put();
    }
    if (cluster.millis() < endMillis) {
      cluster.delay(PAUSE_MILLIS).onSuccess(none -> flood(plain));
    }
  }

  /** A client without flow control or retries. */
  private final class PlainClient extends SimClient {
    private final Request request =
        new Request.Write(
            Op.Put.of(
                Bytes.utf8("balsa/import"),
                Bytes.utf8("v".repeat(scenario.neighbourValueBytes())),
                0));

    PlainClient() {
      super(cluster.cluster, "neighbour", 0);
    }

    @Override
    void begin() {}

    Future<Void> put() {
      return Future.future(
          done ->
              ask(
                  request,
                  ClientCluster.DEFAULT_TIMEOUT_MILLIS,
                  reply -> {
                    if (reply instanceof Reply.Done) {
                      done.complete();
                    } else {
                      done.fail("not applied");
                    }
                  }));
    }
  }
}
