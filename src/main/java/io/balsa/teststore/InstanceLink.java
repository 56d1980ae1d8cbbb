package io.balsa.teststore;

import io.balsa.client.Condition;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backup;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Fault;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.MemberInspector;
import io.balsa.engine.request.Reply.LockPlace;
import io.balsa.engine.request.Request.LockWait.Until;
import io.balsa.internals.Contexts;
import io.balsa.protocol.Fields;
import io.balsa.protocol.RequestKind;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Carries one instance's calls and watches to the member. It holds them back in both directions
 * while the instance is paused, and refuses them in an outage or after a crash. Any thread may call
 * the methods of {@link Link}.
 */
final class InstanceLink implements Link {
  private static final int UNAVAILABLE = 503;
  private static final String NO_LEADER = "no leader is known: the test store has an outage";

  private final ControlledStore store;
  private final Instance instance;
  private final Set<Call<?>> calls = new LinkedHashSet<>(); // Those without an answer.
  private final Set<Watch> watches = new LinkedHashSet<>();
  private final List<Runnable> held = new ArrayList<>(); // What the end of a pause releases.

  InstanceLink(ControlledStore store, Instance instance) {
    this.store = store;
    this.instance = instance;
  }

  @Override
  public <T> Future<T> send(LinkCall<T> unread) {
    LinkCall<T> call = withFieldsRead(unread);
    return new Call<>(
            call.kind() == RequestKind.LOCK_WAIT ? call.remote().document().get() : null,
            call.effect(),
            call::needsQuorum,
            () -> store.leases().send(call))
        .start();
  }

  /** The caller may change its options as soon as {@link #send} has returned. */
  private static <T> LinkCall<T> withFieldsRead(LinkCall<T> call) {
    if (call.local() == null) {
      return call;
    }
    Fields fields = call.local().fields().get();
    return new LinkCall<>(
        call.kind(),
        call.effect(),
        call.remote(),
        new LinkCall.Local<>(() -> fields, call.local().result(), call.local().origin()),
        call.machine(),
        call.once(),
        call.deadline());
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    WatchOptions copy = new WatchOptions(options);
    Watch watch = new Watch(sink, copy.getFrom());
    return new Call<>(null, Effect.READ, () -> true, () -> watch.open(copy)).start();
  }

  @Override
  public Future<Backup> backup() {
    return store.member().backup();
  }

  @Override
  public Future<Membership> updateMember(String member, List<String> peerUrls) {
    return store.member().updateMember(member, peerUrls);
  }

  @Override
  public Optional<MemberInspector> memberInspector() {
    return store.member().memberInspector();
  }

  @Override
  public long timeoutMillis() {
    return store.member().timeoutMillis();
  }

  @Override
  public Future<Void> close() {
    Context caller = caller();
    Promise<Void> closed = Promise.promise();
    Runnable close =
        () -> {
          instance.noteClose();
          cut();
          store.activity().post(caller, closed::complete);
          store.lookAgain(); // The instance's event loop may end before it answers a look.
        };
    store.activity().post(close);
    return closed.future();
  }

  private Context caller() {
    instance.noteUse(Vertx.currentContext());
    return Objects.requireNonNullElse(Vertx.currentContext(), instance.context());
  }

  private void deliver(Context caller, Runnable action) {
    if (instance.state() == Instance.State.PAUSED) {
      held.add(() -> deliver(caller, action));
    } else {
      store.activity().post(caller, action);
    }
  }

  // ---- Faults

  /** Passes on what the pause has held back. */
  void release() {
    List<Runnable> released = List.copyOf(held);
    held.clear();
    released.forEach(Runnable::run);
  }

  /** Ends all calls and watches, because the instance has crashed or is closed. */
  void cut() {
    release();
    List.copyOf(calls).forEach(Call::cut);
    List.copyOf(watches).forEach(watch -> watch.cut("the client is closed"));
  }

  /** Ends the waits for locks and the watches, as a member does that has lost its quorum. */
  void loseQuorum() {
    waits().forEach(call -> call.fail(noLeader()));
    List.copyOf(watches).forEach(watch -> watch.cut(NO_LEADER));
  }

  private static RefusedException noLeader() {
    return ClientErrors.refused(UNAVAILABLE, ErrorKinds.NO_LEADER, NO_LEADER);
  }

  // ---- What the member owes

  private List<Call<?>> waits() {
    return calls.stream().filter(call -> call.isSent && call.lockWait != null).toList();
  }

  void requestProgress() {
    watches.forEach(watch -> watch.source.requestProgress());
  }

  /**
   * Returns whether all watches have reached the revision, and all waits have a reason to go on.
   */
  Future<Boolean> isCurrent(Future<Long> revision) {
    List<Future<Boolean>> blocked = waits().stream().map(call -> isBlocked(call.lockWait)).toList();
    return Future.all(blocked)
        .compose(_ -> revision)
        .map(
            now ->
                blocked.stream().allMatch(Future::result)
                    && watches.stream().allMatch(watch -> watch.revision >= now));
  }

