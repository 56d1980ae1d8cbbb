package io.balsa.engine.replica.snapshot;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PlaceSearch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces corrupt values with copies from other members. It searches the state for key and
 * revision of each place, asks all other members, and has the first copy written back in place.
 *
 * <p>Work that needs such a value waits as for any cache miss. If no copy comes in time, the value
 * is declared unreadable, which fails that work. The members are still asked now and then.
 */
final class ValueRepair {
  private static final Logger LOG = LoggerFactory.getLogger(ValueRepair.class);
  private static final long PATIENCE_NANOS = 3_000_000_000L;
  private static final long PAUSE_NANOS = 300_000_000L;
  private static final long LONG_PAUSE_NANOS = 5_000_000_000L; // While nothing waits.
  private static final int STEP_VERSIONS = 5_000;
  // Of one question with its answer, unless it is for a single value.
  private static final int QUESTION_BYTES_MAX = 256 << 10;
  private static final int PUT_BYTES = 256; // Beside key and value.
  // Of unreadable values. One that is forgotten is found corrupt again when it is read.
  private static final long REMEMBERED_BYTES_MAX = 1 << 20;
  private static final String CURE =
      "all other values can be read; start a member that has this one, or overwrite or delete its"
          + " key and compact, or restore a backup";

  /** A corrupt value. */
  private static final class Case {
    final String reason;
    final long number;
    PlaceSearch.Put put; // Null until the search has found it.
    long deadlineNanos; // Counts once the search is over.

    Case(String reason, long number) {
      this.reason = reason;
      this.number = number;
    }

    long bytes() {
      return 2 * PUT_BYTES + (put == null ? 0 : put.key().length());
    }
  }

  /** Another member, which gets one question at a time. */
  private static final class Lender {
    boolean isAsked;
    long lastPlace; // Of the last question: the next one goes on behind it.
    long nextNanos;

    Lender(long nowNanos) {
      nextNanos = nowNanos;
    }
  }

  private final ReplicaState state;
  private final StoredValues values;
  private final Runnable unneeded;
  private final TreeMap<Long, Case> cases = new TreeMap<>(); // By place.
  private final Set<Long> unsought = new TreeSet<>();
  private final Set<Long> waiting = new TreeSet<>(); // Searched, and not yet unreadable.
  private final Map<Long, Lender> lenders = new TreeMap<>();
  private PlaceSearch search; // Null while none is under way.
  private List<Long> sought = List.of();
  private long lastNumber;

  /**
   * Knows no corrupt value yet.
   *
   * @param unneeded called for one that the state does not have any more, but a snapshot may
   */
  ValueRepair(ReplicaState state, StoredValues values, Runnable unneeded) {
    this.state = state;
    this.values = values;
    this.unneeded = unneeded;
  }

  /** The keeper has found a corrupt value. */
  void corrupt(ValueIo.Corrupt corrupt) {
    long place = corrupt.place();
    Case known = cases.get(place);
    if (known == null) {
      cases.put(place, new Case(corrupt.reason(), ++lastNumber));
      unsought.add(place);
    } else if (values.isUnreadable(place)) {
      unsought.add(place); // An export has met it: the state may be rid of it by now.
    }
  }

  /** Whether {@link #step} can do something without new input. */
  boolean hasWork() {
    return search != null || !unsought.isEmpty();
  }

  /** Searches on. */
  void step() {
    if (search == null && !unsought.isEmpty()) {
      sought = List.copyOf(unsought);
      unsought.clear();
      search = new PlaceSearch(state.store(), sought);
    }
    if (search != null && !search.step(STEP_VERSIONS)) {
      searched();
    }
  }

  private void searched() {
    Map<Long, PlaceSearch.Put> puts = new TreeMap<>();
    search.found().forEach(put -> puts.put(put.place(), put));
    search = null;
    for (long place : sought) {
      Case found = cases.get(place);
      if (found == null) {
        continue; // Repaired meanwhile.
      }
      found.put = puts.get(place);
      if (found.put == null) {
        unneeded.run();
      }
      if (found.put == null || others().isEmpty()) {
        giveUp(place, found);
      } else if (!values.isUnreadable(place)) {
        found.deadlineNanos = state.nowNanos() + PATIENCE_NANOS;
        waiting.add(place);
      }
    }
    sought = List.of();
    lenders.values().forEach(lender -> lender.nextNanos = state.nowNanos());
    ask();
  }

