package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.Once;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A batch: independent calls in one HTTP request, and their answers in any order, each a line of
 * JSON. A call has the fields that {@link Requests} reads, beside those that say what it is.
 */
public final class BatchJson {
  public static final String PATH = "/v1/batch";
  public static final String CONTENT_TYPE = "application/x-ndjson";

  /** Of a response to a write or to an empty batch: whether the member is the leader. */
  public static final String LEADER_HEADER = "Balsa-Leader";

  public static final int CALLS_MAX = 128;

  /** Of the body of a request. */
  public static final int BYTES_MAX = 256 << 10;

  /** The most that {@link #append} adds to a call. */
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
   * Encodes a call but for its timeout, which each attempt has to {@link #append}.
   *
   * @param idempotencyKey null for none
   * @return null if a batch does not carry the call, or if it takes more than {@code bytesMax}
   */
  public static Buffer call(
      RequestKind kind, JsonObject document, String idempotencyKey, int bytesMax) {
    if (!carries(kind) || kind == RequestKind.TXN && TxnJson.hasGet(document)) {
      return null;
    }
    JsonObject call = new JsonObject().put(OP, kind.busName());
    for (String name : document.fieldNames()) {
      Object value = document.getMap().get(name);
      if (!(value instanceof Buffer bytes)) {
        call.put(name, value);
      } else if (bytes.length() <= bytesMax) {
        call.put(name + JsonField.BASE64, Base64.getEncoder().encodeToString(bytes.getBytes()));
      } else {
        return null;
      }
    }
    if (idempotencyKey != null) {
      call.put(IDEMPOTENCY_KEY, idempotencyKey);
    }
    Buffer json = call.toBuffer();
    return json.length() <= bytesMax ? json : null;
  }

  /** Adds a {@link #call} to the body of a request. */
  public static void append(Buffer body, Buffer call, long timeoutMillis) {
    body.appendBuffer(call, 0, call.length() - 1) // Without its closing brace.
        .appendString(",\"" + TIMEOUT + "\":" + timeoutMillis + "}\n");
  }

  /**
   * Reads a line of a response.
   *
   * @throws RuntimeException if it is no answer
   */
  public static Answer answer(Buffer line) {
    JsonObject json = new JsonObject(line);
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
   * Splits a request into its calls. Blank lines are none.
   *
   * @throws ProblemException if there are too many
   */
  public static List<Bytes> lines(Bytes body) {
    List<Bytes> lines = new ArrayList<>();
    int from = 0;
    boolean isBlank = true;
    for (int at = 0; at <= body.length(); at++) {
      int next = at < body.length() ? body.at(at) : '\n';
      if (next != '\n') {
        isBlank &= next == ' ' || next == '\t' || next == '\r';
        continue;
      }
      if (!isBlank) {
        if (lines.size() == CALLS_MAX) {
          throw new ProblemException(
              Problem.tooLarge("body: a batch may have at most " + CALLS_MAX + " calls"));
        }
        lines.add(body.slice(from, at - from));
      }
      from = at + 1;
      isBlank = true;
    }
    return lines;
  }

  /**
   * Reads a call.
   *
   * @param fields of its line; they are ended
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

  /** The line of a call that was done. */
  public static Buffer result(int call, Requests.Asked asked, Reply reply) {
    return line(call, RESULT, json -> asked.write(reply, json));
  }

  /** The line of a call that was refused, or whose outcome is unknown. */
  public static Buffer problem(int call, Problem problem) {
    return line(call, PROBLEM, problem::write);
  }

  /** The line of a call that had no effect, and must be sent as a request of its own. */
  public static Buffer alone(int call) {
    return line(call, ALONE, json -> json.raw("true"));
  }

  private static Buffer line(int call, String field, Consumer<JsonText> value) {
    JsonText json = new JsonText();
    json.raw("{\"" + CALL + "\":" + call + ",\"" + field + "\":");
    value.accept(json);
    json.raw("}\n");
    return json.take();
  }
}
