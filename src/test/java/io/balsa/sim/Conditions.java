package io.balsa.sim;

import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.Roster;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tracks the true health of each member of a {@link ManagedWorld}, and how long it has lasted.
 * {@link VoteMoves} and {@link Statuses} check the cluster against this ground truth. It is derived
 * from the injected faults and the applied entries, never from a leader's opinion.
 */
final class Conditions {
  // Longer than the gaps between the renewals of a lease.
  private static final long COMMIT_GAP_NANOS_MAX = 2_500 * Timeline.MILLIS;
  private static final long LEASE_NANOS = ClientProcess.TTL_SECONDS * Timeline.SECONDS;

  /** The health of one member. */
  enum Condition {
    WELL,
    FULL,
    HUNG,
    /** The member's disk is slow, but the member keeps up. */
    SLOW,
    STOPPING,
    /** No engine runs as this member. */
    GONE,
    /**
     * The member is paused, partitioned from a host, or catching up. A leader may consider it
     * either healthy or failed.
     */
    UNSURE;

    boolean isFailed() {
      return this == FULL || this == HUNG || this == GONE;
    }
  }

  /** What is known of one member. */
  static final class Member {
    final long id;
    String name = "";
    String zone = "";
    String node = "";
    Condition condition = Condition.GONE;

    /** How long the member has been in its current condition. */
    long lastedNanos;

    /**
     * How long the member has been healthy, or no worse than all others, while entries were
     * committed.
     */
    long untroubledNanos;

    /** When the member last had a fault that left it running. */
    long troubledNanos = Long.MIN_VALUE;

    private SimProcess process; // Null while it is gone.
    private SimEngine engine;

    Member(long id) {
      this.id = id;
    }

    /** A member with a hung disk may never follow a leader, which then considers it silent. */
    boolean knowsLeader() {
      return engine != null && engine.raft().leader() != Message.NOBODY;
    }

    boolean is(Condition expected, long forNanos) {
      return condition == expected && lastedNanos >= forNanos;
    }
  }

  private final ManagedWorld world;
  private final Map<Long, Member> members = new TreeMap<>();
  private final NavigableMap<Long, Long> appliedAt = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
  private long lookedNanos;
  private SimEngine leader; // Null for none.
  private long term;
  private ConfState configuration;
  private long ledSince;
  private long unchangedSince;
  private long leaseAtRiskNanos = Long.MIN_VALUE;
  private boolean hadQuorum;
  private boolean hadTrouble;
  private boolean hadWrongAddress;
  private boolean hadCriticalNode;

  Conditions(ManagedWorld world) {
    this.world = world;
  }

  Member of(long id) {
    return members.computeIfAbsent(id, Member::new);
  }

  List<Member> of(List<Long> ids) {
    return ids.stream().map(this::of).toList();
  }

  List<Member> all() {
    return List.copyOf(members.values());
  }

  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  boolean isWell(SimProcess process) {
    Member member = members.get(process.host.memberId());
    return member != null && member.process == process && member.condition == Condition.WELL;
  }

  /** Whether any process has ever had trouble with its disk or the network, or has paused. */
  boolean hadTrouble() {
    return hadTrouble;
  }

  boolean hadWrongAddress() {
    return hadWrongAddress;
  }

  boolean hadCriticalNode() {
    return hadCriticalNode;
  }

  /**
   * Finds a node whose loss would break the quorum of three or more voters. Only voters that match
   * the predicate count as being on the node.
   */
  Optional<String> criticalNode(Predicate<Member> counts) {
    List<Member> voters = of(configuration.voters());
    List<String> nodes = voters.stream().filter(counts).map(each -> each.node).toList();
    return nodes.stream()
        .filter(node -> !node.isEmpty() && voters.size() >= 3)
        .filter(node -> voters.size() - Collections.frequency(nodes, node) <= voters.size() / 2)
        .findFirst();
  }

  /**
   * Returns how long one managed leader has been committing, with no pause, partition, wrong
   * address or slow disk anywhere.
   */
  long ledNanos() {
    return lookedNanos - ledSince;
  }

  /**
   * Like {@link #ledNanos}, but also restarts when the configuration or a member's condition
   * changes.
   */
  long unchangedNanos() {
    return Math.min(ledNanos(), lookedNanos - unchangedSince);
  }

  /** Whether a fault may have kept the application of this process from renewing its lease. */
  boolean excusesLostLease(SimProcess process) {
    return leaseAtRiskNanos > world.timeline.now() - 2 * LEASE_NANOS
        || world.votes.removed.contains(process.host.memberId())
        || !world.isOfCluster(process)
        || process.disk.hasRelatives;
  }

