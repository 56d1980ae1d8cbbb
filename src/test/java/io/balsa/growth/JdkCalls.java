package io.balsa.growth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Counter;
import io.balsa.jdk.Election;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.FencedReadWriteLock;
import io.balsa.jdk.FencedSemaphore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Item;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.Latch;
import io.balsa.jdk.Leadership;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MachineClient;
import io.balsa.jdk.Members;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Operation;
import io.balsa.jdk.PartitionScope;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import io.balsa.jdk.Scope;
import io.balsa.jdk.SharedValue;
import io.balsa.jdk.SharedValues;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Txn;
import io.balsa.jdk.Watch;
import io.balsa.kit.Await;
import io.balsa.kit.Shelf;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Makes every call of the JDK API on objects that live as long as their store. */
@SuppressWarnings("try") // Some resources are only opened and closed.
final class JdkCalls {
  private static final Duration LONG = Duration.ofMinutes(10);
  // A client remembers a lease for each second of its keys' TTL, which a slow run would fill.
  private static final Duration BRIEF = Duration.ofSeconds(5);
  private static final Duration YEAR = Duration.ofDays(365);
  private static final byte[] KEY = "data/key".getBytes(UTF_8);
  private static final byte[] VALUE = "value".getBytes(UTF_8);
  private static final String NOBODY = "abc";

  private final BalsaStore store;
  private final BalsaStore session;
  private final Lease lease;
  private final FencedLock lock;
  private final FencedLock heldLock;
  private final Hold hold;
  private final FencedReadWriteLock readWriteLock;
  private final FencedSemaphore semaphore;
  private final Election election;
  private final Leadership leadership;
  private final Scope scope;
  private final JobRun jobRun;
  private final Job job;
  private final Subscription subscription;
  private final Mirror mirror;
  private final Counter counter;
  private final Latch latch;
  private final Members members;
  private final MachineClient<Shelf.Call, Object> shelf;
  private final RoutineGroup group = new RoutineGroup();

  JdkCalls(BalsaStore store) throws Exception {
    this.store = store;
    session = store.exactlyOnce(LONG);
    lease = store.lease(LONG);
    lock = store.lock("lock", LONG);
    heldLock = store.lock("held", LONG);
    heldLock.lock();
    hold = done(store.lock("hold", LONG).lockAsync());
    readWriteLock = store.readWriteLock("read-write", LONG);
    semaphore = store.semaphore("semaphore", 2, LONG);
    election = store.election("election", LONG);
    leadership = store.election("led", LONG).campaign("me");
    CompletableFuture<Scope> leading = new CompletableFuture<>();
    var unusedLeader = store.election("scope", LONG).whileLeading("me", own -> stay(own, leading));
    scope = done(leading);
    CompletableFuture<JobRun> running = new CompletableFuture<>();
    var unusedJob = store.job("running", YEAR).ttl(LONG).schedule(own -> stay(own, running));
    jobRun = done(running);
    job = store.job("job", YEAR).ttl(LONG);
    assertThat(job.runIfDue(run -> {})).isTrue();
    subscription = store.watch(Watch.prefix("data/"), event -> {});
    mirror = store.mirror("data/");
    counter = store.counter("counter");
    latch = store.latch("latch");
    members = store.members();
    shelf = store.machine(Shelf.TYPE);
  }

  private static <S extends Scope> void stay(S scope, CompletableFuture<S> begun)
      throws InterruptedException {
    begun.complete(scope);
    scope.awaitCancellation();
  }

  /** Makes each call that sends a request. */
  void round() throws Exception {
    keys();
    subscriptions();
    leases();
    locks();
    elections();
    jobs();
    partitionsAndValues();
    recipes();
    administration();
  }

  /** Lets go of what the constructor has acquired, so that the store closes at once. */
  void release() {
    heldLock.unlock();
    hold.close();
    leadership.close();
  }

  /** Makes each call that only looks at an object, or creates a handle. */
  void getters() {
    use(lease.lost(), heldLock.lost(), hold.lost(), leadership.lost());
    use(scope.cancelled(), jobRun.cancelled(), subscription.ended(), mirror.ended());
    assertThat(hold.isHeld() && heldLock.isHeldByCurrentThread() && !scope.isCancelled()).isTrue();
    use(lease.id(), lease.ttl(), hold.fencingToken(), hold.held(), scope.held());
    use(scope.fencingToken(), jobRun.attempt(), jobRun.lastDone(), jobRun.periodStart());
    use(heldLock.name(), heldLock.fencingToken(), heldLock.held(), heldLock.holdCount());
    use(semaphore.name(), semaphore.permits(), mirror.isCurrent(), mirror.items());
    use(mirror.get("data/key"), group.routines(), store.members(), store.machine(Shelf.TYPE));
    String name = "name-" + System.nanoTime();
    use(store.lock(name), store.readWriteLock(name), store.semaphore(name, 1));
    use(store.election(name), store.counter(name), store.latch(name));
    use(store.job(name, LocalTime.NOON), store.job(name, time -> time.plusDays(1)));
    use(store.readWriteLock(name, LONG), store.semaphore(name, 1, LONG));
    use(store.election(name, LONG), store.job(name, YEAR));
    use(job.zone(ZoneOffset.UTC).ttl(LONG).maxAttempts(3).timeout(LONG).startWithin(LONG));
    store.limitConcurrentJobRuns(8);
    // A caller that gives up, as a cancelled Kotlin coroutine does, leaves nothing behind either.
    assertThat(hold.lost().toCompletableFuture().cancel(false)).isTrue();
  }

