package io.balsa.client.rx;

import io.balsa.client.WatchEvent;
import io.balsa.client.WatchStream;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Observable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.lang.rx.TypeArg;
import io.vertx.rxjava3.CompletableHelper;
import io.vertx.rxjava3.core.streams.Pipe;
import io.vertx.rxjava3.core.streams.ReadStream;
import io.vertx.rxjava3.core.streams.WriteStream;
import java.util.function.Supplier;

/**
 * The RxJava form of a stream that has no interface of its own, such as a scan or a backup. It
 * replaces Vert.x's wrapper, so that all of Balsa's streams use {@link StreamFlowable}.
 */
public final class RxStream<T> implements ReadStream<T> {
  private final io.vertx.core.streams.ReadStream<T> delegate;
  private final Flowable<T> flowable;

  public RxStream(io.vertx.core.streams.ReadStream<T> delegate) {
    this.delegate = delegate;
    this.flowable = flowableOf(delegate);
  }

  /** Returns a flowable that gives the stream to its first subscriber only. */
  public static <T> Flowable<T> flowableOf(io.vertx.core.streams.ReadStream<T> stream) {
    return new StreamFlowable<>(stream);
  }

  /** Returns a flowable that opens a watch for each subscriber, and closes it afterwards. */
  public static Flowable<WatchEvent> watchFlowable(Supplier<Future<WatchStream>> open) {
    // flatMapPublisher drops a watch that arrives together with the disposal, so the future owns
    // the watch. It is closed after the cancellation, or the subscriber could see stream-closed.
    return Flowable.using(
        open::get,
        opening ->
            RxCalls.toSingle(() -> opening, RxStream::flowableOf).flatMapPublisher(watch -> watch),
        opening -> RxCalls.unlessVertxIsClosed(() -> opening.onSuccess(Resources::release)),
        /* eager= */ false);
  }

  @Override
  public io.vertx.core.streams.ReadStream<T> getDelegate() {
    return delegate;
  }

  @Override
  public Flowable<T> toFlowable() {
    return flowable;
  }

  @Override
  public Observable<T> toObservable() {
    return flowable.toObservable();
  }

  @Override
  public ReadStream<T> exceptionHandler(Handler<Throwable> handler) {
    delegate.exceptionHandler(handler);
    return this;
  }

  @Override
  public ReadStream<T> handler(Handler<T> handler) {
    delegate.handler(handler);
    return this;
  }

  @Override
  public ReadStream<T> endHandler(Handler<Void> handler) {
    delegate.endHandler(handler);
    return this;
  }

  @Override
  public ReadStream<T> pause() {
    delegate.pause();
    return this;
  }

  @Override
  public ReadStream<T> resume() {
    delegate.resume();
    return this;
  }

  @Override
  public ReadStream<T> fetch(long amount) {
    delegate.fetch(amount);
    return this;
  }

  @Override
  public Pipe<T> pipe() {
    return Pipe.newInstance(delegate.pipe(), TypeArg.unknown());
  }

  @Override
  public Completable pipeTo(WriteStream<T> destination) {
    Completable started = rxPipeTo(destination).cache();
    started.subscribe(CompletableHelper.nullObserver());
    return started;
  }

  @Override
  @SuppressWarnings("unchecked") // Vert.x declares getDelegate() with a raw type.
  public Completable rxPipeTo(WriteStream<T> destination) {
    return RxCalls.toCompletable(() -> delegate.pipeTo(destination.getDelegate()));
  }
}
