package io.balsa.engine.membership;

import java.util.Comparator;
import java.util.List;

/**
 * Identifies the zone and the machine in which a member runs. Balsa compares these locations to
 * spread the voters, so that one outage affects as few of them as possible.
 *
 * @param zone the zone; empty if it is not set
 * @param node the machine within the zone; empty if it is not set
 */
public record FailureDomain(String zone, String node) {
  /** Orders domains by how many of these voters share their zone, then their node, fewest first. */
  public static Comparator<FailureDomain> leastCrowdedBy(List<FailureDomain> voters) {
    return Comparator.<FailureDomain>comparingLong(domain -> domain.inZone(voters))
        .thenComparingLong(domain -> domain.onNode(voters));
  }

  public long inZone(List<FailureDomain> among) {
    return among.stream().filter(each -> each.zone.equals(zone)).count();
  }

  /** Counts the members on this node. Members without a node never count as sharing one. */
  public long onNode(List<FailureDomain> among) {
    return node.isEmpty() ? 0 : among.stream().filter(each -> each.node.equals(node)).count();
  }

  /**
   * Returns whether moving a vote here from {@code old} is known to put it in a less crowded zone.
   */
  public boolean improvesZones(FailureDomain old, List<FailureDomain> others) {
    return !zone.isEmpty() && !old.zone.isEmpty() && inZone(others) < old.inZone(others);
  }

  /**
   * Returns whether moving a vote here from {@code old} puts it on a less crowded node, in an
   * equally crowded zone. All voters' nodes must be known, because an unknown node might be this
   * node.
   */
  public boolean improvesNodes(FailureDomain old, List<FailureDomain> others) {
    return zone.isEmpty() == old.zone.isEmpty()
        && inZone(others) == old.inZone(others)
        && !node.isEmpty()
        && others.stream().noneMatch(other -> other.node.isEmpty())
        && onNode(others) < old.onNode(others);
  }
}
