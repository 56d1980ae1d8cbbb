package io.balsa.budget;

import static io.balsa.budget.Contents.BIG;
import static io.balsa.budget.Contents.SIZES;

import io.balsa.client.BalsaClient;
import io.balsa.client.RangeOptions;
import io.balsa.client.WatchOptions;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.RequestKind;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds the loads that {@link HeapBudgetTest} sends to the {@code /v1} API over HTTP, on the event
 * bus, and through the embedded client.
 */
final class V1Loads {
  private static final String KEY = "k".repeat(4_096);
  private static final String WATCH_ALL = "/v1/watch?prefix=" + BIG + "&from=1";

  /** A load that completes only on a stalled member. */
  static final Load ENDED_WATCHES =
      new Load("HTTP/2 ended watches", Load.count(0), V1Loads::watchUntilEnded);

  private V1Loads() {}

  /** The switch has no default, so a new kind of request does not compile without its load. */
  private static JsonObject fields(RequestKind kind, int bytes) {
    String text = "v".repeat(bytes);
    String lease = Long.toHexString(Contents.LEASE);
    return switch (kind) {
      case PUT -> JsonObject.of("key", KEY, "value", text);
      case GET -> JsonObject.of("key", BIG);
      case DELETE -> JsonObject.of("key", KEY);
      case DELETE_PREFIX -> JsonObject.of("prefix", KEY);
      case RANGE, LOCK_OLDEST -> JsonObject.of("prefix", BIG);
      case TXN ->
          JsonObject.of(
              "then",
              JsonArray.of(
                  JsonObject.of("put", JsonObject.of("key", KEY, "value", text)),
                  JsonObject.of("get", JsonObject.of("key", BIG))));
      case ADD -> JsonObject.of("key", "n".repeat(4_096), "delta", 1);
      case COMPACT -> JsonObject.of("revision", Long.MAX_VALUE);
      case LEASE_GRANT -> JsonObject.of("ttlSeconds", 3_600);
      case LEASE_GET, LEASE_KEEP_ALIVE -> JsonObject.of("id", lease);
      case LEASE_REVOKE -> JsonObject.of("id", "1");
      case LOCK_WAIT ->
          JsonObject.of("key", Contents.WAITER, "createRevision", Contents.WAITER_REVISION);
      case COMMAND, QUERY -> JsonObject.of("machine", MeasuredMember.MACHINE, kind.busName(), text);
      case TIMER_RETRY, TIMER_DROP ->
          JsonObject.of("machine", MeasuredMember.MACHINE, "timer", KEY);
      case MACHINE_REMOVE -> JsonObject.of("machine", "none");
      case MEMBER_ADD ->
          JsonObject.of("name", "default", "peerUrls", JsonArray.of("http://127.0.0.1:1"));
      case MEMBER_PROMOTE, MEMBER_REMOVE -> JsonObject.of("id", "nobody");
      case MEMBER_DEMOTE -> JsonObject.of("id", "nobody", "successor", "other");
      case MOVE_LEADER -> JsonObject.of("member", "nobody");
      case LEASES, WHO_AM_I, MACHINES, MEMBERS, STATUS -> new JsonObject();
    };
  }

  private static Stream<JsonObject> requests(RequestKind kind) {
    return SIZES.stream().map(bytes -> fields(kind, bytes)).distinct();
  }

  private static Ask overHttp(RequestKind kind, JsonObject fields) {
    if (kind.body() == RequestKind.Body.DOCUMENT) {
      return Ask.of(kind.method(), kind.path(), fields.encode());
    }
    String path = kind.path();
    String body = "";
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (String name : fields.fieldNames()) {
      String value = fields.getString(name);
      if (path.contains("{" + name + "}")) {
        path = path.replace("{" + name + "}", value);
      } else if (kind.body() == RequestKind.Body.NONE) {
        query.add(name + "=" + value);
      } else if (kind.body() == RequestKind.Body.OPTIONS) {
        body = JsonObject.of(name, value).encode();
      } else {
        body = value;
      }
    }
    return Ask.of(kind.method(), path + query, body);
  }

