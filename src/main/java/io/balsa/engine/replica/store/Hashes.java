package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreHash;
import java.util.ArrayDeque;
import java.util.Deque;

/** Computes hashes of the store for clients, one after the other, in short steps. */
public final class Hashes implements ReplicaPart {
  private static final int WAITING_MAX = 16;
  private static final int STEP_VERSIONS = 2_000;

  private record Waiting(Caller caller, StoreHash hash, long begun) {}

  private final AnswerBatches answers;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  public Hashes(AnswerBatches answers) {
    this.answers = answers;
  }

  /** Begins a hash of the store as it is now; 0 stands for its present revision. */
  public void begin(Caller caller, Store store, long revision) {
    if (waiting.size() >= WAITING_MAX) {
      answers.answer(
          caller,
          new Reply.Refused(Refusal.TOO_MANY_REQUESTS, WAITING_MAX + " hashes are waiting"));
    } else if (revision > 0 && revision < store.compactRevision()) {
      answers.answer(
          caller,
          new Reply.Refused(
              Refusal.COMPACTED,
              Text.format(
                  "revision %d is compacted: compacted to %d", revision, store.compactRevision())));
    } else if (revision > store.revision()) {
      answers.answer(
          caller,
          new Reply.Refused(
              Refusal.FUTURE_REVISION,
              Text.format(
                  "revision %d is in the future: newest is %d", revision, store.revision())));
    } else {
      long present = store.revision();
      waiting.add(new Waiting(caller, store.hash(revision <= 0 ? present : revision), present));
    }
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    return !waiting.isEmpty() && (hasValues || !isWaiting());
  }

  /** The store's revision when the oldest one was begun; {@code Long.MAX_VALUE} for none. */
  @Override
  public long oldestRevision() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.element().begun();
  }

  /** Whether the first one waits for values. */
  public boolean isWaiting() {
    return !waiting.isEmpty() && waiting.element().hash().isWaiting();
  }

  public void step() {
    Waiting first = waiting.peek();
    boolean isDone;
    try {
      isDone = first != null && !first.hash().step(STEP_VERSIONS);
    } catch (CorruptValueException e) {
      waiting.remove().hash().close();
      answers.answer(first.caller(), new Reply.Refused(Refusal.VALUE_CORRUPT, e.getMessage()));
      return;
    }
    if (isDone) {
      waiting.remove();
      StoreHash hash = first.hash();
      answers.answer(
          first.caller(), new Reply.Hash(hash.revision(), hash.compactRevision(), hash.value()));
    }
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.NEW_HISTORY) {
      endAll(HISTORY_REPLACED);
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    for (Waiting each : waiting) {
      each.hash().close();
      answers.answer(each.caller(), refused);
    }
    waiting.clear();
  }
}
