package io.balsa.raft;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.InvariantException;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.raft.tracker.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * One member of a Raft group. Inputs change only its memory; the resulting work comes out in the
 * next {@link Ready}, which the caller must handle as the {@linkplain io.balsa.raft package
 * description} says.
 *
 * <p>Not thread-safe. No method blocks.
 */
public final class RawNode {
  private final Raft raft;
  private final boolean async;
  private SoftState lastSoftState;
  private HardState lastHardState;
  // What advance acknowledges; plain contract only.
  private List<Message> stepsOnAdvance = List.of();

  /**
   * Creates a node that starts as a follower, from the state in the configured storage. With an
   * empty storage, either call {@link #bootstrap} or wait for the leader of an existing cluster to
   * add this member.
   *
   * @throws IllegalStateException if the commit or applied index is beyond the storage's last entry
   * @throws IllegalArgumentException if the applied index is not 0 and entries after it are
   *     compacted
   */
  public RawNode(RaftConfig config) {
    this.raft = new Raft(config);
    this.async = config.asyncStorageWrites();
    this.lastSoftState = softState();
    this.lastHardState = raft.hardState();
  }

  /**
   * Creates a new cluster. Call it on every founder, with the same list in the same order, before
   * any other input. It appends one committed configuration change for each founder, which the next
   * Readys return to be stored and applied like any others.
   *
   * <p>Do not call it after a restart, or on a member that joins an existing cluster.
   *
   * @throws IllegalArgumentException if the list is empty
   * @throws IllegalStateException if the log is not empty
   */
  public void bootstrap(List<Peer> founders) {
    Checks.argument(!founders.isEmpty(), "raft: bootstrap needs at least one founder");
    if (raft.log.lastIndex() != 0) {
      throw new IllegalStateException(
          "raft: cannot bootstrap a storage that is not empty: last index " + raft.log.lastIndex());
    }
    List<Entry> entries = new ArrayList<>();
    List<ConfChange> changes = new ArrayList<>();
    for (Peer founder : founders) {
      ConfChange change =
          new ConfChange(
              ConfChange.Transition.AUTO,
              List.of(
                  new ConfChange.Operation(ConfChange.OperationType.ADD_VOTER, founder.member())),
              founder.context());
      changes.add(change);
      entries.add(new Entry(1, entries.size() + 1L, EntryType.CONF_CHANGE, change.encode()));
    }
    // All of it is to be stored, though the caller may think that an empty state is known.
    lastHardState = HardState.EMPTY;
    raft.bootstrap(entries, changes);
  }

  // ---- Inputs

  /**
   * Advances the logical clock by one tick. Call it at a fixed interval: election timeouts and
   * heartbeats are measured in ticks. By default, a leader sends heartbeats on every tick, and a
   * follower campaigns after 10 to 19 ticks without hearing from it: after 1 to 2 seconds with a
   * tick every 100 ms.
   */
  public void tick() {
    raft.tick();
  }

  /**
   * Starts an election without waiting for the timeout. Does nothing if this member is the leader,
   * is not a voter, or has yet to store a snapshot or apply a committed configuration change.
   */
  public void campaign() {
    raft.campaign();
  }

  /**
   * Proposes one entry. A follower forwards it to the leader. The proposal has succeeded when it
   * appears in {@link Ready#committedEntries()}; until then it can be lost without notice. To
   * recognize it there, put a unique id in the data.
   *
   * @throws ProposalDroppedException if this member refuses the proposal
   */
  public void propose(Bytes data) throws ProposalDroppedException {
    propose(List.of(Entry.proposal(EntryType.NORMAL, data)));
  }

  /**
   * Proposes consecutive entries. The leader appends all or none, but a change of leader may commit
   * only a prefix. A refused configuration change becomes an empty entry: see {@link
   * RaftObserver#confChangeReplaced}.
   *
   * @param entries made by {@link Entry#proposal}
   * @throws IllegalArgumentException if the list is empty
   * @throws ProposalDroppedException if this member refuses them. Accepted entries can still be
   *     lost.
   */
  public void propose(List<Entry> entries) throws ProposalDroppedException {
    Checks.argument(!entries.isEmpty(), "raft: proposal without entries");
    raft.step(new Message.Propose(raft.id, raft.id, 0, entries));
  }

