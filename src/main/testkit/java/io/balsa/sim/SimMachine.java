package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineCode;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** An application's machine in one simulation: its clients, its upgrade, and the time of day. */
final class SimMachine {
  static final long FIRST_SESSION = 0x3ac0;
  private static final int CLIENTS = 4;
  private static final int SKIPS = 3;
  private static final long SKIP_MILLIS_MAX = TimeUnit.DAYS.toMillis(366);
  private static final long TIMER_LATE_MILLIS_MAX = 3_000;

  final Application application;
  final Watchdog watchdog;
  final Releases releases;
  final MachineOracle oracle;
  private final Simulation world;
  private final Random random;
  private final MachineKeys keys;
  private final List<MachineClient> clients = new ArrayList<>();
  private final Set<Long> awaitingUpgrade = new HashSet<>();
  private long epochMillis = 1_700_000_000_000L; // The true time of day when the timeline began.

  SimMachine(Simulation world, Application application, Watchdog watchdog, long seed) {
    this.world = world;
    this.application = application;
    this.watchdog = watchdog;
    this.random = new Random(seed);
    this.releases = new Releases(application.machine(), application.upgrade());
    this.keys = new MachineKeys(name());
    this.oracle = new MachineOracle(world, this);
  }

  String name() {
    return releases.type().name();
  }

  /** Creates its clients, each with one that opens its session. */
  List<SimClient> createClients() {
    List<SimClient> all = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      List<?> setUp = i == 0 ? application.setUp() : List.of();
      clients.add(new MachineClient(world, this, random.nextLong(), FIRST_SESSION + i, setUp));
      all.add(new Founding(world, "founding " + i, random.nextLong(), FIRST_SESSION + i));
    }
    if (world.testsBalsa()) {
      clients.add(new MachineClient(world, this, random.nextLong(), 0, List.of()));
    }
    all.addAll(clients);
    return all;
  }

  /**
   * Plans the upgrade of each founder, a rollback of one, and the skips of time, among the faults.
   */
  void begin() {
    long span = world.options.faultNanos();
    if (application.upgrade() != null) {
      for (SimMember member : world.members()) {
        awaitingUpgrade.add(member.id);
        world.timeline.at(span / 3 + random.nextLong(span / 3), () -> upgrade(member));
      }
      if (world.testsBalsa()) {
        SimMember first = world.members().iterator().next();
        world.timeline.at(span / 12 * 9, () -> rollBack(first));
        world.timeline.at(span / 12 * 11, () -> upgrade(first));
      }
    }
    for (int i = 0; i < SKIPS; i++) {
      world.timeline.at(random.nextLong(span), this::skipToAnyTimer);
    }
    world.timeline.at(span, this::skipToLastTimer);
  }

  private void upgrade(SimMember member) {
    awaitingUpgrade.remove(member.id);
    restart(member);
  }

  private void rollBack(SimMember member) {
    awaitingUpgrade.add(member.id);
    restart(member);
  }

  private static void restart(SimMember member) {
    if (member.isRunning()) {
      member.end(-1);
    }
  }

  /** What a member starts with now. */
  MachineCode codeOf(SimMember member) {
    return releases.install(!awaitingUpgrade.contains(member.id));
  }

  // ---- Time

  /** Sets a wall clock to the true time, to within a second. */
  void set(SimClock clock) {
    clock.jumpWall(nowMillis() + random.nextInt(1_000) - clock.wallMillis());
  }

  private long nowMillis() {
    return epochMillis + world.timeline.now() / Timeline.MILLIS;
  }

  /** A run takes a minute, and applications set timers for hours: all clocks jump to one. */
  private void skipToAnyTimer() {
    long[] times = timerMillis();
    if (times.length > 0) {
      skipTo(times[random.nextInt(times.length)]);
    }
  }

  /** When the faults stop: corrects the clocks, and makes every timer due. */
  private void skipToLastTimer() {
    world.members().forEach(member -> set(member.clock));
    LongStream.of(timerMillis()).max().ifPresent(this::skipTo);
  }

  private long[] timerMillis() {
    KeyRange timers = KeyRange.prefix(keys.timer(Bytes.EMPTY));
    return world.oracle.itemsAt(timers, world.oracle.revision()).stream()
        .mapToLong(timer -> Long.parseLong(timer.value().toString()))
        .toArray();
  }

  private void skipTo(long dueMillis) {
    long millis = Math.max(0, Math.min(dueMillis - nowMillis(), SKIP_MILLIS_MAX));
    epochMillis += millis;
    world.members().forEach(member -> member.clock.jumpWall(millis));
  }

  // ---- The end

  /** What must still happen after the last fault. */
  List<String> unsettled() {
    List<String> reasons = new ArrayList<>();
    long revision = world.oracle.revision();
    int version = oracle.versionAt(revision);
    // Like a member that is down, one that has diverged reports no versions.
    boolean mayActivate = world.members().stream().noneMatch(world.divergence::rulesOut);
    if (version > 0) {
      clients.stream()
          .map(MachineClient::unfinished)
          .filter(Objects::nonNull)
          .forEach(reasons::add);
    }
    if (mayActivate && version != releases.lastVersion()) {
      reasons.add("version " + releases.lastVersion() + " of the machine is not active");
    }
    SimMember leader = world.leader();
    if (leader != null) {
      KeyRange late = keys.dueBy(leader.clock.wallMillis() - TIMER_LATE_MILLIS_MAX);
      world.oracle.itemsAt(late, revision).stream()
          .findFirst()
          .ifPresent(timer -> reasons.add("timer " + keys.timerOf(timer.key()) + " has not fired"));
    }
    return reasons;
  }
}
