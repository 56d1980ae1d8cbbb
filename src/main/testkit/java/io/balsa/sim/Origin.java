package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.restore.Restorer;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.MemoryFile;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.util.List;

/**
 * Describes how a simulated cluster starts: its ID, storage quota and version, and whether it is
 * empty or restored from a backup.
 *
 * @param release the highest {@link ClusterVersion} that the members support. That number selects
 *     the rules by which log entries are applied
 * @param backup the backup from which the cluster is restored, or null
 */
record Origin(Timeline timeline, long clusterId, long quotaBytes, int release, Bytes backup) {
  static final long AMPLE_BYTES = 1 << 30;

  /** Describes a new, empty cluster of the current release. */
  static Origin fresh() {
    return fresh(AMPLE_BYTES, ClusterVersion.LATEST);
  }

  static Origin fresh(long quotaBytes, int release) {
    return new Origin(new Timeline(), Simulation.CLUSTER, quotaBytes, release, null);
  }

  /** Describes the successor of this cluster that is restored from the given backup. */
  Origin restoredFrom(Bytes file) {
    return new Origin(timeline, clusterId + 1, quotaBytes, ClusterVersion.LATEST, file);
  }

  /** Returns the state before the first log entry. */
  EngineInsight.State genesis(List<MemberInfo> founders) {
    return backup == null
        ? EngineInsight.genesis(founders)
        : EngineInsight.restored(CopyClient.read(backup), founders);
  }

  /**
   * Restores the backup into an initial member's empty store, like {@code balsa snapshot restore}.
   */
  void restore(MemberStore store, List<MemberInfo> founders) throws StorageException {
    try {
      Restorer restorer = new Restorer(store);
      restorer.read(new MemoryFile(backup), backup.length(), Progress.NONE);
      restorer.found(founders);
    } catch (IOException | MalformedException e) {
      throw new Violation("a backup cannot be restored: " + e.getMessage(), e);
    }
  }
}
