package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.Seed;
import io.balsa.sim.BusyMachine.Work;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests clients that overload a state machine whose commands take 50 ms each. */
class MachineOverloadTest {
  private final ClientCluster cluster = BusyMachine.cluster(Seed.of(MachineOverloadTest.class), 50);
  private int ids;

  private Future<Integer> submit(BalsaClient client) {
    return client.machine(BusyMachine.TYPE).submit(new Work(++ids));
  }

  private List<Future<Integer>> burst(BalsaClient client, int size) {
    return IntStream.range(0, size).mapToObj(i -> submit(client)).toList();
  }

  /** Submits a command as a plain HTTP client would. */
  private Future<?> submitWithoutSession(Link link) {
    byte[] command = BusyMachine.TYPE.codec().encode(new Work(++ids));
    return link.send(LinkCalls.submit(BusyMachine.TYPE.name(), command));
  }

  @Test
  @Tag("extended")
  void aBacklogThatFitsIntoTheDeadlineSucceedsAndHoldsUpNothingElse() {
    BalsaClient busy = cluster.distantClient(1);
    List<Future<Integer>> commands = new ArrayList<>(burst(busy, 200));
    for (int i = 0; i < 3; i++) {
      commands.addAll(burst(cluster.distantClient(1), 200));
    }
    cluster.advance(10_000);

    long waitedMillis = 0;
    for (int i = 0; i < 6; i++) { // At whichever member each arrives.
      waitedMillis += cluster.millisUntil(submit(cluster.distantClient(1)));
    }
    // Most take about 250 ms. One that queues behind a short backlog may take ten times as long.
    assertThat(waitedMillis).isLessThan(6_000);
    assertThat(cluster.millisUntil(busy.put("balsa/k", "v"))).isLessThan(100);
    cluster.await(Future.all(commands));
  }

  @Test
  void whatCannotRunInTimeIsRefusedAndAllThatRunsIsAcknowledged() {
    Link link = cluster.link(1, 0);

    List<Future<?>> commands =
        IntStream.range(0, 400).<Future<?>>mapToObj(i -> submitWithoutSession(link)).toList();
    cluster.millisUntil(Future.join(commands));
    cluster.advance(10_000);

    assertThat(commands)
        .filteredOn(Future::succeeded)
        .hasSizeGreaterThan(120)
        .hasSize(BusyMachine.count(cluster, "done/"));
    assertThat(commands.stream().filter(Future::failed).map(Future::cause))
        .allSatisfy(
            cause -> assertThat(((RefusedException) cause).kind()).isEqualTo("too-many-requests"));
  }
}
