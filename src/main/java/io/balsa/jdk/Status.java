package io.balsa.jdk;

import io.balsa.client.MemberStatus;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The status of one member. IDs are in lower-case hexadecimal. Immutable. */
public final class Status {
  private final MemberStatus status;
  private final String json;

  /** On the loop, because encoding JSON leaves a thread-local behind. */
  Status(MemberStatus status) {
    this.status = status;
    this.json = status.toString();
  }

  /** Returns the member's ID. */
  public String id() {
    return status.id();
  }

  /** Returns the member's name. */
  public String name() {
    return status.name();
  }

  /** Returns the leader's ID, or empty if the member knows no leader. */
  public Optional<String> leaderId() {
    return Optional.ofNullable(status.leaderId());
  }

  /** Returns whether the member is the Raft leader. */
  public boolean isLeader() {
    return status.id().equals(status.leaderId());
  }

  /** Returns the member's Raft term. */
  public long term() {
    return status.term();
  }

  /** Returns the revision of the member's store. */
  public long revision() {
    return status.revision();
  }

  /** Returns the revision up to which the history is compacted. A watch can start after it. */
  public long compactRevision() {
    return status.toJson().getLong("compactRevision", 0L);
  }

  /** Returns the number of keys in the member's store. */
  public long keys() {
    return store("keys");
  }

  /**
   * Returns the bytes of keys, latest values and leases, which count against {@link #quotaBytes}.
   */
  public long liveBytes() {
    return store("liveBytes");
  }

  /** Returns the quota, above which the cluster refuses writes that add data. */
  public long quotaBytes() {
    return store("quotaBytes");
  }

  private long store(String field) {
    return status.toJson().getJsonObject("store").getLong(field);
  }

  /** Returns the member's release of Balsa, such as {@code 0.11.0}. */
  public String version() {
    return status.version();
  }

  /**
   * Returns how many more voters may fail without a loss of quorum, as the member sees it: 0 if the
   * next failure stops the cluster, and -1 if the member reaches no quorum. Empty if its release
   * does not report this.
   */
  public OptionalInt failuresTolerated() {
    return status.failuresTolerated();
  }

  /**
   * Returns the voters and learners that the member does not reach, except {@linkplain
   * ManagedMember#isGone gone} ones. Empty if its release does not report them.
   */
  public List<SilentMember> silentMembers() {
    return status.silentMembers().stream()
        .map(each -> new SilentMember(each.id(), each.name(), each.learner(), each.since()))
        .toList();
  }

  /**
   * Returns the members of other clusters that were recently in contact with the member. Empty if
   * its release does not report them.
   */
  public List<ForeignMember> foreignMembers() {
    return status.foreignMembers().stream()
        .map(each -> new ForeignMember(each.peerClusterId(), each.name()))
        .toList();
  }

  /**
   * Returns why the member should get no traffic, as {@code /readyz} does. Empty if it is ready, or
   * if its release does not report this.
   */
  public List<String> notReadyReasons() {
    return status.notReadyReasons();
  }

  /**
   * Returns whether the cluster manages its own members: all its voters run with {@code
   * membership=managed}.
   */
  public boolean isManaged() {
    return status.isManaged();
  }

  /**
   * Returns whether the member runs with {@code found=always} or {@code found=local}, and so starts
   * empty after a total loss.
   */
  public boolean foundsAlways() {
    return status.foundsAlways();
  }

  /**
   * Returns the members in managed mode, including stopped and absent ones, with their states and
   * zones.
   */
  public List<ManagedMember> roster() {
    return status.roster().stream()
        .map(
            each ->
                new ManagedMember(
                    each.id(), each.name(), each.learner(), each.state(), each.zone()))
        .toList();
  }

  /** Returns the last automatic steps of a managed cluster, the oldest first. */
  public List<MembershipStep> steps() {
    return status.steps().stream()
        .map(each -> new MembershipStep(each.time(), each.kind(), each.reason()))
        .toList();
  }

  /**
   * Returns how many steps the cluster has taken in its life, by {@linkplain MembershipStep#kind
   * kind}. Empty if the member's release does not report them.
   */
  public Map<String, Long> stepCounts() {
    return status.stepCounts();
  }

  /**
   * Returns the time of the cluster's last good scheduled backup. Empty if the member knows none,
   * or has no {@code backup-dir}.
   */
  public Optional<Instant> lastBackup() {
    return backups("lastMillis").filter(millis -> millis != 0).map(Instant::ofEpochMilli);
  }

  /**
   * Returns how often the member has failed to write a scheduled backup since its start. Empty if
   * it has no {@code backup-dir}.
   */
  public OptionalLong backupFailures() {
    return backups("failures").map(OptionalLong::of).orElse(OptionalLong.empty());
  }

  private Optional<Long> backups(String field) {
    return Optional.ofNullable(status.toJson().getJsonObject("backups"))
        .map(backups -> backups.getLong(field));
  }

  /** Returns problems that need an operator. The member may still serve. */
  public List<String> warnings() {
    return status.warnings();
  }

  /**
   * Returns the name of each of the {@link #warnings}, in the same order. The runbook lists the
   * warnings by these names, such as {@code voter-silent}.
   */
  public List<String> warningNames() {
    return status.toJson().getJsonArray("warnings", JsonArray.of()).stream()
        .map(warning -> ((JsonObject) warning).getString("name"))
        .toList();
  }

  /** Returns the whole JSON document of {@code GET /v1/status}. */
  @Override
  public String toString() {
    return json;
  }
}
