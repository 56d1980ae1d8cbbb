package io.balsa.engine.consensus;

import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import io.balsa.storage.DiskUse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Serves members that lack entries which the leader no longer has in memory: from the log on the
 * leader's disk if that has them, else by a snapshot. Entries that clients write while a large
 * snapshot is on its way come from the disk too. A second snapshot would be too old in the same
 * way, and so would each one after it.
 *
 * <p>The core believes that a snapshot is on its way. It takes the member's answers as those to its
 * own appends, and goes on by itself when they reach the entries in memory. Only committed entries
 * are read, so they are those of every leader.
 */
final class CatchUp {
  private static final long LOG_BYTES_MAX = 4L << 30; // Each start reads the whole log.

  // The disk reads only what its own commit index covers, and is told that up to two ticks late.
  private static final int COMMIT_TICKS = 2;
  private static final int EMPTY_READS_MAX = 3;

  /** A member that was sent a snapshot or entries from the disk, and has been active since. */
  private static final class Receiver {
    private final long startIndex; // The disk keeps the log from here on.
    private boolean isFromDisk;
    private boolean isReading;
    private int emptyReads; // In a row.
    private long sentIndex;
    private int waitTicks; // Until what was sent counts as lost.

    Receiver(long startIndex) {
      this.startIndex = startIndex;
    }
  }

  private final RaftLoopOptions options;
  private final RawNode node;
  private final MemberLog log;
  private final Outbox out;
  private final Consumer<Message> peers;
  private final Map<Long, Receiver> receivers = new TreeMap<>();
  private final Set<Long> snapshotsDue = new TreeSet<>(); // The disk's log is of no use to these.

  CatchUp(
      RaftLoopOptions options, RawNode node, MemberLog log, Outbox out, Consumer<Message> peers) {
    this.options = options;
    this.node = node;
    this.log = log;
    this.out = out;
    this.peers = peers;
  }

  /** Sends a snapshot for the core, or entries in its place. */
  void send(Message.InstallSnapshot install) {
    long member = install.to();
    Receiver receiver = receivers.get(member);
    Progress progress = progress(member);
    long match = progress == null ? 0 : progress.match();
    if (receiver == null && log.isOnDisk(match) && !snapshotsDue.contains(member)) {
      receiver = new Receiver(match);
      receivers.put(member, receiver);
    }
    if (receiver != null && match >= receiver.startIndex) {
      receiver.isFromDisk = true;
      advance(member);
    } else if (log.claimSnapshot()) {
      snapshotsDue.remove(member);
      receivers.put(member, new Receiver(install.snapshot().last().index()));
      peers.accept(install);
    } else {
      node.reportSnapshot(member, false); // The core asks again, until a newer one is there.
    }
  }

  /** Gives the member a snapshot, not entries from the disk, when the core next asks for one. */
  void preferSnapshot(long member) {
    snapshotsDue.add(member);
    giveUp(member);
  }

  /** Reads the next entries for a member, if it waits for them. */
  void advance(long member) {
    Receiver receiver = receivers.get(member);
    if (receiver == null || !receiver.isFromDisk || receiver.isReading) {
      return;
    }
    Progress progress = progress(member);
    if (progress == null || progress.state() != ProgressState.SNAPSHOT) {
      receiver.isFromDisk = false;
    } else if (progress.match() >= receiver.sentIndex || receiver.waitTicks == 0) {
      receiver.isReading = true;
      out.toDisk(new DiskInput.ReadLog(member, progress.match(), options.memory().catchUpBytes()));
    }
  }

  /** Sends what the disk has read. The member has the first of these entries. */
  void read(long member, List<Entry> entries) {
    Receiver receiver = receivers.get(member);
    if (receiver == null || !receiver.isReading) {
      return;
    }
    receiver.isReading = false;
    receiver.emptyReads = entries.size() < 2 ? receiver.emptyReads + 1 : 0;
    if (receiver.emptyReads == EMPTY_READS_MAX || !node.isLeader()) {
      preferSnapshot(member);
      return;
    }
    if (receiver.emptyReads > 0) {
      receiver.sentIndex = Long.MAX_VALUE;
      receiver.waitTicks = COMMIT_TICKS;
      return;
    }
    receiver.sentIndex = entries.get(entries.size() - 1).index();
    receiver.waitTicks = options.electionTicks();
    for (int from = 1; from < entries.size(); ) {
      int to = endOfMessage(entries, from);
      peers.accept(
          new Message.AppendRequest(
              options.memberId(),
              member,
              node.term(),
              entries.get(from - 1).id(),
              entries.subList(from, to),
              node.commit()));
      from = to;
    }
  }

  private int endOfMessage(List<Entry> entries, int from) {
    long bytes = entries.get(from).encodedBytes();
    for (int to = from + 1; to < entries.size(); to++) {
      bytes += entries.get(to).encodedBytes();
      if (bytes > options.messageBytesMax()) {
        return to;
      }
    }
    return entries.size();
  }

  /** Repeats what was lost. Gives up members that are silent, and all if the log is too long. */
  void tick(LongPredicate isActive, DiskUse disk) {
    boolean hasRoom = disk.logBytes() <= Math.min(LOG_BYTES_MAX, disk.freeBytes());
    for (long member : List.copyOf(receivers.keySet())) {
      Receiver receiver = receivers.get(member);
      if (!hasRoom && receiver.isFromDisk) {
        preferSnapshot(member);
      } else if (hasRoom && isActive.test(member) && progress(member) != null) {
        receiver.waitTicks = Math.max(0, receiver.waitTicks - 1);
        advance(member);
      } else {
        giveUp(member);
      }
    }
    snapshotsDue.removeIf(member -> progress(member) == null);
  }

  private void giveUp(long member) {
    Receiver receiver = receivers.remove(member);
    if (receiver != null && receiver.isFromDisk) {
      node.reportSnapshot(member, false); // The core asks again.
    }
  }

  /** The first entry that the disk must keep for these members. */
  long firstIndexNeeded() {
    long first = Long.MAX_VALUE;
    for (Map.Entry<Long, Receiver> each : receivers.entrySet()) {
      Progress progress = progress(each.getKey());
      if (progress != null) {
        first = Math.min(first, Math.max(progress.match(), each.getValue().startIndex));
      }
    }
    return first;
  }

  /** Null unless this member leads that one. */
  private Progress progress(long member) {
    return node.status().progress().get(member);
  }
}
