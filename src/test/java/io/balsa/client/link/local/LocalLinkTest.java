package io.balsa.client.link.local;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Condition;
import io.balsa.client.Consistency;
import io.balsa.client.DeleteOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.Operation;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What only the way inside one Vert.x does; what all have in common stands with their clients. */
class LocalLinkTest {
  @TempVertx private static Vertx vertx;
  private static final Buffer VALUE = Buffer.buffer("v");

  @TempMember(small = true)
  private static TestMember member;

  private static Link link;

  @BeforeAll
  static void start() throws Exception {
    link =
        await(
            LocalLink.open(
                vertx,
                member.addresses(),
                new ApiMemoryUsage(),
                7_000,
                TestMember.SMALL_REQUEST_BYTES_MAX));
  }

  @AfterAll
  static void stop() throws Exception {
    await(link.close());
  }

  @Test
  void aNamedWriteIsDoneOnceAndAnsweredAsTheFirstTime() throws Exception {
    LeaseInfo session = await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info));
    OnceKey once = new OnceKey(session.id(), 1);
    Buffer key = Buffer.buffer("once");
    PutResult first =
        await(link.send(LinkCalls.put(key, VALUE, new PutOptions().setIfExists(false)).once(once)));
    await(link.send(LinkCalls.put(key, VALUE, new PutOptions())));

    assertThat(
            await(
                link.send(
                    LinkCalls.put(key, VALUE, new PutOptions().setIfExists(false)).once(once))))
        .isEqualTo(first);
    assertThat(await(link.send(LinkCalls.get(key, new GetOptions()))).version()).isEqualTo(2);
  }

  @Test
  void aNameThatWasThatOfAnotherKindOfWriteIsRefused() throws Exception {
    LeaseInfo session = await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info));
    OnceKey once = new OnceKey(session.id(), 1);
    Buffer key = Buffer.buffer("reused");
    await(link.send(LinkCalls.put(key, VALUE, new PutOptions()).once(once)));

    assertRefused(
        link.send(LinkCalls.delete(key, new DeleteOptions()).once(once)),
        422,
        "idempotency-key-reused");
    assertRefused(
        link.send(LinkCalls.txn(new Txn().then(Operation.delete("reused"))).once(once)),
        422,
        "idempotency-key-reused");
    assertThat(await(link.send(LinkCalls.get(key, new GetOptions())))).isNotNull();
  }

  @Test
  void aCloseRefusesAnOpenReadAndLeavesAnOpenWriteUnknown() {
    LocalLink closing =
        await(LocalLink.open(vertx, member.addresses(), new ApiMemoryUsage(), 7_000, 1_000));
    Promise<KeyValue> read = Promise.promise();
    Promise<PutResult> write = Promise.promise();

    closing
        .context()
        .runOnContext(
            _ -> {
              closing.send(LinkCalls.get(VALUE, new GetOptions())).onComplete(read);
              closing.send(LinkCalls.put(VALUE, VALUE, new PutOptions())).onComplete(write);
              closing.close();
            });

    assertRefused(read.future(), 409, "client-closed");
    assertThat(Await.failure(write.future())).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void whatBreaksARuleIsRefusedBeforeTheEngineSeesIt() {
    assertRefused(link.send(LinkCalls.get(Buffer.buffer(), new GetOptions())), 400, "invalid");
    assertRefused(link.send(LinkCalls.deletePrefix(Buffer.buffer())), 400, "invalid");
    assertRefused(
        link.send(
            LinkCalls.put(
                Buffer.buffer("k"),
                Buffer.buffer(new byte[TestMember.SMALL_REQUEST_BYTES_MAX + 1]),
                new PutOptions())),
        413,
        "too-large");
    assertRefused(link.send(LinkCalls.txn(new Txn())), 400, "invalid");
    assertRefused(link.send(LinkCalls.keepAlive("XYZ")).map(LeaseStatus::info), 400, "invalid");
    // The engine takes this one, as etcd does.
    Txn put = new Txn().then(Operation.put("twice", VALUE));
    Txn delete = new Txn().then(Operation.delete("twice"));
    assertRefused(
        link.send(
            LinkCalls.txn(new Txn().then(Operation.nested(put)).then(Operation.nested(delete)))),
        400,
        "duplicate-key");
  }

  @Test
  void readsEqualThoseThatGoAsDocuments() {
    Buffer binary = Buffer.buffer("same/").appendByte((byte) 0xff);
    PutOptions leased =
        new PutOptions()
            .setLeaseId(await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info)).id());
    long first = await(link.send(LinkCalls.put(binary, VALUE, new PutOptions()))).revision();
    await(link.send(LinkCalls.put(binary, binary, leased)));
    await(link.send(LinkCalls.put(Buffer.buffer("same/a"), VALUE, new PutOptions())));
    RangeOptions page = new RangeOptions().setPrefix(Buffer.buffer("same/")).setLimit(1);
    String next = await(link.send(LinkCalls.range(page))).next();
    Txn nested = new Txn().when(Condition.missing("same/a")).otherwise(Operation.get("same/a"));
    Txn txn =
        new Txn()
            .when(Condition.valueIs("same/a", VALUE))
            .when(new Condition(binary, "lease", "=", Buffer.buffer(leased.getLeaseId())))
            .then(Operation.getPrefix("same/", 1))
            .then(Operation.nested(nested));

    Stream.<Function<Link, Future<?>>>of(
            way ->
                way.send(
                    LinkCalls.get(
                        binary, new GetOptions().setConsistency(Consistency.SERIALIZABLE))),
            way -> way.send(LinkCalls.get(binary, new GetOptions().setRevision(first))),
            way -> way.send(LinkCalls.range(page)),
            way -> way.send(LinkCalls.range(new RangeOptions(page).setAfter(next))),
            way ->
                way.send(
                    LinkCalls.range(new RangeOptions(page).setKeysOnly(true).setRevision(first))),
            way -> way.send(LinkCalls.txn(txn)))
        .forEach(
            read ->
                assertThat((Object) await(read.apply(link)))
                    .isNotNull()
                    .isEqualTo(await(read.apply(new AsDocuments()))));
  }

  @Test
  void refusalsHaveTheTextsOfThoseThatGoAsDocuments() {
    Stream<Function<Link, Future<?>>> transactions =
        Stream.of(
                new Txn().when(new Condition(VALUE, "size", "=", 1L)),
                new Txn().when(Condition.exists("k")).when(Condition.versionIs("k", -1)),
                new Txn().then(new Operation("swap", VALUE, null, null, null, 0, null)),
                new Txn().then(new Operation("delete", VALUE, null, VALUE, null, 0, null)),
                new Txn().then(Operation.put("k", (Buffer) null)),
                new Txn().then(Operation.deletePrefix("")),
                new Txn().otherwise(Operation.nested(new Txn().then(Operation.getPrefix("k", 0)))))
            .map(txn -> way -> way.send(LinkCalls.txn(txn)));
    Stream<Function<Link, Future<?>>> others =
        Stream.of(
            way -> way.send(LinkCalls.put(VALUE, null, new PutOptions())),
            way -> way.send(LinkCalls.put(VALUE, VALUE, new PutOptions().setLeaseId("0"))),
            way -> way.send(LinkCalls.delete(VALUE, new DeleteOptions().setIfModRevision(-1L))),
            way -> way.send(LinkCalls.get(VALUE, new GetOptions().setRevision(-1))),
            way -> way.send(LinkCalls.range(new RangeOptions().setAfter("nowhere"))),
            way -> way.send(LinkCalls.revokeLease(null)));

    Stream.concat(transactions, others)
        .forEach(
            call ->
                assertThat(Await.failure(call.apply(link)))
                    .isInstanceOf(RefusedException.class)
                    .hasMessage(Await.failure(call.apply(new AsDocuments())).getMessage()));
  }

  @Test
  void theCallerMayReuseItsBufferAsSoonAsTheCallReturns() {
    Buffer key = Buffer.buffer("reused-buffer");
    Buffer value = Buffer.buffer("before");

    Future<PutResult> put = link.send(LinkCalls.put(key, value, new PutOptions()));
    value.setString(0, "after!");

    await(put);
    assertThat(await(link.send(LinkCalls.get(key, new GetOptions()))).text()).isEqualTo("before");
  }

  @Test
  void callsOfOneTurnCompleteInOrderOnTheirContext() {
    Context caller = ((VertxInternal) vertx).createEventLoopContext();
    List<Object> seen = new CopyOnWriteArrayList<>();

    caller.runOnContext(
        none -> {
          for (int i = 0; i < 3; i++) {
            link.send(LinkCalls.put(Buffer.buffer("turn"), VALUE, new PutOptions()))
                .onSuccess(
                    put ->
                        seen.add(Vertx.currentContext() == caller ? put.version() : "elsewhere"));
          }
        });

    Await.until(() -> seen.size() == 3);
    assertThat(seen).containsExactly(1L, 2L, 3L);
  }

  /** The same link with the form of each call that other links use. */
  private static final class AsDocuments implements Link {
    @Override
    public <T> Future<T> send(LinkCall<T> call) {
      return link.send(
          new LinkCall<>(
              call.kind(),
              call.effect(),
              call.remote(),
              null,
              call.machine(),
              call.once(),
              call.deadline()));
    }

    @Override
    public long timeoutMillis() {
      return link.timeoutMillis();
    }

    @Override
    public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
      return link.watch(options, sink);
    }

    @Override
    public Future<Void> close() {
      return link.close();
    }
  }

  private static void assertRefused(Future<?> future, int status, String kind) {
    assertThat(Await.failure(future))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> {
              assertThat(refused.status()).isEqualTo(status);
              assertThat(refused.kind()).isEqualTo(kind);
            });
  }
}
