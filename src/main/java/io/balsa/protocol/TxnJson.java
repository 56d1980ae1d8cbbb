package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Ops;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Transactions as JSON: their conditions, operations and results.
 *
 * <p>A member reads them strictly into what the store does. A client writes them from values of its
 * own types.
 */
public final class TxnJson {
  private static final String COMPARE = "compare";
  private static final String THEN = "then";
  private static final String ELSE = "else";
  private static final String KEY = "key";
  private static final String PREFIX = "prefix";
  private static final String VALUE = "value";
  private static final String LEASE = "lease";
  private static final String LIMIT = "limit";
  private static final String TARGET = "target";
  private static final String OP = "op";
  private static final String PUT = "put";
  private static final String DELETE = "delete";
  private static final String GET = "get";
  private static final String TXN = "txn";
  private static final List<String> TARGETS =
      List.of(VALUE, "version", "createRevision", "modRevision", LEASE);
  private static final List<String> OPERATORS = List.of("=", "!=", "<", ">");

  private final Requests.Limits limits;
  private long valueBytes;

  private TxnJson(Requests.Limits limits) {
    this.limits = limits;
  }

  // ---- Requests, as a member reads them

  /**
   * Reads a transaction.
   *
   * @throws ProblemException if it breaks a rule that does not depend on the store
   */
  static Op.Txn read(Fields fields, Requests.Limits limits) {
    Op.Txn txn = new TxnJson(limits).txn(fields, 1);
    if (txn.compares().isEmpty() && txn.then().isEmpty() && txn.otherwise().isEmpty()) {
      throw ProblemException.invalid("body: no compare, then or else: nothing to do");
    }
    Ops.checkStrictly(txn, limits.txnOpsMax())
        .ifPresent(
            violation -> {
              throw new ProblemException(Problem.of(violation.refusal(), violation.detail()));
            });
    return txn;
  }

  private Op.Txn txn(Fields fields, int depth) {
    if (depth > Ops.TXN_DEPTH_MAX) {
      throw ProblemException.invalid("body: transactions nested deeper than " + Ops.TXN_DEPTH_MAX);
    }
    List<Compare> compares = fields.objects(COMPARE).stream().map(TxnJson::condition).toList();
    List<Op> then = operations(fields.objects(THEN), depth);
    List<Op> otherwise = operations(fields.objects(ELSE), depth);
    fields.end();
    return new Op.Txn(compares, then, otherwise);
  }

  /** Whether a transaction that a client has written reads keys on any path. */
  static boolean hasGet(JsonObject txn) {
    for (String list : List.of(THEN, ELSE)) {
      for (Object each : txn.getJsonArray(list, new JsonArray())) {
        JsonObject op = (JsonObject) each;
        if (op.containsKey(GET) || op.containsKey(TXN) && hasGet(op.getJsonObject(TXN))) {
          return true;
        }
      }
    }
    return false;
  }

  private static Compare condition(Fields fields) {
    KeyRange keys = fields.hasBytes(PREFIX) ? keys(fields) : KeyRange.of(Requests.key(fields));
    String target = fields.choice(TARGET, TARGETS);
    Compare.Operator operator =
        switch (fields.choice(OP, OPERATORS)) {
          case "=" -> Compare.Operator.EQUAL;
          case "!=" -> Compare.Operator.NOT_EQUAL;
          case "<" -> Compare.Operator.LESS;
          default -> Compare.Operator.GREATER;
        };
    Compare compare =
        switch (target) {
          case VALUE -> new Compare(keys, Compare.Target.VALUE, operator, fields.bytes(VALUE), 0);
          case "version" -> number(keys, Compare.Target.VERSION, operator, fields);
          case "createRevision" -> number(keys, Compare.Target.CREATE_REVISION, operator, fields);
          case "modRevision" -> number(keys, Compare.Target.MOD_REVISION, operator, fields);
          default ->
              new Compare(keys, Compare.Target.LEASE, operator, Bytes.EMPTY, leaseOrNone(fields));
        };
    fields.end();
    return compare;
  }

