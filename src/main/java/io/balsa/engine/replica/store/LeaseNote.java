package io.balsa.engine.replica.store;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.mvcc.lease.RenewalTimes;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.MemberStore;
import io.balsa.storage.Recovered;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the times of lease renewals in a file, so that leases do not start again with their full
 * time after a restart.
 *
 * <p>The file is never synced. It survives a killed process, but maybe not a power failure; then
 * the records in the log count.
 */
public final class LeaseNote {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseNote.class);
  private static final int FORMAT_VERSION = 1;
  private static final long PERIOD_NANOS = 50_000_000;
  // Where nothing new happens, the file is written when its age has grown by this part.
  private static final int AGING = 16;

  private final String clock; // Null: nothing is kept.
  private final RenewalTimes times;
  private boolean isWritten; // By this process.
  private long writtenNanos;

  /**
   * What the file holds.
   *
   * @param clock names the clock that all times are of
   * @param applied the last entry in the state that the marks are about
   */
  public record Content(
      String clock, EntryId applied, long writtenNanos, List<RenewalTimes.Mark> marks) {
    Bytes encode() {
      ByteWriter writer = new ByteWriter(1024).u8(FORMAT_VERSION).text(clock);
      writer.fixed64(applied.term()).fixed64(applied.index()).fixed64(writtenNanos);
      writer.varint(marks.size());
      marks.forEach(mark -> writer.fixed64(mark.renewals()).fixed64(mark.nanos()));
      return writer.finish();
    }

    public static Content decode(Bytes bytes) throws MalformedException {
      ByteReader reader = new ByteReader(bytes);
      int version = reader.u8();
      if (version != FORMAT_VERSION) {
        throw new MalformedException(
            Text.format("format version %d, expected %d", version, FORMAT_VERSION));
      }
      String clock = reader.text();
      EntryId applied = new EntryId(reader.fixed64(), reader.fixed64());
      long writtenNanos = reader.fixed64();
      List<RenewalTimes.Mark> marks = new ArrayList<>();
      for (int left = reader.count(2 * Long.BYTES); left > 0; left--) {
        marks.add(new RenewalTimes.Mark(reader.fixed64(), reader.fixed64()));
      }
      reader.expectEnd();
      return new Content(clock, applied, writtenNanos, marks);
    }
  }

  private LeaseNote(String clock, RenewalTimes times) {
    this.clock = clock;
    this.times = times;
  }

  /** For a state without a disk. */
  public static LeaseNote none() {
    return new LeaseNote(null, new RenewalTimes());
  }

  /**
   * Reads what an earlier process kept. Waits for the disk.
   *
   * @param clock names the clock that {@code nowNanos} is of
   */
  public static LeaseNote open(MemberStore store, String clock, long nowNanos) {
    RenewalTimes times = new RenewalTimes();
    try {
      Optional<Bytes> found = store.scratch(DiskInput.KeepLeaseTimes.FILE).read();
      if (found.isPresent()) {
        times = times(Content.decode(found.get()), store.recovered(), clock, nowNanos);
      }
    } catch (StorageException | MalformedException | IllegalArgumentException e) {
      LOG.warn(
          "cannot read the remaining lease times, using the checkpoints in the log reason={}",
          e.getMessage());
    }
    return new LeaseNote(clock, times);
  }

  private static RenewalTimes times(Content found, Recovered log, String clock, long nowNanos) {
    if (!holds(log, found.applied())) {
      return new RenewalTimes(); // Written beside another log, whose renewals have other numbers.
    }
    boolean isSameClock = found.clock().equals(clock) && nowNanos - found.writtenNanos() >= 0;
    // With another clock, only the age of a renewal at the time of writing is known.
    long shift = isSameClock ? 0 : nowNanos - found.writtenNanos();
    return new RenewalTimes(
        found.marks().stream()
            .map(mark -> new RenewalTimes.Mark(mark.renewals(), mark.nanos() + shift))
            .toList());
  }

  private static boolean holds(Recovered log, EntryId entry) {
    long at = entry.index() - log.indexBeforeEntries() - 1;
    List<Entry> entries = log.entries();
    return at < 0 || (at < entries.size() && entries.get((int) at).id().equals(entry));
  }

  /** When leases were renewed, as far as this member knows. */
  RenewalTimes times() {
    return times;
  }

  /**
   * Writes the file if it is time for it.
   *
   * @param applied the last entry in the state that {@link #times} follows
   */
  void tick(EntryId applied, long nowNanos, Outbox out) {
    if (isWritten && nowNanos - writtenNanos < PERIOD_NANOS) {
      return;
    }
    if (times.mark(nowNanos) || !isWritten || isAged(nowNanos)) {
      write(applied, nowNanos, out);
    }
  }

  /** Writes what is not in the file yet: the member stops in order. */
  void close(EntryId applied, long nowNanos, Outbox out) {
    if (times.mark(nowNanos)) {
      write(applied, nowNanos, out);
    }
  }

  private boolean isAged(long nowNanos) {
    List<RenewalTimes.Mark> marks = times.marks();
    return nowNanos - writtenNanos >= (nowNanos - marks.get(marks.size() - 1).nanos()) / AGING;
  }

  private void write(EntryId applied, long nowNanos, Outbox out) {
    if (clock == null || times.marks().isEmpty()) {
      return;
    }
    isWritten = true;
    writtenNanos = nowNanos;
    Content content = new Content(clock, applied, nowNanos, times.marks());
    out.toDisk(new DiskInput.KeepLeaseTimes(content.encode()));
  }
}