  static List<Load> http() {
    List<Ask> asks = new ArrayList<>();
    for (RequestKind kind : RequestKind.values()) {
      requests(kind).forEach(fields -> asks.add(overHttp(kind, fields)));
    }
    for (RequestKind kind : List.of(RequestKind.PUT, RequestKind.GET, RequestKind.QUERY)) {
      String line = fields(kind, 1_000).put("op", kind.busName()).encode() + "\n";
      asks.add(Ask.of("POST", "/v1/batch", line.repeat(40)));
    }
    Stream.of(
            WATCH_ALL,
            "/v1/watch?key=" + KEY,
            "/v1/history",
            "/v1/jobs",
            "/v1/locks",
            "/v1/partitions",
            "/metrics",
            "/",
            "/readyz")
        .forEach(path -> asks.add(Ask.get(path)));
    List<Load> loads = new ArrayList<>();
    for (Ask ask : asks) {
      String name = ask.method() + " " + ask.path().replace(KEY, "KEY");
      loads.addAll(List.of(Load.http1(name, ask), Load.http2(name, ask)));
    }
    loads.add(ENDED_WATCHES);
    return loads;
  }

  /**
   * Opens watches and waits until the stalled member ends them for lack of a leader. The replica
   * then releases its reservations, so those of the client port must cover the unread streams.
   */
  private static void watchUntilEnded(MeasuredMember measured, Flood flood) {
    flood.http2(measured.member.port(), Ask.get(WATCH_ALL), Flood.FEW_CONNECTIONS);
    measured.settle(flood);
    measured.awaitNoWatches();
  }

  static List<Load> eventBus() {
    List<Load> loads = new ArrayList<>();
    for (RequestKind kind : RequestKind.onEventBus().toList()) {
      requests(kind).forEach(fields -> loads.add(onBus(EventBusNames.KV, kind.busName(), fields)));
    }
    loads.add(
        onBus(
            EventBusNames.WATCH,
            "open",
            JsonObject.of("address", MeasuredMember.SILENT, "prefix", BIG, "from", 1)));
    return loads;
  }

  /** The sender waits for no reply: its handlers would count as the member's heap. */
  private static Load onBus(String address, String op, JsonObject fields) {
    int bytes = fields.encode().length();
    boolean hasLongReply =
        List.of("get", "range", "txn", "leases", "leaseGet", "open").contains(op);
    return new Load(
        "event bus " + op + " " + bytes,
        hasLongReply ? 40 : Load.count(bytes),
        (measured, flood) -> {
          EventBus bus = measured.member.vertx().eventBus();
          String text = fields.encode(); // Each message gets its own strings, as from another node.
          for (int i = 0; i < flood.count(); i++) {
            bus.send(
                address,
                new JsonObject(text),
                new DeliveryOptions().addHeader(EventBusNames.OP, op));
          }
        });
  }

  /**
   * Returns the embedded client's loads. They make fewer calls, because a pending call uses the
   * application's memory.
   */
  static List<Load> embedded() {
    Buffer value = Buffer.buffer(new byte[SIZES.get(0)]);
    return List.of(
        embedded("put", client -> client.put(KEY, value)),
        embedded("get", client -> client.get(BIG)),
        embedded("range", client -> client.range(new RangeOptions().setPrefix(Buffer.buffer(BIG)))),
        embedded("watch", client -> client.watch(WatchOptions.ofPrefix(BIG).setFrom(1))));
  }

  private static Load embedded(String name, Consumer<BalsaClient> call) {
    return new Load(
        "embedded " + name,
        4,
        (measured, flood) -> {
          for (int i = 0; i < flood.count(); i++) {
            call.accept(measured.member.client());
          }
        });
  }
}
