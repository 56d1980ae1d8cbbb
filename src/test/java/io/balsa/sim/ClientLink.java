package io.balsa.sim;

import io.balsa.client.ErrorKinds;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LocalResults;
import io.balsa.client.link.OnceKey;
import io.balsa.client.link.RemoteLink;
import io.balsa.client.link.RepeatedCall;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.protocol.Fields;
import io.balsa.protocol.HexId;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The shipped retries and failover over simulated connections. Each endpoint is a load balancer,
 * which gives a new connection to any member that runs.
 */
final class ClientLink extends RemoteLink {
  static final long TIMEOUT_MILLIS = 3_000;

  static final int STALL_MILLIS_MAX = 9_000;
  private static final int ENDPOINTS = 2;
  private static final long WINDOW_BYTES = 4 << 10;
  private static final Requests.Limits LIMITS = new Requests.Limits(1 << 20, 128);

  private final Timeline timeline;
  private final ClientScheduler scheduler;
  private final String name;
  private final long seed;
  private final boolean meetsOldMembers;
  private final List<Connection> connections = new ArrayList<>();
  private final Pipe up = new Pipe();
  private final Pipe down = new Pipe();
  private long oneWayNanos;
  private long bytesPerSecond; // 0 for unlimited.
  private long messages;
  private long bytes;
  private int connectionsCut;
  private int current;
  private long watches;
  private long requestsStalledUntil;
  private long answersStalledUntil;
  private long nextDelayNanos;

  /**
   * Without a cluster yet.
   *
   * @param meetsOldMembers whether the requests that came after release 0.2.0 are refused
   */
  ClientLink(
      Timeline timeline,
      ClientScheduler scheduler,
      String name,
      long seed,
      boolean meetsOldMembers) {
    this(timeline, scheduler, name, seed, meetsOldMembers, TIMEOUT_MILLIS);
  }

  /** The same with another request timeout. */
  ClientLink(
      Timeline timeline,
      ClientScheduler scheduler,
      String name,
      long seed,
      boolean meetsOldMembers,
      long timeoutMillis) {
    super(() -> scheduler, timeoutMillis);
    this.timeline = timeline;
    this.name = name;
    this.seed = seed;
    this.scheduler = scheduler;
    this.meetsOldMembers = meetsOldMembers;
  }

