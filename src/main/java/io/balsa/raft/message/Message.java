package io.balsa.raft.message;

import java.util.List;

/**
 * A message of the Raft protocol. A transport needs only {@link #to} and {@link
 * io.balsa.wire.MessageCodec}, and must treat {@link InstallSnapshot} specially. The four storage
 * messages occur only with asynchronous storage writes, and never leave their member.
 *
 * <p>Member ids are unsigned 64-bit numbers. {@link #NOBODY}, {@link #APPEND_THREAD} and {@link
 * #APPLY_THREAD} are reserved.
 */
public sealed interface Message {
  /** No member. */
  long NOBODY = 0;

  /** The local thread that makes entries durable: target of {@link StorageAppend}. */
  long APPEND_THREAD = -1;

  /** The local thread that applies committed entries: target of {@link StorageApply}. */
  long APPLY_THREAD = -2;

  /** Returns the sender's id. A forwarded request keeps the id of its origin. */
  long from();

  /** Returns the receiver's id. */
  long to();

  /**
   * Returns the sender's term. A pre-vote request and its grant carry the term of the intended
   * campaign instead (Raft thesis §9.6). The core's proposals, read index requests and storage
   * applies are not bound to a term, and carry 0.
   */
  long term();

  /** Formats an id for logs: hexadecimal, or the name of a storage thread. */
  static String name(long member) {
    if (member == APPEND_THREAD) {
      return "append-thread";
    }
    return member == APPLY_THREAD ? "apply-thread" : Long.toHexString(member);
  }

  /** Formats a list of ids for logs, each as {@link #name} does. */
  static String names(List<Long> members) {
    return members.stream().map(Message::name).toList().toString();
  }

  private static String describe(Message message, String content) {
    String term = message.term() == 0 ? "" : " term " + message.term();
    return message.getClass().getSimpleName()
        + " "
        + name(message.from())
        + "->"
        + name(message.to())
        + term
        + (content.isEmpty() ? "" : ": " + content);
  }

  /** Calls the handler's method for this type. */
  void deliverTo(Handler handler);

  /** A visitor for {@link Message#deliverTo}, with one method for each type of message. */
  interface Handler {
    void onPropose(Propose message);

    void onAppendRequest(AppendRequest message);

    void onAppendResponse(AppendResponse message);

    void onVoteRequest(VoteRequest message);

    void onVoteResponse(VoteResponse message);

    void onInstallSnapshot(InstallSnapshot message);

    void onHeartbeat(Heartbeat message);

    void onHeartbeatResponse(HeartbeatResponse message);

    void onTimeoutNow(TimeoutNow message);

    void onTransferLeader(TransferLeader message);

    void onReadIndexRequest(ReadIndexRequest message);

    void onReadIndexResponse(ReadIndexResponse message);

    void onProposeRefused(ProposeRefused message);

    /** Does nothing by default, because the core sends no signals. */
    default void onSignal(Signal message) {}

    void onStorageAppend(StorageAppend message);

    void onStorageAppendResponse(StorageAppendResponse message);

    void onStorageApply(StorageApply message);

    void onStorageApplyResponse(StorageApplyResponse message);
  }

  /**
   * Follower to leader: entries to append. The core sends it with term 0, and ignores the term when
   * it receives one. A duplicate is appended again.
   */
  record Propose(long from, long to, long term, List<Entry> entries) implements Message {
    public Propose {
      entries = Entries.copyOf(entries);
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onPropose(this);
    }

    @Override
    public String toString() {
      return describe(this, Entry.describe(entries));
    }
  }

  /**
   * Leader to follower: forwarded proposals were refused. Only Balsa's key-value store uses this;
   * the core never sends it, and takes no action on it.
   *
   * @param proposals the numbers that the follower assigned to the proposals
   * @param code the name of the refusal
   * @param detail an explanation for the client
   */
  record ProposeRefused(
      long from, long to, long term, List<Long> proposals, String code, String detail)
      implements Message {
    public ProposeRefused {
      proposals = List.copyOf(proposals);
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onProposeRefused(this);
    }

    @Override
    public String toString() {
      return describe(this, proposals.size() + " proposals, " + code + ", " + detail);
    }
  }