  private Future<Boolean> isBlocked(JsonObject lockWait) {
    String key = lockWait.getString("key");
    long created = lockWait.getLong("createRevision");
    if (Until.GONE.name().equalsIgnoreCase(lockWait.getString("until"))) {
      Txn exists = new Txn().when(Condition.createRevisionIs(key, created));
      return store.member().send(LinkCalls.txn(exists)).map(TxnResult::succeeded);
    }
    boolean isQuestion = Until.KNOWN.name().equalsIgnoreCase(lockWait.getString("until"));
    return store
        .member()
        .send(LinkCalls.waitForLock(key, created, Until.KNOWN))
        .map(place -> !isQuestion && place.state() == LockPlace.State.BEHIND);
  }

  /** One request on its way to the member and back. */
  private final class Call<T> {
    private final JsonObject lockWait; // Null unless the member keeps the call until its turn.
    private final Effect effect;
    private final BooleanSupplier needsQuorum;
    private final Supplier<Future<T>> request;
    private final Context caller = caller();
    private final Promise<T> outcome = Promise.promise();
    private boolean isSent;

    Call(
        JsonObject lockWait,
        Effect effect,
        BooleanSupplier needsQuorum,
        Supplier<Future<T>> request) {
      this.lockWait = lockWait;
      this.effect = effect;
      this.needsQuorum = needsQuorum;
      this.request = request;
    }

    Future<T> start() {
      if (store.hasEnded()) {
        return Future.failedFuture(ClientErrors.closed());
      }
      store.activity().post(this::send);
      return outcome.future();
    }

    private void send() {
      calls.add(this);
      switch (instance.state()) {
        case PAUSED -> holdBack();
        case CRASHED, CLOSED -> cut();
        case RUNNING -> {
          if (store.isInOutage() && needsQuorum.getAsBoolean()) {
            fail(noLeader());
          } else {
            isSent = true;
            store.activity().count();
            (lockWait == null
                    ? store.activity().track("a call of " + instance, request)
                    : request.get())
                .onComplete(this::end);
          }
        }
      }
    }

    /** A test that waits for a call of an instance that only it can resume must not hang. */
    private void holdBack() {
      Runnable timeOut =
          () -> {
            calls.remove(this);
            String reason = instance + " of the test store is paused: resume it first";
            store.activity().post(caller, () -> outcome.fail(ClientErrors.timeout(reason)));
          };
      ScheduledFuture<?> timer =
          Contexts.schedule(
              store.activity().context(), timeoutMillis(), TimeUnit.MILLISECONDS, timeOut);
      held.add(
          () -> {
            if (timer.cancel(false)) {
              send();
            }
          });
    }

    void cut() {
      fail(Fault.closed(isSent && effect != Effect.READ).asException());
    }

    void fail(Throwable failure) {
      end(Future.failedFuture(failure));
    }

    private void end(AsyncResult<T> result) {
      if (calls.remove(this)) {
        deliver(caller, () -> outcome.handle(result));
      }
    }
  }

  /** One watch, between the member's link and the instance's sink. */
  private final class Watch implements OpenWatch, WatchSink {
    private final WatchSink sink;
    private final Context caller = caller();
    private OpenWatch source; // Null until the member has opened the watch.
    private long revision; // The instance needs no further change up to this revision.
    private long progressRevision = -1;
    private volatile boolean isClosed;

    Watch(WatchSink sink, long from) {
      this.sink = sink;
      this.revision = from - 1;
    }

    Future<OpenWatch> open(WatchOptions options) {
      return store
          .member()
          .watch(options, this)
          .compose(
              opened -> {
                source = opened;
                if (store.isInOutage() || instance.isGone()) { // That came during the opening.
                  opened.close();
                  return Future.failedFuture(noLeader());
                }
                watches.add(this);
                return Future.succeededFuture(this);
              });
    }

    void cut(String reason) {
      source.close();
      ended(reason);
    }

    @Override
    public void credit(long bytes) {
      source.credit(bytes);
    }

    @Override
    public void close() {
      isClosed = true;
      store
          .activity()
          .post(
              () -> {
                watches.remove(this);
                source.close();
              });
    }

    private void pass(Consumer<WatchSink> event) {
      if (watches.contains(this)) {
        deliver(
            caller,
            () -> {
              if (!isClosed) {
                event.accept(sink);
              }
            });
      }
    }

    private void passLast(Consumer<WatchSink> event) {
      pass(event);
      watches.remove(this);
    }

    @Override
    public void changed(WatchEvent event, long bytes) {
      pass(to -> to.changed(event, bytes));
    }

    /** Each look asks for a report, so a report without news must not count as an event. */
    @Override
    public void progress(long complete) {
      revision = Math.max(revision, complete);
      if (complete > progressRevision) {
        progressRevision = complete;
        pass(to -> to.progress(complete));
      }
    }

    @Override
    public void compacted(long compactRevision) {
      passLast(to -> to.compacted(compactRevision));
    }

    @Override
    public void slow(long resumeFrom) {
      passLast(to -> to.slow(resumeFrom));
    }

    @Override
    public void denied(RefusedException why) {
      passLast(to -> to.denied(why));
    }

    @Override
    public void ended(String reason) {
      passLast(to -> to.ended(reason));
    }
  }
}
