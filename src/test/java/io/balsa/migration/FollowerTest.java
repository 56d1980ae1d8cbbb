package io.balsa.migration;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Endpoint;
import io.balsa.examples.Tally;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestUsers;
import io.balsa.machine.Machine;
import io.balsa.migration.Reconciliation.Extra;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy follows its source through failures. Both are members of Balsa in this process. */
@Tag("extended")
class FollowerTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long LEASE = 0x77;
  private static final String VERSION_KEY = "balsa/machine/tally/version/0000000000000001";

  @TempVertx private Vertx vertx;
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final CompletableFuture<Void> mayRetry = new CompletableFuture<>();
  @TempDir Path dir;
  private Store source;
  private Store copy;
  private FaultyProxy proxy;
  private FutureTask<Long> following;

  private final class Store {
    private final String url = Ports.freeUrl();
    private final String peerUrl = Ports.freeUrl();
    private final EtcdStore api = connect("test", url);
    private Balsa member;

    Store start(String directory, Machine<?, ?>... machines) {
      BalsaOptions options =
          new BalsaOptions()
              .setDataDir(dir.resolve(directory).toString())
              .setListenClientUrls(List.of(url))
              .setListenPeerUrl(peerUrl);
      List.of(machines).forEach(options::addMachine);
      member = Balsa.start(vertx, options).await();
      return this;
    }

    long put(String key, long lease) throws MigrationException {
      KeyValue pair =
          KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build();
      return api.apply(List.of(Change.put(pair).operation()));
    }

    long delete(String key) throws MigrationException {
      return api.apply(List.of(Change.delete(ByteString.copyFromUtf8(key)).operation()));
    }

    void post(String path, String body) throws Exception {
      new TestUsers(url).post(null, path, body);
    }

    List<String> keys() {
      KeySpan all = KeySpan.of(ByteString.EMPTY);
      try {
        return api.range(all.key(), all.end(), 0, 0).getKvsList().stream()
            .map(pair -> pair.getKey().toStringUtf8())
            .toList();
      } catch (MigrationException e) {
        throw new AssertionError(e);
      }
    }

    void grant(long lease, long ttlSeconds) throws MigrationException {
      api.grant(List.of(new EtcdStore.Grant(lease, ttlSeconds, ttlSeconds)));
    }

    void enqueue(String... keys) throws MigrationException {
      grant(LEASE, 600);
      for (String key : keys) {
        put(key, LEASE);
      }
    }

    long created(String key) throws MigrationException {
      return api.range(ByteString.copyFromUtf8(key), ByteString.EMPTY, 0, 1)
          .getKvs(0)
          .getCreateRevision();
    }

    /** The keys with the prefix q/, oldest first. */
    List<String> queue() throws MigrationException {
      KeySpan span = KeySpan.of(ByteString.copyFromUtf8("q/"));
      List<KeyValue> pairs = api.range(span.key(), span.end(), 0, 0).getKvsList();
      assertThat(pairs).extracting(KeyValue::getCreateRevision).doesNotHaveDuplicates();
      return pairs.stream()
          .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
          .map(pair -> pair.getKey().toStringUtf8())
          .toList();
    }

    void awaitKeys(String... keys) {
      until("the keys " + List.of(keys), () -> keys().equals(List.of(keys)));
    }
  }

  @BeforeEach
  void start() {
    source = new Store().start("source");
    copy = new Store().start("copy");
    proxy = FaultyProxy.start(vertx, Endpoint.parse(source.url).orElseThrow().port());
  }

  @AfterEach
  void close() {
    stop.countDown();
    mayRetry.complete(null);
    if (following != null) {
      following.cancel(true);
    }
  }

  private EtcdStore connect(String name, String url) {
    return new EtcdStore(
        vertx,
        new StoreOptions(name, List.of(Endpoint.parse(url).orElseThrow()), "", "", null, null));
  }

  /** Follows until the watch is open. After a failure it waits for {@link #mayRetry}. */
  private void follow() throws MigrationException {
    Report report =
        line -> {
          told.add(line);
          if (line.contains("retrying")) {
            mayRetry.join();
          }
        };
    EtcdStore from = connect("from", proxy.url());
    EtcdStore to = connect("to", copy.url);
    following =
        new FutureTask<>(() -> Follower.run(from, to, ByteString.EMPTY, Extra.KEEP, report, stop));
    new Thread(following, "follower").start();
    awaitLine("all keys copied");
    source.put("watched", 0);
    until("the first change", () -> copy.keys().contains("watched"));
  }

  private void awaitLine(String part) {
    until(part, () -> told.stream().anyMatch(line -> line.contains(part)));
  }

  @Test
  void carriesDeletionsThatItMissedAndKeepsKeysThatTheSourceNeverHad() throws Exception {
    source.put("a", 0);
    copy.put("own", 0);
    follow();
    assertThat(told)
        .filteredOn(line -> !line.endsWith(" so far")) // A slow copy reports its progress.
        .first()
        .isEqualTo("all keys copied as of revision 2; 1 extra and kept (--delete-extra)");

    proxy.cut();
    awaitLine("retrying: from: ");
    source.delete("a");
    mayRetry.complete(null);

    copy.awaitKeys("own", "watched");
    assertThat(told)
        .as("it has resumed")
        .filteredOn(line -> line.startsWith("all keys"))
        .hasSize(1);
  }

  /** Starts a follower through the proxy, and begins each of its lines with the prefix. */
  private FutureTask<Long> follow(CallProxy link, String prefix, Store destination) {
    EtcdStore from = connect("from", "http://127.0.0.1:" + link.port);
    EtcdStore to = connect("to", destination.url);
    Report report = line -> told.add("[" + prefix + "] " + line);
    FutureTask<Long> task =
        new FutureTask<>(
            () ->
                Follower.run(from, to, ByteString.copyFromUtf8(prefix), Extra.KEEP, report, stop));
    new Thread(task, "follower").start();
    awaitLine("[" + prefix + "] all keys copied");
    return task;
  }

  private CallProxy linkToSource() {
    return new CallProxy(vertx, Endpoint.parse(source.url).orElseThrow().port());
  }

  @Test
  void aQuietPrefixIsNotComparedAgainAfterACompaction() throws Exception {
    source.put("quiet/a", 0);
    FutureTask<Long> follower = follow(linkToSource(), "quiet/", copy);
    source.put("other", 0);
    awaitLine("[quiet/] copied up to revision 3 of 3");

    source.put("other", 0);
    source.post("kv/compaction", "{'revision':" + source.put("other", 0) + "}");

    awaitLine("[quiet/] copied up to revision 5 of 5");
    stop.countDown();
    assertThat(follower.get(30, TimeUnit.SECONDS)).isEqualTo(5);
    assertThat(told).noneMatch(line -> line.contains("compacted"));
  }

  @Test
  void claimsNoRevisionWhoseEventsAreStillOnTheirWay() throws Exception {
    for (String key : List.of("updated/a", "deleted/a", "swapped/a", "quiet/a")) {
      source.put(key, 0);
    }
    CallProxy link = linkToSource();
    link.watchResponses = Promise.promise().future();
    Map<String, FutureTask<Long>> followers = new HashMap<>();
    followers.put("", follow(link, "", new Store().start("whole")));
    for (String prefix : List.of("created/", "updated/", "deleted/", "swapped/", "quiet/")) {
      followers.put(prefix, follow(link, prefix, copy));
    }

    Stream<Change> puts =
        Stream.of("created/a", "updated/a", "swapped/b")
            .map(key -> KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
            .map(Change::put);
    Stream<Change> deletes =
        Stream.of("deleted/a", "swapped/a").map(ByteString::copyFromUtf8).map(Change::delete);
    link.progressRevision =
        source.api.apply(Stream.concat(puts, deletes).map(Change::operation).toList());
    for (String prefix : followers.keySet()) {
      until(() -> told.stream().anyMatch(line -> line.matches("\\[" + prefix + "] .* of 6, .*")));
    }
    stop.countDown();

    assertThat(told)
        .filteredOn(line -> line.contains("6 of 6"))
        .isNotEmpty()
        .allMatch(line -> line.startsWith("[quiet/]"));
    for (String prefix : followers.keySet()) {
      assertThat(followers.get(prefix).get(30, TimeUnit.SECONDS))
          .as("the last revision of '%s'", prefix)
          .isEqualTo(prefix.equals("quiet/") ? 6 : 5);
    }
  }

  @Test
  void skipsTheLateEventsOfAKeyThatCameAndWentBeforeTheClaimedRevision() throws Exception {
    CallProxy link = linkToSource();
    Promise<Void> release = Promise.promise();
    link.watchResponses = release.future();
    following = follow(link, "p/", copy);
    source.put("p/gone", 0);
    source.delete("p/gone");
    awaitLine("revision 3 of 3");

    release.complete();
    source.put("p/last", 0);

    awaitLine("revision 4 of 4, 1 changes");
    assertThat(copy.keys()).containsExactly("p/last");
  }

  @Test
  void claimsNoRevisionWhenItStopsWhileKeysAreLost() throws Exception {
    source.grant(LEASE, 600);
    source.put("leased", LEASE);
    follow();

    copy.post("lease/revoke", "{\"ID\":" + LEASE + "}");
    source.put("another", LEASE);
    awaitLine("retrying");
    stop.countDown();
    mayRetry.complete(null);

    assertThat(following.get(30, TimeUnit.SECONDS)).isZero();
    assertThat(told).last().asString().contains("may be incomplete");
  }

  @Test
  void carriesDeletionsAcrossACompaction() throws Exception {
    source.put("a", 0);
    follow();
    copy.put("own", 0);

    proxy.cut();
    awaitLine("retrying: from: ");
    source.delete("a");
    source.delete("watched");
    source.post("kv/compaction", "{'revision':" + source.put("later", 0) + "}");
    mayRetry.complete(null);

    copy.awaitKeys("later", "own");
    assertThat(told).contains("revisions up to 6 are compacted: comparing both stores again");
  }

  @Test
  void outlastsAnOutageOfTheCopy() throws Exception {
    follow();

    copy.member.stop().await();
    source.put("meanwhile", 0);
    awaitLine("retrying: to: ");
    copy.start("copy");
    mayRetry.complete(null);

    copy.awaitKeys("meanwhile", "watched");
  }

  @Test
  void deletesNothingWhenTheSourceComesBackEmpty() throws Exception {
    follow();

    source.member.stop().await();
    awaitLine("retrying: from: ");
    source.start("empty");
    mayRetry.complete(null);

    assertThat(following)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withMessageContaining("from: is at revision 1, but revision 2 was copied");
    assertThat(copy.keys()).containsExactly("watched");
  }

  @Test
  void endsWhenTheCopyComesBackEmpty() throws Exception {
    copy.put("own", 0);
    copy.put("own", 0);
    follow();

    copy.member.stop().await();
    copy.start("empty");
    mayRetry.complete(null);
    source.put("next", 0);

    assertThat(following)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withMessageContaining("to: has gone back from revision 3 to 2");
  }

  @Test
  void endsWhenTheSourceOvertakesTheRaisedCopy() throws Exception {
    new Preparation(source.api, copy.api, ByteString.EMPTY).raiseRevision(false, told::add);
    follow();

    new Preparation(copy.api, source.api, ByteString.EMPTY).raiseRevision(true, told::add);

    assertThat(following)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withMessageContaining("the destination may no longer be ahead");
  }

  @Test
  void aLeaseKeepsItsRemainingTimeAndALostCopyOfItIsMadeAgain() throws Exception {
    source.api.grant(List.of(new EtcdStore.Grant(LEASE, 600, 100)));
    source.put("a", LEASE);
    mayRetry.complete(null);
    follow();
    assertThat(copy.api.timeToLive(List.of(LEASE)).get(0).getGrantedTTL()).isEqualTo(600);
    assertThat(copy.api.timeToLive(List.of(LEASE)).get(0).getTTL())
        .isBetween(source.api.timeToLive(List.of(LEASE)).get(0).getTTL(), 105L);

    copy.post("lease/revoke", "{'ID':" + LEASE + "}");
    source.put("b", LEASE);

    copy.awaitKeys("a", "b", "watched");
    assertThat(copy.api.keepAlive(List.of(LEASE))).containsExactly(true);
    assertThat(copy.api.timeToLive(List.of(LEASE)).get(0).getTTL()).isGreaterThan(500);
  }

  @Test
  void mergesABacklogButKeepsTheOrderOfAQueue() throws Exception {
    source.enqueue("q/9");
    follow();
    proxy.cut();
    awaitLine("retrying: from: ");
    long before = copy.created("watched");
    for (int i = 0; i < 50; i++) {
      source.put("plain/" + i, 0);
    }
    source.enqueue("q/5", "q/3");
    source.delete("q/9");
    source.enqueue("q/9", "q/1", "q/5");
    source.put("last", 0);
    mayRetry.complete(null);

    until("the last key", () -> copy.keys().contains("last"));
    assertThat(copy.queue()).containsExactly("q/5", "q/3", "q/9", "q/1");
    assertThat(copy.created("last") - before).as("transactions for 57 revisions").isLessThan(10);
  }

  @Test
  void aKeyThatGetsItsLeaseLaterTakesItsPlaceInTheQueue() throws Exception {
    source.put("q/b", 0);
    source.put("q/a", 0);
    follow();

    source.enqueue("q/a", "q/b");
    awaitFollower();

    assertThat(copy.queue()).containsExactly("q/b", "q/a");
  }

  @Test
  void aKeyThatTheCopyAlreadyHadDoesNotOvertakeTheHolder() throws Exception {
    copy.enqueue("q/waiter");
    copy.put("q/own", 0);
    source.enqueue("q/holder");
    follow();
    long holder = copy.created("q/holder");

    source.enqueue("q/waiter");
    awaitFollower();

    assertThat(copy.queue()).containsExactly("q/own", "q/holder", "q/waiter");
    assertThat(copy.created("q/holder")).isEqualTo(holder);
  }

  @Test
  void aKeyWhoseFirstLeaseHasEndedKeepsItsPlaceInTheQueue() throws Exception {
    follow();
    proxy.cut();
    awaitLine("retrying: from: ");
    source.grant(LEASE + 1, 600);
    source.put("q/holder", LEASE + 1);
    source.enqueue("q/waiter", "q/holder");
    source.post("lease/revoke", "{'ID':" + (LEASE + 1) + "}");
    mayRetry.complete(null);
    awaitFollower();

    assertThat(copy.queue()).containsExactly("q/holder", "q/waiter");
  }

  @Test
  void ordinaryChangesOfAQueueDoNotMakeItCompareTheQueue() throws Exception {
    source.enqueue("q/holder");
    follow();
    copy.delete("q/holder"); // A comparison would bring it back.

    source.enqueue("q/waiter", "q/waiter");
    source.delete("q/waiter");
    source.enqueue("q/waiter");
    awaitFollower();

    assertThat(copy.queue()).containsExactly("q/waiter");
  }

  /** Waits for two changes in turn, because a repair follows the changes that arrived together. */
  private void awaitFollower() throws MigrationException {
    for (String key : List.of("first", "second")) {
      source.put(key, 0);
      until("the key " + key, () -> copy.keys().contains(key));
    }
  }

  @Test
  void aRepairRecreatesNeitherTheOldestKeyNorAKeyThatTheSourceLacks() throws Exception {
    source.enqueue("q/c", "q/b", "q/a");
    copy.enqueue("q/a", "q/own", "q/b", "q/c");
    long oldest = copy.created("q/c");
    long own = copy.created("q/own");

    assertThat(compare().misplaced()).isEqualTo(2);
    assertThat(told).contains("misplaced key=q/b", "misplaced key=q/a");
    copy("");

    assertThat(copy.queue()).containsExactly("q/own", "q/c", "q/b", "q/a");
    assertThat(copy.created("q/c")).isEqualTo(oldest);
    assertThat(copy.created("q/own")).isEqualTo(own);
    assertThat(compare().misplaced()).isZero();
  }

  @Test
  void aRepairKeepsTheKeysAheadOfAMissingKey() throws Exception {
    source.enqueue("q/d", "q/c", "q/b", "q/a");
    copy.enqueue("q/d", "q/c", "q/a");
    long ahead = copy.created("q/c");
    assertThat(compare().misplaced()).isZero();

    copy("");

    assertThat(copy.queue()).containsExactly("q/d", "q/c", "q/b", "q/a");
    assertThat(copy.created("q/c")).isEqualTo(ahead);
  }

  @Test
  void keysThatShareACreateRevisionOnlyInTheCopyDiffer() throws Exception {
    source.enqueue("q/b", "q/a");
    copy.grant(LEASE, 600);
    copy.api.apply(List.of(leased("q/a", 0).operation(), leased("q/b", 0).operation()));
    assertThat(compare().isEqual()).isFalse();

    copy("");

    assertThat(copy.queue()).containsExactly("q/b", "q/a");
    assertThat(compare().isEqual()).isTrue();
  }

  @Test
  void copiesAQueueWhoseValuesItDoesNotKeepInMemory() throws Exception {
    source.grant(LEASE, 600);
    for (int i = 18; i > 0; i--) {
      source.api.apply(List.of(leased("q/" + i, 1 << 20).operation()));
    }

    copy("");

    assertThat(compare().isEqual()).isTrue();
  }

  @Test
  void warnsOfALateRenewal() throws Exception {
    LeaseCopy leases = new LeaseCopy(source.api, copy.api, told::add);
    source.grant(LEASE, 3);
    leases.copy(List.of(LEASE));
    assertThat(told).isEmpty();

    until(
        "the end of the copied lease",
        () -> {
          try {
            source.api.keepAlive(List.of(LEASE));
            return copy.api.timeToLive(List.of(LEASE)).get(0).getTTL() < 0;
          } catch (MigrationException e) {
            throw new AssertionError(e);
          }
        });
    leases.renew();

    assertThat(told).singleElement().asString().contains("fallen behind", "may expire");
    assertThat(leases.hasLostCopy()).isTrue();
  }

  @Test
  void reportsTheOutcomeOfEachOfManyRenewals() throws Exception {
    List<Long> leases = LongStream.rangeClosed(1, 120).boxed().toList();
    copy.api.grant(
        leases.stream()
            .filter(lease -> lease % 7 != 0)
            .map(lease -> new EtcdStore.Grant(lease, 600, 600))
            .toList());

    assertThat(copy.api.keepAlive(leases))
        .isEqualTo(leases.stream().map(lease -> lease % 7 != 0).toList());
  }

  @Test
  void forgetsManyShortLeasesThatHaveEndedAndRenewsTheOthers() throws Exception {
    List<Long> ids = LongStream.rangeClosed(1, 250).boxed().toList();
    List<Long> running = ids.subList(0, 120);
    source.api.grant(ids.stream().map(lease -> new EtcdStore.Grant(lease, 5, 5)).toList());
    LeaseCopy leases = new LeaseCopy(source.api, copy.api, told::add);
    leases.copy(ids);

    until(
        "the end of the other leases",
        () -> {
          try {
            source.api.keepAlive(running);
            leases.renew();
            return leases.count() <= running.size();
          } catch (MigrationException e) {
            throw new AssertionError(e);
          }
        });

    assertThat(running).allMatch(leases::has);
    assertThat(copy.api.keepAlive(running)).containsOnly(true);
  }

  @Test
  void sendsLeaseCallsWithoutWaitingForTheirResponses() {
    AtomicInteger calls = new AtomicInteger();
    HttpServer silent =
        vertx
            .createHttpServer()
            .requestHandler(request -> calls.incrementAndGet())
            .listen(0, "127.0.0.1")
            .await();
    EtcdStore store = connect("to", "http://127.0.0.1:" + silent.actualPort());
    List<Long> leases = LongStream.rangeClosed(1, 50).boxed().toList();
    following = new FutureTask<>(() -> (long) store.timeToLive(leases).size());
    new Thread(following, "lease-calls").start();

    until("50 open calls", () -> calls.get() >= 50);
  }

  private static Change leased(String key, int valueBytes) {
    return Change.put(
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .setLease(LEASE)
            .build());
  }

  private Reconciliation.Summary compare() throws MigrationException {
    return new Reconciliation(source.api, copy.api, ByteString.EMPTY, told::add).compare(0, 0);
  }

  @Test
  void anImportLeavesTheMachinesOfTheCopyAlone() throws Exception {
    install(copy, "copy");
    copy.put("extra", 0);
    source.put("k", 0);
    Reconciliation all = new Reconciliation(source.api, copy.api, ByteString.EMPTY, told::add);

    assertThat(all.run(Extra.DELETE).extra()).isEqualTo(1);

    assertThat(copy.keys()).containsExactly(VERSION_KEY, "k");
    new Reconciliation(source.api, copy.api, ByteString.EMPTY, told::add).compare(0, 0);
    assertThat(told).contains("extra key=" + VERSION_KEY);
  }

  @Test
  void refusesTheMachinesOfTheSourceBeforeItCopiesAnything() throws Exception {
    follow();
    install(source, "source");

    assertThatThrownBy(() -> following.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContainingAll("from: has keys with the prefix balsa/machine/", "snapshot save");

    source.put("a", 0);
    for (String prefix : List.of("", "balsa/", "balsa/machine/tally/")) {
      assertThatThrownBy(() -> copy(prefix)).hasMessageContaining("snapshot restore");
    }
    assertThat(copy.keys()).containsExactly("watched");
    copy("a");
    assertThat(copy.keys()).containsExactly("a", "watched");
  }

  private void install(Store store, String directory) {
    store.member.stop().await();
    store.start(directory, new Tally());
    mayRetry.complete(null);
    until("an active machine", () -> store.keys().contains(VERSION_KEY));
  }

  private void copy(String prefix) throws MigrationException {
    new Reconciliation(source.api, copy.api, ByteString.copyFromUtf8(prefix), told::add)
        .run(Extra.KEEP);
  }
}