  /**
   * An application-level notification between members, sent in order with the core's messages. Only
   * Balsa's key-value store uses this; the core never sends it, and ignores it whatever its term.
   * {@link io.balsa.wire.MessageCodec} does not encode it.
   */
  record Signal(long from, long to, long term, Content content) implements Message {
    /** The payload of a signal, which is opaque to the core. */
    public interface Content {}

    @Override
    public void deliverTo(Handler handler) {
      handler.onSignal(this);
    }

    @Override
    public String toString() {
      return describe(this, content.toString());
    }
  }

  /**
   * Leader to follower: store {@code entries} after {@code previous} (Raft paper §5.3).
   *
   * @param entries consecutive; empty to probe the follower's log or announce a commit index
   * @param commit the leader's commit index
   */
  record AppendRequest(
      long from, long to, long term, EntryId previous, List<Entry> entries, long commit)
      implements Message {
    public AppendRequest {
      entries = Entries.copyOf(entries);
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onAppendRequest(this);
    }

    @Override
    public String toString() {
      return describe(
          this, "after " + previous + ", " + Entry.describe(entries) + ", commit " + commit);
    }
  }

  /**
   * Follower to leader: the response to an {@link AppendRequest} or {@link InstallSnapshot}.
   *
   * @param index if accepted, the index up to which the logs match; if rejected, the request's
   *     previous index
   * @param hint if rejected, the last entry that may match, with term 0 if its term is unknown;
   *     otherwise {@link EntryId#ZERO}
   */
  record AppendResponse(long from, long to, long term, long index, boolean rejected, EntryId hint)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onAppendResponse(this);
    }

    @Override
    public String toString() {
      return describe(
          this, rejected ? "rejects " + index + ", may agree at " + hint : "agrees to " + index);
    }
  }

  /**
   * Candidate to voter: requests a vote (Raft paper §5.2).
   *
   * @param last the candidate's last entry
   * @param preVote whether this is a pre-vote, which changes no member's term or vote
   * @param transfer whether the campaign is for a leadership transfer, so that the leader lease of
   *     CheckQuorum does not apply
   */
  record VoteRequest(long from, long to, long term, EntryId last, boolean preVote, boolean transfer)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onVoteRequest(this);
    }

    @Override
    public String toString() {
      return describe(
          this, "log to " + last + (preVote ? ", pre-vote" : "") + (transfer ? ", transfer" : ""));
    }
  }

  /** Voter to candidate: grants or rejects a {@link VoteRequest}. */
  record VoteResponse(long from, long to, long term, boolean preVote, boolean rejected)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onVoteResponse(this);
    }

    @Override
    public String toString() {
      return describe(this, (rejected ? "refused" : "granted") + (preVote ? ", pre-vote" : ""));
    }
  }

  /**
   * Leader to a follower that needs compacted entries (Raft paper §7). The sender must transfer the
   * content of exactly this snapshot too, and then call {@link
   * io.balsa.raft.RawNode#reportSnapshot}. The receiver steps the message once it has the whole
   * content, and installs the content only if a Ready has the snapshot. A member ignores a snapshot
   * whose configuration does not include it.
   */
  record InstallSnapshot(long from, long to, long term, Snapshot snapshot) implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onInstallSnapshot(this);
    }

    @Override
    public String toString() {
      return describe(this, snapshot.toString());
    }
  }

  /**
   * Leader to every other member, at each heartbeat interval and to confirm reads.
   *
   * @param commit the leader's commit index, capped at the last entry that the receiver is known to
   *     have
   * @param readPosition the newest read round that this heartbeat confirms, or 0
   */
  record Heartbeat(long from, long to, long term, long commit, long readPosition)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onHeartbeat(this);
    }

    @Override
    public String toString() {
      return describe(
          this, "commit " + commit + (readPosition == 0 ? "" : ", read " + readPosition));
    }
  }

  /** Follower to leader: the response to a {@link Heartbeat}, with the same read position. */
  record HeartbeatResponse(long from, long to, long term, long readPosition) implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onHeartbeatResponse(this);
    }

    @Override
    public String toString() {
      return describe(this, readPosition == 0 ? "" : "read " + readPosition);
    }
  }

  /** Leader to the target of a leadership transfer: campaign at once (Raft thesis §3.10). */
  record TimeoutNow(long from, long to, long term) implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onTimeoutNow(this);
    }

    @Override
    public String toString() {
      return describe(this, "");
    }
  }

  /** To the leader: transfer leadership to the member {@code from}. */
  record TransferLeader(long from, long to, long term) implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onTransferLeader(this);
    }

    @Override
    public String toString() {
      return describe(this, "");
    }
  }

  /**
   * Follower to leader: requests the read index for a linearizable read (Raft thesis §6.4).
   *
   * @param context chosen by the reader, and returned unchanged
   */
  record ReadIndexRequest(long from, long to, long term, long context) implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onReadIndexRequest(this);
    }

    @Override
    public String toString() {
      return describe(this, "context " + context);
    }
  }

  /**
   * Leader to follower: the read identified by {@code context} may be served once {@code index} is
   * applied.
   */
  record ReadIndexResponse(long from, long to, long term, long index, long context)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onReadIndexResponse(this);
    }

    @Override
    public String toString() {
      return describe(this, "context " + context + " at " + index);
    }
  }

  /**
   * To {@link #APPEND_THREAD}: make this durable, all or nothing and in the order of sending, then
   * release the responses in order. An entry replaces an earlier one at its index and all after it.
   *
   * @param hardState {@link HardState#EMPTY} for no change
   * @param snapshot {@link Snapshot#EMPTY} for none; it replaces the log
   * @param mustSync whether a sync is required: there are entries or a snapshot, or the term or
   *     vote changed
   * @param responses messages to other members and to this one that wait for durability
   */
  record StorageAppend(
      long from,
      long to,
      HardState hardState,
      List<Entry> entries,
      Snapshot snapshot,
      boolean mustSync,
      List<Message> responses)
      implements Message {
    public StorageAppend {
      entries = Entries.copyOf(entries);
      responses = List.copyOf(responses);
    }

    @Override
    public long term() {
      return hardState.term();
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onStorageAppend(this);
    }

    @Override
    public String toString() {
      return describe(
          this,
          (hardState.isEmpty() ? "" : hardState + ", ")
              + Entry.describe(entries)
              + (snapshot.isEmpty() ? "" : ", " + snapshot)
              + (mustSync ? ", sync" : "")
              + ", then "
              + responses);
    }
  }

  /**
   * From {@link #APPEND_THREAD}: the snapshot, if any, and the entries up to {@code last} are
   * durable. If the member's term has changed since {@code term}, the core ignores {@code last},
   * because the entries may have been replaced.
   */
  record StorageAppendResponse(long from, long to, long term, EntryId last, Snapshot snapshot)
      implements Message {
    @Override
    public void deliverTo(Handler handler) {
      handler.onStorageAppendResponse(this);
    }

    @Override
    public String toString() {
      return describe(this, "stable to " + last + (snapshot.isEmpty() ? "" : ", " + snapshot));
    }
  }

  /**
   * To {@link #APPLY_THREAD}: apply these committed entries in order, then release the responses.
   */
  record StorageApply(long from, long to, List<Entry> entries, List<Message> responses)
      implements Message {
    public StorageApply {
      entries = Entries.copyOf(entries);
      responses = List.copyOf(responses);
    }

    @Override
    public long term() {
      return 0;
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onStorageApply(this);
    }

    @Override
    public String toString() {
      return describe(this, Entry.describe(entries));
    }
  }

  /** From {@link #APPLY_THREAD}: these entries are applied. */
  record StorageApplyResponse(long from, long to, List<Entry> entries) implements Message {
    public StorageApplyResponse {
      entries = Entries.copyOf(entries);
    }

    @Override
    public long term() {
      return 0;
    }

    @Override
    public void deliverTo(Handler handler) {
      handler.onStorageApplyResponse(this);
    }

    @Override
    public String toString() {
      return describe(this, Entry.describe(entries));
    }
  }
}
