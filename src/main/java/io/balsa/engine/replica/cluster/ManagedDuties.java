package io.balsa.engine.replica.cluster;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.LogSummary;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.RestoreOrder;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.membership.Health;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.Move;
import io.balsa.engine.membership.Roster;
import io.balsa.engine.membership.Roster.Stage;
import io.balsa.engine.membership.Steward;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.raft.message.ConfChange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a member to the management of its cluster. It keeps the member's seat in the {@link
 * Roster} up to date, waits for its dismissal after it has announced its stop, and carries out the
 * moves of the {@link Steward} while it leads.
 */
public final class ManagedDuties {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedDuties.class);
  // A stop waits for these proposals, and repeating one is harmless.
  private static final long RESEND_NANOS = 500_000_000L;
  // Enough for an election with a split vote.
  private static final int LEADERLESS_ELECTION_TIMEOUTS = 3;

  // A steady load then costs one small write in this time.
  private static final long SERVICE_RECORD_MILLIS = 1_000;

  private final ReplicaState state;
  private final BiConsumer<Envelope.Payload, ConfChange> proposals;
  private final Resend presence = new Resend(RESEND_NANOS);
  private final Resend move = new Resend(RESEND_NANOS);
  private final Optional<String> recovery; // As the service record stores it.
  private long moveBasis; // The fingerprint at the last move.
  private Steward steward; // Null unless this member leads.
  private long stewardTerm;
  private PeerInput.Pulse pulse = PeerInput.Pulse.NONE;
  private Optional<ServiceRecord> service;
  private long recordedWrites;
  private boolean hasSeenRaft;
  private boolean hadLeader;
  private long ledNanos;
  private boolean isLeaving;
  private boolean wasVoter; // At some time since it began to stop.
  private boolean isDismissed;

  /**
   * For a member in either mode.
   *
   * @param proposals takes a payload, and its configuration change or null
   */
  public ManagedDuties(ReplicaState state, BiConsumer<Envelope.Payload, ConfChange> proposals) {
    this.state = state;
    this.proposals = proposals;
    this.ledNanos = state.nowNanos();
    this.service = state.options().service;
    this.recovery =
        ServiceRecord.recoveryOf(state.options().managed.flatMap(ManagedSettings::recovery));
  }

  /** Tells the transport how this member is doing. Call it before the first members are told. */
  public void tellPulse() {
    state
        .options()
        .managed
        .ifPresent(
            settings -> {
              PeerInput.Pulse now =
                  new PeerInput.Pulse(
                      settings.token(),
                      state.applied().index(),
                      state.knowsLeader() && state.isCaughtUp(),
                      hadLeader,
                      state.view().last(),
                      settings.recovery(),
                      Optional.of(summary()),
                      service);
              if (!now.equals(pulse)) {
                pulse = now;
                state.out().toPeers(now);
              }
            });
  }

  private LogSummary summary() {
    long last = state.view().last().index();
    return state
        .machine()
        .summary(state.options().clusterId, last > state.applied().index() ? last : 0, service);
  }

  /** Call it when entries were applied, before their clients are answered. */
  public void recordService() {
    if (state.options().managed.isEmpty() || !state.knowsLeader()) {
      return;
    }
    Optional<RestoreOrder> order = state.options().managed.get().restore();
    long wroteMillis = service.isPresent() ? service.get().wroteMillis() : 0;
    boolean hasWritten =
        recordedWrites != state.counts().clientWrites && state.clockMillis() > wroteMillis;
    recordedWrites = state.clockMillis() > 0 ? state.counts().clientWrites : recordedWrites;
    if (hasWritten
        || service.isEmpty()
        || !service.get().order().equals(order)
        || !service.get().recovery().equals(recovery)) {
      service =
          Optional.of(
              new ServiceRecord(
                  order,
                  hasWritten ? state.clockMillis() + SERVICE_RECORD_MILLIS : wroteMillis,
                  recovery));
      state.out().toDisk(new DiskInput.KeepService(service.get()));
    }
  }

  /** The view of consensus has changed. */
  public void viewChanged() {
    if (!hasSeenRaft) { // Before its first view, the raft loop may not take inputs yet.
      hasSeenRaft = true;
      state.options().managed.ifPresent(this::tellRaft);
    }
    if (state.knowsLeader() && !hadLeader) {
      hadLeader = true;
      recordService();
      tellPulse();
    }
  }

  private void tellRaft(ManagedSettings settings) {
    double elections = (double) settings.voterTimeoutMillis() / state.options().electionMillis;
    state.out().toRaft(new RaftInput.Managed(settings.node(), elections));
  }

  /** The member has begun to stop. */
  public void leave() {
    if (!isLeaving) {
      isLeaving = true;
      state.setLeaving();
      state.out().toRaft(new RaftInput.Stopping());
      presence.reset();
      tick();
    }
  }

  /** Does what is due. */
  public void tick() {
    tellPulse();
    if (state.knowsLeader()) {
      ledNanos = state.nowNanos();
    }
    if (isLeaving && !isDismissed) {
      wasVoter |= state.membership().isVoter(state.self());
      reasonToExit().ifPresent(this::dismiss);
      state.nextTick().soon();
    }
    if (state.isStopped() || !state.knowsLeader() || state.view().transferring()) {
      return;
    }
    if (state.cluster().version() >= ClusterVersion.MANAGED
        && isMember()
        && (isLeaving || state.isCaughtUp())) {
      seatEntry()
          .filter(entry -> presence.isDue(state))
          .ifPresent(entry -> proposals.accept(entry, null));
    }
    if (!state.view().isLeader()) {
      steward = null;
    } else if (state.isCaughtUp() && state.clockMillis() > 0) {
      state.options().managed.ifPresent(this::lead);
    }
  }

  private boolean isMember() {
    return state.membership().members().containsKey(state.self());
  }

  /** What the roster lacks about this member. */
  private Optional<RosterEntry> seatEntry() {
    Roster roster = state.membership().roster();
    Optional<Roster.Seat> seat = roster.seat(state.self());
    boolean isAbsent = roster.absent().contains(state.self());
    if (state.options().managed.isEmpty()) {
      return seat.isPresent() || isAbsent
          ? Optional.of(new RosterEntry.Withdrawal())
          : Optional.empty();
    }
    RosterEntry.Profile profile =
        new RosterEntry.Profile(state.options().managed.get().zone(), state.options().release);
    boolean isCurrent =
        !isAbsent
            && seat.filter(
                    it ->
                        it.profile().equals(profile) && (it.stage() != Stage.STAYING) == isLeaving)
                .isPresent();
    return isCurrent ? Optional.empty() : Optional.of(new RosterEntry.Presence(profile, isLeaving));
  }

  private Optional<String> reasonToExit() {
    Membership membership = state.membership();
    long leaderlessMillis = TimeUnit.NANOSECONDS.toMillis(state.nowNanos() - ledNanos);
    if (state.options().managed.isEmpty() || !membership.isManaged() || !isMember()) {
      return Optional.of("the cluster does not manage this member's role");
    }
    if (membership.presentCount() == 1 && membership.isVoter(state.self())) {
      return Optional.of("no other member runs");
    }
    // The others may not know yet that its vote has moved, and need it to elect a leader.
    boolean isOutgoing = wasVoter && !membership.confState().voters().contains(state.self());
    if (state.isStopped()
        || (!isOutgoing
            && leaderlessMillis >= LEADERLESS_ELECTION_TIMEOUTS * state.options().electionMillis
            && !mayBeRelieved(state.options().managed.get()))) {
      return Optional.of("no leader is known");
    }
    return !state.isCatchingUp() && membership.roster().isAt(Stage.DISMISSED, state.self())
        ? Optional.of("the leader has dismissed it")
        : Optional.empty();
  }

  /**
   * Whether this member has a vote that a leader, if one is elected in time, could take from it.
   */
  private boolean mayBeRelieved(ManagedSettings settings) {
    Membership membership = state.membership();
    List<Long> voters = membership.confState().voters();
    Roster roster = membership.roster();
    long running = voters.stream().filter(id -> !roster.isAt(Stage.DISMISSED, id)).count();
    if (!voters.contains(state.self())
        || roster.isAt(Stage.DISMISSED, state.self())
        || 2 * running <= voters.size()) {
      return false;
    }
    long staying = voters.stream().filter(this::mayStay).count();
    boolean mayShrink = voters.size() > settings.votersMin() && 2 * staying > settings.votersMin();
    return mayShrink
        || membership.spares(state.cluster().divergedSince().keySet()).stream()
            .anyMatch(this::mayStay);
  }

  /** Without a leader, the log lacks the latest stops. */
  private boolean mayStay(long member) {
    return member != state.self()
        && state.membership().roster().isAt(Stage.STAYING, member)
        && !state.view().conditions().report(member).isStopping();
  }

  private void dismiss(String reason) {
    isDismissed = true;
    LOG.info("the member may stop reason=\"{}\"", reason);
    state.out().dismissed();
  }

  private void lead(ManagedSettings settings) {
    RaftView view = state.view();
    if (steward == null || stewardTerm != view.term()) {
      steward = new Steward(settings, state.options().electionMillis);
      stewardTerm = view.term();
    }
    Membership membership = state.membership();
    Steward.Situation situation =
        new Steward.Situation(
            membership,
            state.applied().index(),
            Health.of(state.self(), membership.confState(), view.progress()),
            view.conditions(),
            state.cluster().version(),
            state.cluster().divergedSince().keySet(),
            view::priority,
            state.clockMillis());
    steward.next(situation, state.nowNanos()).ifPresent(this::make);
    if (steward.isWaiting(membership)) {
      state.nextTick().soon();
    }
  }

  private void make(Move next) {
    long basis = state.membership().fingerprint();
    if (basis != moveBasis) {
      moveBasis = basis;
      move.reset();
    }
    if (!move.isDue(state)) {
      return;
    }
    if (next instanceof Move.Change change) {
      proposals.accept(change.proposal().context(), change.proposal().change());
    } else if (next instanceof Move.Note note) {
      proposals.accept(note.mark(), null);
    } else if (next instanceof Move.Transfer transfer) {
      state.out().toRaft(new RaftInput.TransferLeader(transfer.to()));
    }
  }
}
