package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Leadership;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.Registration;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Opens everything that lives long at one client, and finds out what becomes of each when its
 * member fails.
 */
final class LongLived implements AutoCloseable {
  static final long TTL_SECONDS = LockOptions.TTL_SECONDS;

  private static final LockOptions SHORT = new LockOptions().setTtlSeconds(TTL_SECONDS);
  private static final LockOptions LONG = new LockOptions().setTtlSeconds(600);
  private static final Duration OPENING = Duration.ofSeconds(60);
  private static final String OLD = "old";
  private static final String NEW = "new";

  /**
   * One of them.
   *
   * @param isLeased whether it lasts only as long as a lease is renewed
   * @param outcome succeeds when it is seen to go on, and fails as it does
   */
  record Thing(String name, boolean isLeased, Future<?> outcome) {}

  private final Vertx vertx;
  private final BalsaClient other;
  private final String name;
  private final long leaseMillis;
  private final Map<String, Thing> things = new LinkedHashMap<>();
  private final List<Supplier<Future<?>>> changes = new ArrayList<>(); // That must be noticed.
  private final Promise<Void> failed = Promise.promise(); // The member.
  private final List<Thread> commands = new ArrayList<>();

  /**
   * Nothing is open yet.
   *
   * @param other a client whose member does not fail
   * @param name what all keys begin with
   * @param leaseMillis after so long, a lease that was not renewed is gone
   */
  LongLived(Vertx vertx, BalsaClient other, String name, long leaseMillis) {
    this.leaseMillis = leaseMillis;
    this.vertx = vertx;
    this.other = other;
    this.name = name;
    await(other.put(name, OLD));
    changes.add(() -> other.put(name, NEW));
  }

  List<Thing> things() {
    return List.copyOf(things.values());
  }

  private void add(String thing, boolean isLeased, Future<?> outcome) {
    things.put(thing, new Thing(name + ": " + thing, isLeased, outcome));
  }

  /** The member has failed: changes what is followed. Changes are repeated through an election. */
  void change() {
    failed.complete();
    changes.forEach(this::repeat);
  }

  private Future<Void> outlived() {
    return failed.future().compose(none -> vertx.timer(leaseMillis));
  }

  private void repeat(Supplier<Future<?>> change) {
    change
        .get()
        .onFailure(
            failure -> vertx.setTimer(FailingCluster.ELECTION_MILLIS, none -> repeat(change)));
  }

  // ---- The client

  void open(BalsaClient client) {
    WatchOptions key = WatchOptions.ofKey(name);
    add("watch", false, follow(await(client.watch(key)), event -> has(event, NEW), null));
    add(
        "mirror",
        false,
        follow(client.mirror(key), event -> has(event, NEW), event -> has(event, OLD)));
    openElection(client);
    openService(client);
    openLocks(client);

    await(other.latch(name).trySet(1));
    add("latch", false, client.latch(name).await());
    changes.add(() -> other.latch(name).countDown());

    Lease lease = await(client.lease(TTL_SECONDS));
    await(client.put(name + "/leased", OLD, new PutOptions().setLeaseId(lease.id())));
    add("lease", true, lasts(name + "/leased", lease.ended()));
  }

  private void openElection(BalsaClient client) {
    Leadership leader = await(other.election(name).campaign(Buffer.buffer(OLD), LONG));
    add(
        "election.observe",
        false,
        follow(
            client.election(name).observe(),
            item -> item.text().equals(NEW),
            item -> item.text().equals(OLD)));
    add("election.campaign", true, client.election(name).campaign(Buffer.buffer(OLD), SHORT));
    awaitQueue(leader.key());
    changes.add(
        () ->
            leader
                .proclaim(Buffer.buffer(NEW))
                .compose(none -> things.get("election.observe").outcome().otherwiseEmpty())
                .compose(none -> leader.resign()));
  }

  private void openService(BalsaClient client) {
    Registration registration = await(client.service(name).register(instance(OLD), TTL_SECONDS));
    // It has no end of its own: while it is not listed, it is its updates that fail.
    Future<Void> updated =
        failed
            .future()
            .compose(none -> vertx.timer(2 * FailingCluster.ELECTION_MILLIS))
            .compose(none -> registration.update(new JsonObject()));
    String key = "balsa/service/" + name + "/" + OLD;
    Supplier<Future<?>> listed = () -> other.get(key).expecting(Objects::nonNull);
    add(
        "registration",
        true,
        outlived()
            .compose(none -> listed.get().mapEmpty())
            .recover(unlisted -> updated.compose(none -> listed.get().mapEmpty())));
    add(
        "service.observe",
        false,
        follow(
            client.service(name).observe(),
            all -> all.stream().anyMatch(one -> one.id().equals(NEW)),
            all -> !all.isEmpty()));
    changes.add(() -> other.service(name).register(instance(NEW)));
  }

  private static ServiceInstance instance(String id) {
    return new ServiceInstance(id, "127.0.0.1", 1, new JsonObject());
  }

