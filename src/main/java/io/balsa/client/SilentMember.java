package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * Describes a cluster member that is unreachable from the member whose status you read, and says
 * since when.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the name; empty if the member was added through the etcd API and has not started yet
 * @param learner whether the member replicates the log without voting
 * @param since when contact was lost, by the reporting member's clock. It is never earlier than the
 *     start of the reporting member
 */
public record SilentMember(String id, String name, boolean learner, Instant since) {
  static SilentMember of(JsonObject json) {
    return new SilentMember(
        json.getString("id"),
        json.getString("name"),
        json.getBoolean("learner"),
        Instant.ofEpochMilli(json.getLong("sinceMillis")));
  }
}
