package io.balsa.stress;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Item;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.stress.Worker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The program that {@link ThreadStressTest} starts. Its arguments are the seed and the duration in
 * seconds. It stops at the first violation, and then exits with status 1.
 */
final class StressRun {
  private static final int CLIENTS = 3;
  private static final int WORKERS = 48;
  private static final int VIOLATIONS_PRINTED_MAX = 10;

  /** A slow machine gets this much more time to see every {@link Occurrence}. */
  private static final Duration OVERTIME = Duration.ofMinutes(6);

  private final Findings findings;
  private final Random seeds;
  private final BalsaMember member;
  private final Leases leases;
  private final Holders holders;
  private final AtomicReferenceArray<Client> clients = new AtomicReferenceArray<>(CLIENTS);
  private final AtomicInteger clientCount = new AtomicInteger();
  private final List<Worker> workers = new ArrayList<>();
  private volatile boolean isCalm;
  private volatile boolean isOver;

  private interface Fault {
    void inject(Random random) throws InterruptedException;
  }

  private StressRun(long seed, Findings findings) {
    this.findings = findings;
    seeds = new Random(seed);
    member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
    leases = new Leases(member, findings);
    holders = new Holders(leases, findings);
  }

  public static void main(String[] arguments) {
    Findings findings = new Findings();
    try {
      new StressRun(Long.parseLong(arguments[0]), findings)
          .run(Duration.ofSeconds(Long.parseLong(arguments[1])));
    } catch (RuntimeException | AssertionError e) {
      findings.fail("the run could not finish", e);
    }
    System.out.println("stress: " + findings);
    List<AssertionError> violations = findings.violations();
    violations.stream().limit(VIOLATIONS_PRINTED_MAX).forEach(e -> e.printStackTrace(System.out));
    Runtime.getRuntime().halt(violations.isEmpty() ? 0 : 1); // A shutdown hook might hang too.
  }

  private void run(Duration duration) {
    for (int slot = 0; slot < CLIENTS; slot++) {
      clients.set(slot, open(slot));
    }
    addWorkers();
    workers.forEach(Worker::start);
    superviseFor(duration.multipliedBy(4).dividedBy(5), () -> false);
    superviseFor(OVERTIME, () -> findings.missing().isEmpty());
    // A revocation or a close would free a leaked lock. Without them, its waiters hang.
    isCalm = true;
    superviseFor(duration.dividedBy(5), () -> false);
    isOver = true;
    superviseUntil(this::haveWorkersEnded);
    if (findings.violations().isEmpty()) {
      findings.check(findings.missing().isEmpty(), "never occurred: " + findings.missing());
      // The closes run on a worker too, so that a hang is reported.
      Worker closer = new Worker("closer", Thread::new, findings, () -> true, this::closeAll);
      workers.add(closer);
      closer.start();
      superviseUntil(this::haveWorkersEnded);
    }
  }

  private boolean haveWorkersEnded() {
    return workers.stream().noneMatch(Worker::isAlive);
  }

  private void superviseFor(Duration limit, BooleanSupplier endsEarly) {
    long endNanos = System.nanoTime() + limit.toNanos();
    superviseUntil(() -> System.nanoTime() - endNanos > 0 || endsEarly.getAsBoolean());
  }

  /** Checks for hangs and overlaps, until the condition holds or there is a violation. */
  private void superviseUntil(BooleanSupplier condition) {
    boolean isDone = false;
    while (!isDone && findings.violations().isEmpty()) {
      Pauses.upTo(50);
      isDone = condition.getAsBoolean();
      workers.forEach(Worker::checkProgress);
      holders.checkOverlaps();
    }
  }

  private void addWorkers() {
    ThreadFactory virtual = Thread.ofVirtual().factory();
    for (int i = 0; i < WORKERS; i++) {
      Random random = new Random(seeds.nextLong());
      ThreadFactory threads = i % 3 == 0 ? Thread::new : virtual;
      workers.add(
          new Worker("worker-" + i, threads, findings, () -> isOver, () -> operate(random)));
    }
    // The other workers are never interrupted, so their waits succeed even on a slow machine.
    List<Worker> targets = List.copyOf(workers.subList(0, WORKERS * 2 / 3));
    addFault(
        "interrupter",
        20,
        () -> isOver,
        random -> targets.get(random.nextInt(targets.size())).interrupt());
    addFault("revoker", 600, () -> isCalm, leases::revokeAny);
    addFault("replacer", 1_000, () -> isCalm, this::replaceClient);
  }

  private void addFault(String name, int pauseMillisMax, BooleanSupplier ends, Fault fault) {
    Random random = new Random(seeds.nextLong());
    Step step =
        () -> {
          Pauses.upTo(random.nextInt(pauseMillisMax));
          fault.inject(random);
        };
    workers.add(new Worker(name, Thread::new, findings, ends, step));
  }

  private void operate(Random random) throws InterruptedException {
    new Operations(clients.get(random.nextInt(CLIENTS)), holders, findings, random).performOne();
  }

  /** Closes a client before replacing it, so that new calls race with the close. */
  private void replaceClient(Random random) throws InterruptedException {
    int slot = random.nextInt(CLIENTS);
    Client successor = open(slot);
    if (random.nextBoolean()) {
      clients.get(slot).awaitWorkStart();
    }
    try {
      close(clients.get(slot));
    } finally {
      clients.set(slot, successor);
    }
  }

  /** The first slot has sessions of the member, which outlives them. The others connect to it. */
  private Client open(int slot) {
    String name = "client-" + clientCount.incrementAndGet();
    if (slot == 0) {
      return new Client(name, member.exactlyOnce(Client.TTL), Occurrence.SESSION_CLOSED, findings);
    }
    String url = "http://127.0.0.1:" + member.clientPorts().get(0);
    ClientSettings settings = new ClientSettings().endpoints(url).requestTimeout(Await.LIMIT);
    return new Client(name, BalsaStore.connect(settings), Occurrence.CLIENT_CLOSED, findings);
  }

  private void closeAll() {
    for (int slot = 0; slot < CLIENTS; slot++) {
      close(clients.get(slot));
    }
    awaitNone("keys", () -> leases.queuedKeys().stream().map(Item::key).toList());
    close(member::close);
    awaitNone("threads", StressRun::threadsOfBalsa);
  }

  private void close(Client client) {
    close(() -> client.close(member));
  }

  /** A worker tolerates failed requests, but a close must always succeed. */
  private void close(Runnable close) {
    try {
      close.run();
    } catch (RuntimeException e) {
      findings.fail("a close failed", e);
    }
  }

  private void awaitNone(String what, Supplier<List<String>> leftovers) {
    try {
      Await.until(() -> leftovers.get().isEmpty());
    } catch (RuntimeException | AssertionError e) {
      findings.fail("left after the close: " + what + " " + leftovers.get(), e);
    }
  }

  private static List<String> threadsOfBalsa() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("balsa") || name.startsWith("vert"))
        .toList();
  }
}
