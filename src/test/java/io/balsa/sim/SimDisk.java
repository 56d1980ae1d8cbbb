package io.balsa.sim;

import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A data directory, and what the judges of {@link HostWorld} know to be true of it. */
final class SimDisk {
  static final Path DIRECTORY = Path.of("/balsa");
  static final long RESERVE_BYTES = 4 << 20;

  final SimulatedFileSystem files;

  /** The processes that were members on it, or on what it is a copy of. */
  final List<SimProcess> runs = new ArrayList<>();

  /** The last process of each member that was heard on it. */
  final Map<Long, SimProcess> witnessed = new TreeMap<>();

  /** Of which it has committed entries; null for none. */
  Histories.History history;

  /** Of the member that it has; 0 for none. */
  long clusterId;

  /** The member that last started on it; 0 for none. */
  long memberId;

  /** Whether its founder could reach no member with data. */
  boolean foundedBlind;

  /** Whether a process has learnt that it is incomplete. */
  boolean isCondemned;

  /** Whether it is a copy, or a second instance was started from a copy of it. */
  boolean hasRelatives;

  /** Whether a fault has changed its files. */
  boolean isCorrupt;

  /** The process that still ran on the original when it was copied; else null. */
  SimProcess copiedUnder;

  /** The time of day at which damaged data was last set aside on it; 0 for never. */
  long healedMillis;

  SimDisk(SimulatedFileSystem files) {
    this.files = files;
  }

  /** As a volume snapshot takes it: of what was not synced, nothing. */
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

  MemberStore open(DataDir directory, Identity identity, Random salts) throws StorageException {
    return MemberStore.open(
        directory, identity, new WalOptions(32 << 10, RESERVE_BYTES, salts::nextLong), () -> 0);
  }
}
