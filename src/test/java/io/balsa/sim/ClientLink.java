package io.balsa.sim;

import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.AttemptTimer;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.ConnectedAttempt;
import io.balsa.client.link.ConnectionCheck;
import io.balsa.client.link.Endpoints;
import io.balsa.client.link.FailoverLink;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LocalResults;
import io.balsa.client.link.OnceKey;
import io.balsa.client.link.Transfer;
import io.balsa.data.Endpoint;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.protocol.Fields;
import io.balsa.protocol.HexId;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Simulates a client's connections, beneath the production retry and failover code. Each endpoint
 * acts as a load balancer that routes a new connection to any running member. Calls and watches
 * share a connection.
 */
final class ClientLink extends FailoverLink<ClientLink.Connection> {
  static final long TIMEOUT_MILLIS = 3_000;

  static final int STALL_MILLIS_MAX = 9_000;
  private static final int ENDPOINTS = 2;
  private static final long WINDOW_BYTES = 4 << 10;
  // A receiver sees a long message arrive in parts, and HTTP/2 acknowledges each half window.
  private static final long PART_BYTES = 32 << 10;
  // The network buffers this many parts of a message, which even a cancellation cannot take back.
  private static final int BUFFERED_PARTS = 8;
  private static final long PING_BYTES = 17;
  private static final Requests.Limits LIMITS = new Requests.Limits(1 << 20, 128);

  private final Timeline timeline;
  private final ClientScheduler scheduler;
  private final String name;
  private final Random random;
  private final Set<Connection> connections = new LinkedHashSet<>(); // With the retired ones.
  private final Map<Endpoint, Connection> inUse = new LinkedHashMap<>();
  private final Pipe up = new Pipe();
  private final Pipe down = new Pipe();
  private long oneWayNanos;
  private long bytesPerSecond; // 0 for unlimited.
  private long messages;
  private long bytes;
  private int connectionsCut;
  private Simulation cluster;
  private SimMember only; // Null if its endpoints lead to any member.
  private int connectionsMade;
  private long watches;
  private long requestsStalledUntil;
  private long answersStalledUntil;
  private long nextDelayNanos;
  private int admittedWritesMax = Integer.MAX_VALUE;
  private int admittedWrites;
  private int refusedWrites;
  private LongSupplier nextPlainDelayNanos = () -> 0;

  /** Creates a link that is not yet connected to a cluster. */
  ClientLink(Timeline timeline, ClientScheduler scheduler, String name, long seed) {
    this(timeline, scheduler, name, seed, TIMEOUT_MILLIS);
  }

  /** Creates a link with a custom request timeout. */
  ClientLink(
      Timeline timeline, ClientScheduler scheduler, String name, long seed, long timeoutMillis) {
    this(timeline, scheduler, name, seed, timeoutMillis, ENDPOINTS);
  }

  /** Creates a link with a custom request timeout and number of endpoints. */
  ClientLink(
      Timeline timeline,
      ClientScheduler scheduler,
      String name,
      long seed,
      long timeoutMillis,
      int endpoints) {
    super(
        () -> scheduler,
        timeoutMillis,
        ClientLimits.DEFAULT,
        Endpoints.of(
            IntStream.rangeClosed(1, endpoints).mapToObj(i -> "balancer:" + i).toList(), false),
        /* renewsToken= */ false);
    this.timeline = timeline;
    this.name = name;
    this.random = new Random(seed);
    this.scheduler = scheduler;
  }

  /** Routes the endpoints to this cluster from now on. */
  void connectTo(Simulation world) {
    cut();
    cluster = world;
  }

  /** Routes the endpoints to this member from now on. The member must keep running. */
  void connectTo(Simulation world, SimMember member) {
    connectTo(world);
    only = member;
  }

  /** Returns the members at the other end of the connections that accept requests. */
  List<SimMember> members() {
    return inUse.values().stream().map(Connection::member).toList();
  }

  // ---- The network

