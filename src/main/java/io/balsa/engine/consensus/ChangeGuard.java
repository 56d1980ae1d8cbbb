package io.balsa.engine.consensus;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.Status;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Judges whether the cluster can serve after a configuration change, which only the leader knows,
 * and whether a promotion keeps its proposer's limit on voters. All other rules are checked on
 * every member when the change is applied.
 */
final class ChangeGuard {
  // A voter that lags further holds up the commits that need it.
  private static final long LEARNER_LAG_ENTRIES_MAX = 1000;

  private ChangeGuard() {}

  /**
   * Judges a change.
   *
   * @param status of the leader
   * @param active whether a message from a member came within an election timeout; true for the
   *     leader
   * @param asked the context of the change
   * @return null if it may be proposed
   */
  static Result.Refused judge(
      Status status, LongPredicate active, ConfChange change, Envelope.Change asked) {
    String name = asked.member().name();
    TreeSet<Long> voters = new TreeSet<>(status.configuration().voters());
    for (Operation operation : change.operations()) {
      long member = operation.member();
      if (operation.type() == OperationType.REMOVE) {
        Progress progress = status.progress().get(member);
        if (progress != null && active.test(member) && progress.state() == ProgressState.PROBE) {
          // The removed member learns of its removal from the log, so replication to it must work
          // first.
          return new Result.Refused(
              Refusal.NO_LEADER, "the leader has yet to find where the log of " + name + " ends");
        }
        voters.remove(member);
      } else if (operation.type() == OperationType.ADD_VOTER) {
        if (asked.votersMax() > 0 && voters.size() >= asked.votersMax()) {
          return new Result.Refused(
              Refusal.CONFLICT,
              "the cluster has reached the limit on voters: " + asked.votersMax());
        }
        if (status.isLearner(member)) {
          Result.Refused refusal = judgePromotion(status, active, member);
          if (refusal != null) {
            return refusal;
          }
        }
        voters.add(member);
      }
    }
    if (voters.isEmpty()) {
      return new Result.Refused(
          Refusal.CONFLICT, name + " is the last voter: it cannot be removed");
    }
    boolean changesVoters = !voters.equals(new TreeSet<>(status.configuration().voters()));
    // The second member of a cluster of one cannot be started before it is added.
    boolean first = status.configuration().voters().size() == 1;
    if (!changesVoters || asked.force() || first) {
      return null;
    }
    int quorum = voters.size() / 2 + 1;
    long alive = voters.stream().filter(active::test).count();
    return alive >= quorum
        ? null
        : new Result.Refused(
            Refusal.CONFLICT,
            Text.format(
                "the change would lose quorum: %d of %d voters respond, %d are needed",
                alive, voters.size(), quorum));
  }

  private static Result.Refused judgePromotion(Status status, LongPredicate active, long learner) {
    Progress progress = status.progress().get(learner);
    long last = status.progress().get(status.id()).match();
    if (progress == null || !active.test(learner)) {
      return new Result.Refused(
          Refusal.CONFLICT,
          Text.format("learner %s does not respond: start it first", Long.toHexString(learner)));
    }
    long lag = last - progress.match();
    if (lag > LEARNER_LAG_ENTRIES_MAX) {
      return new Result.Refused(
          Refusal.CONFLICT,
          Text.format(
              "learner %s is %d entries behind, at most %d are allowed",
              Long.toHexString(learner), lag, LEARNER_LAG_ENTRIES_MAX));
    }
    if (progress.state() != ProgressState.REPLICATE) { // It has just begun to answer.
      return new Result.Refused(
          Refusal.NO_LEADER,
          Text.format(
              "the leader has yet to find where the log of learner %s ends",
              Long.toHexString(learner)));
    }
    return null;
  }
}
