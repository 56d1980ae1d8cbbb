package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * Describes the role and life-cycle state of a member that runs, or last ran, with {@code
 * membership=managed}. In that mode, the cluster adds, promotes and removes members automatically.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the member's name, which need not be unique
 * @param learner whether the member replicates the log without voting
 * @param state normally {@code active}. A member that announces its shutdown becomes {@code
 *     stopping}, and then {@code stopped} once the leader allows it to exit. A learner that no
 *     longer responds to the leader is {@code absent}. Later releases may add states
 * @param zone the member's failure domain, such as an availability zone; empty if it has none
 */
public record ManagedMember(String id, String name, boolean learner, String state, String zone) {
  /**
   * Returns whether this is a stopped or absent learner. Every rollout leaves such members behind.
   */
  public boolean isGone() {
    return learner && (state.equals("stopped") || state.equals("absent"));
  }

  static ManagedMember of(JsonObject json) {
    return new ManagedMember(
        json.getString("id"),
        json.getString("name"),
        json.getBoolean("learner"),
        json.getString("state"),
        json.getString("zone"));
  }
}
