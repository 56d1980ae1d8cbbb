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
 * How a simulated cluster was set up.
 *
 * @param release the highest cluster version that its members know
 * @param backup from which it is restored; null for none
 */
record Origin(Timeline timeline, long clusterId, long quotaBytes, int release, Bytes backup) {
  static final long AMPLE_BYTES = 1 << 30;

  /** A new cluster of this release. */
  static Origin fresh() {
    return fresh(AMPLE_BYTES, ClusterVersion.LATEST);
  }

  static Origin fresh(long quotaBytes, int release) {
    return new Origin(new Timeline(), Simulation.CLUSTER, quotaBytes, release, null);
  }

  /** The cluster that succeeds this one. */
  Origin restoredFrom(Bytes file) {
    return new Origin(timeline, clusterId + 1, quotaBytes, ClusterVersion.LATEST, file);
  }

  /** The state before the first entry. */
  EngineInsight.State genesis(List<MemberInfo> founders) {
    return backup == null
        ? EngineInsight.genesis(founders)
        : EngineInsight.restored(CopyClient.read(backup), founders);
  }

  /** Does to a founder's blank store what {@code balsa snapshot restore} does. */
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
