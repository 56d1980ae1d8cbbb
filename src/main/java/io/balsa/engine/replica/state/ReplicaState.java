package io.balsa.engine.replica.state;

import io.balsa.engine.Outbox;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.status.SampleHistory;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.AnswerMemory;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.Quota;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.request.Reply;
import io.balsa.storage.DiskUse;
import java.util.List;

/** What all parts of a replica share: the state machine, the last view of consensus, the time. */
public final class ReplicaState {
  public final ReplicaOptions options;
  public final Outbox out;
  public final AnswerBatches answers = new AnswerBatches();
  public final Counts counts = new Counts();
  public final SampleHistory history = new SampleHistory();
  public final Quota quota = new Quota(this);
  public final IndexQuota index = new IndexQuota(this);
  public final SlowRequests slow;
  public final HashChecks checks;
  public final AnswerMemory answerMemory;

  /** Everything applied so far; replaced when a snapshot is installed. */
  public StateMachine machine;

  /** As the raft loop last told it. */
  public RaftView view;

  /** As the member last saw them; only for its status. */
  public Reply.Surroundings surroundings = Reply.Surroundings.UNKNOWN;

  /** By the clock of the caller, in nanoseconds. */
  public long nowNanos;

  /** Before the raft loop has told anything. */
  public ReplicaState(ReplicaOptions options, StateMachine machine, Outbox out, long nowNanos) {
    this.options = options;
    this.out = out;
    this.machine = machine;
    this.nowNanos = nowNanos;
    this.checks = new HashChecks(this);
    this.answerMemory = new AnswerMemory(options.budget);
    this.slow = new SlowRequests(options.self.id(), options.slowRequestNanos, nowNanos);
    this.view =
        new RaftView(
            0,
            0,
            false,
            0,
            RaftView.UNKNOWN,
            false,
            false,
            List.of(),
            Reply.Wal.NONE,
            DiskUse.UNKNOWN,
            machine.applied().index(),
            0,
            false,
            false,
            List.of(),
            0);
  }

  public boolean knowsLeader() {
    return view.leader() != 0;
  }

  /** Whether some of what was committed before this member started may not be applied yet. */
  public boolean isCatchingUp() {
    return view.commitAtStart() == RaftView.UNKNOWN
        || machine.applied().index() < view.commitAtStart();
  }

  /** The id that clients see. */
  public long clusterId() {
    return machine.cluster().clusterId(options.clusterId);
  }
}
