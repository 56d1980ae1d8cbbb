package io.balsa.backup;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backupstore.BackupStores;
import io.balsa.backupstore.BucketLimits;
import io.balsa.bus.ReplicaClient;
import io.balsa.engine.BackupListing;
import io.balsa.engine.backup.Progress;
import io.balsa.kit.LogLines;
import io.balsa.kit.MemoryBucket;
import io.balsa.kit.MemoryBucket.Fault;
import io.balsa.kit.MemoryBucket.Operation;
import io.balsa.kit.TestMember;
import io.balsa.restore.BackupName;
import io.balsa.restore.BackupSource;
import io.balsa.restore.Restoration;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Repeats a backup of a real member into a {@link MemoryBucket}, and lets each of its requests fail
 * in turn. The bucket always begins with one older backup, which a new backup is meant to replace.
 */
final class BucketFaults implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMillis(200);
  private static final int KEYS = 6;
  // These change nothing in the bucket, so the moment of a late copy makes no difference.
  private static final Set<Operation> READS =
      Set.of(Operation.LIST, Operation.LIST_UPLOADS, Operation.HEAD, Operation.GET);

  enum Kind {
    SCHEDULED,
    SHUTDOWN,
    /** Lists and verifies the backups as a restore does. */
    RESTORE
  }

  enum Size {
    SMALL(new BucketLimits(PATIENCE, 5 << 20, 128 << 20, 2 << 20, 20 << 20)),
    /** Uploads the backup in four parts, reads it in four blocks, and copies it in two parts. */
    MULTIPART(new BucketLimits(PATIENCE, 160 << 10, 320 << 10, 160 << 10, 480 << 10));

    @SuppressWarnings("ImmutableEnumChecker") // The record has only immutable components.
    private final BucketLimits limits;

    Size(BucketLimits limits) {
      this.limits = limits;
    }
  }

  private final Path root;
  private final Context context;
  private final TestMember member;
  private final ReplicaClient replica;
  private final MemoryBucket bucket;
  private final Map<Size, BackupStores> stores = new HashMap<>();
  private final LogLines log = LogLines.of(ShutdownBackup.class.getPackage());
  private final BackupName old;
  private final byte[] oldBytes;
  private final BackupName latest;
  private final byte[] latestBytes;
  private String prefix = ""; // Each run has its own, because abandoned requests may arrive late.
  private int runs;

  BucketFaults(Vertx vertx, Path root) throws IOException {
    this.root = root;
    context = vertx.getOrCreateContext();
    member = TestMember.start(vertx, TestMember.small(root.resolve("data")));
    replica =
        onContext(() -> Future.succeededFuture(ReplicaClient.trusted(vertx, member.addresses())));
    bucket = new MemoryBucket(vertx);
    bucket.properties().forEach(System::setProperty);
    old = schedule(directory(Size.SMALL)).orElseThrow();
    oldBytes = bucket.get(keyOf(old)).orElseThrow();
    for (int i = 0; i < KEYS; i++) {
      await(member.client().put("k" + i, Integer.toString(i).repeat(90_000)));
    }
    latest = schedule(directory(Size.SMALL)).orElseThrow();
    latestBytes = bucket.get(keyOf(latest)).orElseThrow();
  }

  /**
   * Injects the fault into the first request, then into the second, and so on, and checks each run.
   *
   * @param lasts whether the fault also hits all later requests of the same operation
   */
  void injectInTurn(Kind kind, Size size, Fault fault, boolean lasts) throws IOException {
    int position = 0;
    while (run(kind, size, new Injection(position, fault, lasts))) {
      position++;
    }
    assertThat(position).as("the number of requests").isGreaterThan(4);
  }

  /**
   * Repeats each request of one operation in turn. The other copy arrives before the request
   * itself, then before the next request, and so on, and at last during the next backup. Each
   * backup must succeed.
   *
   * @param fault {@code HANG} to delay the request, so that its repetition overtakes it, or {@code
   *     NONE} to delay the repetition
   * @param mayListParts whether the member has the permission to list an upload's parts
   */
  void repeatInTurn(Kind kind, Size size, Operation operation, Fault fault, boolean mayListParts)
      throws IOException {
    int position = 0;
    int delay = 0;
    while (true) {
      LateCopy late = new LateCopy(operation, position, delay++, fault, mayListParts);
      if (!run(kind, size, late)) {
        break;
      }
      if (!late.hasArrived) {
        late.isDue = true;
        check(kind == Kind.SHUTDOWN ? shutDown(directory(size)) : schedule(directory(size)), late);
      }
      if (late.isDue || READS.contains(operation)) {
        position++;
        delay = 0;
      }
    }
    assertThat(position).as("the number of repeated requests").isPositive();
  }

  /** Chooses the fault of each request of one run. */
  private class Injection implements Function<MemoryBucket.Request, Fault> {
    private final String ownPrefix = "run" + ++runs + "/";
    private final int position;
    private final Fault fault;
    private final boolean lasts;
    private int seen;
    volatile Operation hit; // Null until the request at the position has arrived.

    Injection(int position, Fault fault, boolean lasts) {
      this.position = position;
      this.fault = fault;
      this.lasts = lasts;
    }

    @Override
    public Fault apply(MemoryBucket.Request request) {
      if (request.key().startsWith(ownPrefix) && seen++ == position) {
        hit = request.operation();
        return fault;
      }
      return lasts && request.operation() == hit ? fault : Fault.NONE;
    }

    /** Returns whether the run must succeed in spite of the fault. */
    boolean isHarmless() {
      return hit == null || (!lasts && fault != Fault.REFUSAL && fault != Fault.HALF_STORED);
    }

    boolean needsOnlyOneWrite() {
      return isHarmless();
    }

    @Override
    public String toString() {
      return "%s at request %d (%s)%s".formatted(fault, position, hit, lasts ? " and later" : "");
    }
  }

  /** Lets a copy of one request arrive after {@code delay} requests, the original included. */
  private final class LateCopy extends Injection {
    private final Operation operation;
    private final int delay;
    private final boolean mayListParts;
    private Runnable copy; // Null until the original has arrived.
    private int passed;
    volatile boolean isDue;
    volatile boolean hasArrived;

    LateCopy(Operation operation, int position, int delay, Fault fault, boolean mayListParts) {
      super(position, fault, /* lasts= */ false);
      this.operation = operation;
      this.delay = delay;
      this.mayListParts = mayListParts;
    }

    @Override
    public Fault apply(MemoryBucket.Request request) {
      Fault fault = request.operation() == operation ? super.apply(request) : Fault.NONE;
      if (hit != null && copy == null) {
        copy = bucket.copyOfRequest();
      }
      if (copy != null && !hasArrived && (passed++ == delay || isDue)) {
        hasArrived = true;
        copy.run();
      }
      return !mayListParts && request.operation() == Operation.LIST_PARTS ? Fault.REFUSAL : fault;
    }

    @Override
    boolean needsOnlyOneWrite() {
      return mayListParts;
    }

    @Override
    public String toString() {
      return super.toString() + " with a copy after " + delay + " requests";
    }
  }

  /** Returns false if the run had too few requests for the injection. */
  private boolean run(Kind kind, Size size, Injection injection) throws IOException {
    prefix = injection.ownPrefix;
    bucket.clear();
    bucket.put(keyOf(old), oldBytes);
    bucket.put(prefix + "a-note", new byte[1]); // With these, a listing has two pages.
    bucket.put(prefix + "another-note", new byte[1]);
    bucket.inject(injection);
    switch (kind) {
      case SCHEDULED -> check(schedule(directory(size)), injection);
      case SHUTDOWN -> {
        bucket.put(keyOf(old) + BackupName.SHUTDOWN_MARK, new byte[0]);
        check(shutDown(directory(size)), injection);
      }
      case RESTORE -> {
        bucket.put(keyOf(latest), latestBytes);
        checkRestore(new BackupSource(stores(size), Progress.NONE), injection);
      }
    }
    return injection.hit != null;
  }

  private void check(Optional<BackupName> reported, Injection injection) throws IOException {
    List<BackupName> stored =
        BackupName.parseAll(
            bucket.keys().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.substring(prefix.length()))
                .toList());
    assertThat(stored).as("the backups after %s", injection).isNotEmpty();
    for (BackupName backup : stored) {
      assertThat(keysIn(backup, injection)).isEqualTo(backup.equals(old) ? 0 : KEYS);
    }
    if (reported.isPresent()) {
      assertThat(reported.get()).as("reported after %s", injection).isIn(stored).isNotEqualTo(old);
    }
    if (injection.isHarmless()) {
      assertThat(reported).as("the backup after %s: %s", injection, log.find("WARN")).isPresent();
    }
    if (injection.needsOnlyOneWrite()) {
      assertThat(log.find("INFO", "once more", prefix)).as("after %s", injection).isEmpty();
    }
    if (injection.hit == null) {
      assertThat(stored).containsExactly(reported.orElseThrow());
    }
  }

  private long keysIn(BackupName backup, Injection injection) throws IOException {
    Path copy = Files.write(root.resolve("copy.db"), bucket.get(keyOf(backup)).orElseThrow());
    try {
      return Restoration.inspect(copy).keys();
    } catch (StorageException e) {
      throw new AssertionError(backup + " cannot be restored after " + injection, e);
    }
  }

  /** A restore may wait, but must not miss the newest backup, or condemn it for good. */
  private void checkRestore(BackupSource source, Injection injection) {
    String path = "s3://bucket/" + keyOf(latest);
    BackupListing listing = source.backupListing(location());
    if (listing.failure().isEmpty()) {
      assertThat(listing.newest().map(BackupListing.ListedBackup::path))
          .as("the newest backup after %s", injection)
          .contains(path);
    }
    assertThat(source.verifyListed(path)).as("intact after %s", injection).isTrue();
    if (!source.verify(path).isReady()) {
      assertThat(injection.isHarmless()).as("%s is harmless", injection).isFalse();
      bucket.inject(request -> Fault.NONE);
      assertThat(source.verify(path).isReady()).as("ready after %s has ended", injection).isTrue();
    }
  }

  /** Takes the steps of {@link BackupVerticle}, and returns the backup that it would report. */
  private Optional<BackupName> schedule(BackupDirectory directory) {
    long clusterId = member.config().initialCluster().clusterId();
    BackupDirectory.WriteRequest request =
        new BackupDirectory.WriteRequest(clusterId, member.id(), Instant.EPOCH, 0);
    Optional<BackupName> written =
        inJob(
            job -> {
              try (ReplicaSource source = new ReplicaSource(context, replica, job)) {
                directory.scan(clusterId);
                return directory.write(request, source, job);
              }
            });
    written.ifPresent(backup -> inJob(job -> directory.prune(backup, 1, job)));
    return written;
  }

  private <T> Optional<T> inJob(DirectoryJob.Work<T> work) {
    return await(
        Future.fromCompletionStage(DirectoryJob.start(BucketFaults::now, work).result())
            .map(Optional::of)
            .recover(
                failure ->
                    failure instanceof RuntimeException
                        ? Future.failedFuture(failure)
                        : Future.succeededFuture(Optional.empty())));
  }

  /** Returns the backup that the log reports. */
  private Optional<BackupName> shutDown(BackupDirectory directory) {
    onContext(new ShutdownBackup(context, member.addresses(), directory, BucketFaults::now)::take);
    return log.find("INFO", "shutdown backup is complete directory=" + location() + " ").stream()
        .map(line -> BackupName.parse(line.replaceAll(".* file=| millis=.*", "")).orElseThrow())
        .reduce((earlier, later) -> later);
  }

  /** The clock stands still, so that a busy machine cannot exhaust a shutdown backup's time. */
  private static ClockReading now() {
    return new ClockReading(0, 0);
  }

  private <T> T onContext(Supplier<Future<T>> step) {
    Promise<T> done = Promise.promise();
    context.runOnContext(none -> step.get().onComplete(done));
    return await(done.future());
  }

  private String keyOf(BackupName backup) {
    return prefix + backup.fileName();
  }

  private String location() {
    return ("s3://bucket/" + prefix).replaceFirst("/$", "");
  }

  private BackupStores stores(Size size) {
    return stores.computeIfAbsent(size, key -> new BackupStores(Optional.empty(), key.limits));
  }

  private BackupDirectory directory(Size size) {
    BackupStores opener = stores(size);
    String location = location();
    return new BackupDirectory(location, () -> opener.open(location, () -> false));
  }

  @Override
  public void close() {
    stores.values().forEach(BackupStores::close);
    bucket.properties().keySet().forEach(System::clearProperty);
    bucket.close();
    log.close();
    member.stop();
  }
}
