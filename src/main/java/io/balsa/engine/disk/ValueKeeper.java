package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.mvcc.Values;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueFiles;
import io.balsa.storage.values.ValueRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and reads the values of the store for {@link StoredValues}, which must not wait. One
 * thread only, which may wait for the disk.
 *
 * <p>Work that fails because the disk is full or too many files are open is repeated with each
 * input and each {@link #tryAgain}. Reads continue meanwhile. A corrupt value is reported to the
 * replica, which has it repaired.
 */
public final class ValueKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ValueKeeper.class);

  private final ValueFiles files;
  private final SnapshotExports exports;
  private final Consumer<PeerInput> peers;
  private final Consumer<ValueIo> answers;
  private final Consumer<DiskInput> disk;
  private final long measureEveryBytes;
  // What has yet to be done, each in order.
  private final Deque<ValueInput.Repair> repairs = new ArrayDeque<>();
  private final Deque<ValueInput.Read> reads = new ArrayDeque<>();
  private final Deque<ValueInput.Write> writes = new ArrayDeque<>();
  // Each with the exports that were open when it died. Later ones do not name it, and may follow
  // each other for ever.
  private final Map<Long, List<SnapshotExport>> dead = new TreeMap<>();
  private long unforcedBytes;
  private long unmeasuredBytes;
  private boolean full;

  /** Works on the files of an open store, which it does not close. */
  public ValueKeeper(MemberStore store, Outbox out) {
    this(
        store.values(),
        new SnapshotExports(store, out),
        out::toPeers,
        out::toDisk,
        store.measureEveryBytes(),
        answer -> out.toReplica(new ReplicaInput.Values(answer)));
  }

  /** The same for a member that starts, which no other member asks for anything. */
  ValueKeeper(ValueFiles files, Consumer<ValueIo> answers) {
    this(files, null, null, null, Long.MAX_VALUE, answers);
  }

  private ValueKeeper(
      ValueFiles files,
      SnapshotExports exports,
      Consumer<PeerInput> peers,
      Consumer<DiskInput> disk,
      long measureEveryBytes,
      Consumer<ValueIo> answers) {
    this.disk = disk;
    this.measureEveryBytes = measureEveryBytes;
    this.peers = peers;
    this.files = files;
    this.exports = exports;
    this.answers = answers;
  }

  /**
   * Takes one input.
   *
   * @throws StorageException final: values are lost or cannot be kept; the member must stop
   */
  public void handle(ValueInput input) throws StorageException {
    switch (input) {
      case ValueInput.Write write -> {
        writes.add(write);
        doWhatWaits();
      }
      case ValueInput.Read read -> {
        reads.add(read);
        doWhatWaits();
      }
      case ValueInput.Repair repair -> {
        repairs.add(repair);
        doWhatWaits();
        if (exports != null) {
          exports.resume();
        }
      }
      case ValueInput.Delete delete -> {
        List<SnapshotExport> readers = reading();
        delete.segments().forEach(segment -> dead.put(segment, readers));
        doWhatWaits();
      }
      case ValueInput.Force force -> {
        doWhatWaits();
        force(force.ticket());
      }
      case ValueInput.Export export -> {
        doWhatWaits();
        exports.read(export);
      }
      case ValueInput.Trusted trusted -> {
        doWhatWaits();
        exports.trust(trusted.index());
      }
      case ValueInput.Lend lend -> {
        doWhatWaits();
        lend(lend);
      }
    }
  }

  /**
   * Repeats what failed for lack of room. To be called about once a second while it {@link
   * #isWaiting}.
   *
   * @throws StorageException as {@link #handle}
   */
  public void tryAgain() throws StorageException {
    if (exports != null) {
      exports.tick();
    }
    doWhatWaits();
  }

  /** Whether {@link #tryAgain} has anything to do. */
  public boolean isWaiting() {
    return full || !dead.isEmpty() || (exports != null && exports.isInUse());
  }

  private void doWhatWaits() throws StorageException {
    try {
      repair();
      read();
      delete(); // Before writing: it makes room.
      write();
      full = false;
    } catch (DiskFullException e) {
      if (!full) {
        LOG.warn("values have to wait for the disk reason={}", e.getMessage());
      }
      full = true;
    }
  }

  private void repair() throws StorageException {
    while (!repairs.isEmpty()) {
      ValueInput.Repair repair = repairs.element();
      long[] places = repair.places();
      for (int i = 0; i < places.length; i++) {
        files.repair(places[i], repair.values().get(i));
      }
      files.force();
      repairs.remove();
      for (long place : places) {
        LOG.warn(
            "corrupt value repaired from another member file={} byte={}",
            ValueFiles.nameOf(ValueRecord.segment(place)),
            ValueRecord.offset(place));
      }
      answers.accept(new ValueIo.Found(repair.ticket(), places, repair.values()));
    }
  }

  private void read() throws StorageException {
    while (!reads.isEmpty()) {
      ValueInput.Read read = reads.element();
      long[] places = read.places();
      List<Bytes> values = files.read(places, read.lengths(), this::corrupt);
      reads.remove();
      if (values.contains(null)) {
        int[] intact =
            IntStream.range(0, places.length).filter(i -> values.get(i) != null).toArray();
        answers.accept(
            new ValueIo.Found(
                read.ticket(),
                Arrays.stream(intact).mapToLong(i -> places[i]).toArray(),
                Arrays.stream(intact).mapToObj(values::get).toList()));
      } else {
        answers.accept(new ValueIo.Found(read.ticket(), places, values));
      }
    }
  }

  private void corrupt(long place, int length, DamagedException damage) {
    answers.accept(new ValueIo.Corrupt(place, length, damage.getMessage()));
  }

  /** The other member asks again for what cannot be read now. */
  private void lend(ValueInput.Lend lend) throws StorageException {
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < lend.places().length; i++) {
      values.add(copy(lend.places()[i], lend.lengths()[i]));
    }
    peers.accept(new PeerInput.Lent(lend.ticket(), values));
  }

  private Bytes copy(long place, int length) throws StorageException {
    ValueInput.Write next = writes.peek();
    if (place == Values.NOWHERE
        || (next != null && place >= ValueRecord.place(next.segment(), next.offset()))) {
      return Bytes.EMPTY;
    }
    try {
      return files.read(place, length);
    } catch (DamagedException e) {
      corrupt(place, length, e);
      return Bytes.EMPTY;
    } catch (DiskFullException e) {
      return Bytes.EMPTY;
    }
  }

  private void delete() {
    for (Iterator<Long> each = dead.keySet().iterator(); each.hasNext(); ) {
      long segment = each.next();
      if (Collections.disjoint(dead.get(segment), reading())
          && writes.stream().noneMatch(write -> write.segment() == segment)) {
        try {
          files.delete(segment);
        } catch (StorageException e) { // Takes room, and does no other harm.
          LOG.warn("values not deleted reason={}", e.getMessage());
        }
        each.remove();
      }
    }
  }

  private void write() throws StorageException {
    while (!writes.isEmpty()) {
      ValueInput.Write write = writes.element();
      files.write(write.segment(), write.offset(), write.records());
      writes.remove();
      int bytes = write.records().length();
      answers.accept(new ValueIo.Written(write.segment(), write.offset() + bytes));
      unmeasuredBytes += bytes;
      if (unmeasuredBytes >= measureEveryBytes) { // Kept values are far longer than their entries.
        disk.accept(new DiskInput.Measure());
        unmeasuredBytes = 0;
      }
      unforcedBytes += bytes;
      if (unforcedBytes >= ValueFiles.UNFORCED_BYTES_MAX) {
        files.force();
        unforcedBytes = 0;
      }
    }
  }

  private void force(long ticket) throws StorageException {
    if (!writes.isEmpty()) {
      answers.accept(new ValueIo.Failed(ticket, "values wait for room on the disk"));
      return;
    }
    try {
      files.force();
      unforcedBytes = 0;
      answers.accept(new ValueIo.Forced(ticket));
    } catch (DiskFullException e) {
      answers.accept(new ValueIo.Failed(ticket, e.getMessage()));
    }
  }

  private List<SnapshotExport> reading() {
    return exports == null ? List.of() : exports.reading();
  }
}