  private static Compare number(
      KeyRange keys, Compare.Target target, Compare.Operator operator, Fields fields) {
    return new Compare(
        keys, target, operator, Bytes.EMPTY, fields.number(VALUE, 0, Long.MAX_VALUE));
  }

  /** The id of a lease to compare with; "0" stands for none. */
  private static long leaseOrNone(Fields fields) {
    String text = fields.text(VALUE);
    return text.equals("0") ? 0 : HexId.parse(text, fields.path(VALUE));
  }

  private List<Op> operations(List<Fields> elements, int depth) {
    List<Op> operations = new ArrayList<>();
    for (Fields fields : elements) {
      operations.add(operation(fields, depth));
      fields.end();
    }
    return operations;
  }

  private Op operation(Fields fields, int depth) {
    if (fields.has(TXN)) {
      return txn(fields.object(TXN), depth + 1);
    }
    for (String kind : List.of(PUT, DELETE, GET)) {
      if (fields.has(kind)) {
        Fields inner = fields.object(kind);
        Op operation =
            switch (kind) {
              case PUT -> put(inner);
              case DELETE -> new Op.DeleteRange(writableKeys(inner), false);
              default -> Op.Range.of(keys(inner), 0, Requests.limit(inner), false);
            };
        inner.end();
        return operation;
      }
    }
    throw ProblemException.invalid(
        fields.path() + ": found " + fields.names() + ", expected put, delete, get or txn");
  }

  private Op.Put put(Fields fields) {
    Op.Put put = Requests.put(fields);
    valueBytes += put.value().length();
    limits.checkValueBytes(valueBytes);
    return put;
  }

  private static KeyRange writableKeys(Fields fields) {
    KeyRange keys = keys(fields);
    if (keys.equals(KeyRange.ALL)) {
      throw ProblemException.invalid(
          fields.path(PREFIX) + ": empty, expected DELETE /v1/kv?all=true to delete every key");
    }
    return keys;
  }

  private static KeyRange keys(Fields fields) {
    if (fields.hasBytes(KEY) == fields.hasBytes(PREFIX)) {
      throw ProblemException.invalid(
          fields.path(KEY) + " and " + fields.path(PREFIX) + ": expected one of them");
    }
    return fields.hasBytes(KEY)
        ? KeyRange.of(Requests.key(fields))
        : KeyRange.prefix(Requests.prefix(fields));
  }

  // ---- Results, as a member writes them

  /** Writes the fields of a result into the open object, in parts. */
  static void write(OpResult.Txn txn, List<Consumer<JsonWriter>> parts) {
    parts.add(
        json -> {
          json.flag("succeeded", txn.succeeded());
          json.array("results");
        });
    txn.results().forEach(result -> write(result, parts));
    parts.add(JsonWriter::endArray);
  }

  private static void write(OpResult result, List<Consumer<JsonWriter>> parts) {
    switch (result) {
      case OpResult.Put put ->
          parts.add(json -> open(json, PUT).number("revision", put.revision()));
      case OpResult.Deleted deleted ->
          parts.add(json -> open(json, DELETE).number("deleted", deleted.deleted()));
      case OpResult.Ranged ranged -> {
        parts.add(json -> open(json, GET).number("count", ranged.count()));
        ItemArray.add(ranged.items(), false, parts);
      }
      case OpResult.Txn txn -> {
        parts.add(json -> open(json, TXN));
        write(txn, parts);
      }
      case OpResult.Answered _ -> throw new InvariantException("a transaction has no such result");
    }
    parts.add(
        json -> {
          json.endObject();
          json.endObject();
        });
  }

  private static JsonWriter open(JsonWriter json, String kind) {
    json.object();
    json.object(kind);
    return json;
  }

  // ---- Conditions and operations, as a client writes and reads them again

