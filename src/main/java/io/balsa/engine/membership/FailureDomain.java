package io.balsa.engine.membership;

import java.util.Comparator;
import java.util.List;

/**
 * The failure domains of a member.
 *
 * @param zone empty for none
 * @param node the machine, within the zone; empty for none
 */
public record FailureDomain(String zone, String node) {
  /** Puts first the place whose zone has the fewest of these voters, and then whose node has. */
  public static Comparator<FailureDomain> leastCrowdedBy(List<FailureDomain> voters) {
    return Comparator.<FailureDomain>comparingLong(domain -> domain.inZone(voters))
        .thenComparingLong(domain -> domain.onNode(voters));
  }

  public long inZone(List<FailureDomain> among) {
    return among.stream().filter(each -> each.zone.equals(zone)).count();
  }

  /** Members without a node share none. */
  public long onNode(List<FailureDomain> among) {
    return node.isEmpty() ? 0 : among.stream().filter(each -> each.node.equals(node)).count();
  }

  /** Whether a vote here, instead of at {@code old}, is known to share its zone with fewer. */
  public boolean improvesZones(FailureDomain old, List<FailureDomain> others) {
    return !zone.isEmpty() && !old.zone.isEmpty() && inZone(others) < old.inZone(others);
  }

  /**
   * The same for its node, at no cost to the spread over zones. An unknown node may be this one.
   */
  public boolean improvesNodes(FailureDomain old, List<FailureDomain> others) {
    return zone.isEmpty() == old.zone.isEmpty()
        && inZone(others) == old.inZone(others)
        && !node.isEmpty()
        && others.stream().noneMatch(other -> other.node.isEmpty())
        && onNode(others) < old.onNode(others);
  }
}
