package io.balsa.raft;

import io.balsa.raft.log.RaftLog;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;

/**
 * Checks that the leader's log contains the entries that this member has committed.
 *
 * <p>Raft guarantees that (Raft paper §5.4), but only if no member forgets anything. Suppose that
 * two of three members start from old copies of their storage. They can elect a leader that lacks
 * committed entries, and that writes other entries at the same indexes. The third member must then
 * neither acknowledge those indexes nor serve reads.
 *
 * <p>In each term, the leader's log is first <em>unverified</em>. It is <em>verified</em> once a
 * message has shown that it contains this member's last committed entry, and <em>contradicts</em>
 * this member's log once a message has shown that it does not. A leader only appends to its log, so
 * a delayed or duplicated message is as good a proof as a new one.
 *
 * <p>The check has these limits:
 *
 * <ul>
 *   <li>It needs a message from the leader. Until then, the follower answers serializable reads
 *       from data that may contradict the leader's. Linearizable reads wait for the check.
 *   <li>A follower that is far behind may get a snapshot instead of entries, and then has nothing
 *       to compare. Writes that only this follower had are lost without a warning.
 *   <li>It can miss the last writes before a restart, because a follower records with a delay which
 *       entries are committed. The leader can overwrite those writes without a warning.
 *   <li>Members that start from old copies can elect a second leader for a term that already had
 *       one. The check may miss the conflict between the two leaders' entries, and then only a
 *       comparison of the members' states can find it.
 *   <li>It cannot tell which log is right. Suppose that members A and B start from old copies and
 *       commit new writes, and that C, with the newest copy, then becomes the leader. A and B both
 *       stop serving, and the cluster loses its quorum.
 * </ul>
 */
final class LeaderLogCheck {
  private final RaftLog log;
  private final RaftConfig config;
  private boolean isVerified;
  private boolean isContradicted;

  LeaderLogCheck(RaftLog log, RaftConfig config) {
    this.log = log;
    this.config = config;
  }

  /** Returns whether a leader has contradicted the committed log. That is final for this node. */
  boolean isContradicted() {
    return isContradicted;
  }

  /** Returns whether this term's leader is known to have all committed entries. */
  boolean isVerified() {
    return isVerified;
  }

  /** Starts the check again for the leader of a new term. */
  void termChanged() {
    isVerified = false;
  }

  /** Records that the log of this term's leader matches this member's log up to {@code index}. */
  void matched(long index) {
    isVerified |= index >= log.committed();
  }

  /**
   * Compares an append with the committed log. Returns false after it has reported a contradiction.
   */
  boolean check(Message.AppendRequest append) {
    if (!check(append.from(), append.previous())) {
      return false;
    }
    for (Entry entry : append.entries()) {
      if (entry.index() > log.committed()) {
        break;
      }
      if (contradicts(entry.id()) || (entry.term() == append.term() && hasOtherContent(entry))) {
        return report(append.from(), entry.index());
      }
    }
    return true;
  }

  /**
   * Compares the ID of an entry in the leader's log with the committed log. Returns false after it
   * has reported a contradiction.
   */
  boolean check(long leader, EntryId entry) {
    return !contradicts(entry) || report(leader, Math.min(entry.index(), log.committed()));
  }

  // Terms never fall along a log, so the nearest known term limits the terms that are unknown.
  private boolean contradicts(EntryId entry) {
    long committed = log.committed();
    if (entry.index() > committed) {
      return entry.term() < log.term(committed);
    }
    if (log.knowsTerm(entry.index())) {
      return entry.index() > 0 && entry.term() != log.term(entry.index());
    }
    return entry.term() > log.term(log.firstIndex() - 1);
  }

  // Members that have forgotten a term can elect a second leader for it, whose entries then have
  // the same IDs as the first leader's.
  private boolean hasOtherContent(Entry entry) {
    return entry.index() >= log.firstIndex()
        && !entry.equals(log.slice(entry.index(), entry.index() + 1, Long.MAX_VALUE).get(0));
  }

  private boolean report(long leader, long index) {
    isContradicted = true;
    config.observer().logContradicted(leader, index);
    return false;
  }
}