  /**
   * Proposes a membership change. It takes effect when its committed entry is passed to {@link
   * #applyConfChange}. Like any proposal it can be lost. The leader replaces it with an empty entry
   * if it is invalid or an earlier change is pending: see {@link RaftObserver#confChangeReplaced}.
   *
   * <p>Make one change at a time; a change with several operations uses joint consensus. Add a
   * member with {@link ConfChange.OperationType#ADD_LEARNER}, and promote it with {@link
   * ConfChange.OperationType#ADD_VOTER} when it has caught up. A removed follower may never learn
   * of its removal, so the application must stop it.
   *
   * <p><b>Before removing or demoting the leader, call {@link #transferLeader}</b> and wait for the
   * new leader. A removed leader steps down, unless {@link RaftConfig#stepDownOnRemoval()} is
   * false, and if its last messages are lost, the cluster may never elect another.
   *
   * @throws ProposalDroppedException if this member refuses the proposal
   */
  public void proposeConfChange(ConfChange change) throws ProposalDroppedException {
    propose(List.of(Entry.proposal(EntryType.CONF_CHANGE_V2, change.encode())));
  }

  /**
   * Like {@link #proposeConfChange}, but the entry's type is {@link EntryType#CONF_CHANGE}, as in
   * etcd's original API.
   *
   * @throws IllegalArgumentException unless the change has one operation and the transition {@code
   *     AUTO}
   * @throws ProposalDroppedException if this member refuses the proposal
   */
  public void proposeConfChangeV1(ConfChange change) throws ProposalDroppedException {
    Checks.argument(
        change.operations().size() == 1 && change.transition() == ConfChange.Transition.AUTO,
        "v1 conf change can only have one operation and no transition");
    propose(List.of(Entry.proposal(EntryType.CONF_CHANGE, change.encode())));
  }

  /**
   * Applies a committed configuration change on this member. Call it for every committed entry
   * whose type is not {@link EntryType#NORMAL}, in log order, before acknowledging the entry as
   * applied. To reject an operation, pass it with member 0; all members must make the same
   * decision.
   *
   * @param index the entry's index. If a leader's snapshot has overtaken the entry, the change does
   *     not affect the current configuration.
   * @param change the entry's data, from {@link ConfChange#decode}
   * @return the configuration as of {@code index}, for the application's snapshots
   * @throws IllegalArgumentException if the change is invalid for the configuration, which then
   *     stays unchanged on every member
   */
  public ConfState applyConfChange(long index, ConfChange change) {
    return raft.applyConfChange(index, change);
  }

  /**
   * Processes a message from another member, or a response from a local storage thread. The node
   * remains usable after either checked exception, and the caller can treat the message as lost.
   *
   * @throws StepException if the message is refused, such as a response from a removed member
   * @throws ProposalDroppedException if the message is a forwarded proposal that this member
   *     refuses
   */
  public void step(Message message) throws StepException, ProposalDroppedException {
    boolean fromThread =
        message.from() == Message.APPEND_THREAD || message.from() == Message.APPLY_THREAD;
    if (!fromThread) {
      if (isLocal(message)) {
        throw new StepException(StepException.Reason.LOCAL_MESSAGE);
      }
      if (isResponse(message) && raft.tracker().progress(message.from()) == null) {
        throw new StepException(StepException.Reason.PEER_NOT_FOUND);
      }
    }
    raft.step(message);
  }

  /**
   * Starts a linearizable read, on the leader or a follower, without writing to the log. Local
   * state alone may be stale, even on a member that considers itself the leader.
   *
   * <p>The leader confirms its leadership, by default with a round of heartbeats. A later Ready
   * then has a {@link ReadState} with the same context; serve the read once its index is applied.
   * The request can be lost without notice, for example when there is no leader, so the caller
   * needs a timeout.
   *
   * @param context identifies the read. Do not reuse it for a later read, even after a restart: a
   *     delayed response would make that read stale.
   */
  public void readIndex(long context) {
    stepOwn(new Message.ReadIndexRequest(Message.NOBODY, raft.id, 0, context));
  }

  /**
   * Asks the leader to transfer leadership to {@code member}. Ignored if no leader is known or
   * {@code member} is not a voter. The leader drops proposals during the transfer, and gives up
   * after an election timeout.
   */
  public void transferLeader(long member) {
    stepOwn(new Message.TransferLeader(member, raft.id, raft.term()));
  }

  /**
   * Makes a follower forget its leader without campaigning, so that it can vote at once. Useful
   * when the application knows that the leader is down. Does nothing in other roles, or with {@link
   * ReadOnlyOption#LEASE_BASED}.
   */
  public void forgetLeader() {
    if (raft.role() instanceof Follower follower) {
      follower.forgetLeader();
    }
  }

  /**
   * Reports that a message to {@code member} could not be sent. A leader then stops pipelining
   * appends to it until it responds. Calling this is optional.
   */
  public void reportUnreachable(long member) {
    if (raft.role() instanceof Leader leader) {
      leader.unreachable(member);
    }
  }

