package io.balsa.client;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The status that a member reports about itself. IDs are in lower-case hexadecimal. Immutable. */
public final class MemberStatus {
  private final JsonObject json;

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public MemberStatus(JsonObject json) {
    this.json = json.copy();
  }

  /** Returns the member's ID. */
  public String id() {
    return json.getJsonObject("self").getString("id");
  }

  /** Returns the member's name. */
  public String name() {
    return json.getJsonObject("self").getString("name");
  }

  /** Returns the leader's ID; null if the member has no leader. */
  public String leaderId() {
    JsonObject leader = json.getJsonObject("leader");
    return leader == null ? null : leader.getString("id");
  }

  /** Returns the member's Raft term. */
  public long term() {
    return json.getLong("term");
  }

  /** Returns the index of the last log entry that the member has applied. */
  public long appliedIndex() {
    return json.getLong("appliedIndex");
  }

  /** Returns the revision of the member's store. */
  public long revision() {
    return json.getLong("revision");
  }

  /** Returns the member's Balsa version, such as {@code 0.11.0}. */
  public String version() {
    return json.getString("version");
  }

  /**
   * Returns how many more voters may fail without a loss of quorum, as the member sees it: 0 if the
   * next failure stops the cluster, and -1 if the member reaches no quorum. Empty if its release
   * does not report this.
   */
  public OptionalInt failuresTolerated() {
    Integer failures = json.getInteger("failuresTolerated");
    return failures == null ? OptionalInt.empty() : OptionalInt.of(failures);
  }

  /**
   * Returns the voters and learners that the member does not reach, except {@linkplain
   * ManagedMember#isGone gone} ones. Empty if its release does not report them.
   */
  public List<SilentMember> silentMembers() {
    return JsonBytes.list(json, "silentMembers", SilentMember::of);
  }

  /**
   * Returns the members of other clusters that were recently in contact with the member. Empty if
   * its release does not report them.
   */
  public List<ForeignMember> foreignMembers() {
    return JsonBytes.list(json, "foreignMembers", ForeignMember::of);
  }

  /**
   * Returns whether the member should get traffic, as {@code /readyz} does: it knows a leader, and
   * has no {@link #notReadyReasons}.
   */
  public boolean isReady() {
    return leaderId() != null && notReadyReasons().isEmpty();
  }

  /**
   * Returns why the member should get no traffic, as {@code /readyz} does. Empty if it is ready, or
   * if its release does not report this.
   */
  public List<String> notReadyReasons() {
    return json.getJsonArray("notReadyReasons", JsonArray.of()).stream()
        .map(String::valueOf)
        .toList();
  }

  /**
   * Returns whether the cluster manages its own members: all its voters run with {@code
   * membership=managed}.
   */
  public boolean isManaged() {
    return json.getBoolean("managed", false);
  }

  /**
   * Returns whether the member runs with {@code found=always} or {@code found=local}, and so starts
   * empty after a total loss.
   */
  public boolean foundsAlways() {
    return json.getBoolean("foundsAlways", false);
  }

  /**
   * Returns the members in managed mode, including stopped and absent ones, with their states and
   * zones.
   */
  public List<ManagedMember> roster() {
    return JsonBytes.list(json, "roster", ManagedMember::of);
  }

  /** Returns the last automatic steps of a managed cluster, the oldest first. */
  public List<MembershipStep> steps() {
    return JsonBytes.list(json, "steps", MembershipStep::of);
  }

  /**
   * Returns how many steps the cluster has taken in its life, by {@linkplain MembershipStep#kind
   * kind}. Empty if the member's release does not report them.
   */
  public Map<String, Long> stepCounts() {
    JsonObject counts = json.getJsonObject("stepCounts", new JsonObject());
    Map<String, Long> byKind = new LinkedHashMap<>();
    counts.fieldNames().forEach(kind -> byKind.put(kind, counts.getLong(kind)));
    return Collections.unmodifiableMap(byKind);
  }

  /** Returns descriptions of problems that need an operator. The member may still be serving. */
  public List<String> warnings() {
    return JsonBytes.list(json, "warnings", warning -> warning.getString("detail"));
  }

  /**
   * Returns the full response of {@code GET /v1/status}, including sizes, hashes, peer connections,
   * and the machines' command and timer counts.
   */
  public JsonObject toJson() {
    return json.copy();
  }

  @Override
  public String toString() {
    return json.encode();
  }
}