  /**
   * Puts a FIFO link in each direction between this client and all members.
   *
   * @param bytesPerSecond in each direction; 0 for unlimited
   */
  void shape(long roundTripMillis, long bytesPerSecond) {
    this.oneWayNanos = roundTripMillis * Timeline.MILLIS / 2;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** The requests sent, and the answers and events received. */
  long messages() {
    return messages;
  }

  /** The size of those messages, by {@link WireSizes}. */
  long bytes() {
    return bytes;
  }

  /** The connections that the client itself has replaced or cut. */
  int connectionsCut() {
    return connectionsCut;
  }

  /** One direction of the link. */
  private final class Pipe {
    private long freeAt;

    /** Carries a message; {@code onPart} runs for each part that arrives before the last. */
    void carry(long size, Runnable onPart, Runnable arrival) {
      messages++;
      bytes += size;
      long rest = size;
      for (; bytesPerSecond != 0 && rest > PART_BYTES; rest -= PART_BYTES) {
        pass(PART_BYTES, onPart);
      }
      pass(rest, arrival);
    }

    /**
     * Carries the message of an attempt, whose sender stops when the message is no longer wanted.
     * Later messages may overtake the parts that are not yet buffered.
     *
     * @param onPart takes the size of each part that arrives before the last
     */
    void stream(long size, BooleanSupplier isWanted, LongConsumer onPart, Runnable arrival) {
      messages++;
      bytes += size;
      long parts = bytesPerSecond == 0 ? 1 : (size + PART_BYTES - 1) / PART_BYTES;
      LongConsumer sender =
          new LongConsumer() {
            @Override
            public void accept(long part) {
              if (part == parts - 1) {
                pass(size - part * PART_BYTES, arrival);
                return;
              }
              pass(
                  PART_BYTES,
                  () -> {
                    onPart.accept(PART_BYTES);
                    if (part + BUFFERED_PARTS < parts && isWanted.getAsBoolean()) {
                      accept(part + BUFFERED_PARTS);
                    }
                  });
            }
          };
      LongStream.range(0, Math.min(parts, BUFFERED_PARTS)).forEach(sender);
    }

    /** Carries bytes without counting them as a message. */
    void pass(long size, Runnable arrival) {
      long nanos = bytesPerSecond == 0 ? 0 : size * Timeline.SECONDS / bytesPerSecond;
      freeAt = Math.max(freeAt, timeline.now()) + nanos;
      if (freeAt + oneWayNanos == timeline.now()) {
        arrival.run();
      } else {
        timeline.at(freeAt + oneWayNanos, arrival);
      }
    }
  }

  // ---- Faults

  void stallRequests(long nanos) {
    requestsStalledUntil = Math.max(requestsStalledUntil, timeline.now() + nanos);
  }

  void stallAnswers(long nanos) {
    answersStalledUntil = Math.max(answersStalledUntil, timeline.now() + nanos);
  }

  /** Later requests overtake the next write with an idempotency key. */
  void delayNextWrite(long nanos) {
    nextDelayNanos = nanos;
  }

  /** Delays the next write without an idempotency key. The supplier is called when it is sent. */
  void delayNextPlainWrite(LongSupplier nanos) {
    nextPlainDelayNanos = nanos;
  }

  /** Makes the members refuse a write for overload while they work on this many of the client's. */
  void admitWrites(int countMax) {
    admittedWritesMax = countMax;
  }

  /** Returns how many attempts were refused because of {@link #admitWrites}. */
  int refusedWrites() {
    return refusedWrites;
  }

  void cut() {
    List.copyOf(connections).forEach(Connection::close);
  }

  // ---- Calls

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    OnceKey key = call.once();
    Once once =
        key == null ? null : new Once(HexId.parse(key.session(), "session"), key.sequence());
    Request request;
    try {
      request = Requests.read(call.kind(), call.local().fields().get(), once, LIMITS).request();
    } catch (ProblemException e) {
      Fault fault = Fault.of(e.problem());
      return Future.failedFuture(
          ClientErrors.refused(fault.status(), fault.kind(), fault.detail()));
    }
    return this.<Reply>repeat(
            call,
            WireSizes.of(request),
            (endpoint, limitMillis) -> {
              Attempt<Reply> attempt = new Attempt<>(limitMillis);
              return attempt.start(
                  endpoint,
                  via -> via.send(call.kind(), request, memberMillis(limitMillis), attempt));
            })
        .map(call.local().result());
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    WatchedKeys keys = Requests.watched(Fields.local(options.toJson()));
    return repeatWatch(
        sink,
        (endpoint, limitMillis) -> {
          Attempt<OpenWatch> attempt = new Attempt<>(limitMillis);
          return attempt.start(
              endpoint, via -> via.open(new Watch(attempt, sink), keys, options.getFrom()));
        });
  }

