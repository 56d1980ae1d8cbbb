package io.balsa.growth;

import static io.balsa.growth.JdkCalls.use;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.Counter;
import io.balsa.client.DeleteOptions;
import io.balsa.client.Election;
import io.balsa.client.GetOptions;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.Latch;
import io.balsa.client.Leadership;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.MachineClient;
import io.balsa.client.MirrorStream;
import io.balsa.client.Operation;
import io.balsa.client.PartitionScope;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Registration;
import io.balsa.client.Routine;
import io.balsa.client.Scope;
import io.balsa.client.Service;
import io.balsa.client.ServiceInstance;
import io.balsa.client.SharedValue;
import io.balsa.client.SharedValues;
import io.balsa.client.Txn;
import io.balsa.client.ValueChangeStream;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.kit.Await;
import io.balsa.kit.Shelf;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.UUID;

/** Makes every call of the Vert.x API on objects that live as long as their client. */
final class VertxCalls {
  private static final long TTL_SECONDS = 600;
  private static final long YEAR_MILLIS = 365 * 24 * 3_600_000L;
  private static final LockOptions LONG = new LockOptions().setTtlSeconds(TTL_SECONDS);
  private static final JobOptions YEARLY =
      new JobOptions().setPeriodMillis(YEAR_MILLIS).setTtlSeconds(TTL_SECONDS);
  private static final String KEY = "data/key";
  private static final String NOBODY = "abc";

  private final Buffer value = Buffer.buffer("value");
  private final Vertx vertx;
  private final BalsaClient client;
  private final BalsaClient session;
  private final Lease lease;
  private final BalsaLock lock;
  private final BalsaLock scopedLock;
  private final Election election;
  private final Leadership leadership;
  private final Scope scope;
  private final JobRun jobRun;
  private final Job job;
  private final WatchStream watch;
  private final MirrorStream mirror;
  private final Counter counter;
  private final Latch latch;
  private final Service service;
  private final Registration registration;
  private final MachineClient<Shelf.Call, Object> shelf;

  VertxCalls(Vertx vertx, BalsaClient client) {
    this.vertx = vertx;
    this.client = client;
    session = await(client.exactlyOnce(TTL_SECONDS));
    lease = await(client.lease(TTL_SECONDS));
    lock = await(client.lock("held", LONG));
    Promise<BalsaLock> locked = Promise.promise();
    use(client.withLock("scoped", LONG, own -> stay(own, locked, own.ended())));
    scopedLock = await(locked.future());
    election = client.election("election");
    leadership = await(client.election("led").campaign(value, LONG));
    Promise<Scope> leading = Promise.promise();
    use(
        client
            .election("scope")
            .whileLeading(value, LONG, own -> stay(own, leading, own.cancelled())));
    scope = await(leading.future());
    Promise<JobRun> running = Promise.promise();
    use(client.job("running", YEARLY).schedule(own -> stay(own, running, own.cancelled())));
    jobRun = await(running.future());
    job = client.job("job", YEARLY);
    assertThat(await(job.runIfDue(run -> Future.succeededFuture()))).isTrue();
    watch = await(client.watch(WatchOptions.ofPrefix("data/"))).handler(event -> {});
    mirror = client.mirror(WatchOptions.ofPrefix("data/")).handler(event -> {});
    counter = client.counter("counter");
    latch = client.latch("latch");
    service = client.service("service");
    registration = await(service.register(new ServiceInstance("localhost", 1), TTL_SECONDS));
    shelf = client.machine(Shelf.TYPE);
  }

  private static <S> Future<Void> stay(S scope, Promise<S> begun, Future<Void> cancelled) {
    begun.tryComplete(scope);
    return cancelled;
  }

  /** Makes each call that sends a request. */
  void round() {
    keys();
    streams();
    locks();
    jobs();
    partitionsAndValues();
    recipes();
    administration();
    // A verticle that has asked for futures must not stay reachable after its undeployment.
    String verticle =
        await(
            vertx.deployVerticle(
                context -> {
                  getters();
                  return Future.succeededFuture();
                }));
    await(vertx.undeploy(verticle));
  }

