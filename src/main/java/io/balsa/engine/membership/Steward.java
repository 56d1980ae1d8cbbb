package io.balsa.engine.membership;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.membership.Roster.Stage;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfChange.OperationType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;
import java.util.stream.Collectors;

/**
 * Decides, on the leader of a managed cluster, so that the votes follow the living. One object for
 * each term; call {@link #next} after each change, and at each tick while it {@link #isWaiting}.
 *
 * <p>It takes one step at a time, the most urgent first. Each step names the {@link
 * Membership#fingerprint} that it was decided on, and is void on any other. So a learner that has
 * announced its stop gets no vote, and a repeated step does no harm.
 *
 * <p>A configuration takes effect when it is applied, so an outgoing voter is needed until a
 * majority of the new voters knows of the change. Its dismissal proves that: the entry is appended
 * after the change was applied, so each voter that stores it also stores a commit index that covers
 * the change.
 */
public final class Steward {
  /** How long a learner is absent before it is forgotten. */
  public static final long FORGET_MILLIS = 24 * 60 * 60 * 1_000L;

  // Leaves room for the instances that start before the next ones are found absent.
  static final int MEMBERS_KEPT_MAX = Changes.MEMBERS_MAX - 8;
  // How long a stopping voter waits for a learner that catches up, and for anybody if the quorum
  // ends with it.
  private static final long PROSPECT_MILLIS = ManagedSettings.HANDOVER_MILLIS_MAX / 2;
  private static final long LAST_HOPE_MILLIS = 3_000;

  private final ManagedSettings settings;
  private final long electionMillis;
  private final Vigil vigil = new Vigil();

  /**
   * What the leader knows at one moment.
   *
   * @param diverged members that must not get a vote
   * @param priority gives a member's leader priority
   */
  public record Situation(
      Membership membership,
      Health health,
      int clusterVersion,
      Set<Long> diverged,
      LongToIntFunction priority,
      long clockMillis) {}

  /** For a leader with these settings. */
  public Steward(ManagedSettings settings, long electionMillis) {
    this.settings = settings;
    this.electionMillis = electionMillis;
  }

  /** The move that is due. It is returned until it has taken effect. */
  public Optional<Move> next(Situation now, long nowNanos) {
    vigil.observe(now.membership(), now.health(), nowNanos, electionMillis);
    if (!now.membership().isManaged() || now.membership().confState().isJoint()) {
      return Optional.empty();
    }
    Turn turn = new Turn(now);
    return turn.handOver()
        .or(turn::replaceStopping)
        .or(turn::replaceSilent)
        .or(turn::shrink)
        .or(turn::dismiss)
        .or(turn::grow)
        .or(turn::spread)
        .or(turn::markAbsent)
        .or(turn::forget)
        .or(turn::noteUpgrade);
  }

  /** Whether a member is stopping, or is neither steady nor silent for long enough yet. */
  public boolean isWaiting(Membership membership) {
    for (long id : membership.members().keySet()) {
      if (vigil.leavingMillis(id) >= 0
          || (vigil.keptUpMillis(id) < settings.steadyMillis()
              && vigil.silentMillis(id) < settings.voterTimeoutMillis())) {
        return true;
      }
    }
    return false;
  }

  /** The rules, applied to one situation. */
  private final class Turn {
    private final Situation now;
    private final Membership membership;
    private final Roster roster;
    private final long self;
    private final List<Long> voters;
    private final List<Long> learners;
    private final List<Long> staying; // Voters that respond, and have announced no stop.
    private final List<Long> spares; // Learners that could take a vote now.
    private final List<Long> steadySpares; // Those that have kept up for a while.

