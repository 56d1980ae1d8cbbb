package io.balsa.engine.replica.cluster;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.LogSummary;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.RestoreRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.Roster;
import io.balsa.engine.membership.Roster.Stage;
import io.balsa.engine.membership.control.MembershipAction;
import io.balsa.engine.membership.control.MembershipController;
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
 * moves of the {@link MembershipController} while it leads.
 */
public final class ManagedMembershipDriver {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedMembershipDriver.class);
  // A stop waits for these proposals, and repeating one is harmless.
  private static final long RESEND_NANOS = 500_000_000L;
  // Enough for an election with a split vote.
  private static final int LEADERLESS_ELECTION_TIMEOUTS = 3;

  // A steady load then costs one small write in this time.
  private static final long SERVICE_RECORD_MILLIS = 1_000;

  private final ReplicaState state;
  private final BiConsumer<Envelope.Payload, ConfChange> proposals;
  private final Resend presence = new Resend(RESEND_NANOS);
  private final Resend actionResend = new Resend(RESEND_NANOS);
  private final Optional<String> recovery; // As the service record stores it.
  private long actionBasis; // The fingerprint at the last move.
  private MembershipController controller; // Null unless this member leads.
  private long controllerTerm;
  private PeerInput.Pulse pulse = PeerInput.Pulse.NONE;
  private Optional<ServiceRecord> service;
  private long recordedWrites;
  private boolean hasSeenRaft;
  private boolean hadLeader;
  private long leaderSeenNanos;
  private boolean isLeaving;
  private boolean wasVoter; // At some time since it began to stop.
  private boolean isDismissed;

  /**
   * For a member in either mode.
   *
   * @param proposals takes a payload, and its configuration change or null
   */
  public ManagedMembershipDriver(
      ReplicaState state, BiConsumer<Envelope.Payload, ConfChange> proposals) {
    this.state = state;
    this.proposals = proposals;
    this.leaderSeenNanos = state.nowNanos();
    this.service = state.options().service;
    this.recovery =
        ServiceRecord.recoveryOf(state.options().managed.flatMap(ManagedSettings::recovery));
  }

  /** Tells the transport how this member is doing. Call it before the first members are told. */
  public void publishPulse() {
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
    Optional<RestoreRequest> restoreRequest = state.options().managed.get().restore();
    long wroteMillis = service.isPresent() ? service.get().wroteMillis() : 0;
    boolean hasWritten =
        recordedWrites != state.counts().clientWrites && state.clockMillis() > wroteMillis;
    recordedWrites = state.clockMillis() > 0 ? state.counts().clientWrites : recordedWrites;
    if (hasWritten
        || service.isEmpty()
        || !service.get().restore().equals(restoreRequest)
        || !service.get().recovery().equals(recovery)) {
      service =
          Optional.of(
              new ServiceRecord(
                  restoreRequest,
                  hasWritten ? state.clockMillis() + SERVICE_RECORD_MILLIS : wroteMillis,
                  recovery));
      state.out().toDisk(new DiskInput.KeepService(service.get()));
    }
  }

  /** The view of consensus has changed. */
  public void viewChanged() {
    if (!hasSeenRaft) { // Before its first view, the raft loop may not take inputs yet.
      hasSeenRaft = true;
      state.options().managed.ifPresent(this::configureRaft);
    }
    if (state.knowsLeader() && !hadLeader) {
      hadLeader = true;
      recordService();
      publishPulse();
    }
  }

  private void configureRaft(ManagedSettings settings) {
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
    publishPulse();
    if (state.knowsLeader()) {
      leaderSeenNanos = state.nowNanos();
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
      registrationEntry()
          .filter(entry -> presence.isDue(state))
          .ifPresent(entry -> proposals.accept(entry, null));
    }
    if (!state.view().isLeader()) {
      controller = null;
    } else if (state.isCaughtUp() && state.clockMillis() > 0) {
      state.options().managed.ifPresent(this::runController);
    }
  }

  private boolean isMember() {
    return state.membership().members().containsKey(state.self());
  }

  /** What the roster lacks about this member. */
  private Optional<RosterEntry> registrationEntry() {
    Roster roster = state.membership().roster();
    Optional<Roster.MemberRegistration> registration = roster.registration(state.self());
    boolean isAbsent = roster.absent().contains(state.self());
    if (state.options().managed.isEmpty()) {
      return registration.isPresent() || isAbsent
          ? Optional.of(new RosterEntry.Withdrawal())
          : Optional.empty();
    }
    RosterEntry.Profile profile =
        new RosterEntry.Profile(state.options().managed.get().zone(), state.options().release);
    boolean isCurrent =
        !isAbsent
            && registration
                .filter(
                    it ->
                        it.profile().equals(profile) && (it.stage() != Stage.STAYING) == isLeaving)
                .isPresent();
    return isCurrent ? Optional.empty() : Optional.of(new RosterEntry.Presence(profile, isLeaving));
  }

  private Optional<String> reasonToExit() {
    Membership membership = state.membership();
    long leaderlessMillis = TimeUnit.NANOSECONDS.toMillis(state.nowNanos() - leaderSeenNanos);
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
            && !mayBeDemoted(state.options().managed.get()))) {
      return Optional.of("no leader is known");
    }
    return !state.isCatchingUp() && membership.roster().isAt(Stage.DISMISSED, state.self())
        ? Optional.of("the leader has dismissed it")
        : Optional.empty();
  }

  /**
   * Whether this member has a vote that a leader, if one is elected in time, could take from it.
   */
  private boolean mayBeDemoted(ManagedSettings settings) {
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

  private void runController(ManagedSettings settings) {
    RaftView view = state.view();
    if (controller == null || controllerTerm != view.term()) {
      controller = new MembershipController(settings, state.options().electionMillis);
      controllerTerm = view.term();
    }
    Membership membership = state.membership();
    MembershipController.Situation situation =
        new MembershipController.Situation(
            membership,
            state.applied().index(),
            ReplicationHealth.of(state.self(), membership.confState(), view.progress()),
            view.conditions(),
            state.cluster().version(),
            state.cluster().divergedSince().keySet(),
            view::priority,
            state.clockMillis());
    controller.next(situation, state.nowNanos()).ifPresent(this::execute);
    if (controller.isWaiting(membership)) {
      state.nextTick().soon();
    }
  }

  private void execute(MembershipAction next) {
    long basis = state.membership().fingerprint();
    if (basis != actionBasis) {
      actionBasis = basis;
      actionResend.reset();
    }
    if (!actionResend.isDue(state)) {
      return;
    }
    if (next instanceof MembershipAction.Change change) {
      proposals.accept(change.proposal().context(), change.proposal().change());
    } else if (next instanceof MembershipAction.MarkRoster markRoster) {
      proposals.accept(markRoster.mark(), null);
    } else if (next instanceof MembershipAction.Transfer transfer) {
      state.out().toRaft(new RaftInput.TransferLeader(transfer.to()));
    }
  }
}
