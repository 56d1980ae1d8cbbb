package io.balsa.engine.consensus;

import io.balsa.engine.request.Reply;
import io.balsa.raft.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Knows which members are active: a message from them came within an election timeout. */
final class Activity {
  private static final int PRUNE_TICKS = 100;

  private final long self;
  private final int electionTicks;
  private final Map<Long, Long> heardAt = new HashMap<>();
  private long ticks;
  private long electedAt;

  Activity(long self, int electionTicks) {
    this.self = self;
    this.electionTicks = electionTicks;
  }

  void tick() {
    if (++ticks % PRUNE_TICKS == 0) {
      prune();
    }
  }

  /** Forgets those that have been silent for so long that they may be no members any more. */
  private void prune() {
    heardAt.values().removeIf(at -> ticks - at > 2L * electionTicks);
  }

  void heard(long member) {
    heardAt.put(member, ticks);
  }

  /** This member has won an election. */
  void elected() {
    electedAt = ticks;
  }

  /**
   * Whether this leader was elected within an election timeout. A follower hears only its leader,
   * so until then a member that is not active may well be alive.
   */
  boolean isNewLeader() {
    return ticks - electedAt <= electionTicks;
  }

  /** Whether the member is active; always true for this one. */
  boolean isActive(long member) {
    Long at = heardAt.get(member);
    return member == self || (at != null && ticks - at <= electionTicks);
  }

  /** Whether a message from the member came since the last tick. */
  boolean wasJustHeard(long member) {
    Long at = heardAt.get(member);
    return at != null && at == ticks;
  }

  /** Whether the member has ceased to be active with this tick. */
  boolean hasFallenSilent(long member) {
    Long at = heardAt.get(member);
    return member != self && at != null && ticks - at == electionTicks + 1;
  }

  /** Whether a member has become active or silent since this {@link #progress}. */
  boolean differsFrom(List<Reply.Progress> earlier) {
    for (Reply.Progress each : earlier) {
      if (each.recentActive() != isActive(each.member())) {
        return true;
      }
    }
    return false;
  }

  /** The progress of all members for clients; empty unless this member leads. */
  List<Reply.Progress> progress(Status status) {
    List<Reply.Progress> progress = new ArrayList<>();
    status
        .progress()
        .forEach(
            (id, peer) ->
                progress.add(
                    new Reply.Progress(
                        id,
                        peer.state().name().toLowerCase(Locale.ROOT),
                        peer.match(),
                        peer.next(),
                        isActive(id),
                        peer.learner())));
    return progress;
  }
}
