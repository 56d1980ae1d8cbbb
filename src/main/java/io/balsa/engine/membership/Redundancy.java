package io.balsa.engine.membership;

import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.request.Reply.Link;
import io.balsa.engine.request.Reply.Progress;
import io.balsa.engine.request.Reply.Silent;
import io.balsa.engine.request.Reply.Surroundings;
import io.balsa.engine.request.Reply.Tolerance;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.raft.message.ConfState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Judges which members are silent, and how many more voters may fail, as one member sees it.
 *
 * <p>A member is silent if the link to it is down. On the leader it is also silent if it has sent
 * nothing for an election timeout, as when its link to the leader fails in that direction only.
 * Call {@link #observe} after each look at the surroundings: only links have a time of their own.
 */
public final class Redundancy {
  /** An ordinary restart takes less, and raises no warning. */
  private static final long SILENCE_MILLIS_MAX = 30_000;

  private final long self;
  private final Map<Long, Long> silentSinceMillis = new TreeMap<>(); // As of the last look.

  public Redundancy(long self) {
    this.self = self;
  }

  /**
   * Notes when each silence began.
   *
   * @param progress empty unless this member leads
   */
  public void observe(Surroundings surroundings, List<Progress> progress) {
    Map<Long, Long> silent = new TreeMap<>();
    for (Link link : surroundings.links()) {
      if (isSilent(link.member(), surroundings, progress)) {
        silent.put(link.member(), sinceMillis(link.member(), surroundings));
      }
    }
    silentSinceMillis.clear();
    silentSinceMillis.putAll(silent);
  }

  /**
   * The figures, without any delay.
   *
   * @param members by id; may lack an outgoing voter
   * @param progress empty unless this member leads
   */
  public Tolerance tolerance(
      ConfState configuration,
      Map<Long, MemberInfo> members,
      Surroundings surroundings,
      List<Progress> progress) {
    Set<Long> voters = new TreeSet<>(configuration.voters());
    voters.addAll(configuration.votersOutgoing());
    Set<Long> all = new TreeSet<>(Long::compareUnsigned);
    all.addAll(voters);
    all.addAll(configuration.learners());
    List<Silent> silent = new ArrayList<>();
    for (long id : all) {
      if (isSilent(id, surroundings, progress)) {
        String name = members.containsKey(id) ? members.get(id).name() : "";
        silent.add(new Silent(id, name, !voters.contains(id), sinceMillis(id, surroundings)));
      }
    }
    int failures = spareVoters(configuration.voters(), silent);
    if (configuration.isJoint()) { // It needs a majority of each half (Raft paper §6).
      failures = Math.min(failures, spareVoters(configuration.votersOutgoing(), silent));
    }
    return new Tolerance(Math.max(Tolerance.NO_QUORUM, failures), silent);
  }

  /** Names the voters that have been silent for longer than a restart takes. */
  public static Optional<Warning> warning(Tolerance tolerance, long clockMillis) {
    String voters =
        tolerance.silent().stream()
            .filter(member -> !member.learner())
            .filter(voter -> clockMillis - voter.sinceMillis() > SILENCE_MILLIS_MAX)
            .map(Redundancy::describe)
            .collect(Collectors.joining(", and "));
    return voters.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Warning(
                Warning.VOTER_SILENT,
                Text.format("%s: %s; diagnose the cluster", voters, effect(tolerance.failures()))));
  }

  private boolean isSilent(long member, Surroundings surroundings, List<Progress> progress) {
    Optional<Boolean> isConnected = link(member, surroundings).map(Link::connected);
    Optional<Boolean> isActive =
        progress.stream()
            .filter(each -> each.member() == member)
            .map(Progress::recentActive)
            .findFirst();
    // A member that is newer than the last look has no link yet. It counts once there is evidence.
    boolean isHeard = isConnected.or(() -> isActive).orElse(false) && isActive.orElse(true);
    return member != self && !isHeard;
  }

  private long sinceMillis(long member, Surroundings surroundings) {
    long byLink =
        link(member, surroundings)
            .filter(link -> !link.connected())
            .map(Link::downSinceMillis)
            .orElse(surroundings.clockMillis());
    return Math.min(byLink, silentSinceMillis.getOrDefault(member, byLink));
  }

  private static Optional<Link> link(long member, Surroundings surroundings) {
    return surroundings.links().stream().filter(link -> link.member() == member).findFirst();
  }

  /** The voters beyond a majority that are not silent; negative without a majority. */
  private static int spareVoters(List<Long> voters, List<Silent> silent) {
    int lost = (int) silent.stream().filter(each -> voters.contains(each.member())).count();
    return voters.size() - lost - Health.quorum(voters.size());
  }

  private static String describe(Silent voter) {
    return Text.format(
        "voter %s has been silent since %s",
        voter.name().isEmpty() ? Long.toHexString(voter.member()) : voter.name(),
        Instant.ofEpochSecond(voter.sinceMillis() / 1_000));
  }

  private static String effect(int failures) {
    return switch (failures) {
      case Tolerance.NO_QUORUM -> "this member reaches no quorum";
      case 0 -> "one more failure loses the quorum";
      case 1 -> "the cluster tolerates 1 more failure";
      default -> Text.format("the cluster tolerates %d more failures", failures);
    };
  }
}
