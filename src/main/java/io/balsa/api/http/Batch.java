package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.CarriedCalls;
import io.balsa.port.LongAnswer;
import io.balsa.port.UnbufferedResponse;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.Fields;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * One request to {@code /v1/batch}. Its calls go to the replica one by one, and each answer is sent
 * in the turn in which it comes, so a slow call delays no other.
 *
 * <p>Answers never wait for memory here. A call whose answer may be long, or finds no room, is sent
 * back to come alone; a write only before the replica has seen it. So the result of a command,
 * which is at most 32 KiB, is sent even if there is no room left.
 *
 * <p>Each call is authorized, admitted, scheduled and counted in the metrics like a separate
 * request.
 */
final class Batch {
  private static final int VALUE_BYTES_MAX = 32 << 10;
  private static final int ANSWERS_BYTES_MAX = 1 << 20; // Further values come alone.
  private static final int SHORT_ANSWER_BYTES = 1 << 10; // The admission of its call covers it.
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY_REQUESTS = 429;

  private final Exchange exchange;
  private final Requests.Limits limits;
  private final CarriedCalls carried;
  private final long timeoutMillis;
  private Buffer unsent = Buffer.buffer();
  private int unanswered;
  private long answeredBytes;
  private boolean hasWrite;
  private boolean isSending; // A part is due in this turn, or the socket has yet to take one.
  private boolean isBroken; // The client takes no more.

  private Batch(Exchange exchange, DocumentResource documents) {
    this.exchange = exchange;
    this.limits = documents.limits();
    this.carried = new CarriedCalls(exchange);
    this.timeoutMillis = documents.end(exchange.query());
  }

  static void serve(Exchange exchange, DocumentResource documents) {
    exchange.body(BatchJson.BYTES_MAX, "a batch", new Batch(exchange, documents)::begin);
  }

  private void begin(Bytes body) {
    List<Bytes> lines = BatchJson.lines(body);
    if (lines.isEmpty()) {
      exchange.loop().replica().ping().onSuccess(none -> exchange.run(this::answerEmpty));
      return;
    }
    Credentials by = exchange.credentials();
    boolean hasRoom = hasRoomFor(SHORT_ANSWER_BYTES);
    unanswered = lines.size();
    exchange.markCalled();
    for (int number = 0; number < lines.size(); number++) {
      if (hasRoom) {
        start(number, lines.get(number), by);
      } else {
        answer(BatchJson.alone(number));
      }
    }
  }

  private void answerEmpty() {
    exchange.tellLeadership();
    exchange.reply(OK, BatchJson.CONTENT_TYPE, unsent);
  }

  private void start(int number, Bytes line, Credentials by) {
    BatchJson.Call call;
    try {
      call = BatchJson.read(Fields.of(line), limits, timeoutMillis);
    } catch (RuntimeException e) {
      refuse(number, null, exchange.problemOf(e, false));
      return;
    }
    Request request = call.asked().request();
    if (call.kind() == RequestKind.TXN && hasGet(txn(request))) {
      answer(BatchJson.alone(number));
      return;
    }
    try {
      carried.ask(request, call.timeoutMillis(), by).onSuccess(reply -> take(number, call, reply));
      hasWrite |= Requests.writesKeys(request);
    } catch (ProblemException notAdmitted) {
      refuse(number, call.kind(), notAdmitted.problem());
    }
  }

  private void take(int number, BatchJson.Call call, Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      refuse(number, call.kind(), Problem.of(refused));
      return;
    }
    try {
      answer(
          call.kind() == RequestKind.GET ? item(number, call, reply) : done(number, call, reply));
    } catch (RuntimeException e) {
      refuse(number, call.kind(), exchange.problemOf(e, true));
    }
  }

  private Buffer item(int number, BatchJson.Call call, Reply reply) {
    OpResult.Ranged found = (OpResult.Ranged) ((Reply.Done) reply).result();
    if (!found.items().isEmpty() && found.items().get(0).value().length() > VALUE_BYTES_MAX) {
      return BatchJson.alone(number);
    }
    return line(number, call, reply, found.items().isEmpty() ? NOT_FOUND : OK);
  }

  private Buffer done(int number, BatchJson.Call call, Reply reply) {
    if (hasItems(((Reply.Done) reply).result())) { // A session has remembered them.
      throw new ProblemException(
          Problem.of(
              Refusal.IDEMPOTENCY_KEY_REUSED,
              "the idempotency key was used for a transaction that reads keys"));
    }
    return line(number, call, reply, OK);
  }

  private Buffer line(int number, BatchJson.Call call, Reply reply, int status) {
    Buffer line = BatchJson.result(number, call.asked(), reply);
    if (!call.kind().writesKeys()
        && line.length() > SHORT_ANSWER_BYTES
        && !hasRoomFor(line.length())) {
      return BatchJson.alone(number);
    }
    exchange.countCarried(call.kind(), status);
    return line;
  }

  private static Op txn(Request request) {
    return request instanceof Request.Write write ? write.op() : ((Request.Read) request).op();
  }

  private static boolean hasGet(Op op) {
    return op instanceof Op.Txn txn
        ? Stream.concat(txn.then().stream(), txn.otherwise().stream()).anyMatch(Batch::hasGet)
        : op instanceof Op.Range;
  }

  private static boolean hasItems(OpResult result) {
    return result instanceof OpResult.Txn txn
        ? txn.results().stream().anyMatch(Batch::hasItems)
        : result instanceof OpResult.Ranged;
  }

  private boolean hasRoomFor(int bytes) {
    return answeredBytes + bytes <= ANSWERS_BYTES_MAX
        && exchange.loop().responses().hasRoomForAnswer(bytes);
  }

  /** Answers with a problem; {@code kind} is null for a call that could not be read. */
  private void refuse(int number, RequestKind kind, Problem problem) {
    exchange.countCarried(kind, problem.status());
    if (problem.status() == TOO_MANY_REQUESTS) {
      carried.refuseOverload(() -> answer(BatchJson.problem(number, problem)));
    } else {
      answer(BatchJson.problem(number, problem));
    }
  }

  private void answer(Buffer line) {
    carried.holdAnswer(line.length());
    unsent.appendBuffer(line);
    answeredBytes += line.length();
    unanswered--;
    if (!isSending) {
      isSending = true;
      exchange.loop().vertx().runOnContext(none -> exchange.run(this::send));
    }
  }

  /** The exchange stays open until the last reply, even without a client: it holds the body. */
  private void send() {
    Buffer part = unsent;
    unsent = Buffer.buffer();
    if (isBroken || !exchange.isOpen()) {
      sent(part, false);
      return;
    }
    if (!exchange.response().headWritten()) {
      if (hasWrite) {
        exchange.tellLeadership();
      }
      if (unanswered == 0 && part.length() < LongAnswer.BYTES_MIN) {
        carried.releaseAnswers(part.length());
        exchange.reply(OK, BatchJson.CONTENT_TYPE, part);
        return;
      }
      UnbufferedResponse.mark(exchange.response());
    }
    exchange.setPartType(BatchJson.CONTENT_TYPE);
    exchange.sendPart(part).onComplete(taken -> sent(part, taken.succeeded()));
  }

  private void sent(Buffer part, boolean isTaken) {
    carried.releaseAnswers(part.length());
    isBroken |= !isTaken;
    if (unsent.length() > 0) {
      exchange.run(this::send);
    } else if (unanswered > 0) {
      isSending = false;
    } else if (isBroken) {
      exchange.breakOff();
    } else {
      exchange.replyEnd();
    }
  }
}
