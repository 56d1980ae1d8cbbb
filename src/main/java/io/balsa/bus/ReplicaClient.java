package io.balsa.bus;

import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.Trace;
import io.balsa.internals.Contexts;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client of the replica in the same JVM, for one verticle: it sends all requests of one turn of
 * the event loop as one message. Confined to the context that made it.
 */
public final class ReplicaClient {
  private static final long PROGRESS_MILLIS_MAX = 500;

  /** The failure code of {@link #statusOf} for a member that the cluster does not have. */
  public static final int NO_SUCH_MEMBER = 404;

  /** The failure code of {@link #statusOf} for a member that does not answer. */
  public static final int NO_ANSWER = 504;

  private static final AtomicLong NUMBERS = new AtomicLong();

  private final Vertx vertx;
  private final Context context;
  private final Credentials usual;
  private final CallTracer tracer; // Null if nothing is traced.
  private final String replica;
  private final ReplicaProxy replicaProxy; // Null unless the member is managed.
  private final String peerStatus;
  private final String answers;
  private final MessageConsumer<Object> consumer;
  private final Map<Long, Promise<Reply>> waiting = new HashMap<>();
  private final Map<Long, Handler<WatchEvent>> watches = new HashMap<>();
  private List<Call> turn = new ArrayList<>();
  private Answers.Header header;
  private int writeShare = Answers.ANY_NUMBER;
  private Future<Reply> ping; // Null before the first.
  private Watch probes; // Null unless this client answers probes.
  private Watch unannounced; // The same, until the replica learns of it with the first watch.
  private long nextNumber;
  private boolean isAbandoned;

  /**
   * A client whose requests are those of nobody in particular, where they do not say whose they
   * are. Must be called on the event-loop context that it will be used from.
   */
  public ReplicaClient(Vertx vertx, Addresses addresses) {
    this(vertx, addresses, Credentials.NOBODY);
  }

  /** The same for code that may do everything, on nobody else's behalf. */
  public static ReplicaClient trusted(Vertx vertx, Addresses addresses) {
    return new ReplicaClient(vertx, addresses, Credentials.TRUSTED);
  }

  private ReplicaClient(Vertx vertx, Addresses addresses, Credentials usual) {
    this.vertx = vertx;
    this.usual = usual;
    this.tracer = CallTracer.of(vertx);
    this.context = vertx.getOrCreateContext();
    this.replica = addresses.replica();
    this.replicaProxy = addresses.replicaProxy();
    this.peerStatus = addresses.peerStatus();
    this.answers = addresses.answers(NUMBERS.incrementAndGet());
    this.consumer = QuietConsumer.of(vertx, answers, this::receive);
  }

  /**
   * Asks the replica. The future always succeeds: a refusal is a reply.
   *
   * @param timeoutMillis after which the replica answers with {@link Reply.Refused}
   */
  public Future<Reply> call(Request request, long timeoutMillis) {
    return call(request, timeoutMillis, usual);
  }

  /** The same for somebody. */
  public Future<Reply> call(Request request, long timeoutMillis, Credentials by) {
    return call(request, timeoutMillis, by, 0);
  }

  /**
   * The same for one of several clients, which take turns.
   *
   * @param client a number of its own for each
   */
  public Future<Reply> call(Request request, long timeoutMillis, Credentials by, long client) {
    return call(request, timeoutMillis, by, client, null);
  }

  /**
   * Asks the replica on behalf of code that ran on another context.
   *
   * @param origin null to continue the trace of the current context, if it has one
   */
  Future<Reply> call(
      Request request, long timeoutMillis, Credentials by, long client, CallOrigin origin) {
    if (isAbandoned) {
      return Future.succeededFuture(new Reply.Refused(Refusal.STOPPING, "the client is closed"));
    }
    Promise<Reply> promise = Promise.promise();
    long number = ++nextNumber;
    waiting.put(number, promise);
    Trace trace = tracer == null ? null : tracer.begin(request, origin, promise.future());
    enqueue(new Call(number, client, timeoutMillis, request, by, trace));
    return promise.future();
  }

