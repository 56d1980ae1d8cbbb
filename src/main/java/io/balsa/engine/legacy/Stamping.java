package io.balsa.engine.legacy;

import io.balsa.data.Bytes;
import io.balsa.engine.MachineEntry;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Creates log entries for state machine commands and timers in the format of release 0.3.0, where
 * every member runs each command. It stamps each entry with the time, a random seed and the store's
 * size limit, so that all members compute the same result.
 */
public final class Stamping {
  // Limits the timers in flight per machine, because it is unknown how much a timer will write.
  private static final int TIMERS_MAX = 16;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final RandomGenerator random;
  private final LongSupplier clockMillis;
  private final Supplier<Footprint> ceiling;
  private final Map<PinnedReader.Found, Long> proposedNanos = new HashMap<>();

  /**
   * Creates an instance that uses the proposing member's random numbers, clock and quotas.
   *
   * @param ceiling the size up to which the quotas let the store grow
   */
  public Stamping(RandomGenerator random, LongSupplier clockMillis, Supplier<Footprint> ceiling) {
    this.random = random;
    this.clockMillis = clockMillis;
    this.ceiling = ceiling;
  }

  public MachineEntry call(String machine, Bytes command, Once once, Credentials by) {
    return new MachineEntry.Call(machine, command, once, by, stamp());
  }

  /** Returns entries for the machine's due timers that the leader should propose now. */
  public List<MachineEntry> timers(String machine, Store store, long nowNanos) {
    proposedNanos.values().removeIf(nanos -> nowNanos - nanos >= RETRY_NANOS);
    KeyRange due = new MachineKeys(machine).dueBy(clockMillis.getAsLong());
    List<MachineEntry> entries = new ArrayList<>();
    for (PinnedReader.Found timer : PinnedReader.first(store, due, TIMERS_MAX)) {
      if (proposedNanos.putIfAbsent(timer, nowNanos) == null) {
        entries.add(new MachineEntry.Timer(machine, timer.key(), timer.modRevision(), stamp()));
      }
    }
    return entries;
  }

  private MachineEntry.Stamp stamp() {
    return new MachineEntry.Stamp(clockMillis.getAsLong(), random.nextLong(), ceiling.get());
  }
}
