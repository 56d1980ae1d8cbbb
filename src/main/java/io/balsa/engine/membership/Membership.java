package io.balsa.engine.membership;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Fnv1a;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Names;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.request.Reply;
import io.balsa.raft.confchange.Configurations;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Holds the cluster's member list as part of the replicated state: the Raft configuration, and each
 * member's name and addresses. It also validates and applies the log entries that change the list.
 */
public final class Membership {
  private final TreeMap<Long, MemberInfo> members = new TreeMap<>(Long::compareUnsigned);
  // These ids never come back: a removed member that still runs must not be taken for a new one.
  private final TreeSet<Long> removed = new TreeSet<>(Long::compareUnsigned);
  private final Roster roster = new Roster();
  private ConfState confState;

  public Membership(ConfState confState, Collection<MemberInfo> founders) {
    this.confState = confState;
    founders.forEach(member -> members.put(member.id(), member));
  }

  public ConfState confState() {
    return confState;
  }

  public Map<Long, MemberInfo> members() {
    return members;
  }

  public Set<Long> removed() {
    return removed;
  }

  /** Marks the member IDs of a predecessor cluster as removed. */
  public void exclude(Collection<Long> ids) {
    removed.addAll(ids);
  }

  public Roster roster() {
    return roster;
  }

  /** Whether the cluster manages its own members: all voters run, or last ran, in that mode. */
  public boolean isManaged() {
    return !confState.voters().isEmpty()
        && confState.voters().stream().allMatch(voter -> roster.registration(voter).isPresent());
  }

  /** Returns all members except the learners that a managed cluster has marked absent. */
  public List<MemberInfo> present() {
    return members.values().stream()
        .filter(member -> !roster.absent().contains(member.id()))
        .toList();
  }

  /** The size of {@link #present}. */
  public int presentCount() {
    return members.size() - roster.absent().size();
  }

  /** Returns the learners that are absent or were allowed to stop. Peers need not look for them. */
  public Set<Long> away() {
    Set<Long> away = new TreeSet<>(roster.absent());
    confState.learners().stream()
        .filter(id -> roster.isAt(Roster.Stage.DISMISSED, id))
        .forEach(away::add);
    return away;
  }

  /**
   * Returns the learners that may be promoted, according to the log. The caller must check that
   * they respond and keep up.
   */
  public List<Long> spares(Set<Long> diverged) {
    return confState.learners().stream()
        .filter(id -> roster.isAt(Roster.Stage.STAYING, id))
        .filter(id -> !roster.absent().contains(id) && !diverged.contains(id))
        .toList();
  }

  /** A member's name and id, for messages. */
  public String label(long member) {
    return Text.format(
        "%s (%x)", members.containsKey(member) ? members.get(member).name() : "member", member);
  }

  public String labels(List<Long> ids) {
    return ids.stream().map(this::label).collect(Collectors.joining(", "));
  }

  public boolean isVoter(long member) {
    return confState.voters().contains(member) || confState.votersOutgoing().contains(member);
  }

  /**
   * Hashes which members are voters, learners, stopping or absent, so that a change based on stale
   * state can be detected. The result is never {@link Envelope.Change#ANY_BASIS}.
   */
  public long fingerprint() {
    ByteWriter writer = new ByteWriter(64);
    for (List<Long> ids :
        List.of(
            confState.voters(),
            confState.votersOutgoing(),
            confState.learners(),
            confState.learnersNext())) {
      writer.varint(ids.size());
      ids.stream().sorted().forEach(writer::fixed64);
    }
    roster.fingerprint(writer);
    return Fnv1a.extend(Fnv1a.EMPTY, writer.toArray()) | 1;
  }

