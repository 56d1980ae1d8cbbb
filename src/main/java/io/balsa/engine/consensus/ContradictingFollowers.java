package io.balsa.engine.consensus;

import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Makes a leader ignore followers that have committed entries which the leader lacks.
 *
 * <p>Such a follower normally notices the contradiction itself, and stops responding. But up to
 * release 0.7.0, it acknowledges its own commit index instead. The leader recognizes that if the
 * index is beyond the end of its log. Once the log has grown, the same acknowledgement would look
 * valid, and could commit entries that the follower does not have.
 *
 * <p>The handshake cannot tell such a follower from one of release 0.10.0. This guard is therefore
 * needed for as long as peers that name no release are accepted.
 */
final class ContradictingFollowers {
  private final RawNode node;
  private final Logger logger;
  private final Set<Long> ignored = new HashSet<>();
  private long term; // In which the ignored followers were found.

  ContradictingFollowers(RawNode node, Logger logger) {
    this.node = node;
    this.logger = logger;
  }

  /** Inspects a message from a peer, and returns whether it must be treated as lost. */
  boolean mustDrop(Message message) {
    if (!ignored.isEmpty() && (term != node.term() || !node.isLeader())) {
      ignored.clear();
    }
    if (message instanceof Message.AppendResponse ack
        && ack.index() > node.lastIndex()
        && !ack.rejected()
        && ack.term() == node.term()
        && node.isLeader()
        && ignored.add(ack.from())) {
      term = node.term();
      logger.warn(
          "ignoring a member that has committed entries which this leader lacks member={} index={}"
              + " lastIndex={} cure=see \"Volumes were restored from snapshots\" in the runbook",
          Long.toHexString(ack.from()),
          ack.index(),
          node.lastIndex());
    }
    return !ignored.isEmpty() && ignored.contains(message.from()) && message.term() <= term;
  }

  /** Stops ignoring a member whose process has ended, because it may return with a new release. */
  void gone(long member) {
    ignored.remove(member);
  }
}