  static void getters(BalsaMember member) {
    assertThat(member.isEnded()).isFalse();
    use(member.ended(), member.clientPorts());
  }

  /** Creates clients, and closes them after one request. */
  static void briefClients(String url) {
    try (BalsaStore plain = BalsaStore.connect(url);
        BalsaStore configured = BalsaStore.connect(new ClientSettings().endpoints(url))) {
      use(plain.get(KEY), configured.get(KEY));
    }
  }

  /** Begins the shutdown, so no round may follow. */
  static void announceStop(BalsaMember member, BalsaStore client) throws Exception {
    use(done(member.announceStop()), done(client.announceStop()));
  }

  private void keys() throws Exception {
    String key = "data/key";
    done(
        store.putAsync(key, "value"),
        store.putAsync(key, VALUE),
        store.putAsync(KEY, VALUE),
        store.putAsync(key, "value", lease),
        store.putAsync(key, VALUE, lease));
    use(store.put(key, "value"), store.put(key, VALUE), session.put(KEY, VALUE));
    use(store.put(key, "value", lease), store.put(key, VALUE, lease));
    use(store.get(key), store.get(KEY), store.list("data/"));
    done(store.getAsync(key), store.getAsync(KEY), store.listAsync("data/"));
    try (Stream<Item> items = store.scan("data/")) {
      assertThat(items.count()).isEqualTo(1);
    }
    Txn txn = new Txn().when(hold.held()).then(Operation.put(key, "value"));
    use(store.txn(txn), done(store.txnAsync(txn)));
    use(store.delete(key), store.delete(KEY), store.deletePrefix("data/"));
    done(store.deleteAsync(key), store.deleteAsync(KEY), store.deletePrefixAsync("data/"));
  }

  private void subscriptions() throws Exception {
    store.watch(Watch.prefix("data/"), event -> {}).close();
    done(store.watchAsync(Watch.prefix("data/"), event -> {})).close();
    store.mirror("data/", event -> {}).close();
    store.mirror("data/").close();
    done(store.mirrorAsync("data/")).close();
    done(store.mirrorAsync("data/", event -> {})).close();
    election.observe(leader -> {}).close();
    done(election.observeAsync(leader -> {})).close();
  }

  private void leases() throws Exception {
    try (Lease expiring = store.lease(LONG)) {
      expiring.expireAfter(Duration.ofMinutes(5));
    }
    store.put("expiring", "text", BRIEF);
    store.put("expiring", new byte[1], BRIEF);
    done(store.putAsync("expiring", "text", BRIEF), store.putAsync("expiring", new byte[1], BRIEF));
    use(
        store.putIfMissing("expiring", "text", BRIEF),
        store.putIfMissing("expiring", VALUE, BRIEF));
    done(
        store.putIfMissingAsync("expiring", "text", BRIEF),
        store.putIfMissingAsync("expiring", VALUE, BRIEF));
    done(done(store.leaseAsync(LONG)).closeAsync());
    done(store.exactlyOnce(LONG).closeAsync());
    done(store.exactlyOnceAsync(LONG)).close();
  }

  private void locks() throws Exception {
    lock.run(own -> use(own.lost().toCompletableFuture()));
    use(lock.call(Hold::fencingToken), lock.tryRun(LONG, own -> {}));
    done(lock.callAsync(own -> CompletableFuture.completedFuture(1)));
    done(lock.lockAsync()).close();
    lock.lock();
    lock.lockInterruptibly();
    assertThat(lock.tryLock() && lock.tryLock(LONG) && lock.tryLock(1, TimeUnit.HOURS)).isTrue();
    for (int holds = 5; holds > 0; holds--) {
      lock.unlock();
    }
    done(done(lock.tryLockAsync(LONG)).orElseThrow().closeAsync());
    assertThat(done(store.lock("hold", LONG).tryLockAsync(Duration.ZERO))).isEmpty();
    assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    readWriteLock.readLock().run(own -> {});
    readWriteLock.writeLock().run(own -> {});
    semaphore.acquire().close();
    done(semaphore.acquireAsync()).close();
    semaphore.tryAcquire().ifPresent(Hold::close);
    semaphore.tryAcquire(LONG).orElseThrow().close();
    done(semaphore.tryAcquireAsync(LONG)).orElseThrow().close();
  }

