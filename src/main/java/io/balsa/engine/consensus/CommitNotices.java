package io.balsa.engine.consensus;

import io.balsa.raft.message.Message;

/**
 * Drops a follower's response to an empty append that only raised its commit index. At light load
 * that is a quarter of the messages of a write, and the response repeats the previous one.
 *
 * <p>To the core this is message loss. If the previous response was lost too, the leader sends
 * another append after the next heartbeat. That raises nothing, so it is answered.
 */
final class CommitNotices {
  private Message.AppendResponse last;
  private boolean isNextNeedless;

  /** An append without entries has raised the commit index. */
  void received() {
    isNextNeedless = true;
  }

  /** Whether to send this response, which is the next. */
  boolean sends(Message.AppendResponse response) {
    boolean isNeedless = isNextNeedless && response.equals(last);
    isNextNeedless = false;
    last = response;
    return !isNeedless;
  }
}
