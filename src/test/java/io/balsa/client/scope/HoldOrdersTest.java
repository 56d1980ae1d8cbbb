package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.scope.HoldState.Attention;
import io.balsa.client.scope.HoldState.Cancellation;
import io.balsa.client.scope.HoldState.Phase;
import io.balsa.client.scope.HoldState.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays every order of the events of one acquisition, with up to two nested works and two
 * transactions. A model notes what has really happened, and each rule compares {@link HoldState}
 * with that model after every event.
 */
@SuppressWarnings(
    "StaticAssignmentOfThrowable") // States compare their losses, and never throw them.
class HoldOrdersTest {
  private static final int NESTED_MAX = 2;
  private static final Cancellation CLOSED = new Cancellation(ClientErrors.closed(), 1);
  private static final Cancellation GIVEN_UP = new Cancellation(ClientErrors.withdrawn(), 2);
  private static final BalsaException KEY_DELETED = ClientErrors.keyLost("key");
  private static final BalsaException OVERDUE = ClientErrors.leaseLost("lease", 9_000);

  enum Event {
    GRANT(HoldState::granted),
    WITHDRAW(state -> state.withdrawn(GIVEN_UP)),
    RECEIVE(HoldState::received),
    BEGIN_WORK(HoldState::workBegan),
    END_WORK(HoldState::workEnded),
    UNLOCK(HoldState::unlocked),
    DOWNGRADE(HoldState::downgraded),
    LISTEN(HoldState::listened),
    POLL(HoldState::polled),
    CONSUME_INTERRUPT(state -> state.interrupted(true)),
    LEAVE_INTERRUPT_PENDING(state -> state.interrupted(false)),
    LOSE_KEY(state -> state.lost(KEY_DELETED)),
    FIND_LEASE_OVERDUE(state -> state.lost(OVERDUE)),
    TIME_OUT(HoldState::timedOut),
    CANCEL(state -> state.cancelled(CLOSED, false)),
    CLOSE_BY_WORK(state -> state.cancelled(CLOSED, true)),
    LEAVE_TO_VERTICLE(HoldState::leftToVerticle),
    STOP_WAITING(HoldState::overdue),
    END_CLOSE(HoldState::outwaited),
    END_THREAD(HoldState::deserted),
    JOIN_TRANSACTION(HoldState::transactionJoined),
    RETAKE(state -> state.retaken(false)),
    RETAKE_FOR_READING(state -> state.retaken(true)),
    END_TRANSACTION(HoldState::transactionEnded);

    @SuppressWarnings("ImmutableEnumChecker") // The functions are pure.
    final UnaryOperator<HoldState> shipped;

    Event(UnaryOperator<HoldState> shipped) {
      this.shipped = shipped;
    }
  }

  enum Fact {
    GRANTED,
    RECEIVED,
    /** The application relies on the lock. */
    USES,
    READS,
    LISTENS,
    CANCELLED,
    TOLD_TO_STOP,
    OWN_CLOSE_CAME_FIRST,
    NOTICED,
    LOST,
    MAY_SERVE_A_REQUEST,
    OVERDUE,
    /** The application has no further use for the lock. */
    FINISHED,
    /** The holder's thread has ended, or a close has left its lock to expire. */
    LEFT_BEHIND
  }

  /** What has really happened. */
  record Model(Set<Fact> facts, int works, int transactions) {
    boolean has(Fact fact) {
      return facts.contains(fact);
    }

    Model with(Fact... added) {
      Set<Fact> next = EnumSet.copyOf(facts);
      next.addAll(List.of(added));
      return new Model(next, works, transactions);
    }

    Model without(Fact removed) {
      Set<Fact> next = EnumSet.copyOf(facts);
      next.remove(removed);
      return new Model(next, works, transactions);
    }

    Model plus(int moreWorks, int moreTransactions) {
      return new Model(facts, works + moreWorks, transactions + moreTransactions);
    }

    boolean needsLock() {
      return has(Fact.USES) || transactions > 0;
    }

    boolean isPending() {
      return !has(Fact.RECEIVED) && !has(Fact.FINISHED);
    }

