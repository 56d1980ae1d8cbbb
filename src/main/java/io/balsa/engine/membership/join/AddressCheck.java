package io.balsa.engine.membership.join;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Detects members that advertise a peer URL at which they cannot be reached, for example behind
 * NAT, and builds a warning for the operator. It looks for three symptoms:
 *
 * <ul>
 *   <li>A peer advertises the same address as this member.
 *   <li>A peer responds at some other address, but not at its advertised address.
 *   <li>This member reaches its peers, but none has ever connected to it. Members normally connect
 *       back to everyone who connects to them.
 * </ul>
 *
 * <p>A silent address may only mean that the peer is down. So a symptom counts only if the peer
 * keeps responding, at some address, for several consecutive probe rounds.
 *
 * <p>A peer that has just moved needs a leader to publish its new address. So responses from peers
 * without a leader are ignored.
 */
final class AddressCheck {
  private static final int ROUNDS_MIN = 3;
  // A member that has moved publishes its address within moments.
  private static final long SHARED_NANOS = 5_000_000_000L;
  private static final long UNCALLED_NANOS = 15_000_000_000L;
  // Name servers and caches commonly keep the old address of a host name for 30 s each.
  private static final long MISLEADING_NANOS = 60_000_000_000L;
  private static final String ADVICE =
      "set initial-advertise-peer-urls on each such instance to an address at which the others reach it"
          + " (behind NAT, the host's address and the published port), and restart it";

  /** Counts the consecutive rounds that had the same result. */
  private record Streak(long sinceNanos, long lastNanos, int rounds) {
    static final Streak NONE = new Streak(0, 0, 0);

    Streak extended(long nowNanos) {
      return new Streak(rounds == 0 ? nowNanos : sinceNanos, nowNanos, rounds + 1);
    }

    boolean lasts(long nanos) {
      return rounds >= ROUNDS_MIN && lastNanos - sinceNanos >= nanos;
    }
  }

  /**
   * A member that has responded at an address which it does not advertise.
   *
   * @param isCleared whether it has also responded at an advertised address, which is then not
   *     probed again
   */
  private record Suspect(MemberInfo member, String foundAt, Streak misses, boolean isCleared) {}

  private final JoinSettings joinSettings;
  private final long self;
  private Map<Long, Suspect> suspects = Map.of();
  private Streak uncalled = Streak.NONE;

  AddressCheck(JoinSettings joinSettings, long self) {
    this.joinSettings = joinSettings;
    this.self = self;
  }

  /** Returns the advertised addresses to probe in the next round, in addition to the seeds. */
  List<String> probes() {
    return suspects.values().stream()
        .filter(each -> !each.isCleared() && !isShared(each.member()))
        .flatMap(each -> each.member().peerUrls().stream())
        .toList();
  }

  /**
   * Returns the last round's addresses whose members also respond at their advertised addresses.
   */
  List<String> aliases() {
    return suspects.values().stream().filter(Suspect::isCleared).map(Suspect::foundAt).toList();
  }

  /**
   * Records the responses of one probe round.
   *
   * @param newest the most recent description of this member's cluster, possibly from this member
   *     itself
   * @param wasCalled whether any peer has connected to this member since its start
   */
  void recordRound(
      Map<String, PeerAnswer> answers,
      ClusterDescription newest,
      boolean wasCalled,
      long nowNanos) {
    Map<Long, Suspect> now = new TreeMap<>();
    boolean isListed = false;
    for (Map.Entry<String, PeerAnswer> answer : answers.entrySet()) {
      if (answer.getValue() instanceof ClusterDescription other
          && other.clusterId() == newest.clusterId()
          && other.memberId() != self
          && other.pulse().isLed()) {
        isListed |= other.member(self).isPresent();
        published(other, newest)
            .filter(member -> !member.peerUrls().contains(answer.getKey()))
            .map(
                member ->
                    checkMember(member, answer.getKey(), answers, newest.clusterId(), nowNanos))
            .ifPresent(suspect -> now.putIfAbsent(other.memberId(), suspect));
      }
    }
    suspects = now;
    uncalled = isListed && !wasCalled ? uncalled.extended(nowNanos) : Streak.NONE;
  }

