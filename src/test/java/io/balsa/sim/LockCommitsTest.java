package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.kit.Seed;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the sequential fsyncs and network hops that lock operations wait for. The latency between
 * members is so high that the elapsed time gives the number of hops. Any remainder reveals a wait
 * for a timer.
 */
class LockCommitsTest {
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);
  private static final long HOP_MILLIS = 10;
  private static final int LEADER = 0;

  private final ClientCluster cluster = new ClientCluster(Seed.of(LockCommitsTest.class));
  private final SimMember leader = cluster.cluster.leader();
  private final List<SimMember> followers =
      cluster.cluster.running().stream().filter(member -> !member.equals(leader)).toList();

  /**
   * The cost of a step.
   *
   * @param fsyncs the leader's fsyncs; the followers sync in parallel
   * @param hops messages from one member to another, so a round trip is two
   */
  private record Cost(long fsyncs, long hops) {}

  @BeforeEach
  void moveTheMembersApart() {
    cluster.cluster.network.distanceNanos = HOP_MILLIS * Timeline.MILLIS;
    cluster.cluster.running().forEach(member -> member.isPrompt = true);
  }

  /** A client that has its lease, at the leader (0) or at a follower (1, 2). */
  private BalsaClient at(int member) {
    BalsaClient client =
        cluster.client(cluster.linkTo(member == LEADER ? leader : followers.get(member - 1)));
    cluster.await(cluster.await(client.lock("warm", HOURS)).unlock());
    return client;
  }

  /**
   * Waits until the members forget recent requests, which would make them send commit indexes at
   * once.
   */
  private void settle() {
    cluster.advance(450);
  }

  private Cost cost(Future<?> step) {
    long before = leader.fsyncs();
    long millis = cluster.millisUntil(step);
    assertThat(millis % HOP_MILLIS).as("ms beside the hops").isLessThan(5);
    return new Cost(leader.fsyncs() - before, millis / HOP_MILLIS);
  }

  private Cost handOver(BalsaLock held, Future<BalsaLock> next) {
    held.unlock();
    return cost(next);
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "1, 4"})
  void takingAndReleasingAFreeLockCostAPutEach(int member, int hops) {
    BalsaClient client = at(member);
    settle();
    assertThat(cost(client.put("balsa/key", "value"))).isEqualTo(new Cost(1, hops));

    settle();
    Future<BalsaLock> lock = client.lock("job", HOURS);
    assertThat(cost(lock)).isEqualTo(new Cost(1, hops));

    settle();
    assertThat(cost(lock.result().unlock())).isEqualTo(new Cost(1, hops));
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 2", "0, 1, 3", "1, 0, 3", "1, 1, 4", "1, 2, 4"})
  void aHandOverToAnotherClientCostsOneCommit(int from, int to, int hops) {
    BalsaLock held = cluster.await(at(from).lock("job", HOURS));
    Future<BalsaLock> next = at(to).lock("job", HOURS);
    settle();

    assertThat(handOver(held, next)).isEqualTo(new Cost(1, hops));
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "1, 4"})
  void aHandOverInOneClientCostsOneCommitAfterALongHold(int member, int hops) {
    BalsaClient client = at(member);
    Future<BalsaLock> first = client.lock("job", HOURS);
    Future<BalsaLock> next = client.lock("job", HOURS);
    BalsaLock held = cluster.await(first);
    settle();

    assertThat(handOver(held, next)).isEqualTo(new Cost(1, hops));
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "1, 4"})
  void aShortHoldSharesItsReleaseWithTheNextKeyOfItsClient(int member, int hops) {
    BalsaClient client = at(member);
    settle();
    Future<BalsaLock> first = client.lock("job", HOURS);
    Future<BalsaLock> next = client.lock("job", HOURS);
    BalsaLock held = cluster.await(first);
    cluster.advance(2);

    assertThat(handOver(held, next)).isEqualTo(new Cost(1, hops));
  }

  @Test
  void clientsWithSeveralCallersRotateWithOneFsyncForEachHandOver() {
    List<Integer> holders = contend(4);

    assertThat(fsyncsOfAHundredHandOvers(holders)).isBetween(100L, 115L); // With new segments.
    List<Integer> last = holders.subList(holders.size() - 99, holders.size());
    assertThat(List.of(0, 1, 2))
        .allSatisfy(member -> assertThat(last).filteredOn(member::equals).hasSize(33));
  }

  /**
   * A lone caller's next request can only follow its own release. The next holder's release goes
   * first, and every second release shares its fsync with two requests.
   */
  @Test
  void loneCallersThatAskAgainAtOnceCostThreeFsyncsForTwoHandOvers() {
    cluster.cluster.network.distanceNanos = 0;
    cluster.cluster.running().forEach(member -> member.syncNanos = 10 * Timeline.MILLIS);
    List<Integer> holders = contend(1);

    assertThat(fsyncsOfAHundredHandOvers(holders)).isBetween(100L, 170L);
  }

  /**
   * Lets callers at each member hold the lock for 1 ms and request it again. Returns each holder's
   * member.
   */
  private List<Integer> contend(int callers) {
    List<Integer> holders = new ArrayList<>();
    List<BalsaClient> clients = List.of(at(0), at(1), at(2));
    for (int i = 0; i < 3 * callers; i++) {
      int member = i % 3;
      lockAgainAndAgain(clients.get(member), () -> holders.add(member));
    }
    return holders;
  }

  private void lockAgainAndAgain(BalsaClient client, Runnable onGrant) {
    client
        .lock("job", HOURS)
        .onSuccess(held -> onGrant.run())
        .compose(held -> cluster.delay(1).compose(none -> held.unlock()))
        .onSuccess(none -> lockAgainAndAgain(client, onGrant));
  }

  private long fsyncsOfAHundredHandOvers(List<Integer> holders) {
    cluster.until("all clients rotate", () -> holders.size() == 10);
    long before = leader.fsyncs();
    cluster.until("100 hand-overs", () -> holders.size() == 110);
    return leader.fsyncs() - before;
  }
}