  private void elections() throws Exception {
    leadership.proclaim("me");
    done(leadership.proclaimAsync("me"), election.leaderAsync());
    use(election.leader());
    election.campaign("me").close();
    done(election.campaignAsync("me")).close();
    CompletableFuture<Scope> leading = new CompletableFuture<>();
    try (Routine routine = election.whileLeading("me", own -> stay(own, leading))) {
      group.add(routine);
      use(done(leading));
      group.suspend();
      done(group.suspendAsync());
      group.resume();
      done(routine.closeAsync());
    }
    group.addAll(session);
    group.addNew(session, () -> true);
    group.clear();
  }

  private void jobs() throws Exception {
    job.runAgain();
    store.job("due", YEAR).runNow(); // Creates the job for the handle below.
    store.job("due").runNow();
    done(store.job("due").runNowAsync());
    done(job.runAgainAsync());
    job.runAgain(Instant.EPOCH);
    done(job.runAgainAsync(Instant.EPOCH));
    job.pause();
    job.resume();
    done(job.pauseAsync());
    done(job.resumeAsync());
    assertThat(job.runIfDue(run -> {})).isTrue();
    job.schedule(run -> {}).close();
    use(job.info(), store.jobs());
    done(job.infoAsync(), store.jobsAsync());
  }

  private void partitionsAndValues() throws Exception {
    CompletableFuture<PartitionScope> owning = new CompletableFuture<>();
    try (Routine routine =
        store.partitions("feed", 1, LONG).whileOwning(own -> stay(own, owning))) {
      use(done(owning).partition(), store.unworkedPartitions(), store.partitions("feed", 1));
      use(store.ownedPartitions());
    }
    SharedValue<Long> value = store.value("value", Long.class, 0L);
    use(value.get(), value.update(old -> old + 1));
    done(value.getAsync(), value.updateAsync(old -> old + 1));
    value.observe(latest -> {}).close();
    use(store.badValues(), store.isSubscribing());
    done(value.observeAsync(latest -> {})).close();
    SharedValues<Long> values = store.values("values/", Long.class, 0L);
    String name = UUID.randomUUID().toString();
    use(values.get(name), values.update(name, old -> old + 1), values.list());
    done(values.getAsync(name), values.updateAsync(name, old -> old + 1), values.listAsync());
    values.observe(_ -> {}).close();
    done(values.observeAsync(_ -> {})).close();
    use(values.remove(name), done(values.removeAsync(name)));
  }

  private void recipes() throws Exception {
    use(counter.get(), counter.increment(), counter.add(1), counter.compareAndSet(0, 1));
    done(counter.getAsync(), counter.incrementAsync(), counter.compareAndSetAsync(0, 1));
    done(counter.addAsync(1));
    use(latch.trySet(2), done(latch.trySetAsync(2)), latch.count(), done(latch.countAsync()));
    assertThat(latch.await(Duration.ZERO) || done(latch.awaitAsync(Duration.ZERO))).isFalse();
    CompletionStage<Void> opened = latch.awaitAsync();
    use(latch.countDown(), done(latch.countDownAsync()), done(opened));
    latch.await();
    Shelf.Store command = new Shelf.Store("name", "text");
    Shelf.Length query = new Shelf.Length("name");
    use(shelf.submit(command), shelf.submitTyped(command));
    use(shelf.query(query), shelf.queryTyped(query), store.machineVersions());
    done(shelf.submitAsync(command), shelf.submitTypedAsync(command), store.machineVersionsAsync());
    done(shelf.queryAsync(query), shelf.queryTypedAsync(query));
    refused(() -> shelf.submit(new Shelf.Refuse("no")));
  }

  /** The changes of the membership are refused, because the member does not exist. */
  private void administration() throws Exception {
    use(store.status(), store.diagnose(), members.list());
    done(store.statusAsync(), store.diagnoseAsync(), members.listAsync());
    try (InputStream backup = store.backup()) {
      assertThat(backup.transferTo(OutputStream.nullOutputStream())).isPositive();
    }
    refused(() -> members.addLearner("name", "no URL"));
    refused(() -> members.promote(NOBODY));
    refused(() -> members.demote(NOBODY));
    refused(() -> members.swap(NOBODY, "def"));
    refused(() -> members.updatePeerUrl(NOBODY, "no URL"));
    refused(() -> members.remove(NOBODY));
    refused(() -> members.moveLeader(NOBODY));
    for (CompletionStage<?> change :
        List.of(
            members.addLearnerAsync("name", "no URL"),
            members.promoteAsync(NOBODY),
            members.demoteAsync(NOBODY),
            members.swapAsync(NOBODY, "def"),
            members.updatePeerUrlAsync(NOBODY, "no URL"),
            members.removeAsync(NOBODY),
            members.moveLeaderAsync(NOBODY))) {
      assertThatThrownBy(() -> done(change)).hasCauseInstanceOf(RefusedException.class);
    }
  }

  private static void refused(Callable<?> call) {
    assertThatThrownBy(call::call).isInstanceOf(RefusedException.class);
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void done(CompletionStage<?>... stages) throws Exception {
    for (CompletionStage<?> stage : stages) {
      done(stage);
    }
  }

  /** Drops the results of calls, which matter here only for what they leave behind. */
  static void use(Object... results) {
    assertThat(results).isNotEmpty();
  }
}
