package io.balsa.engine.membership.probe;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Fnv1a;
import io.balsa.data.MalformedException;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry.Profile;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.membership.FailureDomain;
import io.balsa.storage.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Specifies how a new cluster with {@code membership=managed} begins. All discovered instances must
 * agree on the same plan before the cluster is bootstrapped.
 *
 * <p>A cluster begins either empty or from a backup. An empty cluster can begin with several
 * voters. A restored cluster begins with one voter: the instance that has the backup. In both
 * cases, the remaining instances join afterwards.
 *
 * @param voters the voters with which the cluster begins, ordered by ID
 * @param restores true if the cluster begins from a backup, false if it begins empty
 */
public record BootstrapPlan(List<BootstrapPlan.Founder> voters, boolean restores) {
  /** One of the first voters. */
  public record Founder(MemberInfo member, Profile profile) {
    void encode(ByteWriter writer) {
      member.encode(writer);
      profile.encode(writer);
    }

    static Founder decode(ByteReader reader) throws MalformedException {
      return new Founder(MemberInfo.decode(reader), Profile.decode(reader));
    }
  }

  public BootstrapPlan {
    voters = List.copyOf(voters);
  }

  /**
   * Plans a restore. The instance with the backup is the only voter, so no other needs the file.
   */
  public static BootstrapPlan restoredBy(Candidate holder) {
    return new BootstrapPlan(List.of(holder.self()), true);
  }

  /**
   * Plans an empty cluster, spreading the voters over zones and then over nodes. The result does
   * not depend on the order of the candidates.
   */
  public static BootstrapPlan of(Collection<Candidate> candidates) {
    int instancesMin = candidates.stream().mapToInt(Candidate::instancesMin).max().orElseThrow();
    int target = candidates.stream().mapToInt(Candidate::voters).min().orElseThrow();
    int odd = candidates.size() - 1 + candidates.size() % 2;
    // Instances of every supported release must compute the same plan, so this rule cannot change.
    boolean hasNodes = candidates.stream().noneMatch(each -> each.node().isEmpty());
    Function<Candidate, FailureDomain> place =
        each -> new FailureDomain(each.self().profile().zone(), hasNodes ? each.node() : "");
    List<Candidate> rest = new ArrayList<>(candidates);
    List<Candidate> chosen = new ArrayList<>();
    while (chosen.size() < Math.min(target, Math.max(odd, instancesMin))) {
      Comparator<FailureDomain> crowding =
          FailureDomain.leastCrowdedBy(chosen.stream().map(place).toList());
      Candidate next =
          Collections.min(
              rest, Comparator.comparing(place, crowding).thenComparingLong(Candidate::id));
      rest.remove(next);
      chosen.add(next);
    }
    chosen.sort(Comparator.comparingLong(Candidate::id));
    return new BootstrapPlan(chosen.stream().map(Candidate::self).toList(), false);
  }

  /** Derives the cluster ID from the plan. It is random because the founders' IDs are. */
  public long clusterId() {
    ByteWriter writer = new ByteWriter(256);
    encode(writer);
    return ChangePlanner.idOf(Fnv1a.extend(Fnv1a.EMPTY, writer.toArray()));
  }

  /** Returns the highest cluster version that all founders support. */
  public int clusterVersion() {
    return voters.stream().mapToInt(founder -> founder.profile().release()).min().orElseThrow();
  }

  /** Whether the member with this identity is one of the founders. */
  public boolean includes(Identity identity) {
    return identity.clusterId() == clusterId()
        && voters.stream().anyMatch(founder -> founder.member().id() == identity.memberId());
  }

  void encode(ByteWriter writer) {
    writer.varint(voters.size());
    voters.forEach(founder -> founder.encode(writer));
    writer.bool(restores);
  }

  static BootstrapPlan decode(ByteReader reader) throws MalformedException {
    List<Founder> voters = new ArrayList<>();
    for (int left = reader.count(Long.BYTES); left > 0; left--) {
      voters.add(Founder.decode(reader));
    }
    return new BootstrapPlan(voters, reader.bool());
  }
}
