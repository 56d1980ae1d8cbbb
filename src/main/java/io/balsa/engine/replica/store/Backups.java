package io.balsa.engine.replica.store;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.backup.EtcdBackupWriter;
import io.balsa.engine.backup.EtcdBackupWriter.Origin;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The backups that clients read, each at its own pace. A part is created when the client asks for
 * it; the first ones are empty, so that no request takes long. A backup that is not read for a
 * while is closed, because it keeps compacted data and keys in memory.
 */
public final class Backups implements ReplicaPart {
  private static final int OPEN_MAX = 4;
  private static final long WRITER_BYTES = 2 << 20; // Its buffers, and the encoding of a part.
  private static final long IDLE_NANOS_MAX = 60_000_000_000L;

  private static final class Open {
    private final String address;
    private final EtcdBackupWriter writer;
    private final long revision;
    private long usedNanos;

    Open(String address, EtcdBackupWriter writer, long revision) {
      this.address = address;
      this.writer = writer;
      this.revision = revision;
    }
  }

  private final ReplicaState replica;
  private final IndexQuota index;
  private final Map<Long, Open> open = new LinkedHashMap<>();
  private long last;

  /**
   * @param firstNumber of this run: a client may still ask for a backup of the replica before
   */
  public Backups(ReplicaState replica, IndexQuota index, long firstNumber) {
    this.last = firstNumber;
    this.replica = replica;
    this.index = index;
  }

  /** Begins a backup of the present state, the {@link #newest}. Returns null, or a refusal. */
  public Reply open(String address, StateMachine state, boolean withHistory, long nowNanos) {
    if (open.size() >= OPEN_MAX || (!open.isEmpty() && !index.hasRoomForCopies(open.size() + 1))) {
      return new Reply.Refused(
          Refusal.TOO_MANY_REQUESTS, open.size() + " snapshots are being read, which is the limit");
    }
    EtcdBackupWriter writer =
        new EtcdBackupWriter(
            new Origin(
                replica.clusterId(),
                state.applied(),
                state.membership().confState(),
                new BackupLabel(
                    replica.options().managed.map(ManagedSettings::token).orElse(""),
                    state.cluster().lineage(),
                    state.cluster().version())),
            state.store(),
            state.auth().state(),
            withHistory);
    Open opened = new Open(address, writer, state.store().revision());
    opened.usedNanos = nowNanos;
    open.put(++last, opened);
    return null;
  }

  /** The heap of the open backups, without the keys that they keep in the index. */
  public long usedBytes() {
    return open.size() * WRITER_BYTES;
  }

  public long newest() {
    return last;
  }

  /** The revision of the oldest open backup; {@code Long.MAX_VALUE} for none. */
  @Override
  public long oldestRevision() {
    return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().revision;
  }

  /** The work for the next part. */
  public AnswerWork next(String address, long backup) {
    return new AnswerWork() {
      @Override
      public Reply step(Effort effort) {
        return next(address, backup, replica.nowNanos());
      }

      @Override
      public boolean isWaiting() {
        return true; // A step that gives no part has missed values.
      }

      @Override
      public Reply giveUp(Reply.Refused refused) {
        close(address, backup); // Its client cannot go on, and may not even know its number.
        return refused;
      }
    };
  }

  private Reply next(String address, long backup, long nowNanos) {
    Open found = open.get(backup);
    if (found == null || !found.address.equals(address)) {
      return new Reply.Refused(
          Refusal.INVALID,
          Text.format(
              "snapshot %d is not being read: it was idle, or kept more compacted history than the index has room for",
              backup));
    }
    found.usedNanos = nowNanos;
    Bytes part = found.writer.next();
    if (part == null) {
      return null;
    }
    boolean isLast = found.writer.isAtEnd();
    if (isLast) {
      found.writer.close();
      open.remove(backup);
    }
    return new Reply.BackupPart(backup, part, found.writer.remainingBytes(), isLast);
  }

  public Reply close(String address, long backup) {
    Open found = open.get(backup);
    if (found != null && found.address.equals(address)) {
      found.writer.close();
      open.remove(backup);
    }
    return new Reply.BackupClosed();
  }

  @Override
  public void tick() {
    if (open.isEmpty()) {
      return;
    }
    closeIf(
        each ->
            replica.nowNanos() - each.usedNanos > IDLE_NANOS_MAX
                || (each.writer.isCompacted() && index.isHistoryFull()));
  }

  @Override
  public void clientGone(String address) {
    closeIf(each -> each.address.equals(address));
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.NEW_HISTORY) {
      endAll(HISTORY_REPLACED);
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    closeIf(each -> true);
  }

  private void closeIf(Predicate<Open> condition) {
    List<Open> closed = new ArrayList<>();
    open.values().removeIf(each -> condition.test(each) && closed.add(each));
    closed.forEach(each -> each.writer.close());
  }
}
