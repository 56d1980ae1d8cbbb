package io.balsa.teststore;

import io.balsa.client.core.Scheduler;
import io.balsa.client.core.TestHooks;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.spi.InternalClient;
import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** One instance of an application in a test store: a client, with its state and its clocks. */
public final class Instance implements TestHooks, StoreTime {
  enum State {
    RUNNING,
    PAUSED,
    CRASHED,
    CLOSED
  }

  private final ControlledStore store;
  private final String name;
  private final Context context;
  private final Timers calendar;
  private final Timers renewals = new Timers(new ManualClock(0));
  private final Timers steps = new Timers(new ManualClock(0));
  // A context for each event loop on which the application has used the client, by that loop.
  private final Map<Object, Context> callers = new ConcurrentHashMap<>();
  private final InstanceLink link;
  private final InternalClient client;
  private volatile State state = State.RUNNING;
  private long pauseMillis; // How long the current pause will seem to have lasted.

  /** Creates an instance on the event loop of a context. Any thread. */
  Instance(ControlledStore store, String name, Context beside) {
    this.store = store;
    this.name = name;
    this.context = Contexts.create(beside.owner(), Contexts.eventLoop(beside));
    this.calendar = new Timers(store.time());
    this.link = new InstanceLink(store, this);
    Context handlers = Contexts.create(beside.owner(), Contexts.eventLoop(beside));
    Scheduler real = new VertxScheduler(context, handlers);
    this.client = InternalClient.over(new InstanceScheduler(this, real, null), link);
  }

  public InternalClient client() {
    return client;
  }

  String name() {
    return name;
  }

  Context context() {
    return context;
  }

  Activity activity() {
    return store.activity();
  }

  InstanceLink link() {
    return link;
  }

  State state() {
    return state;
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  boolean isGone() {
    return state == State.CRASHED || state == State.CLOSED;
  }

  // ---- Time

  Timers calendar() {
    return calendar;
  }

  Timers renewals() {
    return renewals;
  }

  Timers steps() {
    return steps;
  }

  @Override
  public long nanos() {
    return store.time().nanos();
  }

  /** Lets time pass in which the instance could not renew its leases. */
  void ageLeases(long millis) {
    renewals.clock().moveTo(renewals.clock().millis() + millis);
    renewals.runAllDue();
  }

  /** Runs the pacing timers now. In an outage they keep their pace, or retries would never end. */
  void hastenSteps() {
    if (isRunning() && !store.isInOutage()) {
      steps.runAllDue();
    }
  }

  // ---- Faults

  void pause() {
    state = State.PAUSED;
    pauseMillis = store.leases().endAllOf(this);
  }

  void resume() {
    state = State.RUNNING;
    ageLeases(pauseMillis); // A real process, too, looks at its clock before it hears any news.
    link.release();
  }

  /** Succeeds when the holders have been told, so that the caller can end their leases. */
  Future<Void> crash(String reason) {
    state = State.CRASHED;
    Future<Void> aborted = client.abort(reason);
    link.cut();
    return aborted;
  }

  void noteClose() {
    if (state != State.CRASHED) {
      state = State.CLOSED;
    }
  }

  // ---- Activity

  /** Notes a context on which the client runs handlers; null stands for none. Any thread. */
  void noteUse(Context caller) {
    // Work may block a worker or a virtual thread for as long as it likes.
    if (caller != null && caller.isEventLoopContext()) {
      callers.putIfAbsent(Contexts.eventLoop(caller), caller);
    }
  }

  /** Succeeds on the store's context, once each of the instance's event loops has had no task. */
  Future<Void> drained() {
    Future<Void> drained = drained(context);
    for (Context caller : callers.values()) {
      if (!Contexts.eventLoop(caller).equals(Contexts.eventLoop(context))) {
        drained = drained.compose(_ -> drained(caller));
      }
    }
    return drained;
  }

  private Future<Void> drained(Context loop) {
    Promise<Void> drained = Contexts.promise(activity().context());
    Contexts.whenWithoutTasks(loop, drained::tryComplete);
    return drained.future();
  }

  /** Stops waiting for the instance's work, whose end nobody can report any more. Any thread. */
  public void forgetWork() {
    activity().tasksOf(this).forEach(Activity.Task::cancel);
  }

  @Override
  public boolean hasExactCalendar() {
    return true;
  }

  @Override
  public void leaseKept(String leaseId, Future<?> givenUp) {
    activity().post(() -> store.leases().kept(leaseId, this));
    givenUp.onComplete(how -> activity().post(() -> store.leases().givenUp(leaseId, how.failed())));
  }

  @Override
  public Scheduler.Pending workBegan(
      String work, BooleanSupplier mustEnd, Predicate<Thread> runsOn) {
    return activity().begin(work, this, mustEnd, runsOn);
  }

  @Override
  public String toString() {
    return "instance '" + name + "'";
  }
}