  /**
   * Checks a change against the current state. Every member gets the same result.
   *
   * @return the refusal, or null if the change may take effect
   */
  public Reply.Refused check(ConfChange change, Envelope.Change context) {
    boolean hasBasis = context.basis() != Envelope.Change.ANY_BASIS;
    if (hasBasis && context.basis() != fingerprint()) {
      return new Reply.Refused(
          Refusal.CONFLICT, "the members have changed since this change was decided: try again");
    }
    MemberInfo about = context.member();
    for (Operation operation : change.operations()) {
      long id = operation.member();
      Reply.Refused refusal =
          switch (operation.type()) {
            // A change without a basis comes from an earlier cluster version, which had no
            // demotion.
            case ADD_LEARNER -> hasBasis && isVoter(id) ? null : checkNew(id, context);
            case ADD_VOTER ->
                confState.learners().contains(id) || isVoter(id) ? null : checkNew(id, context);
            case REMOVE -> checkKnown(id);
            case UPDATE -> checkUpdate(id, about);
          };
      if (refusal != null) {
        return refusal;
      }
    }
    if (!change.operations().isEmpty() && Configurations.after(confState, change).isEmpty()) {
      return new Reply.Refused(Refusal.CONFLICT, "the change would leave no voter");
    }
    return null;
  }

  private Reply.Refused checkKnown(long id) {
    return members.containsKey(id)
        ? null
        : new Reply.Refused(Refusal.MEMBER_NOT_FOUND, "no member has id " + Long.toHexString(id));
  }

  private Reply.Refused checkUpdate(long id, MemberInfo about) {
    Reply.Refused refusal = checkKnown(id);
    if (refusal != null) {
      return refusal;
    }
    return about.id() != id
        ? new Reply.Refused(Refusal.INVALID, "the change does not describe member " + id)
        : checkUrls(about);
  }

  private Reply.Refused checkNew(long id, Envelope.Change context) {
    MemberInfo about = context.member();
    if (members.containsKey(id) || removed.contains(id)) {
      return new Reply.Refused(
          Refusal.MEMBER_EXISTS, "member id is taken, now or before: " + Long.toHexString(id));
    }
    if (about.id() != id) {
      return new Reply.Refused(Refusal.INVALID, "the change does not describe member " + id);
    }
    if (context.step().isPresent()) { // In a managed cluster, names and addresses may repeat.
      return members.size() < ChangePlanner.MEMBERS_MAX ? null : ChangePlanner.tooMany();
    }
    for (MemberInfo member : members.values()) {
      if (!about.name().isEmpty() && member.name().equals(about.name())) {
        return new Reply.Refused(
            Refusal.MEMBER_EXISTS,
            Text.format(
                "name is taken by member %s: %s", Long.toHexString(member.id()), about.name()));
      }
    }
    return checkUrls(about);
  }

  private Reply.Refused checkUrls(MemberInfo about) {
    for (MemberInfo member : members.values()) {
      for (String url : about.peerUrls()) {
        if (member.id() != about.id() && member.peerUrls().contains(url)) {
          return new Reply.Refused(
              Refusal.MEMBER_EXISTS,
              Text.format(
                  "peer URL is taken by member %s (%s): %s",
                  Long.toHexString(member.id()), member.name(), url));
        }
      }
    }
    return null;
  }

  /**
   * Applies a change that has passed {@link #check}.
   *
   * @param context null for the end of a joint configuration
   */
  public void apply(ConfChange change, Envelope.Change context) {
    MemberInfo about = context == null ? null : context.member();
    Optional<RosterEntry.Step> step = context == null ? Optional.empty() : context.step();
    step.ifPresent(roster::recordStep);
    confState =
        Configurations.after(confState, change)
            .orElseThrow(() -> new InvariantException("change cannot take effect: " + change));
    for (Operation operation : change.operations()) {
      switch (operation.type()) {
        case ADD_LEARNER, ADD_VOTER -> {
          if (!members.containsKey(operation.member())) {
            members.put(about.id(), about);
          }
          roster.changedRole(operation.member());
        }
        case REMOVE -> {
          members.remove(operation.member());
          roster.forget(operation.member());
          if (step.isEmpty()) { // Only an operator's removal is for good.
            removed.add(operation.member());
          }
        }
        case UPDATE ->
            members.computeIfPresent(
                operation.member(),
                (id, old) -> new MemberInfo(id, old.name(), about.peerUrls(), old.clientUrls()));
      }
    }
  }

