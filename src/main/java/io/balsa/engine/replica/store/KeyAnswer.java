package io.balsa.engine.replica.store;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.WriteKind;
import io.balsa.mvcc.Answer;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.command.Result;

/** The reply to a read of keys, or to a write that answers with items. */
final class KeyAnswer implements AnswerWork {
  private final Answer answer;
  private final WriteKind write; // Null of a read.
  private final long number; // Names it if it comes in parts.

  KeyAnswer(Answer answer, WriteKind write, long number) {
    this.answer = answer;
    this.write = write;
    this.number = number;
  }

  Answer answer() {
    return answer;
  }

  @Override
  public Reply step(Effort effort) {
    if (!answer.step(effort)) {
      return null;
    }
    if (answer.result() instanceof Result.Written whole) {
      return write == null ? new Reply.Done(whole.revision(), whole.result()) : write.reply(whole);
    }
    return answer.result() instanceof Result.InParts parts
        ? new Reply.AnswerOpened(number, parts)
        : giveUp(new Reply.Refused((Result.Refused) answer.result()));
  }

  @Override
  public boolean isWaiting() {
    return answer.isWaiting();
  }

  @Override
  public long heapBytes() {
    return answer.heapBytes();
  }

  @Override
  public void shrink() {
    answer.shrink();
  }

  @Override
  public long begunRevision() {
    return answer.begunRevision();
  }

  @Override
  public boolean isCompacted() {
    return answer.isCompacted();
  }

  /** A write has been applied: it must not look refused. */
  @Override
  public Reply giveUp(Reply.Refused refused) {
    answer.close();
    return write == null
        ? refused
        : Reply.Refused.answerLost(answer.begunRevision(), refused.detail());
  }
}
