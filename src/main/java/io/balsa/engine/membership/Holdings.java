package io.balsa.engine.membership;

/**
 * What a member's log says at its start.
 *
 * @param knowsMembers false until a new member has caught up
 * @param isSoleVoter by its state, and its log has no later change of the members
 */
public record Holdings(boolean knowsMembers, boolean isSoleVoter, long lastIndex) {}