  /**
   * Applies an entry from the member {@code origin}. Returns false if it is stale and has no
   * effect.
   */
  public boolean apply(long origin, RosterEntry entry) {
    boolean isValid =
        entry instanceof RosterEntry.Mark mark
            ? mark.basis() == fingerprint() && members.keySet().containsAll(mark.members())
            : members.containsKey(origin);
    if (isValid) {
      switch (entry) {
        case RosterEntry.Mark mark -> roster.mark(mark);
        case RosterEntry.Presence presence -> roster.register(origin, presence);
        case RosterEntry.Withdrawal _ -> roster.forget(origin);
      }
    }
    return isValid;
  }

  /** Records the addresses that a member has published, unless it has been removed meanwhile. */
  public void publish(MemberInfo about) {
    members.computeIfPresent(about.id(), (id, old) -> about);
  }

  public Reply.Members toReply(long clusterId, long leader, long changed) {
    List<Reply.Member> list = new ArrayList<>(members.size());
    // The reply to a swap is sent when the swap begins, but its caller expects the new roles.
    for (MemberInfo member : members.values()) {
      list.add(toReply(member, confState.learnersNext().contains(member.id())));
    }
    return new Reply.Members(clusterId, leader, changed, list);
  }

  /**
   * Describes a member for the status. An outgoing voter is shown as a voter, because the quorum
   * still depends on it.
   */
  public Reply.Member toReply(MemberInfo member) {
    return toReply(member, false);
  }

  private Reply.Member toReply(MemberInfo member, boolean isDemoted) {
    boolean lacksClientPort = member.clientUrls().equals(MemberInfo.NO_CLIENT_PORT);
    return new Reply.Member(
        member.id(),
        member.name(),
        member.peerUrls(),
        lacksClientPort ? List.of() : member.clientUrls(),
        lacksClientPort,
        isDemoted || confState.learners().contains(member.id()),
        stateOf(member.id()),
        roster
            .registration(member.id())
            .map(registration -> registration.profile().zone())
            .orElse(""));
  }

  private Reply.MemberState stateOf(long member) {
    if (roster.absent().contains(member)) {
      return Reply.MemberState.ABSENT;
    }
    return roster
        .registration(member)
        .map(
            registration ->
                switch (registration.stage()) {
                  case STAYING -> Reply.MemberState.ACTIVE;
                  case LEAVING -> Reply.MemberState.STOPPING;
                  case DISMISSED -> Reply.MemberState.STOPPED;
                })
        .orElse(Reply.MemberState.MANUAL);
  }

  /**
   * Finds a member by its ID in hexadecimal, or by its name.
   *
   * @return null if no member matches, or if several members of a managed cluster have the name and
   *     are not absent
   */
  public MemberInfo find(String idOrName) {
    MemberInfo first =
        Names.find(members, MemberInfo::name, idOrName).map(members::get).orElse(null);
    if (first == null || Long.toHexString(first.id()).equals(idOrName) || !isManaged()) {
      return first;
    }
    List<MemberInfo> named =
        present().stream().filter(each -> each.name().equals(idOrName)).toList();
    return named.isEmpty() ? first : named.size() == 1 ? named.get(0) : null;
  }

  public void encode(ByteWriter writer) {
    writer.varint(members.size());
    members.values().forEach(member -> member.encode(writer));
    writer.varint(removed.size());
    removed.forEach(writer::fixed64);
  }

  public static Membership decode(ConfState confState, ByteReader reader)
      throws MalformedException {
    int count = reader.count(1);
    List<MemberInfo> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      members.add(MemberInfo.decode(reader));
    }
    Membership membership = new Membership(confState, members);
    int removedCount = reader.count(Long.BYTES);
    for (int i = 0; i < removedCount; i++) {
      membership.removed.add(reader.fixed64());
    }
    return membership;
  }
}
