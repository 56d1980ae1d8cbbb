package io.balsa.engine.disk;

import io.balsa.data.Bytes;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads this member's snapshots for other members. One thread only, which may wait for the disk. It
 * must not be the disk writer's, because reading takes long.
 */
final class SnapshotExports {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotExports.class);
  // More than a leader sends at a time, which is three to learners, and one to each lagging voter.
  // A snapshot that is closed in between is read from its start again.
  private static final int OPEN_MAX = 8;
  private static final int REPAIR_TICKS_MAX = 4;
  // Longer than a verdict takes. After a failure a newer snapshot is asked for, which waits anew.
  private static final int VERDICT_TICKS_MAX = 60;
  private static final int IDLE_LOOKS_MAX = 60;

  /** A part that waits for the repair of a value, or for a verdict on the state. */
  private record Stalled(ValueInput.Export read, int ticks) {}

  private final MemberStore store;
  private final Outbox out;
  // By receiver. Used last: at the end.
  private final Map<Long, SnapshotExport> open = new LinkedHashMap<>();
  private final Map<Long, Stalled> stalled = new LinkedHashMap<>(); // By receiver.
  private long trustedIndex = Long.MAX_VALUE; // Until the cluster compares hashes.
  private int idleLooks; // Since one was used.

  SnapshotExports(MemberStore store, Outbox out) {
    this.store = store;
    this.out = out;
  }

  /** Answers with the part that was asked for, once its corrupt values are repaired. */
  void read(ValueInput.Export read) {
    Stalled earlier = stalled.remove(read.member());
    if (earlier != null) {
      giveUp(earlier.read());
    }
    read(read, 0);
  }

  private void read(ValueInput.Export read, int ticksWaited) {
    idleLooks = 0;
    SnapshotIo answer;
    try {
      SnapshotExport export = take(read);
      boolean isTrusted = isTrusted(read);
      Bytes part = isTrusted && export.seek(read.offset()) ? export.next(read.bytesMax()) : null;
      int ticksMax = isTrusted ? REPAIR_TICKS_MAX : VERDICT_TICKS_MAX;
      if (part == null && ticksWaited < ticksMax && stalled.size() < OPEN_MAX) {
        keep(read.member(), export);
        stalled.put(read.member(), new Stalled(read, ticksWaited));
        return;
      }
      if (part == null || export.isAtEnd()) {
        export.close();
      } else {
        keep(read.member(), export);
      }
      answer =
          part == null
              ? new SnapshotIo.Failed(read.ticket(), whyStalled(read))
              : new SnapshotIo.Part(
                  read.ticket(), export.snapshot(), read.offset(), part, export.isAtEnd());
    } catch (StorageException e) {
      if (e instanceof DamagedException) {
        LOG.warn("snapshot cannot be used index={} reason={}", read.last().index(), e.getMessage());
        out.toRaft(new RaftInput.SnapshotDamaged(read.last()));
      }
      answer = new SnapshotIo.Failed(read.ticket(), e.getMessage());
    }
    out.toPeers(new PeerInput.SnapshotAnswer(answer));
  }

  /** Its sender has stopped waiting. */
  private void giveUp(ValueInput.Export read) {
    String reason = whyStalled(read);
    LOG.warn("snapshot not sent index={} reason={}", read.last().index(), reason);
    out.toPeers(new PeerInput.SnapshotAnswer(new SnapshotIo.Failed(read.ticket(), reason)));
  }

  private boolean isTrusted(ValueInput.Export read) {
    return read.last().index() <= trustedIndex;
  }

  private String whyStalled(ValueInput.Export read) {
    return isTrusted(read)
        ? "a corrupt value of it was not repaired"
        : "its state is not confirmed: diagnose the cluster";
  }

  /** As {@link ValueInput.Trusted}. */
  void trust(long index) {
    trustedIndex = index;
    resume();
  }

  /** Values were repaired: tries the parts again that wait for some. */
  void resume() {
    retry(0);
  }

  private void retry(int ticks) {
    List<Stalled> again = List.copyOf(stalled.values());
    stalled.clear();
    again.forEach(each -> read(each.read(), each.ticks() + ticks));
  }

  /** Takes out the snapshot that this member reads, or opens it. */
  private SnapshotExport take(ValueInput.Export read) throws StorageException {
    SnapshotExport export = open.remove(read.member());
    if (export != null && export.snapshot().last().equals(read.last())) {
      return export;
    }
    if (export != null) {
      export.close();
    }
    return new SnapshotExport(store.openSnapshot(read.last()), store.values(), this::corrupt);
  }

  private void corrupt(long place, int length, DamagedException damage) {
    out.toReplica(new ReplicaInput.Values(new ValueIo.Corrupt(place, length, damage.getMessage())));
  }

  private void keep(long member, SnapshotExport export) throws StorageException {
    open.put(member, export);
    if (open.size() > OPEN_MAX) {
      open.remove(open.keySet().iterator().next()).close();
    }
  }

  /**
   * Those that are being read. They may name values that no snapshot on the disk names any more.
   */
  List<SnapshotExport> reading() {
    return List.copyOf(open.values());
  }

  /** Whether a snapshot is open, or a part waits. */
  boolean isInUse() {
    return !open.isEmpty() || !stalled.isEmpty();
  }

  /**
   * To be called about once a second while it is in use: closes snapshots that are not read any
   * more.
   */
  void tick() throws StorageException {
    retry(1);
    if (!open.isEmpty() && ++idleLooks > IDLE_LOOKS_MAX) {
      for (SnapshotExport export : open.values()) {
        export.close();
      }
      open.clear();
    }
  }
}