  @Override
  protected void probeLeader(Endpoint endpoint, Runnable ifLeader) {
    Connection via = connectionTo(endpoint);
    if (via != null) {
      via.ping(
          () -> {
            if (via.isToLeader()) {
              ifLeader.run();
            }
          });
    }
  }

  /** All endpoints lead to one cluster at a time, so there is nothing to compare. */
  @Override
  protected Future<String> fetchClusterId(Endpoint endpoint) {
    return Future.succeededFuture("simulated");
  }

  @Override
  protected void retire(Connection connection) {
    if (inUse.remove(connection.endpoint, connection)) {
      connectionsCut++;
      connection.drain();
    }
  }

  @Override
  public Future<Void> close() {
    Future<Void> closed = super.close();
    cut();
    return closed;
  }

  /** Returns a connection to the endpoint, or null if no member is running. */
  private Connection connectionTo(Endpoint endpoint) {
    Connection present = inUse.get(endpoint);
    if (present != null && (!present.isConnected() || present.isStuck())) {
      present.close();
    }
    if (!inUse.containsKey(endpoint) && !cluster.running().isEmpty()) {
      Connection connection = new Connection(endpoint);
      cluster.add(connection);
      connections.add(connection);
      inUse.put(endpoint, connection);
      if (only == null) {
        connection.connect();
      } else {
        connection.connect(only);
      }
      connection.shakeHands();
    }
    return inUse.get(endpoint);
  }

  private int connectMillis() {
    return ClientLimits.connectMillis(timeoutMillis(), ClientLimits.CONNECT_MILLIS_MAX);
  }

  /** Runs the handler of a network event on the client, once responses are no longer stalled. */
  private void receive(Runnable action) {
    timeline.at(answersStalledUntil, () -> scheduler.later(action));
  }

  private final class Attempt<T> implements ConnectedAttempt<T, Connection> {
    private final Promise<T> outcome = Promise.promise();
    private final Transfer transfer = new Transfer();
    private final AttemptTimer timer;
    private Connection via; // Null as long as nothing was sent.

    Attempt(long limitMillis) {
      timer = new AttemptTimer(limitMillis);
      timer.start(
          scheduler,
          transfer,
          () -> fail(via == null ? Fault.notSent("no connection") : Fault.timeout("no response")));
      outcome.future().onComplete(done -> timer.cancel());
    }

    boolean isPending() {
      return !outcome.future().isComplete();
    }

    @Override
    public void extendUntil(Deadline deadline) {
      timer.extendUntil(deadline);
    }

    @Override
    public Transfer transfer() {
      return transfer;
    }

    /** Sends the request as soon as a connection is open. */
    Attempt<T> start(Endpoint endpoint, Consumer<Connection> send) {
      Connection connection = connectionTo(endpoint);
      if (connection == null) {
        receive(() -> fail(Fault.notSent("no member runs")));
      } else if (connection.isOpen()) {
        sendOn(connection, send);
      } else {
        Scheduler.Pending limit =
            scheduler.after(connectMillis(), () -> fail(Fault.notSent("no connection")));
        connection
            .opened
            .future()
            .onComplete(done -> limit.cancel())
            .onSuccess(none -> sendOn(connection, send))
            .onFailure(broken -> fail(Fault.notSent("the connection broke")));
      }
      return this;
    }

    private void sendOn(Connection connection, Consumer<Connection> send) {
      if (!outcome.future().isComplete()) {
        via = connection;
        connection.add(this);
        send.accept(connection);
      }
    }

    boolean fail(Fault fault) {
      return !outcome.future().isComplete() && outcome.tryFail(new FaultException(fault));
    }

    @Override
    public Future<T> outcome() {
      return outcome.future();
    }

    @Override
    public Connection connection() {
      return via;
    }

    @Override
    public void abandon(Fault fault) {
      fail(fault);
    }

    @Override
    public void close() {
      fail(Fault.closed(via != null));
    }
  }

