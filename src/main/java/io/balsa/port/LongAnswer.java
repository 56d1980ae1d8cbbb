package io.balsa.port;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Result;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Sends an answer of any length, all of it as it was at one revision.
 *
 * <p>One part is in memory at a time. The next one is read when the client has taken it and there
 * is room in the {@link ResponsePool}, for which calls wait in turn.
 */
public final class LongAnswer {
  /**
   * An answer of this length needs room in the {@link ResponsePool}. That of a write cannot be read
   * again when there is none, so it comes in parts from here on.
   */
  public static final int BYTES_MIN = 16 << 10;

  /** What the answer to a read may take in memory to come in one piece. */
  public static final int WHOLE_READ_BYTES = 1 << 20;

  private static final int PART_BYTES = 256 << 10;

  /** Writes the parts of one answer, in their order. */
  public interface Format {
    /** Writes the next items, which are of one section. It may end the call instead. */
    Buffer part(List<KeyValue> items, boolean last);
  }

  /** The call that is answered, in the terms of its protocol. */
  public interface Call {
    EventLoopState loop();

    boolean isClosed();

    /** Runs a step when the call has ended, also if its client disconnects. */
    void whenOver(Runnable step);

    /** Sends bytes of the answer; completes when the socket has taken them. */
    Future<Void> sendPart(Buffer part);

    /** Ends the call after the parts of its answer. */
    void replyEnd();

    /** Ends the call in the middle of its answer. */
    void breakOff();

    /** Ends the call before its first part, with a refusal of the replica. */
    void refuse(Reply.Refused refused);

    /** Ends the call with what its format has thrown. */
    void failWith(RuntimeException thrown);
  }

  private final Call call;
  private final long answer;
  private final long appliedRevision; // 0 of a read.
  private final ResponsePool pool;
  private final long partBytes; // Held while a part is read: an item may be longer than others.

  private Format format;
  private boolean isOpen = true; // At the replica.
  private boolean isBegun; // The client was sent something.

  private LongAnswer(Call call, Reply.AnswerOpened opened, boolean isWrite) {
    this.appliedRevision = isWrite ? opened.result().revision() : 0;
    this.call = call;
    this.answer = opened.answer();
    this.pool = call.loop().responses();
    this.partBytes =
        opened.result().sections().stream()
            .mapToLong(Result.Section::longestBytes)
            .reduce(PART_BYTES, Math::max);
  }

  /** Takes an answer, and closes it at the replica when the call ends or if it has ended. */
  public static LongAnswer of(Call call, Reply.AnswerOpened opened, boolean isWrite) {
    LongAnswer answer = new LongAnswer(call, opened, isWrite);
    if (call.isClosed()) {
      answer.close();
    } else {
      call.whenOver(answer::close);
    }
    return answer;
  }

  /** Sends all parts, and ends the call. */
  public void send(Format format) {
    this.format = format;
    next();
  }

  private void next() {
    if (!call.isClosed()) {
      pool.whenRoomForAnswer(partBytes, this::ask);
    }
  }

  private void ask() {
    if (call.isClosed()) {
      pool.releaseAnswer(partBytes);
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
    if (!call.isClosed() && reply instanceof Reply.Refused refused) {
      end(refused);
    } else if (!call.isClosed()) {
      Reply.AnswerPart items = (Reply.AnswerPart) reply;
      isOpen = !items.last();
      try {
        part = format.part(items.items(), items.last());
      } catch (RuntimeException e) {
        call.failWith(e);
      }
    }
    if (call.isClosed()) {
      pool.releaseAnswer(partBytes);
    } else {
      send(part, !isOpen);
    }
  }

  private void send(Buffer part, boolean isLast) {
    isBegun = true;
    long heldBytes = Math.max(partBytes, part.length()); // JSON may be longer than was measured.
    pool.growAnswer(heldBytes - partBytes);
    call.sendPart(part)
        .onComplete(
            sent -> {
              pool.releaseAnswer(heldBytes);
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
  private void end(Reply.Refused refused) {
    if (isBegun) {
      call.breakOff();
    } else {
      call.refuse(
          appliedRevision == 0
              ? refused
              : Reply.Refused.answerLost(appliedRevision, refused.detail()));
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
