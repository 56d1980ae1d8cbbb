package io.balsa.sim;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Fault;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LocalResults;
import io.balsa.client.link.OnceKey;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.protocol.Fields;
import io.balsa.protocol.HexId;
import io.balsa.protocol.Problem;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.UnaryOperator;

/**
 * Replaces {@code LocalLink} and the event bus in simulations. It sends each call once to the
 * engine in the caller's own process.
 */
final class EmbeddedLink implements Link {
  private static final Requests.Limits LIMITS = new Requests.Limits(1 << 20, 128);
  private static final long WINDOW_BYTES = 4 << 10;

  private final SimEngine engine;
  private final ClientScheduler scheduler;
  private final UnaryOperator<Request> flaw;

  /**
   * Creates a link to the engine.
   *
   * @param flaw rewrites each request before the engine receives it, to inject a bug
   */
  EmbeddedLink(SimEngine engine, ClientScheduler scheduler, UnaryOperator<Request> flaw) {
    this.engine = engine;
    this.scheduler = scheduler;
    this.flaw = flaw;
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    long millis = Math.min(timeoutMillis(), call.deadline().remainingMillis());
    if (millis <= 0) {
      return Future.failedFuture(ClientErrors.queuedTooLong());
    }
    OnceKey key = call.once();
    Once once =
        key == null ? null : new Once(HexId.parse(key.session(), "session"), key.sequence());
    Request request =
        Requests.read(call.kind(), call.local().fields().get(), once, LIMITS).request();
    Promise<Reply> answered = Promise.promise();
    engine.call(
        flaw.apply(request),
        millis,
        reply ->
            scheduler.later(
                () -> {
                  if (reply instanceof Reply.Refused refused) {
                    answered.fail(Fault.of(Problem.of(refused)).asException());
                  } else {
                    answered.complete(reply);
                  }
                }));
    return answered.future().map(call.local().result());
  }

  @Override
  public long timeoutMillis() {
    return BalsaClientOptions.REQUEST_TIMEOUT_MILLIS;
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    WatchedKeys keys = Requests.watched(Fields.local(options.toJson()));
    Watch watch = new Watch(sink);
    engine.tell(
        flaw.apply(
            new Request.WatchOpen(
                watch.number,
                keys,
                options.getFrom(),
                options.isPrevious(),
                WINDOW_BYTES,
                null,
                true)));
    return watch.opened.future();
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }

  private final class Watch implements OpenWatch {
    private final long number = engine.addWatch(event -> scheduler.later(() -> take(event)));
    private final Promise<OpenWatch> opened = Promise.promise();
    private final WatchSink sink;
    private boolean isClosed;

    Watch(WatchSink sink) {
      this.sink = sink;
    }

    private void take(WatchEvent event) {
      if (isClosed) {
        return;
      }
      isClosed = event.isLast();
      if (!(event instanceof WatchEvent.Ended ended)) {
        opened.tryComplete(this);
        LocalResults.deliver(event, sink);
        return;
      }
      RefusedException why = Fault.of(Problem.of(ended)).asRefused();
      if (opened.tryFail(why)) {
        return;
      }
      if (ended.isRetriable()) {
        sink.ended(ended.reason());
      } else {
        sink.denied(why);
      }
    }

    @Override
    public void credit(long bytes) {
      engine.tell(new Request.WatchCredit(number, bytes));
    }

    @Override
    public void close() {
      isClosed = true;
      engine.tell(new Request.WatchClose(number));
    }
  }
}
