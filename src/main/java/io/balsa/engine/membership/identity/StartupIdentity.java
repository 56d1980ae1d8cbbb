package io.balsa.engine.membership.identity;

import java.util.Set;

/**
 * Holds a member's IDs and the origin of its cluster, as known at startup. {@link PeerGate} uses
 * these facts to recognize peers from another cluster, and to decide whether this member must yield
 * to them.
 *
 * @param isFounder whether the member's ID is derived from the settings, so that a second bootstrap
 *     would reuse it
 * @param hasHistory whether its log goes beyond the bootstrap, or it is the only member
 * @param isRestored whether its cluster was restored from a backup, to replace another cluster
 * @param discoveredFounders the initial members in its settings if discovery is used; otherwise
 *     empty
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
