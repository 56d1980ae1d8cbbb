package io.balsa.client.scope;

import io.balsa.client.LockOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lock.HeldLock;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Works one instance's share of the partitions. One {@link RoutineLoop} keeps the instance's {@link
 * PartitionPresence}, which tells the share. Each partition of the share has a further loop, which
 * takes that partition's lock and runs the work.
 *
 * <p>The loops end independently. A stopping instance therefore gives up its share at once, and
 * work that ignores its cancellation keeps only its own partition.
 *
 * <p>The methods of {@link ClientRoutine} may be called from any thread. All other state is
 * confined to the client's scheduler.
 */
final class PartitionRoutine implements ClientRoutine {
  private final QueuePartitions partitions;
  private final LockOptions options;
  private final Function<? super OwnedScope, ? extends Future<?>> work;
  private final ClientContext clientContext;
  private final Scheduler caller;
  private final CountBarrier barrier;
  private final UnworkedPartitions unworked;
  // A loop stays here until its work has ended, so that two runs of a partition never overlap.
  private final Map<Integer, RoutineLoop> loops = new ConcurrentSkipListMap<>();
  private final Promise<Void> stopRequested = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private volatile RoutineLoop presenceLoop;
  private BitSet share = new BitSet();

  /** Creates the routine. Must be called by the application, on whose context the work runs. */
  PartitionRoutine(
      QueuePartitions partitions,
      LockOptions options,
      Function<? super OwnedScope, ? extends Future<?>> work) {
    this.partitions = partitions;
    this.options = options;
    this.work = work;
    this.clientContext = partitions.watches().channel().context();
    this.caller = clientContext.schedulerOfCaller();
    this.barrier =
        new CountBarrier(partitions.watches().channel(), partitions.keys(), partitions.count());
    this.unworked = new UnworkedPartitions(clientContext.scheduler(), partitions.name());
  }

  /** Joins the other instances. Must be called by the application, once. */
  void start() {
    presenceLoop =
        partitions
            .scopes()
            .repeat(logName(), caller, options.getTtlSeconds(), this::attach, this::attend);
  }

  private String logName() {
    return "partitions=" + partitions.name();
  }

  private void attach(RoutineLoop loop) {
    presenceLoop = loop;
    Runnable forget = partitions.scopes().report(unworked);
    loop.onStop(
        () -> {
          forget.run();
          unworked.close();
          if (stopRequested.tryComplete()) { // The verticle or the client is ending.
            List.copyOf(loops.values()).forEach(RoutineLoop::stop);
          }
        });
    loop.ended().onComplete(none -> endIfIdle());
  }

  private boolean isEnding() {
    return stopRequested.future().isComplete() || presenceLoop.isEnding();
  }

  // ---- The share

  private Future<Long> attend(Acquisition call) {
    return lock(partitions.keys().presences(partitions.count()), HolderLimit.READERS, call)
        .compose(
            presence ->
                new PartitionPresence(partitions, presence, unworked, this::follow)
                    .until(call.cancelled())
                    .andThen(none -> follow(new BitSet()))
                    .eventually(presence::unlock))
        .map(RoutineLoop.PAUSE_MILLIS);
  }

  private Future<HeldLock> lock(String prefix, int holders, Acquisition call) {
    return partitions.locks().lock(() -> prefix, holders, options, call.cancelled());
  }

  private void follow(BitSet next) {
    if (isEnding()) {
      return;
    }
    BitSet changed = share;
    changed.xor(next);
    share = next;
    for (int partition : changed.stream().toArray()) {
      RoutineLoop loop = loops.get(partition);
      if (loop == null) {
        startIfAssigned(partition);
      } else {
        loop.stop(); // If the partition has come back, the end of this loop starts another.
      }
    }
  }

  private void startIfAssigned(int partition) {
    if (!share.get(partition) || isEnding()) {
      return;
    }
    RoutineLoop loop =
        partitions
            .scopes()
            .loop(
                logName() + " partition=" + partition,
                caller,
                options.getTtlSeconds(),
                call -> own(partition, call));
    loops.put(partition, loop);
    loop.ended()
        .onComplete(
            none -> {
              loops.remove(partition);
              startIfAssigned(partition);
              endIfIdle();
            });
    loop.start();
  }

  private Future<Long> own(int partition, Acquisition call) {
    String prefix = partitions.keys().owners(partitions.count(), partition);
    return lock(prefix, HolderLimit.EXCLUSIVE, call)
        .map(lock -> new OwnedScope(clientContext, call, lock, partition))
        .compose(
            scope -> barrier.await(scope).compose(none -> run(scope)).eventually(scope::release))
        .map(RoutineLoop.PAUSE_MILLIS);
  }

  private Future<?> run(OwnedScope scope) {
    unworked.began(scope.partition());
    return scope
        .run(caller, () -> work.apply(scope).mapEmpty())
        .andThen(none -> unworked.ended(scope.partition()));
  }

  // ---- The end

  private void endIfIdle() {
    if (presenceLoop.ended().isComplete() && loops.isEmpty()) {
      ended.tryComplete();
    }
  }

  /** Runs the action as soon as the routine is told to stop, without waiting for its work. */
  void onStop(Runnable action) {
    stopRequested.future().onComplete(none -> action.run());
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  @Override
  public Future<Void> stopWork() {
    return stopEach(RoutineLoop::stopWork);
  }

  @Override
  public Future<Void> stopOtherWork(Thread worker) {
    return stopEach(loop -> loop.runsOn(worker) ? loop.stopOtherWork(worker) : loop.stopWork());
  }

  @Override
  public Future<Void> close() {
    if (loops.values().stream().noneMatch(loop -> loop.runsOn(Thread.currentThread()))) {
      return stopEach(RoutineLoop::close);
    }
    return stopEach( // The work would wait for itself.
        loop -> {
          loop.stop();
          return Future.succeededFuture();
        });
  }

  private Future<Void> stopEach(Function<RoutineLoop, Future<Void>> stop) {
    stopRequested.tryComplete();
    return clientContext.release(
        () -> {
          List<RoutineLoop> all =
              Stream.concat(Stream.of(presenceLoop), loops.values().stream()).toList();
          return Future.join(all.stream().map(stop).toList()).mapEmpty();
        });
  }
}
