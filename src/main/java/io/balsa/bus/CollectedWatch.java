package io.balsa.bus;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.vertx.core.Handler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A watch of a {@link Collector}. It asks for the turn to collect a large revision only when its
 * consumer has taken all before, so a slow consumer holds one such revision at most. It ends when
 * the member is cut off from its cluster.
 */
public final class CollectedWatch implements WatchHandle {
  private static final long WINDOW_BYTES = 256 << 10;

  private final Collector collector;
  private final WatchedKeys keys;
  private final boolean previous;
  private final Credentials by;
  private final Executor on;
  private final Handler<WatchEvent> handler;

  // From the first part that waits for the turn on. The window bounds it.
  private final Deque<WatchEvent.Changes> waiting = new ArrayDeque<>();
  private ReplicaClient.Watch source;
  private long owedBytes; // Handed to the consumer, and not credited.
  private boolean wantsTurn;
  private boolean isCutOff; // By the replica, while it waited for the turn.
  private Collector.Turn turn; // Null without one.
  private List<Change> changes; // Collected in this turn.
  private boolean isClosed;

  CollectedWatch(
      Collector collector,
      WatchedKeys keys,
      boolean previous,
      Credentials by,
      Executor on,
      Handler<WatchEvent> handler) {
    this.collector = collector;
    this.keys = keys;
    this.previous = previous;
    this.by = by;
    this.on = on;
    this.handler = handler;
  }

  void open(long startRevision) {
    source =
        collector
            .replica()
            .watch(
                keys,
                startRevision,
                previous,
                WINDOW_BYTES,
                CollectedWatch::changeBytes,
                true,
                by,
                this::take);
  }

  private static long changeBytes(Change withoutValues, int valueLength, int previousLength) {
    return Collector.itemBytes(withoutValues.item(), valueLength)
        + (withoutValues.previous() == null
            ? 0
            : Collector.itemBytes(withoutValues.previous(), previousLength));
  }

  @Override
  public void credit(long taken) {
    owedBytes -= taken;
    source.credit(taken);
    proceed();
  }

  /** Asks for a progress report, which follows all changes so far. */
  public void requestProgress() {
    source.progress();
  }

  @Override
  public void close() {
    isClosed = true;
    waiting.clear();
    source.close();
    if (turn != null) {
      leaveTurn().end();
    }
  }

  private void take(WatchEvent event) {
    if (event instanceof WatchEvent.Changes next) {
      waiting.add(next);
      proceed();
    } else if (waiting.isEmpty() && event.isLast()) {
      end(event);
    } else if (waiting.isEmpty()) {
      on.execute(() -> handler.handle(event));
    } else if (event instanceof WatchEvent.Slow && wantsTurn) {
      isCutOff = true; // Not the consumer's fault.
    } else if (event instanceof WatchEvent.Slow) {
      end(slow());
    } else if (event.isLast()) {
      end(event);
    } // Progress must not overtake the waiting changes. It is reported again later.
  }

  private WatchEvent slow() {
    return new WatchEvent.Slow(waiting.element().watch(), waiting.element().revision());
  }

  private void proceed() {
    while (!waiting.isEmpty()) {
      if (!(waiting.element() instanceof WatchEvent.Part part)) {
        hand(waiting.remove());
      } else if (!fits(part, part.messageBytes())) {
        return;
      } else if (turn == null) {
        askForTurn();
        return;
      } else {
        waiting.remove();
        collect(part);
      }
    }
  }

  private void askForTurn() {
    if (!wantsTurn && owedBytes <= 0) {
      wantsTurn = true;
      collector
          .turn(Collector.TURN_MILLIS_MAX)
          .onSuccess(this::beginTurn)
          .onFailure(
              late -> {
                if (!isClosed) {
                  end(slow());
                }
              });
    }
  }

  private void beginTurn(Collector.Turn begun) {
    if (isClosed) {
      begun.end();
      return;
    }
    wantsTurn = false;
    turn = begun;
    changes = new ArrayList<>();
    if (isCutOff) {
      isCutOff = false;
      open(waiting.element().revision());
      waiting.clear();
    }
    proceed();
  }

  private void collect(WatchEvent.Part part) {
    Collector.Limit limit = collector.limit();
    changes.addAll(part.changes());
    long bytes = 0;
    for (Change change : part.changes()) {
      bytes += limit.bytes(change.item()) + limit.bytes(change.previous());
    }
    if (!fits(part, turn.book(bytes))) {
      return;
    }
    if (part.completes()) {
      hand(new WatchEvent.Changed(part.watch(), part.revision(), changes, part.bytes()));
    } else {
      source.credit(part.bytes());
    }
  }

  /** Ends the watch if so many bytes of the part's revision are too many. */
  private boolean fits(WatchEvent.Part part, long wanted) {
    long max = collector.limit().bytesMax();
    if (wanted > max) {
      String reason =
          Text.format(
              "revision %d is too large for one event: %d changes take more than %d bytes of memory;"
                  + " read the keys again and watch from a later revision, watch fewer keys or no"
                  + " previous values, watch over HTTP or gRPC, or raise the heap",
              part.revision(), part.total(), max);
      end(new WatchEvent.Ended(part.watch(), reason, Refusal.ANSWER_TOO_LARGE));
    }
    return wanted <= max;
  }

  private void hand(WatchEvent.Changes whole) {
    owedBytes += whole.bytes();
    Collector.handOver(on, () -> handler.handle(whole), leaveTurn());
  }

  private Collector.Turn leaveTurn() {
    Collector.Turn left = turn;
    turn = null;
    changes = null;
    return left;
  }

  private void end(WatchEvent last) {
    close();
    on.execute(() -> handler.handle(last));
  }
}
