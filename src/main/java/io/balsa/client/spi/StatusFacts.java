package io.balsa.client.spi;

import io.balsa.client.ManagedMember;
import io.balsa.client.MemberStatus;
import io.balsa.doctor.ClusterFacts.Foreign;
import io.balsa.doctor.ClusterFacts.Hashes;
import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Progress;
import io.balsa.doctor.ClusterFacts.Report;
import io.balsa.doctor.ClusterFacts.Silent;
import io.balsa.doctor.ClusterFacts.Waiting;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Trouble;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Parses the JSON of {@code /v1/status} and {@code /v1/members} into the records used to diagnose a
 * cluster.
 *
 * <p>JSON from a server that is not Balsa causes a {@link ClassCastException} or a {@link
 * NullPointerException}.
 */
public final class StatusFacts {
  private StatusFacts() {}

  /** Returns why a process in managed mode is still waiting to join, or empty if it is a member. */
  public static Optional<String> waitingFor(JsonObject status) {
    return warnings(status).stream()
        .filter(warning -> warning.name().equals(Waiting.NAME))
        .map(Warning::detail)
        .findFirst();
  }

  private static List<Warning> warnings(JsonObject status) {
    return list(status, "warnings", StatusFacts::warning);
  }

  private static Warning warning(JsonObject warning) {
    String name = warning.getString("name");
    String detail = warning.getString("detail");
    return new Warning(
        name,
        detail,
        warning.getString("kind", ""),
        warning.getString("condition", detail),
        warning.containsKey("machines") ? texts(warning, "machines") : List.of(),
        warning.getString("command", ""));
  }

  private static Link link(JsonObject link) {
    return new Link(
        link.getString("id"),
        link.getString("url"),
        link.getString("trouble"),
        Trouble.ofCode(link.getString("troubleCode", "")));
  }

  /** Parses the JSON of {@code /readyz}. */
  static List<NotReady> notReady(JsonObject readiness) {
    List<String> texts = texts(readiness, "reasons");
    JsonArray codes = readiness.getJsonArray("codes", JsonArray.of());
    return IntStream.range(0, texts.size())
        .mapToObj(i -> new NotReady(i < codes.size() ? codes.getString(i) : "", texts.get(i)))
        .toList();
  }

  static Report report(
      String url, JsonObject status, List<NotReady> notReady, long receivedMillis) {
    JsonObject self = status.getJsonObject("self");
    JsonObject leader = status.getJsonObject("leader");
    long clockMillis = status.getLong("clockMillis", 0L);
    return new Report(
        url,
        status.getString("clusterId"),
        status.getString("peerClusterId", status.getString("clusterId")),
        self.getString("id"),
        self.getString("name"),
        status.getString("version"),
        status.getString("dataDir", ""),
        status.getString("listenPeerUrl", ""),
        status.getLong("startedMillis", 0L),
        clockMillis == 0 ? Optional.empty() : Optional.of(clockMillis - receivedMillis),
        leader == null ? "" : leader.getString("id"),
        status.getLong("commitIndex"),
        status.getLong("appliedIndex"),
        status.getLong("revision", 0L),
        status.getJsonObject("store").getLong("quotaBytes", 0L),
        list(
            status,
            "members",
            each ->
                new Progress(
                    each.getString("id"), each.getLong("match"), each.getBoolean("recentActive"))),
        list(status, "links", StatusFacts::link),
        new MemberStatus(status).failuresTolerated(),
        Optional.ofNullable(status.getInteger("minInstances")),
        list(status, "silentMembers", each -> silent(each, clockMillis)),
        list(
            status,
            "foreignMembers",
            each -> new Foreign(each.getString("peerClusterId"), each.getString("name"))),
        hashes(status.getJsonObject("hashes")),
        backups(status.getJsonObject("backups", new JsonObject())),
        warnings(status),
        notReady);
  }

  private static Silent silent(JsonObject silent, long clockMillis) {
    long sinceMillis = silent.getLong("sinceMillis");
    return new Silent(
        silent.getString("id"), sinceMillis, sinceMillis == 0 ? 0 : clockMillis - sinceMillis);
  }

  private static List<String> backups(JsonObject backups) {
    return Stream.of("last", "newestInDirectory")
        .map(field -> backups.getString(field, ""))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  private static Hashes hashes(JsonObject hashes) {
    if (hashes == null) {
      return Hashes.EQUAL;
    }
    Map<String, Long> diverged = new LinkedHashMap<>();
    for (JsonObject each : list(hashes, "diverged", each -> each)) {
      diverged.put(each.getString("id"), each.getLong("sinceIndex"));
    }
    return new Hashes(diverged, hashes.getBoolean("undecided"));
  }

  static List<Member> members(JsonObject members) {
    return list(members, "members", StatusFacts::member);
  }

  /** Whether a member in {@code /v1/members} has started without a client port. */
  public static boolean lacksClientPort(JsonObject member) {
    return !member.getBoolean("clientPort", true);
  }

  private static Member member(JsonObject member) {
    String state = member.getString("state"); // Only managed members have one.
    boolean lacksClientPort = lacksClientPort(member);
    return new Member(
        member.getString("id"),
        member.getString("name"),
        texts(member, "peerUrls"),
        lacksClientPort ? List.of() : texts(member, "clientUrls"),
        lacksClientPort,
        member.getBoolean("learner"),
        state != null,
        state != null
            && new ManagedMember("", "", member.getBoolean("learner"), state, "").isGone());
  }

  private static List<String> texts(JsonObject object, String field) {
    return object.getJsonArray(field).stream().map(String.class::cast).toList();
  }

  /** Parses an array field. The result is empty if the field is absent. */
  private static <T> List<T> list(JsonObject object, String field, Function<JsonObject, T> read) {
    List<T> list = new ArrayList<>();
    for (Object item : object.getJsonArray(field, new JsonArray())) {
      list.add(read.apply((JsonObject) item));
    }
    return list;
  }
}