  private final class Watch implements OpenWatch {
    private final long number = ++watches;
    private final Attempt<OpenWatch> attempt;
    private final WatchSink sink;
    private boolean isClosed;

    Watch(Attempt<OpenWatch> attempt, WatchSink sink) {
      this.attempt = attempt;
      this.sink = sink;
      attempt.outcome().onFailure(failure -> close());
    }

    void take(WatchEvent event) {
      if (event instanceof WatchEvent.Ended ended) {
        end(ended.reason(), Fault.of(Problem.of(ended)));
      } else if (!isClosed) {
        attempt.outcome.tryComplete(this);
        if (!isClosed) {
          isClosed = event.isLast();
          LocalResults.deliver(event, sink);
        }
      }
    }

    void end(String reason) {
      end(reason, Fault.lost(reason));
    }

    private void end(String reason, Fault ifNotOpen) {
      if (!isClosed) {
        close();
        if (!attempt.fail(ifNotOpen)) {
          sink.ended(reason);
        }
      }
    }

    @Override
    public void credit(long bytes) {
      attempt.via.control(this, new Request.WatchCredit(number, bytes));
    }

    @Override
    public void close() {
      isClosed = true;
      attempt.via.control(this, new Request.WatchClose(number));
      attempt.via.open.remove(number);
    }
  }

  /** One connection, from its handshake until it is closed. */
  final class Connection extends SimClient {
    private final Endpoint endpoint;
    private final long startNanos = timeline.now();
    private final Promise<Void> opened = Promise.promise();
    private final Set<Attempt<?>> attempts = new LinkedHashSet<>();
    private final Map<Long, Watch> open = new TreeMap<>();
    private ConnectionCheck check; // Null until it is open.
    private boolean isDraining;
    private boolean isOver;

    private Connection(Endpoint endpoint) {
      super(
          cluster,
          ClientLink.this.name + "/" + ++connectionsMade,
          ClientLink.this.random.nextLong());
      this.endpoint = endpoint;
    }

    @Override
    void begin() {}

    // ---- Life cycle

    /** Takes no time, unless the member is paused. */
    private void shakeHands() {
      if (!isConnected()) {
        close();
      } else if (timeline.now() < member().pausedUntil()) {
        timeline.at(member().pausedUntil(), () -> scheduler.later(this::shakeHands));
      } else if (!isOver) {
        check =
            ConnectionCheck.start(
                scheduler,
                timeoutMillis(),
                () -> ping(() -> {}),
                () -> handleSilence(endpoint, this));
        opened.complete();
      }
    }

    private boolean isOpen() {
      return check != null;
    }

    /** Whether its handshake has taken longer than the HTTP transport waits for one. */
    private boolean isStuck() {
      long millisMax = connectMillis() + ClientLimits.quietMillis(timeoutMillis());
      return !isOpen() && timeline.now() - startNanos > millisMax * Timeline.MILLIS;
    }

    private boolean isToLeader() {
      return isConnected() && member() == world.leader();
    }

    private void add(Attempt<?> attempt) {
      attempts.add(attempt);
      attempt
          .outcome()
          .onComplete(
              done -> {
                attempts.remove(attempt);
                closeIfDrained();
              });
    }

    private void drain() {
      isDraining = true;
      List.copyOf(open.values()).forEach(watch -> scheduler.later(() -> watch.end("replaced")));
      closeIfDrained();
    }

    private void closeIfDrained() {
      if (isDraining && attempts.isEmpty()) {
        close();
      }
    }

    private void close() {
      if (isOver) {
        return;
      }
      isOver = true;
      connections.remove(this);
      inUse.remove(endpoint, this);
      disconnect();
      if (isOpen()) {
        check.stop();
      }
      List<Watch> watched = List.copyOf(open.values());
      List<Attempt<?>> lost = List.copyOf(attempts);
      open.clear();
      receive(
          () -> {
            opened.tryFail("closed");
            watched.forEach(watch -> watch.end("the connection broke"));
            lost.forEach(attempt -> attempt.fail(Fault.lost("the connection broke")));
          });
    }

    @Override
    void disconnected() {
      close();
    }

    // ---- Bytes