  /** Returns the log's record of the responding member, or empty while its address is changing. */
  private static Optional<MemberInfo> published(
      ClusterDescription answer, ClusterDescription newest) {
    return answer
        .member(answer.memberId())
        .filter(member -> newest.member(member.id()).equals(Optional.of(member)))
        .filter(member -> !member.peerUrls().isEmpty())
        .filter(
            member -> member.peerUrls().stream().allMatch(url -> Endpoint.parse(url).isPresent()));
  }

  private Suspect checkMember(
      MemberInfo member,
      String foundAt,
      Map<String, PeerAnswer> answers,
      long clusterId,
      long nowNanos) {
    Suspect before = suspects.get(member.id());
    if (before == null || !before.member().equals(member)) {
      before = new Suspect(member, foundAt, Streak.NONE, false);
    }
    List<PeerAnswer> probed =
        member.peerUrls().stream().filter(answers::containsKey).map(answers::get).toList();
    boolean isCleared =
        before.isCleared()
            || probed.stream()
                .anyMatch(
                    answer ->
                        answer instanceof ClusterDescription found
                            && found.clusterId() == clusterId
                            && found.memberId() == member.id());
    if (isCleared) {
      return new Suspect(member, foundAt, Streak.NONE, true);
    }
    boolean isMiss =
        isShared(member)
            || (probed.size() == member.peerUrls().size()
                && probed.stream().noneMatch(AddressCheck::isInconclusive));
    return new Suspect(
        member, foundAt, isMiss ? before.misses().extended(nowNanos) : before.misses(), false);
  }

  private static boolean isInconclusive(PeerAnswer answer) {
    return answer instanceof PeerAnswer.None none
        && (none.cause() == Cause.SLOW || none.cause() == Cause.UNTRUSTED);
  }

  private boolean isShared(MemberInfo member) {
    return joinSettings.peerUrls().containsAll(member.peerUrls());
  }

  /** Returns the findings with advice on how to fix them, or an empty string if there are none. */
  String warning() {
    String ownUrls = String.join(",", joinSettings.peerUrls());
    List<String> findings = new ArrayList<>();
    List<String> sharing =
        confirmed(SHARED_NANOS)
            .filter(each -> isShared(each.member()))
            .map(each -> name(each.member()))
            .toList();
    if (!sharing.isEmpty()) {
      findings.add(
          Text.format(
              "%s advertise the same peer URL %s",
              String.join(
                  ", ",
                  Stream.concat(Stream.of(joinSettings.name()), sharing.stream())
                      .sorted()
                      .toList()),
              ownUrls));
    } else if (uncalled.lasts(UNCALLED_NANOS)) {
      findings.add(
          Text.format(
              "%s reaches its cluster, but no member has connected to its advertised peer URL %s, which is wrong or blocked by a firewall",
              joinSettings.name(), ownUrls));
    }
    confirmed(MISLEADING_NANOS)
        .filter(each -> !isShared(each.member()))
        .map(
            each ->
                Text.format(
                    "%s answers at %s, but not at its advertised peer URL %s",
                    name(each.member()),
                    each.foundAt(),
                    String.join(",", each.member().peerUrls())))
        .forEach(findings::add);
    return findings.isEmpty() ? "" : String.join("; ", findings) + ": " + ADVICE;
  }

  private Stream<Suspect> confirmed(long nanos) {
    return suspects.values().stream().filter(each -> each.misses().lasts(nanos));
  }

  private static String name(MemberInfo member) {
    return Names.isName(member.name()) ? member.name() : Long.toHexString(member.id());
  }
}
