package io.balsa.client.core;

import io.balsa.client.BalsaException;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.impl.future.FutureBase;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One caller's view of a long-lived future, such as the end of a lease. The long-lived future
 * refers to the view only while the view has listeners, so a view that is merely polled is garbage.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // Listeners must not run under a lock.
public final class LazyFuture<T> extends AwaitableFuture<T> {
  private final FutureBase<T> source;
  private final Scheduler scheduler;
  private final Throwable site; // Null if the caller is on an event loop.
  // Invariant: the link is a listener of the source once for each element of the list.
  private final Completable<T> link = this::deliver;
  private final List<Completable<? super T>> listeners = new ArrayList<>(0); // Guarded by this.

  private LazyFuture(
      FutureBase<T> source, ContextInternal caller, Scheduler scheduler, Throwable site) {
    super(caller);
    this.source = source;
    this.scheduler = scheduler;
    this.site = site;
  }

  /** Returns the source's outcome on the caller's context, with the caller's stack trace. */
  static <T> Future<T> ofCaller(Future<T> source, Scheduler scheduler) {
    Throwable site = Context.isOnEventLoopThread() ? null : new Throwable();
    return new LazyFuture<>((FutureBase<T>) source, ContextInternal.current(), scheduler, site);
  }

  /** Adds a listener to a future. Any thread may cancel the result to remove the listener. */
  public static <T> Scheduler.Pending listen(Future<T> future, Completable<T> listener) {
    FutureBase<T> removable = (FutureBase<T>) future;
    removable.addListener(listener);
    return () -> removable.removeListener(listener);
  }

  @Override
  public void addListener(Completable<? super T> listener) {
    if (isComplete()) {
      super.addListener(listener);
      return;
    }
    synchronized (this) {
      listeners.add(listener);
    }
    super.addListener(listener);
    source.addListener(link);
  }

  /** {@code Future.any} calls this method when another of its futures has won. */
  @Override
  public void removeListener(Completable<? super T> listener) {
    synchronized (this) {
      if (!listeners.remove(listener)) {
        return;
      }
    }
    super.removeListener(listener);
    source.removeListener(link);
  }

  /** Vert.x leaves a listener behind when the time is up, so a copy takes that listener. */
  @Override
  public Future<T> timeout(long delay, TimeUnit unit) {
    LazyFuture<T> copy = new LazyFuture<>(source, context, scheduler, site);
    return copy.timeoutAndDetach(delay, unit);
  }

  private Future<T> timeoutAndDetach(long delay, TimeUnit unit) {
    return super.timeout(delay, unit).onComplete(done -> source.removeListener(link));
  }

  private void deliver(T result, Throwable failure) {
    if (context == null) {
      scheduler.runAsApplication(() -> settle(result, failure));
    } else {
      settle(result, failure);
    }
  }

  @Override
  void settle(T result, Throwable failure) {
    super.settle(
        result,
        site != null && failure instanceof BalsaException known
            ? CallSite.at(site, known)
            : failure);
  }

  /** Copies the source's outcome, unless the link is about to deliver it to listeners. */
  private void poll() {
    synchronized (this) {
      if (super.isComplete() || !listeners.isEmpty()) {
        return;
      }
    }
    if (source.isComplete()) {
      settle(source.result(), source.cause());
    }
  }

  @Override
  public boolean isComplete() {
    poll();
    return super.isComplete();
  }

  @Override
  public boolean succeeded() {
    poll();
    return super.succeeded();
  }

  @Override
  public boolean failed() {
    poll();
    return super.failed();
  }

  @Override
  public T result() {
    poll();
    return super.result();
  }

  @Override
  public Throwable cause() {
    poll();
    return super.cause();
  }

  @Override
  public String toString() {
    poll();
    return super.toString();
  }
}
