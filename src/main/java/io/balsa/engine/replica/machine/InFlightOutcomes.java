package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Client;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the outcomes that the leader has proposed for one application state machine, until each is
 * applied or has failed. An outcome is the log entry with a command's result and writes.
 *
 * <p>Each command sees the writes of the outcomes before it, so the outcomes form a chain. If one
 * outcome fails, all later outcomes are void: applying them has no effect.
 */
final class InFlightOutcomes {
  /**
   * The prefix of the caller address under which outcomes are proposed. The machine's name follows.
   */
  static final String ADDRESS = "outcomes of ";

  private static final int OUTCOMES_MAX = 512;
  private static final long BYTES_MAX = 2 << 20; // The last outcome may exceed this limit.
  // These proposals never time out. They are withdrawn when the term ends.
  private static final long FOR_EVER_NANOS = Long.MAX_VALUE / 2;

  /**
   * Identifies the request or timer that caused a run, and the state that the run has read.
   *
   * @param job the client's request; null for a timer, and for a record of the {@link CodeHistory}
   * @param due the timer's key, or null if the run is not for a timer
   * @param previous the result of {@link #last} when the run began
   */
  record Origin(CommandQueue.Job job, Bytes due, MachineEntry.Link previous) {}

  /** A proposed outcome and its job. The job is null unless a client requested the run. */
  record Proposed(MachineEntry.Outcome outcome, CommandQueue.Job job, int bytes) {}

  private final ReplicaState state;
  private final String machine;
  private final Proposals proposals;
  private final Client client;
  private final long term;
  private final Map<Long, Proposed> open = new HashMap<>(); // Keyed by sequence number.
  private final Set<Once> sessions = new HashSet<>();
  // The writes of finished outcomes that have yet to be removed from the overlay.
  private final List<StagedWrites> applied = new ArrayList<>();
  private Overlay overlay = new Overlay();
  private MachineEntry.Link last; // The id of the most recently proposed outcome.
  private long sequence;
  private long bytes;

  InFlightOutcomes(ReplicaState state, String machine, Proposals proposals) {
    this.state = state;
    this.machine = machine;
    this.proposals = proposals;
    this.client = new Client(ADDRESS + machine, 0);
    this.term = state.view().term();
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  boolean hasRoom() {
    return open.size() < OUTCOMES_MAX && bytes < BYTES_MAX;
  }

  /** Returns whether an outcome with this idempotency key is in flight. */
  boolean has(Once once) {
    return sessions.contains(once);
  }

  /**
   * Removes finished outcomes from the overlay, and returns it. Call it only between runs. A run
   * reads the store as it was at the run's start, so it needs all writes that were in flight then.
   */
  Overlay overlay() {
    applied.forEach(overlay::remove);
    applied.clear();
    return overlay;
  }

  /**
   * Switches to a copy of the overlay, because an abandoned run may still be reading the original.
   */
  void detachOverlay() {
    overlay = overlay.copy();
  }

  /** Returns the id of the last outcome whose writes are in the store or the overlay. */
  MachineEntry.Link last() {
    return open.isEmpty() ? state.cluster().lastOutcome(machine) : last;
  }

  /**
   * Proposes the next outcome.
   *
   * @param origin the cause of the run
   * @param answer the command's result; null if the job was not run
   * @param indexBytes how much the writes can enlarge the key index
   */
  void propose(
      Origin origin,
      OpResult.Answered answer,
      StagedWrites writes,
      long indexBytes,
      boolean isGrowing) {
    CommandQueue.Job job = origin.job();
    last = new MachineEntry.Link(term, ++sequence);
    Once once = job == null ? null : job.submission().once();
    MachineEntry.Outcome outcome =
        new MachineEntry.Outcome(
            machine,
            last,
            origin.previous(),
            job == null ? null : job.ticket(),
            once,
            job == null ? Credentials.NOBODY : job.submission().by(),
            answer,
            writes,
            isGrowing);
    Bytes payload = Envelope.encode(outcome);
    int size = payload.length() + (job == null ? 0 : job.submission().input().length());
    open.put(sequence, new Proposed(outcome, job, size));
    bytes += size;
    overlay.add(writes);
    if (once != null) {
      sessions.add(once);
    }
    long now = state.nowNanos();
    proposals.add(
        new Proposals.Pending(
            new Caller(client, sequence),
            payload,
            new Proposals.Cost(indexBytes, 0),
            null,
            null,
            null,
            now,
            now + FOR_EVER_NANOS));
  }

  /**
   * Removes and returns an outcome that was applied or has failed. Returns null if the sequence
   * number is not in flight.
   */
  Proposed remove(long of) {
    Proposed proposed = open.remove(of);
    if (proposed != null) {
      bytes -= proposed.bytes();
      sessions.remove(proposed.outcome().once());
      applied.add(proposed.outcome().writes());
    }
    return proposed;
  }

  /**
   * Withdraws the proposals at the end of the term, because they would be void if a later leader
   * appended them.
   */
  void withdraw() {
    proposals.takeIf(pending -> pending.caller().client().equals(client));
  }
}
