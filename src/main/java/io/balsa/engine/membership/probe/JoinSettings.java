package io.balsa.engine.membership.probe;

import io.balsa.engine.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Holds the settings that a process needs to bootstrap or join a cluster.
 *
 * @param dataDir the data directory, used only in messages
 * @param peerUrls the peer URLs that the process advertises
 * @param clusterId the ID of the cluster that the initial members would bootstrap
 * @param founders the initial members, with their peer URLs unless discovery supplies those
 * @param isNew false if the process must join an existing cluster
 */
public record JoinSettings(
    String name,
    String dataDir,
    List<String> peerUrls,
    long clusterId,
    List<MemberInfo> founders,
    boolean isNew,
    boolean isDiscovered) {
  public JoinSettings {
    peerUrls = List.copyOf(peerUrls);
    founders = List.copyOf(founders);
  }

  /** The ids of the founders. */
  public Set<Long> founderIds() {
    return founders.stream().map(MemberInfo::id).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether the member with this id writes the first snapshot itself. */
  public boolean bootstraps(long member) {
    return isNew && founderIds().contains(member);
  }

  /** Returns the other founders' configured peer URLs by name; empty if discovery supplies them. */
  public Map<String, List<String>> listedPeers() {
    Map<String, List<String>> peers = new TreeMap<>();
    for (MemberInfo founder : founders) {
      if (!founder.name().equals(name) && !founder.peerUrls().isEmpty()) {
        peers.put(founder.name(), founder.peerUrls());
      }
    }
    return peers;
  }

  public Optional<MemberInfo> founder(String named) {
    return founders.stream().filter(founder -> founder.name().equals(named)).findFirst();
  }
}
