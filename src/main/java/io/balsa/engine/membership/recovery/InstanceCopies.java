package io.balsa.engine.membership.recovery;

import io.balsa.data.Names;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.recovery.DataCopy.Cause;
import io.balsa.engine.membership.recovery.DataCopy.Stage;
import io.balsa.engine.membership.recovery.DataCopy.UnknownInstance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates the responses to probes into the copies on instances, for {@link DataCopies}. It
 * covers the seeds, and every member that any responding member of the cluster lists.
 */
final class InstanceCopies {
  private final String token;
  private final ClusterDescription reference;
  private final Map<String, PeerAnswer> answers;
  private final Collection<String> seeds;
  private final List<ClusterDescription> ours;
  private final Map<String, MemberInfo> listedAt = new LinkedHashMap<>();

  InstanceCopies(
      String token,
      ClusterDescription reference,
      Map<String, PeerAnswer> answers,
      Collection<String> seeds) {
    this.token = token;
    this.reference = reference;
    this.answers = answers;
    this.seeds = seeds;
    this.ours =
        Stream.concat(
                Stream.of(reference), answers.values().stream().flatMap(it -> logOf(it).stream()))
            .filter(member -> member.clusterId() == reference.clusterId())
            .toList();
    for (ClusterDescription responding : ours) {
      for (MemberInfo member : responding.members()) {
        member.peerUrls().forEach(url -> listedAt.putIfAbsent(url, member));
      }
    }
  }

  private static Optional<ClusterDescription> logOf(PeerAnswer answer) {
    if (answer instanceof ClusterDescription running) {
      return Optional.of(running);
    }
    return answer instanceof Candidate candidate ? candidate.asSurvivor() : Optional.empty();
  }

  List<DataCopy> list() {
    List<DataCopy> copies = new ArrayList<>();
    if (!answers.containsValue(reference)) {
      copies.add(member("", reference, Stage.RUNNING));
    }
    Stream.of(seeds, listedAt.keySet(), answers.keySet())
        .flatMap(Collection::stream)
        .distinct()
        .forEach(url -> copyAt(url).ifPresent(copies::add));
    return copies;
  }

  List<String> urlsBeyondSeeds() {
    return listedAt.keySet().stream()
        .filter(url -> !seeds.contains(url) && !hasResponded(listedAt.get(url).id(), seeds))
        .toList();
  }

  private boolean hasResponded(long id, Collection<String> urls) {
    return (id == reference.memberId() && !answers.containsValue(reference))
        || urls.stream()
            .map(answers::get)
            .anyMatch(
                answer ->
                    (answer instanceof Candidate candidate && candidate.id() == id)
                        || (answer instanceof ClusterDescription running
                            && running.clusterId() == reference.clusterId()
                            && running.memberId() == id));
  }

  private Optional<DataCopy> copyAt(String url) {
    PeerAnswer answer = answers.get(url); // Null if the address has not been probed.
    if (answer instanceof ClusterDescription running) {
      return Optional.of(
          running.clusterId() == reference.clusterId() || running.pulse().token().equals(token)
              ? member(url, running, Stage.RUNNING)
              : new DataCopy.Absent(url));
    }
    if (answer instanceof Candidate candidate) {
      return ofCandidate(url, candidate);
    }
    // A member may have moved, and an address that nobody lists may belong to another deployment.
    MemberInfo listed = listedAt.get(url);
    boolean isExpected =
        seeds.contains(url) || (listed != null && !hasResponded(listed.id(), answers.keySet()));
    return isExpected ? Optional.of(withoutResponse(url, listed, answer)) : Optional.empty();
  }

  private Optional<DataCopy> ofCandidate(String url, Candidate candidate) {
    if (!candidate.hasData() || !candidate.token().equals(token)) {
      return Optional.of(new DataCopy.Absent(candidate.name()));
    }
    if (candidate.log().isPresent()) {
      Stage stage = candidate.log().get().isStarting() ? Stage.STARTING : Stage.WAITING;
      return Optional.of(member(url, candidate.asSurvivor().orElseThrow(), stage));
    }
    return candidate.id() == reference.memberId()
        ? Optional.empty()
        : Optional.of(new UnknownInstance(candidate.name(), candidate.id(), Cause.STARTING, ""));
  }

  /**
   * Describes an address that gave no description.
   *
   * @param listed the member that is listed at the address, or null
   */
  private DataCopy withoutResponse(String url, MemberInfo listed, PeerAnswer answer) {
    boolean isMember = listed != null && !hasResponded(listed.id(), answers.keySet());
    long id = isMember ? listed.id() : 0;
    String name = isMember ? nameOf(id, ours) : url;
    if (!(answer instanceof PeerAnswer.None none)) {
      return new UnknownInstance(name, id, Cause.NOT_PROBED, "");
    }
    boolean mayBeVoter = seeds.contains(url) || ours.stream().anyMatch(it -> isVoter(it, id));
    return switch (none.cause()) {
      case EMPTY -> new DataCopy.Absent(name);
      case ABSENT -> new UnknownInstance(name, id, Cause.DOWN, none.detail());
      case SLOW -> new UnknownInstance(name, id, Cause.UNRESPONSIVE, none.detail());
      // To an instance that lacks the secret, a member that requires it looks like another program.
      case UNTRUSTED, NOT_A_PEER ->
          new UnknownInstance(
              name, id, mayBeVoter ? Cause.REFUSING : Cause.UNRESPONSIVE, none.detail());
    };
  }

  static boolean isVoter(ClusterDescription cluster, long id) {
    return cluster.voters().contains(id) || cluster.outgoing().contains(id);
  }

  private DataCopy.Member member(String url, ClusterDescription member, Stage stage) {
    Optional<LogSummary> log = member.pulse().log();
    boolean isOurs = member.clusterId() == reference.clusterId();
    DataPosition position =
        new DataPosition(
            isOurs ? shownId() : member.shownId(),
            log.map(LogSummary::lineage).orElse(Lineage.NONE),
            member.pulse().last(),
            member.pulse().appliedIndex(),
            log.map(LogSummary::revision).orElse(0L),
            log.map(LogSummary::pendingIndex).orElse(0L));
    String name = nameOf(member.memberId(), isOurs ? ours : List.of(member));
    return new DataCopy.Member(name, position, url, member, stage);
  }

  /** A member that lags far behind, or runs release 0.5.0, may not know the ID that clients see. */
  private long shownId() {
    return ours.stream()
        .filter(member -> member.pulse().log().isPresent())
        .reduce((one, other) -> isBehind(one, other) ? other : one)
        .orElse(reference)
        .shownId();
  }

  private static boolean isBehind(ClusterDescription one, ClusterDescription other) {
    return DataPosition.BY_TERM_AND_INDEX.compare(one.pulse().last(), other.pulse().last()) < 0;
  }

  /** Returns the name under which any of these members lists the ID, or else the ID itself. */
  static String nameOf(long id, List<ClusterDescription> members) {
    return members.stream()
        .flatMap(member -> member.member(id).stream())
        .map(MemberInfo::name)
        .filter(Names::isName)
        .findFirst()
        .orElse(Long.toHexString(id));
  }
}
