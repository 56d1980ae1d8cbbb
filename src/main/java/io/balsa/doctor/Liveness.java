package io.balsa.doctor;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Report;
import java.util.List;

/**
 * Tells a slow member from a member that hangs, when its status has not arrived in time.
 *
 * <p>A timeout alone proves nothing, because the member may be far away. So the verdict rests on
 * what the other members report.
 */
enum Liveness {
  /** The status has arrived, or the request has failed in another way than by a timeout. */
  NOT_IN_QUESTION,
  /** The cluster hears from the member, or may do so. Killing it could cost the quorum. */
  SLOW,
  /** The cluster does not hear from the member either. */
  HANGS;

  // A few lost packets can silence a distant member for longer than an election timeout.
  private static final long MISSED_MILLIS_MIN = 3_000;

  static Liveness of(ClusterFacts facts, Member member) {
    boolean isConnected = SilenceChecks.isConnected(facts, member);
    boolean hasTimedOut =
        facts.isUnasked(member) ? isConnected : facts.trouble(member) == Trouble.HANGS;
    if (!hasTimedOut || facts.report(member).isPresent()) {
      return NOT_IN_QUESTION;
    }
    // A connection outlasts a frozen process by up to 10 s, so the leader's word counts for more.
    return isHeard(facts, member) || (isConnected && !isMissedByLeader(facts, member))
        ? SLOW
        : HANGS;
  }

  /**
   * Whether another member follows this member, or a leader has just received a message from it.
   */
  static boolean isHeard(ClusterFacts facts, Member member) {
    return facts.reports().stream()
        .anyMatch(
            report ->
                report.leader().equals(member.id())
                    || report.progress().stream()
                        .anyMatch(each -> each.id().equals(member.id()) && each.recentActive()));
  }

  private static boolean isMissedByLeader(ClusterFacts facts, Member member) {
    return facts.leader().map(Report::silent).orElse(List.of()).stream()
        .anyMatch(
            silent ->
                silent.id().equals(member.id()) && silent.durationMillis() >= MISSED_MILLIS_MIN);
  }
}
