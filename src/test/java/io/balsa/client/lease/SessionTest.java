package io.balsa.client.lease;

import static io.balsa.client.faulty.FaultyLink.Fault.NONE;
import static io.balsa.client.faulty.FaultyLink.Fault.NOT_SENT;
import static io.balsa.client.faulty.FaultyLink.Fault.NO_ANSWER;
import static io.balsa.client.faulty.FaultyLink.Fault.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Operation;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.Memory;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionTest {
  private static final Buffer VALUE = Buffer.buffer("v");
  private static final String PREFIX = "balsa/";
  private static final int WINDOW = 128;

  private final ClientCluster cluster = new ClientCluster(Seed.of(SessionTest.class));
  private final BalsaClient reader = cluster.client();
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient plain = cluster.client(link);
  private final BalsaClient session = cluster.await(plain.exactlyOnce(5));

  @AfterEach
  void close() {
    cluster.await(plain.close());
    assertThat(link.memory().violations()).isEmpty();
  }

  private Future<PutResult> put(String key) {
    return session.put(PREFIX + key, VALUE);
  }

  private String id() {
    return link.memory().leases().get(0);
  }

  private void endSession() {
    cluster.await(link.expire(id()));
  }

  private long version(String key) {
    var item = cluster.await(reader.get(PREFIX + key));
    return item == null ? 0 : item.version();
  }

  @Test
  void writesOnceWhatIsSentOften() {
    link.nextWrites(NO_ANSWER, NO_ANSWER, NOT_SENT, REFUSED, NO_ANSWER, NONE);

    PutResult result = cluster.await(put("often"));

    assertThat(result.version()).isEqualTo(1);
    assertThat(version("often")).isEqualTo(1);
    assertThat(link.memory().repeated()).isEqualTo(3);
  }

  @Test
  void countsExactlyThoughAnswersAreLost() {
    List<Future<Long>> sums = new ArrayList<>();
    List<Memory> memories = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      FaultyLink faulty = cluster.faultyLink();
      BalsaClient client = cluster.client(faulty);
      memories.add(faulty.memory());
      BalsaClient once = cluster.await(client.exactlyOnce(10));
      faulty.setWriteFaults(0.3);
      faulty.nextWrites(REFUSED, NO_ANSWER); // The random faults might include neither.
      for (int j = 0; j < 50; j++) {
        sums.add(increment(once, 4));
      }
    }

    cluster.await(Future.join(sums));

    long refused = sums.stream().mapToLong(Future::result).sum();
    assertThat(refused).isBetween(1L, 400L);
    assertThat(cluster.await(reader.counter("exact").get())).isEqualTo(800 - refused);
    assertThat(memories.stream().mapToInt(Memory::repeated).sum()).isPositive();
    assertThat(memories).flatMap(Memory::violations).isEmpty();
  }

  /**
   * Sends increments one after the other, so that they are not all combined into one write. Returns
   * how many were refused.
   */
  private static Future<Long> increment(BalsaClient client, int times) {
    if (times == 0) {
      return Future.succeededFuture(0L);
    }
    return client
        .counter("exact")
        .increment()
        .transform(
            sum -> {
              long refused = sum.cause() instanceof RefusedException ? 1 : 0;
              return sum.succeeded() || refused > 0
                  ? increment(client, times - 1).map(others -> others + refused)
                  : Future.failedFuture(sum.cause());
            });
  }

  @Test
  void keepsWithinTheWindowThatTheClusterRemembers() {
    FaultyLink faulty = cluster.faultyLink();
    BalsaClient client = cluster.client(faulty);
    BalsaClient once = cluster.await(client.exactlyOnce(10));
    faulty.setWriteFaults(0.3);
    List<Future<?>> puts = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      puts.add(
          once.put(PREFIX + "window/" + i % 10, VALUE)
              .mapEmpty()
              .recover(
                  failure ->
                      failure instanceof RefusedException
                          ? Future.succeededFuture()
                          : Future.failedFuture(failure)));
    }

    cluster.await(Future.join(puts));

    assertThat(faulty.memory().violations()).isEmpty();
    // The writes that the link refused never reached the cluster.
    assertThat(faulty.memory().newest()).isBetween(1_000L - Session.WINDOW, 1_000L);
    cluster.await(client.close());
  }

  @Test
  void letsABoundedNumberWaitForTheirTurn() {
    link.holdAnswers();
    List<Future<?>> puts = new ArrayList<>();
    for (int i = 0; i < WINDOW + Session.WAITING_MAX; i++) {
      puts.add(put("bound/" + i));
    }

    Throwable failure = cluster.failure(put("bound/one-too-many"));

    assertThat(((RefusedException) failure).kind()).isEqualTo("too-many-requests");
    assertThat(link.memory().newest()).isEqualTo(WINDOW);
    link.releaseAnswers();
    cluster.await(Future.join(puts));
    assertThat(version("bound/one-too-many")).isZero();
  }

  @Test
  void whatWasNeverSentIsRefusedWhenTheSessionHasEnded() {
    link.holdAnswers();
    List<Future<?>> underWay = new ArrayList<>();
    for (int i = 0; i < WINDOW; i++) {
      underWay.add(put("ended/" + i));
    }
    Future<?> waiting = put("ended/waiting");
    assertThat(link.memory().newest()).isEqualTo(WINDOW);

    endSession();

    assertSessionEnded(cluster.failure(waiting));
    link.releaseAnswers();
    cluster.await(Future.join(underWay)); // Their responses were already in flight.
    assertSessionEnded(cluster.failure(put("ended/later")));
    assertThat(version("ended/waiting")).isZero();
    assertThat(cluster.await(session.counter("ended").get())).as("reads need no session").isZero();
  }

  private void assertSessionEnded(Throwable failure) {
    assertThat(((RefusedException) failure).kind()).isEqualTo("lease-not-found");
    assertThat(failure).hasMessageContaining("the session").hasMessageContaining("has ended");
  }

  @Test
  void whatTheFirstSendingWasRefusedIsRefused() {
    endSession(); // The client does not know that the session has ended.

    assertSessionEnded(cluster.failure(put("first")));

    assertSessionEnded(cluster.failure(put("first")));
    assertThat(version("first")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"NO_ANSWER, 1", "NOT_SENT, 0"})
  void whatWasSentAndIsThenRefusedForTheSessionIsUnknown(FaultyLink.Fault fault, long version) {
    link.nextWrites(fault, fault, fault, fault);
    Future<PutResult> put = put("unknown");
    endSession(); // This request follows the put's first attempt on the same connection.

    Throwable failure = cluster.failure(put);

    assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
    assertThat(failure).hasMessageContaining("the session ended first");
    assertThat(version("unknown")).isEqualTo(version);
  }

  @Test
  void aResultTooLargeToRememberIsUnknownWhenItIsAskedForAgain() {
    cluster.await(plain.put(PREFIX + "job", "x".repeat(70_000)));
    link.nextWrites(NO_ANSWER);

    Future<TxnResult> take =
        session.txn(
            new Txn().then(Operation.get(PREFIX + "job")).then(Operation.delete(PREFIX + "job")));

    assertThat(cluster.failure(take))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class,
            unknown -> assertThat(unknown.kind()).isEqualTo(ErrorKinds.ANSWER_FORGOTTEN));
    assertThat(version("job")).isZero();
  }

  @Test
  void aBusyClusterTellsNothingOfTheSendingBefore() {
    link.nextWrites(NO_ANSWER, REFUSED, REFUSED, NONE);

    assertThat(cluster.await(put("busy")).version()).isEqualTo(1);

    assertThat(version("busy")).isEqualTo(1);
  }

  @Test
  void whatNeverReachedALogIsRefused() {
    link.nextWrites(REFUSED);

    assertThat(((RefusedException) cluster.failure(put("no-log"))).kind()).isEqualTo("no-leader");

    assertThat(version("no-log")).isZero();
  }

  @Test
  void aLeaseThatIsMissingForTheKeyIsNotTheSession() {
    PutOptions options = new PutOptions().setLeaseId("abcdef");
    link.nextWrites(NO_ANSWER);

    Throwable failure = cluster.failure(session.put(PREFIX + "lease", VALUE, options));

    assertThat(((RefusedException) failure).kind()).isEqualTo("lease-not-found");
    assertThat(failure).hasMessageContaining("abcdef");
    cluster.await(put("lease"));
  }

  @Test
  void givesUpAfterItsTimeToLive() {
    BalsaClient brief = cluster.await(plain.exactlyOnce(2));
    link.nextWrites(NO_ANSWER, NO_ANSWER, NO_ANSWER);
    link.allWrites(NOT_SENT); // Fails at once, so no attempt is in flight at the deadline.

    Future<PutResult> put = brief.put(PREFIX + "brief", VALUE);

    assertThat(cluster.millisUntil(put)).isBetween(1_999L, 2_000L);
    link.allWrites(NONE);
    assertThat(put.cause()).isInstanceOf(OutcomeUnknownException.class);
    assertThat(put.cause()).hasMessageContaining("within its time to live");
    assertThat(version("brief")).isEqualTo(1);
  }

  @Test
  void closingItEndsTheSessionAndNotTheClientItIsOf() {
    String id = id();

    cluster.await(session.close());

    assertThat(link.memory().leases()).doesNotContain(id);
    assertThat(((RefusedException) cluster.failure(put("closed"))).kind())
        .isEqualTo("client-closed");
    cluster.await(plain.put(PREFIX + "closed", VALUE));
  }
}
