package io.balsa.engine.membership.identity;

import java.util.Set;

/**
 * Holds a member's IDs and the origin of its cluster, as known at startup.
 *
 * <p>A member may begin to bootstrap a cluster although one already exists. {@link PeerGate} uses
 * these facts to recognize peers from another cluster, and to decide whether this member must stop
 * in favour of that cluster.
 *
 * @param isFounder whether this is an initial member whose ID is computed from the settings. A
 *     second cluster bootstrapped with the same settings would have a member with the same ID
 * @param hasHistory whether the member may have served clients: its log has grown since the
 *     bootstrap, or it is the only member
 * @param isRestored whether its cluster was restored from a backup, to replace another cluster
 * @param discoveredFounders the IDs of the initial members that the settings name, if members find
 *     each other through discovery; otherwise empty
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
