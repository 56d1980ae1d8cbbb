package io.balsa.jdk;

/**
 * Describes the role and life-cycle state of a member that runs, or last ran, with {@code
 * membership=managed}. In that mode, the cluster adds, promotes and removes members automatically.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the member's name, which need not be unique
 * @param learner whether the member replicates the log without voting
 * @param state normally {@code active}. It is {@code stopping} once the member has announced its
 *     stop, {@code stopped} once the member may exit, and {@code absent} for a learner that no
 *     longer responds to the leader. Later releases may add states
 * @param zone the member's failure domain; empty if it has none
 */
public record ManagedMember(String id, String name, boolean learner, String state, String zone) {
  /**
   * Returns whether this is a stopped or absent learner. Every rollout leaves such members behind.
   */
  public boolean isGone() {
    return learner && (state.equals("stopped") || state.equals("absent"));
  }
}
