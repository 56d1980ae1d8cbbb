package io.balsa.engine.membership;

import io.balsa.storage.Identity;
import java.util.List;
import java.util.Optional;

/** What the caller of a {@link Joining} does next. */
public sealed interface JoinStep {
  /**
   * Wait for the pause, ask at all URLs at once, and come back with one answer for each.
   *
   * @param granting as whom this process answers {@link JoinRequest}s from now on
   * @param waitingFor a line for the log; empty for none
   */
  record Ask(
      long pauseMillis,
      PeerQuestion question,
      List<String> urls,
      long timeoutMillis,
      JoinGrants.Callee granting,
      String waitingFor)
      implements JoinStep {}

  /**
   * The process is this member.
   *
   * @param cluster empty for a founder, which knows the members from its settings
   */
  record Admitted(Identity identity, Optional<ClusterDescription> cluster) implements JoinStep {}

  /**
   * The process must not start.
   *
   * @param declined the id of a member that this data directory must never be, or of a cluster that
   *     it must never found, which the caller stores before it ends: the witness may be down at the
   *     next start. 0 for none.
   */
  record Refused(String reason, long declined) implements JoinStep {
    Refused(String reason) {
      this(reason, 0);
    }
  }
}
