package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.Condition;
import io.balsa.client.Consistency;
import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.Await;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Against a member: each request does what it says, and each answer comes back whole. */
class HttpLinkTest {
  @TempVertx private static Vertx vertx;
  private static final Buffer VALUE = Buffer.buffer("v");

  @TempMember private static TestMember member;
  private static HttpLink link;

  @BeforeAll
  static void start() {
    link = new HttpLink(vertx, options());
  }

  @AfterAll
  static void stop() {
    await(link.close());
  }

  @Test
  void writesReadsAndDeletesAKey() {
    PutResult first = put("life", "1", new PutOptions());
    PutResult second = put("life", "2", new PutOptions());
    KeyValue item = get("life", new GetOptions());

    assertThat(first.version()).isEqualTo(1);
    assertThat(second).isEqualTo(new PutResult(first.revision() + 1, 2));
    assertThat(item)
        .isEqualTo(
            new KeyValue(
                Buffer.buffer("life"),
                Buffer.buffer("2"),
                first.revision(),
                second.revision(),
                2,
                null));
    assertThat(get("life", new GetOptions().setRevision(first.revision())).text()).isEqualTo("1");
    assertThat(get("life", new GetOptions().setConsistency(Consistency.SERIALIZABLE)))
        .isEqualTo(item);
    assertThat(delete("life", new DeleteOptions()))
        .isEqualTo(new DeleteResult(second.revision() + 1, 1));
    assertThat(get("life", new GetOptions())).isNull();
    assertThat(delete("life", new DeleteOptions()).deleted()).isZero();
  }

  @Test
  void keepsEveryByteOfKeysAndValues() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    List<Buffer> keys =
        new ArrayList<>(
            List.of(
                Buffer.buffer(all),
                Buffer.buffer(".."),
                Buffer.buffer("../a/./b//c/"),
                Buffer.buffer("a+b c%2Fd?e#f")));
    for (int i = 0; i < all.length; i++) {
      keys.add(Buffer.buffer(new byte[] {(byte) i}));
    }
    List<Future<PutResult>> puts = new ArrayList<>();
    for (Buffer key : keys) {
      Buffer value = Buffer.buffer(all).appendBuffer(key);
      puts.add(link.send(LinkCalls.put(key, value, new PutOptions())));
    }
    puts.forEach(Await::await);