    Turn(Situation now) {
      this.now = now;
      this.membership = now.membership();
      this.roster = membership.roster();
      this.self = now.health().leader();
      this.voters = membership.confState().voters();
      this.learners = membership.confState().learners();
      this.staying = those(voters, id -> stays(id) && responds(id));
      this.spares =
          those(
              learners,
              id ->
                  stays(id)
                      && vigil.keptUpMillis(id) >= 0
                      && !roster.absent().contains(id)
                      && !now.diverged().contains(id));
      this.steadySpares = those(spares, id -> vigil.keptUpMillis(id) >= settings.steadyMillis());
    }

    // ---- Announced stops

    /** A stopping leader leaves the rest to a successor. A sole voter must first make one. */
    Optional<Move> handOver() {
      if (stays(self) || vigil.leavingMillis(self) > PROSPECT_MILLIS) {
        return Optional.empty();
      }
      Optional<Move> transfer =
          staying.stream()
              .filter(id -> vigil.keptUpMillis(id) >= 0 && !now.diverged().contains(id))
              .max(Comparator.comparingInt(id -> now.priority().applyAsInt(id)))
              .map(Move.Transfer::new);
      if (transfer.isPresent() || voters.size() > 1) {
        return transfer;
      }
      return best(spares, List.of())
          .map(
              id ->
                  change(
                      Kind.PROMOTE,
                      List.of(id),
                      List.of(),
                      "%s became a voter, to take over from %s, which stops",
                      label(id),
                      label(self)));
    }

    Optional<Move> replaceStopping() {
      if (isSoleSuccessor()) {
        return Optional.empty();
      }
      // One that still responds is of more use to the quorum meanwhile.
      return voters.stream()
          .filter(id -> id != self && !stays(id))
          .min(Comparator.comparing(this::responds))
          .flatMap(id -> swap(id, spares, responds(id) ? "which stops" : "which has stopped"));
    }

    /** Lowers the number of voters by as little as keeps a quorum of those that stay. */
    Optional<Move> shrink() {
      List<Long> leaving = those(voters, id -> roster.isAt(Stage.LEAVING, id));
      int size = 2 * staying.size() - 1;
      if (leaving.isEmpty()
          || hasStayingQuorum()
          || !staying.contains(self)
          || size < settings.votersMin()
          || (!isSoleSuccessor() && leaving.stream().allMatch(this::awaitsProspect))) {
        return Optional.empty();
      }
      // Those that keep a vote should be the likeliest to return.
      List<Long> demoted =
          voters.stream()
              .filter(id -> !staying.contains(id))
              .sorted(Comparator.comparing(this::responds).thenComparing(this::stays))
              .limit(voters.size() - (long) size)
              .toList();
      return Optional.of(
          change(
              Kind.SHRINK,
              List.of(),
              demoted,
              "the voters went from %d to %d without %s, because the stop of %s would have ended the quorum",
              voters.size(),
              size,
              labels(demoted),
              labels(leaving)));
    }

    /**
     * Whether this leader is the successor that a sole voter has made, and nothing more is wanted.
     */
    private boolean isSoleSuccessor() {
      return settings.voters() == 1 && voters.size() == 2 && staying.equals(List.of(self));
    }

    Optional<Move> dismiss() {
      List<Long> free = those(membership.members().keySet(), this::mayExit);
      if (free.isEmpty()) {
        return Optional.empty();
      }
      String effect =
          Collections.disjoint(free, voters)
              ? "the quorum does not depend on it"
              : hasStayingQuorum()
                  ? "no learner can take the vote, and the other voters are a quorum"
                  : "no learner can take the vote, and the quorum ends until a voter returns";
      return Optional.of(note(Kind.DISMISS, free, "%s may stop: %s", labels(free), effect));
    }

    private boolean mayExit(long id) {
      if (!roster.isAt(Stage.LEAVING, id)) {
        return false;
      }
      if (!voters.contains(id)) {
        return true;
      }
      boolean anyStays =
          membership.present().stream().anyMatch(each -> stays(each.id()) && responds(each.id()));
      return !awaitsProspect(id)
          && ((hasStayingQuorum() && id != self)
              || !anyStays
              || vigil.leavingMillis(id) >= LAST_HOPE_MILLIS);
    }

