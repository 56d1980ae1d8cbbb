/**
 * The Raft consensus core, for applications that bring their own state, storage and transport.
 * Messages, ticks and proposals go in, and a {@link io.balsa.raft.Ready} comes out with the work to
 * do. Start with {@link io.balsa.raft.RawNode}.
 *
 * <p>The core is deterministic and single-threaded. It has no clock, I/O, thread or logger, and no
 * randomness except the generator it is given. {@link io.balsa.raft.RaftObserver} reports its state
 * changes.
 *
 * <p>Unless stated otherwise, arguments must not be null, and results and record components are
 * never null. The member id 0 means "none".
 *
 * <h2>Handling a Ready</h2>
 *
 * <p>After an input or a batch of inputs, repeat these steps while {@link
 * io.balsa.raft.RawNode#hasReady} is true:
 *
 * <ol>
 *   <li>Take the {@link io.balsa.raft.RawNode#ready Ready}.
 *   <li>Store its snapshot, entries and hard state, <b>all or nothing</b>. Sync if there is a
 *       snapshot or {@link io.balsa.raft.Ready#mustSync()} is true.
 *   <li>Put them into the {@link io.balsa.raft.log.LogStorage} that the core reads.
 *   <li>Send the messages.
 *   <li>Restore the application's state from the snapshot, if any. Then apply the committed entries
 *       in order, and pass each configuration change to {@link
 *       io.balsa.raft.RawNode#applyConfChange}.
 *   <li>Call {@link io.balsa.raft.RawNode#advance}.
 * </ol>
 *
 * <p>After a crash, the storage must hold whole Readys, in order and without a gap; only the last
 * ones that were not synced may be missing. A member that has stored entries without their hard
 * state can campaign with a configuration that is two changes old, and two leaders can then commit
 * different entries.
 *
 * <p>Every new leader commits an entry without data, and a refused configuration change also
 * becomes one. The application must skip these empty {@link io.balsa.raft.message.EntryType#NORMAL
 * NORMAL} entries.
 *
 * <h2>Asynchronous storage writes</h2>
 *
 * <p>With {@link io.balsa.raft.RaftConfig#asyncStorageWrites()}, several Readys may be in progress
 * and {@code advance} is not called. Storing and applying are requested by messages to two local
 * threads, each of which must work in order. The Ready's entries, hard state, snapshot and
 * committed entries need no other handling.
 *
 * <ul>
 *   <li>For a {@link io.balsa.raft.message.Message.StorageAppend}, store its content all or
 *       nothing, and sync it. Then, on the core's thread, put the content into the {@code
 *       LogStorage} and deliver the responses in order: those to this member by {@link
 *       io.balsa.raft.RawNode#step}, the others by the transport.
 *   <li>For a {@link io.balsa.raft.message.Message.StorageApply}, apply its entries. Then, on the
 *       core's thread, call {@code applyConfChange} for each configuration change and step the
 *       responses.
 *   <li>Send all other messages at once, with one exception: a vote request that is not a pre-vote
 *       must wait until the {@code StorageAppend} of its Ready is durable. Otherwise a crash could
 *       lose the term and log that the request describes, and a late grant would count for a second
 *       campaign in the same term, with a shorter log.
 * </ul>
 *
 * <h2>Transport</h2>
 *
 * <p>Messages may be lost, delayed, reordered or duplicated, but not altered. A duplicate of a
 * {@link io.balsa.raft.message.Message.Propose} is appended again; other duplicates are harmless.
 * The core trusts every message, so the transport must authenticate members and detect corruption.
 * {@link io.balsa.wire.MessageCodec} converts messages to bytes and back.
 *
 * <h2>Removing the leader</h2>
 *
 * <p><b>Transfer leadership before removing or demoting the leader.</b> Call {@link
 * io.balsa.raft.RawNode#transferLeader}, wait until another member leads, and propose the change
 * there. A leader that applies its own removal steps down and never campaigns again. If its last
 * messages are lost, the others may still need its vote, which it refuses because its log is
 * longer. The cluster then stays without a leader, even after restarts. After a transfer, this can
 * happen only if the former leader is elected again before its removal is committed.
 *
 * <h2>Snapshots</h2>
 *
 * <p>The application decides when to take a snapshot. It serializes its state as of {@link
 * io.balsa.raft.RawNode#applied}, makes it durable, and calls {@link
 * io.balsa.raft.log.MemoryStorage#createSnapshot} and {@link
 * io.balsa.raft.log.MemoryStorage#compact}.
 *
 * <p>When a follower needs compacted entries, the leader sends an {@link
 * io.balsa.raft.message.Message.InstallSnapshot}, unless the storage can {@link
 * io.balsa.raft.log.LogStorage#load} them. That message has only the index, term and configuration;
 * the application transfers the content:
 *
 * <ol>
 *   <li>The sender transfers the content of exactly that snapshot, and then calls {@link
 *       io.balsa.raft.RawNode#reportSnapshot}, also after a failure.
 *   <li>The receiver steps the message once it has the whole content.
 *   <li>If its next Ready has the snapshot, the receiver stores it and replaces its state.
 *       Otherwise it discards the content.
 * </ol>
 *
 * <p><b>Take a snapshot after adding a member</b> if the log has been compacted. A member ignores a
 * snapshot whose configuration does not include it, so it cannot catch up from an older one. After
 * delivering such a snapshot, the leader waits an election timeout before it sends it again.
 *
 * <h2>Failures</h2>
 *
 * <p>An {@link java.lang.IllegalStateException} means that this contract or an invariant is broken,
 * for example because acknowledged entries were lost. Stop using the node.
 *
 * <p>If other members have lost entries, they can elect a leader whose log contradicts this
 * member's committed entries. The node then leaves consensus, and calls {@link
 * io.balsa.raft.RaftObserver#logContradicted}.
 */
package io.balsa.raft;
