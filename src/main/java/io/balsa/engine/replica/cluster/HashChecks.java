package io.balsa.engine.replica.cluster;

import io.balsa.engine.Envelope;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ValueInput;
import io.balsa.engine.replica.state.HashRounds;
import io.balsa.engine.replica.state.HashRounds.Round;
import io.balsa.engine.replica.state.PastValue;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member's state with that of the others, through the log.
 *
 * <p>The leader proposes a check every two seconds while the state changes, and each member one
 * when it starts, or when its own state has changed and no check follows. Every member notes its
 * hash at that entry, and the voters report it. A member whose hash differs from the one that a
 * majority of the voters reports has diverged. It serves no more, and says so in the log, so that
 * all members show it and it remembers it after a restart. So has a member whose replay of the log
 * gives another hash than it reported at the time; for that, a sole member makes checks too. A
 * member has also diverged if the leader's log {@linkplain #logContradicted contradicts} its own.
 *
 * <p>A state is <em>trusted</em> once a majority has confirmed it, or nobody has contradicted it
 * for three seconds. Only then may it leave the member as a snapshot. A verdict may need the vote
 * of the member that waits for this snapshot. So a contradiction does not count against an
 * {@linkplain HashVote#unbeatable unbeatable} hash, and a leader with another hash hands over.
 *
 * <p>The checks do not scan the member's memory. They detect data that was corrupted in memory only
 * once that data changes the result of a write.
 */
public final class HashChecks implements ReplicaPart {
  private static final Logger LOG = LoggerFactory.getLogger(HashChecks.class);

  /** A verdict takes less, unless the majority is lost. */
  public static final long VERDICT_NANOS_MAX = 3_000_000_000L;

  private static final long UNCHECKED_NANOS_MAX = 5_000_000_000L;
  // A member with a contradicted log never sees its notice applied, so it cannot wait for that.
  private static final int CONTRADICTION_NOTICES = 3;

  private final ReplicaState state;
  private final long self;
  private final Resend check = new Resend();
  private final Resend verdict = new Resend();
  private final Resend handover = new Resend();
  private final PastValue uncontradicted = new PastValue(VERDICT_NANOS_MAX);
  private long checkedTerm; // Of the last check.
  private boolean hasAsked; // With the state that it started from, or has installed.
  private boolean isUrged; // Somebody waits for a verdict.
  private boolean isReported = true; // The last round.
  private long checkedNanos; // When its state last was that of a check.
  private long agreedIndex;
  private long divergedIndex; // 0 unless this process has found it.
  private boolean isReplayWrong;
  private Round disputed; // The last check without a majority; null after a later verdict.
  private int handovers;
  private int contradictionNotices;
  private long trustedIndex;
  private long trustedHash;
  private long toldTrustedIndex = -1; // To the value keeper.

  /** Judges the checks of the log that the start has replayed. */
  public HashChecks(ReplicaState state) {
    this.state = state;
    this.self = state.self();
    this.checkedNanos = state.nowNanos();
    this.trustedHash = state.machine().stateHash();
    rounds().all().forEach(this::judge);
    followTrust();
  }

  private HashRounds rounds() {
    return state.machine().hashRounds();
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.SNAPSHOT) {
      hasAsked = false;
      isReported = true;
      disputed = null;
    }
  }

  /** A notice was applied just now. */
  public void applied(long origin, Envelope.Notice notice) {
    if (notice instanceof Envelope.HashCheck) {
      checkedTerm = state.applied().term();
      checkedNanos = state.nowNanos();
      hasAsked |= origin == self;
      isReported = false;
      judge(rounds().newest());
    } else if (notice instanceof Envelope.HashReport report
        && rounds().at(report.index()) != null) {
      judge(rounds().at(report.index()));
    }
  }

  private void judge(Round round) {
    HashVote vote = new HashVote(state, round);
    OptionalLong winner = vote.winner();
    long earlier = round.reports().getOrDefault(self, round.hash());
    if (earlier != round.hash() && isConfirmed(earlier, round, winner)) {
      replayDiffers(round, earlier);
    } else if (winner.isPresent()) {
      disputed = disputed != null && disputed.index() > round.index() ? disputed : null;
      decided(round, winner.getAsLong());
    } else if (vote.isSplit() && round.index() > agreedIndex) {
      disputed = round;
    }
  }

  /** The earlier process may have been the wrong one, but only another member can show that. */
  private boolean isConfirmed(long earlier, Round round, OptionalLong winner) {
    if (isAlone()) {
      return !hasWitness(round, round.hash());
    }
    return winner.isPresent() ? winner.getAsLong() == earlier : hasWitness(round, earlier);
  }

  private boolean hasWitness(Round round, long hash) {
    return round.reports().entrySet().stream()
        .anyMatch(report -> report.getKey() != self && report.getValue() == hash);
  }

  private boolean isAlone() {
    return state.membership().confState().voters().equals(List.of(self));
  }

  private void replayDiffers(Round round, long earlier) {
    if (!isReplayWrong) {
      isReplayWrong = true;
      divergedIndex = divergedIndex == 0 ? round.index() : divergedIndex;
      LOG.error(
          "replaying the log gives another state than before, not serving member={} index={} hash={}"
              + " before={} cure=start the previous release and code, or diagnose the cluster",
          Long.toHexString(self),
          round.index(),
          Long.toHexString(round.hash()),
          Long.toHexString(earlier));
    }
  }

  private void decided(Round round, long majorityHash) {
    if (majorityHash == round.hash()) {
      trustedHash = round.index() > agreedIndex ? round.hash() : trustedHash;
      agreedIndex = Math.max(agreedIndex, round.index());
    } else if (divergedIndex == 0) {
      divergedIndex = round.index();
      LOG.error(
          "state differs from the majority's, no longer serving member={} index={} agreedIndex={}"
              + " hash={} majority={} cure=diagnose the cluster",
          Long.toHexString(self),
          divergedIndex,
          agreedIndex,
          Long.toHexString(round.hash()),
          Long.toHexString(majorityHash));
    }
  }

  /** Marks this member as diverged, because the leader lacks the entry that it has committed. */
  public void logContradicted(long index) {
    state.setLogContradicted();
    divergedIndex = divergedIndex == 0 ? index : divergedIndex;
  }

  /** The removal of a member may have ended the dispute. */
  private boolean isUndecided() {
    return disputed != null && new HashVote(state, disputed).isSplit();
  }

  /** Whether this member's state is disputed, and may be the wrong one. */
  private boolean isInDoubt() {
    return isUndecided()
        && !new HashVote(state, disputed).unbeatable().equals(OptionalLong.of(disputed.hash()));
  }

  /** Hands leadership to a voter that may send the snapshot that this leader must hold back. */
  private void handOverForSnapshot() {
    RaftView view = state.view();
    if (!view.isLeader() || hasDiverged() || !isInDoubt() || !isSnapshotDue(view)) {
      return;
    }
    OptionalLong hash = new HashVote(state, disputed).unbeatable();
    List<Long> successors =
        state.membership().confState().voters().stream()
            .filter(id -> id != self && hash.isPresent())
            .filter(id -> Objects.equals(disputed.reports().get(id), hash.getAsLong()))
            .toList();
    if (!successors.isEmpty() && handover.isDue(state)) {
      long successor = successors.get(handovers++ % successors.size()); // One may be down or unfit.
      LOG.warn(
          "state is disputed and a member needs a snapshot, transferring leadership to={} index={}",
          Long.toHexString(successor),
          disputed.index());
      state.out().toRaft(new RaftInput.TransferLeader(successor));
    }
  }

  private static boolean isSnapshotDue(RaftView view) {
    for (Reply.Progress each : view.progress()) {
      if (each.state().equals("snapshot")) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void tick() {
    handOverForSnapshot();
    uncontradicted.sample(state.applied().index(), state.nowNanos());
    followTrust();
    if (trustedIndex < state.applied().index() && isSnapshotDue(state.view())) {
      state.nextTick().soon();
    }
    if (state.cluster().isVersioned() && trustedIndex != toldTrustedIndex) {
      toldTrustedIndex = trustedIndex;
      state.out().toValues(new ValueInput.Trusted(trustedIndex));
    }
  }

  private void followTrust() {
    long hash = state.machine().stateHash();
    if (divergedSince() != 0 || isInDoubt()) {
      trustedIndex = Math.min(trustedIndex, agreedIndex);
    } else if (!state.cluster().isVersioned() || isAlone() || hash == trustedHash) {
      trustedIndex = state.applied().index();
      trustedHash = hash;
    } else {
      trustedIndex = Math.max(trustedIndex, Math.max(agreedIndex, uncontradicted.get()));
    }
  }

  /** Whether the state at this index is trusted. */
  public boolean isTrusted(long index) {
    followTrust();
    return index <= trustedIndex;
  }

  /** Has the present state checked without the usual pause. */
  public void urge() {
    isUrged = true;
  }

  /**
   * Whether the log gives another state than it did. A snapshot would then replace the only record
   * of the right one.
   */
  public boolean isReplayWrong() {
    return isReplayWrong;
  }

  /** Proposes what is due. A leader must be known. */
  public void propose(Consumer<Envelope.Notice> proposals) {
    if (!state.cluster().isVersioned()) {
      return;
    }
    if (state.isLogContradicted()) {
      if (contradictionNotices < CONTRADICTION_NOTICES && verdict.isDue(state)) {
        contradictionNotices++;
        proposals.accept(new Envelope.Diverged(divergedIndex));
      }
      return;
    }
    if (!isReported && mayReport()) {
      isReported = true;
      proposals.accept(
          new Envelope.HashReport(rounds().newest().index(), rounds().newest().hash()));
    }
    if (isUrged || (wantsCheck() && check.isDue(state))) {
      isUrged = false;
      proposals.accept(new Envelope.HashCheck());
    }
    long told = toldIndex();
    boolean isNews = told == 0 ? divergedIndex != 0 : divergedIndex == 0 && agreedIndex > told;
    if (isNews && verdict.isDue(state)) {
      proposals.accept(new Envelope.Diverged(divergedIndex));
    }
  }

  /**
   * A learner's report decides no vote, and would cost every member an entry. One that has diverged
   * reports all the same: it may be the witness for a sole voter's next replay.
   */
  private boolean mayReport() {
    return !isReplayWrong // The right code would find its report wrong in turn.
        && (state.membership().isVoter(self) || hasDiverged());
  }

  private boolean wantsCheck() {
    if (isReplayWrong) {
      return false; // New checks would displace the evidence.
    }
    if (toldIndex() != 0 && divergedIndex == 0) {
      return true; // An earlier process had diverged: this one serves only after a verdict.
    }
    Round last = rounds().newest();
    boolean isUnchanged = last != null && last.hash() == state.machine().stateHash();
    if (isUnchanged) {
      checkedNanos = state.nowNanos();
    }
    // The leader sees no change where an entry had an effect on this member alone.
    boolean isOverdue = state.nowNanos() - checkedNanos > UNCHECKED_NANOS_MAX;
    if (state.membership().presentCount() < 2) {
      return isOverdue && !hasDiverged();
    }
    // Reports may be lost: a check counts once it has a verdict.
    boolean isChecked =
        isUnchanged
            && checkedTerm == state.view().term()
            && (agreedIndex == last.index() || hasDiverged() || isUndecided());
    return !hasAsked || isOverdue || (state.view().isLeader() && !isChecked);
  }

  private long toldIndex() {
    return state.cluster().divergedSince().getOrDefault(self, 0L);
  }

  /** Whether this process has found that its state differs. That is final until it ends. */
  public boolean hasDiverged() {
    return divergedIndex != 0;
  }

  /** Since which index this member must not serve; 0 while it may. */
  public long divergedSince() {
    long told = toldIndex();
    return told == 0 ? divergedIndex : told;
  }

  public Reply.Agreement status() {
    Map<Long, Long> diverged = new TreeMap<>(state.cluster().divergedSince());
    if (hasDiverged()) {
      diverged.putIfAbsent(self, divergedIndex);
    }
    return new Reply.Agreement(
        state.cluster().version(),
        agreedIndex,
        diverged.entrySet().stream()
            .map(
                each ->
                    new Reply.Diverged(
                        each.getKey(),
                        each.getValue(),
                        each.getKey() == self && state.isLogContradicted()))
            .toList(),
        isUndecided());
  }
}