  /** Samples the members' conditions. Must be called at short intervals. */
  void look() {
    long now = world.timeline.now();
    long passedNanos = now - lookedNanos;
    lookedNanos = now;
    if (appliedAt.lastEntry().getValue() != world.votes.appliedIndex()) {
      appliedAt.put(now, world.votes.appliedIndex());
    }
    boolean isCommitting = appliedAt.lastKey() >= now - COMMIT_GAP_NANOS_MAX;
    List<SimProcess> running = world.running().stream().filter(world::isOfCluster).toList();
    if (!world.votes.configuration().equals(configuration)) {
      configuration = world.votes.configuration();
      unchangedSince = now;
    }
    List<Long> ids = new ArrayList<>(configuration.voters());
    ids.addAll(configuration.learners());
    configuration.votersOutgoing().stream().filter(id -> !ids.contains(id)).forEach(ids::add);
    members.keySet().retainAll(ids);
    for (Member member : of(ids)) {
      look(member, running, passedNanos);
    }
    for (Member member : members.values()) {
      if (member.condition == Condition.WELL || isAsAllOthers(member)) {
        member.untroubledNanos += isCommitting ? passedNanos : 0;
      } else {
        member.untroubledNanos = 0;
      }
    }
    boolean isDisturbed = running.stream().anyMatch(this::isDisturbed);
    lookAtLeader(isCommitting && !isDisturbed && running.stream().noneMatch(this::hasSlowDisk));
    boolean isTroubled =
        isDisturbed || running.stream().anyMatch(each -> each.host.diskTrouble.isPresent());
    hadTrouble |= isTroubled;
    hadWrongAddress |= world.hosts.stream().anyMatch(host -> host.advertised.isPresent());
    hadCriticalNode |= criticalNode(any -> true).isPresent();
    boolean hasQuorum =
        spareVoters(it -> it.condition == Condition.WELL || it.condition == Condition.STOPPING)
            >= 0;
    hadQuorum |= hasQuorum;
    if (isTroubled || (hadQuorum && !hasQuorum)) {
      leaseAtRiskNanos = now;
    }
  }

  private void look(Member member, List<SimProcess> running, long passedNanos) {
    List<SimProcess> own =
        running.stream().filter(each -> each.host.memberId() == member.id).toList();
    SimProcess process = own.isEmpty() ? null : own.get(0);
    SimEngine engine = process == null ? null : process.engine;
    Condition now = own.size() == 1 ? conditionOf(process) : Condition.UNSURE;
    now = own.isEmpty() ? Condition.GONE : now;
    if (engine != member.engine) {
      member.untroubledNanos = 0;
      if (member.engine != null && member.engine == leader && !member.process.isStopping()) {
        leaseAtRiskNanos = lookedNanos;
      }
    }
    if (now == member.condition && engine == member.engine) {
      member.lastedNanos += passedNanos;
    } else {
      member.lastedNanos = 0;
      unchangedSince = lookedNanos;
    }
    member.condition = now;
    member.process = process;
    member.engine = engine;
    if (process != null) {
      if (process.host.diskTrouble.isPresent() || isDisturbed(process)) {
        member.troubledNanos = lookedNanos;
      }
      member.name = process.host.name;
      member.zone = process.host.managed.map(ManagedSettings::zone).orElse("");
      member.node = process.host.managed.map(ManagedSettings::node).orElse("");
    }
  }

  private Condition conditionOf(SimProcess process) {
    DiskTrouble disk = process.host.diskTrouble;
    if (isDisturbed(process)) {
      return Condition.UNSURE;
    }
    if (process.engine.streams.gate.isDisqualified()) {
      return Condition.GONE; // It runs on while its disk hangs, but speaks to nobody.
    }
    if (process.isStopping()) {
      return Condition.STOPPING;
    }
    if (disk.isHung()) {
      return Condition.HUNG;
    }
    if (disk.isFull()) {
      return Condition.FULL;
    }
    if (!keepsUp(process)) {
      return Condition.UNSURE;
    }
    return disk.isSlow() ? Condition.SLOW : Condition.WELL;
  }

  private boolean keepsUp(SimProcess process) {
    long id = process.host.memberId();
    long lagNanos = world.voterTimeoutMillis * Timeline.MILLIS / 2;
    Roster roster = world.votes.membership().roster();
    return process.engine.state().appliedIndex()
            >= appliedAt.floorEntry(lookedNanos - lagNanos).getValue()
        && roster.isAt(Roster.Stage.STAYING, id)
        && !roster.absent().contains(id);
  }

  private boolean isDisturbed(SimProcess process) {
    return process.wasPausedSince(lookedNanos - SimMember.TICK_NANOS)
        || world.hosts.stream()
            .anyMatch(
                other ->
                    world.wasCutSince(lookedNanos - SimMember.TICK_NANOS, process.url, other.url)
                        || (other.process != null && other.process.isMisaddressed()));
  }

  private boolean hasSlowDisk(SimProcess process) {
    return process.host.diskTrouble.isSlow();
  }

  /** Returns whether all running members have the same disk fault as this member. */
  private boolean isAsAllOthers(Member member) {
    Condition own = member.condition;
    return (own == Condition.FULL || own == Condition.HUNG || own == Condition.SLOW)
        && members.values().stream()
            .allMatch(other -> other.condition == own || other.condition == Condition.GONE);
  }

  private void lookAtLeader(boolean isCalm) {
    Optional<SimEngine> found =
        world.findLeader().filter(host -> world.isOfCluster(host.process)).map(SimHost::engine);
    long termNow = found.map(engine -> engine.raft().term()).orElse(0L);
    Membership membership = world.votes.membership();
    if (!isCalm
        || found.isEmpty()
        || found.get() != leader
        || termNow != term
        || membership == null
        || !membership.isManaged()) {
      ledSince = lookedNanos;
    }
    leader = found.orElse(null);
    term = termNow;
  }

  /** Returns how many more of the matching voters may fail; negative without a quorum. */
  int spareVoters(Predicate<Member> counts) {
    int spare = spareVoters(configuration.voters(), counts);
    return configuration.isJoint()
        ? Math.min(spare, spareVoters(configuration.votersOutgoing(), counts))
        : spare;
  }

  private int spareVoters(List<Long> voters, Predicate<Member> counts) {
    return (int) of(voters).stream().filter(counts).count() - (voters.size() / 2 + 1);
  }
}
