package io.balsa.engine.replica.cluster;

import io.balsa.data.Refusal;
import io.balsa.data.Revisions;
import io.balsa.engine.BackupListing;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member proposes for the {@link ClusterState}: its release and its index share; as the
 * leader, a higher cluster version, and the beginning of a restored cluster's history.
 */
public final class ClusterDuties {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterDuties.class);

  // For founders that start together: one of an older release cannot join afterwards.
  private static final long FOUNDERS_NANOS = 3_000_000_000L;

  private record Reported(int version, long term) {}

  private final ReplicaState state;
  private final RandomGenerator random;
  // Not part of the state: snapshots of earlier releases would lose them. So each term asks anew.
  private final Map<Long, Reported> releases = new HashMap<>();
  private final Resend release = new Resend();
  private final Resend upgrade = new Resend();
  private final Resend share = new Resend();
  private final Resend history = new Resend();
  private long lastReporter;
  private long leadingTerm;
  private long leadingSinceNanos;

  public ClusterDuties(ReplicaState state, RandomGenerator random) {
    this.state = state;
    this.random = random;
  }

  /** A notice was applied that {@code origin} proposed in this term. */
  public void applied(long origin, long term, Envelope.Notice notice) {
    if (notice instanceof Envelope.Release reported) {
      releases.put(origin, new Reported(reported.version(), term));
      releases.keySet().retainAll(state.membership().members().keySet());
      lastReporter = origin;
    } else if (notice instanceof Envelope.Upgrade) {
      LOG.info("cluster version agreed version={}", state.cluster().version());
    }
  }

  /** Proposes what is due. A leader must be known. */
  public void propose(Consumer<Envelope.Notice> proposals) {
    ClusterState cluster = state.cluster();
    long self = state.self();
    if (!state.membership().members().containsKey(self)) {
      return;
    }
    // A member that has reported since may have begun with a snapshot, and its promotion needs the
    // leader's release.
    boolean mayBeUnknown = state.view().isLeader() && lastReporter != self;
    int known = mayBeUnknown ? cluster.version() : versionOf(self);
    if (known < state.options().release && release.isDue(state)) {
      proposals.accept(new Envelope.Release(state.options().release));
    }
    long indexBytes = state.options().budget.indexBytes();
    if (cluster.isVersioned()
        && !state.membership().roster().absent().contains(self)
        && cluster.indexBytesMax().getOrDefault(self, 0L) != indexBytes
        && share.isDue(state)) {
      proposals.accept(new Envelope.IndexShare(indexBytes));
    }
    if (state.view().isLeader()) {
      if (leadingTerm != state.view().term()) {
        leadingTerm = state.view().term();
        leadingSinceNanos = state.nowNanos();
      }
      if (!cluster.isVersioned() && state.nowNanos() - leadingSinceNanos < FOUNDERS_NANOS) {
        state.nextTick().by(leadingSinceNanos + FOUNDERS_NANOS);
      }
      if (cluster.version() < state.options().release) {
        proposeUpgrade(proposals);
      }
      if (cluster.awaitsHistory()
          && !state.surroundings().equals(Reply.Surroundings.UNKNOWN)
          && history.isDue(state)) {
        long id = cluster.clusterId(random.nextLong() | 1);
        proposals.accept(new Envelope.NewHistory(id, firstRevision()));
      }
    }
  }

  private void proposeUpgrade(Consumer<Envelope.Notice> proposals) {
    int common = state.options().release;
    for (MemberInfo member : state.membership().present()) {
      if (!isMissingFounder(member)) {
        common = Math.min(common, versionOf(member.id()));
      }
    }
    if (common > state.cluster().version() && !mayBeRolledBack(common) && upgrade.isDue(state)) {
      proposals.accept(new Envelope.Upgrade(common));
    }
  }

  private boolean mayBeRolledBack(int version) {
    if (!state.delaysUpgrades()) {
      return false;
    }
    long delayMillis = state.options().managed.orElseThrow().upgradeDelayMillis();
    OptionalLong since = state.membership().roster().upgradedSinceMillis(version);
    return since.isEmpty() || state.clockMillis() - since.getAsLong() < delayMillis;
  }

  /** A new cluster does not keep the rules of the first release for a member that never came. */
  private boolean isMissingFounder(MemberInfo member) {
    return !state.cluster().isVersioned()
        && !member.hasStarted()
        && !releases.containsKey(member.id())
        && state.nowNanos() - leadingSinceNanos >= FOUNDERS_NANOS
        && state.view().progress().stream()
            .anyMatch(
                each -> each.member() == member.id() && !each.recentActive() && each.match() == 0);
  }

  /**
   * A temporary refusal for a request that needs a higher cluster version, if the cluster is new
   * and about to reach that; else null.
   */
  public Reply.Refused refusalUntilRaised(int needed) {
    if (state.cluster().isVersioned() || state.options().release < needed) {
      return null;
    }
    List<String> missing = new ArrayList<>();
    for (MemberInfo member : state.membership().members().values()) {
      Reported reported = releases.get(member.id());
      if (reported == null && !member.hasStarted()) {
        missing.add(member.name());
      } else if (reported == null || reported.version() < needed) {
        return null;
      }
    }
    return new Reply.Refused(
        Refusal.NO_LEADER,
        "the new cluster has not agreed on its version yet"
            + (missing.isEmpty() ? "" : ", and waits briefly for " + String.join(", ", missing)));
  }

  /** The highest version that a member is known to have in this term. */
  int versionOf(long member) {
    Reported reported = releases.get(member);
    int agreed = state.cluster().version();
    return reported == null || reported.term() != state.view().term()
        ? agreed
        : Math.max(agreed, reported.version());
  }

  private long firstRevision() {
    long restored = state.store().revision();
    long byClock = ClusterState.revisionAt(state.surroundings().clockMillis()) + clockLead();
    return byClock > restored ? byClock : restored + random.nextLong(Revisions.MARGIN);
  }

  /**
   * A restore of a young cluster begins ahead of the clock. So each cluster begins where a restore
   * of the highest backup would now: above all that began so earlier, with or without backups.
   */
  private long clockLead() {
    return state.options().backupListing.backups().stream()
        .filter(backup -> backup.revision() < Revisions.JUMP_MAX) // Ignores a stray file.
        .max(Comparator.comparingLong(BackupListing.ListedBackup::revision))
        .map(
            highest ->
                highest.revision()
                    + Revisions.MARGIN
                    - Math.max(
                        0,
                        ClusterState.revisionAt(
                            Math.min(highest.takenMillis(), state.surroundings().clockMillis()))))
        .filter(lead -> lead > 0)
        .orElse(0L);
  }
}
