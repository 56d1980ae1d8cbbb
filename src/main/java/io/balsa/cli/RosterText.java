package io.balsa.cli;

import io.balsa.client.ManagedMember;
import io.balsa.client.MemberStatus;
import io.balsa.client.MembershipStep;
import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Formats member states, zones and recent membership changes for command-line output. These exist
 * only in managed mode, in which the cluster adds and removes members automatically.
 */
final class RosterText {
  private static final int STEPS_MAX = 5;

  private RosterText() {}

  /** Parses the state and zone of an item of {@code /v1/members}. Returns empty in manual mode. */
  static Optional<ManagedMember> of(JsonObject member) {
    return Optional.ofNullable(member.getString("state"))
        .map(
            state ->
                new ManagedMember(
                    member.getString("id"),
                    member.getString("name"),
                    member.getBoolean("learner"),
                    state,
                    member.getString("zone", "")));
  }

  /** The cells of the columns STATE and ZONE. */
  static List<String> cells(Optional<ManagedMember> member) {
    return List.of(
        member.map(ManagedMember::state).orElse("manual"),
        member
            .map(ManagedMember::zone)
            .filter(zone -> !zone.isEmpty())
            .map(SafeText::line)
            .orElse("-"));
  }

  /** Returns the note that says how many learners a table leaves out. */
  static String hiddenLearners(long count) {
    return Text.format(
        "%d stopped or absent learner%s not shown: see balsa member list --all",
        count, count == 1 ? " is" : "s are");
  }

  /** Formats the latest membership changes, oldest first. Returns no lines if there are none. */
  static List<String> steps(MemberStatus status) {
    List<MembershipStep> steps = status.steps();
    if (steps.isEmpty()) {
      return List.of();
    }
    Table table = new Table("TIME", "STEP", "REASON");
    for (MembershipStep step : steps.subList(Math.max(0, steps.size() - STEPS_MAX), steps.size())) {
      table.row(
          Text.format("%tF %<tT", step.time().toEpochMilli()),
          UsageText.oneLine(step.kind()),
          UsageText.oneLine(step.reason()));
    }
    return table.lines();
  }
}
