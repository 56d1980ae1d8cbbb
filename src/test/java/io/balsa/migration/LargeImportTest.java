package io.balsa.migration;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Endpoint;
import io.balsa.kit.Seed;
import io.balsa.kit.TestUsers;
import io.balsa.migration.Reconciliation.Extra;
import io.balsa.parity.Twins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports data whose size meets the limits of gRPC messages, or of a real etcd. */
@Tag("slow")
class LargeImportTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long LEASE = 0x77;

  private final List<String> told = new CopyOnWriteArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final CompletableFuture<Void> mayWatch = new CompletableFuture<>();
  private Twins twins;
  private EtcdStore etcd;
  private EtcdStore balsa;

  @BeforeEach
  void start() throws Exception {
    twins = Twins.start("etcd");
    etcd = store(twins.etcdPort());
    balsa = store(twins.balsaPort());
  }

  @AfterEach
  void stop() throws Exception {
    stop.countDown();
    mayWatch.complete(null);
    if (twins != null) {
      twins.close();
    }
  }

  private EtcdStore store(int port) {
    List<Endpoint> endpoints = List.of(new Endpoint(false, "127.0.0.1", port));
    return new EtcdStore(twins.vertx(), new StoreOptions("store", endpoints, "", "", null, null));
  }

  private static RequestOp put(String key, int valueBytes, long lease) {
    return put(ByteString.copyFromUtf8(key), valueBytes, lease);
  }

  private static RequestOp put(ByteString key, int valueBytes, long lease) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    return Change.put(KeyValue.newBuilder().setKey(key).setValue(value).setLease(lease).build())
        .operation();
  }

  private static void fill(EtcdStore store, int puts, int perRevision, IntFunction<RequestOp> put)
      throws MigrationException {
    for (List<Integer> step :
        EtcdStore.parts(IntStream.range(0, puts).boxed().toList(), 20 * perRevision)) {
      store.applyConcurrently(
          EtcdStore.parts(step.stream().map(put::apply).toList(), perRevision).stream()
              .map(part -> TxnRequest.newBuilder().addAllSuccess(part).build())
              .toList());
    }
  }

  private boolean areEqual() throws MigrationException {
    return new Reconciliation(etcd, balsa, ByteString.EMPTY, told::add).compare(0, 0).isEqual();
  }

  @Test
  void copiesAndComparesLargeValuesThatFollowSmallOnes() throws Exception {
    fill(etcd, 1_341, 100, i -> put("a/" + i, 10, 0));
    fill(etcd, 800, 2, i -> put("b/" + i, 100_000, 0));

    new Reconciliation(etcd, balsa, ByteString.EMPTY, told::add).run(Extra.KEEP);

    assertThat(areEqual()).isTrue();
  }

  /** Starts a follower, which waits for {@link #mayWatch} when it has copied all keys. */
  private void follow() {
    Report report =
        line -> {
          told.add(line);
          if (line.startsWith("all keys copied")) {
            mayWatch.join();
          }
        };
    EtcdStore from = store(twins.etcdPort());
    EtcdStore to = store(twins.balsaPort());
    new Thread(
            new FutureTask<>(
                () -> Follower.run(from, to, ByteString.EMPTY, Extra.KEEP, report, stop)),
            "follower")
        .start();
    awaitLine("all keys copied");
  }

  private void awaitLine(String part) {
    until(part, LIMIT, () -> told.stream().anyMatch(line -> line.contains(part)));
  }

  @Test
  void followsABacklogThatExceedsOneMessage() throws Exception {
    follow();
    fill(etcd, 900, 3, i -> put("config/" + i % 10, 100_000 + i, 0));

    mayWatch.complete(null);

    awaitLine("copied up to revision 301 of 301, 900 changes");
    assertThat(areEqual()).isTrue();
    assertThat(told).noneMatch(line -> line.contains("retrying") || line.contains("again"));
  }

  @Test
  void comparesAgainAfterOneRevisionThatExceedsTheQueue() throws Exception {
    follow();
    etcd.grant(List.of(new EtcdStore.Grant(LEASE, 600, 600)));
    fill(etcd, 80, 1, i -> put(i + "k".repeat(900_000), 0, LEASE));
    new TestUsers("http://127.0.0.1:" + twins.etcdPort())
        .post(null, "lease/revoke", "{'ID':" + LEASE + "}");
    long last = etcd.apply(List.of(put("last", 0, 0)));

    mayWatch.complete(null);

    awaitLine("all keys copied as of revision " + last);
    assertThat(told).anyMatch(line -> line.contains("too large to follow"));
    assertThat(areEqual()).isTrue();
  }

  /** To read all remaining keys for each page would make etcd count each key 50 times. */
  @ParameterizedTest
  @ValueSource(strings = {"decimal", "folders", "binary"})
  void etcdCountsEachKeyOnlyAFewTimes(String shape) throws Exception {
    int keys = 100_000;
    Random random = Seed.random(getClass());
    List<ByteString> all = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      byte[] bytes = new byte[12];
      random.nextBytes(bytes);
      all.add(
          switch (shape) {
            case "decimal" -> ByteString.copyFromUtf8("a/" + i);
            case "folders" ->
                ByteString.copyFromUtf8(
                    "/registry/pods/ns-" + i % 7 + "/pod-" + Long.toHexString(random.nextLong()));
            default -> ByteString.copyFrom(bytes);
          });
    }
    fill(etcd, keys, 100, i -> put(all.get(i), 1, 0));
    CallProxy proxy = new CallProxy(twins.vertx(), twins.etcdPort());
    AtomicLong counted = new AtomicLong();
    AtomicLong calls = new AtomicLong();
    proxy.after =
        (path, body) -> {
          counted.addAndGet(CallProxy.parse(RangeResponse.parser(), body).getCount());
          calls.incrementAndGet();
        };

    Walk walk = new Walk(store(proxy.port), ByteString.EMPTY, true, 0);
    List<ByteString> read = new ArrayList<>();
    while (walk.peek() != null) {
      read.add(walk.next().getKey());
    }

    all.sort(ByteString.unsignedLexicographicalComparator());
    assertThat(read.equals(all)).as("each key is read once, in order").isTrue();
    assertThat(counted).hasValueLessThan(20L * keys);
    assertThat(calls).hasValueLessThan(250);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLongQueueKeepsItsOrderInEitherStore(boolean isFromEtcd) throws Exception {
    EtcdStore from = isFromEtcd ? etcd : balsa;
    from.grant(List.of(new EtcdStore.Grant(LEASE, 600, 600)));
    fill(from, 3_000, 1, i -> put("services/" + i, 10, LEASE));
    Reconciliation both =
        new Reconciliation(from, isFromEtcd ? balsa : etcd, ByteString.EMPTY, told::add);

    assertThat(both.run(Extra.KEEP).otherRevision()).as("one revision a key").isEqualTo(3_001);

    assertThat(both.compare(0, 0).isEqual()).isTrue();
  }
}
