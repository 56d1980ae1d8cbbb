package io.balsa.api.etcd;

import io.balsa.api.InFlightLimits;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Result;
import io.vertx.core.buffer.Buffer;

/**
 * Sends an answer of any length, all of it as it was at one revision.
 *
 * <p>One part is in memory at a time. The next one is read when the client has taken it and there
 * is room in the {@link InFlightLimits}, for which calls wait in turn.
 */
final class LongAnswer {
  private static final int PART_BYTES = 256 << 10;

  private final UnaryCall call;
  private final long answer;
  private final long appliedRevision; // 0 of a read.
  private final InFlightLimits limits;
  private final long partBytes; // Held for each part: an item may be longer than others.

  private AnswerFormat format;
  private boolean isOpen = true; // At the replica.
  private boolean isBegun; // The client was sent something.

  private LongAnswer(UnaryCall call, Reply.AnswerOpened opened, boolean isWrite) {
    this.appliedRevision = isWrite ? opened.result().revision() : 0;
    this.call = call;
    this.answer = opened.answer();
    this.limits = call.loop().limits();
    this.partBytes =
        opened.result().sections().stream()
            .mapToLong(Result.Section::longestBytes)
            .reduce(PART_BYTES, Math::max);
  }

  /** Takes the answer even if the call has ended: it must be closed then. */
  static void send(
      UnaryCall call, Reply.AnswerOpened opened, boolean isWrite, AnswerFormat.Factory format) {
    LongAnswer answer = new LongAnswer(call, opened, isWrite);
    if (call.isClosed()) {
      answer.close();
      return;
    }
    call.whenOver(answer::close);
    try {
      answer.format = format.of(call.header(), opened.result());
      answer.next();
    } catch (RuntimeException e) {
      answer.end(Errors.of(e, "a long answer"));
    }
  }

  private void next() {
    limits.whenRoomForAnswer(partBytes, this::ask);
  }

  private void ask() {
    if (call.isClosed()) {
      limits.releaseAnswer(partBytes);
      return;
    }
    call.loop()
        .replica()
        .call(
            new Request.AnswerNext(answer, PART_BYTES),
            call.loop().options().timeouts().idleMillis(),
            Credentials.TRUSTED)
        .onSuccess(this::take);
  }

  private void take(Reply reply) {
    Buffer part = null;
    boolean isLast = false;
    if (!call.isClosed()) {
      try {
        Reply.AnswerPart items = Errors.expect(Reply.AnswerPart.class, reply);
        isLast = items.last();
        part = format.part(items.items(), isLast);
      } catch (RuntimeException e) {
        end(Errors.of(e, "a long answer"));
      }
    }
    if (part == null) {
      limits.releaseAnswer(partBytes);
    } else {
      send(part, isLast);
    }
  }

  private void send(Buffer part, boolean isLast) {
    isBegun = true;
    isOpen = !isLast;
    call.sendPart(part)
        .onComplete(
            sent -> {
              limits.releaseAnswer(partBytes);
              if (sent.failed()) {
                call.breakOff();
              } else if (isLast) {
                call.replyEnd();
              } else {
                next();
              }
            });
  }

  /** A client that has begun to read an answer can only be told that it is not complete. */
  private void end(StatusException refusal) {
    if (isBegun) {
      call.breakOff();
    } else {
      call.fail(
          appliedRevision == 0
              ? refusal
              : Errors.of(Reply.Refused.answerLost(appliedRevision, refusal.getMessage())));
    }
  }

  private void close() {
    if (isOpen) {
      isOpen = false;
      call.loop()
          .replica()
          .call(
              new Request.AnswerClose(answer),
              call.loop().options().timeouts().requestMillis(),
              Credentials.TRUSTED);
    }
  }
}
