package io.balsa.client.link.local;

import io.balsa.bus.Addresses;
import io.balsa.bus.CallOrigin;
import io.balsa.bus.CollectedWatch;
import io.balsa.bus.Collector;
import io.balsa.bus.EventLoopPlacement;
import io.balsa.bus.ReplicaClient;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backup;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Fault;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LocalResults;
import io.balsa.client.link.MemberInspector;
import io.balsa.client.link.OnceKey;
import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.protocol.Fields;
import io.balsa.protocol.HexId;
import io.balsa.protocol.JsonTree;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.Requests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A member in the same Vert.x: requests go to its replica over the local event bus, all of one turn
 * of the event loop in one message. Keys, leases, locks, machines and events go between the
 * client's types and the engine's as {@code LocalFields} and {@link LocalResults}; administration
 * as documents.
 */
public final class LocalLink implements Link {
  private final Context home; // The replica's client is confined to it.
  private final HandOver toHome;
  private final ReplicaClient replica;
  private final Collector collector;
  private final long requestTimeoutMillis;
  private final Requests.Limits limits;
  private volatile boolean isClosed;
  private HandOver toCaller; // At home: to the context that was answered last.

  private LocalLink(
      Context home,
      ReplicaClient replica,
      ApiMemoryUsage apiMemoryUsage,
      long requestTimeoutMillis,
      Requests.Limits limits) {
    this.home = home;
    this.toHome = new HandOver(home);
    this.toCaller = toHome;
    this.replica = replica;
    this.collector = new Collector(home, replica, Collector.Limit.inProcess(), apiMemoryUsage);
    this.requestTimeoutMillis = requestTimeoutMillis;
    this.limits = limits;
  }

  /**
   * Opens a link to the member at these addresses, which must be running. It may do everything:
   * whoever can open it is in the member's own process. Its state is on the caller's event loop.
   *
   * @param requestBytesMax the longest value, and the most bytes of all values of a transaction
   */
  public static Future<LocalLink> open(
      Vertx vertx,
      Addresses addresses,
      ApiMemoryUsage apiMemoryUsage,
      long requestTimeoutMillis,
      int requestBytesMax) {
    Context home = EventLoopPlacement.onCallerLoop(vertx).newOwnContext();
    // The replica limits the operations of a transaction.
    Requests.Limits limits = new Requests.Limits(requestBytesMax, Integer.MAX_VALUE);
    Promise<LocalLink> opened = Promise.promise();
    home.runOnContext(
        none ->
            opened.complete(
                new LocalLink(
                    home,
                    ReplicaClient.trusted(vertx, addresses),
                    apiMemoryUsage,
                    requestTimeoutMillis,
                    limits)));
    return opened.future();
  }

  /** The context of its state. */
  public Context context() {
    return home;
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    Function<Fields, Requests.Asked> reader =
        fields -> Requests.read(call.kind(), fields, name(call.once()), limits);
    LinkCall.Local<T> local = call.local();
    return local == null
        ? administer(call.remote().document().get(), reader, call.effect())
            .map(call.remote().result())
        : ask(
            local.fields().get(),
            reader,
            call.effect(),
            call.deadline(),
            local.origin(),
            (asked, reply) -> local.result().apply(reply));
  }

  @Override
  public long timeoutMillis() {
    return requestTimeoutMillis;
  }

  @Override
  public Future<Membership> updateMember(String member, List<String> peerUrls) {
    JsonObject document = new JsonObject().put("member", member).put("peerUrls", peerUrls);
    return administer(document, Requests::memberUpdate, Effect.WRITE).map(Membership::new);
  }

  @Override
  public Future<Backup> backup() {
    return Future.succeededFuture(new LocalBackup(this::ask));
  }

  @Override
  public Optional<MemberInspector> memberInspector() {
    return Optional.of(new LocalMemberInspector(this));
  }

  /** The status document of another member. */
  Future<Buffer> statusOf(String member) {
    Context caller = Vertx.currentContext();
    Promise<Buffer> promise = Promise.promise();
    toHome.execute(
        () -> replica.statusOf(member).onComplete(done -> on(caller, () -> promise.handle(done))));
    return promise.future();
  }

  private Future<Reply> ask(Request request) {
    Context caller = Vertx.currentContext();
    Promise<Reply> promise = Promise.promise();
    toHome.execute(
        () ->
            send(request, Effect.READ, Deadline.NEVER, null, Function.identity(), caller, promise));
    return promise.future();
  }

  private Future<JsonObject> administer(
      JsonObject document, Function<Fields, Requests.Asked> reader, Effect effect) {
    return ask(
        Fields.local(document),
        reader,
        effect,
        Deadline.NEVER,
        CallOrigin.ofCaller(),
        (asked, reply) -> JsonTree.local(json -> asked.write(reply, json)));
  }

  private <T> Future<T> ask(
      Fields fields,
      Function<Fields, Requests.Asked> reader,
      Effect effect,
      Deadline deadline,
      CallOrigin origin,
      BiFunction<Requests.Asked, Reply, T> result) {
    Context caller = Vertx.currentContext();
    Promise<T> promise = Promise.promise();
    toHome.execute(
        () -> {
          try {
            Requests.Asked asked = reader.apply(fields);
            fields.end();
            send(
                asked.request(),
                effect,
                deadline,
                origin,
                reply -> result.apply(asked, reply),
                caller,
                promise);
          } catch (ProblemException e) {
            on(caller, () -> promise.fail(Fault.of(e.problem()).asException()));
          } catch (RuntimeException | Error e) {
            on(caller, () -> promise.fail(e));
          }
        });
    return promise.future();
  }