  /** Makes each call that only looks at an object, or creates a handle. */
  void getters() {
    for (Future<Void> end :
        List.of(
            lease.ended(),
            lock.ended(),
            scopedLock.ended(),
            leadership.ended(),
            scope.cancelled(),
            jobRun.cancelled())) {
      assertThat(end.isComplete()).isFalse();
      Promise<Void> batch = Promise.promise();
      use(Future.any(batch.future(), end));
      batch.complete();
    }
    rxGetters();
    use(lease.id(), lease.ttlSeconds(), lock.key(), lock.fencingToken(), lock.held());
    use(lock.isCancelled(), scopedLock.isCancelled(), leadership.isCancelled());
    use(client.job("job", YEARLY));
    use(leadership.key(), leadership.fencingToken(), leadership.held(), registration.id());
    use(scope.fencingToken(), scope.held(), scope.isCancelled(), mirror.synced());
    use(jobRun.attempt(), jobRun.lastDoneMillis(), jobRun.periodStartMillis(), watch.resumeFrom());
    String name = "name-" + System.nanoTime();
    use(client.election(name), client.counter(name), client.latch(name), client.service(name));
    use(client.job(name, YEAR_MILLIS), client.machine(Shelf.TYPE), client.admin());
    client.limitConcurrentJobRuns(8);
  }

  private void rxGetters() {
    var rxLease = io.balsa.rxjava3.client.Lease.newInstance(lease);
    var rxLock = io.balsa.rxjava3.client.BalsaLock.newInstance(lock);
    var rxLeadership = io.balsa.rxjava3.client.Leadership.newInstance(leadership);
    var rxScope = io.balsa.rxjava3.client.Scope.newInstance(scope);
    use(rxLease.ended(), rxLock.ended(), rxLeadership.ended(), rxScope.cancelled());
    List.of(rxLease.rxEnded(), rxLock.rxEnded(), rxLeadership.ended(), rxScope.rxCancelled())
        .forEach(end -> end.subscribe().dispose());
  }

  static void getters(Balsa balsa) {
    assertThat(balsa.isEnded()).isFalse();
    use(balsa.ended(), balsa.client(), balsa.clientPorts());
    var rxBalsa = io.balsa.rxjava3.Balsa.newInstance(balsa);
    use(rxBalsa.ended());
    rxBalsa.rxEnded().subscribe().dispose();
  }