    /** Returns null if the event cannot happen now. */
    Model after(Event event) {
      boolean uses = has(Fact.USES) && !has(Fact.LEFT_BEHIND);
      boolean isRunning = has(Fact.RECEIVED) && !has(Fact.LEFT_BEHIND) && (uses || works > 0);
      boolean canRetake =
          transactions > 0 && !has(Fact.USES) && !has(Fact.LOST) && !has(Fact.LEFT_BEHIND);
      return switch (event) {
        case GRANT -> has(Fact.GRANTED) ? null : with(Fact.GRANTED);
        case WITHDRAW -> isPending() ? stop().with(Fact.CANCELLED) : this;
        case RECEIVE ->
            has(Fact.GRANTED) && isPending()
                ? with(Fact.RECEIVED, Fact.USES)
                : onlyIf(has(Fact.GRANTED), this);
        case BEGIN_WORK -> onlyIf(uses && works < NESTED_MAX && !has(Fact.LOST), plus(1, 0));
        case END_WORK -> onlyIf(isRunning && works > 0, plus(-1, 0));
        case UNLOCK ->
            has(Fact.GRANTED) && isPending()
                ? with(Fact.FINISHED).plus(-works, 0)
                : onlyIf(has(Fact.GRANTED), without(Fact.USES).finishUnlessKept());
        case DOWNGRADE -> onlyIf(uses, with(Fact.READS));
        case LISTEN -> onlyIf(isRunning, with(Fact.LISTENS));
        case POLL, CONSUME_INTERRUPT ->
            onlyIf(isRunning, has(Fact.TOLD_TO_STOP) ? with(Fact.NOTICED) : this);
        case LEAVE_INTERRUPT_PENDING ->
            onlyIf(
                isRunning && has(Fact.TOLD_TO_STOP),
                has(Fact.OWN_CLOSE_CAME_FIRST) ? this : with(Fact.NOTICED));
        case LOSE_KEY -> onlyIf(has(Fact.GRANTED), stop().with(Fact.LOST));
        case FIND_LEASE_OVERDUE ->
            onlyIf(has(Fact.GRANTED), has(Fact.FINISHED) ? this : stop().with(Fact.LOST));
        case TIME_OUT -> onlyIf(isRunning && works > 0, stop());
        case CANCEL -> stop().with(Fact.CANCELLED);
        case CLOSE_BY_WORK ->
            onlyIf(
                isRunning && works > 0,
                (has(Fact.TOLD_TO_STOP) ? this : with(Fact.OWN_CLOSE_CAME_FIRST))
                    .stop()
                    .with(Fact.CANCELLED));
        case LEAVE_TO_VERTICLE ->
            onlyIf(!has(Fact.GRANTED) && works > 0, with(Fact.MAY_SERVE_A_REQUEST));
        case STOP_WAITING -> onlyIf(has(Fact.CANCELLED), with(Fact.OVERDUE));
        case END_CLOSE ->
            onlyIf(
                has(Fact.CANCELLED),
                works == 0 && needsLock() && !has(Fact.LOST) ? leaveBehind() : this);
        case END_THREAD -> onlyIf(has(Fact.CANCELLED) && has(Fact.RECEIVED), leaveBehind());
        case JOIN_TRANSACTION ->
            onlyIf(
                uses && transactions < NESTED_MAX,
                has(Fact.READS) && transactions == 0 ? this : plus(0, 1));
        case RETAKE -> onlyIf(canRetake, without(Fact.READS).with(Fact.USES));
        case RETAKE_FOR_READING -> onlyIf(canRetake, with(Fact.READS, Fact.USES));
        case END_TRANSACTION -> onlyIf(transactions > 0, plus(0, -1).finishUnlessKept());
      };
    }

    private static Model onlyIf(boolean isPossible, Model next) {
      return isPossible ? next : null;
    }

    private Model stop() {
      if (has(Fact.FINISHED)) {
        return this;
      }
      return isPending()
          ? with(Fact.TOLD_TO_STOP, Fact.FINISHED).plus(-works, 0)
          : with(Fact.TOLD_TO_STOP);
    }

    private Model finishUnlessKept() {
      return needsLock() ? this : with(Fact.FINISHED);
    }

    private Model leaveBehind() {
      return (has(Fact.FINISHED) ? this : with(Fact.LOST)).with(Fact.LEFT_BEHIND).plus(-works, 0);
    }

    boolean isAwaited() {
      return has(Fact.RECEIVED) && (works > 0 || (needsLock() && !has(Fact.LOST)));
    }

    boolean hasNoticed() {
      return has(Fact.NOTICED) || (has(Fact.LISTENS) && has(Fact.TOLD_TO_STOP));
    }
  }

  enum Rule {
    NO_RELEASE_UNDER_WORK_OR_A_TRANSACTION,
    NO_DOWNGRADE_UNDER_A_WRITER_OR_A_TRANSACTION,
    A_GRANTED_LOCK_IS_RELEASED_OR_LOST_OR_EXPIRES,
    A_LOSS_IS_REPORTED_ONCE,
    THE_HOLDER_GOES_ON_ONLY_UNTIL_A_STOP,
    WORK_THAT_NOTICED_A_STOP_IS_NOT_DONE,
    OTHER_WORK_IS_DONE_UNLESS_THE_LOCK_WAS_LOST,
    A_SHUTDOWN_WAITS_EXACTLY_FOR_THE_HOLDER,
    A_CLOSE_SPARES_THE_LEASE_OF_A_HOLDER_THAT_IT_AWAITS_OR_HAS_OUTWAITED,
    ONLY_WORK_THAT_SERVES_NO_REQUEST_IS_CANCELLED_EARLY;

