package io.balsa.engine.membership.probe;

import java.util.List;

/**
 * Lists the peers that discovery has found at one moment. Their addresses may be stale, wrong or
 * missing.
 *
 * @param failure why discovery finds no peers; empty while it works
 * @param isTransient whether the failure may end by itself
 */
public record DiscoveryResult(
    List<DiscoveryResult.Peer> peers, String failure, boolean isTransient) {
  /** The result when discovery is not used. */
  public static final DiscoveryResult NONE = new DiscoveryResult(List.of(), "", false);

  /** Holds the name and URLs that a process has announced. Two processes may have the same name. */
  public record Peer(String name, List<String> peerUrls) {}

  public DiscoveryResult {
    peers = List.copyOf(peers);
  }

  public List<Peer> others(JoinSettings own) {
    return peers.stream().filter(peer -> !peer.peerUrls().equals(own.peerUrls())).toList();
  }
}
