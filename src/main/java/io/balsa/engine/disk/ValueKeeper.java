package io.balsa.engine.disk;

import io.balsa.engine.Outbox;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueFiles;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and reads the values of the store for {@link StoredValues}, which must not wait. One
 * thread only, which may wait for the disk.
 *
 * <p>Work that fails because the disk is full or too many files are open is repeated with each
 * input and each {@link #tryAgain}. Reads continue meanwhile.
 */
public final class ValueKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ValueKeeper.class);

  private final ValueFiles files;
  private final SnapshotExports exports;
  private final Consumer<ValueIo> answers;
  // What has yet to be done, each in order.
  private final Deque<ValueInput.Read> reads = new ArrayDeque<>();
  private final Deque<ValueInput.Write> writes = new ArrayDeque<>();
  private final Set<Long> dead = new TreeSet<>();
  private long unforcedBytes;
  private boolean full;

  /** Works on the files of an open store, which it does not close. */
  public ValueKeeper(MemberStore store, Outbox out) {
    this(
        store.values(),
        new SnapshotExports(store, out),
        answer -> out.toReplica(new ReplicaInput.Values(answer)));
  }

  /**
   * The same for a member that starts.
   *
   * @param exports null where no other member asks for snapshots
   */
  ValueKeeper(ValueFiles files, SnapshotExports exports, Consumer<ValueIo> answers) {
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
    guard(() -> take(input));
  }

  private interface Step {
    void run() throws StorageException;
  }

  private void guard(Step step) throws StorageException {
    try {
      step.run();
    } catch (DamagedException e) {
      // The next start refuses a snapshot that names it, or goes on by the log alone.
      files.setAside(e.file());
      throw e;
    }
  }

  private void take(ValueInput input) throws StorageException {
    if (input instanceof ValueInput.Write write) {
      writes.add(write);
    } else if (input instanceof ValueInput.Read read) {
      reads.add(read);
    } else if (input instanceof ValueInput.Delete delete) {
      dead.addAll(delete.segments());
    }
    doWhatWaits();
    if (input instanceof ValueInput.Force force) {
      force(force.ticket());
    } else if (input instanceof ValueInput.Export export) {
      exports.read(export.part());
    }
  }

  /**
   * Repeats what failed for lack of room. To be called about once a second.
   *
   * @throws StorageException as {@link #handle}
   */
  public void tryAgain() throws StorageException {
    if (exports != null) {
      exports.tick();
    }
    guard(this::doWhatWaits);
  }

  private void doWhatWaits() throws StorageException {
    try {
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

  private void read() throws StorageException {
    while (!reads.isEmpty()) {
      ValueInput.Read read = reads.element();
      answers.accept(
          new ValueIo.Found(
              read.ticket(), read.places(), files.read(read.places(), read.lengths())));
      reads.remove();
    }
  }

  private void delete() {
    if (exports != null && exports.isReading()) {
      return; // It may need values of older snapshots.
    }
    for (Iterator<Long> each = dead.iterator(); each.hasNext(); ) {
      long segment = each.next();
      if (writes.stream().noneMatch(write -> write.segment() == segment)) {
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
}
