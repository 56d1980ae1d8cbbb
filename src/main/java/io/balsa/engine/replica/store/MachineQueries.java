package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.machine.Machine;
import io.balsa.mvcc.CorruptValueException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs the queries whose read index is applied, one at a time. Each reads the store as it is when
 * its turn comes, while entries go on being applied.
 */
final class MachineQueries {
  private final ReplicaState state;
  private final AnswerBatches answers;
  private final Consumer<MachineRun> finished;
  private final Deque<ClientRequest> waiting = new ArrayDeque<>();
  private ClientRequest asked; // Null while none has its turn.
  private MachineRun run; // Of that one.

  MachineQueries(ReplicaState state, AnswerBatches answers, Consumer<MachineRun> finished) {
    this.state = state;
    this.answers = answers;
    this.finished = finished;
  }

  void add(ClientRequest query) {
    if (waiting.size() < state.options().readsMax) {
      waiting.add(query);
    } else {
      String detail = Text.format("%d queries are waiting, which is the limit", waiting.size());
      answers.answer(query.caller(), new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    }
  }

  /** Null for none. */
  MachineRun run() {
    return run;
  }

  boolean isLoading() {
    return run != null && run.isLoading();
  }

  /** Answers the query that is done, and begins the next. */
  void step() {
    if (run != null && run.isDone()) {
      state.counts().readsServed++;
      finished.accept(run);
      finish(Reply.of(run.revision(), run.outcome().answer()));
    } else if (isLoading()) {
      try {
        run.load();
      } catch (CorruptValueException e) {
        finish(new Reply.Refused(Refusal.VALUE_CORRUPT, e.getMessage()));
      }
    }
    while (asked == null && !waiting.isEmpty()) {
      begin(waiting.remove());
    }
  }

  private void begin(ClientRequest next) {
    Request.MachineQuery query = (Request.MachineQuery) next.request();
    Integer version = state.machines().active().get(query.machine());
    if (version == null) {
      answers.answer(next.caller(), MachineDesk.notFound(query.machine()));
      return;
    }
    asked = next;
    Machine<?, ?> code = state.options().machines.require(query.machine(), version);
    run = MachineRun.ofQuery(code, query.machine(), query.query(), state.store());
  }

  private void finish(Reply reply) {
    answers.answer(asked.caller(), reply);
    asked = null;
    closeRun();
  }

  private void closeRun() {
    run.close();
    run = null;
  }

  /** The store was replaced: the query under way begins again. */
  void restart() {
    if (asked != null) {
      waiting.addFirst(asked);
      asked = null;
      closeRun();
    }
  }

  void refuseIf(Predicate<ClientRequest> condition, Reply.Refused refused) {
    if (asked != null && condition.test(asked)) {
      finish(refused);
    }
    waiting.stream().filter(condition).forEach(query -> answers.answer(query.caller(), refused));
    waiting.removeIf(condition);
  }
}
