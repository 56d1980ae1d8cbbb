package io.balsa.engine.membership;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.RosterEntry.Profile;
import io.balsa.engine.RosterEntry.Step;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks what the leader needs to know, beyond the Raft configuration, to add and remove members
 * automatically ({@code membership=managed}):
 *
 * <ul>
 *   <li>Which members are stopping.
 *   <li>Which learners are <em>absent</em>: they no longer respond, and the cluster has stopped
 *       waiting for them.
 *   <li>Which actions the cluster has recently taken, such as promoting a learner.
 * </ul>
 *
 * <p>The roster is replicated as part of the {@link Membership}, so a new leader continues where
 * the previous leader left off.
 */
public final class Roster {
  /** How many steps are remembered. */
  public static final int STEPS_MAX = 32;

  // Snapshots store a stage as its index in this list, so only append to it.
  private static final List<Stage> STAGES = List.of(Stage.STAYING, Stage.LEAVING, Stage.DISMISSED);

  /** Says how far a member has progressed in a graceful stop. */
  public enum Stage {
    STAYING,
    /** The member has announced its stop, and is waiting for the others to take over. */
    LEAVING,
    /** The leader has allowed the member to exit, and it may already have done so. */
    DISMISSED
  }

  /** Holds the profile and stop stage of a member that runs, or last ran, in managed mode. */
  public record MemberRegistration(Profile profile, Stage stage) {}

  private final SortedMap<Long, MemberRegistration> registrations = new TreeMap<>();
  private final SortedMap<Long, Long> absentSinceMillis = new TreeMap<>(); // Only learners.
  private final Set<Long> absent = Collections.unmodifiableSet(absentSinceMillis.keySet());
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Map<Kind, Long> stepCounts = new EnumMap<>(Kind.class);
  // Since upgradeMillis, no member has reported a release below this version.
  private int upgradeVersion;
  private long upgradeMillis;

  /**
   * Returns the member's registration, or empty if it is in manual mode or has not caught up yet.
   */
  public Optional<MemberRegistration> registration(long member) {
    return Optional.ofNullable(registrations.get(member));
  }

  /** Returns whether the member is registered and at this stage. */
  public boolean isAt(Stage stage, long member) {
    return registrations.containsKey(member) && registrations.get(member).stage() == stage;
  }

  /** Returns the learners that went silent and have not returned. Upgrades do not wait for them. */
  public Set<Long> absent() {
    return absent;
  }

  public long absentSinceMillis(long member) {
    return absentSinceMillis.get(member);
  }

  /** The last steps, the oldest first. */
  public List<Step> steps() {
    return List.copyOf(steps);
  }

  /** Returns how many steps of this kind the cluster has ever taken. */
  public long count(Kind kind) {
    return stepCounts.getOrDefault(kind, 0L);
  }

  /**
   * Returns since when all members are known to support this cluster version, or empty if they are
   * not.
   */
  public OptionalLong upgradedSinceMillis(int version) {
    return version <= upgradeVersion ? OptionalLong.of(upgradeMillis) : OptionalLong.empty();
  }

  /** The lowest release of the members that are not absent; 0 without any. */
  public int commonRelease() {
    return registrations.entrySet().stream()
        .filter(each -> !absentSinceMillis.containsKey(each.getKey()))
        .mapToInt(each -> each.getValue().profile().release())
        .min()
        .orElse(0);
  }

  void register(long member, RosterEntry.Presence presence) {
    Stage leaving = isAt(Stage.DISMISSED, member) ? Stage.DISMISSED : Stage.LEAVING;
    registrations.put(
        member,
        new MemberRegistration(presence.profile(), presence.isLeaving() ? leaving : Stage.STAYING));
    absentSinceMillis.remove(member);
    if (presence.profile().release() < upgradeVersion) { // The member was rolled back.
      upgradeVersion = 0;
    }
  }

  void forget(long member) {
    registrations.remove(member);
    absentSinceMillis.remove(member);
  }

  void changedRole(long member) {
    absentSinceMillis.remove(member);
  }

  void mark(RosterEntry.Mark mark) {
    Step step = mark.step();
    for (long member : mark.members()) {
      if (step.kind() == Kind.ABSENT) {
        absentSinceMillis.put(member, step.clockMillis());
      } else if (step.kind() == Kind.DISMISS) {
        registrations.computeIfPresent(
            member,
            (id, registration) -> new MemberRegistration(registration.profile(), Stage.DISMISSED));
      }
    }
    if (step.kind() == Kind.UPGRADE) {
      upgradeVersion = commonRelease();
      upgradeMillis = step.clockMillis();
    }
    recordStep(step);
  }

  void recordStep(Step step) {
    stepCounts.merge(step.kind(), 1L, Long::sum);
    steps.add(step);
    if (steps.size() > STEPS_MAX) {
      steps.remove();
    }
  }

  /** Writes what the leader's decisions depend on; nothing in a cluster without managed members. */
  void fingerprint(ByteWriter writer) {
    registrations.forEach(
        (member, registration) -> writer.fixed64(member).u8(STAGES.indexOf(registration.stage())));
    absentSinceMillis.keySet().forEach(writer::fixed64);
    if (upgradeVersion != 0) {
      writer.varint(upgradeVersion);
    }
  }

  public void encode(ByteWriter writer) {
    writer.varint(registrations.size());
    registrations.forEach(
        (member, registration) ->
            registration
                .profile()
                .encode(writer.fixed64(member).u8(STAGES.indexOf(registration.stage()))));
    writer.varint(absentSinceMillis.size());
    absentSinceMillis.forEach((member, since) -> writer.fixed64(member).fixed64(since));
    writer.varint(steps.size());
    steps.forEach(step -> step.encode(writer));
    writer.varint(stepCounts.size());
    stepCounts.forEach((kind, count) -> Step.encode(kind, writer).varint(count));
    writer.varint(upgradeVersion).fixed64(upgradeMillis);
  }

  /** Fills an empty roster with what {@link #encode} wrote. */
  public void decode(ByteReader reader) throws MalformedException {
    for (int left = reader.count(Long.BYTES); left > 0; left--) {
      long member = reader.fixed64();
      int stage = reader.u8();
      if (stage >= STAGES.size()) {
        throw new MalformedException("roster: unknown stage: " + stage);
      }
      registrations.put(member, new MemberRegistration(Profile.decode(reader), STAGES.get(stage)));
    }
    for (int left = reader.count(2 * Long.BYTES); left > 0; left--) {
      absentSinceMillis.put(reader.fixed64(), reader.fixed64());
    }
    for (int left = reader.count(Long.BYTES); left > 0; left--) {
      steps.add(Step.decode(reader));
    }
    for (int left = reader.count(2); left > 0; left--) {
      stepCounts.put(Step.decodeKind(reader), reader.varint());
    }
    upgradeVersion = (int) reader.varint();
    upgradeMillis = reader.fixed64();
  }
}