  /** Creates clients, and closes them after one request. */
  static void briefClients(Vertx vertx, String url) {
    for (BalsaClient brief :
        List.of(
            BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url))),
            BalsaClient.onEventBus(vertx, Await.LIMIT.toMillis()))) {
      all(brief.get(KEY).eventually(brief::close));
    }
  }

  /** Begins the shutdown, so no round may follow. */
  static void announceStop(Balsa balsa) {
    await(balsa.announceStop());
  }

  private void keys() {
    Buffer key = Buffer.buffer(KEY);
    JsonObject json = JsonObject.of("field", 1);
    PutOptions put = new PutOptions();
    all(
        client.put(KEY, value),
        client.put(KEY, "value"),
        client.put(KEY, json),
        client.put(KEY, value, put),
        client.put(KEY, "value", put),
        client.put(KEY, json, put),
        session.put(key, value, put));
    all(client.get(KEY), client.get(KEY, new GetOptions()), client.get(key, new GetOptions()));
    RangeOptions range = new RangeOptions().setPrefix(Buffer.buffer("data/"));
    all(client.range(range), count(client.scan(range)), count(client.scan("data/")));
    all(client.txn(new Txn().when(lock.held()).then(Operation.put(KEY, value, lease.id()))));
    all(
        client.delete(KEY),
        client.delete(KEY, new DeleteOptions()),
        client.delete(key, new DeleteOptions()),
        client.deletePrefix(key));
    all(
        client.lease(TTL_SECONDS).compose(Lease::revoke),
        client.exactlyOnce(TTL_SECONDS).compose(BalsaClient::close));
  }

  private void streams() {
    watch.handler(event -> {});
    watch.pause().fetch(1).resume().exceptionHandler(failure -> {}).endHandler(none -> {});
    mirror.pause().fetch(1).resume().exceptionHandler(failure -> {}).endHandler(none -> {});
    mirror.currentHandler(isCurrent -> {});
    all(client.watch(WatchOptions.ofPrefix("data/")).compose(WatchStream::close));
    MirrorStream brief = client.mirror(WatchOptions.ofPrefix("data/")).handler(event -> {});
    all(brief.synced().eventually(brief::close));
    all(first(client.election("led").observe()), first(service.observe()));
  }

  private void locks() {
    all(
        client.lock("a").compose(BalsaLock::unlock),
        client.lock("b", LONG).compose(own -> own.downgrade().eventually(own::unlock)),
        client.readLock("c", LONG).compose(BalsaLock::unlock),
        client.permit("d", 2, LONG).compose(BalsaLock::unlock),
        client.withLock("e", own -> Future.succeededFuture()),
        client.withLock("f", LONG, own -> Future.succeededFuture(own.ended())));
    refused(client.lock("held", new LockOptions(LONG).setWaitMillis(1)));
    all(
        leadership.proclaim(value),
        election.leader(),
        election.campaign(value).compose(Leadership::resign));
    all(election.campaign(value, LONG).compose(Leadership::resign));
    all(election.whileLeading(value, LONG, Scope::cancelled).close());
    Promise<Scope> leading = Promise.promise();
    Routine routine = election.whileLeading(value, own -> stay(own, leading, own.cancelled()));
    all(leading.future().eventually(routine::close));
  }

  private void jobs() {
    await(job.runAgain());
    await(client.job("due", YEARLY).runNow()); // Creates the job for the handle below.
    await(client.job("due").runNow());
    await(job.runAgain(0));
    await(job.pause());
    all(job.isPaused(), job.pausedAtMillis(), job.info(), client.jobs());
    await(job.resume());
    assertThat(await(job.runIfDue(run -> Future.succeededFuture()))).isTrue();
    await(job.schedule(run -> Future.succeededFuture()).close());
  }

  private void partitionsAndValues() {
    all(client.partitions("feed", 1).whileOwning(Scope::cancelled).close());
    Promise<PartitionScope> owning = Promise.promise();
    Routine routine =
        client.partitions("feed", 1).whileOwning(LONG, own -> stay(own, owning, own.cancelled()));
    all(owning.future().map(PartitionScope::partition).eventually(routine::close));
    SharedValue<Long> value = client.value("value", Long.class, 0L);
    all(value.get(), value.update(old -> old + 1));
    Promise<Long> observed = Promise.promise();
    ReadStream<Long> values = value.observe().handler(observed::tryComplete);
    all(observed.future().andThen(none -> values.handler(null)));
    namedValues();
  }

  private void namedValues() {
    SharedValues<Long> values = client.values("values/", Long.class, 0L);
    String name = UUID.randomUUID().toString();
    all(values.get(name), values.update(name, old -> old + 1), values.list());
    ValueChangeStream<Long> changes = values.observe().pause().fetch(1).resume();
    all(changes.exceptionHandler(_ -> {}).endHandler(_ -> {}).handler(_ -> {}).synced());
    changes.handler(null);
    all(values.remove(name));
  }

  private void recipes() {
    all(counter.get(), counter.increment(), counter.compareAndSet(0, 1), latch.trySet(1));
    all(counter.add(1), latch.count(), latch.await(), latch.countDown());
    all(service.register(new ServiceInstance("localhost", 2)).compose(Registration::deregister));
    all(
        service
            .register(new ServiceInstance("localhost", 3), TTL_SECONDS)
            .compose(Registration::deregister));
    all(registration.update(JsonObject.of("field", 1)), service.instances());
    Shelf.Store command = new Shelf.Store("name", "text");
    Shelf.Length query = new Shelf.Length("name");
    all(shelf.submit(command), shelf.submitTyped(command));
    all(shelf.query(query), shelf.queryTyped(query));
  }

  /** The changes are refused, because the member and the machine do not exist. */
  private void administration() {
    Admin admin = client.admin();
    all(admin.members(), admin.status(), admin.diagnose(), admin.machines(), client.whoAmI());
    all(count(admin.backup()));
    refused(admin.addMember("name", List.of("no URL"), true));
    refused(admin.promoteMember(NOBODY));
    refused(admin.demoteMember(NOBODY));
    refused(admin.swapMembers(NOBODY, "def"));
    refused(admin.updateMember(NOBODY, List.of("no URL")));
    refused(admin.removeMember(NOBODY, false));
    refused(admin.moveLeader(NOBODY));
    all(admin.removeMachine("none").otherwiseEmpty());
  }

  private static Future<Long> count(ReadStream<?> stream) {
    Promise<Long> count = Promise.promise();
    long[] items = {0};
    stream
        .exceptionHandler(count::fail)
        .endHandler(none -> count.complete(items[0]))
        .handler(item -> items[0]++);
    return count.future();
  }

  private static Future<Void> first(ReadStream<?> stream) {
    Promise<Void> arrived = Promise.promise();
    stream.exceptionHandler(arrived::tryFail).handler(item -> arrived.tryComplete());
    return arrived.future().andThen(done -> stream.handler(null));
  }

  private static void refused(Future<?> call) {
    assertThat(failure(call)).isInstanceOf(RefusedException.class);
  }

  private static void all(Future<?>... calls) {
    await(Future.all(List.of(calls)));
  }
}
