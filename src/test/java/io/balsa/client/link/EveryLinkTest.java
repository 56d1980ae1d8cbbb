package io.balsa.client.link;

import static io.balsa.client.link.http.TestServer.failure;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.eventbus.EventBusApi;
import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.api.http.ApiServer;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.Change;
import io.balsa.client.Condition;
import io.balsa.client.DeleteOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.Operation;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.link.bus.EventBusLink;
import io.balsa.client.link.http.HttpLink;
import io.balsa.client.link.http.TestServer;
import io.balsa.client.link.local.LocalLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.kit.TempVertx;
import io.balsa.protocol.Keys;
import io.balsa.protocol.RefusalCodes;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a client may rely on whichever way its requests take. */
class EveryLinkTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer VALUE = Buffer.buffer("v");
  private static final int REQUEST_BYTES_MAX = 100_000;
  private static final long TIMEOUT_MILLIS = 2_000;

  @TempVertx private static Vertx vertx;

  /** The ways from a client to a member. */
  enum Way {
    HTTP,
    EVENT_BUS,
    IN_PROCESS
  }

  private static final Map<Way, Link> LINKS = new EnumMap<>(Way.class);

  private static ApiServer server;
  private static EventBusApi eventBus;

  // What the replica answers next instead of doing what it is asked.
  private final Queue<Reply> answers = new ConcurrentLinkedQueue<>();

  @BeforeAll
  static void start() throws Exception {
    server =
        ApiServer.start(vertx, options -> options.withRequestLimits(REQUEST_BYTES_MAX, 128, 7_000));
    eventBus =
        new EventBusApi(
            vertx,
            EventBusOptions.of(false, REQUEST_BYTES_MAX, 7_000),
            server.addresses,
            new ApiMemoryUsage());
    await(
        Future.future(promise -> vertx.runOnContext(none -> eventBus.start().onComplete(promise))));
    BalsaClientOptions options =
        new BalsaClientOptions()
            .setEndpoints(List.of("http://127.0.0.1:" + server.port))
            .setRequestTimeoutMillis(TIMEOUT_MILLIS);
    LINKS.put(Way.HTTP, new HttpLink(vertx, options));
    LINKS.put(Way.EVENT_BUS, new EventBusLink(vertx, TIMEOUT_MILLIS));
    LINKS.put(
        Way.IN_PROCESS,
        await(
            LocalLink.open(
                vertx, server.addresses, new ApiMemoryUsage(), TIMEOUT_MILLIS, REQUEST_BYTES_MAX)));
  }

  @AfterAll
  static void stop() throws Exception {
    for (Link link : LINKS.values()) {
      await(link.close());
    }
    await(eventBus.stop());
    server.close();
  }

  @BeforeEach
  void override() {
    server.replica.override = request -> answers.poll();
  }

  private static Future<PutResult> put(Link link, OnceKey once) {
    return link.send(LinkCalls.put(KEY, VALUE, new PutOptions()).once(once));
  }

  @ParameterizedTest
  @EnumSource
  void aWatchWithASuffixGetsOnlyTheKeysThatEndWithIt(Way way) {
    Link link = LINKS.get(way);
    BalsaClient client = InternalClient.over(vertx, link);
    String prefix = way + "/";
    Buffer suffix = Buffer.buffer(new byte[] {'&', (byte) 0xff});
    Buffer wanted = Buffer.buffer(prefix).appendBuffer(suffix);
    WatchStream watch = await(client.watch(WatchOptions.ofPrefix(prefix).setSuffix(suffix)));
    Promise<WatchEvent> first = Promise.promise();
    watch.handler(first::tryComplete);

    await(link.send(LinkCalls.put(wanted.copy().appendString("x"), VALUE, new PutOptions())));
    await(link.send(LinkCalls.put(wanted, VALUE, new PutOptions())));

    assertThat(await(first.future()).changes()).extracting(Change::key).containsExactly(wanted);
    await(watch.close());
    WatchOptions tooLong =
        new WatchOptions().setSuffix(Buffer.buffer("x".repeat(Keys.BYTES_MAX + 1)));
    assertThat(TestServer.failure(client.watch(tooLong))).hasMessageContaining("suffix: ");
  }

  /** Over HTTP, a long value travels alone and a short one in a batch. */
  @ParameterizedTest
  @EnumSource
  void twoConditionsMeanTheSameForAValueOfAnyLength(Way way) {
    Link link = LINKS.get(way);
    for (Buffer value : List.of(VALUE, Buffer.buffer(new byte[50_000]))) {
      BiFunction<Boolean, Long, Future<PutResult>> put =
          (exists, revision) ->
              link.send(
                  LinkCalls.put(
                      KEY, value, new PutOptions().setIfExists(exists).setIfModRevision(revision)));
      await(link.send(LinkCalls.delete(KEY, new DeleteOptions())));
      assertThat(TestServer.failure(put.apply(true, 0L)).kind()).isEqualTo("precondition-failed");
      long revision = await(put.apply(false, 0L)).revision();
      assertThat(TestServer.failure(put.apply(false, revision)).kind())
          .isEqualTo("precondition-failed");
      assertThat(TestServer.failure(put.apply(true, -1L)).kind()).isEqualTo("invalid");
      assertThat(await(put.apply(true, revision)).version()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void doesAllThatAMemberCan(Way way) throws Exception {
    Link link = LINKS.get(way);
    await(link.send(LinkCalls.delete(KEY, new DeleteOptions())));
    assertThat(await(link.send(LinkCalls.get(KEY, new GetOptions())))).isNull();
    PutResult put =
        await(link.send(LinkCalls.put(KEY, VALUE, new PutOptions().setIfExists(false))));
    KeyValue found = await(link.send(LinkCalls.get(KEY, new GetOptions())));
    assertThat(found).isEqualTo(new KeyValue(KEY, VALUE, put.revision(), put.revision(), 1, null));
    PutOptions ifSeen = new PutOptions().setIfModRevision(put.revision());
    PutResult second = await(link.send(LinkCalls.put(KEY, VALUE, ifSeen)));
    assertThat(second.version()).isEqualTo(2);
    assertThat(
            await(link.send(LinkCalls.get(KEY, new GetOptions().setRevision(put.revision()))))
                .version())
        .isEqualTo(1);

    LeaseInfo lease = await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info));
    await(link.send(LinkCalls.put(KEY, VALUE, new PutOptions().setLeaseId(lease.id()))));
    assertThat(await(link.send(LinkCalls.get(KEY, new GetOptions()))).leaseId())
        .isEqualTo(lease.id());
    assertThat(
            await(link.send(LinkCalls.keepAlive(lease.id())).map(LeaseStatus::info)).ttlSeconds())
        .isEqualTo(60);
    await(link.send(LinkCalls.revokeLease(lease.id())));
    assertThat(await(link.send(LinkCalls.get(KEY, new GetOptions())))).isNull();

    Txn txn =
        new Txn()
            .when(Condition.missing("a"))
            .then(Operation.put("a", VALUE))
            .then(Operation.getPrefix("a", 10))
            .otherwise(Operation.delete("a"));
    assertThat(await(link.send(LinkCalls.txn(txn))).results().get(1).items()).hasSize(1);
    TxnResult other = await(link.send(LinkCalls.txn(txn)));
    assertThat(other.succeeded()).isFalse();
    assertThat(other.results().get(0).deleted()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void keysAndValuesOfAllBytesComeBackAsTheyWere(Way way) throws Exception {
    Link link = LINKS.get(way);
    List<Future<PutResult>> written = new ArrayList<>();
    List<Buffer> keys = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      Buffer key = Buffer.buffer("b").appendByte((byte) i);
      keys.add(key);
      written.add(link.send(LinkCalls.put(key, key, new PutOptions())));
    }
    await(Future.all(written));
    RangeOptions all = new RangeOptions().setPrefix(Buffer.buffer("b")).setLimit(200);
    RangeResult page = await(link.send(LinkCalls.range(all)));
    RangeResult rest = await(link.send(LinkCalls.range(all.setAfter(page.next()))));

    List<KeyValue> items = new ArrayList<>(page.items());
    items.addAll(rest.items());
    assertThat(items).extracting(KeyValue::key).isEqualTo(keys);
    assertThat(items).extracting(KeyValue::value).isEqualTo(keys);
    KeyValue last = await(link.send(LinkCalls.get(keys.get(255), new GetOptions())));
    assertThat(last.key()).isEqualTo(keys.get(255));
    assertThat(last.value()).isEqualTo(keys.get(255));
    assertThat(await(link.send(LinkCalls.delete(keys.get(200), new DeleteOptions()))).deleted())
        .isEqualTo(1);
    assertThat(await(link.send(LinkCalls.deletePrefix(Buffer.buffer("b")))).deleted())
        .isEqualTo(255);
  }

  @ParameterizedTest
  @EnumSource
  void whatBreaksARuleHasOneNameAndChangesNothing(Way way) throws Exception {
    Link link = LINKS.get(way);
    PutResult before = await(put(link, null));
    Txn twice =
        new Txn()
            .then(Operation.nested(new Txn().then(Operation.put("k", VALUE))))
            .then(Operation.nested(new Txn().then(Operation.delete("k"))));
    assertRefused(link.send(LinkCalls.txn(twice)), 400, "duplicate-key");
    assertRefused(link.send(LinkCalls.txn(new Txn())), 400, "invalid");
    assertRefused(link.send(LinkCalls.get(Buffer.buffer(), new GetOptions())), 400, "invalid");
    assertRefused(link.send(LinkCalls.deletePrefix(Buffer.buffer())), 400, "invalid");
    assertRefused(link.send(LinkCalls.keepAlive("XYZ")).map(LeaseStatus::info), 400, "invalid");
    assertRefused(
        link.send(LinkCalls.keepAlive("7fff")).map(LeaseStatus::info), 404, "lease-not-found");
    assertRefused(link.send(LinkCalls.grantLease(0)).map(LeaseStatus::info), 400, "invalid");
    assertRefused(link.send(LinkCalls.range(new RangeOptions().setLimit(1_001))), 400, "invalid");
    assertRefused(
        link.send(LinkCalls.put(KEY, VALUE, new PutOptions().setIfExists(false))),
        412,
        "precondition-failed");
    assertRefused(
        link.send(LinkCalls.put(KEY, VALUE, new PutOptions().setIfModRevision(0L))),
        412,
        "precondition-failed");
    assertRefused(
        link.send(
            LinkCalls.put(KEY, Buffer.buffer(new byte[REQUEST_BYTES_MAX + 1]), new PutOptions())),
        413,
        "too-large");
    assertThat(await(put(link, null)).revision()).isEqualTo(before.revision() + 1);
  }

  private static void assertRefused(Future<?> future, int status, String kind) throws Exception {
    BalsaException refused = failure(future);
    assertThat(refused).as(kind).isInstanceOf(RefusedException.class);
    assertThat(refused.kind()).as(refused.getMessage()).isEqualTo(kind);
    assertThat(refused.status()).isEqualTo(status);
  }

  /** Refusals that pass are tried again, and the next attempt is done. */
  @ParameterizedTest
  @EnumSource
  void eachRefusalHasItsCodes(Refusal refusal) throws Exception {
    RefusalCodes codes = RefusalCodes.of(refusal);
    boolean passes = List.of(429, 503, 504).contains(codes.http());
    boolean mayBeApplied = refusal == Refusal.ANSWER_FORGOTTEN || refusal == Refusal.ANSWER_LOST;
    for (Way way : Way.values()) {
      answers.add(new Reply.Refused(refusal, mayBeApplied, "found this, expected that"));
      Future<PutResult> put = put(LINKS.get(way), null);
      if (passes && way != Way.IN_PROCESS) {
        assertThat(await(put).version()).as("%s", way).isPositive();
      } else {
        BalsaException refused = failure(put);
        assertThat(refused)
            .as("%s", way)
            .isInstanceOf(mayBeApplied ? OutcomeUnknownException.class : RefusedException.class);
        assertThat(refused.status()).isEqualTo(codes.http());
        assertThat(refused.kind()).isEqualTo(codes.kind());
        assertThat(refused).hasMessage("found this, expected that");
      }
    }
  }

  // ---- Attempts, over the ways on which they can get lost

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "IN_PROCESS")
  void aTransactionThatOnlyReadsIsRepeatedAsARead(Way way) throws Exception {
    answers.add(new Reply.Refused(Refusal.STOPPING, true, "stopping"));
    TxnResult read = await(LINKS.get(way).send(LinkCalls.txn(new Txn().then(Operation.get("k")))));
    assertThat(read.succeeded()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aWriteWithoutANameIsSentOnce(Way way) throws Exception {
    answers.add(new Reply.Refused(Refusal.TIMEOUT, true, "timed out"));
    assertThat(failure(put(LINKS.get(way), null))).isInstanceOf(OutcomeUnknownException.class);
    assertThat(answers).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "IN_PROCESS")
  void afterAnUnknownOutcomeOnlyARefusalThatHoldsForAllAttemptsIsFinal(Way way) throws Exception {
    Link link = LINKS.get(way);
    for (Refusal refusal : Refusal.values()) {
      RefusalCodes codes = RefusalCodes.of(refusal);
      boolean isFinal =
          List.of(400, 412).contains(codes.http())
              || List.of(Refusal.COMMAND_REFUSED, Refusal.COMMAND_LIMIT).contains(refusal);
      boolean isTriedAgain = List.of(429, 503, 504, 507).contains(codes.http());
      if (isTriedAgain) {
        continue; // Seen below.
      }
      answers.add(new Reply.Refused(Refusal.TIMEOUT, true, "timed out"));
      answers.add(new Reply.Refused(refusal, false, "refused"));
      assertThat(failure(put(link, new OnceKey("7f", 1))))
          .as("%s", refusal)
          .isInstanceOf(isFinal ? RefusedException.class : OutcomeUnknownException.class)
          .extracting(BalsaException::kind)
          .isEqualTo(codes.kind());
    }
    String session = await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info)).id();
    answers.add(new Reply.Refused(Refusal.TIMEOUT, true, "timed out"));
    answers.add(new Reply.Refused(Refusal.SPACE_EXCEEDED, false, "full"));
    assertThat(await(put(link, new OnceKey(session, 1))).version()).isPositive();
  }
}
