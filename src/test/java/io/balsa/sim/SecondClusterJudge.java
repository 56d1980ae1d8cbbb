package io.balsa.sim;

import io.balsa.raft.message.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a cluster acknowledges no write after another cluster has replaced it. The only
 * exceptions are those that the manual lists under "What cannot be prevented". {@link Histories}
 * ends the runs that involve an undetectable copy of a data directory.
 */
final class SecondClusterJudge {
  /** The reasons why a second cluster cannot be prevented. */
  enum Excuse {
    /** Old voters without the setting found no serving successor at any address that they know. */
    WITHOUT_SETTING,
    /**
     * Old voters with {@code restore-from}, or without their service record, found neither the
     * successor nor a backup of it for a whole {@code voter-timeout}.
     */
    NO_TRACE_OF_SUCCESSOR,
    /**
     * The operator has declared the newer cluster lost, or the older cluster and all its backups.
     */
    DECLARED_LOST
  }

  /** Ends a run in which a second cluster serves that nothing could have prevented. */
  static final class Excused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Excused(Excuse excuse) {
      super(excuse.name());
    }
  }

  private static final long MARGIN_NANOS = Timeline.SECONDS;

  private final ManagedWorld world;
  private final WriteLedger ledger;
  private final List<SimHost> voters;
  private final long originalCluster;
  private final Set<SimHost> blindAtLastLook = new HashSet<>();
  // The last time at which a process could not have found a serving successor.
  private final Map<SimProcess, Long> blindNanos = new HashMap<>();
  // Whether a process had waited long enough, and in vain, when it started its engine.
  private final Map<SimProcess, Boolean> hadNoTrace = new HashMap<>();
  private long clusterDeclaredLost; // 0 for none.

  /** Call this while the original cluster is the only one. */
  SecondClusterJudge(ManagedWorld world, WriteLedger ledger, List<SimHost> voters) {
    this.world = world;
    this.ledger = ledger;
    this.voters = voters;
    this.originalCluster = world.clusterId();
  }

  /** Records what the old voters could know. Must be called at short intervals. */
  void look() {
    for (SimHost host : voters) {
      SimProcess process = host.process;
      // A process that has started since the last look may have probed before the successor served.
      boolean wasBlind = blindAtLastLook.remove(host);
      if (!canFindSuccessor(host)) {
        blindAtLastLook.add(host);
      }
      if (process == null || host.disk.clusterId != originalCluster) {
        continue;
      }
      if (wasBlind || blindAtLastLook.contains(host)) {
        blindNanos.put(process, world.timeline.now());
      }
      if (process.engine != null) {
        hadNoTrace.computeIfAbsent(process, this::hasNoTrace);
      }
    }
  }

  /** Records a cancellation, recovery or restore, which gives up a cluster that does not run. */
  void operatorChoseData() {
    if (world.hosts.stream().noneMatch(host -> host.disk.clusterId == world.clusterId())) {
      clusterDeclaredLost = world.clusterId();
    }
  }

  private boolean canFindSuccessor(SimHost host) {
    Set<String> known = ledger.addressesKnownTo(host);
    return world.running().stream()
        .anyMatch(
            other ->
                other.disk.clusterId != originalCluster
                    && other.engine.raft().leader() != Message.NOBODY
                    && known.contains(other.url));
  }

  private boolean hasNoTrace(SimProcess process) {
    long waitedNanos = blindNanos.getOrDefault(process, 0L) - process.startedNanos;
    return waitedNanos >= world.voterTimeoutMillis * Timeline.MILLIS - MARGIN_NANOS
        && world.volume.readable().stream()
            .allMatch(backup -> backup.facts().clusterId() == originalCluster);
  }

  /**
   * Ends the run, because a member has acknowledged a write that was sent after a newer cluster
   * began.
   */
  void servedAfterReplacement(SimProcess member, boolean hasOperatorBootstrapped) {
    Optional<Excuse> excuse =
        hasOperatorBootstrapped || world.clusterId() == clusterDeclaredLost
            ? Optional.of(Excuse.DECLARED_LOST)
            : member.disk.clusterId == originalCluster ? excuseOfMajority() : Optional.empty();
    throw excuse.isPresent()
        ? new Excused(excuse.get())
        : new Violation(
            "second cluster: %s acknowledges a write in cluster %x, which cluster %x has replaced"
                .formatted(member.host.name, member.disk.clusterId, world.clusterId()));
  }

  private Optional<Excuse> excuseOfMajority() {
    List<Excuse> excuses =
        voters.stream()
            .filter(host -> host.engine() != null && host.disk.clusterId == originalCluster)
            .flatMap(host -> excuseOf((ManagedProcess) host.process).stream())
            .toList();
    return 2 * excuses.size() > voters.size() ? Optional.of(excuses.get(0)) : Optional.empty();
  }

  private Optional<Excuse> excuseOf(ManagedProcess voter) {
    boolean hasRecover = voter.managed.recovery().isPresent();
    if (!hasRecover && voter.managed.restore().isEmpty()) {
      return blindNanos.containsKey(voter) ? Optional.of(Excuse.WITHOUT_SETTING) : Optional.empty();
    }
    boolean hasLimitedWait = !hasRecover || voter.disk.hasLostServiceRecord;
    return hasLimitedWait && hadNoTrace.getOrDefault(voter, false)
        ? Optional.of(Excuse.NO_TRACE_OF_SUCCESSOR)
        : Optional.empty();
  }
}
