package io.balsa.restore;

import io.balsa.data.MalformedException;
import io.balsa.data.Revisions;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Lineage;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Founds another cluster with the keys, leases and users of a backup, in a blank store. Values go
 * to the member's files while the backup is read: the heap has to hold the keys only.
 *
 * <p>The caller has it {@link #read} the backup and then calls {@link #found}, once. Both wait for
 * the disk. After an exception neither the restorer nor the store is of any more use.
 */
public final class Restorer {
  private final MemberStore store;
  private final StoredValues values;
  private StorageException failure;
  private Backup backup;

  /** Begins to fill a blank store, which it does not close. */
  public Restorer(MemberStore store) {
    this.store = store;
    this.values = new StoredValues(new TreeMap<>(), ValueOptions.of(0), this::keep);
  }

  // Unlike the keeper of a member that runs, it does not wait for room on the disk.
  private void keep(ValueInput input) {
    if (failure != null) {
      return;
    }
    try {
      if (input instanceof ValueInput.Write write) {
        store.values().write(write.segment(), write.offset(), write.records());
        long end = write.offset() + write.records().length();
        values.answered(new ValueIo.Written(write.segment(), end));
      } else if (input instanceof ValueInput.Force) {
        store.values().force();
      }
    } catch (StorageException e) {
      failure = e;
    }
  }

  private void check() throws StorageException {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Reads the backup.
   *
   * @param length without the checksum behind it
   * @throws io.balsa.storage.file.DiskFullException if there is no room for its values
   */
  public void read(StoreFile file, long length, Progress progress)
      throws IOException, MalformedException, StorageException {
    backup =
        Backup.read(
            file,
            length,
            values,
            (done, total) -> {
              check();
              progress.reached(done, total);
            });
    check();
  }

  /**
   * Begins the cluster. Keys keep their revisions; the next one is {@link Revisions#MARGIN} higher,
   * and all before it counts as compacted, so that clients notice that they missed something.
   *
   * @param founders the same on every founder, as is the backup
   */
  public void found(List<MemberInfo> founders) throws StorageException {
    found(
        founders,
        Set.of(),
        new ClusterState.Beginning(
            ClusterVersion.LATEST, 0, lineage(0, Optional.empty(), Optional.empty())));
  }

  /** The same for the only founder of a managed cluster, at this time of day. */
  public void found(JoinStep.Restore step, List<String> peerUrls, long clockMillis)
      throws StorageException {
    Optional<RestoreRequest> request =
        step.backup().ranking().map(BackupOffer.RankingInfo::request);
    found(
        self(peerUrls),
        Set.of(),
        new ClusterState.Beginning(
            step.clusterVersion(),
            store.identity().clusterId(),
            lineage(clockMillis, request, Optional.empty())));
  }

  /**
   * Founds the cluster of a survivor that recovers from the backup. As after a recovery from a log,
   * the new cluster treats the old members as removed.
   */
  public void found(JoinStep.Recover step, List<String> peerUrls, long clockMillis)
      throws StorageException {
    if (!backup.origin().applied().equals(step.request().last())) {
      throw new StorageException(
          Text.format(
              "snapshot: the backup ends at entry %s, but the recover setting names entry %s",
              backup.origin().applied(), step.request().last()));
    }
    // The survivors support the version that their cluster had, so its rules go on applying.
    long versionBefore = backup.origin().label().clusterVersion();
    found(
        self(peerUrls),
        Set.copyOf(step.members()),
        new ClusterState.Beginning(
            Math.clamp(versionBefore, step.clusterVersion(), ClusterVersion.LATEST),
            store.identity().clusterId(),
            lineage(clockMillis, Optional.empty(), Optional.of(step.request()))));
  }

  private List<MemberInfo> self(List<String> peerUrls) {
    Identity identity = store.identity();
    return List.of(new MemberInfo(identity.memberId(), identity.name(), peerUrls, List.of()));
  }

  private Lineage lineage(
      long beganMillis, Optional<RestoreRequest> order, Optional<RecoveryRequest> recovery) {
    Backup.Origin origin = backup.origin();
    return origin
        .label()
        .lineage()
        .followedBy(
            new Lineage.Link(
                origin.clusterId(),
                backup.revision(),
                origin.applied().index(),
                beganMillis,
                order,
                recovery));
  }

  private void found(List<MemberInfo> founders, Set<Long> gone, ClusterState.Beginning beginning)
      throws StorageException {
    Store keys = StoreLoader.goOnAt(backup.revision() + Revisions.MARGIN, backup.state().store());
    values.force(); // The snapshot names their places.
    check();
    Recovery.found(store, founders, gone, beginning, keys, backup.state().auth(), values);
  }
}