    boolean holds(HoldState before, HoldState state, Model model) {
      boolean isLeftBehind = model.has(Fact.LEFT_BEHIND);
      boolean isJudged = model.has(Fact.RECEIVED) && !isLeftBehind;
      return switch (this) {
        case NO_RELEASE_UNDER_WORK_OR_A_TRANSACTION ->
            !state.isReleased() || !model.needsLock() || (isLeftBehind && state.loss() != null);
        case NO_DOWNGRADE_UNDER_A_WRITER_OR_A_TRANSACTION ->
            isLeftBehind
                || state.isDowngraded()
                    == (model.has(Fact.USES) && model.has(Fact.READS) && model.transactions() == 0);
        case A_GRANTED_LOCK_IS_RELEASED_OR_LOST_OR_EXPIRES ->
            !model.has(Fact.GRANTED)
                || !(model.has(Fact.FINISHED) || isLeftBehind)
                || state.isReleased()
                || (isLeftBehind && state.phase() == Phase.EXPIRING);
        case A_LOSS_IS_REPORTED_ONCE ->
            before.loss() != null
                ? Objects.equals(before.loss(), state.loss())
                : (state.loss() != null) == model.has(Fact.LOST);
        case THE_HOLDER_GOES_ON_ONLY_UNTIL_A_STOP ->
            state.isHeld() == (model.has(Fact.USES) && !model.has(Fact.TOLD_TO_STOP));
        case WORK_THAT_NOTICED_A_STOP_IS_NOT_DONE ->
            !isJudged || !model.hasNoticed() || state.verdict(false) == Verdict.STOPPED;
        case OTHER_WORK_IS_DONE_UNLESS_THE_LOCK_WAS_LOST ->
            !isJudged
                || model.hasNoticed()
                || (state.verdict(false) == (model.has(Fact.LOST) ? Verdict.LOST : Verdict.DONE)
                    && state.verdict(true)
                        == (model.has(Fact.TOLD_TO_STOP) ? Verdict.STOPPED : Verdict.FAILED));
        case A_SHUTDOWN_WAITS_EXACTLY_FOR_THE_HOLDER -> state.isAtWork() == model.isAwaited();
        case A_CLOSE_SPARES_THE_LEASE_OF_A_HOLDER_THAT_IT_AWAITS_OR_HAS_OUTWAITED ->
            state.needsLease()
                == (model.isAwaited()
                    || (model.has(Fact.OVERDUE) && model.needsLock() && !isLeftBehind));
        case ONLY_WORK_THAT_SERVES_NO_REQUEST_IS_CANCELLED_EARLY ->
            state.isBackgroundWork() == (model.works() > 0 && !model.has(Fact.MAY_SERVE_A_REQUEST));
      };
    }
  }

