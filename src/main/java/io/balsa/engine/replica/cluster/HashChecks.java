package io.balsa.engine.replica.cluster;

import io.balsa.engine.Envelope;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member's state with that of the others, through the log.
 *
 * <p>The leader proposes a check every two seconds while the state changes, and each member one
 * when it starts, or when its own state has changed and no check follows. Every member notes its
 * hash at that entry and reports it. A member whose hash differs from the one that a majority of
 * the voters reports has diverged. It serves no more, and says so in the log, so that all members
 * show it and it remembers it after a restart.
 */
public final class HashChecks implements ReplicaPart {
  private static final Logger LOG = LoggerFactory.getLogger(HashChecks.class);
  private static final int ROUNDS_MAX = 16;
  private static final long UNCHECKED_NANOS_MAX = 5_000_000_000L;

  /**
   * One check.
   *
   * @param hashes by member, this one included
   */
  private record Round(long index, long ownHash, Map<Long, Long> hashes) {}

  private final ReplicaState state;
  private final long self;
  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Resend check = new Resend();
  private final Resend verdict = new Resend();

  private long checkedTerm; // Of the last check.
  private boolean hasAsked; // With the state that it started from, or has installed.
  private boolean isReported = true; // The last round.
  private long checkedNanos; // When its state last was that of a check.
  private long agreedIndex;
  private long divergedIndex; // 0 unless this process has found it.
  private boolean isUndecided;

  public HashChecks(ReplicaState state) {
    this.state = state;
    this.self = state.self();
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.SNAPSHOT) {
      rounds.clear();
      hasAsked = false;
      isReported = true;
    }
  }

  /** A notice was applied just now. */
  public void applied(long origin, Envelope.Notice notice) {
    if (notice instanceof Envelope.HashCheck) {
      if (rounds.size() == ROUNDS_MAX) {
        rounds.remove();
      }
      long hash = state.machine().stateHash();
      rounds.add(new Round(state.applied().index(), hash, new TreeMap<>(Map.of(self, hash))));
      checkedTerm = state.applied().term();
      checkedNanos = state.nowNanos();
      hasAsked |= origin == self;
      isReported = false;
      judge(rounds.getLast());
    } else if (notice instanceof Envelope.HashReport report && origin != self) {
      for (Round round : rounds) {
        if (round.index() == report.index()) {
          round.hashes().put(origin, report.hash());
          judge(round);
        }
      }
    }
  }

  private void judge(Round round) {
    List<Long> voters = state.membership().confState().voters();
    Map<Long, Integer> votes = new TreeMap<>();
    for (long voter : voters) {
      Long hash = round.hashes().get(voter);
      if (hash != null && votes.merge(hash, 1, Integer::sum) > voters.size() / 2) {
        isUndecided = false;
        decided(round, hash);
        return;
      }
    }
    isUndecided |= votes.size() > 1;
  }

  private void decided(Round round, long majorityHash) {
    if (majorityHash == round.ownHash()) {
      agreedIndex = Math.max(agreedIndex, round.index());
    } else if (divergedIndex == 0) {
      divergedIndex = round.index();
      LOG.error(
          "state differs from the majority's, no longer serving member={} index={} agreedIndex={}"
              + " hash={} majority={} cure=remove the member, move its directory aside and let it"
              + " rejoin",
          Long.toHexString(self),
          divergedIndex,
          agreedIndex,
          Long.toHexString(round.ownHash()),
          Long.toHexString(majorityHash));
    }
  }

  /** Proposes what is due. A leader must be known. */
  public void propose(Consumer<Envelope.Notice> proposals) {
    if (!state.cluster().isVersioned()) {
      return;
    }
    if (!isReported) {
      isReported = true;
      proposals.accept(
          new Envelope.HashReport(rounds.getLast().index(), rounds.getLast().ownHash()));
    }
    if (wantsCheck() && check.isDue(state)) {
      proposals.accept(new Envelope.HashCheck());
    }
    long told = toldIndex();
    boolean isNews = told == 0 ? divergedIndex != 0 : divergedIndex == 0 && agreedIndex > told;
    if (isNews && verdict.isDue(state)) {
      proposals.accept(new Envelope.Diverged(divergedIndex));
    }
  }

  private boolean wantsCheck() {
    if (toldIndex() != 0 && divergedIndex == 0) {
      return true; // An earlier process had diverged: this one serves only after a verdict.
    }
    if (state.membership().members().size() < 2) {
      return false;
    }
    boolean isUnchanged =
        !rounds.isEmpty() && rounds.getLast().ownHash() == state.machine().stateHash();
    if (isUnchanged) {
      checkedNanos = state.nowNanos();
    }
    // The leader sees no change where an entry had an effect on this member alone.
    boolean isOverdue = state.nowNanos() - checkedNanos > UNCHECKED_NANOS_MAX;
    // Reports may be lost: a check counts once it has a verdict.
    boolean isChecked =
        isUnchanged
            && checkedTerm == state.view().term()
            && (agreedIndex == rounds.getLast().index() || hasDiverged() || isUndecided);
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
            .map(each -> new Reply.Diverged(each.getKey(), each.getValue()))
            .toList(),
        isUndecided);
  }
}
