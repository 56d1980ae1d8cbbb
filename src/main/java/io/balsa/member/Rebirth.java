package io.balsa.member;

import io.balsa.data.Text;
import io.balsa.engine.RecoveryOrder;

/** Why the next run of a managed member has another ID. */
sealed interface Rebirth permits Damage, Rebirth.Recovering, Rebirth.Replaced {
  /**
   * For clients and probes.
   *
   * @param waitingFor empty for nothing
   */
  String explain(String waitingFor);

  /** It turns its data into a cluster of its own. */
  record Recovering(RecoveryOrder order) implements Rebirth {
    @Override
    public String explain(String waitingFor) {
      return "the member is recovering its cluster from a lost majority" + suffix(waitingFor);
    }
  }

  /** It joins the cluster that was recovered without it. */
  record Replaced(long successor) implements Rebirth {
    @Override
    public String explain(String waitingFor) {
      return Text.format(
          "the member is rejoining, because its cluster was recovered as cluster %x%s",
          successor, suffix(waitingFor));
    }
  }

  static String suffix(String waitingFor) {
    return waitingFor.isEmpty() ? "" : "; " + waitingFor;
  }
}