  /** From now on its endpoints lead to this cluster. */
  void connectTo(Simulation world) {
    connections.clear();
    for (int i = 0; i < ENDPOINTS; i++) {
      connections.add(new Connection(world, name + "/" + i, seed + i));
      world.add(connections.get(i));
    }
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

    void carry(long size, Runnable arrival) {
      messages++;
      bytes += size;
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

  void cut() {
    connections.forEach(Connection::replace);
  }

  // ---- Calls

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    if (meetsOldMembers && isNew(call)) {
      return Future.failedFuture(ClientErrors.refused(404, ErrorKinds.ROUTE_NOT_FOUND, "too old"));
    }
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
    return repeat(
            call.effect(),
            call.deadline(),
            ENDPOINTS,
            false,
            limitMillis -> {
              Attempt<Reply> attempt = new Attempt<>(limitMillis);
              attempt.via.send(request, memberMillis(limitMillis), attempt);
              return attempt;
            })
        .map(call.local().result());
  }

  private static boolean isNew(LinkCall<?> call) {
    return call.kind() == RequestKind.ADD
        || call.kind() == RequestKind.LOCK_WAIT
        || (call.kind() == RequestKind.TXN
            && call.remote()
                .document()
                .get()
                .getJsonArray("compare", new JsonArray())
                .encode()
                .contains("\"prefix\""));
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    KeyRange keys = Requests.watched(Fields.local(options.toJson()));
    return repeat(
        Effect.READ,
        Deadline.NEVER,
        ENDPOINTS,
        false,
        limitMillis -> {
          Attempt<OpenWatch> attempt = new Attempt<>(limitMillis);
          attempt.via.open(new Watch(attempt, sink), keys, options.getFrom());
          return attempt;
        });
  }

  @Override
  public Runnable failover() {
    Connection asked = connections.get(current);
    return () -> leave(asked);
  }

  private void leave(Connection connection) {
    if (connections.get(current).equals(connection)) {
      current = (current + 1) % ENDPOINTS;
    }
  }

  /** Runs on the client what a member has sent. */
  private void receive(Runnable action) {
    timeline.at(answersStalledUntil, () -> scheduler.later(action));
  }

  private final class Attempt<T> implements RepeatedCall.Attempted<T> {
    private final Connection via = connections.get(current);
    private final Promise<T> outcome = Promise.promise();

    Attempt(long limitMillis) {
      scheduler.after(
          limitMillis,
          () -> {
            if (fail(Fault.timeout("no response")) && limitMillis >= timeoutMillis() / 4) {
              connectionsCut++;
              via.replace();
            }
          });
    }

    boolean fail(Fault fault) {
      if (!outcome.future().isComplete() && fault.leavesEndpoint()) {
        leave(via);
      }
      return outcome.tryFail(new FaultException(fault));
    }

    @Override
    public Future<T> outcome() {
      return outcome.future();
    }

    @Override
    public void close() {
      fail(Fault.closed(true));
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
        end(ended.reason());
      } else if (!isClosed) {
        attempt.outcome.tryComplete(this);
        if (!isClosed) {
          isClosed = event.isLast();
          LocalResults.deliver(event, sink);
        }
      }
    }

    void end(String reason) {
      if (!isClosed) {
        close();
        if (!attempt.fail(Fault.lost(reason))) {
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

  private final class Connection extends SimClient {
    private final Map<Long, Watch> open = new TreeMap<>();

    Connection(Simulation world, String name, long seed) {
      super(world, name, seed);
    }

    @Override
    void begin() {
      connect();
    }

    private boolean reconnect() {
      if (isConnected()) {
        return true;
      }
      disconnected();
      return connect();
    }

    /** A request that is late still arrives, though its attempt is over. */
    void send(Request request, long timeoutMillis, Attempt<Reply> attempt) {
      up.carry(WireSizes.of(request), () -> arrive(request, timeoutMillis, attempt));
    }

    private void arrive(Request request, long timeoutMillis, Attempt<Reply> attempt) {
      long arrival = Math.max(timeline.now(), requestsStalledUntil);
      if (request instanceof Request.Write write && write.once() != null) {
        arrival += nextDelayNanos;
        nextDelayNanos = 0;
      }
      timeline.at(
          arrival,
          () -> {
            if (reconnect()) {
              ask(request, timeoutMillis, reply -> carryBack(attempt, reply));
            } else {
              receive(() -> attempt.fail(Fault.notSent("no member runs")));
            }
          });
    }

    private void carryBack(Attempt<Reply> attempt, Reply reply) {
      if (reply == null) {
        receive(() -> attempt.fail(Fault.lost("the connection broke")));
      } else {
        down.carry(WireSizes.of(reply), () -> receive(() -> answer(attempt, reply)));
      }
    }

    private void answer(Attempt<Reply> attempt, Reply reply) {
      if (reply instanceof Reply.Refused refused) {
        attempt.fail(Fault.of(Problem.of(refused)));
      } else {
        attempt.outcome.tryComplete(reply);
      }
    }

    void open(Watch watch, KeyRange keys, long from) {
      if (reconnect()) {
        open.put(watch.number, watch);
        control(
            watch,
            new Request.WatchOpen(watch.number, keys, from, false, WINDOW_BYTES, null, true));
      } else {
        receive(() -> watch.end("no member runs"));
      }
    }

    void control(Watch watch, Request request) {
      if (isConnected() && open.containsKey(watch.number)) {
        up.carry(
            WireSizes.of(request),
            () -> {
              if (isConnected()) {
                tell(request);
              }
            });
      }
    }

    @Override
    void told(WatchEvent event) {
      Watch watch = open.get(event.watch());
      if (watch != null) {
        down.carry(WireSizes.of(event), () -> receive(() -> watch.take(event)));
      }
    }

    void replace() {
      disconnect();
      disconnected();
    }

    @Override
    void disconnected() {
      open.values().forEach(watch -> receive(() -> watch.end("the connection broke")));
      open.clear();
    }
  }
}
