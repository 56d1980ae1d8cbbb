package io.balsa.client.lock;

import static io.balsa.protocol.RequestKind.DELETE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OldestKey;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ElectionTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(ElectionTest.class));
  private final BalsaClient client = cluster.client();

  private Leadership elect(Election election, String value) {
    return cluster.await(election.campaign(Buffer.buffer(value)));
  }

  private static Queue<String> values(ReadStream<KeyValue> holders) {
    Queue<String> values = new ArrayDeque<>();
    holders.handler(item -> values.add(item.text()));
    return values;
  }

  private String next(Queue<String> values) {
    cluster.until("the observer gets a value", () -> !values.isEmpty());
    return values.remove();
  }

  @Test
  void electsOneAfterTheOther() {
    Election election = client.election("one");
    assertThat(cluster.await(election.leader())).isNull();
    Leadership first = elect(election, "a");
    Future<Leadership> second = election.campaign(Buffer.buffer("b"));

    assertThat(cluster.await(election.leader()).text()).isEqualTo("a");
    assertThat(cluster.await(election.leader()).createRevision()).isEqualTo(first.fencingToken());
    assertThat(second.isComplete()).isFalse();

    cluster.await(first.resign());
    cluster.await(first.ended());
    cluster.await(second);
    assertThat(cluster.await(election.leader()).text()).isEqualTo("b");
    assertThat(cluster.await(election.leader()).keyText()).isEqualTo(second.result().key());
    assertThat(second.result().fencingToken()).isGreaterThan(first.fencingToken());
    cluster.await(second.result().resign());
    assertThat(cluster.await(election.leader())).isNull();
  }

  @Test
  void proclaimsOnlyWhileTheOfficeIsHeld() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient candidate = cluster.client(link);
    Election election = candidate.election("proclaim");
    Leadership office = elect(election, "a");

    cluster.await(office.proclaim(Buffer.buffer("a2")));

    assertThat(cluster.await(election.leader()).text()).isEqualTo("a2");
    Txn fenced = new Txn().when(office.held()).then(Operation.put("balsa/done", Buffer.buffer()));
    assertThat(cluster.await(client.txn(fenced)).succeeded()).isTrue();

    cluster.await(link.expire(link.memory().leases().get(0)));

    assertThat(((RefusedException) cluster.failure(office.proclaim(Buffer.buffer("a3")))).kind())
        .isEqualTo("precondition-failed");
    assertThat(cluster.await(client.txn(fenced)).succeeded()).isFalse();
    assertThat(cluster.await(election.leader())).isNull();
    cluster.await(candidate.close());
  }

  @Test
  void showsEachHolderAndEachValue() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient observer = cluster.client(link);
    Election election = client.election("observe");
    Queue<String> values = values(observer.election("observe").observe());

    Leadership first = elect(election, "a");
    assertThat(next(values)).isEqualTo("a");
    cluster.await(first.proclaim(Buffer.buffer("a2")));
    assertThat(next(values)).isEqualTo("a2");
    Future<Leadership> second = election.campaign(Buffer.buffer("b"));
    link.endWatches(false);
    cluster.await(first.resign());
    assertThat(next(values)).isEqualTo("b");
    cluster.await(cluster.await(second).resign());
    Leadership third = elect(election, "c");
    assertThat(next(values)).isEqualTo("c");
    cluster.await(third.proclaim(Buffer.buffer("c2")));
    assertThat(next(values)).isEqualTo("c2");
    assertThat(values).isEmpty();

    cluster.await(third.resign());
    cluster.await(observer.close());
  }

  @Test
  void anObserverGoesOnAfterACompaction() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient observer = cluster.client(link);
    Leadership office = elect(client.election("compacted"), "a");
    Queue<String> values = values(observer.election("compacted").observe());
    assertThat(next(values)).isEqualTo("a");
    cluster.until("it watches", () -> link.openWatches() == 1);

    link.compacted = Long.MAX_VALUE;
    link.endWatches(false);
    cluster.until("it watches again", () -> link.compacted == 0 && link.openWatches() == 1);
    cluster.await(office.proclaim(Buffer.buffer("a2")));

    assertThat(next(values)).isEqualTo("a2");
    cluster.await(office.resign());
    cluster.await(observer.close());
  }

  @Test
  void missesNoHolderThoughTheyChangeQuickly() {
    Election election = client.election("quick");
    Leadership office = elect(election, "0");
    Queue<String> values = values(client.election("quick").observe());
    assertThat(next(values)).isEqualTo("0");
    for (int i = 1; i <= 50; i++) {
      Future<Leadership> successor = election.campaign(Buffer.buffer(Integer.toString(i)));
      cluster.until(
          "the successor is queued",
          () -> cluster.await(client.range(candidates("quick"))).count() == 2);
      cluster.await(office.resign());
      office = cluster.await(successor);
    }

    for (int i = 1; i <= 50; i++) {
      assertThat(next(values)).isEqualTo(Integer.toString(i));
    }
    cluster.await(office.resign());
  }

  private static RangeOptions candidates(String name) {
    return new RangeOptions().setPrefix(Buffer.buffer("balsa/election/" + name + "/"));
  }

  @Test
  void aSlowObserverGetsTheNewest() {
    Election election = client.election("slow");
    Leadership office = elect(election, "0");
    Queue<String> all = values(client.election("slow").observe());
    ReadStream<KeyValue> slow = client.election("slow").observe().pause();
    Queue<String> some = values(slow);
    slow.fetch(1);
    assertThat(next(some)).isEqualTo("0");
    assertThat(next(all)).isEqualTo("0");
    ReadStream<KeyValue> later = client.election("slow").observe().pause();
    Queue<String> one = values(later);

    for (int i = 1; i <= 20; i++) {
      cluster.await(office.proclaim(Buffer.buffer(Integer.toString(i))));
      assertThat(next(all)).isEqualTo(Integer.toString(i));
    }
    cluster.advance(1_000);
    slow.fetch(1);
    later.resume();
    cluster.advance(1_000);

    assertThat(some).containsExactly("20");
    assertThat(one).containsExactly("20");
    slow.handler(null);
    cluster.await(office.resign());
  }

  @Test
  void observersEndWithTheClientAndWithTheirHandler() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient observer = cluster.client(link);
    Leadership office = elect(client.election("end"), "a");
    ReadStream<KeyValue> one = observer.election("end").observe();
    Queue<String> values = values(one);
    Promise<Void> ended = Promise.promise();
    ReadStream<KeyValue> other =
        observer.election("end").observe().endHandler(none -> ended.complete());
    Queue<String> others = values(other);
    assertThat(next(values)).isEqualTo("a");
    assertThat(next(others)).isEqualTo("a");
    cluster.until("it watches", () -> link.openWatches() == 2);

    one.handler(null);
    cluster.until("one watch is closed", () -> link.openWatches() == 1);
    cluster.await(office.proclaim(Buffer.buffer("a2")));
    assertThat(next(others)).isEqualTo("a2");
    assertThat(values).isEmpty();

    cluster.await(observer.close());
    cluster.await(ended.future());
    assertThat(link.openWatches()).isZero();
    cluster.await(office.resign());
  }

  @Test
  void aCandidateGivesUpInTime() {
    Election election = client.election("wait");
    Leadership office = elect(election, "a");
    FaultyLink link = cluster.faultyLink();
    Future<Leadership> late =
        cluster
            .client(link)
            .election("wait")
            .campaign(Buffer.buffer("b"), new LockOptions().setWaitMillis(50));

    assertThat(cluster.millisUntil("it withdraws", () -> link.sent(DELETE) > 0)).isEqualTo(50);

    assertThat(((RefusedException) cluster.failure(late)).kind()).isEqualTo("lock-timeout");
    cluster.await(office.resign());
    assertThat(cluster.await(election.leader())).isNull();
  }

  @Test
  void refusesNamesThatBreakTheRule() {
    assertThatThrownBy(() -> client.election(""))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("election name: found ''");
  }

  @Test
  void findsTheLeaderWithoutReadingAllCandidates() {
    FaultyLink link = cluster.faultyLink();
    Election observed = cluster.client(link).election("oldest");
    for (String name : List.of("z", "a", "m")) {
      cluster.await(client.put("balsa/election/oldest/" + name, Buffer.buffer(name)));
    }
    Queue<String> leaders = values(observed.observe());
    assertThat(next(leaders)).isEqualTo("z");

    cluster.await(client.delete("balsa/election/oldest/z"));

    assertThat(next(leaders)).isEqualTo("a");
    assertThat(cluster.await(observed.leader()).text()).isEqualTo("a");
    assertThat(link.sent(RequestKind.RANGE)).isZero();
  }

  @Test
  void theLeaderAtAnyRevisionIsTheOldestKeyThen() {
    Random random = Seed.random(ElectionTest.class);
    List<String> queue = new ArrayList<>();
    Map<Long, Optional<String>> leaders = new TreeMap<>();
    for (int step = 0; step < 150; step++) {
      String key = "balsa/election/e/" + random.nextInt(12);
      long revision;
      if (queue.contains(key) && random.nextBoolean()) {
        queue.remove(key);
        revision = cluster.await(client.delete(key)).revision();
      } else {
        if (!queue.contains(key)) {
          queue.add(key);
        }
        revision = cluster.await(client.put(key, Buffer.buffer())).revision();
      }
      leaders.put(revision, queue.stream().findFirst());
    }

    Link link = cluster.link();
    leaders.forEach(
        (revision, leader) -> {
          OldestKey oldest =
              cluster.await(link.send(LinkCalls.oldest("balsa/election/e/", revision)));
          assertThat(Optional.ofNullable(oldest.holder()).map(KeyValue::keyText)).isEqualTo(leader);
          assertThat(oldest.revision()).isEqualTo(revision);
        });
  }
}
