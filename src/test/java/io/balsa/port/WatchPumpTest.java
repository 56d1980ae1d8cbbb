package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bus.WatchHandle;
import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.WatchEvent;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Watches that end while changes are queued, which the tests of the APIs cannot time. */
class WatchPumpTest extends PumpedWatch implements WatchPump.Outlet, WatchHandle {
  private static final WatchEvent PROGRESS = new WatchEvent.Progress(1, 9, false);
  private static final WatchEvent CORRUPT = new WatchEvent.Ended(1, "bad", Refusal.VALUE_CORRUPT);

  private final WatchPump pump = new WatchPump(this);
  private final List<Object> log = new ArrayList<>(); // Events written, revisions opened at.
  private Handler<WatchEvent> replica;
  private int room; // In events.

  WatchPumpTest() {
    super(2);
    pump.open(this);
  }

  @Test
  void aReopenedWatchWritesEachChangeOnceAndComesToTheSameEnd() {
    pump(2, PROGRESS, part(0, 2, 50), part(2, 4, 50), CORRUPT);
    pump(9);
    pump(9, PROGRESS, part(0, 1, 50), part(1, 4, 50), CORRUPT);

    assertThat(log).containsExactly(2L, PROGRESS, part(0, 2, 50), 5L, part(2, 4, 50), CORRUPT);
  }

  @Test
  void aRevisionThatIsReadDifferentlyTheSecondTimeEndsTheWatch() {
    pump(2, PROGRESS, part(0, 2, 50), new WatchEvent.Slow(1, 5));
    pump(9);
    pump(9, PROGRESS, part(0, 4, 49));

    assertThat(log).endsWith(5L, new WatchEvent.Ended(1, "interrupted within a revision"));
  }

  @Test
  void anEndThatSendsTheClientElsewhereWaitsForNothing() {
    WatchEvent stopping = new WatchEvent.Ended(1, "stopping");
    pump(1, PROGRESS, part(0, 2, 50), stopping);

    assertThat(log).containsExactly(2L, PROGRESS, stopping);
  }

  private void pump(int events, WatchEvent... arriving) {
    room = events;
    List.of(arriving).forEach(replica::handle);
    pump.write();
  }

  /** Of the four changes of revision 5. */
  private static WatchEvent part(int from, int to, long messageBytes) {
    List<Change> changes =
        IntStream.range(from, to)
            .mapToObj(i -> new KeyValue(Bytes.utf8("k" + i), Bytes.EMPTY, 0, 5, 0, 0))
            .map(item -> new Change(true, item, null))
            .toList();
    return new WatchEvent.Part(1, 5, changes, 100, from, 4, messageBytes);
  }

  @Override
  protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
    log.add(revision);
    replica = handler;
    return this;
  }

  @Override
  protected void write(WatchEvent event) {
    log.add(event);
    room--;
    pump.acknowledge(this, event instanceof WatchEvent.Changes changes ? changes.bytes() : 0);
  }

  @Override
  protected boolean reopensAfterCutOff() {
    return true;
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return room > 0;
  }

  @Override
  public void wake() {}

  @Override
  public void credit(long bytes) {}

  @Override
  public void close() {}
}