  /**
   * Reports whether a snapshot reached {@code member}. Call it for every {@link
   * Message.InstallSnapshot}: while a snapshot is pending, the leader sends that member no entries
   * and no other snapshot.
   */
  public void reportSnapshot(long member, boolean delivered) {
    if (raft.role() instanceof Leader leader) {
      leader.snapshotSent(member, delivered);
    }
  }

  /**
   * Supplies the entries requested by {@link io.balsa.raft.log.LogStorage#load}. A leader holds one
   * such list for each member, and asks for the next when the member has acknowledged all of it.
   * The call may come late, even in another term.
   *
   * @param entries the entry at the requested index, of which only the term is used, and one or
   *     more after it
   * @throws IllegalArgumentException if there are fewer than two entries, or they are not
   *     consecutive and committed
   */
  public void entriesLoaded(long member, List<Entry> entries) {
    Checks.argument(entries.size() >= 2, "raft: fewer than 2 entries loaded: %d", entries.size());
    long first = entries.get(0).index();
    long last = entries.get(entries.size() - 1).index();
    Checks.argument(
        last - first + 1 == entries.size() && last <= commit(),
        "raft: loaded entries must be consecutive and committed: %d entries from %d to %d, commit %d",
        entries.size(),
        first,
        last,
        commit());
    if (raft.role() instanceof Leader leader) {
      leader.entriesLoaded(member, entries);
    }
  }

  // ---- Ready

  /** Returns whether {@link #ready} would return any work. */
  public boolean hasReady() {
    return softStateChanged()
        || hardStateChanged()
        || raft.log.hasNextUnstableEntries()
        || !raft.log.nextUnstableSnapshot().isEmpty()
        || raft.log.hasNextCommittedEntries()
        || !raft.messages().isEmpty()
        || !raft.messagesAfterAppend().isEmpty()
        || !raft.readStates().isEmpty();
  }

  /**
   * Returns the work that the inputs so far have caused. It is returned only once, so the caller
   * must handle all of it.
   *
   * @throws IllegalStateException if the previous Ready still needs its {@link #advance}
   */
  public Ready ready() {
    if (!stepsOnAdvance.isEmpty()) {
      throw new IllegalStateException("raft: the last ready was not advanced");
    }
    SoftState soft = softStateChanged() ? softState() : null;
    HardState hard = hardStateChanged() ? raft.hardState() : HardState.EMPTY;
    List<Entry> entries = raft.log.nextUnstableEntries();
    Snapshot snapshot = raft.log.nextUnstableSnapshot();
    List<Entry> committed = raft.log.nextCommittedEntries();
    boolean mustSync =
        !entries.isEmpty()
            || raft.term() != lastHardState.term()
            || raft.vote() != lastHardState.vote();
    // The core's own lists take the rest up; the records that go out copy them.
    List<Message> messages = raft.messages();
    if (async) {
      addStorageMessages(messages, hard, entries, snapshot, committed, mustSync);
    } else {
      stepsOnAdvance = splitOffOwnMessages(messages, snapshot, committed);
    }
    Ready ready =
        new Ready(soft, hard, raft.readStates(), entries, snapshot, committed, messages, mustSync);
    accept(ready);
    return ready;
  }

  private void accept(Ready ready) {
    if (ready.softState() != null) {
      lastSoftState = ready.softState();
    }
    if (!ready.hardState().isEmpty()) {
      lastHardState = ready.hardState();
    }
    raft.clearEffects();
    raft.log.acceptUnstable();
    if (!ready.committedEntries().isEmpty()) {
      raft.log.acceptApplying(ready.committedEntries());
    }
  }

  private void addStorageMessages(
      List<Message> messages,
      HardState hard,
      List<Entry> entries,
      Snapshot snapshot,
      List<Entry> committed,
      boolean mustSync) {
    List<Message> responses = raft.messagesAfterAppend();
    boolean anything =
        !hard.isEmpty() || !entries.isEmpty() || !snapshot.isEmpty() || !responses.isEmpty();
    if (anything) {
      addStorageAppendResponse(responses, snapshot);
      messages.add(
          new Message.StorageAppend(
              raft.id,
              Message.APPEND_THREAD,
              hard,
              entries,
              snapshot,
              mustSync || !snapshot.isEmpty(),
              responses));
    }
    if (!committed.isEmpty()) {
      messages.add(
          new Message.StorageApply(
              raft.id, Message.APPLY_THREAD, committed, List.of(applyResponse(committed))));
    }
  }