  /**
   * Opens a watch whose events come to {@code handler} in order; one of the ending kinds is the
   * last. A large revision comes as {@link WatchEvent.Part}s.
   *
   * @param creditBytes how much may come before {@link Watch#credit} is called
   * @param parts measures such a revision; null for a watch of one key
   * @param needsLeader see {@link Request.WatchOpen}
   */
  public Watch watch(
      WatchedKeys keys,
      long startRevision,
      boolean previous,
      long creditBytes,
      ChangeBytes parts,
      boolean needsLeader,
      Credentials by,
      Handler<WatchEvent> handler) {
    if (unannounced != null) {
      unannounced.credit(0);
      unannounced = null;
    }
    long number = ++nextNumber;
    watches.put(number, handler);
    enqueue(
        new Call(
            number,
            0,
            new Request.WatchOpen(
                number, keys, startRevision, previous, creditBytes, parts, needsLeader),
            by));
    return new Watch(number);
  }

  /**
   * Lets the replica dispatch new revisions at the pace of this event loop. Only for a loop whose
   * handlers never wait for a client; see {@link WatchEvent.Probe}.
   */
  public void answerProbes() {
    Watch all = new Watch(WatchEvent.Probe.WATCH);
    Runnable answer = () -> all.credit(0);
    // Unlike a task, a timer runs only after the writes and flushes that the events have caused.
    watches.put(all.number, probe -> Contexts.schedule(context, 0, TimeUnit.NANOSECONDS, answer));
    probes = all;
    unannounced = all;
  }

  /** Completes when the replica has shown that it runs. Callers share the question under way. */
  public Future<?> ping() {
    if (ping == null || ping.isComplete()) {
      ping = call(new Request.RootCheck(), 0, Credentials.TRUSTED);
    }
    return ping;
  }

  /**
   * Requests a progress report for every open watch. An API calls this before it stops, so that a
   * quiet watch does not resume at a revision that has been compacted since its last report.
   *
   * @return succeeds when the watches that are up to date have their reports, or after a short time
   *     if the replica does not respond
   */
  public Future<Void> reportProgress() {
    List<Long> open =
        watches.keySet().stream().filter(number -> number != WatchEvent.Probe.WATCH).toList();
    if (open.isEmpty()) {
      return Future.succeededFuture();
    }
    open.forEach(number -> new Watch(number).progress());
    Promise<Void> reported = Promise.promise();
    long timer = vertx.setTimer(PROGRESS_MILLIS_MAX, late -> reported.tryComplete());
    // The reports come in the same batch as this reply at the latest, but are delivered after it.
    call(new Request.RootCheck(), 0, Credentials.TRUSTED)
        .onComplete(reply -> context.runOnContext(none -> reported.tryComplete()));
    return reported.future().andThen(done -> vertx.cancelTimer(timer));
  }

  /**
   * The status of another member, as it tells it itself; fails with the reason.
   *
   * @param member an id in hexadecimal, or a name
   */
  public Future<Buffer> statusOf(String member) {
    return vertx.eventBus().<Buffer>request(peerStatus, member, Addresses.LOCAL).map(Message::body);
  }

  /** The user of the requests that name none. */
  Credentials usual() {
    return usual;
  }

  /** What came with the newest replies; null before the first. */
  public Answers.Header header() {
    return header;
  }

  /** The {@link Answers#writeShare} of the newest replies. */
  public int writeShare() {
    return writeShare;
  }

  /** Answers all calls under way with an unknown outcome, and refuses later ones. */
  void abandon() {
    isAbandoned = true;
    List<Promise<Reply>> unanswered = List.copyOf(waiting.values());
    waiting.clear();
    Reply lost =
        new Reply.Refused(
            Refusal.STOPPING, true, "the client was closed before the member responded");
    unanswered.forEach(promise -> promise.complete(lost));
  }

