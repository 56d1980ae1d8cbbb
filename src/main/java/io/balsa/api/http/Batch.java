package io.balsa.api.http;

import io.balsa.bus.Steps;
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
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.Fields;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One request to {@code /v1/batch}. Its calls go to the replica one by one, and each answer is sent
 * in the turn in which it comes, so a slow call delays no other.
 *
 * <p>Answers never wait for memory here. A call whose answer may be long, or finds no room, is sent
 * back to come alone; a write only before the replica has seen it. So the result of a command,
 * which is at most 32 KiB, is sent even if there is no room left.
 *
 * <p>Only a binary response has values above 32 KiB. They follow the answers to the batch's writes,
 * which would otherwise time out behind them on a slow link.
 *
 * <p>Each call is authorized, admitted, scheduled and counted in the metrics like a separate
 * request.
 */
final class Batch {
  private static final int SMALL_VALUE_BYTES_MAX = 32 << 10;
  // The most bytes of all answers. Further values come alone.
  private static final int JSON_BYTES_MAX = 1 << 20;
  private static final int BINARY_BYTES_MAX = 8 << 20;
  private static final int SHORT_ANSWER_BYTES = 1 << 10; // The admission of its call covers it.
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int TOO_MANY_REQUESTS = 429;

  private final Exchange exchange;
  private final Requests.Limits limits;
  private final CarriedCalls carried;
  private final long timeoutMillis;
  private final DocumentFormat bodyFormat;
  private final DocumentFormat format; // Of the response.
  private final List<Future<?>> writes = new ArrayList<>();
  private final List<ByteBuffer> unsent = new ArrayList<>();
  private int unanswered;
  private long answeredBytes;
  private boolean isSending; // A part is due in this turn, or the socket has yet to take one.
  private boolean isBroken; // The client takes no more.

  private Batch(Exchange exchange, DocumentResource documents) {
    this.exchange = exchange;
    this.limits = documents.limits();
    this.carried = new CarriedCalls(exchange);
    this.format = exchange.acceptedFormat();
    Query query = exchange.query();
    this.bodyFormat = DocumentResource.bodyFormat(query);
    this.timeoutMillis = documents.end(query);
  }

  static void serve(Exchange exchange, DocumentResource documents) {
    exchange.body(BatchJson.BYTES_MAX, "a batch", new Batch(exchange, documents)::begin);
  }

  private void begin(Bytes body) {
    List<Supplier<Fields>> calls = BatchJson.calls(body, bodyFormat);
    if (calls.isEmpty()) {
      exchange.loop().replica().ping().onSuccess(none -> exchange.run(this::answerEmpty));
      return;
    }
    Credentials by = exchange.credentials();
    boolean hasRoom = hasRoomFor(SHORT_ANSWER_BYTES);
    unanswered = calls.size();
    exchange.markCalled();
    for (int number = 0; number < calls.size(); number++) {
      if (hasRoom) {
        start(number, calls.get(number), by);
      } else {
        answer(BatchJson.alone(number, format));
      }
    }
  }

  private void answerEmpty() {
    exchange.tellLeadership();
    exchange.reply(OK, format.sequenceType(), Buffer.buffer(0));
  }

  private void start(int number, Supplier<Fields> fields, Credentials by) {
    BatchJson.Call call;
    try {
      call = BatchJson.read(fields.get(), limits, timeoutMillis);
    } catch (RuntimeException e) {
      refuse(number, null, exchange.problemOf(e, false));
      return;
    }
    Request request = call.asked().request();
    if (call.kind() == RequestKind.TXN && hasGet(txn(request))) {
      answer(BatchJson.alone(number, format));
      return;
    }
    try {
      Future<Reply> taken =
          carried
              .ask(request, call.timeoutMillis(), by)
              .andThen(Steps.ifSucceeded(reply -> take(number, call, reply)));
      if (Requests.writesKeys(request)) {
        writes.add(taken);
      }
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
      if (call.kind() == RequestKind.GET) {
        answerGet(number, call, reply);
      } else {
        answer(done(number, call, reply));
      }
    } catch (RuntimeException e) {
      refuse(number, call.kind(), exchange.problemOf(e, true));
    }
  }

