package io.balsa.engine.replica.cluster;

import io.balsa.data.Quorum;
import io.balsa.data.Refusal;
import io.balsa.data.Revisions;
import io.balsa.data.Text;
import io.balsa.engine.BackupListing;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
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

  // A new cluster waits this many election timeouts for the reports of all its founders.
  private static final long FOUNDERS_ELECTIONS = 3;

  private record Reported(int version, long term) {}

  private final ReplicaState state;
  private final RandomGenerator random;
  // Not part of the state, because a member may be rolled back. So each term asks anew.
  private final Map<Long, Reported> releases = new HashMap<>();
  private final Resend release = new Resend();
  private final Resend upgrade = new Resend();
  private final Resend share = new Resend();
  private final Resend history = new Resend();
  private OptionalLong foundersDueNanos = OptionalLong.empty();

  public ClusterDuties(ReplicaState state, RandomGenerator random) {
    this.state = state;
    this.random = random;
  }

  /** A notice was applied that {@code origin} proposed in this term. */
  public void applied(long origin, long term, Envelope.Notice notice) {
    if (notice instanceof Envelope.Release reported) {
      releases.put(origin, new Reported(reported.version(), term));
      releases.keySet().retainAll(state.membership().members().keySet());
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
    if (versionOf(self) < state.options().release && release.isDue(state)) {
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
    boolean skipsSilent = state.awaitsFirstVersion() && hasWaitedForFounders();
    int common = state.options().release;
    for (MemberInfo member : state.membership().present()) {
      if (!skipsSilent) {
        common = Math.min(common, versionOf(member.id()));
      } else if (releases.containsKey(member.id())) {
        common = Math.min(common, releases.get(member.id()).version());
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

  /** Whether a majority of a new cluster has reported, and the others have had their time. */
  private boolean hasWaitedForFounders() {
    if (foundersDueNanos.isEmpty()) {
      long waitMillis = FOUNDERS_ELECTIONS * state.options().electionMillis;
      foundersDueNanos =
          OptionalLong.of(state.nowNanos() + TimeUnit.MILLISECONDS.toNanos(waitMillis));
    }
    if (state.nowNanos() - foundersDueNanos.getAsLong() < 0) {
      state.nextTick().by(foundersDueNanos.getAsLong());
      return false;
    }
    return Quorum.isReached(releases.size(), state.membership().members().size());
  }

  /**
   * Returns the refusal of a request that needs a higher version than the cluster has.
   *
   * @param feature what was requested, such as "raising the revision"
   */
  public Reply.Refused refusalBelow(int needed, String feature) {
    return state.awaitsFirstVersion()
        ? new Reply.Refused(Refusal.NO_LEADER, "the new cluster has not agreed on its version yet")
        : new Reply.Refused(Refusal.CONFLICT, explainBelow(needed, feature));
  }

  /** Says that a feature needs a higher cluster version, and what the version waits for. */
  public String explainBelow(int needed, String feature) {
    List<String> missing =
        state.membership().present().stream()
            .filter(member -> versionOf(member.id()) < needed)
            .map(member -> state.membership().label(member.id()))
            .toList();
    String remedy =
        missing.isEmpty()
            ? "it rises " + (state.delaysUpgrades() ? "after the upgrade-delay" : "in a moment")
            : Text.format(
                "start %s on this release, or remove a member that is lost%s",
                String.join(", ", missing),
                state.delaysUpgrades() ? ", and wait for the upgrade-delay" : "");
    return Text.format(
        "%s needs cluster version %d, but the cluster is at version %d: %s",
        feature, needed, state.cluster().version(), remedy);
  }

  /** The highest version that a member is known to have in this term. */
  private int versionOf(long member) {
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
