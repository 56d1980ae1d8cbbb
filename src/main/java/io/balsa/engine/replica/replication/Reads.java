package io.balsa.engine.replica.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The linearizable reads that wait. One round asks the leader for a read index; reads that arrive
 * meanwhile share the next round (Raft thesis §6.4). A read is ready when its round's index is
 * applied.
 */
public final class Reads<T> {
  private record Confirmed<T>(long index, List<T> reads) {}

  private static final int RETRY_TICKS_MIN = 3;
  private static final int RETRY_TICKS_MAX = 24;

  private List<T> next = new ArrayList<>();
  private List<T> asked = new ArrayList<>();
  // Ascending by index.
  private final Deque<Confirmed<T>> confirmed = new ArrayDeque<>();
  private int size;
  private long context;
  private long probeContext; // Counts down from the first context, as that of rounds counts up.
  private long askedInTerm;
  private int ticksSinceAsked;
  // Doubled with each retry: a leader that is slow must not be asked anew before it can answer.
  private int retryTicks = RETRY_TICKS_MIN;

  /**
   * No reads yet.
   *
   * @param firstContext drawn at random: an answer that is still on its way from an earlier run
   *     must not serve a read of this one
   */
  public Reads(long firstContext) {
    context = firstContext;
    probeContext = firstContext;
  }

  public int size() {
    return size;
  }

  public void add(T read) {
    next.add(read);
    size++;
  }

  /**
   * Whether a round should be begun now, in this term: no other is under way, or its answer is lost
   * with the leader that was asked.
   */
  public boolean mustAsk(long term) {
    if (asked.isEmpty()) {
      return !next.isEmpty();
    }
    return askedInTerm != term || ticksSinceAsked >= retryTicks;
  }

  /** Begins a round with all reads that have none, or one that was lost. Returns its context. */
  public long ask(long term) {
    boolean isRetry = !asked.isEmpty() && askedInTerm == term;
    retryTicks = isRetry ? Math.min(2 * retryTicks, RETRY_TICKS_MAX) : RETRY_TICKS_MIN;
    asked.addAll(next);
    next.clear();
    askedInTerm = term;
    ticksSinceAsked = 0;
    return ++context;
  }

  /** A context for a round that no read waits for. */
  public long probe() {
    return --probeContext;
  }

  public void tick() {
    ticksSinceAsked++;
  }

  /** The answer of a round; that of an earlier one is ignored. */
  public void confirmed(long ofContext, long index) {
    if (ofContext == context && !asked.isEmpty()) {
      confirmed.add(new Confirmed<>(index, asked));
      asked = new ArrayList<>();
    }
  }

  /** Takes the reads that may be served when everything up to {@code applied} is applied. */
  public List<T> takeReady(long applied) {
    if (confirmed.isEmpty() || confirmed.peek().index() > applied) {
      return List.of();
    }
    List<T> ready = new ArrayList<>();
    while (!confirmed.isEmpty() && confirmed.peek().index() <= applied) {
      ready.addAll(confirmed.remove().reads());
    }
    size -= ready.size();
    return ready;
  }

  public List<T> takeIf(Predicate<T> condition) {
    List<T> taken = new ArrayList<>();
    Predicate<T> take = read -> condition.test(read) && taken.add(read);
    next.removeIf(take);
    asked.removeIf(take);
    confirmed.forEach(round -> round.reads().removeIf(take));
    size -= taken.size();
    return taken;
  }
}