  private void answerGet(int number, BatchJson.Call call, Reply reply) {
    OpResult.Ranged found = (OpResult.Ranged) ((Reply.Done) reply).result();
    if (found.items().isEmpty()) {
      answer(result(number, call, reply, NOT_FOUND));
    } else if (found.items().get(0).value().length() <= SMALL_VALUE_BYTES_MAX) {
      answer(result(number, call, reply, OK));
    } else if (format == DocumentFormat.JSON) {
      answer(BatchJson.alone(number, format));
    } else {
      List<ByteBuffer> large = hold(result(number, call, reply, OK));
      Future.join(writes).onComplete(answered -> enqueue(large));
    }
  }

  private List<ByteBuffer> done(int number, BatchJson.Call call, Reply reply) {
    if (hasItems(((Reply.Done) reply).result())) { // A session has remembered them.
      throw new ProblemException(
          Problem.of(
              Refusal.IDEMPOTENCY_KEY_REUSED,
              "the idempotency key was used for a transaction that reads keys"));
    }
    return result(number, call, reply, OK);
  }

  private List<ByteBuffer> result(int number, BatchJson.Call call, Reply reply, int status) {
    List<ByteBuffer> result = BatchJson.result(number, call.asked(), reply, format);
    int bytes = DocumentFormat.length(result);
    if (!call.kind().writesKeys() && bytes > SHORT_ANSWER_BYTES && !hasRoomFor(bytes)) {
      return BatchJson.alone(number, format);
    }
    exchange.countCarried(call.kind(), status);
    return result;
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
    return answeredBytes + bytes
            <= (format == DocumentFormat.JSON ? JSON_BYTES_MAX : BINARY_BYTES_MAX)
        && exchange.loop().responses().hasRoomForAnswer(bytes);
  }

  /** Answers with a problem; {@code kind} is null for a call that could not be read. */
  private void refuse(int number, RequestKind kind, Problem problem) {
    exchange.countCarried(kind, problem.status());
    if (problem.status() == TOO_MANY_REQUESTS) {
      carried.refuseOverload(() -> answer(BatchJson.problem(number, problem, format)));
    } else {
      answer(BatchJson.problem(number, problem, format));
    }
  }

  private void answer(List<ByteBuffer> answer) {
    enqueue(hold(answer));
  }

  private List<ByteBuffer> hold(List<ByteBuffer> answer) {
    int bytes = DocumentFormat.length(answer);
    carried.holdAnswer(bytes);
    answeredBytes += bytes;
    return answer;
  }

  private void enqueue(List<ByteBuffer> answer) {
    unsent.addAll(answer);
    unanswered--;
    if (!isSending) {
      isSending = true;
      exchange.loop().vertx().runOnContext(none -> exchange.run(this::send));
    }
  }

  /** The exchange stays open until the last reply, even without a client: it holds the body. */
  private void send() {
    Buffer part = JoinedBuffers.of(unsent);
    unsent.clear();
    if (isBroken || !exchange.isOpen()) {
      sent(part, false);
      return;
    }
    if (!exchange.response().headWritten()) {
      if (!writes.isEmpty()) {
        exchange.tellLeadership();
      }
      if (unanswered == 0 && part.length() < LongAnswer.BYTES_MIN) {
        carried.releaseAnswers(part.length());
        exchange.reply(OK, format.sequenceType(), part);
        return;
      }
      UnbufferedResponse.mark(exchange.response());
    }
    exchange.setPartType(format.sequenceType());
    exchange.sendPart(part).onComplete(taken -> sent(part, taken.succeeded()));
  }

  private void sent(Buffer part, boolean isTaken) {
    carried.releaseAnswers(part.length());
    isBroken |= !isTaken;
    if (!unsent.isEmpty()) {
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
