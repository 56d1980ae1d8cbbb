package io.balsa.jdk;

/**
 * A member that runs, or last ran, with {@code membership=managed}.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the name, which other members may have too
 * @param learner whether it replicates without voting
 * @param state {@code active}; {@code stopping} once it has announced its stop; {@code stopped}
 *     once it may exit; or {@code absent} for a learner that the leader has found silent. Later
 *     releases may add states
 * @param zone its failure domain; empty for none
 */
public record ManagedMember(String id, String name, boolean learner, String state, String zone) {
  /** Returns whether it is a stopped or absent learner, such as each rollout leaves behind. */
  public boolean isGone() {
    return learner && (state.equals("stopped") || state.equals("absent"));
  }
}
