package io.balsa.jdk;

import io.balsa.client.MemberStatus;
import java.util.List;
import java.util.Optional;

/** What a member reports about itself. IDs are in lower-case hexadecimal. Immutable. */
public final class Status {
  private final MemberStatus status;
  private final String json;

  /** On the loop, because encoding JSON leaves a thread-local behind. */
  Status(MemberStatus status) {
    this.status = status;
    this.json = status.toString();
  }

  /** The member's ID. */
  public String id() {
    return status.id();
  }

  /** The member's name. */
  public String name() {
    return status.name();
  }

  /** The leader's ID, if the member knows a leader. */
  public Optional<String> leaderId() {
    return Optional.ofNullable(status.leaderId());
  }

  /** Whether the member is the Raft leader. */
  public boolean isLeader() {
    return status.id().equals(status.leaderId());
  }

  /** The member's Raft term. */
  public long term() {
    return status.term();
  }

  /** The revision of the member's store. */
  public long revision() {
    return status.revision();
  }

  /** The number of keys in the member's store. */
  public long keys() {
    return store("keys");
  }

  /** The bytes of keys, latest values and leases, which count against {@link #quotaBytes}. */
  public long liveBytes() {
    return store("liveBytes");
  }

  /** The quota, above which the cluster refuses writes that add data. */
  public long quotaBytes() {
    return store("quotaBytes");
  }

  private long store(String field) {
    return status.toJson().getJsonObject("store").getLong(field);
  }

  /** The member's release of Balsa, such as {@code 0.3.0}. */
  public String version() {
    return status.version();
  }

  /** Problems that need an operator. The member may still serve. */
  public List<String> warnings() {
    return status.warnings();
  }

  /** The whole JSON document of {@code GET /v1/status}. */
  @Override
  public String toString() {
    return json;
  }
}
