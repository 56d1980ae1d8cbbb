package io.balsa.engine.membership;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Turns requests to add, promote, demote, update or remove a member into Raft configuration
 * changes.
 *
 * <p>It runs on the member that received the request, whose state may be stale. So {@code
 * ChangeGuard} checks the change again on the leader, and {@link Membership#check} when it is
 * applied.
 *
 * @param options the options of the member that received the request
 * @param random generates the IDs of new members
 * @param clockMillis the wall-clock time
 */
public record ChangePlanner(
    Membership membership,
    int clusterVersion,
    ReplicaOptions options,
    RandomGenerator random,
    long clockMillis) {
  /** The maximum number of members in a cluster. */
  public static final int MEMBERS_MAX = 64;

  public static final String NOT_MANAGED =
      "the cluster does not manage its members yet: restart all its voters with membership=managed";
  public static final String JOINT = "two members are still swapping their roles";

  /** Adds a member under an id that was never used. */
  public ChangeDecision add(Request.MemberAdd add) {
    if (add.id() != 0) {
      return enroll(new MemberInfo(add.id(), add.name(), add.peerUrls(), List.of()), add);
    }
    if (membership.isManaged()) {
      return managed("start the new instance with membership=managed, and it joins by itself");
    }
    boolean blank = add.name().isBlank() && !add.name().isEmpty();
    if (blank || !areUrls(add.peerUrls())) {
      return new ChangeDecision.Refuse(
          Refusal.INVALID, "a member needs a name, or none, and a peer URL");
    }
    if (membership.members().size() >= MEMBERS_MAX) {
      return new ChangeDecision.Refuse(tooMany());
    }
    long id = random.nextLong();
    while (isReserved(id)
        || membership.members().containsKey(id)
        || membership.removed().contains(id)) {
      id = random.nextLong();
    }
    OperationType type = add.learner() ? OperationType.ADD_LEARNER : OperationType.ADD_VOTER;
    return single(type, new MemberInfo(id, add.name(), add.peerUrls(), List.of()), false);
  }

  /** Adds a managed instance as a learner, under the random ID that it has chosen. */
  private ChangeDecision enroll(MemberInfo process, Request.MemberAdd add) {
    if (!membership.isManaged()) {
      return new ChangeDecision.Refuse(Refusal.CONFLICT, NOT_MANAGED);
    }
    if (isReserved(process.id()) || !areUrls(process.peerUrls())) {
      return new ChangeDecision.Refuse(Refusal.INVALID, "a member needs an id and a peer URL");
    }
    String reason =
        Text.format(
            "%s (%x) joined as a learner from %s%s",
            process.name(),
            process.id(),
            process.peerUrls().get(0),
            add.hasVoted()
                ? ", because its data was a copy, which has voted in an election"
                : add.heals() ? ", because its data was corrupt, deleted or a copy" : "");
    RosterEntry.Kind kind =
        add.hasVoted() && clusterVersion >= ClusterVersion.LINEAGE
            ? RosterEntry.Kind.COPY_VOTED
            : add.heals() ? RosterEntry.Kind.HEAL : RosterEntry.Kind.ENROLL;
    ConfChange change = ConfChange.of(OperationType.ADD_LEARNER, process.id());
    Envelope.Change context =
        new Envelope.Change(
            process, Envelope.Change.ANY_BASIS, new RosterEntry.Step(kind, clockMillis, reason));
    // A repeated request must not reach the leader, which would take it for a demotion.
    Reply.Refused refusal = membership.check(change, context);
    return refusal == null
        ? new ChangeDecision.Propose(change, context)
        : new ChangeDecision.Refuse(refusal);
  }

  /** Returns whether this ID is reserved, so that no member or cluster can have it. */
  public static boolean isReserved(long id) {
    return id >= Message.APPLY_THREAD && id <= Message.NOBODY;
  }

  /** Turns random bits into an ID that is not reserved. */
  public static long idOf(long bits) {
    return (bits & ~2L) | 1;
  }

  static Reply.Refused tooMany() {
    return new Reply.Refused(
        Refusal.CONFLICT, Text.format("a cluster has at most %d members", MEMBERS_MAX));
  }

  private static ChangeDecision managed(String advice) {
    return new ChangeDecision.Refuse(
        Refusal.CONFLICT, "the cluster manages its own members: " + advice);
  }

  /** Makes a learner a voter. */
  public ChangeDecision promote(Request.MemberPromote promote) {
    MemberInfo member = membership.find(promote.member());
    if (member == null) {
      return notFound(promote.member());
    }
    if (membership.confState().isJoint()) {
      return new ChangeDecision.Refuse(Refusal.NO_LEADER, JOINT);
    }
    if (membership.isManaged() && !membership.isVoter(member.id())) {
      return managed("raise max-voters, or swap " + promote.member() + " with a voter");
    }
    return membership.isVoter(member.id())
        ? votesAlready(promote.member())
        : single(OperationType.ADD_VOTER, member, false);
  }

  /** Makes a voter a learner, and its successor a voter in the same joint change. */
  public ChangeDecision demote(Request.MemberDemote demote) {
    if (clusterVersion < ClusterVersion.DEMOTION) {
      return new ChangeDecision.Refuse(
          Refusal.CONFLICT,
          Text.format(
              "a demotion needs cluster version %d, but the cluster is at version %d: start every member on this release, or remove a member that is lost",
              ClusterVersion.DEMOTION, clusterVersion));
    }
    MemberInfo member = membership.find(demote.member());
    if (member == null) {
      return notFound(demote.member());
    }
    if (membership.confState().isJoint()) {
      return new ChangeDecision.Refuse(Refusal.NO_LEADER, JOINT);
    }
    if (!membership.isVoter(member.id())) {
      return new ChangeDecision.Refuse(Refusal.CONFLICT, demote.member() + " is a learner already");
    }
    List<Operation> operations = new ArrayList<>();
    if (!demote.successor().isEmpty()) {
      MemberInfo successor = membership.find(demote.successor());
      if (successor == null) {
        return notFound(demote.successor());
      }
      if (membership.isVoter(successor.id())) {
        return votesAlready(demote.successor());
      }
      operations.add(new Operation(OperationType.ADD_VOTER, successor.id()));
    }
    int votersAfter = membership.confState().voters().size() + operations.size() - 1;
    if (membership.isManaged()
        && demote.successor().isEmpty()
        && votersAfter < options.managed.map(ManagedSettings::voters).orElse(0)) {
      return managed(
          "it would promote a learner again; name a successor, or lower max-voters first");
    }
    if (options.seeksPromotion && hasVacancy(votersAfter, options.votersMax)) {
      return new ChangeDecision.Refuse(
          Refusal.CONFLICT,
          Text.format(
              "%s would promote itself again: with discovery, learners do that until there are max-voters voters",
              demote.member()));
    }
    operations.add(new Operation(OperationType.ADD_LEARNER, member.id()));
    return new ChangeDecision.Propose(
        new ConfChange(ConfChange.Transition.AUTO, operations, Bytes.EMPTY),
        new Envelope.Change(member, false, 0, membership.fingerprint()));
  }

  /** Changes a member's peer URLs. */
  public ChangeDecision update(Request.MemberUpdate update) {
    MemberInfo member = membership.find(update.member());
    if (member == null) {
      return notFound(update.member());
    }
    MemberInfo about =
        new MemberInfo(member.id(), member.name(), update.peerUrls(), member.clientUrls());
    return areUrls(update.peerUrls())
        ? single(OperationType.UPDATE, about, false)
        : new ChangeDecision.Refuse(Refusal.INVALID, "a member needs a peer URL");
  }

  /** Removes a member for good. */
  public ChangeDecision remove(Request.MemberRemove remove) {
    MemberInfo member = membership.find(remove.member());
    return member == null
        ? notFound(remove.member())
        : single(OperationType.REMOVE, member, remove.force());
  }

  /** Builds the refusal of a request for which {@link Membership#find} has found no member. */
  public static Reply.Refused noMember(Membership membership, String idOrName) {
    List<String> namesakes =
        membership.present().stream()
            .filter(member -> !idOrName.isEmpty() && member.name().equals(idOrName))
            .map(member -> Long.toHexString(member.id()))
            .toList();
    if (!namesakes.isEmpty()) {
      return new Reply.Refused(
          Refusal.CONFLICT,
          Text.format(
              "several members have the name %s: use one of the ids %s",
              idOrName, String.join(", ", namesakes)));
    }
    return new Reply.Refused(Refusal.MEMBER_NOT_FOUND, "no member has the id or name " + idOrName);
  }

  private ChangeDecision notFound(String idOrName) {
    return new ChangeDecision.Refuse(noMember(membership, idOrName));
  }

  private static ChangeDecision votesAlready(String member) {
    return new ChangeDecision.Refuse(Refusal.CONFLICT, member + " is a voter already");
  }

  private static boolean areUrls(List<String> urls) {
    return !urls.isEmpty() && urls.stream().noneMatch(String::isBlank);
  }

  private static ChangeDecision single(OperationType type, MemberInfo about, boolean force) {
    return new ChangeDecision.Propose(
        ConfChange.of(type, about.id()), new Envelope.Change(about, force));
  }

  /** Returns whether another voter fits. A limit of 0 means unlimited. */
  public static boolean hasVacancy(int voters, int votersMax) {
    return votersMax == 0 || voters < votersMax;
  }
}
