package io.balsa.engine.membership.probe;

import java.util.List;

/**
 * What discovery shows at one moment. Addresses may be old, wrong or missing.
 *
 * @param failure why it finds nobody; empty while it works
 * @param isTransient whether the failure may end by itself
 */
public record DiscoveryResult(
    List<DiscoveryResult.Peer> peers, String failure, boolean isTransient) {
  /** Without discovery. */
  public static final DiscoveryResult NONE = new DiscoveryResult(List.of(), "", false);

  /** A process, by its own account; a name may occur twice. */
  public record Peer(String name, List<String> peerUrls) {}

  public DiscoveryResult {
    peers = List.copyOf(peers);
  }

  public List<Peer> others(JoinSettings own) {
    return peers.stream().filter(peer -> !peer.peerUrls().equals(own.peerUrls())).toList();
  }
}
