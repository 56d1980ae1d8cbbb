package io.balsa.api.http;

import io.balsa.engine.request.Reply.MemberStatus;
import java.util.List;
import java.util.function.Function;

/**
 * A part of {@code /livez} or {@code /readyz}, under the name that etcd gives it.
 *
 * @param reasons what stands against the member, empty if nothing does
 */
record HealthCheck(String name, Function<MemberStatus, List<String>> reasons) {
  private static final HealthCheck SERIALIZABLE_READ =
      new HealthCheck("serializable_read", MemberStatus::live);

  static final List<HealthCheck> LIVE = List.of(SERIALIZABLE_READ);

  static final List<HealthCheck> READY =
      List.of(
          new HealthCheck("data_corruption", MemberStatus::corruption),
          SERIALIZABLE_READ,
          new HealthCheck("linearizable_read", status -> ready(status, false)),
          new HealthCheck("non_learner", status -> ready(status, true)));

  /** The reasons that no other check has: that the member has no vote, or all the rest. */
  private static List<String> ready(MemberStatus status, boolean isAboutVote) {
    return status.ready().stream()
        .filter(reason -> !status.live().contains(reason))
        .filter(reason -> !status.corruption().contains(reason))
        .filter(reason -> reason.equals(MemberStatus.NO_VOTER) == isAboutVote)
        .toList();
  }
}