    /** Runs the handler of a member's message on the client. */
    private void deliver(Runnable action) {
      receive(
          () -> {
            if (isOpen()) {
              check.received();
            }
            action.run();
          });
    }

    private void carryBack(long size, Runnable action) {
      down.carry(size, () -> deliver(() -> {}), () -> deliver(action));
    }

    private void ping(Runnable onEcho) {
      up.pass(PING_BYTES, () -> echo(onEcho));
    }

    /** The member acknowledges bytes as soon as it reads them. */
    private void echo(Runnable onEcho) {
      if (isConnected()) {
        long readAt = Math.max(requestsStalledUntil, member().pausedUntil());
        if (timeline.now() < readAt) {
          timeline.at(readAt, () -> echo(onEcho));
        } else {
          down.pass(PING_BYTES, () -> deliver(onEcho));
        }
      }
    }

    // ---- Calls

    private void send(RequestKind kind, Request request, long limitMillis, Attempt<Reply> attempt) {
      Runnable arrival = () -> arrive(kind, request, limitMillis, attempt);
      up.stream(
          WireSizes.of(request),
          attempt::isPending,
          part -> echo(() -> attempt.transfer.sent(scheduler.nanos())),
          () -> timeline.at(arrivalOf(request), arrival));
    }

    private long arrivalOf(Request request) {
      long arrival = Math.max(timeline.now(), requestsStalledUntil);
      if (request instanceof Request.Write write && write.once() != null) {
        arrival += nextDelayNanos;
        nextDelayNanos = 0;
      } else if (request instanceof Request.Write) {
        arrival += nextPlainDelayNanos.getAsLong();
        nextPlainDelayNanos = () -> 0;
      }
      return arrival;
    }

    /** A request that is late still reaches a member, as from the buffer of a proxy. */
    private void arrive(
        RequestKind kind, Request request, long limitMillis, Attempt<Reply> attempt) {
      if (!isOver && isConnected()) {
        admit(kind, request, limitMillis, attempt);
        return;
      }
      close();
      if (isConnected() || connect()) {
        ask(request, limitMillis, reply -> {});
      }
    }

    private void admit(
        RequestKind kind, Request request, long limitMillis, Attempt<Reply> attempt) {
      if (!kind.writesKeys()) {
        ask(request, limitMillis, reply -> answered(kind, attempt, reply));
      } else if (admittedWrites >= admittedWritesMax) {
        refusedWrites++;
        answered(kind, attempt, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, "overloaded"));
      } else {
        admittedWrites++;
        ask(
            request,
            limitMillis,
            reply -> {
              admittedWrites--;
              answered(kind, attempt, reply);
            });
      }
    }

    private void answered(RequestKind kind, Attempt<Reply> attempt, Reply reply) {
      if (reply == null) { // Its time limit or the end of the connection fails the attempt.
        return;
      }
      boolean isLeader = isToLeader();
      long size = WireSizes.of(reply);
      Runnable arrival =
          () -> {
            attempt.transfer.received(size - attempt.transfer.receivedBytes(), scheduler.nanos());
            if (reply instanceof Reply.Refused refused) {
              attempt.fail(Fault.of(Problem.of(refused)));
              return;
            }
            if (kind.writesKeys()) {
              answeredWrite(endpoint, isLeader);
            }
            attempt.outcome.tryComplete(reply);
          };
      down.stream(
          size,
          attempt::isPending,
          part -> deliver(() -> attempt.transfer.received(part, scheduler.nanos())),
          () -> deliver(arrival));
    }

    // ---- Watches

    private void open(Watch watch, WatchedKeys keys, long from) {
      open.put(watch.number, watch);
      control(
          watch, new Request.WatchOpen(watch.number, keys, from, false, WINDOW_BYTES, null, true));
    }

    private void control(Watch watch, Request request) {
      if (open.containsKey(watch.number)) {
        up.carry(
            WireSizes.of(request),
            () -> {},
            () -> {
              if (!isOver && isConnected()) {
                tell(request);
              }
            });
      }
    }

    @Override
    void told(WatchEvent event) {
      Watch watch = open.get(event.watch());
      if (watch != null) {
        carryBack(WireSizes.of(event), () -> watch.take(event));
      }
    }
  }
}
