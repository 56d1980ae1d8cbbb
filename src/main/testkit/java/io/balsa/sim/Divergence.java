package io.balsa.sim;

import io.balsa.engine.RaftInput;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Plants a divergence in one member, and judges that the members find it and no other. It changes
 * the rolling hash, as any command with another effect would, and leaves the keys: so all that
 * clients are told meanwhile can still be judged.
 */
final class Divergence {
  /** While all voters work and clients write, every member names it within this time. */
  private static final long FOUND_NANOS = 10 * Timeline.SECONDS;

  /** After a tie has lasted so long, an operator replaces the member. */
  private static final long TIE_NANOS = 10 * Timeline.SECONDS;

  private static final long LOOK_NANOS = 250 * Timeline.MILLIS;

  private final Simulation world;
  private final Random random;
  private SimMember victim; // Null until it is planted.
  private long plantedIndex;
  private long workingSince;
  private long workingTerm;
  private long untiedAt; // The last look that found no tie.
  private boolean isFound;
  private boolean refuses; // The victim, since its last turn.
  private long refusedIn; // Its incarnation when it last did; 0 for never.

  Divergence(Simulation world, long seed) {
    this.world = world;
    this.random = new Random(seed);
  }

  /** Plants it some time among the faults. */
  void plan() {
    world.timeline.after(random.nextLong(world.options.faultNanos()), this::plant);
  }

  /** Only while all others are well: a majority must be left to compare with. */
  private void plant() {
    if (world.isQuiet()) {
      return;
    }
    List<Long> voters = world.oracle.configuration().voters();
    SimMember member = world.member(voters.get(random.nextInt(voters.size())));
    if (member == null
        || !world.areAllSound()
        || !EngineInsight.state(member.replica()).plantDivergence()) {
      world.timeline.after(LOOK_NANOS, this::plant);
      return;
    }
    world.coverage.count(Rare.DIVERGENCE_PLANTED);
    victim = member;
    plantedIndex = member.replica().appliedIndex();
    look();
    lookForTie();
  }

  /** Whether its state may differ from the true one. */
  boolean isPlantedIn(SimMember member) {
    return member == victim;
  }

  boolean isPlanted() {
    return victim != null;
  }

  /**
   * Whether a snapshot that this member wants to send is lost. One with the divergence is, while
   * the member does not know of it: two members with the same divergence can be a majority. Another
   * member then takes the lead, since the verdict may need the one that waits for the snapshot.
   */
  boolean losesSnapshotOf(SimMember member) {
    if (!hasIt(member) || EngineInsight.hasFoundDivergence(member.replica())) {
      return false;
    }
    workingSince = world.timeline.now();
    member.toRaft(new RaftInput.TransferLeader(0));
    return true;
  }

  /** Whether it must not serve. A start or a snapshot may have brought back the true state. */
  boolean rulesOut(SimMember member) {
    return hasIt(member)
        || (member == victim
            && member.isRunning()
            && EngineInsight.hasFoundDivergence(member.replica()));
  }

  private boolean hasIt(SimMember member) {
    return member == victim && member.isRunning() && !world.oracle.hasTrueHash(member);
  }

  private void look() {
    if (world.isOver()) {
      return;
    }
    long now = world.timeline.now();
    SimMember leader = world.leader();
    if (!hasIt(victim)
        || !isWorking(leader)
        || isTied(leader)
        || leader.node().term() != workingTerm) {
      workingSince = now;
      workingTerm = leader == null ? 0 : leader.node().term();
    } else if (isToldByAll()) {
      workingSince = now;
      found();
    }
    Violation.unless(
        now - workingSince <= FOUND_NANOS,
        "member %x differs since index %d, and not all say so after %d s without a fault: %s",
        victim.id,
        plantedIndex,
        FOUND_NANOS / Timeline.SECONDS,
        world);
    world.timeline.after(LOOK_NANOS, this::look);
  }

  /** Follows the doctor's advice where the members cannot decide. Also after the faults. */
  private void lookForTie() {
    long now = world.timeline.now();
    if (!isTied(world.leader())) {
      untiedAt = now;
    }
    if (now - untiedAt < TIE_NANOS) {
      world.timeline.after(LOOK_NANOS, this::lookForTie);
      return;
    }
    world.coverage.count(Rare.DIVERGENCE_TIED);
    Operator operator = new Operator(world, "cy", random.nextLong()); // The others may be stuck.
    world.operators.add(operator);
    world.add(operator);
    operator.replace(victim);
  }

  /**
   * Whether the victim and the voters that wait for a snapshot are a majority. The other members
   * then cannot know that the victim is the wrong one, and must not send their state.
   */
  private boolean isTied(SimMember leader) {
    List<Long> voters = world.oracle.configuration().voters();
    if (leader == null
        || !hasIt(victim)
        || !voters.contains(victim.id)
        || !EngineInsight.status(leader.replica()).agreement().undecided()) {
      return false;
    }
    Map<Long, Progress> progress = leader.node().status().progress();
    long waiting =
        voters.stream()
            .filter(id -> id != victim.id && progress.containsKey(id))
            .filter(id -> progress.get(id).state() == ProgressState.SNAPSHOT)
            .count();
    return 1 + waiting > voters.size() / 2;
  }

  private boolean isWorking(SimMember leader) {
    return leader != null
        && world.network.isWell()
        && world.oracle.configuration().voters().contains(victim.id)
        && voters().stream().allMatch(member -> member != null && member.isWell());
  }

  private List<SimMember> voters() {
    return world.oracle.configuration().voters().stream().map(world::member).toList();
  }

  private void found() {
    if (!isFound) {
      isFound = true;
      world.coverage.count(Rare.DIVERGENCE_FOUND);
    }
    if (!world.isQuiet() && random.nextInt(100) == 0) {
      victim.end(-1);
    }
  }

  private boolean isToldByAll() {
    return voters().stream().allMatch(member -> toldIndex(member) > plantedIndex);
  }

  private long toldIndex(SimMember member) {
    return EngineInsight.status(member.replica()).agreement().divergedIndex(victim.id);
  }

  /** Whether the voters, which all run, say what is so of the planted divergence. */
  boolean isSettled() {
    if (victim == null || !world.oracle.configuration().voters().contains(victim.id)) {
      return true;
    }
    return rulesOut(victim)
        ? isToldByAll()
        : voters().stream().allMatch(member -> toldIndex(member) == 0);
  }

  /** Looks at a member after each turn of its replica. */
  void check(SimMember member) {
    long since = EngineInsight.divergedSince(member.replica());
    Violation.unless(
        since == 0 || (member == victim && since > plantedIndex),
        "member %x reports a divergence at index %d that nobody planted",
        member.id,
        since);
    if (member == victim) {
      refuses = since != 0 && hasIt(member);
      if (refuses && refusedIn != member.incarnation()) {
        if (refusedIn != 0) {
          world.coverage.count(Rare.DIVERGED_AFTER_RESTART);
        }
        refusedIn = member.incarnation();
      }
    }
  }

  /** A member that knows of its divergence, also from its log, tells nothing of its keys. */
  void answered(SimMember member, Answers answers) {
    if (member != victim || !refuses || refusedIn != member.incarnation() || !hasIt(member)) {
      return;
    }
    boolean serves =
        answers.events().stream().anyMatch(WatchEvent.Changed.class::isInstance)
            || answers.answers().stream()
                .map(Answers.Answer::reply)
                .anyMatch(
                    reply -> reply instanceof Reply.Done || reply instanceof Reply.BackupPart);
    Violation.unless(!serves, "member %x serves though it has diverged: %s", member.id, answers);
  }
}
