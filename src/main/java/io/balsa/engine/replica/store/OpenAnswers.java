package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.Answer;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.command.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The long answers that clients read in parts, each at its own pace. A part is read from the store
 * when its client asks for it. Also the long lists that their clients have yet to take.
 */
final class OpenAnswers {
  static final Reply.Refused COMPACTED =
      new Reply.Refused(
          Refusal.COMPACTED, "the revision was compacted before the response was read");

  private record Open(String address, AnswerWork work) {}

  private final AnswerMemory memory;
  private final Map<Long, Open> open = new LinkedHashMap<>();

  OpenAnswers(AnswerMemory memory) {
    this.memory = memory;
  }

  void add(String address, long number, AnswerWork work) {
    if (work.heapBytes() == 0) {
      memory.release(work); // It may have had the room for a large answer to decide its path.
    }
    open.put(number, new Open(address, work));
  }

  /** The work for the next part. */
  AnswerWork next(String address, Request.AnswerNext request) {
    return new AnswerWork() {
      private Answer answer;
      private long partBytes;

      @Override
      public Reply step(Effort effort) {
        Open found = open.get(request.answer());
        if (found == null || !found.address().equals(address)) {
          return COMPACTED;
        }
        answer = ((KeyAnswer) found.work()).answer();
        List<KeyValue> items = answer.nextPart(effort, request.bytesMax());
        if (answer.isAtEnd()) {
          close(address, request.answer());
        } else if (items.isEmpty()) {
          return null;
        }
        items.forEach(item -> partBytes += item.key().length() + item.value().length());
        return new Reply.AnswerPart(items, answer.isAtEnd());
      }

      @Override
      public boolean isWaiting() {
        return answer.isWaiting();
      }

      @Override
      public long heapBytes() {
        return partBytes;
      }

      @Override
      public Reply giveUp(Reply.Refused refused) {
        close(address, request.answer());
        return refused;
      }
    };
  }

  Reply close(String address, long number) {
    Open found = open.get(number);
    if (found != null && found.address().equals(address)) {
      close(open.remove(number));
    }
    return new Reply.AnswerPart(List.of(), true);
  }

  private void close(Open each) {
    if (each.work() instanceof KeyAnswer ofKeys) {
      ofKeys.answer().close();
    }
    memory.release(each.work());
  }

  void closeAll(Predicate<String> address) {
    closeIf(each -> address.test(each.address()));
  }

  /** Ends those that keep compacted history. */
  void closeCompacted() {
    closeIf(each -> each.work().isCompacted());
  }

  private void closeIf(Predicate<Open> condition) {
    List<Open> closed = open.values().stream().filter(condition).toList();
    open.values().removeIf(condition);
    closed.forEach(this::close);
  }

  /** The store's revision when the oldest one was begun; {@code Long.MAX_VALUE} for none. */
  long oldestRevision() {
    long oldest = Long.MAX_VALUE;
    for (Open each : open.values()) {
      oldest = Math.min(oldest, each.work().begunRevision());
    }
    return oldest;
  }
}
