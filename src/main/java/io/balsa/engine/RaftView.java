package io.balsa.engine;

import io.balsa.data.LeaderPriority;
import io.balsa.engine.request.Reply;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.DiskUse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of consensus as the raft loop last saw it.
 *
 * @param leader 0 for none known
 * @param last the last entry of the log
 * @param commitAtStart what was committed when this member came, {@link #UNKNOWN} until a leader
 *     has said so
 * @param progress on the leader only
 * @param priorities the leader priority of this member, and of each voter that has reported one
 * @param conditions who does not work, and where the members run
 * @param lastSnapshot the index of the newest durable snapshot
 * @param logBytesSinceSnapshot how much log a restart would replay
 * @param snapshotNeeded a member lags that the newest snapshot does not know: take a newer one
 * @param diskFull whether commands that store more must be refused
 * @param logMemoryBytes the heap that entries take in the raft loop
 * @param trouble why this member should be restarted, empty while all is well
 * @param snapshotWait why this member is not ready, if it waits in the leader's snapshot queue
 */
public record RaftView(
    long term,
    long leader,
    boolean isLeader,
    EntryId last,
    long commitIndex,
    long commitAtStart,
    boolean isVoter,
    boolean transferring,
    List<Reply.Progress> progress,
    Map<Long, Integer> priorities,
    MemberConditions conditions,
    DiskUse diskUse,
    long lastSnapshot,
    long logBytesSinceSnapshot,
    boolean snapshotNeeded,
    boolean diskFull,
    List<String> trouble,
    Optional<String> snapshotWait,
    long logMemoryBytes) {
  /** The index at start before a leader has told it. */
  public static final long UNKNOWN = -1;

  public RaftView {
    trouble = List.copyOf(trouble);
    progress = List.copyOf(progress);
    priorities = Collections.unmodifiableMap(new TreeMap<>(priorities));
  }

  /** Whether nothing differs but the disk use, which other processes change too. */
  public boolean equalsExceptDiskUse(RaftView other) {
    return term == other.term
        && leader == other.leader
        && isLeader == other.isLeader
        && last.equals(other.last)
        && commitIndex == other.commitIndex
        && commitAtStart == other.commitAtStart
        && isVoter == other.isVoter
        && transferring == other.transferring
        && progress.equals(other.progress)
        && priorities.equals(other.priorities)
        && conditions.equals(other.conditions)
        && lastSnapshot == other.lastSnapshot
        && logBytesSinceSnapshot == other.logBytesSinceSnapshot
        && snapshotNeeded == other.snapshotNeeded
        && diskFull == other.diskFull
        && trouble.equals(other.trouble)
        && snapshotWait.equals(other.snapshotWait)
        && logMemoryBytes == other.logMemoryBytes;
  }

  /** The leader priority of a member; the default unless it has reported another. */
  public int priority(long member) {
    return priorities.getOrDefault(member, LeaderPriority.DEFAULT);
  }
}