  /** Makes a condition of a client's own type. */
  public interface ConditionMaker<T> {
    T make(Buffer key, String target, String op, Object operand);
  }

  /** Makes an operation of a client's own type; what a kind does not have is null or 0. */
  public interface OperationMaker<T> {
    T make(
        String kind,
        Buffer key,
        Buffer prefix,
        Buffer value,
        String lease,
        int limit,
        JsonObject txn);
  }

  /**
   * A condition, whose bytes are not {@linkplain JsonField#encoded encoded} yet.
   *
   * @param operand bytes in a {@link Buffer}, the id of a lease or a number
   */
  public static JsonObject condition(Buffer key, String target, String op, Object operand) {
    JsonObject json = new JsonObject();
    put(json, KEY, key);
    json.put(TARGET, target).put(OP, op);
    if (operand instanceof Buffer value) {
      put(json, VALUE, value);
    } else {
      json.put(VALUE, operand);
    }
    return json;
  }

  /** A transaction. */
  public static JsonObject txn(JsonArray conditions, JsonArray then, JsonArray otherwise) {
    return JsonObject.of(COMPARE, conditions, THEN, then, ELSE, otherwise);
  }

  /**
   * Gives a transaction the one condition that a target has this value for all keys of a prefix.
   */
  public static JsonObject ifAll(String prefix, String target, Object value, JsonObject txn) {
    JsonObject all = JsonObject.of(PREFIX, prefix, TARGET, target, OP, "=", VALUE, value);
    return txn.put(COMPARE, JsonArray.of(all));
  }

  /** Reads what {@link #condition} wrote. */
  public static <T> T condition(JsonObject json, ConditionMaker<T> maker) {
    String target = json.getString(TARGET);
    Object operand =
        switch (String.valueOf(target)) {
          case VALUE -> JsonField.get(json, VALUE);
          case LEASE -> json.getString(VALUE);
          default -> json.getLong(VALUE);
        };
    return maker.make(JsonField.get(json, KEY), target, json.getString(OP), operand);
  }

  /** An operation, whose bytes are not encoded yet. What its kind does not have is null or 0. */
  public static JsonObject operation(
      String kind,
      Buffer key,
      Buffer prefix,
      Buffer value,
      String lease,
      int limit,
      JsonObject txn) {
    JsonObject fields = txn == null ? new JsonObject() : txn;
    put(fields, KEY, key);
    put(fields, PREFIX, prefix);
    put(fields, VALUE, value);
    if (lease != null) {
      fields.put(LEASE, lease);
    }
    if (kind.equals(GET)) {
      fields.put(LIMIT, limit);
    }
    return new JsonObject().put(kind, fields);
  }

  /** Reads what {@link #operation} wrote. */
  public static <T> T operation(JsonObject json, OperationMaker<T> maker) {
    String kind = json.size() == 1 ? json.fieldNames().iterator().next() : "";
    if (!List.of(PUT, DELETE, GET, TXN).contains(kind)) {
      throw new IllegalArgumentException(
          "operation: found " + json.fieldNames() + ", expected one of put, delete, get, txn");
    }
    JsonObject fields = json.getJsonObject(kind);
    if (kind.equals(TXN)) {
      return maker.make(TXN, null, null, null, null, 0, fields);
    }
    boolean isPut = kind.equals(PUT);
    return maker.make(
        kind,
        isPut ? JsonField.get(fields, KEY) : JsonField.find(fields, KEY).orElse(null),
        isPut ? null : JsonField.find(fields, PREFIX).orElse(null),
        isPut ? JsonField.get(fields, VALUE) : null,
        isPut ? fields.getString(LEASE) : null,
        kind.equals(GET) ? fields.getInteger(LIMIT, Requests.LIMIT) : 0,
        null);
  }

  private static void put(JsonObject json, String name, Buffer value) {
    if (value != null) {
      json.put(name, value);
    }
  }
}
