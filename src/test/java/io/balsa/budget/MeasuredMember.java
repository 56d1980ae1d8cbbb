package io.balsa.budget;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.bus.ReplicaClient;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Echo;
import io.balsa.kit.Http;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.internal.VertxInternal;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs a real member in the test's JVM and measures its heap. A test can stall the member's
 * consensus, so that requests stay in flight during a measurement.
 */
final class MeasuredMember implements AutoCloseable {
  static final long BUDGET_BYTES = 256 << 20;
  static final String MACHINE = "echo";

  /** An address whose consumer never replies. */
  static final String SILENT = "silent";

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration SETTLING_MAX = Duration.ofSeconds(5);
  private static final int QUIET_TURNS = 50;
  private static final int AT_ONCE = 500;

  final TestMember member;
  private final Set<Class<?>> served = ConcurrentHashMap.newKeySet();
  private final AtomicLong calls = new AtomicLong();
  private final Handler<DeliveryContext<Object>> gate = this::pass;
  private final List<DeliveryContext<Object>> held = new ArrayList<>();
  private final MessageConsumer<Object> silent;
  private final String raft;
  private final Context context;
  private final ReplicaClient replica;
  private boolean isStalled;
  private long partsLeft = Long.MAX_VALUE; // Response parts to let through before stalling.

  /** The heap in use after a full GC, and the bytes that the member has reserved in its budget. */
  record Heap(long retained, long booked) {
    /** Returns how much more the heap has grown than the reservations. */
    long unbookedSince(Heap before) {
      return (retained - before.retained) - (booked - before.booked);
    }
  }

  MeasuredMember(Vertx vertx, Path directory) {
    member =
        TestMember.start(
            vertx,
            TestMember.options(directory)
                .setMemoryBudgetBytes(BUDGET_BYTES)
                .setRequestTimeoutMillis(LIMIT.toMillis())
                .addMachine(new Echo(MACHINE)));
    member.awaitReady();
    Http.get(member.port(), "/v3"); // Loads all APIs, whose classes belong to no request.
    silent = vertx.eventBus().localConsumer(SILENT, event -> {});
    raft = member.addresses().raft();
    context = vertx.getOrCreateContext();
    replica =
        onLoop(() -> Future.succeededFuture(ReplicaClient.trusted(vertx, member.addresses())));
    vertx.eventBus().addOutboundInterceptor(gate);
  }

  private synchronized void pass(DeliveryContext<Object> delivery) {
    boolean isHeld = isStalled && delivery.message().address().equals(raft);
    if (delivery.body() instanceof ReplicaInput.Calls batch) {
      for (Call call : batch.calls()) {
        served.add(call.request().getClass());
        calls.addAndGet(call.request() instanceof Request.Status ? 0 : 1);
        isHeld |= call.request() instanceof Request.AnswerNext && partsLeft-- <= 0;
      }
    }
    if (isHeld) {
      held.add(delivery);
    } else {
      delivery.next();
    }
  }

  synchronized void stall() {
    isStalled = true;
  }

  /** Stalls a multi-part response after the given number of parts. */
  synchronized void stallAfterParts(int parts) {
    partsLeft = parts;
  }

  /** Waits until a stall has held something back. */
  void awaitStall() {
    until("a message is held back", LIMIT, this::isHolding);
  }

  private synchronized boolean isHolding() {
    return !held.isEmpty();
  }

  synchronized void resume() {
    partsLeft = Long.MAX_VALUE;
    isStalled = false;
    held.forEach(DeliveryContext::next);
    held.clear();
  }

  /** The kinds of requests that have reached the replica. */
  Set<Class<?>> served() {
    return served;
  }

  /** Lets the flood send until nothing arrives or is applied, or for a few seconds. */
  void settle(Flood flood) {
    long[] lastAndQuiet = {-1, 0};
    repeat(
        SETTLING_MAX,
        () -> {
          boolean hasSent = flood.send();
          long progress = calls.get() + status().appliedIndex();
          lastAndQuiet[1] = hasSent || progress != lastAndQuiet[0] ? 0 : lastAndQuiet[1] + 1;
          lastAndQuiet[0] = progress;
          return lastAndQuiet[1] == QUIET_TURNS;
        });
  }

  /** Lets the flood send until a condition holds, or half a minute is over. */
  void sendUntil(Flood flood, BooleanSupplier condition) {
    repeat(
        Duration.ofSeconds(30),
        () -> !flood.send() && status() != null && condition.getAsBoolean());
  }

  /** Fails if memory stays reserved for responses whose clients have disconnected. */
  void awaitNoAnswers(Load load) {
    until(load + " releases its responses", () -> booked("answers"::equals) == 0);
  }

  void awaitNoWatches() {
    until("the replica has ended all watches", LIMIT, () -> status().counters().watches() == 0);
  }

  /** Each attempt waits for a turn of the replica, so this needs no pause. */
  private static boolean repeat(Duration limit, BooleanSupplier attempt) {
    long end = System.nanoTime() + limit.toNanos();
    boolean hasSucceeded = false;
    while (!hasSucceeded && System.nanoTime() - end < 0) {
      hasSucceeded = attempt.getAsBoolean();
    }
    return hasSucceeded;
  }

  Reply call(Request request) {
    return onLoop(() -> replica.call(request, LIMIT.toMillis()));
  }

  /** Sends a request, and does not wait for its reply. */
  void begin(Request request) {
    context.runOnContext(none -> replica.call(request, LIMIT.toMillis()));
  }

  /** Sends {@code count} requests, a few hundred at a time, and ignores rejections. */
  void callAll(int count, IntFunction<Request> requests) {
    for (int from = 0; from < count; from += AT_ONCE) {
      List<Request> some = new ArrayList<>();
      for (int i = from; i < Math.min(count, from + AT_ONCE); i++) {
        some.add(requests.apply(i));
      }
      onLoop(
          () ->
              Future.all(some.stream().map(each -> replica.call(each, LIMIT.toMillis())).toList()));
    }
  }

  private <T> T onLoop(Supplier<Future<T>> work) {
    Promise<T> done = Promise.promise();
    context.runOnContext(none -> work.get().onComplete(done));
    return await(done.future(), LIMIT);
  }

  private Reply.MemberStatus status() {
    return ((Reply.Status) call(new Request.Status())).status();
  }

  long booked(Predicate<String> shares) {
    return status().memory().shares().stream()
        .filter(share -> shares.test(share.name()))
        .mapToLong(share -> share.usedBytes().orElse(0))
        .sum();
  }

  Heap heap() {
    long before = booked(any -> true);
    collectBetweenTasks();
    long retained =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
            .sum();
    return new Heap(retained, Math.max(before, booked(any -> true)));
  }

  /**
   * Runs a GC with the event loops parked, so that a running task's objects do not count as
   * retained.
   */
  private void collectBetweenTasks() {
    CompletableFuture<Void> collected = new CompletableFuture<>();
    try {
      for (Executor loop : ((VertxInternal) member.vertx()).nettyEventLoopGroup()) {
        Promise<Void> parked = Promise.promise();
        loop.execute(
            () -> {
              parked.complete();
              collected.join();
            });
        await(parked.future(), LIMIT);
      }
      ManagementFactory.getMemoryMXBean().gc();
    } finally {
      collected.complete(null);
    }
  }

  @Override
  public void close() {
    resume();
    member.vertx().eventBus().removeOutboundInterceptor(gate);
    await(replica.close());
    await(silent.unregister());
    member.stop();
  }
}
