package io.balsa.sim;

import io.balsa.data.LeaderPriority;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Draws leader priorities in a third of the runs, and judges that leadership settles on a voter of
 * the highest priority once faults have stopped.
 */
final class Preference {
  private static final List<Integer> PRIORITIES = List.of(0, 0, 10, 50, 100, 100);
  // An operator's move holds for 300 s, and the longest backoff passes meanwhile.
  private static final int SETTLE_SECONDS_MAX = 330;
  private static final int STAY_SECONDS = 30;

  private final Simulation world;
  private final Random random;
  private final boolean isDrawn;
  private final Map<Long, Integer> priorities = new TreeMap<>();

  Preference(Simulation world, long seed, boolean mayDraw) {
    this.world = world;
    this.random = new Random(seed);
    this.isDrawn = mayDraw && random.nextInt(3) == 0;
  }

  /** The priority with which a member starts. Some restarts change it, until the faults stop. */
  int drawAtStart(SimMember member) {
    if (!isDrawn) {
      return LeaderPriority.DEFAULT;
    }
    if (!priorities.containsKey(member.id) || (!world.isQuiet() && random.nextInt(5) == 0)) {
      priorities.put(member.id, PRIORITIES.get(random.nextInt(PRIORITIES.size())));
    }
    return priorities.get(member.id);
  }

  /** Lets time pass until a favourite leads, and some more in which it must go on leading. */
  void judge() {
    if (!isDrawn) {
      return;
    }
    for (int second = 0; !favouriteLeads(); second++) {
      Violation.unless(
          second < SETTLE_SECONDS_MAX, "no favourite of %s leads: %s", priorities, world);
      pass(1);
    }
    SimMember leader = world.leader();
    long term = leader.node().term();
    pass(STAY_SECONDS);
    Violation.unless(
        world.leader() == leader && leader.node().term() == term,
        "leadership has not stayed with %x of %s in term %d: %s",
        leader.id,
        priorities,
        term,
        world);
    world.coverage.count(Rare.LEADERSHIP_SETTLED_BY_PRIORITY);
  }

  private boolean favouriteLeads() {
    SimMember leader = world.leader();
    return leader != null
        && !world.divergence.rulesOut(leader)
        && world.oracle.configuration().voters().stream()
            .filter(voter -> !world.divergence.rulesOut(world.member(voter)))
            .allMatch(voter -> priorities.get(voter) <= priorities.get(leader.id));
  }

  private void pass(int seconds) {
    world.timeline.runUntil(world.timeline.now() + seconds * Timeline.SECONDS);
  }
}
