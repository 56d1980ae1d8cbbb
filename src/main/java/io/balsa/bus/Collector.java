package io.balsa.bus;

import io.balsa.data.ApiMemoryUsage;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;

/**
 * Calls and watches for an application that needs each answer and each revision in one piece. A
 * long one is collected from its parts here. It is booked beside the shares of the member's budget
 * until its handler has run, and is then the application's memory.
 *
 * <p>One is collected at a time in a Vert.x, however many members it has. The others wait for their
 * turn as places in the store. Confined to the context of its {@link ReplicaClient}.
 */
public final class Collector {
  /** After so long a turn ends by itself, so that a blocked application holds up nobody else. */
  static final long TURN_MILLIS_MAX = 60_000;

  private static final String TURN = "balsa.collector";
  private static final int ITEM_BYTES = 400; // As JSON objects, without its key and value.
  private static final Request.InParts IN_PARTS =
      new Request.InParts(1 << 20, Collector::itemBytes);

  /**
   * How long an answer or a revision may be.
   *
   * @param length what a key or value counts: at least its length
   */
  public record Limit(long bytesMax, ToLongFunction<Bytes> length) {
    /** For one that stays in this process, where it is copied once: a quarter of the heap. */
    public static Limit inProcess() {
      return new Limit(
          ApiMemoryUsage.collectedBytesMax(Runtime.getRuntime().maxMemory()), Bytes::length);
    }

    /** For one that is also encoded and copied for another process: an eighth of the heap. */
    public static Limit encoded(ToLongFunction<Bytes> length) {
      return new Limit(inProcess().bytesMax / 2, length);
    }

    /** What an item counts; 0 for null. */
    long bytes(KeyValue item) {
      return item == null
          ? 0
          : ITEM_BYTES + length.applyAsLong(item.key()) + length.applyAsLong(item.value());
    }
  }

  /** The right to collect, with the booking of what has been collected. */
  final class Turn {
    private final Lock lock;
    private final long timer;
    private long bytes;

    private Turn(Lock lock) {
      this.lock = lock;
      this.timer = context.owner().setTimer(TURN_MILLIS_MAX, none -> lock.release());
    }

    /** Books more, and returns the sum of this turn. */
    long book(long more) {
      apiMemoryUsage.addCollected(more);
      bytes += more;
      return bytes;
    }

    /** On any thread, and any number of times. */
    void end() {
      context.owner().cancelTimer(timer);
      // Not on this stack: it may hold what was collected, and a queue of closed ones would
      // overflow it.
      context.runOnContext(
          none -> {
            book(-bytes);
            lock.release();
          });
    }
  }

  private final Context context;
  private final ReplicaClient replica;
  private final Limit limit;
  private final ApiMemoryUsage apiMemoryUsage;
  private Turn newestTurn; // Null before the first.
  private boolean isClosed;

  /** Collects what {@code replica} is sent. */
  public Collector(
      Context context, ReplicaClient replica, Limit limit, ApiMemoryUsage apiMemoryUsage) {
    this.context = context;
    this.replica = replica;
    this.limit = limit;
    this.apiMemoryUsage = apiMemoryUsage;
  }

  /** The least that an item counts, known before its value is read. */
  static long itemBytes(KeyValue withoutValue, int valueLength) {
    return ITEM_BYTES + withoutValue.key().length() + valueLength;
  }

  /**
   * Works like {@link #call}, for the usual user of the replica's client.
   *
   * @param origin the trace that the call belongs to; null for none
   */
  public void callFrom(
      CallOrigin origin, Request request, long timeoutMillis, Executor on, Handler<Reply> handler) {
    ask(request, timeoutMillis, replica.usual(), /* client= */ 0, origin, on, handler);
  }

  /**
   * Asks the replica.
   *
   * @param timeoutMillis for the replica, and again for the turn of a long answer
   * @param client a number for each of the clients that take turns to write
   * @param on runs the handler
   */
  public void call(
      Request request,
      long timeoutMillis,
      Credentials by,
      long client,
      Executor on,
      Handler<Reply> handler) {
    ask(request, timeoutMillis, by, client, null, on, handler);
  }

  private void ask(
      Request request,
      long timeoutMillis,
      Credentials by,
      long client,
      CallOrigin origin,
      Executor on,
      Handler<Reply> handler) {
    replica
        .call(inParts(request), timeoutMillis, by, client, origin)
        .onSuccess(
            reply -> {
              if (reply instanceof Reply.AnswerOpened opened) {
                boolean isWrite = request instanceof Request.Write;
                new CollectedAnswer(this, opened, isWrite, timeoutMillis, on, handler).begin();
              } else {
                on.execute(() -> handler.handle(reply));
              }
            });
  }

  /** The answer about one key always fits one piece. */
  private static Request inParts(Request request) {
    if (request instanceof Request.Read read
        && !(read.op() instanceof Op.Range range && range.keys().isSingle())) {
      return read.with(IN_PARTS);
    }
    return request instanceof Request.Write write && write.op() instanceof Op.Txn
        ? write.with(IN_PARTS)
        : request;
  }

  /** As the other, for the usual user of the replica's client. */
  public CollectedWatch watch(
      WatchedKeys keys,
      long startRevision,
      boolean previous,
      Executor on,
      Handler<WatchEvent> handler) {
    return watch(keys, startRevision, previous, replica.usual(), on, handler);
  }

  /**
   * Opens a watch whose events come in order, none of them a {@link WatchEvent.Part}.
   *
   * @param on runs the handler, in the order of its calls
   */
  public CollectedWatch watch(
      WatchedKeys keys,
      long startRevision,
      boolean previous,
      Credentials by,
      Executor on,
      Handler<WatchEvent> handler) {
    CollectedWatch watch = new CollectedWatch(this, keys, previous, by, on, handler);
    watch.open(startRevision);
    return watch;
  }

  /**
   * Ends the calls under way and gives up its turn. Call it when the replica's client is closed.
   */
  public void close() {
    isClosed = true;
    replica.abandon();
    if (newestTurn != null) {
      newestTurn.end();
    }
  }

  ReplicaClient replica() {
    return replica;
  }

  Limit limit() {
    return limit;
  }

  /** Waits for the turn to collect; fails if that takes too long. */
  Future<Turn> turn(long timeoutMillis) {
    return context
        .owner()
        .sharedData()
        .getLocalLockWithTimeout(TURN, Math.max(1, timeoutMillis))
        .compose(this::begin);
  }

  private Future<Turn> begin(Lock lock) {
    newestTurn = new Turn(lock);
    if (isClosed) {
      newestTurn.end();
      return Future.failedFuture("the client is closed");
    }
    return Future.succeededFuture(newestTurn);
  }

  /**
   * Runs the handler of what was collected, and only then lets the next one begin.
   *
   * @param turn null if nothing was collected
   */
  static void handOver(Executor on, Runnable handler, Turn turn) {
    if (turn == null) {
      on.execute(handler);
      return;
    }
    on.execute(
        () -> {
          try {
            handler.run();
          } finally {
            turn.end();
          }
        });
  }
}
