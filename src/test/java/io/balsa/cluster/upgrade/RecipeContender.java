package io.balsa.cluster.upgrade;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client that shares a semaphore, a read-write lock, an election and latches with other clients,
 * and fails if it sees a holder too many. It uses only the public API, so it runs on the last
 * release's jar too.
 *
 * <p>The process has one client for each of its arguments, which are URLs of members.
 */
final class RecipeContender {
  static final int ROUNDS = 6;

  /** The number of clients in all processes. Each of {@link #latches} must have this count. */
  static final int CLIENTS = 8;

  private static final int PERMITS = 3;
  private static final int WRITER = 1_000; // What a writer adds to the counter; a reader adds 1.
  private static final LockOptions OPTIONS = new LockOptions().setTtlSeconds(120);

  private final BalsaClient client;
  private final int number;
  private final String name;

  private RecipeContender(BalsaClient client, int number) {
    this.client = client;
    this.number = number;
    this.name = ProcessHandle.current().pid() + "-" + number;
  }

  static List<String> latches() {
    List<String> names = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      names.add("round-" + round);
    }
    names.add("all-hold");
    return names;
  }

  public static void main(String[] urls) {
    Vertx vertx = Vertx.vertx();
    List<CompletableFuture<Void>> runs = new ArrayList<>();
    for (String url : urls) {
      BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(url));
      BalsaClient client = BalsaClient.create(vertx, options.setRequestTimeoutMillis(60_000));
      RecipeContender contender = new RecipeContender(client, runs.size());
      runs.add(CompletableFuture.runAsync(contender::runOrExit, run -> new Thread(run).start()));
    }
    runs.forEach(CompletableFuture::join);
    System.exit(0);
  }

  /** Exits at once after a failure, because the other clients would wait for this client. */
  private void runOrExit() {
    try {
      for (int round = 0; round < ROUNDS; round++) {
        meet("round-" + round);
        takePermit();
        takeReadWriteLock((round + number) % 3 == 0);
        lead();
      }
      holdTogether();
    } catch (RuntimeException | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void meet(String latch) {
    client.latch(latch).countDown().await();
    client.latch(latch).await().await();
    check(client.latch(latch).count().await() == 0, "passed the closed latch " + latch);
  }

  private void takePermit() {
    BalsaLock permit = client.permit("s", PERMITS, OPTIONS).await();
    long holders = visit("permits", 1);
    check(holders <= PERMITS, holders + " permits are held");
    permit.unlock().await();
  }

  private void takeReadWriteLock(boolean writes) {
    BalsaLock lock = (writes ? client.lock("rw", OPTIONS) : client.readLock("rw", OPTIONS)).await();
    if (writes) {
      check(visit("rw", WRITER) == WRITER, "a writer is not alone");
      lock.downgrade().await();
    }
    check(visit("rw", 1) < WRITER, "a reader has met a writer");
    lock.unlock().await();
  }

  private void lead() {
    Election election = client.election("e");
    Leadership leadership = election.campaign(Buffer.buffer(name), OPTIONS).await();
    check(visit("leaders", 1) == 1, "two candidates lead");
    check(election.leader().await().text().equals(name), "leader() names another candidate");
    CompletableFuture<String> observed = new CompletableFuture<>();
    ReadStream<KeyValue> leaders = election.observe();
    leaders
        .exceptionHandler(observed::completeExceptionally)
        .handler(leader -> observed.complete(leader.text()));
    check(observed.join().equals(name), "the observer names another candidate");
    leaders.handler(null);
    leadership.resign().await();
  }

  /** Ends only if all clients can hold a read lock and a permit at the same time. */
  private void holdTogether() {
    BalsaLock reader = client.readLock("shared", OPTIONS).await();
    BalsaLock permit = client.permit("wide", CLIENTS, OPTIONS).await();
    meet("all-hold");
    Future.all(reader.unlock(), permit.unlock()).await();
  }

  /** Adds to a counter for a moment, and returns the sum with what other holders have added. */
  private long visit(String counter, long weight) {
    long sum = client.counter(counter).add(weight).await();
    client.counter(counter).add(-weight).await();
    return sum;
  }

  private void check(boolean isTrue, String violation) {
    if (!isTrue) {
      throw new AssertionError(name + ": " + violation);
    }
  }
}
