package io.balsa.engine.membership.recovery;

import io.balsa.data.Text;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.BackupOffer.RankingInfo;
import io.balsa.engine.membership.probe.BackupOffer.State;
import io.balsa.engine.membership.probe.Candidate;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Chooses which instance restores its backup when several instances without data bootstrap a
 * cluster.
 *
 * <p>An operator requests a restore with the setting {@code restore-from=PATH@DATE}. The path is a
 * backup file or a directory of backups, and the request expires after the date. Instances may have
 * different values, for example during a rollout that corrects the setting.
 *
 * <p>The value with the later date wins. On a tie, a file wins over a directory, and then the newer
 * backup wins. A problem with a losing value, such as a wrong path, does not block the restore.
 *
 * @param holder the instance that restores; empty if no instance has the setting, or none can
 *     restore
 * @param obstacle why no instance can restore
 */
public record RestoreChoice(Optional<Candidate> holder, Optional<String> obstacle) {
  private static final Comparator<Candidate> BY_REVISION =
      Comparator.<Candidate>comparingLong(each -> offer(each).revision())
          .thenComparingLong(Candidate::id);

  /** Makes the choice. The result does not depend on the order of the candidates. */
  public static RestoreChoice among(Collection<Candidate> candidates, long clockMillis) {
    List<Candidate> offering =
        candidates.stream()
            .filter(each -> each.backup().isPresent())
            .sorted(Comparator.comparingLong(Candidate::id))
            .toList();
    if (offering.isEmpty()) {
      return new RestoreChoice(Optional.empty(), Optional.empty());
    }
    Optional<Candidate> unranked =
        offering.stream().filter(each -> offer(each).ranking().isEmpty()).findFirst();
    if (unranked.isPresent()) {
      return blocked(unranked.get().name() + " runs a release that is too old: upgrade it");
    }
    Comparator<Candidate> byRank =
        Comparator.<Candidate>comparingLong(each -> dateRank(ranking(each).request(), clockMillis))
            .thenComparing(each -> ranking(each).isFile());
    Candidate best = Collections.max(offering, byRank);
    return ofOneRank(offering.stream().filter(each -> byRank.compare(each, best) == 0).toList());
  }

  /**
   * Ranks an unexpired date above {@code always}, because it is the operator's more recent
   * decision.
   */
  private static long dateRank(RestoreRequest request, long clockMillis) {
    long until = request.untilMillis();
    return request.isAlways() ? 0 : clockMillis < until ? until : until - Long.MAX_VALUE;
  }

  private static RestoreChoice ofOneRank(List<Candidate> top) {
    Optional<Candidate> checking =
        top.stream().filter(each -> offer(each).state() == State.CHECKING).findFirst();
    if (checking.isPresent()) {
      return blockedBy(checking.get());
    }
    List<RestoreChoice> choices =
        top.stream()
            .map(one -> top.stream().filter(other -> haveSameRequest(one, other)).toList())
            .map(RestoreChoice::ofOneRequest)
            .toList();
    List<Candidate> holders = choices.stream().flatMap(each -> each.holder().stream()).toList();
    if (holders.isEmpty()) {
      return choices.get(0);
    }
    Candidate latest =
        Collections.max(
            holders,
            Comparator.<Candidate>comparingLong(each -> ranking(each).takenMillis())
                .thenComparing(BY_REVISION));
    return bestOfCluster(holders, offer(latest).clusterId());
  }

  private static boolean haveSameRequest(Candidate one, Candidate other) {
    return ranking(one).request().isSame(ranking(other).request());
  }

  /**
   * Chooses among instances with the same request. Each may have different files at that path, and
   * only one instance needs to have the backup.
   */
  private static RestoreChoice ofOneRequest(List<Candidate> offering) {
    List<Candidate> ready = offering.stream().filter(each -> offer(each).isReady()).toList();
    Optional<Candidate> lacking =
        offering.stream()
            .filter(each -> !offer(each).isReady())
            .filter(each -> ready.isEmpty() || offer(each).state() != State.MISSING)
            .max(Comparator.comparing(each -> offer(each).state()));
    if (lacking.isPresent()) {
      return blockedBy(lacking.get());
    }
    return ready.stream()
        .filter(one -> ready.stream().allMatch(other -> includes(offer(one), offer(other))))
        .findFirst()
        .map(heir -> bestOfCluster(ready, offer(heir).clusterId()))
        .orElseGet(() -> blocked(differentClusters(ready)));
  }

  private static boolean includes(BackupOffer one, BackupOffer other) {
    return one.clusterId() == other.clusterId()
        || one.ranking().orElseThrow().ancestors().contains(other.clusterId());
  }

  private static RestoreChoice bestOfCluster(List<Candidate> ready, long clusterId) {
    return new RestoreChoice(
        ready.stream().filter(each -> offer(each).clusterId() == clusterId).max(BY_REVISION),
        Optional.empty());
  }

  private static String differentClusters(List<Candidate> ready) {
    return ready.stream()
        .map(each -> Text.format("%s on %s", offer(each).detail(), each.name()))
        .collect(
            Collectors.joining(
                ", ",
                "the instances have backups of different clusters; name one file in restore-from, with a later date: ",
                ""));
  }

  private static RestoreChoice blockedBy(Candidate instance) {
    return blocked(
        Text.format(
            "restore-from is set on %s, but %s", instance.name(), offer(instance).detail()));
  }

  private static RestoreChoice blocked(String why) {
    return new RestoreChoice(Optional.empty(), Optional.of(why));
  }

  private static BackupOffer offer(Candidate candidate) {
    return candidate.backup().orElseThrow();
  }

  private static RankingInfo ranking(Candidate candidate) {
    return offer(candidate).ranking().orElseThrow();
  }
}
