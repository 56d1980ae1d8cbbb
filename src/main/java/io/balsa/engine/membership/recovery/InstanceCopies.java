package io.balsa.engine.membership.recovery;

import io.balsa.data.Names;
import io.balsa.engine.DataPosition;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.recovery.DataCopy.Cause;
import io.balsa.engine.membership.recovery.DataCopy.Stage;
import io.balsa.engine.membership.recovery.DataCopy.UnknownInstance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private final boolean isReferenceLocal; // Whether the reference is the probing instance itself.
  private final Set<Long> responded;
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
    this.isReferenceLocal = !answers.containsValue(reference);
    this.responded = respondedAt(answers.keySet());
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
    if (isReferenceLocal) {
      copies.add(member("", reference, Stage.RUNNING));
    }
    Stream.of(seeds, listedAt.keySet(), answers.keySet())
        .flatMap(Collection::stream)
        .distinct()
        .forEach(url -> copyAt(url).ifPresent(copies::add));
    return copies;
  }

  List<String> urlsBeyondSeeds() {
    Set<Long> atSeeds = respondedAt(seeds);
    return listedAt.keySet().stream()
        .filter(url -> !seeds.contains(url) && !atSeeds.contains(listedAt.get(url).id()))
        .toList();
  }

  /** Returns the IDs of the members at these addresses, and of the probing instance. */
  private Set<Long> respondedAt(Collection<String> urls) {
    Set<Long> ids = new HashSet<>();
    if (isReferenceLocal) {
      ids.add(reference.memberId());
    }
    for (String url : urls) {
      if (answers.get(url) instanceof Candidate candidate) {
        ids.add(candidate.id());
      } else if (answers.get(url) instanceof ClusterDescription running
          && running.clusterId() == reference.clusterId()) {
        ids.add(running.memberId());
      }
    }
    return ids;
  }

  private Optional<DataCopy> copyAt(String url) {
    return switch (answers.get(url)) {
      case ClusterDescription running ->
          Optional.of(
              running.clusterId() == reference.clusterId() || running.pulse().token().equals(token)
                  ? member(url, running, Stage.RUNNING)
                  : new DataCopy.Absent(url, false));
      case Candidate candidate -> ofCandidate(url, candidate);
      case PeerAnswer.None _, PeerAnswer.Enrolled _, JoinAnswer _ -> ofSilentAddress(url);
      case null -> ofSilentAddress(url); // The address has not been probed.
    };
  }

  private Optional<DataCopy> ofSilentAddress(String url) {
    // A member may have moved, and an address that nobody lists may belong to another deployment.
    Optional<Long> missing =
        Optional.ofNullable(listedAt.get(url))
            .map(MemberInfo::id)
            .filter(id -> !responded.contains(id));
    return seeds.contains(url) || missing.isPresent()
        ? Optional.of(withoutResponse(url, missing.orElse(0L)))
        : Optional.empty();
  }

  private Optional<DataCopy> ofCandidate(String url, Candidate candidate) {
    boolean hasToken = candidate.token().equals(token);
    if (!candidate.hasData() || !hasToken) {
      return Optional.of(
          new DataCopy.Absent(candidate.name(), hasToken && candidate.backup().isPresent()));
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
   * @param id the member that is expected at the address; 0 for none
   */
  private DataCopy withoutResponse(String url, long id) {
    String name = id == 0 ? url : nameOf(id, ours);
    if (!(answers.get(url) instanceof PeerAnswer.None none)) {
      return new UnknownInstance(name, id, Cause.NOT_PROBED, "");
    }
    boolean mayBeVoter = seeds.contains(url) || ours.stream().anyMatch(it -> it.isVoter(id));
    return switch (none.cause()) {
      case EMPTY -> new DataCopy.Absent(name, false);
      case ABSENT -> new UnknownInstance(name, id, Cause.DOWN, none.detail());
      case SLOW -> new UnknownInstance(name, id, Cause.UNRESPONSIVE, none.detail());
      // To an instance that lacks the secret, a member that requires it looks like another program.
      case UNTRUSTED, NOT_A_PEER ->
          new UnknownInstance(
              name, id, mayBeVoter ? Cause.REFUSING : Cause.UNRESPONSIVE, none.detail());
    };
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

  /** A member that lags far behind may not know the ID that clients see. */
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
