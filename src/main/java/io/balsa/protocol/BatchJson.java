package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.Once;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A batch: independent calls in one HTTP request, and their answers in any order, each a line of
 * JSON or a document in {@link BinaryJson}. A call has the fields that {@link Requests} reads,
 * beside those that say what it is.
 */
public final class BatchJson {
  public static final String PATH = "/v1/batch";

  /** Of a response to a write or to an empty batch: whether the member is the leader. */
  public static final String LEADER_HEADER = "Balsa-Leader";

  public static final int CALLS_MAX = 128;

  /** Of the body of a request. */
  public static final int BYTES_MAX = 256 << 10;

  /** The most that {@link #timeout} adds to a call. */
  public static final int CALL_END_BYTES_MAX = 40;

  private static final String OP = "op";
  private static final String IDEMPOTENCY_KEY = "idempotencyKey";
  private static final String TIMEOUT = "timeoutMs";
  private static final String CALL = "call";
  private static final String RESULT = "result";
  private static final String PROBLEM = "problem";
  private static final String ALONE = "alone";
  private static final List<String> OPS =
      Stream.of(RequestKind.values()).filter(BatchJson::carries).map(RequestKind::busName).toList();

  private BatchJson() {}

  /**
   * A call as a member has read it.
   *
   * @param timeoutMillis how long the member may wait
   */
  public record Call(RequestKind kind, Requests.Asked asked, long timeoutMillis) {}

  /**
   * An answer as a client has read it. With neither a result nor a problem, the call had no effect
   * and must be sent as a request of its own.
   *
   * @param call its position in the batch, from 0
   */
  public record Answer(int call, JsonObject result, Problem problem) {}

  private static boolean carries(RequestKind kind) {
    return kind == RequestKind.GET || kind == RequestKind.QUERY || kind.writesKeys();
  }

  // ---- Clients

  /**
   * Returns the fields of a call, without its timeout.
   *
   * @param idempotencyKey null for none
   * @return null if a batch does not carry the call
   */
  public static JsonObject call(RequestKind kind, JsonObject document, String idempotencyKey) {
    if (!carries(kind) || (kind == RequestKind.TXN && TxnJson.hasGet(document))) {
      return null;
    }
    JsonObject call = new JsonObject().put(OP, kind.busName()).mergeIn(document);
    return idempotencyKey == null ? call : call.put(IDEMPOTENCY_KEY, idempotencyKey);
  }

  /**
   * Encodes a {@link #call} up to its end, which each attempt writes with {@link #timeout}.
   *
   * @throws ProblemException if a text in the call is not well-formed
   */
  public static List<ByteBuffer> encode(JsonObject call) {
    return DocumentFormat.BINARY.encode(
        start -> {
          start.object();
          JsonField.writeFields(start, call);
        });
  }

  /** Encodes the end of a call, which says how long the member may wait. */
  public static List<ByteBuffer> timeout(long millis) {
    return DocumentFormat.BINARY.encode(
        end -> {
          end.number(TIMEOUT, millis);
          end.endObject();
        });
  }

  /**
   * Reads a document of a response.
   *
   * @throws RuntimeException if it is no answer
   */
  public static Answer answer(JsonObject json) {
    JsonObject result = json.getJsonObject(RESULT);
    JsonObject problem = json.getJsonObject(PROBLEM);
    if (result == null && problem == null && !json.getBoolean(ALONE, false)) {
      throw new IllegalArgumentException("answer: expected result, problem or alone");
    }
    return new Answer(
        json.getInteger(CALL), result, problem == null ? null : Problem.read(problem));
  }

  // ---- Members

  /**
   * Splits a request into its calls. A malformed line of JSON fails only its own call, whose
   * supplier throws.
   *
   * @throws ProblemException if there are too many calls, or if a binary body is malformed
   */
  public static List<Supplier<Fields>> calls(Bytes body, DocumentFormat format) {
    List<Supplier<Fields>> calls = new ArrayList<>();
    if (format == DocumentFormat.JSON) {
      forEachLine(body, line -> add(calls, () -> Fields.of(line)));
    } else {
      BinaryJsonReader.readAll(body, StrictJson.VALUES_MAX)
          .forEach(call -> add(calls, () -> new Fields("", call)));
    }
    return calls;
  }

  private static void add(List<Supplier<Fields>> calls, Supplier<Fields> call) {
    if (calls.size() == CALLS_MAX) {
      throw new ProblemException(
          Problem.tooLarge("body: a batch may have at most " + CALLS_MAX + " calls"));
    }
    calls.add(call);
  }

  /** Skips blank lines. */
  private static void forEachLine(Bytes body, Consumer<Bytes> action) {
    int from = 0;
    boolean isBlank = true;
    for (int at = 0; at <= body.length(); at++) {
      int next = at < body.length() ? body.at(at) : '\n';
      if (next != '\n') {
        isBlank &= next == ' ' || next == '\t' || next == '\r';
        continue;
      }
      if (!isBlank) {
        action.accept(body.slice(from, at - from));
      }
      from = at + 1;
      isBlank = true;
    }
  }

  /**
   * Reads a call.
   *
   * @param fields of its document; they are ended
   * @param timeoutMillisMax also for a call that names no timeout
   * @throws ProblemException if the call breaks a rule
   */
  public static Call read(Fields fields, Requests.Limits limits, long timeoutMillisMax) {
    RequestKind kind = RequestKind.find(fields.choice(OP, OPS)).orElseThrow();
    long timeoutMillis = fields.number(TIMEOUT, 1, Long.MAX_VALUE, timeoutMillisMax);
    Once once =
        fields.has(IDEMPOTENCY_KEY) ? IdempotencyKey.parse(fields.text(IDEMPOTENCY_KEY)) : null;
    if (once != null && !kind.writesKeys()) {
      throw IdempotencyKey.misplaced(once);
    }
    Requests.Asked asked = Requests.read(kind, fields, once, limits);
    fields.end();
    return new Call(kind, asked, Math.min(timeoutMillis, timeoutMillisMax));
  }

  /** Encodes the answer to a call that was done. */
  public static List<ByteBuffer> result(
      int call, Requests.Asked asked, Reply reply, DocumentFormat format) {
    return answer(
        call,
        format,
        json -> {
          json.name(RESULT);
          asked.write(reply, json);
        });
  }

  /** Encodes the answer to a call that was refused, or whose outcome is unknown. */
  public static List<ByteBuffer> problem(int call, Problem problem, DocumentFormat format) {
    return answer(
        call,
        format,
        json -> {
          json.name(PROBLEM);
          problem.write(json);
        });
  }

  /** Encodes the answer to a call that had no effect, and must be sent as a request of its own. */
  public static List<ByteBuffer> alone(int call, DocumentFormat format) {
    return answer(call, format, json -> json.flag(ALONE, true));
  }

  private static List<ByteBuffer> answer(
      int call, DocumentFormat format, Consumer<DocumentWriter> field) {
    return format.encode(
        json -> {
          json.object();
          json.number(CALL, call);
          field.accept(json);
          json.endObject();
          json.endLine();
        });
  }
}
