package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.ErrorKinds;
import io.balsa.client.GetOptions;
import io.balsa.client.JobOptions;
import io.balsa.client.MachineInfo;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.machine.MachineType;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.io.InputStream;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A client of a Balsa cluster: keys, transactions, watches, leases, locks, elections and counters.
 * Get one from {@link #connect(String...)}, or embed a {@link BalsaMember}. Share it among threads.
 *
 * <p>Reads are linearizable, and a write returns when a quorum has it on disk. The client fails
 * over between members, and retries whatever is safe to retry; see also {@link #exactlyOnce}.
 *
 * <p>The {@linkplain io.balsa.jdk package description} specifies threading, exceptions and null
 * handling.
 *
 * <p>Keys have 1 to 4,096 bytes, and the prefix {@code balsa/} is reserved. Any text but the empty
 * string names a lock, semaphore, election, latch or counter. Balsa escapes a name where necessary,
 * so {@code a/b} and {@code a%2Fb} are one lock. A counter or latch refuses {@code a%2Fb}, which is
 * the escaped form of another name. A job's name has 1 to 128 characters without spaces, control
 * characters, commas, slashes and equals signs. An invalid name is refused as {@code invalid}: for
 * a lock or semaphore when it is acquired, otherwise when the object is obtained.
 *
 * <p>A time to live (TTL) is rounded up to whole seconds. A TTL that is not positive causes an
 * {@link IllegalArgumentException}.
 */
public class BalsaStore implements AutoCloseable {
  static final String CLOSE_REASON = "the client is closed";

  private final Loop loop;
  private final InternalClient client;
  private final Supplier<CompletableFuture<Void>> closer;
  private final CloseDeadline closeDeadline;
  private final ThreadHolds holds = new ThreadHolds();

  BalsaStore(Loop loop, BalsaClient client, Supplier<CompletableFuture<Void>> closer) {
    this(loop, client, closer, CloseDeadline.STANDARD);
  }

  BalsaStore(
      Loop loop,
      BalsaClient client,
      Supplier<CompletableFuture<Void>> closer,
      CloseDeadline closeDeadline) {
    this.loop = loop;
    this.closeDeadline = closeDeadline;
    this.client = InternalClient.of(client);
    this.closer = closer;
  }

  /**
   * Creates a client that has never started, for the proxies of a container such as Quarkus, and
   * for build steps. It refuses all requests as {@code client-closed}. Until it is closed, it
   * accepts routines, subscriptions and mirrors, which stay idle. A typed value's observer gets the
   * defaults.
   */
  protected BalsaStore() {
    this(Loop.ofClient());
  }

  /** Its locks, counters and machines can be obtained, and refuse their calls. */
  BalsaStore(Loop loop) {
    this.loop = loop;
    this.closeDeadline = CloseDeadline.STANDARD;
    this.client = InternalClient.of(loop.newClient(new BalsaClientOptions()));
    CompletableFuture<Void> closed =
        loop.close(CLOSE_REASON + ": it was never started, as in a training run", client::close);
    CompletableFuture<Void> idleEnd = loop.beginIdle();
    this.closer =
        () -> {
          idleEnd.complete(null);
          return closed;
        };
  }

  /**
   * Creates a client of the members at these URLs, or at {@code http://127.0.0.1:2379} if there are
   * none. It connects when it is first used.
   *
   * @throws IllegalArgumentException if a URL is malformed
   */
  public static BalsaStore connect(String... endpoints) {
    ClientSettings settings = new ClientSettings();
    return connect(endpoints.length == 0 ? settings : settings.endpoints(endpoints));
  }

  /**
   * Creates a client with the given settings, such as TLS, credentials or a request timeout. It
   * connects when it is first used.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static BalsaStore connect(ClientSettings settings) {
    BalsaClientOptions options = settings.options();
    Loop loop = Loop.ofClient();
    try {
      BalsaClient client = loop.newClient(options);
      loop.serve(client);
      return new BalsaStore(loop, client, () -> loop.closeAfterWork(client::close));
    } catch (RuntimeException | Error e) {
      loop.close(CLOSE_REASON, Future::succeededFuture);
      throw e;
    }
  }

  Loop loop() {
    return loop;
  }

  InternalClient client() {
    return client;
  }

  /** Adds this store's present and future routines to the group. */
  void addRoutinesTo(RoutineGroup group) {
    loop.routines().addAll(client.calls(), group);
  }

  /**
   * Adds each future routine of this store to the group, if the condition holds at its creation.
   */
  void addNewRoutinesTo(RoutineGroup group, BooleanSupplier condition) {
    loop.routines().addNew(client.calls(), group, condition);
  }

  // ---- Keys

  /** Reads a key; the result is empty if the key does not exist. */
  public Optional<Item> get(String key) {
    return read(Buffer.buffer(key)).get();
  }

  /** Asynchronous variant of {@link #get(String)}. */
  public CompletionStage<Optional<Item>> getAsync(String key) {
    return read(Buffer.buffer(key)).stage();
  }

  /** Reads a binary key; the result is empty if the key does not exist. */
  public Optional<Item> get(byte[] key) {
    return read(Buffer.buffer(key)).get();
  }

  /** Asynchronous variant of {@link #get(byte[])}. */
  public CompletionStage<Optional<Item>> getAsync(byte[] key) {
    return read(Buffer.buffer(key)).stage();
  }

  private Call<Optional<Item>> read(Buffer key) {
    return loop.read(
        () ->
            client
                .get(key, new GetOptions())
                .map(item -> Optional.ofNullable(item).map(Item::new)));
  }

  /** Writes a string value, and returns the revision of the write. */
  public long put(String key, String value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).get();
  }

  /** Asynchronous variant of {@link #put(String, String)}. */
  public CompletionStage<Long> putAsync(String key, String value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).stage();
  }

  /** Writes a binary value, and returns the revision of the write. */
  public long put(String key, byte[] value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).get();
  }

  /** Asynchronous variant of {@link #put(String, byte[])}. */
  public CompletionStage<Long> putAsync(String key, byte[] value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).stage();
  }

  /** Writes a binary key, and returns the revision of the write. */
  public long put(byte[] key, byte[] value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).get();
  }

  /** Asynchronous variant of {@link #put(byte[], byte[])}. */
  public CompletionStage<Long> putAsync(byte[] key, byte[] value) {
    return write(Buffer.buffer(key), Buffer.buffer(value), null).stage();
  }

  /**
   * Writes a string value, attaches the key to a lease, and returns the revision of the write.
   * Refused as {@code lease-not-found} if the lease has ended.
   */
  public long put(String key, String value, Lease lease) {
    return write(Buffer.buffer(key), Buffer.buffer(value), lease.id()).get();
  }

  /** Asynchronous variant of {@link #put(String, String, Lease)}. */
  public CompletionStage<Long> putAsync(String key, String value, Lease lease) {
    return write(Buffer.buffer(key), Buffer.buffer(value), lease.id()).stage();
  }

  /**
   * Writes a binary value, attaches the key to a lease, and returns the revision of the write.
   * Refused as {@code lease-not-found} if the lease has ended.
   */
  public long put(String key, byte[] value, Lease lease) {
    return write(Buffer.buffer(key), Buffer.buffer(value), lease.id()).get();
  }

  /** Asynchronous variant of {@link #put(String, byte[], Lease)}. */
  public CompletionStage<Long> putAsync(String key, byte[] value, Lease lease) {
    return write(Buffer.buffer(key), Buffer.buffer(value), lease.id()).stage();
  }

  /**
   * Writes a string value that expires, and returns the revision of the write. The cluster deletes
   * the key after the TTL, and about two seconds later at most, even if this client is closed
   * meanwhile. Another put of the key replaces the expiry.
   */
  public long put(String key, String value, Duration ttl) {
    return writeExpiring(key, Buffer.buffer(value), ttl).get();
  }

  /** Asynchronous variant of {@link #put(String, String, Duration)}. */
  public CompletionStage<Long> putAsync(String key, String value, Duration ttl) {
    return writeExpiring(key, Buffer.buffer(value), ttl).stage();
  }

  /** Works like {@link #put(String, String, Duration)} for a binary value. */
  public long put(String key, byte[] value, Duration ttl) {
    return writeExpiring(key, Buffer.buffer(value), ttl).get();
  }

  /** Asynchronous variant of {@link #put(String, byte[], Duration)}. */
  public CompletionStage<Long> putAsync(String key, byte[] value, Duration ttl) {
    return writeExpiring(key, Buffer.buffer(value), ttl).stage();
  }

  /**
   * Works like {@link #put(String, String, Duration)} if the key does not exist, and returns
   * whether it has written the key. An existing key keeps its value and its expiry.
   *
   * @throws io.balsa.client.OutcomeUnknownException if the response is lost. A second call would
   *     then return false even if the first has written the key, so use a {@linkplain #exactlyOnce
   *     session}, which finds out the outcome
   */
  public boolean putIfMissing(String key, String value, Duration ttl) {
    return writeIfMissing(key, Buffer.buffer(value), ttl).get();
  }

  /** Asynchronous variant of {@link #putIfMissing(String, String, Duration)}. */
  public CompletionStage<Boolean> putIfMissingAsync(String key, String value, Duration ttl) {
    return writeIfMissing(key, Buffer.buffer(value), ttl).stage();
  }

  /** Works like {@link #putIfMissing(String, String, Duration)} for a binary value. */
  public boolean putIfMissing(String key, byte[] value, Duration ttl) {
    return writeIfMissing(key, Buffer.buffer(value), ttl).get();
  }

  /** Asynchronous variant of {@link #putIfMissing(String, byte[], Duration)}. */
  public CompletionStage<Boolean> putIfMissingAsync(String key, byte[] value, Duration ttl) {
    return writeIfMissing(key, Buffer.buffer(value), ttl).stage();
  }

  private Call<Boolean> writeIfMissing(String key, Buffer value, Duration ttl) {
    Buffer name = Buffer.buffer(key);
    PutOptions options = new PutOptions().setIfExists(false).setTtlSeconds(Ttl.seconds(ttl));
    return write(
        () -> client.put(name, value, options).map(true).recover(BalsaStore::falseIfUnmet));
  }

  private static Future<Boolean> falseIfUnmet(Throwable failure) {
    return ClientErrors.is(failure, ErrorKinds.PRECONDITION_FAILED)
        ? Future.succeededFuture(false)
        : Future.failedFuture(failure);
  }

  private Call<Long> writeExpiring(String key, Buffer value, Duration ttl) {
    return put(Buffer.buffer(key), value, new PutOptions().setTtlSeconds(Ttl.seconds(ttl)));
  }

  private Call<Long> write(Buffer key, Buffer value, String leaseId) {
    return put(key, value, new PutOptions().setLeaseId(leaseId));
  }

  private Call<Long> put(Buffer key, Buffer value, PutOptions options) {
    return write(() -> client.put(key, value, options).map(PutResult::revision));
  }

  /** Deletes a key, and returns whether it existed. */
  public boolean delete(String key) {
    return remove(Buffer.buffer(key)).get();
  }

  /** Asynchronous variant of {@link #delete(String)}. */
  public CompletionStage<Boolean> deleteAsync(String key) {
    return remove(Buffer.buffer(key)).stage();
  }

  /** Deletes a binary key, and returns whether it existed. */
  public boolean delete(byte[] key) {
    return remove(Buffer.buffer(key)).get();
  }

  /** Asynchronous variant of {@link #delete(byte[])}. */
  public CompletionStage<Boolean> deleteAsync(byte[] key) {
    return remove(Buffer.buffer(key)).stage();
  }

  private Call<Boolean> remove(Buffer key) {
    return write(() -> client.delete(key, new DeleteOptions()).map(result -> result.deleted() > 0));
  }

  /** Atomically deletes all keys with a non-empty prefix, and returns their number. */
  public long deletePrefix(String prefix) {
    return removeAll(Buffer.buffer(prefix)).get();
  }

  /** Asynchronous variant of {@link #deletePrefix(String)}. */
  public CompletionStage<Long> deletePrefixAsync(String prefix) {
    return removeAll(Buffer.buffer(prefix)).stage();
  }

  private Call<Long> removeAll(Buffer prefix) {
    return write(() -> client.deletePrefix(prefix).map(DeleteResult::deleted));
  }

  /** Reads all keys with a prefix into memory, in key order and at one revision. */
  public List<Item> list(String prefix) {
    return Scan.all(loop, client, prefix).get();
  }

  /** Asynchronous variant of {@link #list(String)}. */
  public CompletionStage<List<Item>> listAsync(String prefix) {
    return Scan.all(loop, client, prefix).stage();
  }

  /**
   * Reads all keys with a prefix, in key order and at one revision. The stream blocks while it
   * fetches the next page, so the range may exceed the heap. It need not be closed. Its terminal
   * operation throws any failure: of the kind {@code compacted} if the revision is compacted before
   * the stream is consumed.
   */
  public Stream<Item> scan(String prefix) {
    return Scan.lazy(loop, client, prefix);
  }

  /**
   * Executes a transaction atomically. A failed condition is not an exception: see {@link
   * TxnResult#succeeded()}.
   */
  public TxnResult txn(Txn txn) {
    return execute(txn.toClient()).get();
  }

  /** Asynchronous variant of {@link #txn(Txn)}. */
  public CompletionStage<TxnResult> txnAsync(Txn txn) {
    return execute(txn.toClient()).stage();
  }

  private Call<TxnResult> execute(io.balsa.client.Txn txn) {
    Supplier<Future<TxnResult>> work = () -> client.txn(txn).map(TxnResult::of);
    return txn.isReadOnly() ? loop.read(work) : write(work);
  }

  private <T> Call<T> write(Supplier<Future<T>> work) {
    return loop.write(client.writeMillis(), work);
  }

  // ---- Watches

  /**
   * Watches a key or a prefix. The listener receives each revision that changes the watched keys,
   * in order and without gaps or duplicates, across failovers and outages. No change after this
   * method returns is missed. {@link Subscription#ended} fails with the kind {@code compacted} if
   * changes are compacted before they are delivered. On a member, this method waits for the
   * {@linkplain Subscription first quorum}.
   */
  public Subscription watch(Watch watch, Consumer<Event> listener) {
    return subscribe(watch, listener).get();
  }

  /** Asynchronous variant of {@link #watch(Watch, Consumer)}. */
  public CompletionStage<Subscription> watchAsync(Watch watch, Consumer<Event> listener) {
    return subscribe(watch, listener).stage();
  }

  private Call<Subscription> subscribe(Watch watch, Consumer<Event> listener) {
    WatchOptions options = watch.options();
    Objects.requireNonNull(listener, "listener");
    Call<Subscription> call =
        loop.subscriptions()
            .open(
                client,
                abandoned ->
                    CallCancellation.during(abandoned.mapEmpty(), () -> client.watch(options))
                        .map(
                            // Declared, so that this class links without Vert.x and can report its
                            // absence.
                            (ReadStream<WatchEvent> stream) ->
                                Delivery.start(
                                    loop, stream, event -> listener.accept(Event.of(event))))
                        .map(Subscription::new))
            .orIdle(Subscription::new);
    return client.firstQuorum().isPending() ? call.endless() : call.inTwoSteps();
  }

  /**
   * Copies all keys with a prefix into memory, and keeps the copy up to date. On a member, this
   * method waits for the {@linkplain Subscription first quorum}.
   */
  public Mirror mirror(String prefix) {
    return Mirror.open(loop, client, prefix, event -> {}).get();
  }

  /** Asynchronous variant of {@link #mirror(String)}. */
  public CompletionStage<Mirror> mirrorAsync(String prefix) {
    return Mirror.open(loop, client, prefix, event -> {}).stage();
  }

  /**
   * Like {@link #mirror(String)}, with a listener that receives each event after it is applied to
   * the copy. It receives the initial items as puts, before this method returns.
   */
  public Mirror mirror(String prefix, Consumer<Event> listener) {
    return Mirror.openBlocking(loop, client, prefix, listener);
  }

  /** Asynchronous variant of {@link #mirror(String, Consumer)}. */
  public CompletionStage<Mirror> mirrorAsync(String prefix, Consumer<Event> listener) {
    return Mirror.open(loop, client, prefix, listener).stage();
  }

  /**
   * Returns whether a call of this store or its sessions is still opening a {@link Subscription},
   * for example because it waits for a good value. A framework can hold back the application's work
   * meanwhile. A call that ends while the JVM exits keeps counting, so that a shutdown hook can
   * tell what the application was waiting for. This method sends no request.
   */
  public boolean isSubscribing() {
    return !loop.subscriptions().isEmpty();
  }

  // ---- Leases and coordination

  /** Grants a lease, which is renewed until it or this client is closed. */
  public Lease lease(Duration ttl) {
    return grant(Ttl.seconds(ttl)).get();
  }

  /** Asynchronous variant of {@link #lease(Duration)}. */
  public CompletionStage<Lease> leaseAsync(Duration ttl) {
    return grant(Ttl.seconds(ttl)).stage();
  }

  private Call<Lease> grant(long ttlSeconds) {
    return loop.open(
        abandoned -> client.keptLease(ttlSeconds).map(lease -> new Lease(loop, lease)),
        lease -> lease::closeAsync);
  }

  /** Returns the lock with this name and a TTL of 10 s, without acquiring it. */
  public FencedLock lock(String name) {
    return lock(name, Ttl.DEFAULT);
  }

  /**
   * Returns the lock with this name, without acquiring it.
   *
   * @param ttl how long the lock outlives a holder that crashes or pauses; should be at least five
   *     election timeouts
   */
  public FencedLock lock(String name, Duration ttl) {
    return lock(name, false, ttl);
  }

  private FencedLock lock(String name, boolean isRead, Duration ttl) {
    return new FencedLock(loop, client, holds, name, isRead, Ttl.seconds(ttl));
  }

  /** Returns the read-write lock with this name and a TTL of 10 s, without acquiring it. */
  public FencedReadWriteLock readWriteLock(String name) {
    return readWriteLock(name, Ttl.DEFAULT);
  }

  /**
   * Returns the read-write lock with this name, without acquiring it.
   *
   * @param ttl as for {@link #lock(String, Duration)}
   */
  public FencedReadWriteLock readWriteLock(String name, Duration ttl) {
    return new FencedReadWriteLock(lock(name, true, ttl), lock(name, ttl));
  }

  /** Returns the semaphore with this name, 1 to 10,000 permits and a TTL of 10 s. */
  public FencedSemaphore semaphore(String name, int permits) {
    return semaphore(name, permits, Ttl.DEFAULT);
  }

  /**
   * Returns the semaphore with this name and 1 to 10,000 permits.
   *
   * @param ttl how long a permit outlives a holder that crashes or pauses
   */
  public FencedSemaphore semaphore(String name, int permits, Duration ttl) {
    return new FencedSemaphore(loop, client, name, permits, Ttl.seconds(ttl));
  }

  /**
   * Returns the typed value that is stored as JSON in this key.
   *
   * @param type a type that {@link io.balsa.machine.Codec#json} supports, usually a record
   * @param defaults the value while the key is missing; it also supplies missing components
   */
  public <T> SharedValue<T> value(String key, Class<T> type, T defaults) {
    return new SharedValue<>(loop, client, key, client.value(key, type, defaults));
  }

  /**
   * Returns the typed values that are stored as JSON under this prefix, one for each name.
   *
   * @param prefix ends with a slash, and does not begin with {@code balsa/}, or it is refused as
   *     {@code invalid}
   * @param type as for {@link #value}
   * @param defaults the value of a missing entry; it also supplies missing components
   */
  public <T> SharedValues<T> values(String prefix, Class<T> type, T defaults) {
    return new SharedValues<>(loop, client, prefix, client.values(prefix, type, defaults));
  }

  /**
   * Returns the keys of the typed values that this store or its sessions {@linkplain
   * SharedValue#observe observe}, and whose stored value is bad. This method sends no request.
   */
  public Set<String> badValues() {
    return Collections.unmodifiableSet(new LinkedHashSet<>(client.badValues()));
  }

  /** Returns the latch with this name, which is open until it is set. */
  public Latch latch(String name) {
    return new Latch(loop, client.latch(name), client.writeMillis());
  }

  /** Returns the election with this name, in which candidates have a TTL of 10 s. */
  public Election election(String name) {
    return election(name, Ttl.DEFAULT);
  }

  /**
   * Returns the election with this name.
   *
   * @param ttl how long a leadership outlives a leader that crashes or pauses
   */
  public Election election(String name, Duration ttl) {
    return new Election(loop, client, name, Ttl.seconds(ttl));
  }

  /** Returns the partitions with this name, whose owners have a TTL of 10 s. */
  public Partitions partitions(String name, int count) {
    return partitions(name, count, Ttl.DEFAULT);
  }

  /**
   * Returns the partitions with this name, which the instances of an application share out.
   *
   * @param count 1 to 4,096, or it is refused as {@code invalid}
   * @param ttl how long the partitions of an instance that crashes or pauses stay idle
   */
  public Partitions partitions(String name, int count, Duration ttl) {
    return new Partitions(loop, client, name, count, Ttl.seconds(ttl));
  }

  /**
   * Returns how many partitions this store works, for each name that it {@linkplain
   * Partitions#whileOwning has a routine for}. A partition counts while its work runs, and during
   * the pause after the work has returned normally. This method sends no request.
   */
  public Map<String, Integer> ownedPartitions() {
    return client.calls().routines().ownedPartitions();
  }

  /**
   * Returns how many partitions this store should work and does not, for each name that it
   * {@linkplain Partitions#whileOwning has a routine for}. For example, failed work may wait for
   * its next attempt, or for a former owner that has not stopped. The number is empty while the
   * store does not know its share, as in an outage. This method sends no request.
   */
  public Map<String, OptionalInt> unworkedPartitions() {
    return client.calls().routines().unworkedPartitions();
  }

  /** Returns a handle that reads and commands the job with this name, whatever its schedule is. */
  public JobHandle job(String name) {
    return new JobHandle(loop, client, name, client.job(name));
  }

  /**
   * Returns the job with this name, which runs once per period in the whole cluster.
   *
   * @param period 1 ms to 366 days, or it is refused as {@code invalid}
   */
  public Job job(String name, Duration period) {
    JobOptions options = new JobOptions().setPeriodMillis(TimeUnit.MILLISECONDS.convert(period));
    return new Job(loop, client, name, options);
  }

  /**
   * Returns the job with this name, which runs once a day at this time, in UTC unless you set a
   * {@link Job#zone}. It is a short form of {@link #job(String, UnaryOperator)}.
   */
  public Job job(String name, LocalTime timeOfDay) {
    return new Job(loop, client, name, new JobOptions().setTimeOfDay(timeOfDay.toString()));
  }

  /**
   * Returns the job with this name, which runs once at each time of a calendar, in UTC unless you
   * set a {@link Job#zone}. With Spring:
   *
   * <pre>{@code
   * balsa.job("invoices", CronExpression.parse("0 0 3 1 * *")::next)
   * }</pre>
   *
   * <p>Each scheduled time starts a period. A new job waits for its first time, and after an outage
   * only the latest time runs. A time that daylight saving skips comes when the clocks change. One
   * that it repeats comes once, unless the calendar has a time in every hour of that day.
   *
   * @param calendar gives the first scheduled time after a local time, or null if there is none. It
   *     must not block, and must depend on its argument alone
   */
  public Job job(String name, UnaryOperator<LocalDateTime> calendar) {
    Objects.requireNonNull(calendar, "calendar");
    return new Job(loop, client, name, new JobOptions().setCalendar(calendar));
  }

  /**
   * Lists all jobs that have keys in the store, sorted by name. A user must be allowed to read the
   * prefix {@code balsa/job/}.
   */
  public List<JobInfo> jobs() {
    return jobsCall().get();
  }

  /** Asynchronous variant of {@link #jobs}. */
  public CompletionStage<List<JobInfo>> jobsAsync() {
    return jobsCall().stage();
  }

  /**
   * Limits how many runs of scheduled jobs this client and its sessions perform at the same time. A
   * run waits for its turn before it takes its job's lock, so another instance can take the run
   * meanwhile. Calls of {@code runIfDue} are not counted.
   *
   * <p>There is no limit by default. Jobs that wait for each other can deadlock under a limit.
   *
   * @throws IllegalArgumentException if the limit is less than 1
   */
  public void limitConcurrentJobRuns(int limit) {
    if (!loop.isClosed()) {
      client.limitConcurrentJobRuns(limit);
    }
  }

  private Call<List<JobInfo>> jobsCall() {
    return loop.read(() -> client.jobReports().map(all -> all.stream().map(JobInfo::new).toList()));
  }

  /** Returns the counter with this name, which is 0 until it is changed. */
  public Counter counter(String name) {
    return new Counter(loop, client.counter(name), client.writeMillis());
  }

  /**
   * Returns a client of the state machine of this type, which must be installed on every member.
   */
  public <C, R> MachineClient<C, R> machine(MachineType<C, R> type) {
    return new MachineClient<>(loop, client.machine(type));
  }

  /**
   * Returns the active version of each state machine by name, as known to the responding member.
   * The version is 0 until every member has reported the machine.
   */
  public Map<String, Integer> machineVersions() {
    return readMachineVersions().get();
  }

  /** Asynchronous variant of {@link #machineVersions()}. */
  public CompletionStage<Map<String, Integer>> machineVersionsAsync() {
    return readMachineVersions().stage();
  }

  private Call<Map<String, Integer>> readMachineVersions() {
    return loop.read(
        () ->
            client
                .admin()
                .machines()
                .map(
                    machines ->
                        machines.stream()
                            .collect(
                                Collectors.toUnmodifiableMap(
                                    MachineInfo::name, MachineInfo::version))));
  }

  /**
   * Opens a session: a client whose writes are idempotent, so each takes effect once despite
   * retries. It retries a write with an unknown outcome for up to the TTL. After the session's
   * lease is lost, its writes are refused as {@code lease-not-found}. Closing the session leaves
   * this client open.
   */
  public BalsaStore exactlyOnce(Duration ttl) {
    return session(Ttl.seconds(ttl)).get();
  }

  /** Asynchronous variant of {@link #exactlyOnce(Duration)}. */
  public CompletionStage<BalsaStore> exactlyOnceAsync(Duration ttl) {
    return session(Ttl.seconds(ttl)).stage();
  }

  private Call<BalsaStore> session(long ttlSeconds) {
    return loop.open(
        abandoned ->
            client
                .exactlyOnce(ttlSeconds)
                .map(
                    session ->
                        new BalsaStore(loop, session, () -> loop.releaseAfterWork(session::close))),
        session -> session.closer::get);
  }

  // ---- The cluster

  /** Returns the API for cluster membership. */
  public Members members() {
    return new Members(loop, client.admin());
  }

  /** Returns the status of the responding member. Needs no quorum, so it may be stale. */
  public Status status() {
    return readStatus().get();
  }

  /** Asynchronous variant of {@link #status()}. */
  public CompletionStage<Status> statusAsync() {
    return readStatus().stage();
  }

  private Call<Status> readStatus() {
    return loop.read(() -> client.admin().status().map(Status::new));
  }

  /**
   * Examines all members, and returns the cluster's problems with the steps to solve them, the
   * worst first. The list is empty if there are none. It changes nothing, and needs no quorum.
   * Members that do not respond delay it by a few seconds, and are findings, not exceptions.
   *
   * <p>A {@link BalsaMember} asks its peers, so it needs no client URL and no user. A remote client
   * asks its endpoints, and through them the other members. With authentication it needs a user.
   */
  public List<Finding> diagnose() {
    return Finding.all(loop, client).get();
  }

  /** Asynchronous variant of {@link #diagnose()}. */
  public CompletionStage<List<Finding>> diagnoseAsync() {
    return Finding.all(loop, client).stage();
  }

  /**
   * Opens a backup of the cluster, which the setting {@code restore-from} can restore. It has every
   * write that was acknowledged before this call. It needs a quorum, and with authentication the
   * role root. Protect it: it has all values and the password hashes.
   *
   * <p>The stream holds a few MiB at most, and its reader never delays a write. It ends only if the
   * backup is complete and its checksum is right. Otherwise each further read throws an {@link
   * java.io.IOException}, whose cause is a {@link io.balsa.client.RefusedException}. The bytes read
   * until then lack the checksum, so no restore accepts them. A reader that pauses for 30 s may get
   * such a failure.
   *
   * <p>Read it on one thread at a time, and close it: a member serves at most four backups at once.
   */
  public InputStream backup() {
    return BackupInput.open(loop, client.admin());
  }

  /**
   * Announces that the application is shutting down, and will close this store. From now on, all
   * waits for cancelled work share 30 s, such as those in {@link Routine#close} and {@link
   * RoutineGroup#suspend}. The announcement cancels nothing, and cannot be withdrawn. It has no
   * effect on a session or a closed store. This method does not block.
   */
  public CompletionStage<Void> announceStop() {
    return loop.threads()
        .stage(
            loop.release(
                () -> {
                  client.calls().announceClose();
                  return Future.succeededFuture();
                }));
  }

  /**
   * Cancels routines and scoped calls, and waits up to 30 s for their work, which can still use the
   * store. Then it ends subscriptions, releases locks, leaderships and leases, and stops the
   * threads. Later calls are refused as {@code client-closed}. Idempotent. The 30 s include the
   * time that has been spent waiting for work since {@link #announceStop}. Work that was cancelled
   * earlier is awaited only until 30 s after that cancellation.
   *
   * <p>The holder of a lock, permit or leadership is notified as of a loss, and the close waits up
   * to one TTL for the release. A hold that is not released by then is logged, and expires after
   * its TTL. A {@code lock()} of the calling thread, or of a thread that has ended, is released at
   * once.
   *
   * <p>Work that has not ended within the 30 s is logged, and nothing is released: all leases
   * expire after their TTLs. Called on the thread of such work, this method does not wait; the
   * store closes when the work has ended.
   *
   * @throws IllegalStateException if the store has not closed after 75 s, which is longer than any
   *     regular shutdown takes
   */
  @Override
  public void close() {
    EventLoops.refuseToBlock();
    boolean isCalledByWork = client.calls().noteClose();
    CompletableFuture<Void> closed = closer.get();
    if (isCalledByWork) {
      closeDeadline.keepJvmAlive(closed);
    } else {
      closeDeadline.join(closed);
      OpenLoops.awaitThreads();
    }
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    if (MachineThreads.isCurrent()) {
      return CompletableFuture.failedFuture(MachineThreads.callRefused());
    }
    boolean isCalledByWork = client.calls().noteClose();
    CompletableFuture<Void> closed = closer.get();
    if (isCalledByWork) {
      closeDeadline.keepJvmAlive(closed);
    }
    return closeDeadline.stage(
        isCalledByWork ? CompletableFuture.completedFuture(null) : closed, loop.threads());
  }
}