  /** Adds the promises to others to the messages; returns what this member acknowledges itself. */
  private List<Message> splitOffOwnMessages(
      List<Message> messages, Snapshot snapshot, List<Entry> committed) {
    List<Message> own = new ArrayList<>();
    for (Message message : raft.messagesAfterAppend()) {
      (message.to() == raft.id ? own : messages).add(message);
    }
    addStorageAppendResponse(own, snapshot);
    if (!committed.isEmpty()) {
      own.add(applyResponse(committed));
    }
    return own;
  }

  // Names the last entry whenever any is unstable, also one that an earlier Ready handed out: so it
  // makes up for acknowledgements that were ignored because the term had changed meanwhile.
  private void addStorageAppendResponse(List<Message> responses, Snapshot snapshot) {
    boolean unstable = raft.log.hasUnstableEntries();
    if (unstable || !snapshot.isEmpty()) {
      EntryId last = unstable ? raft.log.last() : EntryId.ZERO;
      responses.add(
          new Message.StorageAppendResponse(
              Message.APPEND_THREAD, raft.id, raft.term(), last, snapshot));
    }
  }

  private Message applyResponse(List<Entry> committed) {
    return new Message.StorageApplyResponse(Message.APPLY_THREAD, raft.id, committed);
  }

  /**
   * Acknowledges that the last Ready is stored, sent and applied. This can cause more work, so
   * check {@link #hasReady} again.
   *
   * @throws IllegalStateException if asynchronous storage writes are enabled
   */
  public void advance() {
    if (async) {
      throw new IllegalStateException("raft: advance with asynchronous storage writes");
    }
    List<Message> steps = stepsOnAdvance;
    stepsOnAdvance = List.of();
    steps.forEach(this::stepOwn);
  }

  // ---- State

  /** Returns the current term. */
  public long term() {
    return raft.term();
  }

  /** Returns the highest index known to be committed. */
  public long commit() {
    return raft.log.committed();
  }

  /** Returns the highest index that was acknowledged as applied. */
  public long applied() {
    return raft.log.applied();
  }

  /** Returns the index of the last entry, durable or not. */
  public long lastIndex() {
    return raft.log.lastIndex();
  }

  /** The term and index of the last entry of the log, whether it is durable or not. */
  public EntryId last() {
    return raft.log.last();
  }

  /** Returns the id of this term's leader, or 0 if none is known. */
  public long leader() {
    return raft.leader();
  }

  /**
   * Returns whether this member considers itself the leader. A newer leader may exist, so reads
   * need {@link #readIndex}.
   */
  public boolean isLeader() {
    return raft.role() instanceof Leader;
  }

  /** Returns this member's current role. */
  public Role role() {
    return raft.role().role();
  }

  /**
   * Returns a copy of this member's state. On a leader it copies every member's progress, so it
   * costs more than the single accessors.
   */
  public Status status() {
    SortedMap<Long, Progress> progress =
        isLeader() ? raft.tracker().copies() : Collections.emptySortedMap();
    long transferee = raft.role() instanceof Leader leader ? leader.transferee() : Message.NOBODY;
    return new Status(
        raft.id,
        raft.term(),
        raft.vote(),
        raft.log.committed(),
        raft.log.applied(),
        raft.leader(),
        role(),
        transferee,
        raft.tracker().configuration().toConfState(),
        progress);
  }

  @Override
  public String toString() {
    return status() + "; " + raft.log;
  }

  /** Overwrites the drawn election timeout until the next draw: for tests. */
  void setRandomizedElectionTimeout(int ticks) {
    raft.setRandomizedElectionTimeout(ticks);
  }

  private SoftState softState() {
    return new SoftState(raft.leader(), role());
  }

  private boolean softStateChanged() {
    return lastSoftState.leader() != raft.leader() || lastSoftState.role() != role();
  }

  private boolean hardStateChanged() {
    return raft.term() != lastHardState.term()
        || raft.vote() != lastHardState.vote()
        || raft.log.committed() != lastHardState.commit();
  }

  private static boolean isLocal(Message message) {
    return message instanceof Message.StorageAppend
        || message instanceof Message.StorageAppendResponse
        || message instanceof Message.StorageApply
        || message instanceof Message.StorageApplyResponse;
  }

  private static boolean isResponse(Message message) {
    return message instanceof Message.AppendResponse
        || message instanceof Message.VoteResponse
        || message instanceof Message.HeartbeatResponse
        || message instanceof Message.ReadIndexResponse;
  }

  private void stepOwn(Message message) {
    try {
      raft.step(message);
    } catch (ProposalDroppedException e) {
      throw new InvariantException("raft: dropped a message of its own: " + e.reason());
    }
  }
}