    /** Whether somebody may be about to make this voter's stop harmless. */
    private boolean awaitsProspect(long leaving) {
      long millis = vigil.leavingMillis(leaving);
      // The leader's view is up to a heartbeat old. A rolling restart goes on as soon as a voter
      // has returned, which may be sooner.
      boolean mayHaveReturned =
          millis < electionMillis / 2
              && !hasStayingQuorum()
              && voters.stream().anyMatch(id -> stays(id) && !responds(id));
      return mayHaveReturned
          || (millis < PROSPECT_MILLIS
              && membership.present().stream().anyMatch(each -> isProspect(each.id())));
    }

    private boolean isProspect(long id) {
      if (roster.seat(id).isPresent() && !stays(id)) {
        return false;
      }
      // A new leader has not heard from anybody yet.
      return responds(id)
          ? learners.contains(id) && !now.diverged().contains(id)
          : vigil.silentMillis(id) < electionMillis;
    }

    private boolean hasStayingQuorum() {
      return staying.size() >= Health.quorum(voters.size());
    }

    // ---- Failures, growth and zones

    Optional<Move> replaceSilent() {
      return voters.stream()
          .filter(this::isLongSilent)
          .max(Comparator.comparingLong(vigil::silentMillis))
          .flatMap(
              id ->
                  swap(
                      id,
                      steadySpares,
                      "which has been silent for " + seconds(settings.voterTimeoutMillis())));
    }

    Optional<Move> grow() {
      int count = settings.promotions(voters.size(), steadySpares.size());
      if (count == 0 || !stays(self)) {
        return Optional.empty();
      }
      List<Long> after = new ArrayList<>(voters);
      for (int i = 0; i < count; i++) {
        after.add(best(those(steadySpares, id -> !after.contains(id)), after).orElseThrow());
      }
      List<Long> promoted = after.subList(voters.size(), after.size());
      return Optional.of(
          change(
              Kind.PROMOTE,
              promoted,
              List.of(),
              "the voters went from %d to %d with %s; max-voters is %d",
              voters.size(),
              after.size(),
              labels(promoted),
              settings.voters()));
    }

    /** Only while all voters are well, and only if it evens the zones out, so that it ends. */
    Optional<Move> spread() {
      if (staying.size() < voters.size()) {
        return Optional.empty();
      }
      return voters.stream()
          .filter(id -> id != self && !zone(id).isEmpty())
          .max(Comparator.comparingLong(id -> inZoneOf(id, voters)))
          .flatMap(
              crowded ->
                  swap(
                      crowded,
                      those(
                          steadySpares,
                          id ->
                              !zone(id).isEmpty()
                                  && inZoneOf(id, voters) + 1 < inZoneOf(crowded, voters)),
                      Text.format(
                          "because zone %s had %d of %d voters",
                          zone(crowded), inZoneOf(crowded, voters), voters.size())));
    }

    // ---- Learners and releases

    Optional<Move> markAbsent() {
      List<Long> silent = those(learners, id -> isLongSilent(id) && !roster.absent().contains(id));
      return silent.isEmpty()
          ? Optional.empty()
          : Optional.of(
              note(
                  Kind.ABSENT,
                  silent,
                  "no longer waiting for %s, silent for %s and without a vote",
                  labels(silent),
                  seconds(settings.voterTimeoutMillis())));
    }

    Optional<Move> forget() {
      return roster.absent().stream()
          .filter(id -> vigil.silentMillis(id) >= electionMillis)
          .min(Comparator.comparingLong(roster::absentSinceMillis))
          .flatMap(
              id -> {
                boolean isOld = now.clockMillis() - roster.absentSinceMillis(id) >= FORGET_MILLIS;
                if (!isOld && membership.members().size() <= MEMBERS_KEPT_MAX) {
                  return Optional.empty();
                }
                String why = isOld ? "absent for a day" : "absent the longest, to make room";
                Operation removal = new Operation(OperationType.REMOVE, id);
                return Optional.of(
                    propose(
                        List.of(removal),
                        step(Kind.FORGET, "forgot learner %s, %s", label(id), why)));
              });
    }

