package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.Values;
import io.balsa.storage.values.ValueRecord;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The values of a member's store. Recent ones are in memory; the {@link ValueKeeper} reads the
 * others from files, on a thread that may wait. One thread only.
 *
 * <p>If {@link #isMissing} is true after some work, call {@link #fetch}, wait until {@link
 * #isFetching} is false, and repeat the work. Fetched values stay in memory until {@link #settled},
 * so that work which needs many values has all of them at once.
 */
public final class StoredValues implements Values {

  private static final long READ_BYTES_MAX = 16 << 20;

  private final ValueOptions options;
  private final LongSupplier newSegment;
  private final RecentValues recent;
  private final LargeValues large;
  private Consumer<ValueInput> keeper;
  private long lastTicket;
  private boolean cachesAdded = true;

  // The segments that are complete, with their lengths.
  private final SortedMap<Long, Long> complete = new TreeMap<>();
  private final SortedMap<Long, Long> retired = new TreeMap<>(); // The same of those to be deleted.
  private long segment; // The one that is written.
  private long end; // Its length, with what is in the buffer.
  private long bytesEver; // Of all segments, with those that were deleted.
  private final byte[] buffer;
  private int buffered;
  // What was handed over and not answered yet, by the place of its first record.
  private final TreeMap<Long, ValueInput.Write> unwritten = new TreeMap<>();
  private long unwrittenBytes;
  private long written; // All places before this one can be read from the files.

  private boolean missing;
  private final TreeMap<Long, Integer> wanted = new TreeMap<>(); // Lengths of values, by place.
  private final Map<Long, Integer> asked = new HashMap<>(); // The same.
  private final Map<Long, String> unreadable = new HashMap<>(); // Why, by place.
  // With those that were recent when work missed others, and may not be when it is done again.
  private Map<Long, Bytes> fetched = new HashMap<>();
  private long fetchedBytes;
  private long expectedBytes; // Of values that were missing and have not come yet.
  private Map<Long, Bytes> used = new HashMap<>(); // Of these, since the last settled().

  /** For files in which nobody else begins segments. */
  public StoredValues(
      SortedMap<Long, Long> segments, ValueOptions options, Consumer<ValueInput> keeper) {
    this(
        segments,
        new AtomicLong(segments.isEmpty() ? 0 : segments.lastKey())::incrementAndGet,
        options,
        keeper);
  }

  /**
   * Continues behind the values that are there, in a new segment. Those count as dead until they
   * are named: see {@link #adopt}.
   *
   * @param segments those in the files, with their lengths
   * @param newSegment gives ascending numbers that no segment has
   * @param keeper takes what is to be written and read; may answer before it returns
   */
  public StoredValues(
      SortedMap<Long, Long> segments,
      LongSupplier newSegment,
      ValueOptions options,
      Consumer<ValueInput> keeper) {
    this.options = options;
    this.newSegment = newSegment;
    this.buffer = new byte[options.bufferBytes()];
    this.retired.putAll(segments);
    this.recent = new RecentValues(options.recentBytesMax());
    this.large = new LargeValues(options.recentBytesMax() / 2);
    this.keeper = keeper;
    this.segment = newSegment.getAsLong();
    this.written = ValueRecord.place(segment, 0);
    this.bytesEver = bytes(segments);
  }

  /**
   * The state that this process begins with has values in these segments.
   *
   * @param named with their lengths as they were durable; an earlier process may have written on,
   *     and nobody knows how much of that is
   */
  public void adopt(SortedMap<Long, Long> named) {
    complete.putAll(named);
    retired.keySet().removeAll(named.keySet());
  }

  /**
   * The state of a received snapshot replaces the present one.
   *
   * @param named its segments, which are new here
   * @return the segments of the present state, which are retired now
   */
  public SortedMap<Long, Long> replace(SortedMap<Long, Long> named) {
    completeSegment();
    SortedMap<Long, Long> old = completeSegments();
    retire(old.keySet());
    complete.putAll(named);
    bytesEver += bytes(named);
    return old;
  }

  public ValueOptions options() {
    return options;
  }

  /** Lets another keeper of the same files go on; what the first has not written is its first. */
  public void handOver(Consumer<ValueInput> successor) {
    Checks.invariant(asked.isEmpty(), "values: handed over while %d are read", asked.size());
    keeper = successor;
    List.copyOf(unwritten.values()).forEach(successor);
  }

  /** Whether added values count as recent. Of a whole log or snapshot few would stay in memory. */
  public void cacheAdded(boolean isWanted) {
    cachesAdded = isWanted;
  }

  // ---- Values

  @Override
  public long add(Bytes value) {
    int size = ValueRecord.sizeOf(value.length());
    if (end > 0 && end + size > options.segmentBytes()) {
      completeSegment();
    } else if (buffered + size > options.bufferBytes()) {
      flush();
    }
    long place = ValueRecord.place(segment, end);
    end += size;
    bytesEver += size;
    if (size > options.bufferBytes()) {
      write(place, ValueRecord.of(place, value));
    } else {
      ValueRecord.put(buffer, buffered, place, value);
      buffered += size;
    }
    if (cachesAdded) {
      keepRecent(place, value);
    }
    return place;
  }

  @Override
  public Bytes find(long place, int length) {
    Bytes value = findRecent(place, length);
    if (value == null) {
      value = isWritten(place) ? findFetched(place) : findUnwritten(place, length);
    } else if (missing) {
      keepAtHand(place, value);
      used.put(place, value);
    }
    if (value == null) {
      want(place, length);
    } else {
      Checks.invariant(
          value.length() == length, "values: found and expected length", value.length(), length);
    }
    return value;
  }

  /** The segments of a received snapshot are written, but may lie beyond {@link #written}. */
  private boolean isWritten(long place) {
    if (place < written) {
      return true;
    }
    long in = ValueRecord.segment(place);
    Long write = unwritten.floorKey(place);
    return in != segment && (write == null || ValueRecord.segment(write) != in);
  }

  private void keepAtHand(long place, Bytes value) {
    if (fetched.putIfAbsent(place, value) == null) {
      fetchedBytes += value.length();
    }
  }

  private Bytes findFetched(long place) {
    Bytes value = fetched.get(place);
    if (value != null) {
      used.put(place, value);
    }
    return value;
  }

  private Bytes findRecent(long place, int length) {
    return length < LargeValues.LENGTH_MIN ? recent.get(place) : large.get(place);
  }

  private void keepRecent(long place, Bytes value) {
    if (value.length() < LargeValues.LENGTH_MIN) {
      recent.put(place, value);
    } else {
      large.put(place, value);
    }
  }

  private Bytes findUnwritten(long place, int length) {
    long bufferAt = ValueRecord.place(segment, end - buffered);
    if (place >= bufferAt) {
      int at = (int) (place - bufferAt);
      Checks.invariant(at < buffered, "values: place beyond the last one", place, bufferAt);
      return Bytes.copyOf(buffer, at + ValueRecord.HEADER_BYTES, length);
    }
    Map.Entry<Long, ValueInput.Write> write = unwritten.floorEntry(place);
    int at = (int) (place - write.getKey());
    return write.getValue().records().slice(at + ValueRecord.HEADER_BYTES, length);
  }

  private void want(long place, int length) {
    Checks.invariant(
        hasSegmentOf(place), "values: segment is gone, place", ValueRecord.segment(place), place);
    if (isUnreadable(place)) {
      throw new CorruptValueException(unreadable.get(place));
    }
    missing = true;
    if (!asked.containsKey(place) && wanted.put(place, length) == null) {
      expectedBytes += length;
    }
  }

  // ---- Reading

  /** Whether a value was not at hand since the last {@link #fetch}. */
  public boolean isMissing() {
    return missing;
  }

  /** Asks for all values that were missing and have not been asked for. */
  public void fetch() {
    missing = false;
    while (!wanted.isEmpty()) {
      int count = 0;
      long bytes = 0;
      for (int length : wanted.values()) {
        bytes += length;
        if (count > 0 && bytes > READ_BYTES_MAX) {
          break;
        }
        count++;
      }
      long[] places = new long[count];
      int[] lengths = new int[count];
      for (int i = 0; i < count; i++) {
        Map.Entry<Long, Integer> next = wanted.pollFirstEntry();
        places[i] = next.getKey();
        lengths[i] = next.getValue();
        asked.put(places[i], lengths[i]);
      }
      keeper.accept(new ValueInput.Read(++lastTicket, places, lengths));
    }
  }

  /** Whether values that were asked for have yet to come. */
  public boolean isFetching() {
    return !asked.isEmpty();
  }

  /** Takes what the keeper answers. What became of a {@link #force} concerns only its caller. */
  public void answered(ValueIo answer) {
    if (answer instanceof ValueIo.Found found) {
      for (int i = 0; i < found.places().length; i++) {
        Bytes value = found.values().get(i);
        abandon(found.places()[i]);
        keepAtHand(found.places()[i], value);
        keepRecent(found.places()[i], value);
      }
    } else if (answer instanceof ValueIo.Written done) {
      written = ValueRecord.place(done.segment(), done.end());
      while (!unwritten.isEmpty() && unwritten.firstKey() < written) {
        unwrittenBytes -= unwritten.pollFirstEntry().getValue().records().length();
      }
    }
  }

  /**
   * Whether what was fetched, or is going to be, takes much memory: new work should wait until all
   * that has begun is done, and {@link #settled} was called.
   */
  public boolean isCrowded() {
    return fetchedBytes + expectedBytes > options.fetchedBytesMax();
  }

  /**
   * Whether the next fetch is large enough: work that has its values should not ask for more yet.
   */
  public boolean isAskedEnough() {
    return expectedBytes > options.fetchedBytesMax() / 2;
  }

  /**
   * Releases fetched values. If work has just missed a value, those that it used stay; otherwise
   * two values could be missing in turns for ever.
   */
  public void settled() {
    if (!fetched.isEmpty()) {
      fetched = missing ? used : new HashMap<>(); // To clear one that was large takes long.
      fetchedBytes = fetched.values().stream().mapToLong(Bytes::length).sum();
      used = new HashMap<>();
    }
  }

  // ---- Corrupt values

  /** Whether the segment of this place is not deleted. */
  public boolean hasSegmentOf(long place) {
    long in = ValueRecord.segment(place);
    return in == segment || complete.containsKey(in) || retired.containsKey(in);
  }

  /** Stops waiting for a value that was asked for. */
  void abandon(long place) {
    Integer length = asked.remove(place);
    expectedBytes -= length == null ? 0 : length;
  }

  /** Makes {@link #find} throw this message for a corrupt value, instead of waiting for it. */
  public void unreadable(long place, String message) {
    abandon(place);
    Integer length = wanted.remove(place);
    expectedBytes -= length == null ? 0 : length;
    unreadable.put(place, message);
  }

  public boolean isUnreadable(long place) {
    return !unreadable.isEmpty() && unreadable.containsKey(place);
  }

  /** The value is read from the disk again when it is needed. */
  public void forgetUnreadable(long place) {
    unreadable.remove(place);
  }

  /** Has corrupt values overwritten with these copies, which then count as fetched. */
  public void repair(List<Long> places, List<Bytes> copies) {
    places.stream().filter(place -> !hasSegmentOf(place)).forEach(this::abandon);
    int[] kept =
        IntStream.range(0, places.size()).filter(i -> hasSegmentOf(places.get(i))).toArray();
    keeper.accept(
        new ValueInput.Repair(
            ++lastTicket,
            Arrays.stream(kept).mapToLong(places::get).toArray(),
            Arrays.stream(kept).mapToObj(copies::get).toList()));
  }

  /** Has values read for another member, as {@link ValueInput.Lend} says. */
  public void lend(long ticket, long[] places, int[] lengths) {
    flush();
    keeper.accept(new ValueInput.Lend(ticket, places, lengths));
  }

  // ---- Writing

  /** Begins a new segment, so that the one being written can be retired. */
  public void completeSegment() {
    if (end > 0) {
      flush();
      complete.put(segment, end);
      segment = newSegment.getAsLong();
      end = 0;
    }
  }

  /** Hands over what is in the write buffer. */
  public void flush() {
    if (buffered > 0) {
      Bytes records = Bytes.copyOf(buffer, 0, buffered);
      long place = ValueRecord.place(segment, end - buffered);
      buffered = 0;
      write(place, records);
    }
  }

  private void write(long place, Bytes records) {
    ValueInput.Write write =
        new ValueInput.Write(ValueRecord.segment(place), ValueRecord.offset(place), records);
    unwritten.put(place, write);
    unwrittenBytes += records.length();
    keeper.accept(write);
  }

  /** Whether so much waits to be written that no more should be added for now. */
  public boolean isBehind() {
    return unwrittenBytes > options.unwrittenBytesMax();
  }

  /**
   * Has all values made durable that were added before.
   *
   * @return the ticket that {@link ValueIo.Forced} or {@link ValueIo.Failed} will name
   */
  public long force() {
    flush();
    keeper.accept(new ValueInput.Force(++lastTicket));
    return lastTicket;
  }

  /**
   * The segments that hold the values added so far, each with its length in bytes; without those
   * that are retired.
   */
  public SortedMap<Long, Long> segments() {
    SortedMap<Long, Long> all = completeSegments();
    if (end > 0) {
      all.put(segment, end);
    }
    return all;
  }

  /** The same without the one that is written. */
  public SortedMap<Long, Long> completeSegments() {
    return new TreeMap<>(complete);
  }

  /** Those that are to be deleted, with their lengths; at the start all that are in the files. */
  public SortedMap<Long, Long> retiredSegments() {
    return new TreeMap<>(retired);
  }

  /** What all segments take with those deleted since the start: grows by what is added. */
  public long bytesEver() {
    return bytesEver;
  }

  // ---- Sizes

  /** What the values take on the disk: in use or dead, and those that are about to be written. */
  public long diskBytes() {
    return bytes(complete) + bytes(retired) + end;
  }

  /** The total length of these segments. */
  public static long bytes(SortedMap<Long, Long> segments) {
    long bytes = 0;
    for (long length : segments.values()) {
      bytes += length;
    }
    return bytes;
  }

  /** What the values take in memory that are at hand. */
  public long memoryBytes() {
    return recent.bytes() + large.bytes() + fetchedBytes + unwrittenBytes + buffer.length;
  }

  // ---- Giving back

  /** Snapshots need not name these complete segments any more: the state has no value in them. */
  public void retire(Collection<Long> segments) {
    for (long dead : segments) {
      Long length = complete.remove(dead);
      Checks.invariant(length != null, "values: segment %d is not complete", dead);
      retired.put(dead, length);
    }
  }

  /** Gives up retired segments: they hold no value that anybody may look for. */
  public void delete(List<Long> segments) {
    for (long dead : segments) {
      Long length = retired.remove(dead);
      Checks.invariant(length != null, "values: segment %d is not retired", dead);
      Map<Long, Integer> given =
          wanted.subMap(ValueRecord.place(dead, 0), ValueRecord.place(dead + 1, 0));
      expectedBytes -= given.values().stream().mapToLong(Integer::longValue).sum();
      given.clear();
    }
    keeper.accept(new ValueInput.Delete(segments));
  }
}
