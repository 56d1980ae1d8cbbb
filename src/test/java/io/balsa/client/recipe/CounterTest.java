package io.balsa.client.recipe;

import static io.balsa.client.faulty.FaultyLink.Fault.NOT_SENT;
import static io.balsa.client.faulty.FaultyLink.Fault.NO_ANSWER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Counter;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CounterTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(CounterTest.class));
  private final BalsaClient client = cluster.client();

  private String kind(Future<?> future) {
    return ((RefusedException) cluster.failure(future)).kind();
  }

  @Test
  void sumsUpWhatTwentyClientsAddAtOnce() {
    List<BalsaClient> clients = new ArrayList<>();
    List<Future<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      BalsaClient each = cluster.client();
      clients.add(each);
      for (int j = 0; j < 50; j++) {
        sums.add(each.counter("twenty").increment());
      }
    }

    cluster.await(Future.all(sums));

    // Each was given the value after its own.
    assertThat(sums.stream().map(Future::result).sorted().toList())
        .isEqualTo(LongStream.rangeClosed(1, 1_000).boxed().toList());
    assertThat(cluster.await(client.counter("twenty").get())).isEqualTo(1_000);
    for (BalsaClient each : clients) {
      cluster.await(each.close());
    }
  }

  @Test
  void anAdditionTakesOneWriteWhateverOthersDo() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient far = cluster.client(link);
    cluster.await(client.latch("race").trySet(100));
    for (int i = 0; i < 20; i++) {
      cluster.await(client.counter("race").increment());
      cluster.await(client.latch("race").countDown());
      assertThat(cluster.await(far.counter("race").increment())).isEqualTo(2 * i + 2);
      assertThat(cluster.await(far.latch("race").countDown())).isEqualTo(98 - 2 * i);
    }
    assertThat(link.reads).hasValue(0);
    cluster.await(far.close());
  }

  @Test
  void addsInFewWritesWhatOneClientAddsAtOnce() {
    Counter counter = client.counter("few");
    List<Future<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      sums.add(counter.add(i % 2 == 0 ? 3 : -1));
    }

    cluster.await(Future.all(sums));

    assertThat(sums.get(0).result()).isEqualTo(3);
    assertThat(sums.get(1).result()).isEqualTo(2);
    assertThat(sums.get(999).result()).isEqualTo(1_000);
    assertThat(cluster.await(client.get("balsa/counter/few")).text()).isEqualTo("1000");
    assertThat(cluster.await(client.get("balsa/counter/few")).version()).isEqualTo(2);
  }

  @Test
  void additionsAndCountDownsKeepUpOverALongRoundTrip() {
    BalsaClient far = cluster.distantClient(200);
    cluster.await(client.latch("far").trySet(10_000));
    List<Future<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      sums.add(far.counter("far").increment());
      sums.add(far.latch("far").countDown());
      cluster.advance(25);
    }

    assertThat(cluster.millisUntil(Future.join(sums))).isLessThan(500);
    assertThat(sums).allMatch(Future::succeeded);
  }

  @Test
  void aStalledWriteCostsOnlyTheAdditionsWhoseTimeIsOver() {
    FaultyLink link = cluster.faultyLink();
    Counter counter = cluster.client(link).counter("stalled");
    link.holdAnswers();
    counter.increment();
    Future<Long> old = counter.increment();
    cluster.advance(1_000);
    Future<Long> young = counter.increment();
    cluster.advance(link.timeoutMillis() - 1_100);

    link.releaseAnswers();

    assertThat(kind(old)).isEqualTo("timeout");
    assertThat(cluster.await(young)).isEqualTo(2);
  }

  @Test
  void refusesOnlyTheAdditionThatDoesNotFit() {
    Counter counter = client.counter("overflow");
    cluster.await(counter.add(Long.MAX_VALUE - 5));
    List<Future<Long>> sums =
        List.of(counter.add(1), counter.add(9), counter.add(4), counter.add(1), counter.add(-2));
    cluster.await(Future.join(sums).otherwiseEmpty());

    assertThat(sums.get(0).result()).isEqualTo(Long.MAX_VALUE - 4);
    assertThat(kind(sums.get(1))).isEqualTo("counter-overflow");
    assertThat(sums.get(2).result()).isEqualTo(Long.MAX_VALUE);
    assertThat(kind(sums.get(3))).isEqualTo("counter-overflow");
    assertThat(sums.get(4).result()).isEqualTo(Long.MAX_VALUE - 2);
    assertThat(kind(counter.add(3))).isEqualTo("counter-overflow");
    assertThat(cluster.await(counter.get())).isEqualTo(Long.MAX_VALUE - 2);
    assertThat(cluster.await(counter.add(Long.MIN_VALUE))).isEqualTo(-3);
    assertThat(kind(counter.add(Long.MIN_VALUE))).isEqualTo("counter-overflow");
  }

  @Test
  void refusesAKeyThatHasSomethingElse() {
    for (String text : List.of("", "twelve", "1.5", "+1", "9223372036854775808", " 1")) {
      cluster.await(client.put("balsa/counter/else", Buffer.buffer(text)));
      Counter counter = client.counter("else");
      for (Future<?> request :
          List.of(counter.get(), counter.increment(), counter.compareAndSet(0, 1))) {
        assertThat(kind(request)).isEqualTo("not-a-number");
        assertThat(cluster.failure(request)).hasMessageContaining("balsa/counter/else");
      }
      assertThat(cluster.await(client.get("balsa/counter/else")).text()).isEqualTo(text);
    }
    cluster.await(client.delete("balsa/counter/else"));
    assertThat(cluster.await(client.counter("else").increment())).isEqualTo(1);
  }

  @Test
  void isSetOnlyFromTheExpectedValue() {
    Counter counter = client.counter("cas");

    assertThat(cluster.await(counter.compareAndSet(1, 5))).isFalse();
    assertThat(cluster.await(counter.get())).isZero();
    assertThat(cluster.await(counter.compareAndSet(0, 5))).isTrue();
    assertThat(cluster.await(counter.compareAndSet(0, 6))).isFalse();
    assertThat(cluster.await(counter.get())).isEqualTo(5);

    List<Future<Boolean>> all = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      all.add(counter.compareAndSet(5, 10 + i));
    }
    cluster.await(Future.all(all));
    assertThat(all.stream().filter(Future::result).count()).isEqualTo(1);
  }

  @Test
  void withoutASessionALostAnswerIsUnknownToAllOfItsWrite() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient lossy = cluster.client(link);
    Counter counter = lossy.counter("unknown");
    cluster.await(counter.increment());
    link.allWrites(NO_ANSWER);
    List<Future<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      sums.add(counter.increment());
    }

    for (Future<Long> sum : sums) {
      assertThat(cluster.failure(sum)).isInstanceOf(OutcomeUnknownException.class);
    }
    link.allWrites(FaultyLink.Fault.NONE);

    assertThat(cluster.await(counter.increment())).isEqualTo(12);
    cluster.await(lossy.close());
  }

  @Test
  void withASessionALostAnswerIsFound() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient lossy = cluster.client(link);
    Counter counter = cluster.await(lossy.exactlyOnce(10)).counter("found");
    link.nextWrites(NO_ANSWER, NOT_SENT, NO_ANSWER, NO_ANSWER);
    List<Future<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      sums.add(counter.increment());
    }

    cluster.await(Future.all(sums));

    assertThat(sums.stream().map(Future::result).toList())
        .isEqualTo(LongStream.rangeClosed(1, 10).boxed().toList());
    cluster.await(lossy.close());
  }

  @Test
  void letsABoundedNumberWait() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient slow = cluster.client(link);
    Counter counter = slow.counter("bound");
    link.holdAnswers();
    List<Future<Long>> sums = new ArrayList<>();
    sums.add(counter.increment());
    for (int i = 0; i < AdditionBatcher.WAITING_MAX; i++) {
      sums.add(counter.increment());
    }

    assertThat(kind(counter.increment())).isEqualTo("too-many-requests");

    link.releaseAnswers();
    cluster.await(Future.all(sums));
    assertThat(cluster.await(counter.get())).isEqualTo(AdditionBatcher.WAITING_MAX + 1);
    cluster.await(slow.close());
  }

  @Test
  void refusesNamesThatBreakTheRule() {
    assertThatThrownBy(() -> client.counter(""))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("counter name: found ''");
  }
}
