package io.balsa.engine.membership;

import java.util.List;

/**
 * What a member's log says at its start.
 *
 * @param knowsMembers false until a new member has caught up
 * @param isSoleVoter at the end of its log. Then no later entry can be committed without its disk
 * @param listedUrls its own peer URLs in the log
 */
public record Holdings(
    boolean knowsMembers, boolean isSoleVoter, long lastIndex, List<String> listedUrls) {
  public Holdings {
    listedUrls = List.copyOf(listedUrls);
  }
}
