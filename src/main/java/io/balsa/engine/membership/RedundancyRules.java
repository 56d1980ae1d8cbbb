package io.balsa.engine.membership;

import static io.balsa.engine.membership.Turn.those;

import io.balsa.data.Text;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.membership.MemberTimers.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The leader's rules that keep the votes with members that work, and in different places. */
final class RedundancyRules {
  // A vote that has left a member for a fault must not return with each pause of that fault.
  private static final int RECOVERY_VOTER_TIMEOUTS = 10;

  private final Turn turn;
  private final ManagedSettings settings;
  private final List<Long> voters;
  private final List<Long> steadySpares; // That work, and have kept up for a while.

  RedundancyRules(Turn turn) {
    this.turn = turn;
    this.settings = turn.settings;
    this.voters = turn.voters;
    this.steadySpares = those(turn.spares, id -> turn.works(id) && turn.isSteady(id));
  }

  /** Any successor is better than none. */
  Optional<Move> replaceSilent() {
    return voters.stream()
        .filter(turn::isLongSilent)
        .max(Comparator.comparingLong(id -> turn.millis(State.SILENT, id)))
        .flatMap(id -> turn.swap(id, turn.spares, "which has been silent for " + turn.timeout()));
  }

  /**
   * The successor must have been three times as prompt, during all the time in which the voter has
   * failed. So nothing moves among members that are about equally slow or full.
   */
  Optional<Move> replaceImpaired() {
    if (!turn.isQuorum(voters, turn::canStore)) {
      return Optional.empty(); // The swap would wait in the log, and be stale when it took effect.
    }
    List<Long> successors =
        those(
            turn.spares, id -> turn.millis(State.UNIMPAIRED, id) >= settings.voterTimeoutMillis());
    return voters.stream()
        .filter(this::mayReplace)
        .sorted(Comparator.comparing(turn.now::impairment).reversed())
        .flatMap(
            id -> lastingImpairment(id).flatMap(why -> turn.swap(id, successors, why)).stream())
        .findFirst();
  }

  private boolean mayReplace(long voter) {
    // The raft loop hands an impaired leader's leadership to any voter that takes it.
    if (voter == turn.self) {
      return voters.size() == 1;
    }
    // Beside a silent voter, a full one still commits deletes and renewals. The silent one goes
    // first, which never makes the quorum depend on an untried disk.
    return voters.size() == 2 || turn.isDispensable(voter);
  }

  /** Why the voter should lose its vote; empty unless it has failed for the voter timeout. */
  private Optional<String> lastingImpairment(long voter) {
    long timeoutMillis = settings.voterTimeoutMillis();
    long diskMillis = turn.millis(State.BAD_DISK, voter);
    Impairment impairment = turn.now.impairment(voter);
    return switch (impairment) {
      case NONE, SLOW, SILENT -> Optional.empty();
      case CATCHING_UP, LAGGING ->
          Optional.of("which lacks an entry that was committed " + turn.timeout() + " ago");
      case DISK_FULL ->
          Optional.of("whose disk has been full for " + turn.timeout())
              .filter(why -> diskMillis >= timeoutMillis);
      case DISK_HUNG -> // It reports that after a third of the time.
          Optional.of("whose disk has hung for " + turn.timeout())
              .filter(why -> diskMillis >= timeoutMillis - timeoutMillis / 3);
    };
  }

  Optional<Move> grow() {
    int count = settings.promotions(voters.size(), steadySpares.size());
    if (count == 0 || !turn.stays(turn.self)) {
      return Optional.empty();
    }
    List<Long> after = new ArrayList<>(voters);
    for (int i = 0; i < count; i++) {
      after.add(turn.best(those(steadySpares, id -> !after.contains(id)), after).orElseThrow());
    }
    List<Long> promoted = after.subList(voters.size(), after.size());
    return Optional.of(
        turn.change(
            Kind.PROMOTE,
            promoted,
            List.of(),
            "the voters went from %d to %d with %s; max-voters is %d",
            voters.size(),
            after.size(),
            turn.labels(promoted),
            settings.voters()));
  }

  /**
   * Only while all voters work, and only if fewer of them share a zone afterwards, or as many and
   * fewer a node, so that it ends. The leader's vote need not move: a crowded place has another.
   */
  Optional<Move> spread() {
    if (those(turn.staying, turn::works).size() < voters.size()) {
      return Optional.empty();
    }
    List<Long> successors = those(steadySpares, this::isTrusted);
    Comparator<Place> crowding = Place.leastCrowdedBy(turn.places(voters));
    return voters.stream()
        .filter(id -> id != turn.self)
        .sorted(Comparator.comparing(turn::place, crowding.reversed()))
        .flatMap(id -> spread(id, successors).stream())
        .findFirst();
  }

  private Optional<Move> spread(long voter, List<Long> successors) {
    Place place = turn.place(voter);
    List<Place> others = turn.places(those(voters, id -> id != voter));
    List<Long> byZone = those(successors, id -> turn.place(id).improvesZones(place, others));
    if (!byZone.isEmpty()) {
      return turn.swap(voter, byZone, crowded("zone " + place.zone(), place.inZone(others)));
    }
    List<Long> byNode = those(successors, id -> turn.place(id).improvesNodes(place, others));
    return byNode.isEmpty()
        ? Optional.empty()
        : turn.swap(voter, byNode, crowded("node " + place.node(), place.onNode(others)));
  }

  private String crowded(String place, long others) {
    return Text.format("because %s had %d of %d voters", place, others + 1, voters.size());
  }

  private boolean isTrusted(long learner) {
    long recoveredMillis = turn.millis(State.RECOVERED, learner);
    return turn.now.impairment(learner) == Impairment.NONE
        && (recoveredMillis < 0
            || recoveredMillis >= RECOVERY_VOTER_TIMEOUTS * settings.voterTimeoutMillis());
  }
}
