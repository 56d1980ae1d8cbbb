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
 * What the settings of a process say about its place in a cluster.
 *
 * @param dataDir for messages
 * @param peerUrls that it advertises
 * @param clusterId of the cluster that the founders would found
 * @param founders with their peer URLs, unless those are discovered
 * @param isNew false if it must join a cluster that exists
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

  /** The listed peer URLs of the others, by name; empty if they are discovered. */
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
