package io.balsa.engine.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.DiskInput;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.SoloReplica;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.mvcc.lease.RenewalTimes.Mark;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a process knows of the renewals that an earlier one has seen. */
class LeaseNoteTest {
  private static final Path DIRECTORY = Path.of("/balsa");
  private static final EntryId FIRST = new EntryId(1, 1);
  private static final long SECOND = 1_000_000_000;

  private final SimulatedFileSystem files = new SimulatedFileSystem(new Random(1));
  private final SoloReplica out = new SoloReplica(); // Collects what goes to the disk.

  private MemberStore open() throws StorageException {
    MemberStore store =
        MemberStore.open(
            DataDir.open(files, DIRECTORY),
            new Identity(77, 1, "m1"),
            new WalOptions(64 << 10, 0),
            System::nanoTime);
    if (Recovery.isBlank(store)) {
      Recovery.found(store, SoloReplica.founders(), ValueOptions.of(0));
    }
    return store;
  }

  /** What the replica hands to the disk gets there. */
  private int write(MemberStore store) throws StorageException {
    List<DiskInput.KeepLeaseTimes> notes = out.take(out.disk, DiskInput.KeepLeaseTimes.class);
    try (DiskWriter disk = new DiskWriter(store, out)) {
      for (DiskInput.KeepLeaseTimes note : notes) {
        disk.handle(note);
      }
    }
    return notes.size();
  }

  /** A process sees renewal 5 at 10 s and is killed at 12 s. */
  private void runFirstProcess(String clock, EntryId applied) throws StorageException {
    MemberStore store = open();
    LeaseNote note = LeaseNote.open(store, clock, 9 * SECOND);
    assertThat(note.times().seen(5, 10 * SECOND)).isEqualTo(10 * SECOND);
    note.tick(applied, 10 * SECOND, out);
    note.tick(applied, 12 * SECOND, out);
    assertThat(write(store)).isEqualTo(2);
  }

  private List<Mark> marksOfNextProcess(String clock, long nowNanos) throws StorageException {
    try (MemberStore store = open()) {
      return LeaseNote.open(store, clock, nowNanos).times().marks();
    }
  }

  @Test
  void timesGoOnWhileNoProcessRuns() throws StorageException {
    runFirstProcess("a", FIRST);

    assertThat(marksOfNextProcess("a", 3_600 * SECOND)).containsExactly(new Mark(5, 10 * SECOND));
  }

  @Test
  void ofAnotherClockOnlyTheTimeThatWasSeenToPassCounts() throws StorageException {
    runFirstProcess("a", FIRST);

    assertThat(marksOfNextProcess("b", 3_600 * SECOND))
        .containsExactly(new Mark(5, 3_598 * SECOND));
    assertThat(marksOfNextProcess("a", 7 * SECOND))
        .as("a clock that was set back")
        .containsExactly(new Mark(5, 5 * SECOND));
  }

  @Test
  void whatWasWrittenBesideAnotherLogDoesNotCount() throws StorageException {
    runFirstProcess("a", new EntryId(1, 2));

    assertThat(marksOfNextProcess("a", 20 * SECOND)).isEmpty();
  }

  @Test
  void aDamagedFileKeepsNobodyFromStarting() throws Exception {
    runFirstProcess("a", FIRST);
    Path file = DIRECTORY.resolve("member").resolve(DiskInput.KeepLeaseTimes.FILE);
    files.truncate(file, 20);
    files.flip(file, 3, 1);

    assertThat(marksOfNextProcess("a", 20 * SECOND)).isEmpty();
  }

  @Test
  void anOrderlyStopLeavesNoRenewalOut() throws StorageException {
    MemberStore store = open();
    LeaseNote note = LeaseNote.open(store, "a", 0);
    note.times().seen(5, SECOND);
    note.tick(FIRST, SECOND, out);
    note.times().seen(6, SECOND + 1);
    note.tick(FIRST, SECOND + 2, out);
    note.close(FIRST, SECOND + 3, out);
    assertThat(write(store)).isEqualTo(2);

    assertThat(marksOfNextProcess("a", 20 * SECOND))
        .containsExactly(new Mark(5, SECOND), new Mark(6, SECOND + 1));
  }

  @Test
  void whereNothingIsRenewedTheFileIsWrittenEverMoreSeldom() throws StorageException {
    LeaseNote note = LeaseNote.open(open(), "a", 0);
    note.tick(FIRST, 0, out);
    assertThat(out.take(out.disk, DiskInput.KeepLeaseTimes.class)).as("without leases").isEmpty();
    note.times().seen(5, SECOND);

    for (long now = SECOND; now < 3_600 * SECOND; now += SECOND / 10) {
      note.tick(FIRST, now, out);
    }

    assertThat(out.take(out.disk, DiskInput.KeepLeaseTimes.class)).hasSizeBetween(50, 200);
  }
}
