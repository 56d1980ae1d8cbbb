package io.balsa.engine.membership.identity;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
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

/**
 * Responds to processes that want to join this member's cluster: it describes the cluster, and
 * validates their requests to be added. Use this class from one thread, unless a method states
 * otherwise.
 */
public final class JoinHandler {

  private final StartupIdentity self;
  private final KnownDirectories known;
  private volatile PeerInput.Pulse pulse = PeerInput.Pulse.NONE;
  private volatile PeerInput.Members members; // Null until they are read from the log.
  private boolean isEnrolling; // True while an enrolment is about to change the member list.

  JoinHandler(StartupIdentity self, KnownDirectories known) {
    this.self = self;
    this.known = known;
  }

  void members(PeerInput.Members now) {
    members = now;
  }

  /** Stores the status that the replica has reported. */
  public void pulse(PeerInput.Pulse now) {
    pulse = now;
  }

  /** Returns the replica's latest status. This method is thread-safe. */
  public PeerInput.Pulse pulse() {
    return pulse;
  }

  /** Whether this member has {@code membership=managed}. */
  public boolean isManaged() {
    return !pulse.token().isEmpty();
  }

  /** Returns the peer URLs of the members that are not absent. This method is thread-safe. */
  public Set<String> presentUrls() {
    PeerInput.Members now = members;
    return now == null
        ? Set.of()
        : now.members().stream()
            .filter(member -> !now.absent().contains(member.id()))
            .flatMap(member -> member.peerUrls().stream())
            .collect(Collectors.toSet());
  }

  /**
   * Returns the identity under which this member responds to a {@code JoinRequest}. It lists no
   * peers, because a running member grants only the IDs in its log.
   */
  public JoinGrants.Callee callee() {
    return new JoinGrants.Callee(self.clusterId(), self.memberId(), Set.of());
  }

  /**
   * Describes the cluster like {@link #describe}, but omits the removed and seen IDs. This method
   * is thread-safe.
   */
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

  /** Describes the cluster, or returns empty until this member knows the member list. */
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
   * Returns the IDs that no process may join with, which are those of removed members.
   *
   * <p>A cluster that never contained the configured founders, such as a restored cluster, has
   * replaced the founders' cluster. It reports the founders as removed too. A new process
   * recognizes the cluster by that, and does not wait to bootstrap another.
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
   * Validates a process's request to be added. The member list must be known.
   *
   * @param add receives the request for the replica if it is valid; the caller must then call
   *     {@link #enrolled}
   * @return the reason for a refusal, or empty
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
    if (isEnrolling) {
      return Optional.of("another member is being added");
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

  /** Completes an {@link #enroll} call with the replica's reply. */
  public PeerAnswer.Enrolled enrolled(Reply reply) {
    isEnrolling = false;
    return new PeerAnswer.Enrolled(reply instanceof Reply.Refused refused ? refused.detail() : "");
  }
}
