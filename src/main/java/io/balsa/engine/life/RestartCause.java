package io.balsa.engine.life;

import io.balsa.data.Text;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * Describes why a member automatically restarts under a new ID ({@code membership=managed}):
 *
 * <ul>
 *   <li>Its data is damaged.
 *   <li>Its cluster has lost the majority, and a new cluster is to be made from this member's data.
 *   <li>It must join a new cluster that was made from a backup or from another member's data.
 * </ul>
 */
sealed interface RestartCause {
  /** Returns the explanation that clients and health probes see during the restart. */
  String explain();

  /**
   * The member's data must not be used, so it rejoins as a new member.
   *
   * @param former the identity under which it ran, or empty if that must be read from the data
   *     directory
   */
  record Damage(String reason, Optional<Identity> former) implements RestartCause {
    @Override
    public String explain() {
      return "the member is rejoining, because its data cannot be used: " + reason;
    }
  }

  /** The member turns its data into a new cluster, after the loss of a majority. */
  record Recovery(JoinStep.Recover step) implements RestartCause {
    @Override
    public String explain() {
      return "the member is recovering its cluster from a lost majority";
    }
  }

  /** The member joins the cluster that was recovered or restored without it. */
  record Replacement(JoinStep.Replaced step) implements RestartCause {
    @Override
    public String explain() {
      return Text.format(
          "the member is rejoining, because cluster %x has taken over from its own",
          step.successor());
    }
  }
}
