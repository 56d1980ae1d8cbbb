package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.Txn;
import io.balsa.client.core.Deadline;
import io.balsa.client.spi.InternalClient;
import io.balsa.client.spi.TimedKeys;
import io.balsa.kit.Seed;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests in simulated time that each call ends within its deadline from docs/errors.md when the
 * cluster has no majority.
 */
class ClientDeadlinesTest {
  private static final long TIMEOUT_MILLIS = ClientLink.TIMEOUT_MILLIS;
  private static final long SESSION_MILLIS = 20_000;
  private static final long COMMAND_MILLIS = 60_000;
  private static final long WAIT_MILLIS = 1_000;
  private static final int BURST = 200; // More than a session sends at once.

  private final long seed = Seed.of(ClientDeadlinesTest.class);
  private final Simulation cluster = Simulation.ofNoClients(seed, Origin.fresh(), List.of());
  private final Timeline timeline = cluster.timeline;
  private final Map<String, String> late = new TreeMap<>();

  private <T> T done(Future<T> call) {
    timeline.runUntil(timeline.now() + TIMEOUT_MILLIS * Timeline.MILLIS);
    assertThat(call.succeeded()).as("%s", call).isTrue();
    return call.result();
  }

  private void expectFailure(String name, long limitMillis, Future<?> call) {
    double limit = (limitMillis + 10) / (1 - ClientScheduler.DRIFT_MAX);
    timeline.after(
        (long) (limit * Timeline.MILLIS),
        () -> {
          if (!(call.cause() instanceof BalsaException)) {
            late.put(name, call.toString());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyCallFailsInTime(boolean isSilent) {
    ClientScheduler scheduler = new ClientScheduler(timeline, seed);
    ClientLink link = new ClientLink(timeline, scheduler, "client", seed);
    link.connectTo(cluster);
    cluster.startMembers();
    timeline.runUntil(10 * Timeline.SECONDS);
    InternalClient client = InternalClient.over(scheduler, link);
    LockOptions options = new LockOptions().setTtlSeconds(100).setWaitMillis(WAIT_MILLIS);
    options.setHolder("client"); // The default comes from another thread.
    BalsaLock held = done(client.lock("held", options));
    Lease lease = done(client.lease(100));
    BalsaClient session = done(client.exactlyOnce(SESSION_MILLIS / 1_000));
    InternalClient maps = client.inSessions(100);
    done(maps.delete("balsa/k"));

    cluster.running().stream()
        .skip(isSilent ? 0 : 1)
        .forEach(member -> member.pause(200 * Timeline.SECONDS));
    Map<String, Future<?>> plain = new LinkedHashMap<>();
    plain.put("get", client.get("balsa/k"));
    plain.put("put", client.put("balsa/k", "v"));
    plain.put("deletePrefix", client.deletePrefix(Buffer.buffer("balsa/k")));
    plain.put("range", client.range(new RangeOptions().setPrefix(Buffer.buffer("balsa/"))));
    plain.put("txn", client.txn(new Txn().then(Operation.delete("balsa/k"))));
    plain.put("compareAndSet", client.counter("c").compareAndSet(0, 1));
    plain.put("countDown", client.latch("l").countDown());
    plain.put("lease", client.lease(10));
    plain.put("exactlyOnce", client.exactlyOnce(10));
    plain.put("revoke", lease.revoke());
    plain.put("unlock", held.unlock());
    plain.put(
        "tryLock",
        client
            .lockRequest("free", false, new LockOptions().setHolder("client"))
            .hold(Future.succeededFuture()));
    plain.forEach((name, call) -> expectFailure(name, TIMEOUT_MILLIS, call));
    for (int i = 0; i < BURST; i++) {
      expectFailure("increment", TIMEOUT_MILLIS, client.counter("c").increment());
      expectFailure("lock", WAIT_MILLIS + TIMEOUT_MILLIS, client.lock("busy", options));
      expectFailure("put of a session", SESSION_MILLIS, session.put("balsa/k", "v"));
      expectFailure("increment of a session", SESSION_MILLIS, session.counter("c").increment());
      expectFailure("command", COMMAND_MILLIS, maps.put("balsa/k", "v"));
      TimedKeys timed = maps.until(Deadline.in(WAIT_MILLIS, scheduler));
      expectFailure(
          "write with a deadline", WAIT_MILLIS, timed.deletePrefix(Buffer.buffer("balsa/k")));
    }
    timeline.runUntil(timeline.now() + 2 * COMMAND_MILLIS * Timeline.MILLIS);

    assertThat(late).isEmpty();
  }
}