    Optional<Move> noteUpgrade() {
      int release = roster.commonRelease();
      boolean isDue =
          release > now.clusterVersion()
              && roster.upgradedSinceMillis(release).isEmpty()
              && membership.present().stream().allMatch(each -> roster.seat(each.id()).isPresent());
      return isDue
          ? Optional.of(
              note(
                  Kind.UPGRADE,
                  List.of(),
                  "all members know cluster version %d, which takes effect at %s; until then they can be rolled back",
                  release,
                  Instant.ofEpochSecond(
                      (now.clockMillis() + settings.upgradeDelayMillis()) / 1_000)))
          : Optional.empty();
    }

    // ---- Choices

    private Optional<Move> swap(long voter, List<Long> candidates, String why) {
      return best(candidates, those(staying, id -> id != voter))
          .map(
              id ->
                  change(
                      Kind.SWAP,
                      List.of(id),
                      List.of(voter),
                      "%s took the vote of %s, %s",
                      label(id),
                      label(voter),
                      why));
    }

    /** The candidate whose zone has the fewest of these voters; then one that may lead. */
    private Optional<Long> best(List<Long> candidates, List<Long> beside) {
      return candidates.stream()
          .min(
              Comparator.<Long>comparingLong(id -> inZoneOf(id, beside))
                  .thenComparing(id -> -now.priority().applyAsInt(id)));
    }

    private long inZoneOf(long member, List<Long> among) {
      return among.stream().filter(id -> zone(id).equals(zone(member))).count();
    }

    private String zone(long id) {
      return roster.seat(id).map(seat -> seat.profile().zone()).orElse("");
    }

    private boolean stays(long id) {
      return roster.isAt(Stage.STAYING, id);
    }

    private boolean responds(long id) {
      return now.health().member(id).responds();
    }

    private boolean isLongSilent(long id) {
      return vigil.silentMillis(id) >= settings.voterTimeoutMillis();
    }

    // ---- Moves

    private Move change(
        Kind kind, List<Long> promoted, List<Long> demoted, String reason, Object... facts) {
      List<Operation> operations = new ArrayList<>();
      promoted.forEach(id -> operations.add(new Operation(OperationType.ADD_VOTER, id)));
      demoted.forEach(id -> operations.add(new Operation(OperationType.ADD_LEARNER, id)));
      return propose(operations, step(kind, reason, facts));
    }

    private Move propose(List<Operation> operations, RosterEntry.Step step) {
      MemberInfo about = membership.members().get(operations.get(0).member());
      return new Move.Change(
          new Decision.Propose(
              new ConfChange(ConfChange.Transition.AUTO, operations, Bytes.EMPTY),
              new Envelope.Change(about, membership.fingerprint(), step)));
    }

    private Move note(Kind kind, List<Long> members, String reason, Object... facts) {
      return new Move.Note(
          new RosterEntry.Mark(step(kind, reason, facts), membership.fingerprint(), members));
    }

    private RosterEntry.Step step(Kind kind, String reason, Object... facts) {
      return new RosterEntry.Step(kind, now.clockMillis(), Text.format(reason, facts));
    }

    private String label(long id) {
      return membership.label(id);
    }

    private String labels(List<Long> ids) {
      return ids.stream().map(this::label).collect(Collectors.joining(", "));
    }
  }

  private static List<Long> those(Collection<Long> ids, LongPredicate holds) {
    return ids.stream().filter(holds::test).toList();
  }

  private static String seconds(long millis) {
    return millis / 1_000 + " s";
  }
}
