package io.balsa.engine.membership.identity;

import java.util.Set;

/**
 * What a member is at its start.
 *
 * @param isFounder whether its id follows from settings, so that a second founding would repeat it
 * @param hasHistory whether its log goes beyond the founding, or it is the only member
 * @param isRestored whether its cluster began with a backup, to take the place of another
 * @param discoveredFounders the founders in its settings if members are discovered, else none
 */
public record StartupIdentity(
    long clusterId,
    long memberId,
    boolean isFounder,
    boolean hasHistory,
    boolean isRestored,
    Set<Long> discoveredFounders) {
  public StartupIdentity {
    discoveredFounders = Set.copyOf(discoveredFounders);
  }
}
