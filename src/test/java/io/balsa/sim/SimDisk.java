package io.balsa.sim;

import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Simulates a data directory, and records its true history for the checks of a {@link HostWorld}.
 */
final class SimDisk {
  static final Path DIRECTORY = Path.of("/balsa");
  static final long RESERVE_BYTES = 4 << 20;

  final SimulatedFileSystem files;

  /** The processes that ran as members on this disk, or on the disk that it was copied from. */
  final List<SimProcess> runs = new ArrayList<>();

  /** For each peer, the last process whose messages were accepted on this disk. */
  final Map<Long, SimProcess> witnessed = new TreeMap<>();

  /** The history that this disk's committed entries belong to; null if it has none. */
  Histories.History history;

  /** The cluster id of the member on this disk; 0 for none. */
  long clusterId;

  /** The member that last started on this disk; 0 for none. */
  long memberId;

  /** Whether this disk's member bootstrapped a cluster while no member with data was reachable. */
  boolean foundedBlind;

  /** Whether a process has learnt that this disk is incomplete. */
  boolean isCondemned;

  /** Whether this disk is a copy, or a second instance was started from a copy of it. */
  boolean hasRelatives;

  /** Whether a fault has changed its files. */
  boolean isCorrupt;

  /** Whether a fault has deleted the member's service record. */
  boolean hasLostServiceRecord;

  /** Whether a fault has left an unreadable conflict record, and no operator has deleted it. */
  boolean hasUnreadableConflict;

  /** The process that still ran on the original when it was copied; else null. */
  SimProcess copiedUnder;

  /** The time of day at which damaged data was last set aside on it; 0 for never. */
  long healedMillis;

  SimDisk(SimulatedFileSystem files) {
    this.files = files;
  }

  /** Copies the disk like a volume snapshot, which omits all unsynced data. */
  SimDisk copy(SimProcess running) {
    SimDisk copy = new SimDisk(files.copy());
    copy.files.restart(0);
    copy.runs.addAll(runs);
    copy.witnessed.putAll(witnessed);
    copy.history = history;
    copy.hasRelatives = true;
    copy.clusterId = clusterId;
    copy.memberId = memberId;
    copy.foundedBlind = foundedBlind;
    copy.isCondemned = isCondemned;
    copy.isCorrupt = isCorrupt;
    copy.healedMillis = healedMillis;
    copy.copiedUnder = running;
    return copy;
  }

  /** Returns the path of one of the member's small files, such as {@code service}. */
  static Path recordPath(String name) {
    return DIRECTORY.resolve("member").resolve(name);
  }

  /** Deletes one of the member's small files, if it exists. */
  void deleteRecord(String name) {
    try {
      if (files.exists(recordPath(name))) {
        files.delete(recordPath(name));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  MemberStore open(DataDir directory, Identity identity, Random salts) throws StorageException {
    return MemberStore.open(
        directory, identity, new WalOptions(32 << 10, RESERVE_BYTES, salts::nextLong), () -> 0);
  }
}
