package io.balsa.engine.replica.machine;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Program;
import io.balsa.engine.machine.Task;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.CorruptValueException;
import java.util.function.Predicate;

/**
 * Runs the read-only queries of one application state machine on this member, one at a time.
 *
 * <p>A query arrives here after its read index is applied. It sees the store as it was when the
 * query began to run, so log entries can be applied meanwhile.
 */
final class MachineQueries {
  private final ReplicaState state;
  private final AnswerBatches answers;
  private final Lane lane;
  private final MachineUsage machineUsage;
  private final Backlog<ClientRequest> waiting =
      new Backlog<>(
          query -> query.caller().client(),
          ClientRequest::sinceNanos,
          ClientRequest::deadlineNanos);
  private ClientRequest current; // The query that is running, or null.
  private MachineRun run; // The run of the current query.
  private long runNanos; // When that run began.

  MachineQueries(ReplicaState state, AnswerBatches answers, Lane lane, MachineUsage machineUsage) {
    this.state = state;
    this.answers = answers;
    this.lane = lane;
    this.machineUsage = machineUsage;
  }

  void add(ClientRequest query) {
    if (waiting.size() < state.options().readsMax) {
      waiting.add(query);
    } else {
      machineUsage.overloaded();
      String detail = Text.format("%d queries are waiting, which is the limit", waiting.size());
      answers.answer(query.caller(), new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    }
  }

  /** Returns the run of the current query, or null. */
  MachineRun run() {
    return run;
  }

  /** Answers the query that is done, and begins the next. */
  void step() {
    if (run != null && run.outcome() != null) {
      state.counts().readsServed++;
      machineUsage.ran(run);
      waiting.ran(run, state.nowNanos() - runNanos);
      finish(Reply.of(run.revision(), run.outcome().answer()));
    } else if (run != null) {
      try {
        run.load();
      } catch (CorruptValueException e) {
        finish(new Reply.Refused(Refusal.VALUE_CORRUPT, e.getMessage()));
      }
    }
    while (current == null && waiting.size() > 0) {
      begin(waiting.poll());
    }
  }

  private void begin(ClientRequest next) {
    Request.MachineQuery query = (Request.MachineQuery) next.request();
    Integer version = state.machines().active().get(query.machine());
    Program<?, ?> program =
        version == null ? null : state.options().machines.runnable(query.machine(), version);
    if (version == null) {
      answers.answer(next.caller(), MachineHandler.notFound(query.machine()));
    } else if (program == null) {
      refuse(
          next, state.options().machines.whyNotRunnable(query.machine(), version, "this member"));
    } else if (lane.isExhausted()) {
      refuse(next, lane.abandoned() + " queries have never returned on this member: restart it");
    } else if (!waiting.hasTime(next, state.nowNanos())) {
      refuseAsLate(next);
    } else {
      current = next;
      runNanos = state.nowNanos();
      run = new MachineRun(program, new Task.Query(query.query()), state.store(), new Overlay());
    }
  }

  private void refuse(ClientRequest query, String detail) {
    answers.answer(query.caller(), new Reply.Refused(Refusal.MACHINE_INACTIVE, detail));
  }

  /** Refuses the queries that can no longer run in time. */
  void shed() {
    waiting.takeIf(query -> !waiting.hasTime(query, state.nowNanos())).forEach(this::refuseAsLate);
  }

  private void refuseAsLate(ClientRequest query) {
    machineUsage.overloaded();
    answers.answer(
        query.caller(),
        new Reply.Refused(Refusal.TIMEOUT, "the machine could not run the query in time"));
  }

  private void finish(Reply reply) {
    answers.answer(current.caller(), reply);
    current = null;
    closeRun();
  }

  private void closeRun() {
    run.close();
    run = null;
  }

  /** Aborts the current query if it is unfinished and keeps compacted history in memory. */
  void releaseHistory(Reply.Refused refused) {
    if (run != null && run.keepsCompactedHistory()) {
      finish(refused);
    }
  }

  /** Restarts the current query after the store was replaced. */
  void restart() {
    if (current != null) {
      waiting.putBack(current);
      current = null;
      closeRun();
    }
  }

  void refuseIf(Predicate<ClientRequest> condition, Reply.Refused refused) {
    if (current != null && condition.test(current)) {
      finish(refused);
    }
    waiting.takeIf(condition).forEach(query -> answers.answer(query.caller(), refused));
  }
}
