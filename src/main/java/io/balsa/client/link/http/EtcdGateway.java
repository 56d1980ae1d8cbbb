package io.balsa.client.link.http;

import io.balsa.client.Consistency;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.data.Refusal;
import io.balsa.protocol.HexId;
import io.balsa.protocol.Problem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/**
 * The documents of etcd's JSON gateway, {@code /v3}, for the few requests that {@code /v1} lacks.
 */
final class EtcdGateway {
  private EtcdGateway() {}

  /** A request to a path below {@code /v3}. */
  static Ask ask(String path, JsonObject body) {
    return new Ask(HttpMethod.POST, "/v3/" + path)
        .header(HttpHeaders.CONTENT_TYPE, "application/json")
        .body(body.toBuffer());
  }

  /** The document of a response that is no error. */
  static JsonObject result(HttpAnswer reply) throws FaultException {
    JsonObject document = new JsonObject(reply.body());
    if (!reply.isOk()) {
      throw new FaultException(fault(document));
    }
    return document;
  }

  /** Maps an error, by its gRPC code, to the refusal that {@code /v1} has for it. */
  static Fault fault(JsonObject document) {
    if (document.containsKey("type")) { // Refused before the gateway, as for a foreign host.
      return Fault.of(Problem.read(document));
    }
    JsonObject error = document.getValue("error") instanceof JsonObject inner ? inner : document;
    String message = Objects.requireNonNull(error.getString("message"), "message");
    Refusal refusal =
        switch (error.getInteger("code", 0)) {
          case 3 -> invalidArgument(message);
          case 5 -> Refusal.MEMBER_NOT_FOUND;
          case 7 -> Refusal.PERMISSION_DENIED;
          case 8 -> Refusal.TOO_MANY_REQUESTS;
          case 9 -> message.endsWith("already exists") ? Refusal.MEMBER_EXISTS : Refusal.CONFLICT;
          case 11 ->
              message.endsWith(ErrorKinds.COMPACTED) ? Refusal.COMPACTED : Refusal.FUTURE_REVISION;
          case 16 -> Refusal.TOKEN_INVALID;
          default -> message.endsWith("no leader") ? Refusal.NO_LEADER : null;
        };
    return refusal == null ? Fault.lost(message) : Fault.of(Problem.of(refusal, message));
  }

  private static Refusal invalidArgument(String message) {
    if (message.endsWith(Refusal.TOKEN_STALE.etcdText())) {
      return Refusal.TOKEN_STALE;
    }
    return message.endsWith("user name is empty") ? Refusal.NO_CREDENTIALS : Refusal.INVALID;
  }

  /** A linearizable read that every user may make. */
  static Ask listMembers() {
    return ask("cluster/member/list", new JsonObject().put("linearizable", true));
  }

  /** The ID of the cluster that has sent a result. */
  static String clusterId(JsonObject result) {
    return HexId.format(
        Long.parseUnsignedLong(result.getJsonObject("header").getString("cluster_id")));
  }

  static Ask updateMember(String id, List<String> peerUrls) {
    return ask(
        "cluster/member/update",
        new JsonObject()
            .put("ID", Long.toUnsignedString(HexId.parse(id, "member")))
            .put("peerURLs", new JsonArray(peerUrls)));
  }

  /** The members after an update. */
  static Membership updated(JsonObject result, Membership before, String id) {
    List<MemberInfo> members =
        result.getJsonArray("members").stream().map(each -> member((JsonObject) each)).toList();
    return new Membership(before.clusterId(), before.leaderId(), members, id);
  }

  private static MemberInfo member(JsonObject member) {
    return new MemberInfo(
        new JsonObject()
            .put("id", HexId.format(Long.parseUnsignedLong(member.getString("ID"))))
            .put("name", member.getString("name", ""))
            .put("peerUrls", member.getJsonArray("peerURLs"))
            .put("clientUrls", member.getJsonArray("clientURLs", new JsonArray()))
            .put("learner", member.getBoolean("isLearner", false)));
  }

  /**
   * Asks for a page of the keys from {@code key} up to {@code end}; for one key if that is empty.
   */
  static Ask range(Buffer key, Buffer end, RangeOptions page) {
    String[] after = page.getAfter() == null ? null : page.getAfter().split(" ");
    return ask(
        "kv/range",
        new JsonObject()
            .put("key", after == null ? base64(key) : after[1])
            .put("range_end", base64(end))
            .put("limit", page.getLimit())
            .put("revision", after == null ? page.getRevision() : Long.parseLong(after[0]))
            .put("serializable", page.getConsistency() == Consistency.SERIALIZABLE)
            .put("keys_only", page.isKeysOnly()));
  }

  /** Reads a page. Its token is the revision to read at and the next key. */
  static RangeResult page(JsonObject result, RangeOptions page) {
    List<KeyValue> items =
        result.getJsonArray("kvs", new JsonArray()).stream()
            .map(each -> item((JsonObject) each))
            .toList();
    long revision = number(result.getJsonObject("header"), "revision");
    String readAt =
        page.getAfter() != null
            ? page.getAfter().split(" ")[0]
            : Long.toString(page.getRevision() == 0 ? revision : page.getRevision());
    String next =
        result.getBoolean("more", false)
            ? readAt + " " + base64(items.get(items.size() - 1).key().copy().appendByte((byte) 0))
            : null;
    return new RangeResult(revision, number(result, "count"), items, next);
  }

  private static KeyValue item(JsonObject item) {
    long lease = number(item, "lease");
    return new KeyValue(
        bytes(item, "key"),
        bytes(item, "value"),
        number(item, "create_revision"),
        number(item, "mod_revision"),
        number(item, "version"),
        lease == 0 ? null : HexId.format(lease));
  }

  /** A 64-bit number, which the gateway writes as text, and omits if it is 0. */
  private static long number(JsonObject json, String name) {
    return Long.parseLong(json.getString(name, "0"));
  }

  private static Buffer bytes(JsonObject json, String name) {
    return Buffer.buffer(Base64.getDecoder().decode(json.getString(name, "")));
  }

  private static String base64(Buffer bytes) {
    return Base64.getEncoder().encodeToString(bytes.getBytes());
  }
}
