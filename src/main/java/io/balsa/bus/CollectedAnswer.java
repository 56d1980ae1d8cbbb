package io.balsa.bus;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Result;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** One long answer of a {@link Collector}: reads its parts, and replies with the whole. */
final class CollectedAnswer {
  private static final int PART_BYTES = 256 << 10;

  private final Collector collector;
  private final long answer;
  private final Result.InParts outline;
  private final boolean isWrite;
  private final long timeoutMillis;
  private final Executor on;
  private final Handler<Reply> handler;
  private final List<KeyValue> items = new ArrayList<>();
  private Collector.Turn turn; // Null until it has come.

  CollectedAnswer(
      Collector collector,
      Reply.AnswerOpened opened,
      boolean isWrite,
      long timeoutMillis,
      Executor on,
      Handler<Reply> handler) {
    this.collector = collector;
    this.answer = opened.answer();
    this.outline = opened.result();
    this.isWrite = isWrite;
    this.timeoutMillis = timeoutMillis;
    this.on = on;
    this.handler = handler;
  }

  void begin() {
    if (fits(outline.sections().stream().mapToLong(Result.Section::bytes).sum())) {
      collector
          .turn(timeoutMillis)
          .onSuccess(
              begun -> {
                turn = begun;
                next();
              })
          .onFailure(
              late ->
                  giveUp(
                      new Reply.Refused(
                          Refusal.TOO_MANY_REQUESTS,
                          Text.format(
                              "waited %d ms behind other large responses: send fewer at once",
                              timeoutMillis))));
    }
  }

  /** Gives up if so many bytes are too many. */
  private boolean fits(long wanted) {
    long max = collector.limit().bytesMax();
    if (wanted > max) {
      giveUp(
          new Reply.Refused(
              Refusal.ANSWER_TOO_LARGE,
              "the response would take more than "
                  + max
                  + " bytes of memory: ask for less, with a limit or a smaller range"));
    }
    return wanted <= max;
  }

  private void next() {
    ask(new Request.AnswerNext(answer, PART_BYTES)).onSuccess(this::take);
  }

  private Future<Reply> ask(Request request) {
    return collector.replica().call(request, timeoutMillis, Credentials.TRUSTED);
  }

  private void take(Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      giveUp(refused);
      return;
    }
    Reply.AnswerPart part = (Reply.AnswerPart) reply;
    items.addAll(part.items());
    if (!fits(turn.book(part.items().stream().mapToLong(collector.limit()::bytes).sum()))) {
      return;
    }
    if (part.last()) {
      finish(new Reply.Done(outline.revision(), outline.with(items)));
    } else {
      next();
    }
  }

  private void giveUp(Reply.Refused refused) {
    ask(new Request.AnswerClose(answer));
    finish(isWrite ? Reply.Refused.answerLost(outline.revision(), refused.detail()) : refused);
  }

  private void finish(Reply reply) {
    Collector.handOver(on, () -> handler.handle(reply), turn);
  }
}