  private void openLocks(BalsaClient client) {
    BalsaLock own = await(client.lock(name + "-own", SHORT));
    add("held lock", true, lasts(own.key(), own.ended()));
    BalsaLock taken = await(other.lock(name, LONG));
    add("waiting lock", true, client.lock(name, SHORT));
    awaitQueue(taken.key());
    changes.add(taken::unlock);
  }

  private void awaitQueue(String holder) {
    RangeOptions queue =
        new RangeOptions()
            .setPrefix(Buffer.buffer(holder.substring(0, holder.lastIndexOf('/') + 1)));
    until("a waiter behind " + holder, OPENING, () -> await(other.range(queue)).count() == 2);
  }

  private static boolean has(WatchEvent event, String value) {
    return event.changes().get(0).item().text().equals(value);
  }

  /**
   * Succeeds with the item that is new.
   *
   * @param isFirst what to wait for here; null for nothing
   */
  private static <T> Future<?> follow(
      ReadStream<T> stream, Predicate<T> isNew, Predicate<T> isFirst) {
    Promise<T> first = Promise.promise();
    Promise<T> outcome = Promise.promise();
    stream
        .exceptionHandler(outcome::tryFail)
        .endHandler(none -> outcome.tryFail(new AssertionError("ended without a reason")))
        .handler(
            item -> {
              if (isNew.test(item)) {
                outcome.tryComplete(item);
              } else if (isFirst != null && isFirst.test(item)) {
                first.tryComplete(item);
              }
            });
    if (isFirst != null) {
      await(first.future());
    }
    return outcome.future();
  }

  /** Succeeds if a key outlives its time to live; fails as its owner says that it has ended. */
  private Future<?> lasts(String key, Future<?> ended) {
    Promise<Void> outcome = Promise.promise();
    ended.onComplete(
        end ->
            outcome.tryFail(
                end.failed() ? end.cause() : new AssertionError("ended without a reason")));
    outlived()
        .compose(none -> other.get(key))
        .onSuccess(
            item -> {
              if (item != null) {
                outcome.tryComplete();
              }
            });
    return outcome.future();
  }

  // ---- The commands

  /**
   * Starts the commands that follow.
   *
   * @param copy a client of the store at {@code copyUrl}
   */
  void run(List<String> urls, BalsaClient copy, String copyUrl) {
    String endpoints = String.join(",", urls);
    Printed watched = new Printed();
    Future<Void> watch = run(watched, "watch", name, "--from=1", "--endpoints=" + endpoints);
    add("watch", false, firstOf(watched.shows(NEW), watch));

    Future<?> copied =
        follow(copy.mirror(WatchOptions.ofKey(name)), event -> has(event, NEW), null);
    Future<Void> follow =
        run(
            new Printed(),
            "import",
            "--follow",
            "--prefix=" + name,
            "--from=" + endpoints,
            "--to=" + copyUrl);
    add("import --follow", false, firstOf(copied, follow));
    await(firstOf(watched.shows(OLD), watch));
    until("the first copy", OPENING, () -> follow.isComplete() || await(copy.get(name)) != null);

    String lease =
        new JsonObject(
                Console.run(
                        "lease", "grant", "" + TTL_SECONDS, "--json", "--endpoints=" + urls.get(0))
                    .out())
            .getString("id");
    await(other.put("kept/" + name, OLD, new PutOptions().setLeaseId(lease)));
    Printed renewed = new Printed();
    Future<Void> keepAlive = run(renewed, "lease", "keep-alive", lease, "--endpoints=" + endpoints);
    add("lease keep-alive", true, lasts("kept/" + name, keepAlive));
    await(firstOf(renewed.shows(lease), keepAlive));
  }

  /** Fails when the command ends, with what it said. */
  private Future<Void> run(Printed out, String... arguments) {
    Promise<Void> ended = Promise.promise();
    Printed err = new Printed();
    Streams streams = new Streams(InputStream.nullInputStream(), out, err, false, false);
    Thread thread =
        new Thread(
            () ->
                ended.fail(
                    "exit code "
                        + BalsaCommand.run(arguments, Map.of(), streams)
                        + ": "
                        + err.text()));
    commands.add(thread);
    thread.start();
    return ended.future();
  }

  private static Future<Void> firstOf(Future<?> one, Future<?> another) {
    Promise<Void> first = Promise.promise();
    List.of(one, another)
        .forEach(each -> each.onSuccess(any -> first.tryComplete()).onFailure(first::tryFail));
    return first.future();
  }

  private static final class Printed extends ByteArrayOutputStream {
    private final Map<String, Promise<Void>> awaited = new LinkedHashMap<>();

    String text() {
      return toString(StandardCharsets.UTF_8);
    }

    synchronized Future<Void> shows(String word) {
      Future<Void> shown = awaited.computeIfAbsent(word, any -> Promise.promise()).future();
      look();
      return shown;
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      super.write(bytes, from, length);
      look();
    }

    private void look() {
      awaited.forEach(
          (word, shown) -> {
            if (text().contains(word)) {
              shown.tryComplete();
            }
          });
    }
  }

  @Override
  public void close() {
    commands.forEach(Thread::interrupt);
  }
}
