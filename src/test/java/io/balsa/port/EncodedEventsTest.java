package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** It may keep 10,000 bytes: four revisions that count 1,000 bytes and encode to as many. */
class EncodedEventsTest {
  private final ResponsePool pool =
      new ResponsePool(new PortMemory(1 << 20, 0, 160_000, 1, 0), () -> {});
  private final EncodedEvents events = new EncodedEvents(pool, () -> {});
  private final List<Long> encoded = new ArrayList<>();
  private final EncodedEvents.Form form =
      changed -> {
        encoded.add(changed.revision());
        return new byte[(int) changed.bytes()];
      };

  @Test
  void aRevisionIsEncodedOnceForAllWatches() {
    for (long watch = 0; watch < 1_000; watch++) {
      for (long revision = 2; revision <= 5; revision++) {
        events.of(new WatchEvent.Changed(watch, revision, List.of(put("a", null)), 1_000), form);
      }
    }

    assertThat(encoded).containsExactly(2L, 3L, 4L, 5L);
  }

  @Test
  void otherChangesAndOtherFormsOfARevisionAreNotConfused() {
    Change first = put("a", null);
    events.of(changed(2, 100, first), form);
    events.of(changed(2, 100, put("a", first.item())), form);
    events.of(changed(2, 100, first, put("b", null)), form);

    assertThat(encoded).hasSize(3);
    assertThat(events.of(changed(2, 100, first), any -> new byte[] {7})).containsExactly(7);
  }

  @Test
  void theOldestIsEvictedAndOneThatIsTooLargeEvictsNothing() {
    for (long revision : new long[] {2, 3, 4, 5, 6, 3}) {
      events.of(changed(revision, 1_000, put("a", null)), form);
    }
    events.of(changed(7, 5_000, put("a", null)), form);
    events.of(changed(3, 1_000, put("a", null)), form);
    events.of(changed(2, 1_000, put("a", null)), form);

    assertThat(encoded).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 2L);
  }

  @Test
  void itGivesUpItsRoomToStreams() {
    events.of(changed(2, 1_000, put("a", null)), form);
    pool.fill(159_000);
    events.of(changed(2, 1_000, put("a", null)), form);

    assertThat(encoded).containsExactly(2L, 2L);
  }

  private static WatchEvent.Changed changed(long revision, long bytes, Change... changes) {
    return new WatchEvent.Changed(1, revision, List.of(changes), bytes);
  }

  private static Change put(String key, KeyValue previous) {
    return new Change(false, new KeyValue(Bytes.utf8(key), Bytes.utf8("v"), 2, 2, 1, 0), previous);
  }
}
