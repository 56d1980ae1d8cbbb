package io.balsa.migration;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.TxnResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Endpoint;
import io.balsa.kit.Http;
import io.balsa.kit.Seed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.migration.Reconciliation.Extra;
import io.balsa.migration.Reconciliation.Summary;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies and compares two members through proxies, which interfere with single calls. */
@Tag("extended")
class ReconciliationTest {
  private static final long LEASE = 0x77;

  @TempMember private TestMember source;
  @TempMember private TestMember copy;
  private final List<String> told = new CopyOnWriteArrayList<>();
  private CallProxy sourceCalls;
  private CallProxy copyCalls;
  private EtcdStore writer; // Of the source, without the proxy.
  private EtcdStore from;
  private EtcdStore to;

  @BeforeEach
  void connect() {
    source.awaitReady();
    copy.awaitReady();
    sourceCalls = new CallProxy(source.vertx(), source.port());
    copyCalls = new CallProxy(source.vertx(), copy.port());
    writer = store("writer", source.port());
    from = store("from", sourceCalls.port);
    to = store("to", copyCalls.port);
  }

  private EtcdStore store(String name, int port) {
    List<Endpoint> endpoints = List.of(new Endpoint(false, "127.0.0.1", port));
    return new EtcdStore(source.vertx(), new StoreOptions(name, endpoints, "", "", null, null));
  }

  private Reconciliation reconciliation() {
    return new Reconciliation(from, to, ByteString.EMPTY, told::add);
  }

  private static Change put(String key, long lease) {
    return Change.put(
        KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build());
  }

  private void fill(String prefix, int keys) throws MigrationException {
    List<Change> puts = IntStream.range(0, keys).mapToObj(i -> put(prefix + i, 0)).toList();
    for (List<Change> part : EtcdStore.parts(puts, 100)) {
      writer.apply(part.stream().map(Change::operation).toList());
    }
  }

  private static long compact(TestMember member) {
    long revision = await(member.client().put("tick", "")).revision();
    new TestUsers(member.url()).post(null, "kv/compaction", "{'revision':" + revision + "}");
    return revision;
  }

  /** Runs the action before each of the first pages that have the largest size. */
  private void beforeLargestPages(CallProxy proxy, int times, Callable<?> action) {
    AtomicInteger left = new AtomicInteger(times);
    proxy.before =
        (path, body) ->
            path.equals(CallProxy.RANGE)
                    && CallProxy.parse(RangeRequest.parser(), body).getLimit() == 1_000
                    && left.getAndDecrement() > 0
                ? source.vertx().executeBlocking(action)
                : Future.succeededFuture();
  }

  @Test
  void anImportBeginsAgainAfterACompactionAndDeletesOnlyItsOwnCopies() throws Exception {
    fill("k", 500);
    await(copy.client().put("own", ""));
    AtomicLong compacted = new AtomicLong();
    beforeLargestPages(
        sourceCalls,
        1,
        () -> {
          assertThat(await(copy.client().get("k0"))).as("is copied already").isNotNull();
          await(source.client().delete("k0"));
          return compacted.getAndSet(compact(source));
        });

    Summary summary = reconciliation().run(Extra.KEEP);

    assertThat(summary.revision()).isEqualTo(compacted.get());
    assertThat(summary.kept()).isEqualTo(1);
    told.clear();
    reconciliation().compare(0, 0);
    assertThat(told).filteredOn(line -> line.contains("key=")).containsExactly("extra key=own");
  }

  @Test
  void anImportCopiesAKeyThatHasMovedOffALeaseWhichHasEndedSince() throws Exception {
    fill("k", 500);
    List<String> moved = List.of("z", "sessions/ann");
    writer.grant(List.of(new EtcdStore.Grant(LEASE, 600, 600), new EtcdStore.Grant(1, 600, 600)));
    writer.apply(
        Stream.of("z", "sessions/ann", "sessions/bob")
            .map(key -> put(key, LEASE).operation())
            .toList());
    beforeLargestPages(
        sourceCalls,
        1,
        () -> {
          writer.apply(moved.stream().map(key -> put(key, 1).operation()).toList());
          return Http.send("DELETE", source.url() + "/v1/leases/" + Long.toHexString(LEASE), "");
        });

    reconciliation().run(Extra.KEEP);

    assertThat(reconciliation().compare(0, 0).isEqual()).isTrue();
    assertThat(moved).allMatch(key -> await(copy.client().get(key)) != null);
  }

  @Test
  void anEmptyCopyIsRevokedLongBeforeItsTimeIfItsOriginalHasEnded() throws Exception {
    List<Long> all = List.of(1L, 2L, 3L);
    writer.grant(all.stream().map(id -> new EtcdStore.Grant(id, 86_400, 86_400)).toList());
    LeaseCopy leases = new LeaseCopy(from, to, told::add, /* firstAuditNanos= */ 0);
    leases.copy(all);
    to.apply(List.of(put("k", 2).operation()));
    writer.revokeIfEmpty(List.of(1L, 2L));

    until(
        "only one copy is renewed",
        () -> {
          assertThatCode(leases::renew).doesNotThrowAnyException();
          return leases.count() == 1;
        });

    assertThat(to.timeToLive(all).stream().map(lease -> lease.getTTL() > 0))
        .containsExactly(false, true, true);
  }

