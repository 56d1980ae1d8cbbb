package io.balsa.sim;

import static io.balsa.sim.ShutdownHistory.NEVER;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.client.Scope;
import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HoldRequest;
import io.balsa.client.scope.RoutineLoop;
import io.balsa.client.spi.InternalClient;
import io.balsa.sim.ShutdownHistory.Run;
import io.balsa.sim.ShutdownHistory.Stop;
import io.balsa.sim.ShutdownHistory.Task;
import io.balsa.sim.ShutdownHistory.Wait;
import io.balsa.sim.flaws.ShutdownFlaw;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulates an application that starts and stops work on one production client, and records the
 * outcome in a {@link ShutdownHistory}.
 */
final class ShutdownApplication {
  static final long TTL_SECONDS = 5;

  /** The methods that run work under a lock. */
  enum Kind {
    WITH_LOCK,
    WHILE_LEADING,
    JOB,
    JOB_WITH_TIMEOUT
  }

  /**
   * Describes a task. Either duration may be {@link ShutdownHistory#NEVER}.
   *
   * @param client the application's client, or one of its sessions
   * @param workMillis how long the work takes unless it is cancelled
   * @param stopMillis how long the work continues after its cancellation
   */
  record Spec(
      String name,
      Kind kind,
      BalsaClient client,
      SimVerticle verticle,
      long workMillis,
      long stopMillis) {}

  /** A task that has been started. Its routine is null if the task is a scoped call. */
  record Started(Spec spec, Task task, Routine routine) {}

  final String name;
  final BalsaClient client;
  final ShutdownHistory history = new ShutdownHistory();
  final List<Started> started = new ArrayList<>();
  long holderStopMillis =
      1; // How long the holder of the bare lock goes on once it is told to stop.
  private final ShutdownWorld world;
  private final ClientCluster cluster;
  private final LockOptions options = new LockOptions().setTtlSeconds(TTL_SECONDS);

  /**
   * Returns once the client holds a bare lock, which shares its lease with the tasks' locks.
   *
   * @param isInTransaction whether that lock is unlocked at once, and a transaction keeps it
   */
  ShutdownApplication(ShutdownWorld world, String name, boolean isInTransaction) {
    this.world = world;
    this.cluster = world.cluster;
    this.name = name;
    this.client = cluster.client();
    if (isInTransaction) {
      keepInTransaction();
    } else {
      BalsaLock lock = cluster.await(client.lock(name, options));
      holdUntil(lock.ended().otherwiseEmpty(), lock.key()).onSuccess(none -> lock.unlock());
    }
  }

  /** Reports the same events as the JDK API does for a lock inside a Spring transaction. */
  private void keepInTransaction() {
    HoldRequest request = InternalClient.of(client).lockRequest(name, /* isRead= */ false, options);
    Acquisition lock =
        cluster.await(request.acquire(/* isScoped= */ true, Promise.promise().future()));
    lock.joinTransaction();
    lock.letGo();
    lock.release();
    lock.endWork();
    holdUntil(lock.alarm(), lock.lock().key())
        .onSuccess(
            none -> {
              lock.endTransaction();
              lock.release();
            });
  }

  /** Records a holder. The result succeeds when that holder has stopped after its notification. */
  private Future<Void> holdUntil(Future<Void> notified, String key) {
    Task holder = new Task(name + "-holder", /* isBare= */ true);
    Run run = new Run(holder, world.observe(key));
    holder.runs.add(run);
    history.tasks.add(holder);
    return notified
        .compose(
            none -> {
              run.notifiedMillis = cluster.millis();
              return after(holderStopMillis);
            })
        .onSuccess(none -> run.endedMillis = cluster.millis());
  }

  // ---- Starting work

  void start(Spec spec) {
    Task task = new Task(spec.name(), /* isBare= */ false);
    history.tasks.add(task);
    started.add(new Started(spec, task, spec.verticle().call(() -> call(spec, task))));
  }

  private Routine call(Spec spec, Task task) {
    BalsaClient owner = spec.client();
    JobOptions job = new JobOptions().setPeriodMillis(10_000).setTtlSeconds(TTL_SECONDS);
    return switch (spec.kind()) {
      case WITH_LOCK -> {
        owner.withLock(spec.name(), options, held -> work(spec, task, held.key(), held.ended()));
        yield null;
      }
      case WHILE_LEADING ->
          owner
              .election(spec.name())
              .whileLeading(Buffer.buffer(name), options, scope -> work(spec, task, scope));
      case JOB -> owner.job(spec.name(), job).schedule(run -> work(spec, task, run));
      case JOB_WITH_TIMEOUT ->
          owner
              .job(spec.name(), job.setTimeoutMillis(4_000))
              .schedule(run -> work(spec, task, run));
    };
  }