  private List<Long> others() {
    return state.membership().members().keySet().stream()
        .filter(member -> member != state.self())
        .toList();
  }

  private void ask() {
    List<Long> others = others();
    lenders.keySet().retainAll(others);
    for (long member : others) {
      Lender lender = lenders.computeIfAbsent(member, id -> new Lender(state.nowNanos()));
      if (lender.isAsked || state.nowNanos() - lender.nextNanos < 0) {
        continue;
      }
      List<PlaceSearch.Put> puts = question(lender.lastPlace);
      if (puts.isEmpty() && lender.lastPlace > 0) {
        lender.lastPlace = 0;
        lender.nextNanos = state.nowNanos() + (waiting.isEmpty() ? LONG_PAUSE_NANOS : PAUSE_NANOS);
      } else if (!puts.isEmpty()) {
        lender.isAsked = true;
        lender.lastPlace = puts.get(puts.size() - 1).place();
        state.out().toPeers(new PeerInput.Borrow(member, puts));
      }
    }
  }

  private List<PlaceSearch.Put> question(long afterPlace) {
    List<PlaceSearch.Put> puts = new ArrayList<>();
    long bytes = 0;
    for (Case each : cases.tailMap(afterPlace, false).values()) {
      if (each.put != null) {
        bytes += PUT_BYTES + each.put.key().length() + each.put.length();
        if (bytes > QUESTION_BYTES_MAX && !puts.isEmpty()) {
          break;
        }
        puts.add(each.put);
      }
    }
    return puts;
  }

  /** Another member has answered, or has failed to. */
  void borrowed(ReplicaInput.Borrowed answer) {
    List<Long> places = new ArrayList<>();
    List<Bytes> copies = new ArrayList<>();
    for (int i = 0; i < Math.min(answer.puts().size(), answer.values().size()); i++) {
      PlaceSearch.Put put = answer.puts().get(i);
      if (answer.values().get(i).length() == put.length() && forget(put.place())) {
        places.add(put.place());
        copies.add(answer.values().get(i));
      }
    }
    if (!places.isEmpty()) {
      values.repair(places, copies);
      // The others may only be waiting for their turn.
      waiting.forEach(place -> cases.get(place).deadlineNanos = state.nowNanos() + PATIENCE_NANOS);
    }
    Lender lender = lenders.get(answer.member());
    if (lender != null) {
      lender.isAsked = false;
    }
    ask();
  }

  private boolean forget(long place) {
    waiting.remove(place);
    values.forgetUnreadable(place);
    return cases.remove(place) != null;
  }

  void tick() {
    if (cases.isEmpty()) {
      return;
    }
    state.nextTick().soon();
    for (long place : List.copyOf(waiting)) {
      if (state.nowNanos() - cases.get(place).deadlineNanos >= 0) {
        giveUp(place, cases.get(place));
      }
    }
    forgetOldUnreadable();
    ask();
  }

  private void giveUp(long place, Case lost) {
    waiting.remove(place);
    if (!values.isUnreadable(place)) {
      String message = Text.format("%s, and no peer has supplied a copy: %s", lost.reason, CURE);
      LOG.warn(
          "corrupt value not repaired revision={} reason={}",
          lost.put == null ? "none" : lost.put.revision(),
          message);
      values.unreadable(place, message);
    }
  }

  /** Forgets those whose segments are gone, and the oldest ones of too many. */
  private void forgetOldUnreadable() {
    List<Long> newestFirst =
        cases.keySet().stream()
            .filter(values::isUnreadable)
            .sorted(Comparator.comparingLong(place -> -cases.get(place).number))
            .toList();
    long bytes = 0;
    for (long place : newestFirst) {
      boolean isFull = bytes > REMEMBERED_BYTES_MAX;
      bytes += cases.get(place).bytes();
      if (isFull || !values.hasSegmentOf(place)) {
        forget(place);
      }
    }
  }
}
