package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message.StorageAppend;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Balsa's log stores a Ready's snapshot, entries and hard state all or nothing, as the Raft core
 * requires. The power fails before each call to the file system, and the test chooses which of the
 * unsynced sectors are lost.
 */
class AtomicReadyTest {
  private static final Path ROOT = Path.of("/data");
  private static final int SEGMENT_BYTES = 4096;
  private static final WalOptions OPTIONS = new WalOptions(SEGMENT_BYTES, 0, () -> 0x5a17);
  private static final Identity IDENTITY = new Identity(7, 1, "n1");
  private static final int TEARS_MAX = 24; // For each call; a large Ready has hundreds of sectors.

  /** What a member finds when it starts. */
  private record State(Snapshot snapshot, List<Entry> entries, HardState hardState) {}

  /** The cases that each run must meet, or it would prove less than it claims. */
  private enum Seen {
    NOTHING_STORED,
    ALL_STORED_BUT_NOT_ACKNOWLEDGED,
    TORN_WRITE,
    SAME_SEGMENT,
    NEXT_SEGMENT
  }

  private final Set<Seen> seen = EnumSet.noneOf(Seen.class);

  /** The sizes are part of a segment, more than a segment, and more than the write buffer. */
  @ParameterizedTest
  @CsvSource({"false, 400", "true, 400", "false, 2000", "true, 2000", "true, 100000"})
  void readyIsStoredAllOrNothing(boolean hasSnapshot, int entryBytes) throws StorageException {
    boolean fitsSegment = 3 * entryBytes < SEGMENT_BYTES;
    for (int used = 0; used < SEGMENT_BYTES; used += fitsSegment ? 450 : 3000) {
      Scenario scenario = new Scenario(hasSnapshot, entryBytes, used);
      Crash crash;
      int call = 0;
      do {
        call++;
        crash = scenario.crash(call, piece -> false);
        for (int i = 0; i < crash.pieces(); i += 1 + crash.pieces() / TEARS_MAX) {
          int torn = i;
          scenario.crash(call, piece -> piece == torn);
          scenario.crash(call, piece -> piece >= torn);
        }
      } while (!crash.isAcknowledged());
    }

    assertThat(seen).containsAll(EnumSet.complementOf(EnumSet.of(Seen.SAME_SEGMENT)));
    assertThat(seen.contains(Seen.SAME_SEGMENT)).isEqualTo(fitsSegment);
  }

  /** One crash, with the number of unsynced pieces that it could have lost. */
  private record Crash(boolean isAcknowledged, int pieces) {}

  /** Decides for the simulated disk which sectors, file sizes and names a power failure loses. */
  private static final class Losses implements RandomGenerator {
    private final IntPredicate isLost;
    private int pieces;

    Losses(IntPredicate isLost) {
      this.isLost = isLost;
    }

    @Override
    public long nextLong() {
      return isLost.test(pieces++) ? -1 : 0; // As a double, this is nearly 1, or 0.
    }
  }

  /** A log of two entries, and a Ready of a new term that replaces the second or both. */
  private final class Scenario {
    private final int usedBytes;
    private final State before;
    private final State after;
    private final StorageAppend ready;

    Scenario(boolean hasSnapshot, int entryBytes, int usedBytes) {
      this.usedBytes = usedBytes;
      Entry kept = Batches.entry(1, 1, "k".repeat(usedBytes));
      List<Entry> old = List.of(kept, Batches.entry(1, 2, "replaced"));
      before = new State(Snapshot.EMPTY, old, new HardState(1, 1, 1));

      Snapshot snapshot = hasSnapshot ? Batches.snapshot(2, 10) : Snapshot.EMPTY;
      long first = hasSnapshot ? 11 : 2;
      List<Entry> added = new ArrayList<>();
      for (long index = first; index < first + 3; index++) {
        added.add(Batches.entry(2, index, "n".repeat(entryBytes)));
      }
      ready = Batches.batch(new HardState(2, 3, first + 1), added, snapshot, true);
      List<Entry> log = new ArrayList<>(hasSnapshot ? List.of() : List.of(kept));
      log.addAll(added);
      after = new State(snapshot, log, ready.hardState());
    }

    /** Stores the Ready until the power fails before the given call, and checks the restart. */
    Crash crash(int call, IntPredicate isLost) throws StorageException {
      Losses losses = new Losses(isLost);
      SimulatedFileSystem files = new SimulatedFileSystem(losses);
      MemberStore store = open(files);
      store.append(List.of(Batches.append(before.hardState(), before.entries())));
      if (!ready.snapshot().isEmpty()) {
        store.writeSnapshot(2, ready.snapshot(), 0, Bytes.utf8("state"), true);
      }
      long segments = segments(files);
      files.losePowerAtCall(call);
      boolean isAcknowledged = false;
      try {
        store.append(List.of(ready));
        isAcknowledged = true;
        seen.add(segments(files) > segments ? Seen.NEXT_SEGMENT : Seen.SAME_SEGMENT);
      } catch (StorageException e) {
        assertThat(files.hasLostPower()).as("%s", e).isTrue();
      }
      files.restart(0.5);

      try (MemberStore restarted = open(files)) {
        check(restarted.recovered(), isAcknowledged, call);
      }
      return new Crash(isAcknowledged, losses.pieces);
    }

    private void check(Recovered found, boolean isAcknowledged, int call) {
      State state = new State(found.snapshot(), found.entries(), found.hardState());
      assertThat(state)
          .as("after %d bytes in the segment and a power failure before call %d", usedBytes, call)
          .isIn(isAcknowledged ? List.of(after) : List.of(before, after));
      if (!isAcknowledged) {
        seen.add(state.equals(after) ? Seen.ALL_STORED_BUT_NOT_ACKNOWLEDGED : Seen.NOTHING_STORED);
      }
      if (found.report().tornTail().isPresent()) {
        seen.add(Seen.TORN_WRITE);
      }
    }
  }

  private static MemberStore open(SimulatedFileSystem files) throws StorageException {
    return MemberStore.open(DataDir.open(files, ROOT), IDENTITY, OPTIONS, () -> 0);
  }

  private static long segments(SimulatedFileSystem files) {
    return files.allFiles().stream().filter(file -> file.toString().endsWith(".wal")).count();
  }
}
