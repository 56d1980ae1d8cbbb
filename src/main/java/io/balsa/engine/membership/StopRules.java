package io.balsa.engine.membership;

import static io.balsa.engine.membership.Turn.those;

import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.membership.MemberTimers.State;
import io.balsa.engine.membership.Roster.Stage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The leader's rules for members that have announced their stop. */
final class StopRules {
  // How long a stopping voter waits for a learner that catches up, and for anybody if the quorum
  // ends with it.
  private static final long PROSPECT_MILLIS = ManagedSettings.HANDOVER_MILLIS_MAX / 2;
  private static final long LAST_HOPE_MILLIS = 3_000;
  private static final int REDUNDANT_VOTERS_MIN = 3;

  private final Turn turn;
  private final long self;
  private final List<Long> voters;
  private final List<Long> staying;

  StopRules(Turn turn) {
    this.turn = turn;
    this.self = turn.self;
    this.voters = turn.voters;
    this.staying = turn.staying;
  }

  /** A stopping leader leaves the rest to a successor. A sole voter must first make one. */
  Optional<Move> handOver() {
    if (turn.stays(self) || turn.millis(State.LEAVING, self) > PROSPECT_MILLIS) {
      return Optional.empty();
    }
    Optional<Move> transfer =
        staying.stream()
            .filter(id -> turn.keepsUp(id) && !turn.now.diverged().contains(id))
            .max(Comparator.comparing(turn::works).thenComparingInt(turn::priority))
            .map(Move.Transfer::new);
    if (transfer.isPresent() || voters.size() > 1) {
      return transfer;
    }
    return turn.best(those(turn.spares, turn::hasProvenItsDisk), List.of())
        .map(
            id ->
                turn.change(
                    Kind.PROMOTE,
                    List.of(id),
                    List.of(),
                    "%s became a voter, to take over from %s, which stops",
                    turn.label(id),
                    turn.label(self)));
  }

  Optional<Move> replaceStopping() {
    if (isSoleSuccessor()) {
      return Optional.empty();
    }
    // One that still stores is of more use to the quorum meanwhile.
    return voters.stream()
        .filter(id -> id != self && !turn.stays(id))
        .min(Comparator.comparing(turn::canStore))
        .flatMap(
            id ->
                turn.swap(
                    id, turn.spares, turn.responds(id) ? "which stops" : "which has stopped"));
  }

  /** Lowers the number of voters by as little as keeps a quorum of those that stay. */
  Optional<Move> shrinkToKeepQuorum() {
    List<Long> leaving = those(voters, id -> turn.roster.isAt(Stage.LEAVING, id));
    int size = 2 * staying.size() - 1;
    if (leaving.isEmpty()
        || hasStayingQuorum()
        || !staying.contains(self)
        || size < turn.settings.votersMin()
        || (!isSoleSuccessor() && leaving.stream().allMatch(this::awaitsProspect))) {
      return Optional.empty();
    }
    // Those that keep a vote should be the likeliest to return.
    List<Long> demoted =
        voters.stream()
            .filter(id -> !staying.contains(id))
            .sorted(Comparator.comparing(turn::canStore).thenComparing(turn::stays))
            .limit(voters.size() - (long) size)
            .toList();
    return Optional.of(
        turn.change(
            Kind.SHRINK,
            List.of(),
            demoted,
            "the voters went from %d to %d without %s, because the stop of %s would have ended the quorum",
            voters.size(),
            size,
            turn.labels(demoted),
            turn.labels(leaving)));
  }

  /**
   * Takes the votes of those that have stopped and stay away, if the rest then tolerates more
   * failures. Voters that have failed keep theirs.
   */
  Optional<Move> shrinkToRegainTolerance() {
    List<Long> away = those(voters, id -> !turn.stays(id) && turn.isLongSilent(id));
    List<Long> working = those(staying, turn::works);
    int kept = working.size() - 1 + working.size() % 2;
    int size = voters.size() - away.size() - (working.size() - kept);
    if (away.isEmpty()
        || kept < Math.max(REDUNDANT_VOTERS_MIN, turn.settings.instancesMin())
        || kept - Health.quorum(size) <= working.size() - Health.quorum(voters.size())) {
      return Optional.empty();
    }
    List<Long> demoted = new ArrayList<>(away);
    if (kept < working.size()) {
      demoted.add(
          Collections.max(
              those(working, id -> id != self),
              Comparator.comparing(turn::place, Place.leastCrowdedBy(turn.places(working)))
                  .thenComparingInt(id -> -turn.priority(id))));
    }
    return Optional.of(
        turn.change(
            Kind.SHRINK,
            List.of(),
            demoted,
            "the voters went from %d to %d without %s, to tolerate more failures: %s stopped, and stayed away for %s",
            voters.size(),
            size,
            turn.labels(demoted),
            turn.labels(away),
            turn.timeout()));
  }

  /**
   * Whether this leader is the successor that a sole voter has made, and nothing more is wanted.
   */
  private boolean isSoleSuccessor() {
    return turn.settings.voters() == 1 && voters.size() == 2 && staying.equals(List.of(self));
  }

  Optional<Move> dismiss() {
    List<Long> free = those(turn.membership.members().keySet(), this::mayExit);
    if (free.isEmpty()) {
      return Optional.empty();
    }
    String effect =
        Collections.disjoint(free, voters)
            ? "the quorum does not depend on it"
            : hasStayingQuorum()
                ? "no learner can take the vote, and the other voters are a quorum"
                : "no learner can take the vote, and the quorum ends until a voter returns";
    return Optional.of(turn.note(Kind.DISMISS, free, "%s may stop: %s", turn.labels(free), effect));
  }

  private boolean mayExit(long id) {
    if (!turn.roster.isAt(Stage.LEAVING, id)) {
      return false;
    }
    if (!voters.contains(id)) {
      return true;
    }
    boolean anyStays =
        turn.membership.present().stream()
            .anyMatch(each -> turn.stays(each.id()) && turn.responds(each.id()));
    return !awaitsProspect(id)
        && ((hasStayingQuorum() && id != self)
            || !anyStays
            || turn.millis(State.LEAVING, id) >= LAST_HOPE_MILLIS);
  }

  /** Whether somebody may be about to make this voter's stop harmless. */
  private boolean awaitsProspect(long leaving) {
    long millis = turn.millis(State.LEAVING, leaving);
    // The leader's view is up to a heartbeat old. A rolling restart goes on as soon as a voter has
    // returned, which may be sooner.
    boolean mayHaveReturned =
        millis < turn.electionMillis / 2
            && !hasStayingQuorum()
            && voters.stream().anyMatch(id -> turn.stays(id) && !turn.responds(id));
    return mayHaveReturned
        || (millis < PROSPECT_MILLIS
            && turn.membership.present().stream().anyMatch(each -> isProspect(each.id())));
  }

  private boolean isProspect(long id) {
    if (turn.roster.seat(id).isPresent() && !turn.stays(id)) {
      return false;
    }
    // A new leader has not heard from anybody yet.
    return turn.responds(id)
        ? turn.learners.contains(id) && !turn.now.diverged().contains(id)
        : turn.millis(State.SILENT, id) < turn.electionMillis;
  }

  private boolean hasStayingQuorum() {
    return staying.size() >= Health.quorum(voters.size());
  }
}
