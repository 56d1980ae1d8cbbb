package io.balsa.engine.life;

import io.balsa.data.Text;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;

/** Why the next run of a managed member has another ID. */
sealed interface RestartCause {
  /** For clients and probes. */
  String explain();

  /**
   * Its data must not be used, and it rejoins as a new member.
   *
   * @param former the identity under which it ran; empty if only the data directory may know it
   */
  record Damage(String reason, Optional<Identity> former) implements RestartCause {
    @Override
    public String explain() {
      return "the member is rejoining, because its data cannot be used: " + reason;
    }
  }

  /** It turns its data into a cluster of its own. */
  record Recovery(JoinStep.Recover step) implements RestartCause {
    @Override
    public String explain() {
      return "the member is recovering its cluster from a lost majority";
    }
  }

  /** It joins the cluster that was recovered or restored without it. */
  record Replacement(long successor) implements RestartCause {
    @Override
    public String explain() {
      return Text.format(
          "the member is rejoining, because cluster %x has taken over from its own", successor);
    }
  }
}