  /** The name of a write; null for none. */
  private static Once name(OnceKey once) {
    return once == null ? null : new Once(HexId.parse(once.session(), "session"), once.sequence());
  }

  /** Sends at home, and makes the result on the caller's context. */
  private <T> void send(
      Request request,
      Effect effect,
      Deadline deadline,
      CallOrigin origin,
      Function<Reply, T> result,
      Context caller,
      Promise<T> promise) {
    long millis = Math.min(requestTimeoutMillis, deadline.remainingMillis());
    if (millis <= 0) {
      on(caller, () -> promise.fail(ClientErrors.queuedTooLong()));
      return;
    }
    collector.callFrom(
        origin,
        request,
        millis,
        action -> on(caller, action),
        afterTurn(
            caller,
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                Fault fault = fault(refused);
                // A read has no effect, even if the member does not respond.
                promise.fail(effect == Effect.READ ? fault.asRefused() : fault.asException());
              } else {
                Future.succeededFuture(reply).map(result).onComplete(promise);
              }
            }));
  }

  /**
   * The collector keeps its turn until a handler returns. On a virtual thread, the application's
   * code may await another large result, which needs that turn, so it runs in a task of its own.
   */
  private static <T> Handler<T> afterTurn(Context caller, Handler<T> handler) {
    return caller != null && caller.threadingModel() == ThreadingModel.VIRTUAL_THREAD
        ? item -> caller.runOnContext(_ -> handler.handle(item))
        : handler;
  }

  private Fault fault(Reply.Refused refused) {
    return isClosed && refused.refusal() == Refusal.STOPPING
        ? Fault.closed(refused.unknown())
        : Fault.of(Problem.of(refused));
  }

  /** Called at home. Only the newest hand-over takes actions, which keeps them in order. */
  private void on(Context context, Runnable action) {
    if (context == null || context == home) {
      action.run();
    } else {
      if (!toCaller.leadsTo(context)) {
        toCaller = new HandOver(context);
      }
      toCaller.execute(action);
    }
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    Context caller = Vertx.currentContext();
    Promise<OpenWatch> opened = Promise.promise();
    WatchedKeys keys;
    try {
      Fields fields = Fields.local(options.toJson());
      keys = Requests.watched(fields);
      fields.number("from", 0, Long.MAX_VALUE, 0);
    } catch (ProblemException e) {
      return Future.failedFuture(Fault.of(e.problem()).asException());
    }
    Watch watch = new Watch(caller, options.getFrom(), sink, opened);
    toHome.execute(() -> watch.open(keys, options.isPrevious()));
    return opened.future();
  }

  @Override
  public Future<Void> close() {
    Promise<Void> closed = Promise.promise();
    Runnable close =
        () -> {
          isClosed = true;
          collector.close();
          replica.close().onComplete(closed);
        };
    if (toHome.isDead()) {
      close.run(); // No other thread uses the state, and callers on other event loops are waiting.
    } else {
      toHome.execute(close);
    }
    return closed.future();
  }

  /** Between the replica's client at home and a sink on another context. */
  private final class Watch implements OpenWatch {
    private final Context caller;
    private final long from;
    private final WatchSink sink;
    private final Promise<OpenWatch> opened;
    private CollectedWatch watch; // At home.
    private boolean closed; // On the caller's context.

    Watch(Context caller, long from, WatchSink sink, Promise<OpenWatch> opened) {
      this.caller = caller;
      this.from = from;
      this.sink = sink;
      this.opened = opened;
    }

    void open(WatchedKeys keys, boolean previous) {
      watch =
          collector.watch(
              keys,
              from,
              previous,
              action -> on(caller, action),
              afterTurn(caller, this::takeOrFail));
    }

    /** To go on after a failure would skip the event. */
    private void takeOrFail(WatchEvent event) {
      try {
        take(event);
      } catch (RuntimeException | Error e) {
        close();
        deny(Fault.undelivered(e));
      }
    }

    private void take(WatchEvent event) {
      if (closed) {
        return;
      }
      closed = event.isLast();
      if (event instanceof WatchEvent.Ended ended) {
        ended(ended);
        return;
      }
      opened.tryComplete(this); // The first event says that the watch is in place.
      LocalResults.deliver(event, sink);
    }

    private void ended(WatchEvent.Ended ended) {
      Fault fault = Fault.of(Problem.of(ended));
      if (!ended.isRetriable()) {
        deny(fault);
      } else if (!opened.tryFail(fault.asRefused())) {
        sink.ended(ended.reason());
      }
    }

    private void deny(Fault fault) {
      RefusedException why = fault.asRefused();
      if (!opened.tryFail(why)) {
        sink.denied(why);
      }
    }

    @Override
    public void credit(long bytes) {
      toHome.execute(() -> watch.credit(bytes));
    }

    @Override
    public void requestProgress() {
      toHome.execute(() -> watch.requestProgress());
    }

    @Override
    public void close() {
      closed = true;
      toHome.execute(() -> watch.close());
    }
  }
}
