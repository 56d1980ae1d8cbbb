package io.balsa.engine.membership;

import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RecoveryOrder;
import io.balsa.raft.message.EntryId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster without a leader that answer, and which of them a recovery may go on
 * with: one whose log is the most complete, by the rule of an election (Raft paper §5.4.1).
 */
record Survivors(long clusterId, List<ClusterDescription> members) {
  private static final Comparator<ClusterDescription> BY_LOG =
      Comparator.comparing(
          member -> member.pulse().last(),
          Comparator.comparingLong(EntryId::term).thenComparingLong(EntryId::index));
  private static final Comparator<ClusterDescription> BEST_LAST =
      BY_LOG.thenComparingLong(ClusterDescription::memberId);

  /** Those of this cluster. There must be one. */
  static Survivors among(long clusterId, List<ClusterDescription> answers) {
    return new Survivors(
        clusterId, answers.stream().filter(each -> each.clusterId() == clusterId).toList());
  }

  /** The one of these orders that may be carried out now. */
  Optional<RecoveryOrder> choose(List<RecoveryOrder> orders) {
    if (obstacle().isPresent()) {
      return Optional.empty();
    }
    ClusterDescription best = Collections.max(members, BY_LOG);
    return members.stream()
        .filter(member -> BY_LOG.compare(member, best) == 0 && orders.contains(orderFor(member)))
        .max(BEST_LAST)
        .map(Survivors::orderFor);
  }

  /** What a person can do, who may have given some of these orders. */
  String advice(List<RecoveryOrder> orders) {
    Optional<String> obstacle = obstacle();
    if (obstacle.isPresent()) {
      return obstacle.get();
    }
    Optional<RecoveryOrder> chosen = choose(orders);
    if (chosen.isPresent()) {
      return Text.format("member %x is about to recover the cluster", chosen.get().survivor());
    }
    ClusterDescription best = Collections.max(members, BEST_LAST);
    if (best.pulse().last().equals(EntryId.ZERO)) {
      return "start a majority of the voters on their disks; no instance in sight has any of their data";
    }
    return Text.format(
        "start a majority of the voters on their disks; if they are lost for good, give all instances recover=%s, which continues with the data of %s, and can lose the last acknowledged writes%s",
        orderFor(best),
        name(best),
        orders.stream().anyMatch(order -> order.clusterId() == clusterId)
            ? "; the present value of recover does not name the most complete log in sight"
            : "");
  }

  private Optional<String> obstacle() {
    return members.stream()
        .filter(member -> member.pulse().token().isEmpty())
        .findFirst()
        .map(
            unmanaged ->
                Text.format(
                    "start a majority of the voters on their disks; if they are lost for good, first give %s membership=managed, so that the logs can be compared",
                    name(unmanaged)));
  }

  static RecoveryOrder orderFor(ClusterDescription member) {
    return new RecoveryOrder(member.clusterId(), member.memberId(), member.pulse().last());
  }

  private static String name(ClusterDescription member) {
    return member
        .member(member.memberId())
        .map(MemberInfo::name)
        .filter(Names::isName)
        .orElse(Long.toHexString(member.memberId()));
  }
}
