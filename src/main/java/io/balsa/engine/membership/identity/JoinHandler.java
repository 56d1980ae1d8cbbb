package io.balsa.engine.membership.identity;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What a member tells processes that are not members yet. One thread, unless stated. */
public final class JoinHandler {

  private final StartupIdentity self;
  private final KnownDirectories known;
  private volatile PeerInput.Pulse pulse = PeerInput.Pulse.NONE;
  private volatile PeerInput.Members members; // Null until they are read from the log.
  private boolean isEnrolling; // The members will soon be others.

  JoinHandler(StartupIdentity self, KnownDirectories known) {
    this.self = self;
    this.known = known;
  }

  void members(PeerInput.Members now) {
    members = now;
  }

  /** The replica has told how it is doing. */
  public void pulse(PeerInput.Pulse now) {
    pulse = now;
  }

  /** Any thread. */
  public PeerInput.Pulse pulse() {
    return pulse;
  }

  /** Whether this member has {@code membership=managed}. */
  public boolean isManaged() {
    return !pulse.token().isEmpty();
  }

  /** The peer URLs of the members that are not absent. Any thread. */
  public Set<String> presentUrls() {
    PeerInput.Members now = members;
    return now == null
        ? Set.of()
        : now.members().stream()
            .filter(member -> !now.absent().contains(member.id()))
            .flatMap(member -> member.peerUrls().stream())
            .collect(Collectors.toSet());
  }

  /** As whom this member answers a {@code JoinRequest}: it grants by its log alone. */
  public JoinGrants.Callee callee() {
    return new JoinGrants.Callee(self.clusterId(), self.memberId(), Set.of());
  }

  /** The same as {@link #describe}, without the members that are gone or were met. Any thread. */
  public Optional<ClusterDescription> outline() {
    return Optional.ofNullable(members)
        .map(
            now ->
                new ClusterDescription(
                    self.clusterId(),
                    self.memberId(),
                    now.members(),
                    now.learners(),
                    Set.of(),
                    Set.of(),
                    pulse));
  }

  /** The cluster; empty until this member knows it. */
  public Optional<ClusterDescription> describe() {
    return Optional.ofNullable(members)
        .map(
            now ->
                new ClusterDescription(
                    self.clusterId(),
                    self.memberId(),
                    now.members(),
                    now.learners(),
                    unusableIds(),
                    known.members(),
                    pulse));
  }

  /**
   * The ids that no process may join with: those of removed members. A cluster that never had the
   * configured founders, such as a restored one, has taken the place of theirs. So they count as
   * removed: by that a new process recognizes the cluster, and does not wait to found another.
   */
  private Set<Long> unusableIds() {
    Set<Long> founders = self.discoveredFounders();
    Set<Long> unusableIds = new TreeSet<>(members.removed());
    if (unusableIds.stream().noneMatch(founders::contains)
        && members.members().stream().map(MemberInfo::id).noneMatch(founders::contains)) {
      unusableIds.addAll(founders);
    }
    return unusableIds;
  }

  /**
   * Judges the wish of a process to be added. The members must be known.
   *
   * @param add gets the request for the replica if it may be; {@link #enrolled} must follow
   * @return the reason if it may not
   */
  public Optional<String> enroll(PeerQuestion.Enroll request, Consumer<Request.MemberAdd> add) {
    if (request.clusterId() != self.clusterId()) {
      return Optional.of(
          Text.format(
              "cluster id mismatch: this member is in %x, the new member wants to join %x",
              self.clusterId(), request.clusterId()));
    }
    if (!Names.isName(request.name())) {
      return Optional.of("the name of a member must be " + Names.RULE);
    }
    // Up to release 0.2.0 a process needs grants from a majority of all members, so too many new
    // ones would wait for each other.
    long started = members.members().stream().filter(MemberInfo::hasStarted).count();
    if (isEnrolling
        || (request.memberId() == 0
            && started < ReplicationHealth.quorum(members.members().size()))) {
      return Optional.of("members that were added before must start first");
    }
    if (request.peerUrls().size() > MemberInfo.PEER_URLS_MAX
        || request.peerUrls().stream().anyMatch(url -> Endpoint.parse(url).isEmpty())) {
      return Optional.of(
          "each of at most " + MemberInfo.PEER_URLS_MAX + " peer URLs must be " + Endpoint.RULE);
    }
    isEnrolling = true;
    add.accept(
        new Request.MemberAdd(
            request.name(),
            request.peerUrls(),
            true,
            request.memberId(),
            request.heals(),
            request.hasVoted()));
    return Optional.empty();
  }

  /** The replica has answered the request of {@link #enroll}. */
  public PeerAnswer.Enrolled enrolled(Reply reply) {
    isEnrolling = false;
    return new PeerAnswer.Enrolled(reply instanceof Reply.Refused refused ? refused.detail() : "");
  }
}