  /** Tells the replica that nobody waits here any more. */
  public Future<Void> close() {
    send(new ReplicaInput.ClientGone(answers));
    return consumer.unregister();
  }

  private void enqueue(Call call) {
    if (turn.isEmpty()) {
      context.runOnContext(none -> flush());
    }
    turn.add(call);
  }

  private void flush() {
    List<Call> calls = turn;
    turn = new ArrayList<>();
    send(new ReplicaInput.Calls(answers, calls, System.nanoTime()));
  }

  private void send(ReplicaInput input) {
    if (replicaProxy == null) {
      Addresses.send(vertx, replica, input);
    } else {
      replicaProxy.submit(input);
    }
  }

  private void receive(Object message) {
    take(message instanceof ReplicaProxy.ReplicaLost lost ? inPlaceOf(lost) : (Answers) message);
  }

  /** The answers that a failed replica owes. */
  private Answers inPlaceOf(ReplicaProxy.ReplicaLost lost) {
    unannounced = probes;
    String reason = "the member has failed: " + lost.reason();
    Reply unknown = new Reply.Refused(Refusal.STOPPING, true, reason);
    return new Answers(
        header == null ? ReplicaProxy.NO_MEMBER : header,
        waiting.keySet().stream()
            .filter(number -> number <= lost.lastNumber())
            .map(number -> new Answers.Answer(number, unknown))
            .toList(),
        watches.keySet().stream()
            .filter(number -> number <= lost.lastNumber() && number != WatchEvent.Probe.WATCH)
            .<WatchEvent>map(number -> new WatchEvent.Ended(number, reason))
            .toList());
  }

  private void take(Answers batch) {
    if (header != null && header.memberId() != batch.header().memberId()) {
      unannounced = probes; // To the new replica of a managed member.
    }
    header = batch.header();
    writeShare = batch.writeShare();
    for (Answers.Answer answer : batch.answers()) {
      Promise<Reply> promise = waiting.remove(answer.number());
      Reply reply = answer.reply();
      if (reply instanceof Reply.Held held) { // The request leaves after this turn.
        reply = held.reply();
        call(new Request.AnswerClose(held.answer()), 0, Credentials.TRUSTED);
      }
      if (promise != null) {
        try {
          promise.complete(reply);
        } catch (RuntimeException | Error e) { // The rest of the batch is for other callers.
          report(e);
        }
      }
    }
    for (WatchEvent event : batch.events()) {
      Handler<WatchEvent> handler =
          event.isLast() ? watches.remove(event.watch()) : watches.get(event.watch());
      if (handler != null) {
        deliver(event, handler);
      }
    }
  }

  /** A watch whose handler fails has missed an event, so it must not go on. */
  private void deliver(WatchEvent event, Handler<WatchEvent> handler) {
    try {
      handler.handle(event);
    } catch (RuntimeException | Error e) {
      report(e);
      if (watches.containsKey(event.watch())) {
        new Watch(event.watch()).close();
        String reason = "the member failed to deliver an event: " + e.getClass().getName();
        deliver(new WatchEvent.Ended(event.watch(), reason), handler);
      }
    }
  }

  private void report(Throwable failure) {
    Contexts.reportException(context, failure);
  }

  /** An open watch. */
  public final class Watch implements WatchHandle {
    private final long number;

    private Watch(long number) {
      this.number = number;
    }

    @Override
    public void credit(long bytes) {
      if (watches.containsKey(number)) {
        enqueue(new Call(++nextNumber, 0, new Request.WatchCredit(number, bytes)));
      }
    }

    /** Asks how far the watch is: progress is told as soon as it has all changes it wants. */
    public void progress() {
      if (watches.containsKey(number)) {
        enqueue(new Call(++nextNumber, 0, new Request.WatchProgress(number)));
      }
    }

    @Override
    public void close() {
      if (watches.remove(number) != null) {
        enqueue(new Call(++nextNumber, 0, new Request.WatchClose(number)));
      }
    }
  }
}
