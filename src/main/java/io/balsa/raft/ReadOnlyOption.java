package io.balsa.raft;

/** How a leader confirms its leadership before it answers {@link RawNode#readIndex}. */
public enum ReadOnlyOption {
  /**
   * Confirms with a round of heartbeats after the request (Raft thesis §6.4). Does not depend on
   * clocks.
   */
  SAFE,
  /**
   * Relies on the leader lease that {@link RaftConfig#checkQuorum()} implies, without a round trip
   * (Raft thesis §6.4.1). Once the leader has told a successor to campaign, it uses heartbeats for
   * the rest of its term.
   *
   * <p>As in etcd, reads can be stale: if clocks drift or stop; if the leader is partitioned,
   * because it may take nearly two election timeouts to step down; and if followers restart,
   * because they then vote at once.
   */
  LEASE_BASED
}