  @Test
  void importAndCompareFinishAlthoughEveryWalkMeetsACompaction() throws Exception {
    fill("k", 500);
    compact(source);
    beforeLargestPages(sourceCalls, Integer.MAX_VALUE, () -> compact(source));

    assertThat(reconciliation().run(Extra.KEEP).keys()).isEqualTo(501);

    assertThat(told).anyMatch(line -> line.contains("exact only if no client changes these keys"));
    assertThat(reconciliation().compare(0, 0).isEqual()).isTrue();
  }

  @Test
  void compareBeginsAgainAfterACompactionOfTheDestination() throws Exception {
    fill("k", 500);
    compact(source);
    reconciliation().run(Extra.KEEP);
    beforeLargestPages(copyCalls, 1, () -> compact(copy));

    assertThat(reconciliation().compare(0, 0).isEqual()).isTrue();

    assertThat(told).anyMatch(line -> line.contains("comparing both stores again"));
  }

  @Test
  void compareNamesAGivenRevisionThatIsCompacted() {
    compact(source);
    compact(copy);

    assertThatThrownBy(() -> reconciliation().compare(1, 0))
        .hasMessage("from: revision 1 is compacted: give a later --from-revision, or none");
    assertThatThrownBy(() -> reconciliation().compare(0, 1))
        .hasMessage("to: revision 1 is compacted: give a later --to-revision, or none");
  }

  @Test
  void anImportWaitsForADestinationThatIsOverloaded() throws Exception {
    fill("k", 1);
    copyCalls.overloadedTransactions.set(3);

    reconciliation().run(Extra.KEEP);

    assertThat(oldestFirst(to)).containsExactly("k0");
  }

  @Test
  void aSecondRunRenewsTheCopyOfALeaseThatWasRenewed() throws Exception {
    writer.grant(List.of(new EtcdStore.Grant(LEASE, 600, 100)));
    writer.apply(List.of(put("k", LEASE).operation()));
    reconciliation().run(Extra.KEEP);
    writer.keepAlive(List.of(LEASE));

    reconciliation().run(Extra.DELETE);

    assertThat(to.timeToLive(List.of(LEASE)).get(0).getTTL()).isGreaterThan(500);
  }

  @Test
  void theRepairOfAQueueDoesNotReadItsSubfolders() throws Exception {
    fill("/big/", 1_000);
    writer.grant(List.of(new EtcdStore.Grant(LEASE, 600, 600)));
    writer.apply(List.of(put("/z", LEASE).operation()));
    long revision = writer.apply(List.of(put("/a", LEASE).operation()));
    AtomicLong read = new AtomicLong();
    sourceCalls.after =
        (path, body) -> {
          if (path.equals(CallProxy.RANGE)) {
            read.addAndGet(CallProxy.parse(RangeResponse.parser(), body).getKvsCount());
          }
        };

    new Reconciliation(from, to, ByteString.copyFromUtf8("/"), told::add).repairQueueAt(revision);

    assertThat(oldestFirst(to)).containsExactly("/z", "/a");
    assertThat(read).hasValueLessThan(10);
  }

  private List<String> enqueue(int keys) throws MigrationException {
    List<String> queue = new ArrayList<>(IntStream.range(0, keys).mapToObj(i -> "q/" + i).toList());
    Collections.shuffle(queue, Seed.random(getClass()));
    writer.grant(List.of(new EtcdStore.Grant(LEASE, 600, 600)));
    for (String key : queue) {
      writer.apply(List.of(put(key, LEASE).operation()));
    }
    return queue;
  }

  private static List<String> oldestFirst(EtcdStore store) throws MigrationException {
    KeySpan all = KeySpan.of(ByteString.EMPTY);
    List<KeyValue> pairs = store.range(all.key(), all.end(), 0, 0).getKvsList();
    assertThat(pairs).extracting(KeyValue::getCreateRevision).doesNotHaveDuplicates();
    return pairs.stream()
        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
        .map(pair -> pair.getKey().toStringUtf8())
        .toList();
  }

  @Test
  void aQueueKeepsItsOrderAlthoughTheDestinationReordersItsCalls() throws Exception {
    List<String> queue = enqueue(100);
    Random random = Seed.random(getClass());
    copyCalls.before =
        (path, body) ->
            random.nextInt(4) == 0 ? source.vertx().timer(10) : Future.succeededFuture();
    AtomicInteger overtaking = new AtomicInteger();
    copyCalls.after =
        (path, body) -> {
          if (path.equals(CallProxy.TXN)
              && !CallProxy.parse(TxnResponse.parser(), body).getSucceeded()) {
            overtaking.incrementAndGet();
          }
        };

    reconciliation().run(Extra.KEEP);

    assertThat(oldestFirst(to)).isEqualTo(queue);
    assertThat(overtaking).as("calls that were sent together, and reordered").hasPositiveValue();
  }
}
