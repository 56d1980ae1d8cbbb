package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.PlaceSearch;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All inputs of the peer transport from its own member. */
public sealed interface PeerInput {
  /**
   * Send these, each to its receiver, in order. An {@link Message.InstallSnapshot} goes on the
   * snapshot stream with the content of the snapshot it names.
   */
  record Send(List<Message> messages) implements PeerInput {
    public Send {
      messages = List.copyOf(messages);
    }
  }

  /**
   * All members as the log has them, including this one. Other members are gone; a process that
   * claims the id of a {@code removed} one is refused.
   *
   * @param learners the ids of the members that do not vote
   * @param absent the ids of learners that are not dialled: others may have their addresses now
   * @param clusterVersion a peer whose release does not support it is refused
   */
  record Members(
      List<MemberInfo> members,
      Set<Long> learners,
      Set<Long> removed,
      Set<Long> absent,
      int clusterVersion)
      implements PeerInput {
    public Members {
      members = List.copyOf(members);
      learners = Set.copyOf(learners);
      removed = Set.copyOf(removed);
      absent = Set.copyOf(absent);
    }

    /** None of them is absent, and the cluster version is not known. */
    public Members(List<MemberInfo> members, Set<Long> learners, Set<Long> removed) {
      this(members, learners, removed, Set.of(), ClusterVersion.FIRST);
    }

    /**
     * Those that are dialled only after a sign of their process: the absent, and for a managed
     * member the learners that have not started, whom the whole fleet would dial again and again.
     */
    public Set<Long> callersFirst(boolean isManaged) {
      return members.stream()
          .filter(
              member ->
                  absent.contains(member.id())
                      || (isManaged && learners.contains(member.id()) && !member.hasStarted()))
          .map(MemberInfo::id)
          .collect(Collectors.toSet());
    }
  }

  /**
   * How a managed member is doing, whenever that has changed.
   *
   * @param token of its settings
   * @param isLed whether it has a leader, and has caught up with it
   * @param hadLeader whether it has had one since its start
   * @param last the last entry of its log
   * @param order of its settings
   * @param log empty for a member in manual mode
   * @param service not told to other members
   */
  record Pulse(
      String token,
      long appliedIndex,
      boolean isLed,
      boolean hadLeader,
      EntryId last,
      Optional<RecoveryRequest> order,
      Optional<LogSummary> log,
      Optional<ServiceRecord> service)
      implements PeerInput {
    /** Of a member in manual mode. */
    public static final Pulse NONE =
        new Pulse(
            "",
            0,
            false,
            false,
            EntryId.ZERO,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
  }

  /** Where members of this cluster have just answered, by id. The log may not have them yet. */
  record Sighted(Map<Long, List<String>> peerUrls) implements PeerInput {
    public Sighted {
      peerUrls = Collections.unmodifiableMap(new TreeMap<>(peerUrls));
    }
  }

  /**
   * Addresses of members that differ from the log, by name. Members that are not named keep theirs.
   */
  record Hints(Map<String, List<String>> peerUrls) implements PeerInput {
    public Hints {
      peerUrls = Map.copyOf(peerUrls);
    }
  }

  /**
   * The peer URLs in this member's settings, by name. They are tried after all others, so members
   * find each other when the settings of all have changed.
   */
  record Listed(Map<String, List<String>> peerUrls) implements PeerInput {
    public Listed {
      peerUrls = Map.copyOf(peerUrls);
    }
  }

  /** Ask a member for the values of these puts. A {@link ReplicaInput.Borrowed} always follows. */
  record Borrow(long member, List<PlaceSearch.Put> puts) implements PeerInput {
    public Borrow {
      puts = List.copyOf(puts);
    }
  }

  /** The values of a {@link ReplicaInput.Lend}, in order; empty where this member has none. */
  record Lent(long ticket, List<Bytes> values) implements PeerInput {
    public Lent {
      values = List.copyOf(values);
    }
  }

  /** The answer to a {@link ValueInput.Export} or a {@link DiskInput.Import}. */
  record SnapshotAnswer(SnapshotIo answer) implements PeerInput {}
}
