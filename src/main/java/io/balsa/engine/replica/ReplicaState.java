package io.balsa.engine.replica;

import io.balsa.engine.Outbox;
import io.balsa.engine.RaftView;
import io.balsa.engine.request.Reply;
import io.balsa.storage.DiskUse;
import java.util.List;

/** What all parts of a replica share: the state machine, the last view of consensus, the time. */
final class ReplicaState {
  final ReplicaOptions options;
  final Outbox out;
  final AnswerBatches answers = new AnswerBatches();
  final Counts counts = new Counts();
  final SampleHistory history = new SampleHistory();
  final Quota quota = new Quota(this);
  final IndexQuota index = new IndexQuota(this);
  final SlowRequests slow;
  final HashChecks checks;
  final AnswerMemory answerMemory;

  /** Everything applied so far; replaced when a snapshot is installed. */
  StateMachine machine;

  /** As the raft loop last told it. */
  RaftView view;

  /** As the member last saw them; only for its status. */
  Reply.Surroundings surroundings = Reply.Surroundings.UNKNOWN;

  /** By the clock of the caller, in nanoseconds. */
  long nowNanos;

  /** Before the raft loop has told anything. */
  ReplicaState(ReplicaOptions options, StateMachine machine, Outbox out, long nowNanos) {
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

  boolean knowsLeader() {
    return view.leader() != 0;
  }

  /** Whether some of what was committed before this member started may not be applied yet. */
  boolean isCatchingUp() {
    return view.commitAtStart() == RaftView.UNKNOWN
        || machine.applied().index() < view.commitAtStart();
  }

  /** The id that clients see. */
  long clusterId() {
    return machine.cluster().clusterId(options.clusterId);
  }
}