  private Future<Void> work(Spec spec, Task task, Scope scope) {
    return work(spec, task, scope.held().key().toString(), scope.cancelled());
  }

  private Future<Void> work(Spec spec, Task task, String key, Future<Void> cancelled) {
    Run run = new Run(task, world.observe(key));
    task.runs.add(run);
    Promise<Void> done = Promise.promise();
    after(spec.workMillis())
        .onComplete(
            none -> {
              if (!cancelled.isComplete()) {
                done.tryComplete();
              }
            });
    cancelled.onComplete(
        none -> {
          run.notifiedMillis = cluster.millis();
          after(spec.stopMillis()).onComplete(over -> done.tryComplete());
        });
    return done.future().andThen(none -> run.endedMillis = cluster.millis());
  }

  private Future<Void> after(long millis) {
    return millis == NEVER ? Promise.<Void>promise().future() : cluster.delay(millis);
  }

  // ---- Stopping work

  /** Does to the client what {@code BalsaMember.announceStop()} does. */
  void announceStop() {
    noteShutdown();
    beginShutdown();
  }

  Future<Void> closeRoutine(Started routine) {
    return await(Stop.CLOSE_ROUTINE, List.of(routine.task()), routine.routine()::close);
  }

  /** Stops a routine as {@code RoutineGroup.suspend()} does. A new routine resumes the work. */
  Future<Void> suspend(Started routine) {
    if (world.flaw == ShutdownFlaw.GUESSES_FROM_A_SUSPENSION) {
      beginShutdown();
    }
    RoutineLoop loop = (RoutineLoop) routine.routine();
    return await(Stop.SUSPEND, List.of(routine.task()), loop::stopWork);
  }

  Future<Void> undeploy(SimVerticle verticle) {
    List<Task> tasks = tasks(spec -> spec.verticle().equals(verticle));
    tasks.forEach(task -> task.undeployedMillis = cluster.millis());
    return await(Stop.UNDEPLOY, tasks, verticle::undeploy);
  }

  Future<Void> closeSession(BalsaClient session) {
    List<Task> tasks = tasks(spec -> spec.client().equals(session));
    return await(Stop.CLOSE_SESSION, tasks, session::close).andThen(none -> noteClosed(tasks));
  }

  Future<Void> closeClient() {
    noteShutdown();
    return await(Stop.CLOSE_CLIENT, history.tasks, client::close)
        .andThen(
            none -> {
              history.closedMillis = cluster.millis();
              noteClosed(history.tasks);
            });
  }

  private List<Task> tasks(Predicate<Spec> filter) {
    return started.stream().filter(each -> filter.test(each.spec())).map(Started::task).toList();
  }

  /** Makes and records a call that stops the tasks. The result succeeds when the call returns. */
  private Future<Void> await(Stop stop, List<Task> tasks, Supplier<Future<Void>> call) {
    long now = cluster.millis();
    Wait wait = new Wait(stop, tasks, now, history.shutdownMillis != NEVER);
    history.waits.add(wait);
    tasks.forEach(task -> task.cancelledMillis = Math.min(task.cancelledMillis, now));
    return call.get()
        .andThen(
            outcome -> {
              wait.returnedMillis = cluster.millis();
              wait.hasFailed = outcome.failed();
              boolean hasTimedOut = wait.runs().stream().anyMatch(run -> run.endedMillis == NEVER);
              if (hasTimedOut && world.flaw == ShutdownFlaw.GUESSES_FROM_A_TIMEOUT) {
                beginShutdown();
              }
            })
        .otherwiseEmpty();
  }

  private void beginShutdown() {
    InternalClient.of(client).calls().shutdown().begin();
  }

  private void noteShutdown() {
    history.shutdownMillis = Math.min(history.shutdownMillis, cluster.millis());
  }

  private void noteClosed(List<Task> tasks) {
    tasks.forEach(task -> task.closedMillis = Math.min(task.closedMillis, cluster.millis()));
  }
}
