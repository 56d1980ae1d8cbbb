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
 * The outcomes of one machine that the leader has proposed, until it knows their fate. Each was
 * computed on the writes of those before it, so one that fails breaks the chain: all later ones
 * will be void.
 */
final class InFlightOutcomes {
  /** The caller of an outcome's proposal has this address, followed by the machine's name. */
  static final String ADDRESS = "outcomes of ";

  private static final int OUTCOMES_MAX = 512;
  private static final long BYTES_MAX = 2 << 20; // One more is taken while they hold less.
  private static final long FOR_EVER_NANOS = Long.MAX_VALUE / 2; // They end with the term.

  /**
   * What a run is for, and what it has read.
   *
   * @param job null for a timer, and for a record of the {@link CodeHistory}
   * @param due the key of a timer; else null
   * @param previous {@link #last} when the run began
   */
  record Origin(CommandQueue.Job job, Bytes due, MachineEntry.Link previous) {}

  /** An outcome and its job, which is null unless it is a client's. */
  record Proposed(MachineEntry.Outcome outcome, CommandQueue.Job job, int bytes) {}

  private final ReplicaState state;
  private final String machine;
  private final Proposals proposals;
  private final Client client;
  private final long term;
  private final Map<Long, Proposed> open = new HashMap<>(); // By sequence.
  private final Set<Once> sessions = new HashSet<>();
  private final List<StagedWrites> applied = new ArrayList<>(); // Still in the overlay.
  private Overlay overlay = new Overlay();
  private MachineEntry.Link last; // Of the newest that is open.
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

  /** Whether one of them has this name. */
  boolean has(Once once) {
    return sessions.contains(once);
  }

  /**
   * Only between runs: a run reads the store as it was at its start, so it needs all of that time.
   */
  Overlay overlay() {
    applied.forEach(overlay::remove);
    applied.clear();
    return overlay;
  }

  /** A run that was given up may go on reading the overlay. */
  void detachOverlay() {
    overlay = overlay.copy();
  }

  /** The last outcome whose writes the store and the overlay have now. */
  MachineEntry.Link last() {
    return open.isEmpty() ? state.cluster().lastOutcome(machine) : last;
  }

  /**
   * Proposes the next outcome.
   *
   * @param origin what it is the outcome of
   * @param answer null if the job was not run
   * @param indexBytes by which the writes can enlarge the index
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

  /** Takes out one whose fate is known; null if it is not among them. */
  Proposed remove(long of) {
    Proposed proposed = open.remove(of);
    if (proposed != null) {
      bytes -= proposed.bytes();
      sessions.remove(proposed.outcome().once());
      applied.add(proposed.outcome().writes());
    }
    return proposed;
  }

  /** The term is over, and a later leader would append them in vain. */
  void withdraw() {
    proposals.takeIf(pending -> pending.caller().client().equals(client));
  }
}