  /** A mistake in one transition, and the rule that must find it. */
  enum Fault {
    A_CANCELLATION_RELEASES(
        Event.CANCEL,
        state -> state.cancelled(CLOSED, false).unlocked(),
        Rule.NO_RELEASE_UNDER_WORK_OR_A_TRANSACTION),
    A_WITHDRAWAL_RELEASES_AFTER_THE_START(
        Event.WITHDRAW,
        state -> state.withdrawn(GIVEN_UP).unlocked(),
        Rule.NO_RELEASE_UNDER_WORK_OR_A_TRANSACTION),
    THE_INNER_TRANSACTION_RELEASES(
        Event.END_TRANSACTION,
        state -> (state.keepers() > 1 ? state.transactionEnded() : state).transactionEnded(),
        Rule.NO_RELEASE_UNDER_WORK_OR_A_TRANSACTION),
    A_WRITER_THAT_RETAKES_IS_DOWNGRADED(
        Event.RETAKE,
        state -> state.retaken(true),
        Rule.NO_DOWNGRADE_UNDER_A_WRITER_OR_A_TRANSACTION),
    A_LATE_GRANT_IS_IGNORED(
        Event.GRANT,
        state -> state.stop() == null ? state.granted() : state,
        Rule.A_GRANTED_LOCK_IS_RELEASED_OR_LOST_OR_EXPIRES),
    A_CLOSE_KEEPS_RENEWING(
        Event.END_CLOSE, state -> state, Rule.A_GRANTED_LOCK_IS_RELEASED_OR_LOST_OR_EXPIRES),
    A_SECOND_LOSS_REPLACES_THE_FIRST(
        Event.LOSE_KEY,
        state -> rewritten(state, null, state.attention()).lost(KEY_DELETED),
        Rule.A_LOSS_IS_REPORTED_ONCE),
    A_CANCELLATION_HIDES_A_LOSS(
        Event.LOSE_KEY,
        state -> state.stop() == null ? state.lost(KEY_DELETED) : state,
        Rule.A_LOSS_IS_REPORTED_ONCE),
    AN_OVERDUE_LEASE_IS_IGNORED(
        Event.FIND_LEASE_OVERDUE, state -> state, Rule.THE_HOLDER_GOES_ON_ONLY_UNTIL_A_STOP),
    A_LISTENER_AFTER_THE_STOP_IS_MISSED(
        Event.LISTEN,
        state -> state.stop() == null ? state.listened() : state,
        Rule.WORK_THAT_NOTICED_A_STOP_IS_NOT_DONE),
    A_PENDING_INTERRUPT_NEVER_COUNTS(
        Event.LEAVE_INTERRUPT_PENDING, state -> state, Rule.WORK_THAT_NOTICED_A_STOP_IS_NOT_DONE),
    AN_EARLY_POLL_COUNTS(
        Event.POLL,
        state -> rewritten(state, state.loss(), Attention.NOTICED),
        Rule.OTHER_WORK_IS_DONE_UNLESS_THE_LOCK_WAS_LOST),
    A_LOSS_ENDS_THE_WORK(
        Event.LOSE_KEY,
        state -> state.lost(KEY_DELETED).workEnded(),
        Rule.A_SHUTDOWN_WAITS_EXACTLY_FOR_THE_HOLDER),
    A_CLOSE_FORGETS_AN_OVERDUE_HOLDER(
        Event.STOP_WAITING,
        state -> state,
        Rule.A_CLOSE_SPARES_THE_LEASE_OF_A_HOLDER_THAT_IT_AWAITS_OR_HAS_OUTWAITED),
    A_REQUEST_COUNTS_AS_BACKGROUND_WORK(
        Event.LEAVE_TO_VERTICLE,
        state -> state,
        Rule.ONLY_WORK_THAT_SERVES_NO_REQUEST_IS_CANCELLED_EARLY);

    final Event event;

    @SuppressWarnings("ImmutableEnumChecker") // The functions are pure.
    final UnaryOperator<HoldState> transition;

    final Rule rule;

    Fault(Event event, UnaryOperator<HoldState> transition, Rule rule) {
      this.event = event;
      this.transition = transition;
      this.rule = rule;
    }

    private static HoldState rewritten(HoldState old, BalsaException loss, Attention attention) {
      return new HoldState(
          old.phase(),
          old.works(),
          old.keepers(),
          old.access(),
          old.stop(),
          old.cancellation(),
          loss,
          attention,
          old.closing());
    }
  }

  private record World(HoldState state, Model model) {}

  private record Path(World world, List<Event> events) {}

  private final Set<World> seen = new HashSet<>();

  /**
   * Returns the shortest order of events that breaks each rule. An order ends at a violation, and
   * the search ends once all sought rules are broken.
   */
  private Map<Rule, List<Event>> explore(
      Map<Event, UnaryOperator<HoldState>> planted, Rule... sought) {
    Map<Rule, List<Event>> violations = new EnumMap<>(Rule.class);
    Model nothing = new Model(EnumSet.noneOf(Fact.class), 0, 0);
    Deque<Path> open = new ArrayDeque<>();
    open.add(new Path(new World(HoldState.BARE, nothing), List.of()));
    open.add(new Path(new World(HoldState.SCOPED, nothing.plus(1, 0)), List.of()));
    while (!open.isEmpty() && !violations.keySet().containsAll(List.of(sought))) {
      Path path = open.remove();
      HoldState before = path.world().state();
      for (Event event : Event.values()) {
        Model model = path.world().model().after(event);
        if (model == null) {
          continue;
        }
        HoldState state = planted.getOrDefault(event, event.shipped).apply(before);
        List<Event> events = new ArrayList<>(path.events());
        events.add(event);
        List<Rule> broken =
            EnumSet.allOf(Rule.class).stream()
                .filter(rule -> !rule.holds(before, state, model))
                .toList();
        broken.forEach(rule -> violations.putIfAbsent(rule, events));
        World next = new World(state, model);
        if (broken.isEmpty() && seen.add(next)) {
          open.add(new Path(next, events));
        }
      }
    }
    return violations;
  }

  @Test
  void noOrderOfEventsBreaksARule() {
    assertThat(explore(Map.of(), Rule.values())).isEmpty();

    assertThat(seen).map(world -> world.state().phase()).contains(Phase.values());
    assertThat(seen).map(world -> world.state().stop()).contains(HoldState.Stop.values());
  }

  @ParameterizedTest
  @EnumSource
  void findsAPlantedFault(Fault fault) {
    assertThat(explore(Map.of(fault.event, fault.transition), fault.rule)).containsKey(fault.rule);
  }
}