    for (int i = 0; i < keys.size(); i++) {
      Buffer key = keys.get(i);
      KeyValue item = await(link.send(LinkCalls.get(key, new GetOptions())));
      assertThat(item.value()).isEqualTo(Buffer.buffer(all).appendBuffer(key));
      assertThat(item.modRevision()).isEqualTo(await(puts.get(i)).revision());
      RangeResult range =
          await(link.send(LinkCalls.range(new RangeOptions().setPrefix(key).setLimit(1))));
      assertThat(range.items().get(0).key()).isEqualTo(key);
    }
    for (Buffer key : keys) {
      assertThat(await(link.send(LinkCalls.delete(key, new DeleteOptions()))).deleted())
          .isEqualTo(1);
    }
  }

  @Test
  void takesAnEmptyValue() {
    await(link.send(LinkCalls.put(Buffer.buffer("empty"), Buffer.buffer(), new PutOptions())));

    assertThat(get("empty", new GetOptions()).value()).isEqualTo(Buffer.buffer());
  }

  @Test
  void takesTheLongestKeyAndValue() {
    Buffer key = Buffer.buffer("\0".repeat(4_096));
    Buffer value = Buffer.buffer(new byte[1_572_864]);
    await(link.send(LinkCalls.put(key, value, new PutOptions())));

    assertThat(await(link.send(LinkCalls.get(key, new GetOptions()))).value()).isEqualTo(value);
    assertRefused(
        link.send(LinkCalls.put(key, Buffer.buffer(new byte[1_572_865]), new PutOptions())),
        413,
        "too-large");
    assertRefused(
        link.send(LinkCalls.get(Buffer.buffer("a".repeat(4_097)), new GetOptions())),
        400,
        "invalid");
    assertRefused(link.send(LinkCalls.get(Buffer.buffer(), new GetOptions())), 400, "invalid");
  }

  @Test
  void writesOnlyUnderItsConditions() {
    PutOptions onlyNew = new PutOptions().setIfExists(false);
    assertRefused(putting("cond", new PutOptions().setIfExists(true)), 412, "precondition-failed");
    long revision = await(putting("cond", onlyNew)).revision();
    assertRefused(putting("cond", onlyNew), 412, "precondition-failed");
    assertThat(await(putting("cond", new PutOptions().setIfExists(true))).version()).isEqualTo(2);
    assertRefused(
        putting("cond", new PutOptions().setIfModRevision(revision)), 412, "precondition-failed");
    assertThat(await(putting("cond", new PutOptions().setIfModRevision(revision + 1))).version())
        .isEqualTo(3);
    assertRefused(
        putting("cond", new PutOptions().setIfModRevision(0L)), 412, "precondition-failed");
    assertThat(await(putting("cond0", new PutOptions().setIfModRevision(0L))).version())
        .isEqualTo(1);

    assertRefused(deleting("cond", revision), 412, "precondition-failed");
    assertThat(await(deleting("cond", revision + 2)).deleted()).isEqualTo(1);
  }

  @Test
  void readsARangePageByPageAtOneRevision() {
    for (int i = 0; i < 5; i++) {
      put("page/" + i, "v" + i, new PutOptions());
    }
    RangeOptions options = new RangeOptions().setPrefix(Buffer.buffer("page/")).setLimit(2);
    RangeResult first = await(link.send(LinkCalls.range(options)));
    put("page/9", "late", new PutOptions());
    RangeResult second =
        await(link.send(LinkCalls.range(options.setAfter(first.next()).setKeysOnly(true))));
    RangeResult third = await(link.send(LinkCalls.range(options.setAfter(second.next()))));

    assertThat(first.count()).isEqualTo(5);
    assertThat(first.items()).extracting(KeyValue::text).containsExactly("v0", "v1");
    assertThat(second.items()).extracting(KeyValue::keyText).containsExactly("page/2", "page/3");
    assertThat(second.items()).extracting(KeyValue::text).containsExactly("", "");
    assertThat(third.items()).extracting(KeyValue::keyText).containsExactly("page/4");
    assertThat(third.next()).isNull();
    assertThat(third.revision()).isEqualTo(first.revision());
    assertThat(
            await(
                    link.send(
                        LinkCalls.range(
                            new RangeOptions()
                                .setPrefix(Buffer.buffer("page/"))
                                .setRevision(first.revision())
                                .setConsistency(Consistency.SERIALIZABLE))))
                .items())
        .hasSize(5);
  }

  @Test
  void deletesAPrefixButNotEverything() {
    put("gone/1", "v", new PutOptions());
    put("gone/2", "v", new PutOptions());

    assertThat(await(link.send(LinkCalls.deletePrefix(Buffer.buffer("gone/")))).deleted())
        .isEqualTo(2);
    assertRefused(link.send(LinkCalls.deletePrefix(Buffer.buffer())), 400, "invalid");
  }

  @Test
  void doesATransaction() {
    put("txn/a", "1", new PutOptions());
    Txn txn =
        new Txn()
            .when(Condition.valueIs("txn/a", Buffer.buffer("1")))
            .when(Condition.missing("txn/b"))
            .then(Operation.put("txn/b", Buffer.buffer(new byte[] {(byte) 0xff})))
            .then(Operation.getPrefix("txn/", 10))
            .then(Operation.nested(new Txn().then(Operation.delete("txn/a"))))
            .otherwise(Operation.get("txn/a"));
    TxnResult done = await(link.send(LinkCalls.txn(txn)));
    TxnResult otherwise = await(link.send(LinkCalls.txn(txn)));

    assertThat(done.succeeded()).isTrue();
    assertThat(done.results().get(0).revision()).isEqualTo(done.revision());
    assertThat(done.results().get(1).items()).hasSize(2);
    assertThat(done.results().get(1).items().get(1).value())
        .isEqualTo(Buffer.buffer(new byte[] {(byte) 0xff}));
    assertThat(done.results().get(2).results().get(0).deleted()).isEqualTo(1);
    assertThat(otherwise.succeeded()).isFalse();
    assertThat(otherwise.revision()).isEqualTo(done.revision());
    assertThat(otherwise.results().get(0).count()).isZero();
    assertRefused(link.send(LinkCalls.txn(new Txn())), 400, "invalid");
  }

  @Test
  void grantsRenewsAndRevokesALease() {
    LeaseInfo lease = await(link.send(LinkCalls.grantLease(60)).map(LeaseStatus::info));
    put("leased", "v", new PutOptions().setLeaseId(lease.id()));

    assertThat(lease.id()).matches("[1-9a-f][0-9a-f]*");
    assertThat(lease.ttlSeconds()).isEqualTo(60);
    assertThat(get("leased", new GetOptions()).leaseId()).isEqualTo(lease.id());
    assertThat(
            await(link.send(LinkCalls.keepAlive(lease.id())).map(LeaseStatus::info)).ttlSeconds())
        .isEqualTo(60);
    await(link.send(LinkCalls.revokeLease(lease.id())));
    assertThat(get("leased", new GetOptions())).isNull();
    assertRefused(
        link.send(LinkCalls.keepAlive(lease.id())).map(LeaseStatus::info), 404, "lease-not-found");
    assertRefused(link.send(LinkCalls.revokeLease(lease.id())), 404, "lease-not-found");
    assertRefused(putting("leased", new PutOptions().setLeaseId("1234")), 404, "lease-not-found");
    assertRefused(link.send(LinkCalls.keepAlive("no/id?")).map(LeaseStatus::info), 400, "invalid");
    assertRefused(link.send(LinkCalls.grantLease(0)).map(LeaseStatus::info), 400, "invalid");
  }

  @Test
  void tellsWhatIsRefusedAndWhy() {
    assertThatRefused(
            link.send(LinkCalls.get(Buffer.buffer("a"), new GetOptions().setRevision(1L << 50))))
        .hasMessageContaining("revision");
    assertRefused(
        link.send(LinkCalls.get(Buffer.buffer("a"), new GetOptions().setRevision(1L << 50))),
        400,
        "future-revision");
    assertRefused(link.send(LinkCalls.range(new RangeOptions().setLimit(1_001))), 400, "invalid");
  }

  @Test
  void answersOnTheContextOfTheCaller() {
    Context caller = vertx.getOrCreateContext();
    Promise<Context> answered = Promise.promise();
    caller.runOnContext(
        none ->
            link.send(LinkCalls.get(Buffer.buffer("where"), new GetOptions()))
                .onComplete(done -> answered.complete(Vertx.currentContext())));

    assertThat(await(answered.future())).isSameAs(caller);
  }

  @Test
  void takesMoreRequestsThanItLetsFlyAtOnce() {
    ClientLimits few = new ClientLimits(2, 10, 1, 1, 1_000);
    HttpLink narrow = new HttpLink(vertx, options(), few);
    List<Future<PutResult>> puts = new ArrayList<>();
    for (int i = 0; i < 13; i++) {
      puts.add(narrow.send(LinkCalls.put(Buffer.buffer("many"), VALUE, new PutOptions())));
    }

    assertRefused(puts.get(12), 429, "too-many-requests");
    puts.subList(0, 12).forEach(Await::await);
    await(narrow.send(LinkCalls.put(Buffer.buffer("many"), VALUE, new PutOptions())));
    await(narrow.close());
  }

  private static BalsaClientOptions options() {
    return new BalsaClientOptions()
        .setEndpoints(List.of(member.url()))
        .setRequestTimeoutMillis(20_000);
  }

  private static Future<PutResult> putting(String key, PutOptions options) {
    return link.send(LinkCalls.put(Buffer.buffer(key), VALUE, options));
  }

  private static Future<DeleteResult> deleting(String key, long revision) {
    return link.send(
        LinkCalls.delete(Buffer.buffer(key), new DeleteOptions().setIfModRevision(revision)));
  }

  private static PutResult put(String key, String value, PutOptions options) {
    return await(link.send(LinkCalls.put(Buffer.buffer(key), Buffer.buffer(value), options)));
  }

  private static KeyValue get(String key, GetOptions options) {
    return await(link.send(LinkCalls.get(Buffer.buffer(key), options)));
  }

  private static DeleteResult delete(String key, DeleteOptions options) {
    return await(link.send(LinkCalls.delete(Buffer.buffer(key), options)));
  }

  private static void assertRefused(Future<?> future, int status, String kind) {
    BalsaException failure = TestServer.failure(future);
    assertThat(failure).isInstanceOf(RefusedException.class);
    assertThat(failure.status()).isEqualTo(status);
    assertThat(failure.kind()).isEqualTo(kind);
  }

  private static org.assertj.core.api.AbstractThrowableAssert<?, ?> assertThatRefused(
      Future<?> future) {
    return assertThat(TestServer.failure(future)).isInstanceOf(RefusedException.class);
  }
}
